// The interface by which a node reaches others: eth0, a tap device in its network namespace whose other side is
// a descriptor of ours. What the node's kernel sends is read there as Ethernet frames, and what is written there has
// been received, and answered, when the write returns. No timer of the kernel and no other thread plays a part.
//
// Networking over a tap device: Documentation/networking/tuntap.rst.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "sim/host/tracee/remote.h"

namespace gyre {

inline constexpr int kTapMtu = 65521;  // the most that a tap device has

// An interface, or how far its making came.
struct TapInterface {
  int descriptor = -1;           // the caller closes it
  const char* failed = nullptr;  // the step that the kernel refused with `error`: "make a tap device"
  int error = 0;
};

// Makes the interface in the network namespace that the caller is in. Allocates nothing.
TapInterface MakeTapHere(uint32_t address, bool has_six = true);

// Makes the interface in the network namespace of the process `stub`, with an address of node_addresses.h. The
// descriptor does not block. Without `has_six` the interface has no IPv6.
absl::StatusOr<ScopedFd> OpenTap(pid_t stub, uint32_t address, bool has_six = true);

// A UDP socket in that namespace, for both IP versions if the machine has them. It does not block. Invalid on failure.
ScopedFd OpenUdpSocket(pid_t stub);

}  // namespace gyre
