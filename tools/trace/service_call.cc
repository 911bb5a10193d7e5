#include "tools/trace/service_call.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"

namespace gyre {
namespace {

constexpr std::string_view kRequestsHeader = "{\"format\":1}\n";

// In the order of ServiceCall::Outcome.
constexpr std::string_view kCallOutcomes[] = {"ok",      "error",  "one-way",   "streaming", "undecoded",
                                              "refused", "closed", "abandoned", "lost",      "no-response"};
// These fields are written only if they are true.
constexpr std::pair<const char*, bool ServiceCall::*> kCallFlags[] = {{"cancelled", &ServiceCall::is_cancelled},
                                                                      {"unfinished", &ServiceCall::is_unfinished}};
constexpr std::pair<const char*, std::string ServiceCall::*> kCallTexts[] = {
    {"protocol", &ServiceCall::protocol},           {"request", &ServiceCall::request},
    {"request_body", &ServiceCall::request_body},   {"response", &ServiceCall::response},
    {"response_body", &ServiceCall::response_body}, {"dropped", &ServiceCall::dropped}};
constexpr std::pair<const char*, int64_t ServiceCall::*> kCallNumbers[] = {{"port", &ServiceCall::port},
                                                                           {"sent", &ServiceCall::sent},
                                                                           {"received", &ServiceCall::received},
                                                                           {"answered", &ServiceCall::answered},
                                                                           {"ended", &ServiceCall::ended}};
// These fields are written only to the file, and only if they are not 0.
constexpr std::pair<const char*, int64_t ServiceCall::*> kHeaderLines[] = {
    {"request_headers", &ServiceCall::request_headers}, {"response_headers", &ServiceCall::response_headers}};
// These fields are written only to the file, and only if they are not empty.
constexpr std::pair<const char*, std::string ServiceCall::*> kCallValues[] = {{"parameters", &ServiceCall::parameters},
                                                                              {"rows", &ServiceCall::rows}};

std::optional<ServiceCall> ServiceCallFromJson(const Json& json, const Trace& trace) {
  bool is_valid = true;
  const auto field = [&](const char* name, const Json& empty) {
    const Json* value = json.Find(name);
    is_valid = is_valid && value != nullptr && value->kind() == empty.kind();
    return is_valid ? *value : empty;
  };
  ServiceCall call{trace.EndpointOf(field("from", "").AsString()), trace.EndpointOf(field("to", "").AsString())};
  for (const auto& [name, member] : kCallTexts) call.*member = field(name, "").AsString();
  for (const auto& [name, member] : kCallNumbers) call.*member = field(name, 0).AsInt();
  for (const auto& [name, member] : kCallFlags) call.*member = json.Find(name) && field(name, false).AsBool();
  for (const auto& [name, member] : kHeaderLines) call.*member = json.Find(name) ? field(name, 0).AsInt() : 0;
  for (const auto& [name, member] : kCallValues) call.*member = ValuesFromJson(json.Field(name));
  call.has_credentials = field("masked", false).AsBool();
  const auto* outcome = std::find(std::begin(kCallOutcomes), std::end(kCallOutcomes), field("outcome", "").AsString());
  call.outcome = static_cast<ServiceCall::Outcome>(outcome - std::begin(kCallOutcomes));
  const Json packets = field("packets", Json::Array());
  for (const Json& packet : packets.AsArray()) {
    if (!packet.is_int()) return std::nullopt;
    call.packets.push_back(static_cast<uint32_t>(packet.AsInt()));
  }
  std::sort(call.packets.begin(), call.packets.end());
  if (!is_valid || outcome == std::end(kCallOutcomes) || call.packets.empty()) return std::nullopt;
  return call;
}

}  // namespace

Json ValuesToJson(std::string_view values) { return ParseJson(Concat("[", values, "]")).value_or(Json::Array()); }

std::string ValuesFromJson(const Json& list) {
  const std::string text = list.is_array() ? list.Dump() : "[]";
  return text.substr(1, text.size() - 2);
}

Json ToJson(const ServiceCall& call, const Trace& trace) {
  Json json = Json::ObjectOf({{"from", trace.endpoints[call.from].name},
                              {"to", trace.endpoints[call.to].name},
                              {"outcome", kCallOutcomes[static_cast<size_t>(call.outcome)]},
                              {"masked", call.has_credentials}});
  for (const auto& [name, member] : kCallTexts) json.Set(name, call.*member);
  for (const auto& [name, member] : kCallNumbers) json.Set(name, call.*member);
  for (const auto& [name, member] : kCallFlags) {
    if (call.*member) json.Set(name, true);
  }
  return json;
}

absl::Status WriteServiceCalls(const std::string& path, const std::vector<ServiceCall>& calls, const Trace& trace) {
  std::string text(kRequestsHeader);
  for (const ServiceCall& call : calls) {
    Json::Array packets;
    for (const uint32_t packet : call.packets) packets.emplace_back(uint64_t{packet});
    Json json = ToJson(call, trace);
    for (const auto& [name, member] : kHeaderLines) {
      if (call.*member > 0) json.Set(name, call.*member);
    }
    for (const auto& [name, member] : kCallValues) {
      if (!(call.*member).empty()) json.Set(name, ValuesToJson(call.*member));
    }
    json.Set("packets", std::move(packets));
    json.AppendTo(text);
    text += '\n';
  }
  return WriteFileAtomically(path, text);
}

absl::StatusOr<std::vector<ServiceCall>> ReadServiceCalls(const std::string& path, const Trace& trace) {
  const absl::StatusOr<std::string> text = ReadFile(path);
  if (!text.ok()) return text.status();
  size_t number = 1;
  const auto damaged = [&] {
    return absl::DataLossError(Concat(path, ":", number, " is damaged or from a newer gyre; remove the file"));
  };
  if (!text->starts_with(kRequestsHeader)) return damaged();
  std::vector<ServiceCall> calls;
  for (const absl::string_view line :
       absl::StrSplit(ToAbsl(*text).substr(kRequestsHeader.size()), '\n', absl::SkipEmpty())) {
    ++number;
    std::optional<ServiceCall> call = ServiceCallFromJson(ParseJson(ToStd(line)).value_or(Json()), trace);
    if (!call.has_value()) return damaged();
    const bool has_nodes = call->from != kNoEndpoint && call->to != kNoEndpoint;
    if (has_nodes && call->packets.back() < trace.messages.size()) calls.push_back(*std::move(call));
  }
  return calls;
}

}  // namespace gyre
