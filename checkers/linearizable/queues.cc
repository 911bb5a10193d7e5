// Positions of a history are its clock. Between two entries is a gap, named after the first of them. An element is
// certainly in the queue from the acknowledgement of its enqueue to the invocation of its dequeue; an answer of "empty"
// needs a gap, between its invocation and its completion, in which no element certainly is.
//
// A dequeue that was never answered may have taken one of the elements that never came out, at any time after its
// invocation. So up to any gap there may be as many of these elements as there are such dequeues, and no more.
#include "checkers/linearizable/queues.h"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "checkers/linearizable/linearizable.h"
#include "checkers/witness.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

constexpr uint32_t kNever = History::kNone;
constexpr size_t kMostNamed = 8;  // elements in a witness

struct QueuedElement {
  const Json* value = nullptr;
  uint32_t asked = kNever;         // the invocation of its enqueue
  uint32_t acknowledged = kNever;
  uint32_t sought = kNever;        // the invocation of the dequeue that returned it
  uint32_t returned = kNever;
};

struct EmptyAnswer {
  uint32_t invoke;
  uint32_t ret;
};

class QueueCheck {
 public:
  QueueCheck(const History& history, const CheckOptions& options) : history_(history), options_(options) {}

  // False if an element was enqueued twice.
  bool Read();
  Verdict Judge();

 private:
  void ReadDequeue(uint32_t invoke, uint32_t ret);
  void CountGaps();
  void FindReordered();
  void FindOvertaken();
  void FindNotEmpty();
  bool MayBeEmpty(const EmptyAnswer& answer) const;
  void ReportNotEmpty(const EmptyAnswer& answer);
  // The elements that were in while `answer` was under way, each in the queue when the one before it came out.
  std::vector<const QueuedElement*> InAt(const EmptyAnswer& answer) const;
  // Reports those of `missing` that no unanswered dequeue can have taken before `until`.
  void ReportLost(const std::vector<const QueuedElement*>& missing, uint32_t until,
                  const std::vector<uint32_t>& last_look);
  void Report(const char* kind, Json witness);
  Json PositionsOf(std::initializer_list<uint32_t> ops) const {
    Json::Array all;
    for (const uint32_t op : ops) all.push_back(Positions(history_, op));
    return all;
  }

  const History& history_;
  const CheckOptions& options_;
  std::map<Json, QueuedElement, JsonLess> elements_;
  std::vector<EmptyAnswer> empty_;                  // answers of "empty", by completion
  std::vector<uint32_t> unanswered_;           // invocations of dequeues, ascending
  std::vector<const QueuedElement*> missing_;        // acknowledged and never dequeued, by acknowledgement
  std::vector<uint32_t> closed_;               // how many of the gaps before each gap have an element for certain
  // For each gap the last one so far in which only elements were in that never came out.
  std::vector<uint32_t> lost_gaps_;
  std::map<std::string, int64_t> counts_{{"duplicated", 0}, {"lost", 0}, {"not-empty", 0}, {"reordered", 0},
                                         {"unexpected", 0}};
  int64_t attempts_ = 0, acknowledged_ = 0, ok_ = 0;
  std::vector<Anomaly> anomalies_;
};

void QueueCheck::Report(const char* kind, Json witness) {
  if (++counts_[kind] <= static_cast<int64_t>(kMaxAnomaliesOfAKind)) anomalies_.push_back({kind, std::move(witness)});
}

