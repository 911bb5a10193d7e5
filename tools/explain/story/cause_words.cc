#include "tools/explain/story/cause_words.h"

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/faults/nemesis.h"
#include "tools/base/console.h"
#include "tools/base/time_words.h"
#include "tools/explain/story/evidence.h"
#include "tools/explain/story/pause_story.h"
#include "tools/explain/words/findings.h"
#include "tools/explain/words/template.h"
#include "tools/search/cause/remedy.h"

namespace gyre {
namespace {

constexpr size_t kQuotedLine = 110;  // columns

using CauseSentence = std::pair<std::string_view, std::string_view>;

// Templates (tools/explain/words/template.h).
// A blank selects an event of the blame by a letter (e: event, b: earlier, c: third, t: trigger, r: restart,
// x: changed), optionally followed by a property of that event (AspectOf).
// Some patterns occur only in the cause.json of an earlier release.
constexpr CauseSentence kCauseSentences[] = {
    {"all-restarted", "{nodes} all went down at {e.time}. {c.node} restarted first, {c.gap} later.< It {c.did}.>"},
    {"answered-early", "{b} at {b.time}, before {e.what} from {e.peer} had reached {e.node}. That message {e.fate}."},
    {"asked-again",
     "{e} twice, at {b.time} and<, after its restart at {r.time},> at {e.time}. {e.peer} retried because the response "
     "{c.fate}."},
    {"asked-another",
     "{b} at {b.time} and got no response<: {c.whose} {c.fate}>. {b.gap} later, it sent the same request to {e.peer}."},
    {"asked-twice",
     "{e} twice, at {b.time} and<, after its restart at {r.time},> at {e.time}. {e.peer} retried because it had no "
     "response yet."},
    {"bad-disk",
     "At {e.time}, {e}.< It restarted at {r.first}.>< It {b.did} at {b.time}.>< It restarted at {r.last}.>< In a "
     "power failure at {c.time}, {c}.>"},
    {"below-own",
     "{e} at {e.time}<, after its restart at {r.time}><, in response to {t.news}>. But at {b.time}, it {b.did}."},
    {"clock-ahead", "The clock of {nodes} jumped ahead by {length} at {e.time}."},
    {"clock-back", "The clock of {nodes} jumped back by {length} at {e.time}."},
    {"clock-drifts", "The clock of {nodes} drifted by {amount} ppm starting at {e.time}."},
    {"clock-strobes", "The clock of {nodes} jumped back and forth by {length} starting at {e.time}."},
    {"crash-point", "A crash was injected between two file operations: {e}."},
    {"cut-off", "{e} at {e.time}< {t.alone}>. By then, a partition had isolated it from {nodes} for {c.gap}."},
    {"died-after", "{e} at {e.time}, {b.gap} after it {b.did}."},
    {"falls", "{e} at {e.time}<, in response to {t.news}>. But at {b.time}, it {b.did}."},
    {"forgets", "After its restart at {r.time}, {e} at {e.time}. But at {b.time}, before the restart, it {b.did}."},
    {"interleaved",
     "{e.node} received {e.what} for {e.client} at {e.time}, between two steps of {b.client}'s operation: {b.what} "
     "and {c.what}."},
    {"late", "{e} at {e.time}, {e.delay} after it was sent."},
    {"lost-answer", "{b}, but its response {e.what} {e.fate} at {e.time}."},
    {"lost-for-good", "{e.peer} sent {e.what} to {e.node} at {e.sent}. The message {e.fate} and was never resent."},
    {"lost-writes", "In a power failure at {e.time}, {e}.< {b.gap} earlier, it {b.did}.>"},
    {"not-made-up",
     "{e.node} missed {e.what} at {e.time}. A later {b.name} normally repairs such a loss, but did not this time. The "
     "last {b.name} reached {e.node} at {b.time}."},
    {"old-news",
     "{b} at {b.time}, triggered by {e.what} from {e.peer}. That message was stale: it was sent {e.delay} earlier, "
     "before the request."},
    {"old-state", "{e.node} answered {b.what} from {e.peer} with stale data at {e.time}: {e.what}."},
    {"old-trigger", "{e} at {e.time} in response to a stale {b.what} from {b.peer}, sent at {b.sent}."},
    {"out-of-turn",
     "At {c.time}, a thread was scheduled ahead of one that had waited longer<, while {e.node} was handling {e.what} "
     "from {e.peer}>< and {b.what} from {b.peer}>."},
    {"outdated", "{e} at {e.time}< {t.alone}>, although its state was stale: it {c.did}, but at {b.time}, {b}."},
    {"overlap",
     "{e.node} received {e.what} for {e.client} at {e.time}, while it was still handling {b.what} for {b.client}, "
     "which had arrived {b.gap} earlier."},
    {"overtaken",
     "Two messages were reordered. {e}, sent at {e.sent}, after {b.what}, sent {b.later}.< It then {c.did}.>"},
    {"preempted",
     "At {c.time}, a thread was preempted after {amount} instructions<, while {e.node} was handling {e.what} from "
     "{e.peer}>< and {b.what} from {b.peer}>."},
    {"refused",
     "{e.node} answered {b.what} from {b.node} with {e.what} at {e.time}, which means that the request had no effect. "
     "But it did take effect<: {c} at {c.time} and did not wait for the outcome>."},
    {"replaced", "{e} at {e.time}, although {b.node} had taken over at {b.time} while a partition isolated {e.node}."},
    {"restarted",
     "{e} at {e.time}< along with {nodes}><, {b.gap} after its start,> and restarted {c.gap} "
     "later.< It {c.did}.>"},
    {"skipped",
     "{e.node} received {b.what} from {b.peer} at {b.time}, ahead of the earlier {e.what}. The earlier message "
     "{c.fate} at {c.time}, and was resent and arrived at {e.time}."},
    {"twice", "{e} twice, at {b.time} and at {e.time}, because the network duplicated the message."},
    {"two-nodes",
     "Two nodes claimed the same {number}: {b} at {b.time}, and {e} at {e.time}<, in response to {t.news}>."},
    {"two-receivers", "{b} at {b.time}, and<, after its restart at {r.time},> also to {e.peer} at {e.time}."},
    {"unanswered",
     "{b} at {b.time}< ({times} in total)> and got no response<: {c.whose} {c.fate}>. {b.gap} later, it {e.did} "
     "anyway."},
    {"woke-up", "{e.node} was paused for {length} starting at {c.time}, and then {e.did}."},
};

constexpr CauseSentence kRemedySentences[] = {
    {"all-paused", "If the {x.fault} at {x.time} and later ones only pause the nodes, so that they keep their memory"},
    {"arrives", "If {x.type} reaches {x.node}"},
    {"at-once", "If {x.type} reaches {x.node} immediately"},
    {"healed", "If the partition ends at {x.time}"},
    {"held-back", "If {x.type} reaches {x.node} only after that"},
    {"in-order", "If {x.node} receives {x.type} in the order it was sent"},
    {"in-time", "If {x.type} reaches {x.node} in time"},
    {"in-turn", "If the threads are scheduled in order"},
    {"later", "If the {x.fault} comes {postponed} later"},
    {"left-out", "Without that {x.name} from {x.node}"},
    {"lost", "If {x.node} does not receive {x.what} from {x.peer} at {x.time}"},
    {"newest", "If the response uses the latest state"},
    {"not-preempted", "Without this preemption"},
    {"nothing-lost", "If the power failure loses no data"},
    {"once", "If {x.type} arrives only once"},
    {"one-by-one", "If the request from {x.node} arrives after the other operation completes"},
    {"only-this", "If only the first {x.name} arrives"},
    {"paused", "If the {x.fault} at {x.time} and later ones only pause {spared}, so that it keeps its memory"},
    {"spares", "If the {x.fault} at {x.time} excludes {spared}"},
    {"without", "Without the {x.fault} at {x.time}"},
};

// Milliseconds, unless two of the instants would then look the same.
int DecimalsFor(const std::vector<Instant>& instants) {
  for (const Instant one : instants) {
    for (const Instant other : instants) {
      if (one != other && RoundedTime(one.ns()) == RoundedTime(other.ns())) return 6;
    }
  }
  return 3;
}

std::string TypeOf(const EventSummary& seen) {
  return seen.is_packet ? Concat("a packet (", seen.text, ")") : seen.text.empty() ? "a message" : seen.text;
}

// "append (term 3, 2 entries)"
std::string WhatOf(const EventSummary& seen) {
  if (!seen.details.is_object() || seen.details.AsObject().empty()) return TypeOf(seen);
  std::vector<std::string> members;
  for (const auto& [name, value] : seen.details.AsObject()) {
    const std::string text = value.is_string() ? value.AsString() : value.Dump();
    members.push_back(name.starts_with('#') ? Concat(text, " in ", name.substr(1)) : Concat(name, " ", text));
  }
  return Concat(TypeOf(seen), " (", absl::StrJoin(members, ", "), ")");
}

std::string FaultOf(const EventSummary& seen) {
  const NemesisAct* act = FindNemesisAct(seen.details.StringField("f"));
  return act == nullptr ? "fault" : NemesisOf(*act).noun;
}

// "n0, n1 and n2"
std::string ListOf(const std::vector<std::string>& names) {
  if (names.size() < 2) return absl::StrJoin(names, "");
  return Concat(absl::StrJoin(names.begin(), names.end() - 1, ", "), " and ", names.back());
}

enum class Tense : uint8_t { kPast, kPresent };

std::string DidOf(const EventSummary& seen, Tense tense = Tense::kPast) {
  const auto verb = [&](const char* past, const char* present) { return tense == Tense::kPast ? past : present; };
  switch (seen.kind) {
    case TraceEvent::Kind::kSend:
    case TraceEvent::Kind::kPacket:
      return seen.peer == seen.client ? Concat(verb("answered ", "answers "), seen.peer, " with ", WhatOf(seen))
                                      : Concat(verb("sent ", "sends "), WhatOf(seen), " to ", seen.peer);
    case TraceEvent::Kind::kReceive:
      return Concat(verb("received ", "receives "), WhatOf(seen), " from ", seen.peer);
    case TraceEvent::Kind::kDrop:
      return Concat(verb("missed ", "misses "), WhatOf(seen), " from ", seen.peer);
    case TraceEvent::Kind::kLog:
      return Concat(verb("logged", "logs"), " \"", Shortened(seen.text, kQuotedLine), "\"");
    case TraceEvent::Kind::kDeath:
      if (seen.text == kDeathByPower) return verb("lost power", "loses power");
      return seen.text == kDeathByKill ? verb("was killed", "is killed") : verb("terminated", "terminates");
    case TraceEvent::Kind::kFinding:
      return InOneLine(DeedInWords(RunFinding{seen.time, seen.node, "", seen.details}));
    default:
      return "";
  }
}

std::string WholeOf(const EventSummary& seen, Tense tense = Tense::kPast) {
  std::string did = DidOf(seen, tense);
  // The sentence about a flipped bit is the only one whose subject is not the node.
  if (did.empty() || (seen.kind == TraceEvent::Kind::kFinding && seen.details.Find("bit") != nullptr)) return did;
  return Concat(seen.node, " ", did);
}

class BlameWriter {
 public:
  explicit BlameWriter(const Blame& blame) : blame_(blame) {}

