#include "tools/containers/compose/network_definition.h"

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "tools/base/console.h"
#include "tools/containers/compose/service_part.h"

namespace gyre::compose {
namespace {

// "10.5.0.0/16"
std::optional<Subnet> ParseSubnet(const std::string& text) {
  const Texts parts = absl::StrSplit(text, '/');
  const std::optional<uint32_t> address = ParseAddress(parts[0]);
  uint32_t bits = 0;
  if (parts.size() != 2 || !address || !absl::SimpleAtoi(parts[1], &bits) || bits < 1 || bits > 30) return std::nullopt;
  const uint32_t size = 1u << (32 - bits);
  return Subnet{.first = *address & ~(size - 1), .size = size, .gateway = (*address & ~(size - 1)) + 1};
}

std::vector<Subnet> ReadSubnets(const Yaml& network, Remarks* remarks) {
  const Yaml* ipam = network.Find("ipam");
  const Yaml* config = ipam == nullptr ? nullptr : ipam->Find("config");
  if (config == nullptr) return {};
  std::vector<Subnet> subnets;
  for (const Yaml& item : config->items) {
    const Yaml* text = item.Find("subnet");
    if (text == nullptr || text->text.contains(':')) continue;  // IPv6
    std::optional<Subnet> subnet = ParseSubnet(text->text);
    if (!subnet) {
      remarks->Refuse(text->place,
                      Concat("\"", EscapeForTerminal(text->text), "\" is not a valid subnet such as 10.5.0.0/16."));
      return {};
    }
    const Yaml* gateway = item.Find("gateway");
    if (gateway != nullptr) subnet->gateway = ParseAddress(gateway->text).value_or(subnet->gateway);
    subnets.push_back(*subnet);
  }
  return subnets;
}

std::string ReadName(const Yaml::Member& network, const std::string& project, Remarks* remarks) {
  const Yaml* external = network.value.Find("external");
  const Yaml* name = network.value.Find("name");
  if (name == nullptr && external != nullptr) name = external->Find("name");
  if (name != nullptr && !name->text.empty()) return name->text;
  const bool is_external =
      external != nullptr && (external->is_map() || (external->is_text() && ReadBool("external", *external, remarks)));
  return is_external ? network.name : Concat(project, "_", network.name);
}

bool ReadHasIpv6(const Yaml& network, Remarks* remarks) {
  const Yaml* enable = network.Find("enable_ipv6");
  const Yaml* options = network.Find("driver_opts");
  if (enable == nullptr && options != nullptr) enable = options->Find("com.docker.network.enable_ipv6");
  return enable != nullptr && !enable->is_null() && ReadBool("enable_ipv6", *enable, remarks);
}

}  // namespace

std::map<std::string, Network> ReadNetworkDefinitions(const Yaml& whole, const std::string& project, Remarks* remarks) {
  std::map<std::string, Network> networks = {{"default", {.name = Concat(project, "_default")}}};
  const Yaml* defined = whole.Find("networks");
  if (defined == nullptr) return networks;
  for (const Yaml::Member& network : defined->members) {
    CheckKeys("a network", network.value,
              {"attachable", "driver", "driver_opts", "enable_ipv4", "enable_ipv6", "external", "internal", "ipam",
               "labels", "name"},
              remarks);
    networks[network.name] = {.name = ReadName(network, project, remarks),
                              .subnets = ReadSubnets(network.value, remarks),
                              .has_ipv6 = ReadHasIpv6(network.value, remarks)};
  }
  return networks;
}

}  // namespace gyre::compose
