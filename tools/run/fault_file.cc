#include "tools/run/fault_file.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/json_values.h"
#include "sim/base/spelling.h"
#include "sim/faults/active_faults.h"
#include "sim/faults/some_nodes.h"
#include "tools/base/decimal.h"

namespace gyre {
namespace {

constexpr std::string_view kAt = "at";
constexpr std::string_view kFor = "for";
constexpr std::string_view kAfter = "after";  // has a time for each node
constexpr std::string_view kTimes[] = {kAt, kAfter, "breaks-after", "by", "every", "jump", "lookup", "over", "strobe"};

// No fault is meant to come, or to last, less than that after another.
constexpr int64_t kLeastNs = 1000;
// Nor are all faults of a file in so short a time.
constexpr int64_t kLeastPlanNs = 1'000'000;

absl::Status NoUnit(std::string_view name, const Json& time) {
  const std::string number = time.Dump();
  return absl::InvalidArgumentError(Concat("\"", name, "\": ", number,
                                           " has no unit, and would be nanoseconds; write \"", number, "s\" or \"",
                                           number, "ms\""));
}

// Makes nanoseconds of a time with a unit.
absl::Status ReadTime(std::string_view name, Json* time) {
  if (time->is_int()) {
    const int64_t ns = time->AsInt();
    return ns != 0 && ns > -kLeastNs && ns < kLeastNs ? NoUnit(name, *time) : absl::OkStatus();
  }
  if (time->kind() == Json::Kind::kDouble) return NoUnit(name, *time);
  if (!time->is_string()) return absl::OkStatus();  // which is said where the fault is read
  std::string_view text = time->AsString();
  const bool is_negative = text.starts_with('-');
  if (is_negative) text.remove_prefix(1);
  const bool has_unit = !text.empty() && absl::ascii_isalpha(static_cast<unsigned char>(text.back()));
  const absl::StatusOr<Duration> duration = ParseDuration(text, Nanoseconds(1));
  if (!has_unit || !duration.ok()) {
    return absl::InvalidArgumentError(
        Concat("\"", name, "\": ", time->Dump(), " is not a valid time; use a value such as \"2s\" or \"250ms\""));
  }
  *time = Json(is_negative ? -duration->ns() : duration->ns());
  return absl::OkStatus();
}

absl::Status ReadTimes(Json* object) {
  for (auto& [name, value] : object->AsObject()) {
    absl::Status status;
    if (name == kAfter && value.is_object()) {
      for (auto& [node, time] : value.AsObject()) status.Update(ReadTime(name, &time));
    } else if (value.is_object()) {
      status = ReadTimes(&value);
    } else if (std::find(std::begin(kTimes), std::end(kTimes), name) != std::end(kTimes)) {
      status = ReadTime(name, &value);
    }
    if (!status.ok()) return status;
  }
  return absl::OkStatus();
}

std::vector<std::string> MembersOf(const NemesisAct& act) {
  std::vector<std::string> members = absl::StrSplit(act.members, ' ', absl::SkipEmpty());
  members.insert(members.end(), {"at", "f", "kind", kFaultId});
  return members;
}

std::vector<const NemesisAct*> Acts() {
  std::vector<const NemesisAct*> acts;
  for (const Nemesis& nemesis : Nemeses()) acts.insert(acts.end(), {&nemesis.begin, &nemesis.end});
  return acts;
}

// "the nearest is "files", of "start""; empty: no member of any fault has such a name.
std::string WhatWasMeant(const NemesisAct& act, std::string_view name) {
  if (const std::vector<std::string> own = NearestNames(name, MembersOf(act)); !own.empty()) {
    return Concat("the closest match is \"", own[0], "\"");
  }
  for (const bool exactly : {true, false}) {
    for (const NemesisAct* other : Acts()) {
      const std::vector<std::string> near = NearestNames(name, MembersOf(*other));
      if (near.empty() || (exactly && near[0] != name)) continue;
      return exactly ? Concat("it belongs to \"", other->f, "\"")
                     : Concat("the closest match is \"", near[0], "\", of \"", other->f, "\"");
    }
  }
  return "";
}

// Whether the value is a person's remark, which may stand under any name that resembles none: no number or time. With
// several words, or with characters outside ASCII, it is one in any case.
bool IsRemark(const Json& value, bool resembles) {
  if (!value.is_string()) return false;
  const std::string& text = value.AsString();
  if (std::ranges::any_of(text, [](unsigned char c) { return c == ' ' || !absl::ascii_isascii(c); })) return true;
  return !resembles && !text.empty() && !absl::ascii_isdigit(static_cast<unsigned char>(text[0]));
}

absl::Status CheckMembers(const Json& fault) {
  const Json* f = fault.Find("f");
  if (f == nullptr || !f->is_string()) return absl::OkStatus();
  const NemesisAct* act = FindNemesisAct(f->AsString());
  if (act == nullptr) {
    std::vector<std::string> names;
    for (const NemesisAct* each : Acts()) names.emplace_back(each->f);
    const std::vector<std::string> near = NearestNames(f->AsString(), names);
    if (near.empty()) return absl::OkStatus();
    return absl::InvalidArgumentError(Concat("unknown fault ", f->Dump(), "; the closest match is \"", near[0], "\""));
  }
  const std::vector<std::string> known = MembersOf(*act);
  for (const auto& [name, value] : fault.AsObject()) {
    if (std::find(known.begin(), known.end(), name) != known.end()) continue;
    const std::string meant = WhatWasMeant(*act, name);
    if (IsRemark(value, !meant.empty())) continue;
    return absl::InvalidArgumentError(Concat("\"", act->f, "\" has no field ", Json(name).Dump(), "; ",
                                             meant.empty() ? Concat("expected ", act->example) : meant));
  }
  return absl::OkStatus();
}

// Appends the fault, and its end if it has a duration. Such a fault gets an id if it has none.
absl::Status AddFault(absl::StatusOr<Json> json, const std::vector<std::string>& nodes, std::vector<Fault>* plan) {
  std::optional<Json> duration;
  if (json.ok() && DurationIn(*json) != nullptr) {
    duration = *DurationIn(*json);
    std::erase_if(json->AsObject(), [](const Json::Member& member) { return member.first == kFor; });
    if (absl::Status status = ReadTime(kFor, &*duration); !status.ok()) return status;
  }
  absl::StatusOr<Fault> fault = ParseFault(std::move(json), nodes);
  if (!fault.ok()) return fault.status();
  if (duration.has_value() && fault->id.empty()) fault->id = Concat("#", plan->size() + 1);
  plan->push_back(*fault);
  if (!duration.has_value()) return absl::OkStatus();
  const bool is_time = duration->is_int() && duration->AsInt() > 0 && duration->AsInt() <= kYear.ns();
  if (!is_time || !IsBeginning(*fault) || fault->at > kYear) {
    return absl::InvalidArgumentError("\"for\" belongs to the start of a fault, and takes a time such as \"2s\"");
  }
  plan->push_back(EndOf(NemesisOf(*fault), fault->at + Duration(duration->AsInt()), fault->id));
  return absl::OkStatus();
}

// An end with a misspelled id would end nothing.
absl::Status CheckEnds(const std::vector<Fault>& plan, std::string_view file) {
  ActiveFaults active;
  for (const Fault& fault : plan) {
    if (fault.id.empty()) continue;
    if (IsBeginning(fault)) {
      active.Begin(fault);
    } else if (active.End(fault).empty()) {
      return absl::InvalidArgumentError(Concat(file, ": \"", fault.f, "\" at ", ToString(fault.at),
                                               " has the \"fault-id\" ", Json(fault.id).Dump(), ", but no \"",
                                               NemesisOf(fault).begin.f, "\" with that id is active then"));
    }
  }
  return absl::OkStatus();
}

}  // namespace

const Json* DurationIn(const Json& fault) {
  const Json* value = fault.Find(kFor);
  return value == nullptr || IsRemark(*value, false) ? nullptr : value;
}

absl::StatusOr<Fault> ParseFault(absl::StatusOr<Json> json, const std::vector<std::string>& nodes) {
  if (!json.ok()) return json.status();
  if (json->is_object()) {
    if (absl::Status status = CheckMembers(*json); !status.ok()) return status;
    if (absl::Status status = ReadTimes(&*json); !status.ok()) return status;
  }
  return FaultFromJson(*json, nodes);
}

absl::StatusOr<std::vector<Fault>> ParseFaults(std::string_view text, std::string_view file,
                                               const std::vector<std::string>& nodes) {
  std::vector<Fault> plan;
  for (JsonValues values(text); values.More();) {
    const absl::Status status = AddFault(values.Take(), nodes, &plan);
    if (!status.ok()) return absl::InvalidArgumentError(Concat(file, ":", values.line(), ": ", status.message()));
  }
  plan = Merged({}, plan);
  if (!plan.empty() && plan.back().at > Duration() && plan.back().at.ns() < kLeastPlanNs) {
    return absl::InvalidArgumentError(Concat(file, ": all faults are in the first ", plan.back().at.ns(),
                                             " ns, because plain integers are nanoseconds; "
                                             "write \"2s\" for 2 seconds"));
  }
  if (absl::Status status = CheckEnds(plan, file); !status.ok()) return status;
  return plan;
}

}  // namespace gyre