bool QueueCheck::Read() {
  const Atom enqueue("enqueue"), dequeue("dequeue");
  for (uint32_t i = 0; i < history_.size(); ++i) {
    const Op& op = history_[i];
    if (op.process == kNemesis || op.type != OpType::kInvoke || op.f != enqueue) continue;
    const uint32_t pair = history_.pair(i);
    const OpType end = pair == History::kNone ? OpType::kInfo : history_[pair].type;
    ++attempts_;
    if (end == OpType::kFail) continue;
    QueuedElement& element = elements_[end == OpType::kOk ? history_[pair].value : op.value];
    if (element.asked != kNever) return false;
    element.asked = i;
    if (end != OpType::kOk) continue;
    element.acknowledged = pair;
    ++acknowledged_;
  }
  for (auto& [value, element] : elements_) element.value = &value;
  for (uint32_t i = 0; i < history_.size(); ++i) {
    const Op& op = history_[i];
    if (op.process == kNemesis || op.type != OpType::kInvoke || op.f != dequeue) continue;
    const uint32_t pair = history_.pair(i);
    if (pair == History::kNone || history_[pair].type == OpType::kInfo) {
      unanswered_.push_back(i);
    } else if (history_[pair].type == OpType::kOk) {
      ReadDequeue(i, pair);
    }
  }
  for (const auto& [value, element] : elements_) {
    if (element.acknowledged != kNever && element.returned == kNever) missing_.push_back(&element);
  }
  std::sort(missing_.begin(), missing_.end(),
            [](const QueuedElement* a, const QueuedElement* b) { return a->acknowledged < b->acknowledged; });
  return true;
}

void QueueCheck::ReadDequeue(uint32_t invoke, uint32_t ret) {
  const Json& value = history_[ret].value;
  if (value.is_null()) {
    empty_.push_back({invoke, ret});
    return;
  }
  ++ok_;
  const auto found = elements_.find(value);
  if (found == elements_.end() || found->second.asked > ret) {
    const bool later = found != elements_.end();
    Json::Array ops{Positions(history_, ret)};
    if (later) ops.push_back(Positions(history_, found->second.asked));
    Report("unexpected", Json::ObjectOf({{"element", value}, {"ops", std::move(ops)}}));
    if (!later) return;
  }
  QueuedElement& element = found->second;
  if (element.returned == kNever) {
    element.sought = invoke;
    element.returned = ret;
    return;
  }
  Report("duplicated", Json::ObjectOf({{"element", value}, {"ops", PositionsOf({element.returned, ret})}}));
}

// Fills closed_ and lost_gaps_.
void QueueCheck::CountGaps() {
  std::vector<int64_t> change(history_.size() + 1, 0);
  std::vector<int64_t> missing(history_.size() + 1, 0);
  for (const auto& [value, element] : elements_) {
    if (element.acknowledged == kNever) continue;
    if (element.returned == kNever) {
      ++missing[element.acknowledged];
    } else if (element.acknowledged < element.sought) {
      ++change[element.acknowledged];
      --change[element.sought];
    }
  }
  for (const uint32_t invoke : unanswered_) --missing[invoke];
  closed_.assign(1, 0);
  uint32_t lost_gap = kNever;
  int64_t inside = 0, lost = 0;
  for (uint32_t gap = 0; gap < history_.size(); ++gap) {
    inside += change[gap];
    lost += missing[gap];
    closed_.push_back(closed_.back() + (inside > 0 || lost > 0 ? 1 : 0));
    if (inside == 0 && lost > 0) lost_gap = gap;
    lost_gaps_.push_back(lost_gap);
  }
}

bool QueueCheck::MayBeEmpty(const EmptyAnswer& answer) const {
  return closed_[answer.ret] - closed_[answer.invoke] < answer.ret - answer.invoke;
}

// Of any two elements one of which was in before the other was enqueued, that one must come out first.
void QueueCheck::FindReordered() {
  std::vector<const QueuedElement*> by_end, by_start;
  for (const auto& [value, element] : elements_) {
    if (element.returned == kNever) continue;
    by_start.push_back(&element);
    if (element.acknowledged != kNever) by_end.push_back(&element);
  }
  std::sort(by_start.begin(), by_start.end(),
            [](const QueuedElement* a, const QueuedElement* b) { return a->asked < b->asked; });
  std::sort(by_end.begin(), by_end.end(),
            [](const QueuedElement* a, const QueuedElement* b) { return a->acknowledged < b->acknowledged; });
  const QueuedElement* latest = nullptr;  // of those that were in, the one that was sought last
  size_t next = 0;
  for (const QueuedElement* element : by_start) {
    for (; next < by_end.size() && by_end[next]->acknowledged < element->asked; ++next) {
      if (latest == nullptr || by_end[next]->sought > latest->sought) latest = by_end[next];
    }
    if (latest == nullptr || latest->sought < element->returned) continue;
    Report("reordered",
           Json::ObjectOf({{"elements", Json::Array{*latest->value, *element->value}},
                           {"ops", PositionsOf({latest->acknowledged, element->asked, element->returned,
                                                latest->returned})}}));
  }
}

