#include "checkers/write_order.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "checkers/witness.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

using JsonSet = std::set<Json, JsonLess>;

class ReadTally {
 public:
  void CountRead() { ++verdict_.answers; }
  void Report(const char* kind, Json witness) {
    if (++errors_ <= kMaxAnomaliesOfAKind) verdict_.anomalies.push_back({kind, std::move(witness)});
  }
  Verdict ToVerdict(const char* missing) && {
    verdict_.valid = errors_ == 0 ? Validity::kValid : Validity::kInvalid;
    verdict_.missing = missing;
    verdict_.details = Json::ObjectOf(
        {{"valid?", ToJson(verdict_.valid)}, {"read-count", verdict_.answers}, {"error-count", errors_}});
    return std::move(verdict_);
  }

 private:
  Verdict verdict_;
  size_t errors_ = 0;
};

bool HasParts(const Json& value, size_t count) { return value.is_array() && value.AsArray().size() == count; }

struct GroupRead {
  uint32_t position = 0;
  JsonSet seen;  // keys

  // Returns a key that this read saw and `other` did not, or nullptr.
  const Json* Beyond(const GroupRead& other) const {
    const auto found = std::find_if(seen.begin(), seen.end(), [&](const Json& key) { return !other.seen.count(key); });
    return found == seen.end() ? nullptr : &*found;
  }
};

// Sorted by size, the sets form a chain if each set is a subset of the next. So it is enough to compare neighbours.
void FindFork(const History& history, std::vector<GroupRead>& reads, ReadTally* tally) {
  std::stable_sort(reads.begin(), reads.end(),
                   [](const GroupRead& a, const GroupRead& b) { return a.seen.size() < b.seen.size(); });
  for (size_t i = 1; i < reads.size(); ++i) {
    const GroupRead &a = reads[i - 1], &b = reads[i];
    if (!b.seen.empty()) tally->CountRead();
    if (a.Beyond(b) == nullptr) continue;
    const Json::Array ops{Positions(history, a.position), Positions(history, b.position)};
    return tally->Report("long-fork",
                         Json::ObjectOf({{"ops", ops}, {"keys", Json::Array{*a.Beyond(b), *b.Beyond(a)}}}));
  }
}

Verdict KeyWrittenTwice(const Json& key) {
  return NotCheckable(
      Concat("key ", Quoted(key), " is written twice, so reads do not show an order; try -w rw-register"));
}

// The comments of one key.
struct CommentThread {
  struct Event {
    uint32_t position = 0;
    const Json* value = nullptr;
  };
  std::map<Json, uint32_t, JsonLess> invoked;  // by id
  std::vector<Event> acknowledged;
  std::vector<Event> reads;

  // Checks only the visible id whose write began last, because that write has the most predecessors.
  void Judge(const History& history, const Event& read, ReadTally* tally) const {
    const JsonSet seen(read.value->AsArray().begin(), read.value->AsArray().end());
    std::optional<Event> last;
    for (const Json& id : seen) {
      const auto found = invoked.find(id);
      if (found != invoked.end() && (!last || last->position < found->second)) last = Event{found->second, &id};
    }
    if (!last.has_value() || acknowledged.empty() || last->position < acknowledged[0].position) return;
    tally->CountRead();
    for (const Event& write : acknowledged) {
      if (write.position > last->position) return;
      if (seen.contains(*write.value)) continue;
      const Json::Array ops{Positions(history, write.position), Positions(history, last->position)};
      return tally->Report("causal-reverse", Json::ObjectOf({{"read", Positions(history, read.position)},
                                                             {"ops", ops},
                                                             {"missing", *write.value},
                                                             {"seen", *last->value}}));
    }
  }
};

}  // namespace

Verdict CheckLongFork(const History& history, const CheckOptions& options) {
  const Json reads("r"), writes("w");
  std::map<Json, std::vector<GroupRead>, JsonLess> groups;  // by their keys
  std::map<Json, Json, JsonLess> written;
  ReadTally tally;
  for (const Op& op : history.ops()) {
    if (op.process == kNemesis || !op.value.is_array()) continue;
    GroupRead read{op.index.value(), {}};
    JsonSet keys;
    for (const Json& mop : op.value.AsArray()) {
      if (!HasParts(mop, 3)) continue;
      const Json::Array& parts = mop.AsArray();
      const bool is_write = op.type == OpType::kInvoke && parts[0] == writes;
      if (is_write && !written.emplace(parts[1], parts[2]).second) return KeyWrittenTwice(parts[1]);
      if (op.type != OpType::kOk || parts[0] != reads) continue;
      keys.insert(parts[1]);
      if (parts[2].is_null()) continue;
      read.seen.insert(parts[1]);
      const auto write = written.find(parts[1]);
      if (options.parity != Parity::kOurs || write == written.end() || write->second == parts[2]) continue;
      const int64_t index = &mop - op.value.AsArray().data();
      tally.Report("unwritten-read",
                   Json::ObjectOf({{"op", Positions(history, read.position)}, {"mop-index", index}, {"mop", mop}}));
    }
    if (keys.size() < 2 || keys.size() != op.value.AsArray().size()) continue;
    groups[Json::Array(keys.begin(), keys.end())].push_back(std::move(read));
  }
  for (auto& [keys, group] : groups) FindFork(history, group, &tally);
  return std::move(tally).ToVerdict("no group of keys was read twice with a write visible");
}

Verdict CheckComments(const History& history, bool keyed) {
  const Atom read("read"), write("write");
  std::map<Json, CommentThread, JsonLess> threads;
  for (const Op& op : history.ops()) {
    if (op.process == kNemesis || (keyed && !HasParts(op.value, 2))) continue;
    CommentThread& thread = threads[keyed ? op.value.AsArray()[0] : Json()];
    const Json& value = keyed ? op.value.AsArray()[1] : op.value;
    if (op.f == write && op.type == OpType::kInvoke) thread.invoked.try_emplace(value, op.index.value());
    if (op.f == write && op.type == OpType::kOk) thread.acknowledged.push_back({op.index.value(), &value});
    if (op.f == read && op.type == OpType::kOk && value.is_array()) thread.reads.push_back({op.index.value(), &value});
  }
  ReadTally tally;
  for (const auto& [key, thread] : threads) {
    for (const CommentThread::Event& each : thread.reads) thread.Judge(history, each, &tally);
  }
  return std::move(tally).ToVerdict("no read saw a write that began after another write had completed");
}

Verdict CheckSequential(const History& history, const CheckOptions&) {
  const Atom read("read");
  const auto is_null = [](const Json& part) { return part.is_null(); };
  ReadTally tally;
  for (const Op& op : history.ops()) {
    if (op.process == kNemesis || op.type != OpType::kOk || op.f != read) continue;
    if (!HasParts(op.value, 2) || !op.value.AsArray()[1].is_array()) continue;
    const Json::Array& parts = op.value.AsArray()[1].AsArray();
    const auto seen = std::find_if_not(parts.begin(), parts.end(), is_null);
    if (parts.end() - seen < 2) continue;
    tally.CountRead();
    if (std::none_of(seen, parts.end(), is_null)) continue;
    tally.Report("trailing-nil",
                 Json::ObjectOf({{"read", Positions(history, op.index.value())}, {"parts", parts}, {"seen", *seen}}));
  }
  return std::move(tally).ToVerdict("no read saw more than the first part of a key");
}

}  // namespace gyre