  // Returns "" if the table has no such sentence, or the blame lacks a required event.
  std::string Write(absl::Span<const CauseSentence> table, std::string_view name) {
    const auto row = std::find_if(table.begin(), table.end(), [&](const auto& each) { return each.first == name; });
    if (row == table.end()) return "";
    told_.clear();
    Fill(row->second);  // a dry run, to collect the times that the sentence prints
    decimals_ = DecimalsFor(told_);
    return EscapeForTerminal(Fill(row->second));
  }

 private:
  std::string Fill(std::string_view form) {
    const auto fill = [&](std::string_view blank) {
      std::string value = ValueOf(blank);
      return value.empty() ? std::nullopt : std::optional(std::move(value));
    };
    return FillTemplate(form, fill).value_or(MarkedText()).text;
  }

  std::string ValueOf(std::string_view blank) {
    if (blank == "amount") return Concat(blame_.amount);
    if (blank == "length") return LengthInWords(Duration(blame_.amount));
    if (blank == "nodes") return ListOf(blame_.nodes);
    if (blank == "number") return blame_.number;
    if (blank == "postponed") return LengthInWords(kPostponed);
    if (blank == "times") return blame_.amount > 1 ? Concat(blame_.amount, " times") : "";
    if (blank == "spared") return blame_.spared;
    const std::optional<EventSummary> events[] = {blame_.event,   blame_.earlier, blame_.third,
                                                  blame_.trigger, blame_.restart, blame_.changed};
    const std::optional<EventSummary>& seen = events[std::string_view("ebctrx").find(blank[0])];
    if (!seen.has_value()) return "";
    return blank.size() == 1 ? WholeOf(*seen) : AspectOf(*seen, blank.substr(2));
  }

