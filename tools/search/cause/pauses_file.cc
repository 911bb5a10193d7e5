// The reader and the writer of pauses.json (cause.h).
#include <algorithm>
#include <utility>

#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/search/cause/cause.h"

namespace gyre {
namespace {

// In the orders of the enumerations.
constexpr const char* kCauseNames[] = {"pauses", "random-numbers", "plain-order", "always"};
constexpr const char* kEventNames[] = {"late", "stalls", "runs", "wakes", "times-out", "wants-lock", "ends", "waits"};

template <typename Kind, typename Name, size_t kCount>
bool ReadKind(const Json& json, const Name (&names)[kCount], Kind* kind) {
  const Json* name = json.is_object() ? json.Find("kind") : nullptr;
  const auto* found = std::find_if(names, names + kCount, [&](Name n) { return name && *name == Json(n); });
  *kind = static_cast<Kind>(found - names);
  return found != names + kCount;
}

int64_t IntegerIn(const Json& json, const char* name) {
  const Json* value = json.Find(name);
  return value != nullptr && value->is_int() ? value->AsInt() : 0;
}

std::string StringIn(const Json& json, const char* name) {
  const Json* value = json.Find(name);
  return value != nullptr && value->is_string() ? value->AsString() : "";
}

}  // namespace

std::string NativeCommand(const std::vector<std::string>& run_words, const std::string& directory) {
  std::string variables;
  auto word = run_words.begin();
  for (; word != run_words.end() && *word != "--"; ++word) {
    const bool sets = word != run_words.begin() && word[-1] == "--env" && word->find('=') != std::string::npos;
    if (sets) variables += Concat(" ", ShellWord(*word));
  }
  if (word == run_words.end()) return "";
  std::string line = Concat("cd ", ShellWord(directory), " &&", variables.empty() ? "" : " env", variables);
  while (++word != run_words.end()) line += Concat(" ", ShellWord(*word));
  return line;
}

Json ToJson(const PauseCause& cause) {
  Json::Array events;
  for (const ThreadEvent& event : cause.events) {
    events.push_back(Json::ObjectOf({{"kind", kEventNames[static_cast<size_t>(event.kind)]},
                                     {"time_ns", event.time},
                                     {"span_ns", event.span},
                                     {"thread", int64_t{event.thread}},
                                     {"name", event.name},
                                     {"file", event.line.file},
                                     {"line", event.line.number},
                                     {"function", event.line.function},
                                     {"call", event.call},
                                     {"goroutine", event.goroutine},
                                     {"text", event.text},
                                     {"code", event.code}}));
  }
  Json json = Json::ObjectOf({{"kind", kCauseNames[static_cast<size_t>(cause.kind)]},
                              {"seeds", cause.seeds},
                              {"is_smallest", cause.is_smallest},
                              {"unsupported", Json::Array(cause.unsupported.begin(), cause.unsupported.end())},
                              {"events", std::move(events)}});
  Json::Array disturbances;
  for (const Disturbance& each : cause.disturbances) {
    disturbances.push_back(Json::ObjectOf({{"kind", kDisturbanceKinds[static_cast<size_t>(each.kind)]},
                                           {"time_ns", each.time.ns()},
                                           {"span_ns", each.length.ns()},
                                           {"node", each.node},
                                           {"sender", each.sender},
                                           {"packet", each.packet},
                                           {"fault", each.fault},
                                           {"request", each.request},
                                           {"is_response", each.is_response}}));
  }
  if (!disturbances.empty()) json.Set("disturbances", std::move(disturbances));
  return json;
}

absl::StatusOr<Cause> PausesFromJson(const Json& json, const std::string& directory) {
  Cause whole;
  PauseCause& cause = whole.pauses.emplace();
  cause.directory = directory;
  const Json* events = ReadKind(json, kCauseNames, &cause.kind) ? json.Find("events") : nullptr;
  if (events == nullptr || !events->is_array()) return absl::DataLossError("its kind or its events are missing");
  cause.seeds = static_cast<uint64_t>(IntegerIn(json, "seeds"));
  cause.is_smallest = json.Find("is_smallest") != nullptr && *json.Find("is_smallest") == Json(true);
  if (const Json* calls = json.Find("unsupported"); calls != nullptr && calls->is_array()) {
    for (const Json& call : calls->AsArray()) {
      if (call.is_string()) cause.unsupported.push_back(call.AsString());
    }
  }
  const Json* const disturbances = json.Find("disturbances");
  const bool has_disturbances = disturbances != nullptr && disturbances->is_array();
  for (const Json& each : has_disturbances ? disturbances->AsArray() : Json::Array()) {
    Disturbance::Kind kind{};
    if (!ReadKind(each, kDisturbanceKinds, &kind)) return absl::DataLossError("a disturbance has an unknown kind");
    cause.disturbances.push_back(
        {kind, Instant(IntegerIn(each, "time_ns")), Duration(IntegerIn(each, "span_ns")), StringIn(each, "node"),
         StringIn(each, "sender"), static_cast<uint64_t>(IntegerIn(each, "packet")), StringIn(each, "fault"),
         StringIn(each, "request"), each.Find("is_response") != nullptr && *each.Find("is_response") == Json(true)});
  }
  for (const Json& each : events->AsArray()) {
    ThreadEvent::Kind kind{};
    if (!ReadKind(each, kEventNames, &kind)) return absl::DataLossError("an event has an unknown kind");
    cause.events.push_back({kind,
                            IntegerIn(each, "time_ns"),
                            IntegerIn(each, "span_ns"),
                            static_cast<uint32_t>(IntegerIn(each, "thread")),
                            StringIn(each, "name"),
                            {StringIn(each, "file"), IntegerIn(each, "line"), StringIn(each, "function")},
                            StringIn(each, "call"),
                            static_cast<uint64_t>(IntegerIn(each, "goroutine")),
                            StringIn(each, "text"),
                            StringIn(each, "code")});
  }
  return whole;
}

}  // namespace gyre
