// Reads and writes cause.json. Each struct lists its fields once, for both directions.
#include "tools/search/cause/cause.h"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "sim/base/concat.h"

namespace gyre {
namespace {

constexpr int kCauseFormat = 1;

template <typename T, typename Visit>
void ForMembers(T& of, Visit visit) {
  using Type = std::remove_const_t<T>;
  if constexpr (std::is_same_v<Type, EventSummary>) {
    visit("kind", of.kind), visit("time", of.time), visit("node", of.node), visit("text", of.text);
    visit("details", of.details), visit("peer", of.peer), visit("message", of.message), visit("sent", of.sent);
    visit("is_packet", of.is_packet), visit("dropped", of.dropped), visit("client", of.client);
  } else if constexpr (std::is_same_v<Type, FaultNeed>) {
    visit("at", of.at), visit("fault", of.fault), visit("without", of.without);
  } else if constexpr (std::is_same_v<Type, Share>) {
    visit("count", of.count), visit("of", of.of);
  } else if constexpr (std::is_same_v<Type, TurningPoint>) {
    visit("from", of.from), visit("to", of.to);
    visit("fail_before", of.fail_before), visit("fail_after", of.fail_after);
  } else if constexpr (std::is_same_v<Type, std::pair<Instant, int64_t>>) {
    visit("from", of.first), visit("value", of.second);
  } else if constexpr (std::is_same_v<Type, ValueLane>) {
    visit("node", of.node), visit("values", of.values);
  } else if constexpr (std::is_same_v<Type, Blame>) {
    visit("pattern", of.pattern), visit("event", of.event), visit("earlier", of.earlier), visit("third", of.third);
    visit("trigger", of.trigger), visit("restart", of.restart), visit("nodes", of.nodes), visit("amount", of.amount);
    visit("passing", of.passing), visit("failing", of.failing), visit("remedy", of.remedy);
    visit("changed", of.changed), visit("spared", of.spared), visit("control", of.control);
    visit("others_remain", of.others_remain);
    visit("number", of.number), visit("lanes", of.lanes), visit("passing_lanes", of.passing_lanes);
  } else {
    visit("anomaly", of.anomaly), visit("subject", of.subject), visit("cut_short", of.cut_short);
    visit("is_elsewhere", of.is_elsewhere), visit("faults", of.faults);
    visit("blame", of.blame), visit("turning_point", of.turning_point), visit("calm", of.calm);
    visit("passing_run", of.passing_run), visit("passing_picture", of.passing_picture);
  }
}

template <typename T>
Json Encode(const T& value) {
  if constexpr (std::is_same_v<T, Instant>) {
    return value.ns();
  } else if constexpr (std::is_same_v<T, TraceEvent::Kind>) {
    return kEventKinds[static_cast<size_t>(value)];
  } else if constexpr (std::is_convertible_v<T, Json>) {
    return value;
  } else if constexpr (requires { value.has_value(); }) {
    return value.has_value() ? Encode(*value) : Json();
  } else if constexpr (requires { value.size(); }) {
    Json::Array all;
    for (const auto& each : value) all.push_back(Encode(each));
    return all;
  } else {
    Json::Object members;
    ForMembers(value, [&](const char* name, const auto& member) { members.emplace_back(name, Encode(member)); });
    return members;
  }
}

// Returns false on a type mismatch, and sets `wrong` to the innermost field. Missing fields keep their defaults.
template <typename T>
bool Decode(const Json& json, T* value, std::string* wrong) {
  if constexpr (std::is_same_v<T, Json>) {
    *value = json;
  } else if constexpr (std::is_same_v<T, bool>) {
    if (!json.is_bool()) return false;
    *value = json.AsBool();
  } else if constexpr (std::is_same_v<T, Instant> || std::is_integral_v<T>) {
    if (!json.is_int() || (json.AsInt() < 0 && !std::is_signed_v<T>)) return false;
    *value = T(json.AsInt());
  } else if constexpr (std::is_same_v<T, std::string>) {
    if (!json.is_string()) return false;
    *value = json.AsString();
  } else if constexpr (std::is_same_v<T, TraceEvent::Kind>) {
    const auto found = std::find(std::begin(kEventKinds), std::end(kEventKinds), json);
    if (found == std::end(kEventKinds)) return false;
    *value = static_cast<T>(found - std::begin(kEventKinds));
  } else if constexpr (requires { value->has_value(); }) {
    return json.is_null() || Decode(json, &value->emplace(), wrong);
  } else if constexpr (requires { value->size(); }) {
    return json.is_array() && std::all_of(json.AsArray().begin(), json.AsArray().end(), [&](const Json& each) {
             return Decode(each, &value->emplace_back(), wrong);
           });
  } else {
    ForMembers(*value, [&](const char* name, auto& member) {
      const Json* found = json.Find(name);
      if (found != nullptr && !Decode(*found, &member, wrong) && wrong->empty()) *wrong = name;
    });
    return json.is_object() && wrong->empty();
  }
  return true;
}

}  // namespace

Json ToJson(const Cause& cause) {
  Json json = Encode(cause);
  json.AsObject().insert(json.AsObject().begin(), {"format", kCauseFormat});
  return json;
}

absl::StatusOr<Cause> CauseFromJson(const Json& json) {
  const Json* format = json.Find("format");
  if (format == nullptr || *format != kCauseFormat) {
    return absl::DataLossError(Concat("its \"format\" is not ", kCauseFormat));
  }
  Cause cause;
  std::string wrong;
  if (!Decode(json, &cause, &wrong)) return absl::DataLossError(Concat("its field \"", wrong, "\" is damaged"));
  return cause;
}

}  // namespace gyre