  std::string AspectOf(const EventSummary& seen, std::string_view aspect) {
    const bool is_request = seen.peer == seen.client;
    if (aspect == "alone") {
      return is_request && seen.peer == blame_.event.peer ? "without waiting for another node" : "";
    }
    if (aspect == "client") return seen.client;
    if (aspect == "delay") return LengthInWords(seen.time - seen.sent);
    if (aspect == "did") return DidOf(seen);
    if (aspect == "fault") return FaultOf(seen);
    if (aspect == "first" || aspect == "last") {  // its time, if it came before or after the earlier one
      const bool is_last = blame_.earlier.has_value() && seen.time > blame_.earlier->time;
      return is_last == (aspect == "last") ? Tell(seen.time) : "";
    }
    if (aspect == "gap") return LengthInWords(Duration(std::abs((seen.time - blame_.event.time).ns())));
    if (aspect == "later") {
      return seen.sent == blame_.event.sent ? "right after it" : Concat("at ", Tell(seen.sent));
    }
    if (aspect == "news") return is_request || seen.is_packet ? "" : Concat(WhatOf(seen), " from ", seen.peer);
    if (aspect == "name") return seen.text.empty() ? "message" : seen.text;
    if (aspect == "node") return seen.node;
    if (aspect == "peer") return seen.peer;
    if (aspect == "sent") return Tell(seen.sent);
    if (aspect == "time") return Tell(seen.time);
    if (aspect == "type") {
      return Concat("that ", seen.is_packet ? "packet" : seen.text.empty() ? "message" : seen.text);
    }
    if (aspect == "what") return WhatOf(seen);
    if (aspect == "whose") return seen.node == blame_.event.node ? "the response" : "the request";
    if (seen.dropped.empty()) return Concat("did not arrive until ", Tell(seen.time));
    return seen.dropped == "partition" ? "was lost in a partition" : "was lost";
  }

