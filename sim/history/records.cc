#include "sim/history/records.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/history/lines.h"
#include "sim/history/op_forms.h"
#include "sim/history/porcupine.h"
#include "sim/history/record_time.h"

namespace gyre {
namespace {

constexpr size_t kMaxNamesInNote = 8;

// Allocates process numbers that the history does not use.
class SpareProcesses {
 public:
  explicit SpareProcesses(const std::vector<Op>& ops) {
    for (const Op& op : ops) used_.insert(op.process.value());
  }
  ProcessId Next() {
    while (used_.contains(next_)) ++next_;
    return ProcessId(next_++);
  }

 private:
  std::set<int32_t> used_;
  int32_t next_ = 0;
};

// Sorts invocations and completions by time. Operations that touch at one instant are concurrent, as in Porcupine,
// unless they belong to the same process. A sequence of entries can express that for only one process per instant. Any
// other process continues under a new number, as does a process whose operations overlap. Returns the number of such
// renumberings.
size_t Interleave(std::vector<Op>* halves) {
  std::vector<Op>& ops = *halves;
  enum Rank : uint8_t { kBegins, kGoesOn, kEnds };  // within an instant
  std::vector<uint32_t> operations(ops.size() / 2);
  std::iota(operations.begin(), operations.end(), 0);
  std::stable_sort(operations.begin(), operations.end(), [&](size_t a, size_t b) {
    return std::pair(ops[2 * a].time, ops[2 * a + 1].time) < std::pair(ops[2 * b].time, ops[2 * b + 1].time);
  });
  SpareProcesses spare(ops);
  absl::flat_hash_map<ProcessId, uint32_t> last_end;  // by the number in the file; looked up only
  std::pair<Instant, ProcessId> going_on{Instant::Max(), ProcessId()};
  std::vector<Rank> ranks(ops.size(), kEnds);
  std::vector<uint32_t> order;
  size_t renumbered = 0;
  for (const uint32_t operation : operations) {
    const uint32_t begin = 2 * operation, end = begin + 1;
    order.insert(order.end(), {begin, end});
    ranks[begin] = kBegins;
    const auto [found, is_first] = last_end.try_emplace(ops[begin].process, end);
    if (is_first) continue;
    const uint32_t before = std::exchange(found->second, end);
    const Instant now = ops[begin].time;
    ProcessId process = ops[before].process;
    if (now == ops[before].time && (going_on.first != now || going_on.second == process)) {
      going_on = {now, process};
      ranks[before] = ranks[begin] = kGoesOn;
    } else if (now <= ops[before].time) {
      process = spare.Next();
      ++renumbered;
    }
    ops[begin].process = ops[end].process = process;
  }
  std::stable_sort(order.begin(), order.end(), [&](uint32_t a, uint32_t b) {
    return std::pair(ops[a].time, ranks[a]) < std::pair(ops[b].time, ranks[b]);
  });
  Reorder(order, halves);
  return renumbered;
}

}  // namespace

absl::Status Records::Add(Json record) {
  if (!record.is_object()) return absl::InvalidArgumentError("an entry must be an object");
  if (has_operations_ != false && IsPorcupineOperation(record)) {
    absl::StatusOr<Json> plain = FromPorcupine(record);
    if (!plain.ok()) return plain.status();
    record = *std::move(plain);
  }
  RecordFields fields(record);
  if (!has_operations_.has_value()) has_operations_ = fields.IsOperation();
  Op op = Following(ops_);
  if (absl::Status status = ReadProcess(fields.Find(RecordField::kProcess), &op); !status.ok()) return status;
  if (*has_operations_) return AddOperation(record, fields, std::move(op));
  if (absl::Status status = fields.FillEntry(&op); !status.ok()) return status;
  ops_.push_back(std::move(op));
  return AddTime(fields.Find(RecordField::kTime));
}

absl::Status Records::AddOperation(const Json& record, RecordFields& fields, Op invocation) {
  if (invocation.process == kNemesis) return absl::OkStatus();  // no checker reads it, and faults may overlap
  if (fields.Find(RecordField::kStart) == nullptr) {
    return absl::InvalidArgumentError("the operation has no \"start\", unlike the operations before it");
  }
  for (const auto& [name, value] : record.AsObject()) {
    if (!fields.Reads(value) && unread_.size() < kMaxNamesInNote) unread_.insert(Beginning(Json(name).Dump()));
  }
  // Without a process nothing but time orders operations.
  if (fields.Find(RecordField::kProcess) == nullptr) {
    invocation.process = ProcessId(static_cast<int32_t>(ops_.size() / 2));
  }
  Op completion;
  absl::Status status = AddTime(fields.Find(RecordField::kStart));
  status.Update(AddTime(fields.Find(RecordField::kEnd)));
  status.Update(fields.FillOperation(&invocation, &completion));
  if (!status.ok()) return status;
  has_ends_ = has_ends_ || fields.Find(RecordField::kEnd) != nullptr;
  const long double start = times_[times_.size() - 2];
  // The end of an operation that may still take effect means nothing, and is often 0, -1 or the maximum integer.
  if (completion.type == OpType::kInfo) times_.back() = start;
  if (times_.back() < start) {
    return absl::InvalidArgumentError("the operation ends before it starts; if it never ended, omit its end");
  }
  ops_.push_back(std::move(invocation));
  ops_.push_back(std::move(completion));
  return absl::OkStatus();
}

absl::Status Records::ReadProcess(const Json* process, Op* op) {
  if (process == nullptr) return absl::OkStatus();
  has_processes_ = true;
  int64_t number = -1;
  if (process->is_int()) {
    number = process->AsInt();
  } else if (process->kind() == Json::Kind::kDouble && std::fabs(process->AsDouble()) < 0x1p62) {
    if (process->AsDouble() == std::floor(process->AsDouble())) number = std::llround(process->AsDouble());
  } else if (process->is_string() && !absl::SimpleAtoi(process->AsString(), &number)) {
    number = INT64_MAX;
  }
  if (number < 0) return absl::InvalidArgumentError(R"("process" must be a number from 0, a name or "nemesis")");
  if (number <= INT32_MAX) {
    op->process = ProcessId(static_cast<int32_t>(number));
  } else if (*process == Json("nemesis") || *process == Json(":nemesis")) {
    op->process = kNemesis;
  } else {
    const int32_t next = kNemesis.value() - 1 - static_cast<int32_t>(names_.size());
    op->process = ProcessId(names_.try_emplace(process->Dump(), next).first->second);
  }
  return absl::OkStatus();
}

absl::Status Records::AddTime(const Json* time) {
  times_.push_back(times_.empty() ? 0 : times_.back());
  if (time == nullptr) return absl::OkStatus();
  const absl::StatusOr<RecordTime> read = ReadRecordTime(*time);
  if (!read.ok()) return read.status();
  times_.back() = read->value;
  if (read->value <= 0 || std::exchange(has_units_, read->has_unit) != !read->has_unit) return absl::OkStatus();
  return absl::InvalidArgumentError(Concat("the time ", Beginning(time->Dump()), read->has_unit ? " has a" : " has no",
                                           " unit, unlike the times before it; write all times in the same format"));
}

// Integers are nanoseconds, as in Jepsen. Other numbers are seconds, or the largest unit that does not overflow. Only
// the order affects a verdict.
void Records::SetTimes() {
  long double scale = 1, zero = 0, most = 0;
  for (const long double time : times_) {
    most = std::max(most, std::fabs(time));
    if (most < 0x1p62L && time != static_cast<long double>(static_cast<int64_t>(time))) scale = 1e9L;
  }
  if (has_units_ == true) {
    scale = 1;
    zero = *std::min_element(times_.begin(), times_.end());
  }
  while (scale > 1 && most * scale > 0x1p61L) scale /= 1000;
  for (size_t i = 0; i < ops_.size(); ++i) {
    ops_[i].time = Instant(std::llrint(std::clamp<long double>((times_[i] - zero) * scale, INT64_MIN, INT64_MAX)));
  }
}

void Records::NumberNames(std::vector<std::string>* notes) {
  SpareProcesses spare(ops_);
  std::map<int32_t, ProcessId> numbers;
  std::vector<std::string> listed;
  for (const auto& [name, stand_in] : names_) {
    numbers[stand_in] = spare.Next();
    if (listed.size() < kMaxNamesInNote) listed.push_back(Concat(Beginning(name), " is ", numbers[stand_in].value()));
  }
  for (Op& op : ops_) {
    if (op.process < kNemesis) op.process = numbers[op.process.value()];
  }
  notes->push_back(Concat("Processes are numbered in the order of their names: ", absl::StrJoin(listed, ", "),
                          listed.size() < names_.size() ? ", and so on." : "."));
}

absl::StatusOr<History> Records::Finish(Overlap overlap, std::vector<std::string>* notes) && {
  SetTimes();
  if (!names_.empty()) NumberNames(notes);
  if (!has_operations()) {
    if (!has_processes_ && overlap == Overlap::kRefused) InferProcesses(&ops_);
    OrderByTime(&ops_);
    return History::Make(std::move(ops_), overlap);
  }
  if (!has_ends_) return absl::InvalidArgumentError(R"(the operations have a "start", but none has an "end")");
  if (!unread_.empty()) notes->push_back(Concat("Ignored fields: ", absl::StrJoin(unread_, ", "), "."));
  if (Interleave(&ops_) > 0) notes->push_back("A process whose operations overlap continues under a new number.");
  return History::Make(std::move(ops_), overlap);
}

}  // namespace gyre
