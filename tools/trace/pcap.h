// Writes the traffic of a run as a pcapng file for Wireshark (docs/reference/file-formats.md). Any thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/trace/payloads.h"
#include "tools/trace/trace.h"

namespace gyre {

// Returns the file's bytes. `addresses` has the IPv4 address of each node. Further endpoints, such as clients, get
// addresses in 198.18.0.0/15.
absl::StatusOr<std::string> PcapOf(const Trace& trace, const Payloads& payloads, std::vector<uint32_t> addresses);

}  // namespace gyre