void QueueCheck::ReportLost(const std::vector<const QueuedElement*>& missing, uint32_t until,
                            const std::vector<uint32_t>& last_look) {
  const auto taken = std::lower_bound(unanswered_.begin(), unanswered_.end(), until) - unanswered_.begin();
  const int64_t lost = static_cast<int64_t>(missing.size()) - taken;
  counts_["lost"] = lost;
  Json::Array named;
  for (const QueuedElement* element : missing) {
    if (named.size() < kMostNamed) named.push_back(*element->value);
  }
  Json::Array looks;
  for (const uint32_t op : last_look) looks.push_back(Positions(history_, op));
  Json witness = Json::ObjectOf({{"elements", std::move(named)},
                                 {"missing-count", static_cast<int64_t>(missing.size())},
                                 {"lost-count", lost},
                                 {"unanswered-count", int64_t{taken}},
                                 {"add", Positions(history_, missing[0]->acknowledged)},
                                 {"last-look", std::move(looks)}});
  if (last_look.size() == 2) witness.Set("overtaker", history_[last_look[1]].value);
  anomalies_.push_back({"lost", std::move(witness)});
}

// Elements that never came out although one did that was enqueued later.
void QueueCheck::FindOvertaken() {
  std::vector<const QueuedElement*> later;  // that came out, by enqueue
  for (const auto& [value, element] : elements_) {
    if (element.returned != kNever) later.push_back(&element);
  }
  std::sort(later.begin(), later.end(),
            [](const QueuedElement* a, const QueuedElement* b) { return a->asked < b->asked; });
  // By when each had to come out: the first completion of a dequeue of a later one.
  struct Deadline {
    const QueuedElement* element;
    const QueuedElement* overtaker;
  };
  std::vector<Deadline> deadlines;
  const QueuedElement* first = nullptr;
  for (size_t i = missing_.size(); i-- > 0;) {
    for (; !later.empty() && later.back()->asked > missing_[i]->acknowledged; later.pop_back()) {
      if (first == nullptr || later.back()->returned < first->returned) first = later.back();
    }
    if (first != nullptr) deadlines.push_back({missing_[i], first});
  }
  std::sort(deadlines.begin(), deadlines.end(), [](const Deadline& a, const Deadline& b) {
    return std::pair(a.overtaker->returned, a.element->acknowledged) <
           std::pair(b.overtaker->returned, b.element->acknowledged);
  });
  size_t taken = 0, most = 0, last = 0;
  for (size_t i = 0; i < deadlines.size(); ++i) {
    const QueuedElement* overtaker = deadlines[i].overtaker;
    if (i + 1 < deadlines.size() && deadlines[i + 1].overtaker == overtaker) continue;
    while (taken < unanswered_.size() && unanswered_[taken] < overtaker->returned) ++taken;
    if (i + 1 <= taken + most) continue;
    most = i + 1 - taken;
    last = i;
  }
  if (most == 0) return;
  std::vector<const QueuedElement*> overtaken;
  for (size_t i = 0; i <= last; ++i) overtaken.push_back(deadlines[i].element);
  const QueuedElement& overtaker = *deadlines[last].overtaker;
  ReportLost(overtaken, overtaker.returned, {overtaker.asked, overtaker.returned});
}

std::vector<const QueuedElement*> QueueCheck::InAt(const EmptyAnswer& answer) const {
  std::vector<const QueuedElement*> chain;
  for (uint32_t gap = answer.invoke; gap < answer.ret; gap = chain.back()->sought) {
    const QueuedElement* last = nullptr;
    for (const auto& [value, element] : elements_) {
      const bool inside = element.acknowledged <= gap && element.returned != kNever && element.sought > gap;
      if (inside && (last == nullptr || element.sought > last->sought)) last = &element;
    }
    CHECK(last != nullptr);
    chain.push_back(last);
  }
  return chain;
}

