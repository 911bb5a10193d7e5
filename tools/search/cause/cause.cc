// Reads and writes cause.json and pauses.json.
#include "tools/search/cause/cause.h"

#include <utility>

#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/json_fields.h"

namespace gyre {

constexpr int kCauseFormat = 1;
constexpr const char* kCauseNames[] = {"pauses", "random-numbers", "plain-order",
                                       "always", "virtual-time",   "unfinished"};
constexpr const char* kEventNames[] = {"late", "stalls", "runs", "wakes", "times-out", "wants-lock", "ends", "waits"};

static const auto& NamesOfValues(TraceEvent::Kind) { return kEventKinds; }
static const auto& NamesOfValues(PauseCause::Kind) { return kCauseNames; }
static const auto& NamesOfValues(ThreadEvent::Kind) { return kEventNames; }
static const auto& NamesOfValues(Disturbance::Kind) { return kDisturbanceKinds; }

static void ListFields(Share& of, auto visit) { visit("count", of.count), visit("of", of.of); }
static void ListFields(ValueLane& of, auto visit) { visit("node", of.node), visit("values", of.values); }
static void ListFields(std::pair<Instant, int64_t>& of, auto visit) {
  visit("from", of.first), visit("value", of.second);
}

static void ListFields(FaultNeed& of, auto visit) {
  visit("at", of.at), visit("fault", of.fault), visit("without", of.without);
}

static void ListFields(EventSummary& of, auto visit) {
  visit("kind", of.kind), visit("time", of.time), visit("node", of.node), visit("text", of.text);
  visit("details", of.details), visit("peer", of.peer), visit("message", of.message), visit("sent", of.sent);
  visit("is_packet", of.is_packet), visit("dropped", of.dropped), visit("client", of.client);
}

static void ListFields(TurningPoint& of, auto visit) {
  visit("from", of.from), visit("to", of.to), visit("fail_before", of.fail_before), visit("fail_after", of.fail_after);
}

static void ListFields(Blame& of, auto visit) {
  visit("pattern", of.pattern), visit("event", of.event), visit("earlier", of.earlier), visit("third", of.third);
  visit("trigger", of.trigger), visit("restart", of.restart), visit("nodes", of.nodes), visit("amount", of.amount);
  visit("passing", of.passing), visit("failing", of.failing), visit("remedy", of.remedy), visit("changed", of.changed);
  visit("spared", of.spared), visit("control", of.control), visit("others_remain", of.others_remain);
  visit("number", of.number), visit("lanes", of.lanes), visit("passing_lanes", of.passing_lanes);
}

static void ListFields(Cause& of, auto visit) {
  visit("anomaly", of.anomaly), visit("subject", of.subject), visit("cut_short", of.cut_short);
  visit("is_elsewhere", of.is_elsewhere), visit("faults", of.faults), visit("blame", of.blame);
  visit("turning_point", of.turning_point), visit("calm", of.calm), visit("passing_run", of.passing_run);
  visit("passing_picture", of.passing_picture);
}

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
