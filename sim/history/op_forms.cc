#include "sim/history/op_forms.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "sim/base/concat.h"
#include "sim/history/edn_json.h"
#include "sim/history/record_time.h"

namespace gyre {
namespace {

bool TypeOf(std::string_view text, OpType* type) {
  for (const OpType candidate : {OpType::kInvoke, OpType::kOk, OpType::kFail, OpType::kInfo}) {
    if (text != ToString(candidate)) continue;
    *type = candidate;
    return true;
  }
  return false;
}

bool IsProcess(int64_t number) { return number >= 0 && number <= INT32_MAX; }

// Sets `json` to the member of that name; leaves it when there is none.
absl::Status TakeMember(const Edn& map, std::string_view name, Json* json) {
  const Edn* member = map.Find(name);
  if (member == nullptr) return absl::OkStatus();
  absl::StatusOr<Json> converted = name == "exception" ? ExceptionToJson(*member) : ToJson(*member);
  if (!converted.ok()) return converted.status();
  *json = *std::move(converted);
  return absl::OkStatus();
}

// Parses "1500", "1.5s" or #inst "2025-03-04T11:00:01Z".
std::optional<Instant> WrittenInstant(const Edn& edn) {
  const absl::StatusOr<RecordTime> time = ReadRecordTime(ToJson(edn).value_or(Json()));
  if (!time.ok() || std::fabs(time->value) > 0x1p62L) return std::nullopt;
  if (!time->has_unit && time->value != std::floor(time->value)) return std::nullopt;
  return Instant(std::llround(time->value));
}

void RaiseTimes(std::vector<Op>* ops) {
  for (size_t i = 1; i < ops->size(); ++i) (*ops)[i].time = std::max((*ops)[i].time, (*ops)[i - 1].time);
}

}  // namespace

Op Following(const std::vector<Op>& ops) {
  Op op;
  op.index = OpIndex(static_cast<uint32_t>(ops.size()));
  op.time = ops.empty() ? Instant() : ops.back().time;
  return op;
}

absl::Status FillFromJson(const Json& json, Op* op) {
  if (!json.is_object()) return absl::InvalidArgumentError("an entry must be an object");
  if (const Json* time = json.Find("time")) {
    if (!time->is_int()) return absl::InvalidArgumentError("\"time\" must be an integer, in nanoseconds");
    op->time = Instant(time->AsInt());
  }
  if (const Json* process = json.Find("process")) {
    const bool is_nemesis = *process == Json("nemesis");
    if (!is_nemesis && !(process->is_int() && IsProcess(process->AsInt()))) {
      return absl::InvalidArgumentError("\"process\" must be a non-negative integer or \"nemesis\"");
    }
    op->process = is_nemesis ? kNemesis : ProcessId(static_cast<int32_t>(process->AsInt()));
  }
  const Json* type = json.Find("type");
  if (type == nullptr || !type->is_string() || !TypeOf(type->AsString(), &op->type)) {
    return absl::InvalidArgumentError("\"type\" must be \"invoke\", \"ok\", \"fail\" or \"info\"");
  }
  if (const Json* f = json.Find("f"); f != nullptr && !f->is_null()) {
    if (!f->is_string()) return absl::InvalidArgumentError("\"f\" must be a string");
    op->f = Atom(f->AsString());
  }
  op->recovery = json.Field("recovery") == Json(true);
  op->final = op->final || json.Field("final") == Json(true) || json.Field("final?") == Json(true);
  if (const Json* value = json.Find("value")) op->value = *value;
  if (const Json* key = json.Find("key")) op->value = Json(Json::Array{*key, std::move(op->value)});
  if (const Json* error = json.Find("error")) op->error = *error;
  if (const Json* exception = json.Find("exception")) op->exception = *exception;
  return absl::OkStatus();
}

absl::Status FillFromEdn(const Edn& form, Op* op) {
  using Kind = Edn::Kind;
  const Edn& map = form.is(Kind::kTagged) ? form.items[0] : form;
  if (!map.is(Kind::kMap)) return absl::InvalidArgumentError("an entry must be a map");
  if (const Edn* time = map.Find("time")) {
    const std::optional<Instant> instant = time->is(Kind::kInt) ? Instant(time->integer) : WrittenInstant(*time);
    if (!instant.has_value()) return absl::InvalidArgumentError(":time must be an integer, in nanoseconds");
    op->time = *instant;
  }
  if (const Edn* process = map.Find("process")) {
    const bool is_nemesis = process->is(Kind::kKeyword);
    if (!is_nemesis && !(process->is(Kind::kInt) && IsProcess(process->integer))) {
      return absl::InvalidArgumentError(":process must be a non-negative integer or a keyword");
    }
    op->process = is_nemesis ? kNemesis : ProcessId(static_cast<int32_t>(process->integer));
  }
  const Edn* type = map.Find("type");
  if (type == nullptr || !type->is(Kind::kKeyword) || !TypeOf(type->text, &op->type)) {
    return absl::InvalidArgumentError(":type must be :invoke, :ok, :fail or :info");
  }
  if (const Edn* f = map.Find("f")) op->f = Atom(f->text);
  op->recovery = map.Find("recovery?") != nullptr && *map.Find("recovery?") == Edn::Bool(true);
  const Edn* final = map.Find("final?");
  op->final = final != nullptr && *final == Edn::Bool(true);
  for (const auto& [name, json] : {std::pair{"value", &op->value}, {"error", &op->error},
                                   {"exception", &op->exception}}) {
    const absl::Status status = TakeMember(map, name, json);
    if (!status.ok()) return status;
  }
  // Porcupine's key-value histories have the key apart; Jepsen's keyed ones have it in the value.
  std::optional<Json> key;
  if (map.Find("key") != nullptr) {
    const absl::Status status = TakeMember(map, "key", &key.emplace());
    if (!status.ok()) return status;
  }
  PairWithKey(key.has_value() ? &*key : nullptr, op);
  return absl::OkStatus();
}

void PairWithKey(const Json* key, Op* op) {
  static const Atom kCas = "cas";
  if (key != nullptr) {
    op->value = Json(Json::Array{*key, std::move(op->value)});
  } else if (op->f == kCas && op->value.is_array() && op->value.AsArray().size() == 3) {
    const Json::Array& parts = op->value.AsArray();
    op->value = Json(Json::Array{parts[0], Json::Array{parts[1], parts[2]}});
  }
}

void InferProcesses(std::vector<Op>* ops) {
  constexpr size_t kMostOpen = 100;  // keeps the search linear
  std::vector<const Op*> open(1);    // by process; nullptr: idle
  std::vector<int32_t> processes;
  for (const Op& op : *ops) {
    auto place = std::find(open.begin(), open.end(), nullptr);
    if (op.type != OpType::kInvoke) {
      const auto named = [&](const Op* other) { return other != nullptr && other->f == op.f; };
      const bool is_alone = std::count_if(open.begin(), open.end(), named) == 1;
      const auto fits = [&](const Op* other) { return named(other) && (is_alone || other->value == op.value); };
      if (std::count_if(open.begin(), open.end(), fits) != 1) return;
      place = std::find_if(open.begin(), open.end(), fits);
    }
    *place = op.type == OpType::kInvoke ? &op : nullptr;
    processes.push_back(static_cast<int32_t>(place - open.begin()));
    if (open.back() != nullptr) open.push_back(nullptr);
    if (open.size() > kMostOpen) return;
  }
  if (std::any_of(open.begin(), open.end(), [](const Op* op) { return op != nullptr; })) return;
  for (size_t i = 0; i < ops->size(); ++i) (*ops)[i].process = ProcessId(processes[i]);
}

void Reorder(const std::vector<uint32_t>& order, std::vector<Op>* ops) {
  std::vector<Op> ordered;
  ordered.reserve(ops->size());
  for (const uint32_t from : order) {
    ordered.push_back(std::move((*ops)[from]));
    ordered.back().index = OpIndex(static_cast<uint32_t>(ordered.size() - 1));
  }
  *ops = std::move(ordered);
}

void OrderByTime(std::vector<Op>* ops) {
  const auto earlier = [](const Op& a, const Op& b) { return a.time < b.time; };
  if (std::is_sorted(ops->begin(), ops->end(), earlier)) return;
  // Within one moment invocations come first, then completions, then what the same processes did next.
  struct Place {
    Instant time;
    uint32_t step = 0;
    uint32_t from = 0;
  };
  std::vector<Place> places;
  absl::flat_hash_map<ProcessId, Place> last;  // looked up only
  for (uint32_t i = 0; i < ops->size(); ++i) {
    const Op& op = (*ops)[i];
    Place place{op.time, op.type == OpType::kInvoke ? 0u : 1u, i};
    const auto [found, is_first] = last.try_emplace(op.process, place);
    if (!is_first) {
      if (op.time < found->second.time) return RaiseTimes(ops);
      if (op.time == found->second.time) place.step = found->second.step + 1;
      found->second = place;
    }
    places.push_back(place);
  }
  std::stable_sort(places.begin(), places.end(), [](const Place& a, const Place& b) {
    return std::pair(a.time, a.step) < std::pair(b.time, b.step);
  });
  std::vector<uint32_t> order;
  order.reserve(places.size());
  for (const Place& place : places) order.push_back(place.from);
  Reorder(order, ops);
}

}  // namespace gyre
