#include "tools/explain/story/items.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/time_words.h"
#include "tools/explain/story/report_events.h"
#include "tools/explain/story/stack_words.h"
#include "tools/explain/story/tellers.h"

namespace gyre {
namespace {

// The failure stays last.
void InsertItem(const Moment& item, Story* story) {
  std::vector<Moment>& moments = story->moments;
  moments.insert(std::ranges::upper_bound(moments.begin(), moments.end() - 1, item.time, {}, &Moment::time), item);
}

// A short report cuts a block, but not the moments. Those end with the failure, so later items form a block too.
void InsertItems(const std::vector<Moment>& items, std::string_view noun, Story* story) {
  const bool are_few = items.size() <= kMaxListedItems;
  EvidenceBlock block = {
      are_few ? "After that:" : Concat("The run has ", items.size(), " more ", noun, " items (all with --full):"), {}};
  for (const Moment& item : items) {
    if (are_few && item.time <= story->moments.back().time) {
      InsertItem(item, story);
    } else {
      block.lines.push_back(Concat(RoundedTime(item.time.ns()), "  ", item.text));
    }
  }
  if (!block.lines.empty()) story->stacks.push_back(std::move(block));
}

// The messages of one instant are decided in the order in which they are sent. If some of them took no decision, the
// message with the most similar fate is returned.
uint32_t MessageOfDecision(const Decision& decision, const std::vector<Decision>& all, const Trace& trace) {
  std::vector<std::string> keys;
  const auto is_earlier = [](const Decision& a, const Decision& b) { return a.at < b.at; };
  const auto [from, to] = std::equal_range(all.begin(), all.end(), decision, is_earlier);
  for (const Decision& each : std::vector(from, to)) {
    if (IsOfMessage(each) && std::ranges::count(keys, each.key) == 0) keys.push_back(each.key);
  }
  const TraceMessage* const first = trace.messages.data() + trace.FirstSent(decision.at);
  const TraceMessage* const end = trace.messages.data() + trace.FirstSent(decision.at + 1);
  const int64_t position = std::ranges::find(keys, decision.key) - keys.begin();
  const auto distance = [&](const TraceMessage& m) {
    const bool is_lost = m.fate == Fate::kLost || m.sent_again;
    return std::tuple(decision.kind == "loss" && !is_lost, end - first == std::ssize(keys) && &m - first != position,
                      std::abs(m.ended - m.sent - decision.value));
  };
  if (first == end) return kNoMessageNumber;
  return static_cast<uint32_t>(std::ranges::min_element(first, end, {}, distance) - trace.messages.data());
}

std::string MessageItemText(const Decision& decision, uint32_t number, const Story& story, const Evidence& evidence) {
  constexpr size_t kItemBodyColumns = 70;
  const Duration usual(DefaultOf(evidence.config(), decision.kind).value_or(0));
  const std::string fate = decision.kind == "loss"        ? "is lost at random"
                           : decision.kind == "duplicate" ? "arrives twice"
                                                          : Concat("takes ", LengthInWords(Duration(decision.value)),
                                                                   " instead of ", LengthInWords(usual));
  if (number == kNoMessageNumber) return Concat("A message ", fate, ".");
  const ReportEvent event = MessageEvent(number, story, evidence);
  const std::string source = SourceOfPacket(number, evidence);
  return Concat("A message ", event.text, " ", fate, ": ", Shortened(event.body, kItemBodyColumns),
                source.empty() ? "" : " at ", source);
}

std::string OtherItemText(const Decision& decision) {
  if (decision.kind == "service") return "A service reads from an old state.";
  if (decision.kind == "thread") return "A thread runs out of turn.";
  return decision.kind == "disk" ? "The disk loses an unsynced change." : "A client hangs up on its request.";
}

std::string_view PluralOf(std::string_view kind) {
  constexpr std::string_view kPlurals[] = {"delays",          "losses",      "duplicates", "old states",
                                           "thread switches", "disk losses", "hang-ups"};
  static_assert(std::size(kPlurals) == std::size(kItemKinds));
  return kPlurals[std::ranges::find(kItemKinds, kind) - std::begin(kItemKinds)];
}

// A shrunk run may have so few messages between its nodes that no heuristic needs to choose.
void AddFewMessages(const Trace& trace, Story* story) {
  constexpr size_t kFewMessages = 8;
  std::set<uint32_t> all;
  const size_t end = trace.FirstSent(story->moments.back().time.ns());
  for (auto i = static_cast<uint32_t>(trace.FirstSent(trace.main_start.ns())); i < end; ++i) {
    if (!trace.IsClient(trace.messages[i].from) && !trace.IsClient(trace.messages[i].to)) all.insert(i);
  }
  if (trace.has_packets || all.size() > kFewMessages) return;
  all.insert(story->messages.begin(), story->messages.end());
  story->messages.assign(all.begin(), all.end());
}

}  // namespace

void AddOperationItems(const Evidence& evidence, Story* story) {
  std::vector<Operation> operations = OperationsIn(evidence.history(), evidence.options());
  // The replay of a saved failure runs all final operations again, needed or not.
  const bool has_chosen_finals = DefaultOf(evidence.config(), kOperationKind).has_value();
  std::erase_if(operations, [&](const Operation& each) {
    return evidence.history()[each.invoke].recovery || (evidence.history()[each.invoke].final && !has_chosen_finals);
  });
  if (operations.empty()) return;
  // A user's invariant may name no operation.
  if (story->moments.empty()) {
    story->moments.push_back({evidence.history().ops().back().time, Moment::Kind::kWrong, "The check fails."});
    story->operations.push_back(operations.back().invoke);
    InsertItem(MomentOf(evidence, operations.back()), story);
  }
  const std::vector<Moment>& told = story->moments;
  std::vector<Moment> items;
  for (const Operation& operation : operations) {
    // The moments of a cycle have only one read or write of each transaction.
    const bool is_of_story = story->sights.empty() && std::ranges::count(story->operations, operation.invoke) > 0;
    const bool is_told = std::ranges::any_of(told, [&](const Moment& moment) {
      if (is_of_story && (moment.time == operation.from || moment.time == operation.to)) return true;
      return operation.from <= moment.time && moment.time <= operation.to && moment.text == evidence.Tell(operation);
    });
    Moment item = MomentOf(evidence, operation);
    if (item.time >= told.back().time) item.time = operation.from;
    if (!is_told) items.push_back(std::move(item));
  }
  InsertItems(items, "operation", story);
}

std::vector<std::string_view> AddDecisionItems(std::vector<Decision> decisions, const Evidence& evidence,
                                               Story* story) {
  std::vector<std::string_view> kinds;
  if (story->moments.empty() || evidence.trace() == nullptr) return kinds;
  AddFewMessages(*evidence.trace(), story);
  std::ranges::stable_sort(decisions, {}, &Decision::at);
  for (const std::string_view kind : kItemKinds) {
    const std::optional<int64_t> usual = DefaultOf(evidence.config(), kind);
    std::vector<Decision> items;
    std::ranges::copy_if(decisions, std::back_inserter(items), [&](const Decision& each) {
      return each.kind == kind && each.value != usual && Instant(each.at) >= evidence.trace()->main_start &&
             Instant(each.at) <= story->moments.back().time;
    });
    if (kind == "delay" && !usual.has_value()) continue;
    std::vector<Moment> moments;
    for (const Decision& item : items) {
      const uint32_t number =
          IsOfMessage(item) ? MessageOfDecision(item, decisions, *evidence.trace()) : kNoMessageNumber;
      moments.push_back({Instant(item.at), Moment::Kind::kFault,
                         IsOfMessage(item) ? MessageItemText(item, number, *story, evidence) : OtherItemText(item)});
      if (number == kNoMessageNumber || items.size() > kMaxListedItems) continue;
      for (std::vector<uint32_t>* list : {&story->messages, &story->blamed}) {
        if (std::ranges::count(*list, number) == 0) list->insert(std::ranges::upper_bound(*list, number), number);
      }
    }
    if (!moments.empty()) kinds.push_back(kind);
    InsertItems(moments, kind, story);
  }
  return kinds;
}

void NoteUntestedItems(const std::vector<std::string_view>& kinds, const absl::StatusOr<std::string>& tested_kinds,
                       Story* story) {
  const std::set<std::string> tested = absl::StrSplit(tested_kinds.value_or(""), '\n');
  std::vector<std::string_view> untested;
  for (const std::string_view kind : kinds) {
    if (!tested.contains(std::string(kind))) untested.push_back(PluralOf(kind));
  }
  if (untested.empty() && (tested_kinds.ok() || story->moments.size() < 2)) return;
  story->has_untested_items = true;
  const auto append = [](std::string* text, std::string_view noun) { *text += noun; };
  story->faults_note = tested_kinds.ok()
                           ? Concat("Shrinking could not remove the operations or the faults. It did not test all ",
                                    absl::StrJoin(untested, " and ", append), ", so some may not be needed.")
                           : "Some of these items may not be needed: shrinking has not tested each one in this run.";
}

}  // namespace gyre
