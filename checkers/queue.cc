#include "checkers/queue.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/container/node_hash_map.h"
#include "absl/types/span.h"
#include "checkers/recovery_operations.h"
#include "checkers/witness.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

struct HashValue {
  size_t operator()(const Json& json) const { return json.Hash(); }
};

// How often a value was asked to be enqueued, was acknowledged, and came out; and where first.
struct Element {
  const Json* value = nullptr;
  int64_t attempts = 0;
  int64_t enqueues = 0;
  int64_t dequeues = 0;
  uint32_t enqueue = History::kNone;
  uint32_t dequeue = History::kNone;
};

// Elements by value, in order of appearance.
class Elements {
 public:
  Element& Of(const Json& value) {
    const auto [found, is_new] = places_.try_emplace(value, elements_.size());
    if (is_new) elements_.push_back({&found->first});
    return elements_[found->second];
  }
  // By value, so that results do not depend on the order of a history.
  std::vector<Element> Sorted() const {
    std::vector<Element> sorted = elements_;
    std::sort(sorted.begin(), sorted.end(),
              [](const Element& a, const Element& b) { return Json::Compare(*a.value, *b.value) < 0; });
    return sorted;
  }

 private:
  absl::node_hash_map<Json, size_t, HashValue> places_;  // looked up only
  std::vector<Element> elements_;
};

// A multiset: how many of each.
struct Bag {
  const char* name;
  int64_t (*count)(const Element& element);
};

std::string NameOfValue(const Json& value) { return value.is_string() ? value.AsString() : value.Dump(); }

int64_t Unexpected(const Element& e) { return e.attempts == 0 ? e.dequeues : 0; }
int64_t Duplicated(const Element& e) { return e.attempts == 0 ? 0 : std::max<int64_t>(0, e.dequeues - e.attempts); }
int64_t Lost(const Element& e) { return std::max<int64_t>(0, e.enqueues - e.dequeues); }
int64_t Ok(const Element& e) { return std::min(e.dequeues, e.attempts); }
int64_t Recovered(const Element& e) { return std::max<int64_t>(0, Ok(e) - e.enqueues); }

constexpr Bag kBags[] = {
    {"unexpected", Unexpected}, {"duplicated", Duplicated}, {"lost", Lost}, {"recovered", Recovered}};

Anomaly LostOrUnexpected(const History& history, const Element& element) {
  if (Lost(element) == 0) {
    return {"unexpected",
            Json::ObjectOf({{"element", *element.value}, {"op", Positions(history, element.dequeue)}})};
  }
  Json witness = Json::ObjectOf(
      {{"element", *element.value}, {"op", Positions(history, element.enqueue)}, {"dequeues", element.dequeues}});
  if (element.enqueues > 1) witness.Set("enqueues", element.enqueues);
  return {"lost", std::move(witness)};
}

bool Is(const Op& op, OpType type, const Atom& f) { return op.type == type && op.f == f; }

absl::Span<const Json> Dequeued(const Op& op) {
  static const Atom kDequeue = "dequeue", kDrain = "drain";
  if (Is(op, OpType::kOk, kDrain) && op.value.is_array()) return op.value.AsArray();
  return absl::MakeConstSpan(&op.value, Is(op, OpType::kOk, kDequeue) ? size_t{1} : 0);
}

// Nothing, or the position of a drain of which nobody knows what it took.
uint32_t Count(const History& history, Elements* elements) {
  const Atom enqueue("enqueue"), dequeue("dequeue"), drain("drain");
  for (uint32_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.process == kNemesis) continue;
    if (op.f == drain) {
      if (op.type == OpType::kInfo || (op.type == OpType::kOk && !op.value.is_array())) return i;
      for (const Json& value : op.type == OpType::kOk ? op.value.AsArray() : Json::Array()) {
        Element& element = elements->Of(value);
        ++element.dequeues;
        element.dequeue = std::min(element.dequeue, i);
      }
    } else if (Is(op, OpType::kInvoke, enqueue)) {
      ++elements->Of(op.value).attempts;
    } else if (Is(op, OpType::kOk, enqueue)) {
      Element& element = elements->Of(op.value);
      ++element.enqueues;
      element.enqueue = std::min(element.enqueue, i);
    } else if (Is(op, OpType::kOk, dequeue)) {
      Element& element = elements->Of(op.value);
      ++element.dequeues;
      element.dequeue = std::min(element.dequeue, i);
    }
  }
  return History::kNone;
}

}  // namespace

Verdict CheckQueue(const History& history, const CheckOptions&) {
  Verdict verdict;
  verdict.missing = "nothing was dequeued";
  Elements elements;
  for (uint32_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.process == kNemesis) continue;
    if (Is(op, OpType::kInvoke, "enqueue")) ++elements.Of(op.value).attempts;
    for (const Json& value : Dequeued(op)) {
      ++verdict.answers;
      Element& element = elements.Of(value);
      if (++element.dequeues <= element.attempts) continue;
      verdict.valid = Validity::kInvalid;
      verdict.details =
          Json::ObjectOf({{"valid?", false}, {"error", Concat("can't dequeue ", value.Dump())}});
      verdict.anomalies.push_back(
          {"unexpected", Json::ObjectOf({{"element", value},
                                         {"op", Positions(history, i)},
                                         {"dequeues", element.dequeues},
                                         {"attempts", element.attempts}})});
      return verdict;
    }
  }
  Json::Object left;
  for (const Element& element : elements.Sorted()) {
    if (element.attempts > element.dequeues) {
      left.emplace_back(NameOfValue(*element.value), element.attempts - element.dequeues);
    }
  }
  verdict.details = Json::ObjectOf({{"valid?", true}, {"final-queue", std::move(left)}});
  return verdict;
}

static Verdict CheckDrainedQueue(const History& history) {
  Verdict verdict;
  Elements elements;
  if (const uint32_t drain = Count(history, &elements); drain != History::kNone) {
    verdict.valid = Validity::kUnknown;
    verdict.details = Json::ObjectOf({{"valid?", ToJson(verdict.valid)}});
    verdict.doubt = Anomaly{"silent-drain", Json::ObjectOf({{"op", Positions(history, drain)}})};
    return verdict;
  }
  verdict.missing = "nothing was dequeued";
  const std::vector<Element> sorted = elements.Sorted();
  int64_t attempts = 0, enqueues = 0, ok = 0;
  for (const Element& element : sorted) {
    attempts += element.attempts;
    enqueues += element.enqueues;
    ok += Ok(element);
    verdict.answers += element.dequeues;
    if (Unexpected(element) == 0 && Lost(element) == 0) continue;
    verdict.valid = Validity::kInvalid;
    if (verdict.anomalies.size() == kMaxAnomaliesOfAKind) continue;
    verdict.anomalies.push_back(LostOrUnexpected(history, element));
  }
  verdict.details = Json::ObjectOf({{"valid?", ToJson(verdict.valid)},
                                    {"attempt-count", attempts},
                                    {"acknowledged-count", enqueues},
                                    {"ok-count", ok}});
  for (const Bag& bag : kBags) {
    int64_t count = 0;
    Json::Object members;
    for (const Element& element : sorted) {
      if (bag.count(element) == 0) continue;
      count += bag.count(element);
      members.emplace_back(NameOfValue(*element.value), bag.count(element));
    }
    verdict.details.Set(Concat(bag.name, "-count"), count);
    verdict.details.Set(bag.name, std::move(members));
  }
  return verdict;
}

Verdict CheckTotalQueue(const History& history, const CheckOptions&) {
  return CheckAroundFinalReads(history, CheckDrainedQueue);
}

}  // namespace gyre
