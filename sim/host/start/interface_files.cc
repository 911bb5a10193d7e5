#include "sim/host/start/interface_files.h"

#include <array>
#include <string>

#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "sim/host/network/segment.h"
#include "sim/host/network/tap.h"

namespace gyre {

std::vector<ProcessorFile> InterfaceFiles(std::optional<uint32_t> address) {
  const std::array<uint8_t, 6> mac = MacOf(address.value_or(0));
  const struct {
    const char* name;
    std::string of_loopback;
    std::string of_tap;
  } attributes[] = {
      {"address", "00:00:00:00:00:00",
       absl::StrFormat("%02x:%02x:%02x:%02x:%02x:%02x", mac[0], mac[1], mac[2], mac[3], mac[4], mac[5])},
      {"carrier", "1", "1"},
      {"flags", "0x9", "0x1083"},
      {"ifindex", "1", "2"},
      {"mtu", "65536", Concat(kTapMtu)},
      {"operstate", "unknown", "up"},
      {"statistics/rx_bytes", "0", "0"},
      {"statistics/tx_bytes", "0", "0"},
      {"type", "772", "1"},
  };
  std::vector<ProcessorFile> files;
  for (const bool is_tap : {false, true}) {
    if (is_tap && !address.has_value()) break;
    const std::string directory = is_tap ? "eth0" : "lo";
    files.push_back({directory, "", true});
    files.push_back({directory + "/statistics", "", true});
    for (const auto& each : attributes) {
      files.push_back({Concat(directory, "/", each.name), Concat(is_tap ? each.of_tap : each.of_loopback, "\n")});
    }
  }
  return files;
}

}  // namespace gyre
