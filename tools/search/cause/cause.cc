// Reads and writes cause.json and pauses.json.
#include "tools/search/cause/cause.h"

#include <utility>

#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/json_fields.h"
#include "tools/base/time_words.h"

namespace gyre {

constexpr int kCauseFormat = 1;
constexpr const char* kCauseNames[] = {"pauses", "random-numbers", "plain-order",
                                       "always", "virtual-time",   "unfinished"};
constexpr const char* kEventNames[] = {"late", "stalls", "runs", "wakes", "times-out", "wants-lock", "ends", "waits"};

static const auto& NamesOfValues(PauseCause::Kind) { return kCauseNames; }
static const auto& NamesOfValues(ThreadEvent::Kind) { return kEventNames; }
static const auto& NamesOfValues(Disturbance::Kind) { return kDisturbanceKinds; }

static void ListFields(Share& of, auto visit) { visit("count", of.count), visit("of", of.of); }

static void ListFields(FaultNeed& of, auto visit) {
  visit("at", of.at), visit("fault", of.fault), visit("without", of.without);
}

static void ListFields(Cause& of, auto visit) { visit("anomaly", of.anomaly), visit("faults", of.faults); }

static void ListFields(ThreadEvent& of, auto visit) {
  visit("kind", of.kind), visit("time_ns", of.time), visit("span_ns", of.span), visit("thread", of.thread);
  visit("name", of.name), visit("file", of.line.file), visit("line", of.line.number),
      visit("function", of.line.function);
  visit("call", of.call), visit("goroutine", of.goroutine), visit("text", of.text), visit("code", of.code);
  visit("node", of.node);
}

static void ListFields(Disturbance& of, auto visit) {
  visit("kind", of.kind), visit("time_ns", of.time), visit("span_ns", of.length), visit("node", of.node);
  visit("sender", of.sender), visit("packet", of.packet), visit("fault", of.fault), visit("request", of.request);
  visit("is_response", of.is_response), visit("step", of.step), visit("program", of.program);
}

static void ListFields(MachineEvent& of, auto visit) {
  visit("property", of.property), visit("value", of.value), visit("time_ns", of.time), visit("file", of.line.file);
  visit("line", of.line.number), visit("earlier_file", of.earlier.file), visit("earlier_line", of.earlier.number);
}

static void ListFields(FailureRates& of, auto visit) {
  visit("with", of.with), visit("without", of.without), visit("is_raised", of.is_raised);
}

static void ListFields(PauseCause& of, auto visit) {
  visit("kind", of.kind), visit("seeds", of.seeds), visit("is_smallest", of.is_smallest);
  visit("unsupported", of.unsupported), visit("events", of.events), visit("disturbances", of.disturbances);
  visit("machine", of.machine), visit("reruns", of.reruns);
}

// The members `blame`, `turning_point`, `calm` and `passing_run` of cause.json, in words.
static std::vector<std::string> StoredAnswerIn(const Json& json) {
  const auto time = [](const Json& ns) { return RoundedTime(ns.is_int() ? ns.AsInt() : 0); };
  std::vector<std::string> lines;
  if (const Json& blame = json.Field("blame"); blame.is_object()) {
    lines.push_back(Concat("pattern: ", blame.StringField("pattern"), "; remedy: ", blame.StringField("remedy")));
    for (const char* role : {"earlier", "restart", "trigger", "event", "third", "changed"}) {
      const Json& event = blame.Field(role);
      if (!event.is_object()) continue;
      std::string line = Concat(role, ": ", time(event.Field("time")));
      for (const char* name : {"node", "kind", "text", "peer", "dropped"}) {
        if (!event.StringField(name).empty()) line += Concat(" ", event.StringField(name));
      }
      const Json& details = event.Field("details");
      lines.push_back(details.is_object() && !details.AsObject().empty() ? Concat(line, " ", details.Dump()) : line);
    }
  }
  if (const Json& turn = json.Field("turning_point"); turn.is_object()) {
    lines.push_back(Concat("decided between ", time(turn.Field("from")), " and ", time(turn.Field("to"))));
  }
  if (const Json& calm = json.Field("calm"); calm.Field("of").is_int() && calm.Field("of") != Json(0)) {
    lines.push_back(Concat(calm.Field("count").Dump(), " of ", calm.Field("of").Dump(), " seeds fail without faults"));
  }
  if (const std::string& run = json.StringField("passing_run"); !run.empty()) lines.push_back("passing run: " + run);
  for (std::string& line : lines) line = EscapeForTerminal(line);
  return lines;
}

Json ToJson(const PauseCause& cause) { return EncodeFields(cause); }

Json ToJson(const Cause& cause) {
  Json json = EncodeFields(cause);
  json.AsObject().insert(json.AsObject().begin(), {"format", kCauseFormat});
  return json;
}

absl::StatusOr<Cause> CauseFromJson(const Json& json) {
  const Json* format = json.Find("format");
  if (format == nullptr || *format != kCauseFormat) {
    return absl::DataLossError(Concat("its \"format\" is not ", kCauseFormat));
  }
  Cause cause;
  if (std::string wrong; !DecodeFields(json, &cause, &wrong)) {
    return absl::DataLossError(Concat("its field \"", wrong, "\" is damaged"));
  }
  cause.stored_answer = StoredAnswerIn(json);
  return cause;
}

absl::StatusOr<Cause> PausesFromJson(const Json& json, PauseCause known) {
  if (!json.Find("kind") || !json.Find("events")) return absl::DataLossError("its kind or its events are missing");
  Cause cause;
  cause.pauses = std::move(known);
  if (std::string wrong; !DecodeFields(json, &*cause.pauses, &wrong)) {
    return absl::DataLossError(Concat("its field \"", wrong, "\" is damaged"));
  }
  return cause;
}

}  // namespace gyre
