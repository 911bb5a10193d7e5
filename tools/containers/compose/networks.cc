#include <arpa/inet.h>

#include <algorithm>

#include "tools/base/console.h"
#include "tools/containers/compose/service_part.h"

namespace gyre::compose {

std::optional<uint32_t> ParseAddress(const std::string& text) {
  in_addr address = {};
  if (inet_pton(AF_INET, text.c_str(), &address) != 1) return std::nullopt;
  return ntohl(address.s_addr);
}

std::string ShowAddress(uint32_t address) {
  return Concat(address >> 24, ".", address >> 16 & 255, ".", address >> 8 & 255, ".", address & 255);
}

void ReadDomainName(const ServicePart& part) {
  part.service->network.domain_name = ReadText(part.key, part.value, part.remarks);
}

void ReadNetworkMode(const ServicePart& part) {
  CheckNetworkMode(part);
  part.service->network.is_isolated = part.value.text == "none";
}

void ReadPorts(const ServicePart& part) {
  // The entries are read for the whole project (ports.h), because all services share the ports of localhost.
  if (!part.value.is_list()) part.Refuse("ports takes a list, such as [\"8080:80\"].");
}

void ReadExtraHosts(const ServicePart& part) {
  const auto add = [&](const std::string& name, const std::string& address, const Place& place) {
    part.service->hosts.push_back({.name = name, .address = ParseAddress(address).value_or(0), .place = place});
  };
  for (const Yaml& item : part.value.items) {
    const std::string text = ReadText(part.key, item, part.remarks);
    const size_t size = std::min(text.find_first_of(":="), text.size());
    add(text.substr(0, size), text.substr(std::min(size + 1, text.size())), item.place);
  }
  for (const Yaml::Member& member : part.value.members) {
    for (const std::string& address : ReadTexts(member.name, member.value, part.remarks)) {
      add(member.name, address, member.place);
    }
  }
}

void ReadNetworks(const ServicePart& part) {
  if (part.value.is_text()) part.Refuse("networks takes a list or a map of networks.");
  for (const Yaml& item : part.value.items) {
    part.service->networks.push_back({.name = ReadText(part.key, item, part.remarks), .place = item.place});
  }
  for (const auto& [name, place, value] : part.value.members) {
    ServiceNetwork network = {.name = name, .place = place};
    CheckKeys("a network of a service", value,
              {"aliases", "driver_opts", "gw_priority", "interface_name", "ipv4_address", "ipv6_address",
               "link_local_ips", "mac_address", "priority"},
              part.remarks);
    if (const Yaml* aliases = value.Find("aliases")) network.aliases = ReadTexts("aliases", *aliases, part.remarks);
    if (const Yaml* address = value.Find("ipv4_address")) {
      const std::optional<uint32_t> parsed = ParseAddress(address->text);
      if (!parsed) {
        part.remarks->Refuse(address->place, Concat("\"", EscapeForTerminal(address->text),
                                                    "\" is not a valid IPv4 address such as 10.5.0.2."));
      }
      network.address = parsed.value_or(0);
      network.place = address->place;
    }
    if (const Yaml* address = value.Find("ipv6_address"); address != nullptr && network.address != 0) {
      part.remarks->Note(address->place, "ipv6_address is ignored; use the service's name, or its ipv4_address.");
    } else if (address != nullptr) {
      part.remarks->Refuse(address->place, "ipv6_address is not supported; use the service's name, or ipv4_address.");
    }
    part.service->networks.push_back(std::move(network));
  }
}

}  // namespace gyre::compose
