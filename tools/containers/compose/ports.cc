#include "tools/containers/compose/ports.h"

#include <arpa/inet.h>

#include <charconv>
#include <optional>

#include "absl/strings/ascii.h"
#include "tools/base/console.h"
#include "tools/containers/compose/fields.h"

namespace gyre::compose {
namespace {

// Ranges and replicas multiply, and a short file must not cause a long loop.
constexpr size_t kMaxAttempts = 1'000'000;

// An entry in either syntax, as text.
struct PortFields {
  std::string host = {};
  std::string published = {};
  std::string target = {};
  std::string protocol = {};
};

// Removes the text after the last colon from `text`, with that colon, and returns it.
std::string TakeLastField(std::string* text) {
  const size_t colon = text->rfind(':');
  if (colon == std::string::npos) return std::exchange(*text, "");
  std::string field = text->substr(colon + 1);
  text->resize(colon);
  return field;
}

// [[HOST:]PUBLISHED:]TARGET[/PROTOCOL]
PortFields SplitShortSyntax(std::string text) {
  PortFields fields;
  fields.target = TakeLastField(&text);
  fields.published = TakeLastField(&text);
  fields.host = std::move(text);
  if (const size_t slash = fields.target.find('/'); slash != std::string::npos) {
    fields.protocol = fields.target.substr(slash + 1);
    fields.target.resize(slash);
  }
  return fields;
}

PortFields ReadLongSyntax(const Yaml& item, Remarks* remarks) {
  CheckKeys("a port", item, {"app_protocol", "host_ip", "mode", "name", "protocol", "published", "target"}, remarks);
  const auto read = [&](std::string_view key) {
    const Yaml* value = item.Find(key);
    return value == nullptr || value->is_null() ? "" : ReadText(key, *value, remarks);
  };
  return {
      .host = read("host_ip"), .published = read("published"), .target = read("target"), .protocol = read("protocol")};
}

std::optional<uint16_t> ParsePort(std::string_view text) {
  uint16_t port = 0;
  const char* const end = text.data() + text.size();
  const std::from_chars_result read = std::from_chars(text.data(), end, port);
  return read.ec == std::errc() && read.ptr == end ? std::optional(port) : std::nullopt;
}

// "80" or "80-89"
std::optional<PortRange> ParseRange(std::string_view text) {
  const size_t dash = text.find('-');
  const std::optional<uint16_t> first = ParsePort(text.substr(0, dash));
  const std::optional<uint16_t> last = dash == std::string_view::npos ? first : ParsePort(text.substr(dash + 1));
  if (!first || !last || *last < *first) return std::nullopt;
  return PortRange{.first = *first, .last = *last};
}

struct HostAddress {
  PortRequest::Family family;
  bool includes_localhost;
};

std::optional<HostAddress> ParseHost(std::string text) {
  if (text.empty()) return HostAddress{PortRequest::Family::kBoth, true};
  if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
  if (in_addr four = {}; inet_pton(AF_INET, text.c_str(), &four) == 1) {
    return HostAddress{PortRequest::Family::kIpv4, four.s_addr == INADDR_ANY || ntohl(four.s_addr) == INADDR_LOOPBACK};
  }
  if (in6_addr six = {}; inet_pton(AF_INET6, text.c_str(), &six) == 1) {
    return HostAddress{PortRequest::Family::kIpv6, IN6_IS_ADDR_UNSPECIFIED(&six) || IN6_IS_ADDR_LOOPBACK(&six)};
  }
  return std::nullopt;
}

std::string Quoted(const std::string& text) { return Concat("\"", EscapeForTerminal(Shortened(text, 60)), "\""); }

std::optional<PortRequest> ParseRequest(const PortFields& fields, const Place& place, Remarks* remarks) {
  const std::optional<PortRange> target = ParseRange(fields.target);
  const std::optional<PortRange> published = fields.published.empty() ? PortRange() : ParseRange(fields.published);
  const std::optional<HostAddress> host = ParseHost(fields.host);
  const std::string protocol = fields.protocol.empty() ? "tcp" : absl::AsciiStrToLower(fields.protocol);
  if (fields.target.empty()) {
    remarks->Refuse(place, "this entry of ports has no container port; write \"8080:80\", or give it a target.");
  } else if (!target || target->first == 0 || !published) {
    remarks->Refuse(place, Concat(Quoted(published ? fields.target : fields.published),
                                  " is not a port from 1 to 65535, or a range such as 8080-8089."));
  } else if (!host) {
    remarks->Refuse(place, Concat(Quoted(fields.host), " is not an IP address; write 127.0.0.1, or leave it out."));
  } else if (protocol != "tcp" && protocol != "udp" && protocol != "sctp") {
    remarks->Refuse(place, Concat(Quoted(fields.protocol), " is not a protocol; write tcp or udp."));
  } else if (published->first == 0) {
    return std::nullopt;  // Docker picks a port at random
  } else if (target->size() != 1 && target->size() != published->size()) {
    remarks->Refuse(place, Concat(fields.published, " and ", fields.target, " must have the same number of ports."));
  } else if (protocol == "sctp") {
    remarks->Note(place, "SCTP ports are not published.");
  } else if (!host->includes_localhost) {
    remarks->Note(place, Concat("ports on ", fields.host, " are not published: a test reaches ports on localhost."));
  } else {
    return PortRequest{*published, *target, protocol == "udp", host->family, place};
  }
  return std::nullopt;
}

}  // namespace

std::vector<PortRequest> ReadPortRequests(const Yaml& ports, Remarks* remarks) {
  std::vector<PortRequest> requests;
  for (const Yaml& item : ports.items) {
    const PortFields fields =
        item.is_map() ? ReadLongSyntax(item, remarks) : SplitShortSyntax(ReadText("a port", item, remarks));
    if (std::optional<PortRequest> request = ParseRequest(fields, item.place, remarks)) requests.push_back(*request);
  }
  return requests;
}

void HostPorts::Publish(const PortRequest& request, const std::string& node, std::vector<PublishedPort>* ports) {
  for (uint32_t i = 0; i < request.published.size() && remarks_->ok(); ++i) {
    if (++attempts_ > kMaxAttempts) {
      remarks_->Refuse(request.place, "the port ranges have more than 1,000,000 ports in all; make them smaller.");
    }
    const PublishedPort port = {.published = static_cast<uint16_t>(request.published.first + i),
                                .target = static_cast<uint16_t>(request.target.first + (request.is_choice() ? 0 : i)),
                                .is_udp = request.is_udp};
    const auto [entry, is_free] =
        owners_.try_emplace({port.published, port.is_udp}, Owner{node, port.target, request.family});
    const Owner& owner = entry->second;
    if (is_free) ports->push_back(port);
    const bool is_own = owner.node == node && owner.target == port.target;
    if (is_own && request.is_choice()) return;
    if (!is_own && !request.is_choice()) ReportConflict(request, node, port, owner);
  }
  if (!request.is_choice()) return;
  remarks_->Refuse(request.place, Concat("no port from ", request.published.first, " to ", request.published.last,
                                         " is left for ", node, "; make the range larger."));
}

void HostPorts::ReportConflict(const PortRequest& request, const std::string& node, PublishedPort port,
                               const Owner& owner) {
  constexpr PortRequest::Family kBoth = PortRequest::Family::kBoth;
  if (owner.family != kBoth && request.family != kBoth && owner.family != request.family) {
    remarks_->Note(request.place, Concat("a localhost port maps to the same container for IPv4 and IPv6, so ", node,
                                         " does not get the ports that ", owner.node, " has."));
    return;
  }
  remarks_->Refuse(request.place,
                   Concat("port ", port.published, port.is_udp ? "/udp" : "", " is already published by ", owner.node,
                          "; give ", node, " another port, or a range such as \"8080-8089:", port.target, "\"."));
}

}  // namespace gyre::compose
