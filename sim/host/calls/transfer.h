// Transfers that the kernel would make in parts, blocking between them. They are made by our own hand instead: as much
// as goes at once, and the thread is held until more does (Call::moved counts). One thread: the tracer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/host/tracee/call.h"

namespace gyre {

// Of the node's memory.
struct Buffer {
  uint64_t address;
  uint64_t size;
};

// Those of read and write, send and receive, and of the first message of their forms for several.
std::vector<Buffer> Buffers(const Call& call);
uint64_t TotalSize(const std::vector<Buffer>& buffers);
// Fills the buffers, one after another, with what `data` holds. False if one cannot be written to.
bool WriteToBuffers(const Call& call, const std::vector<Buffer>& buffers, const void* data, size_t size);

// Holds the thread until the descriptor is ready, or a socket's own time-out (SO_RCVTIMEO, SO_SNDTIMEO) is over.
Outcome HoldFor(Call& call, int fd, short events);
// A call on a descriptor that is not ready: the kernel makes it fail if it does not block, else the thread is held.
Outcome FailOrHold(Call& call, int fd, short events, bool nonblocking);
// Lets the kernel make the call with O_NONBLOCK set on `fd`, although a poll says that it would block.
// An error, an empty transfer or one that fits into a pipe's last page then has the kernel's result. Returns nullopt
// for EAGAIN. It costs two ptrace stops.
std::optional<Outcome> TryWithoutBlocking(Call& call, int fd);

// Whether the descriptor is a socket that carries a stream.
bool IsStream(Thread& thread, int fd);
// Whether what the call writes fits where poll reports room.
bool Fits(const Call& call);

// Each goes on where the call was held before. REQUIRES: the descriptor blocks.
Outcome WriteInPieces(Call& call, int fd, const std::vector<Buffer>& buffers);  // to a pipe or a stream
Outcome ReceiveInPieces(Call& call, int fd);                                    // from a stream, all of it
Outcome Send(Call& call, int fd, bool ready);                                   // to a socket; `ready` as poll reports
// Passes the bytes of a write to `take`, which returns how many it has accepted. Returns nullopt if it accepts no more.
std::optional<Outcome> WriteThrough(Call& call, absl::FunctionRef<size_t(std::string_view piece)> take);

}  // namespace gyre
