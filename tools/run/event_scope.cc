#include "tools/run/event_scope.h"

#include <algorithm>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "checkers/witness.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "workloads/program_check.h"

namespace gyre {
namespace {

std::optional<EventScope::Service> ParseEventService(std::string_view text) {
  EventScope::Service service;
  if (const size_t arrow = text.find("->"); arrow != std::string_view::npos) {
    service.client = std::string(absl::StripAsciiWhitespace(ToAbsl(text.substr(0, arrow))));
    if (service.client.empty()) return std::nullopt;
    text.remove_prefix(arrow + 2);
  }
  const size_t colon = text.find(':');
  service.name = std::string(absl::StripAsciiWhitespace(ToAbsl(text.substr(0, colon))));
  const bool is_port_valid =
      colon == std::string_view::npos || (absl::SimpleAtoi(ToAbsl(text.substr(colon + 1)), &service.port) &&
                                          service.port > 0 && service.port <= UINT16_MAX);
  return is_port_valid && !service.name.empty() ? std::optional(service) : std::nullopt;
}

}  // namespace

bool EventScope::Contains(RunEventKind kind, const EventPlace& place, const Trace& trace) const {
  if (!Has(kinds, kind)) return false;
  if (services.empty() || place.node == kNoEndpoint) return true;
  const auto is = [&](uint32_t endpoint, const std::string& name) {
    return endpoint != kNoEndpoint && trace.endpoints[endpoint].name == name;
  };
  return std::ranges::any_of(services, [&](const Service& service) {
    const auto has_node = [&](uint32_t node) { return is(node, service.name) || is(node, service.client); };
    if (kind != RunEventKind::kRequest) return has_node(place.node) || has_node(place.peer);
    return is(place.node, service.name) && (service.client.empty() || is(place.peer, service.client)) &&
           (service.port == 0 || service.port == place.port);
  });
}

std::string EventScope::MissingNode(const Trace& trace) const {
  for (const Service& service : services) {
    for (const std::string& name : {service.name, service.client}) {
      if (!name.empty() && trace.EndpointOf(name) == kNoEndpoint)
        return Concat("event_services has ", Quoted(Json(name)), ", but the run has no node of that name");
    }
  }
  return "";
}

absl::StatusOr<EventScope> EventScopeOf(const WorkloadDescription& description) {
  EventScope scope;
  if (!description.checks_events) {
    if (description.event_kinds.empty() && description.event_services.empty()) return scope;
    return absl::InvalidArgumentError(Concat("The program has event_",
                                             description.event_kinds.empty() ? "services" : "kinds",
                                             ", but no check_events. Check that method's name."));
  }
  for (const std::string& name : description.event_kinds) {
    const auto* const found = std::ranges::find(kRunEventKinds, name);
    if (found == std::end(kRunEventKinds)) {
      const std::vector<std::string> names(std::begin(kRunEventKinds), std::end(kRunEventKinds));
      return absl::InvalidArgumentError(Concat("The program's event_kinds has ", Quoted(Json(name)),
                                               ", which does not exist. Choose from ", absl::StrJoin(names, ", "),
                                               "."));
    }
    scope.kinds.set(static_cast<size_t>(found - kRunEventKinds));
  }
  if (scope.kinds.none()) scope.kinds.set();
  for (const std::string& text : description.event_services) {
    const std::optional<EventScope::Service> service = ParseEventService(text);
    if (!service.has_value()) {
      return absl::InvalidArgumentError(Concat("The program's event_services has ", Quoted(Json(text)),
                                               ". Write a service as db, db:5432 or app->db."));
    }
    scope.services.push_back(*service);
  }
  return scope;
}

}  // namespace gyre