  std::string Tell(Instant time) {
    told_.push_back(time);
    return RoundedTime(time.ns(), decimals_);
  }

  const Blame& blame_;
  std::vector<Instant> told_;
  int decimals_ = 3;
};

std::string ShareInWords(const Share& share) { return Concat(share.count, " of ", share.of); }

std::string CutShort(const Cause& cause) { return Concat("stopped at ", RoundedTime(cause.cut_short->ns())); }

// Correct programs go through these patterns all the time. They mostly trigger a bug that is somewhere else.
bool IsWeak(const Blame& blame) {
  return blame.pattern == "cut-off" || blame.pattern == "interleaved" || blame.pattern == "overtaken";
}

std::string EvidenceOf(const Cause& cause, const std::string& remedy) {
  const Blame& blame = *cause.blame;
  std::string text =
      Concat(remedy, blame.others_remain ? ", this failure disappears, but others remain" : ", this run passes");
  if (cause.cut_short.has_value() && !blame.others_remain) text += Concat(" (", CutShort(cause), ")");
  if (blame.control.of > 0) {
    text += Concat(". As a control, ", ShareInWords(blame.control), " changes to other messages had the same effect");
  }
  text += ".";
  // Omit the counts unless the pattern is clearly more common in failing runs.
  if (blame.failing.of > 1 && 3 * blame.passing.count * blame.failing.of < 2 * blame.failing.count * blame.passing.of) {
    return Concat("This happens in ", ShareInWords(blame.failing), " failing runs and in ", ShareInWords(blame.passing),
                  " passing runs. ", text);
  }
  return text;
}

std::string GapInWords(const DeliveryGap& gap) {
  const auto brief = [](const std::string& text) { return Shortened(EscapeForTerminal(text), kQuotedLine); };
  switch (gap.kind) {
    case DeliveryGap::Kind::kLost:
      return Concat("A message with it from ", gap.from, " to ", gap.to, " was dropped at ", TimeInWords(gap.time),
                    " (cause: ", gap.reason == "loss" ? "random loss" : gap.reason, "). Does ", gap.from,
                    " retry until ", gap.to, " acknowledges it?");
    case DeliveryGap::Kind::kStaleRead:
      return Concat("During the read, ", gap.from, " gave ", gap.to, " a stale value for key ", brief(gap.request),
                    ": ", brief(gap.reason), " instead of ", brief(gap.latest), ". ", gap.from,
                    " is allowed to do that. For the latest value, ",
                    gap.from == "seq-kv" ? "first write a new value to any key, or " : "", "use lin-kv.");
    case DeliveryGap::Kind::kSameError:
      return Concat(gap.to, " got the same error ", gap.count, " times: ", brief(gap.reason),
                    ". Its last such request went to ", gap.from, ": ", brief(gap.request),
                    ". Does it retry a request that cannot succeed?");
    case DeliveryGap::Kind::kNeverSent:
      return "No node ever sent it to another node.";
    case DeliveryGap::Kind::kNoGossip:
      return "The nodes sent no messages to one another.";
    case DeliveryGap::Kind::kNoResponses:
      return "The nodes read the requests but sent nothing.";
  }
  return "";
}

}  // namespace

std::string InWords(const EventSummary& seen) { return EscapeForTerminal(WholeOf(seen, Tense::kPresent)); }

CauseWords InWords(const Cause& cause) {
  if (cause.pauses.has_value()) return {"Why", PauseSentence(*cause.pauses), PauseTable(*cause.pauses), ""};
  if (cause.gap.has_value()) return {"Why", GapInWords(*cause.gap), "", ""};
  if (cause.blame.has_value()) {
    BlameWriter writer(*cause.blame);
    const std::string why = writer.Write(kCauseSentences, cause.blame->pattern);
    const std::string remedy = writer.Write(kRemedySentences, cause.blame->remedy);
    const bool is_elsewhere = cause.cut_short.has_value() && cause.is_elsewhere;
    const std::string where = is_elsewhere ? Concat(" (This describes the run when it is ", CutShort(cause), ".)") : "";
    const char* const label = IsWeak(*cause.blame) ? "Observed" : "Why";
    if (!why.empty() && !remedy.empty()) return {label, Concat(why, where), EvidenceOf(cause, remedy), remedy};
  }
  if (cause.needs_no_luck()) {
    return {"When", "In normal operation. The failure does not need a fault, message loss or reordering.",
            Concat("With those disabled, all ", cause.calm.of, " other seeds fail the same way."), ""};
  }
  if (const std::optional<TurningPoint>& turn = cause.turning_point) {
    const int decimals = DecimalsFor({turn->from, turn->to});
    const std::string from = RoundedTime(turn->from.ns(), decimals);
    const std::string to = RoundedTime(turn->to.ns(), decimals);
    return {"When", Concat("No root cause found, but the failure was decided between ", from, " and ", to, "."),
            Concat(ShareInWords(turn->fail_before), " reruns that diverge before this window fail. ",
                   ShareInWords(turn->fail_after), " reruns that diverge after it fail."),
            ""};
  }
  return {};
}

bool ShowsSummary(const Story& story) {
  if (story.why.empty()) return false;
  return story.operations.empty() || CauseWordsOf(story).remedy.empty() || IsWeak(*story.cause->blame);
}

std::string NeededFaultsInWords(const Cause& cause) {
  const auto count = [&](const char* outcome) {
    const auto has = [&](const FaultNeed& need) { return need.without == outcome; };
    return static_cast<size_t>(std::count_if(cause.faults.begin(), cause.faults.end(), has));
  };
  const size_t tested = cause.faults.size() - count(FaultNeed::kUntested);
  if (tested == 0) return "";
  const size_t needed = count(FaultNeed::kPasses);
  std::string text = Concat("Needed faults: ", needed, " of ", tested, ".");
  if (tested < cause.faults.size()) text += Concat(" There was no time for ", cause.faults.size() - tested, " more.");
  if (const size_t differing = count(FaultNeed::kDiffers); differing > 0) {
    text += Concat(" For ", differing, ", the run without it fails differently or is inconclusive.");
  }
  if (needed == 0) return text + " Leaving out a single fault does not make the run pass.\n\n";
  text += needed == 1 ? " The run passes without this one:\n\n" : " The run passes without any one of these:\n\n";
  for (const FaultNeed& need : cause.faults) {
    if (need.without != FaultNeed::kPasses) continue;
    text += Concat("    ", RoundedTime(need.at.ns()), "  ", EscapeForTerminal(need.fault), "\n");
  }
  return text + "\n";
}

CauseWords CauseWordsOf(const Story& story) {
  return story.cause.has_value() && !story.cause->pauses.has_value() ? InWords(*story.cause) : CauseWords();
}

}  // namespace gyre