void QueueCheck::FindNotEmpty() {
  CountGaps();
  size_t most = 0;  // elements that are lost for certain
  std::vector<const QueuedElement*> missing;
  const EmptyAnswer* proof = nullptr;
  for (const EmptyAnswer& answer : empty_) {
    if (MayBeEmpty(answer)) continue;
    const uint32_t gap = lost_gaps_[answer.ret - 1];
    if (gap == kNever || gap < answer.invoke) {
      ReportNotEmpty(answer);
      continue;
    }
    const auto end = std::upper_bound(missing_.begin(), missing_.end(), gap,
                                      [](uint32_t at, const QueuedElement* each) { return at < each->acknowledged; });
    const auto taken = std::upper_bound(unanswered_.begin(), unanswered_.end(), gap) - unanswered_.begin();
    const size_t lost = static_cast<size_t>(end - missing_.begin() - taken);
    if (lost <= most) continue;
    most = lost;
    missing.assign(missing_.begin(), end);
    proof = &answer;
  }
  if (proof == nullptr || counts_["lost"] > 0) return;
  ReportLost(missing, lost_gaps_[proof->ret - 1] + 1, {proof->ret});
}

void QueueCheck::ReportNotEmpty(const EmptyAnswer& answer) {
  if (counts_["not-empty"] >= static_cast<int64_t>(kMaxAnomaliesOfAKind)) {
    ++counts_["not-empty"];
    return;
  }
  Json::Array ops{Positions(history_, answer.ret)};
  for (const QueuedElement* element : InAt(answer)) {
    if (ops.size() > kMostNamed) break;
    ops.push_back(Positions(history_, element->acknowledged));
    ops.push_back(Positions(history_, element->returned));
  }
  Report("not-empty", Json::ObjectOf({{"ops", std::move(ops)}}));
}

Verdict QueueCheck::Judge() {
  if (options_.fifo) {
    FindReordered();
    FindOvertaken();
  }
  FindNotEmpty();
  Verdict verdict;
  if (!anomalies_.empty()) verdict.valid = Validity::kInvalid;
  std::string error;
  // The recovery check enqueues after the drain.
  const size_t undrained = static_cast<size_t>(std::ranges::count_if(
      missing_, [&](const QueuedElement* element) { return !history_[element->acknowledged].recovery; }));
  if (anomalies_.empty() && options_.parity == Parity::kOurs && undrained > unanswered_.size()) {
    error = Concat(undrained, " elements were never dequeued, but no later dequeue found the queue empty, so they may "
                              "or may not be lost");
  }
  if (!error.empty()) verdict.valid = Validity::kUnknown;
  verdict.anomalies = std::move(anomalies_);
  verdict.answers = ok_;
  verdict.missing = "no element was dequeued";
  verdict.details = Json::ObjectOf({{"valid?", ToJson(verdict.valid)},
                                    {"attempt-count", attempts_},
                                    {"acknowledged-count", acknowledged_},
                                    {"ok-count", ok_},
                                    {"unanswered-count", static_cast<int64_t>(unanswered_.size())},
                                    {"never-dequeued-count", static_cast<int64_t>(missing_.size())}});
  for (const auto& [kind, count] : counts_) verdict.details.Set(Concat(kind, "-count"), count);
  if (!error.empty()) verdict.details.Set("error", error);
  return verdict;
}

}  // namespace

Verdict CheckUniqueQueue(const History& history, const CheckOptions& options) {
  QueueCheck check(history, options);
  if (check.Read()) return check.Judge();
  LinearizableOptions linearizable;
  linearizable.model = options.fifo ? "fifo-queue" : "unordered-queue";
  linearizable.object.nil_read = NilRead::kLiteral;
  return CheckLinearizable(history, options, linearizable);
}

}  // namespace gyre
