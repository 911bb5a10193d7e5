// Cycles of transactions: each step says why one must come before the next.
#include <algorithm>

#include "sim/base/concat.h"
#include "tools/explain/story/phrases.h"
#include "tools/explain/story/tellers.h"

namespace gyre {
namespace {

constexpr size_t kMostTold = 4;  // steps of a cycle in which everybody saw what was before

std::string_view TypeOf(const Json& step) {
  const Json* type = step.Find("type");
  if (type == nullptr || !type->is_string()) return "";
  const std::string_view name = type->AsString();
  return name.starts_with(':') ? name.substr(1) : name;
}

std::string MemberOf(const Json& step, std::string_view name) {
  const Json* value = step.Find(name);
  return value == nullptr || value->is_null() ? "value" : Brief(*value);
}

// A transaction and what the story calls it: its client, or "T1" where a client has several. T1 began first.
struct Named {
  Operation operation;
  std::string name;
};

void NameAll(std::vector<Named>* txns) {
  const auto has_another = [&](const Named& txn) {
    return std::count_if(txns->begin(), txns->end(),
                         [&](const Named& other) { return other.operation.client == txn.operation.client; }) > 1;
  };
  const bool numbered = std::any_of(txns->begin(), txns->end(), has_another);
  for (Named& txn : *txns) {
    const auto earlier = std::count_if(txns->begin(), txns->end(), [&](const Named& other) {
      return std::pair(other.operation.from, other.operation.invoke) <
             std::pair(txn.operation.from, txn.operation.invoke);
    });
    txn.name = numbered ? Concat("T", earlier + 1) : txn.operation.client;
  }
}

// "T1 must come before T2, T2 before T4, and T4 before T1."
std::string Circle(const std::vector<Named>& txns) {
  std::string text;
  for (size_t i = 0; i < txns.size(); ++i) {
    text += Concat(i == 0 ? "" : i + 1 < txns.size() ? ", " : ", and ", txns[i].name, i == 0 ? " must come" : "",
                   " before ", txns[(i + 1) % txns.size()].name);
  }
  return text + ".";
}

// Why `a` comes before `b`, from what they saw.
std::string StepInWords(const Json& step, const Named& a, const Named& b) {
  const std::string_view type = TypeOf(step);
  const std::string key = MemberOf(step, "key");
  if (type == "rw") {
    return Concat(a.name, " reads key ", key, " and does not see ", b.name, "'s value ", MemberOf(step, "value'"), ".");
  }
  if (type == "wr") return Concat(b.name, " reads ", a.name, "'s ", MemberOf(step, "value"), " in key ", key, ".");
  if (type == "ww") {
    return Concat(b.name, " writes ", MemberOf(step, "value'"), " to key ", key, " after ", a.name, "'s ",
                  MemberOf(step, "value"), ".");
  }
  if (type == "process") return Concat(a.operation.client, " runs ", a.name, " before ", b.name, ".");
  return Concat(a.name, " completes before ", b.name, " begins.");
}

// The same in two words, to be written between the two.
Sight SightOf(const Json& step, const Named& a, const Named& b) {
  const std::string_view type = TypeOf(step);
  if (type == "rw") return {a.operation.invoke, b.operation.invoke, Concat("without ", MemberOf(step, "value'")), true};
  if (type == "wr") return {a.operation.invoke, b.operation.invoke, Concat("with ", MemberOf(step, "value")), false};
  if (type == "ww") return {a.operation.invoke, b.operation.invoke, Concat("after ", MemberOf(step, "value")), false};
  return {a.operation.invoke, b.operation.invoke, "later", false};
}

// Headlines speak of clients and nodes; which transaction of a client it was, the moments say.

// "c3's value 4", "its own value 4": what `writer` wrote, to one who speaks of `reader`.
std::string OwnedBy(const Operation& writer, const Operation& reader, const std::string& value) {
  return Concat(writer.client == reader.client ? "its own" : Concat(writer.client, "'s"), " value ", value);
}

// The read or write that orders `a` before `b`: "c2 at n1 did not see c3's value 4 in key 5".
MarkedText PlacedStep(const Json& step, const Operation& a, const Operation& b) {
  const std::string_view type = TypeOf(step);
  const std::string in_key = Concat(" in key ", MemberOf(step, "key"));
  if (type == "rw") {
    return Marked(a.Who(), " ", MarkWrong("did not see"), " ", OwnedBy(b, a, MemberOf(step, "value'")), in_key);
  }
  if (type == "wr") return Marked(b.Who(), " ", MarkWrong("saw"), " ", OwnedBy(a, b, MemberOf(step, "value")), in_key);
  if (type == "ww") {
    return Marked(b.Who(), " wrote ", MemberOf(step, "value'"), " after ", OwnedBy(a, b, MemberOf(step, "value")),
                  in_key);
  }
  return Marked(b.Who(), " began after ", a.client, "'s transaction had completed");
}

// Of two transactions of which the reader missed what the writer did; `other`: why the writer came first all the same.
MarkedText HalfSeen(const Operation& reader, const Operation& writer, const Json& missed, const Json& other) {
  const std::string value = MemberOf(missed, "value'");
  const std::string key = MemberOf(missed, "key");
  const std::string_view type = TypeOf(other);
  const bool is_same = reader.client == writer.client;
  if (type == "realtime" || type == "process") {
    return Marked(writer.client, " wrote ", value, " to key ", key, " at ", writer.node, ". ",
                  LengthInWords(reader.from - writer.to), " later, ", is_same ? "it" : reader.client, " ",
                  MarkWrong("did not see"), " that write at ", reader.node, ".");
  }
  const std::string seen = MemberOf(other, "value");
  const std::string seen_key = MemberOf(other, "key");
  if (type == "wr" && seen == value && seen_key == key) {
    return Marked(reader.Who(), " read key ", key, " twice, once with ", OwnedBy(writer, reader, value), " and ",
                  MarkWrong("once without it"), ".");
  }
  if (type == "wr") {
    return Marked(reader.Who(), " saw ", seen, " in key ", seen_key, ", ", MarkWrong("but not"), " ", value, " in key ",
                  key,
                  ", although ", is_same ? "it" : writer.client, " wrote both in one transaction.");
  }
  return Marked(PlacedStep(missed, reader, writer), ", but wrote ", MemberOf(other, "value'"), " to key ", seen_key,
                " after ", OwnedBy(writer, reader, seen), ".");
}

MarkedText Headline(const std::vector<Named>& txns, Json::Array steps) {
  const auto next = [&](size_t i) { return (i + 1) % txns.size(); };
  std::vector<size_t> missed;
  for (size_t i = 0; i < steps.size(); ++i) {
    // No read can see a write that begins after it has completed.
    const bool is_before = txns[i].operation.to < txns[next(i)].operation.from;
    if (TypeOf(steps[i]) == "rw" && is_before) steps[i].Set("type", "realtime");
    if (TypeOf(steps[i]) == "rw") missed.push_back(i);
  }
  const auto told = [&](size_t i) { return PlacedStep(steps[i], txns[i].operation, txns[next(i)].operation); };
  if (missed.size() == 1 && txns.size() == 2) {
    const size_t at = missed[0];
    return HalfSeen(txns[at].operation, txns[next(at)].operation, steps[at], steps[next(at)]);
  }
  if (missed.size() == 1) return Marked(told(missed[0]), ", although that write must have come first.");
  if (missed.size() > 1) return Marked(told(missed[0]), ", and ", told(missed[1]), ".");
  MarkedText text;
  const size_t count = std::min(steps.size(), kMostTold);
  for (size_t i = 0; i < count; ++i) text += Marked(i == 0 ? "" : i + 1 == count ? ", and " : ", ", told(i));
  if (text.marks.size() > 1) text.marks = {text.marks.back()};  // the last thing that was seen closes the circle
  return Marked(text, steps.size() > count ? ", and so on in a cycle." : ".");
}

// Whether the moments can say why each transaction comes before the next.
bool IsPlain(const Json::Array& steps) {
  constexpr std::string_view kTypes[] = {"rw", "wr", "ww", "process", "realtime"};
  return std::all_of(steps.begin(), steps.end(), [&](const Json& step) {
    return std::find(std::begin(kTypes), std::end(kTypes), TypeOf(step)) != std::end(kTypes);
  });
}

}  // namespace

bool TellCycle(const Anomaly& anomaly, const Evidence& evidence, Story* story) {
  const Json* cycle = anomaly.witness.Find("cycle");
  const Json* steps = anomaly.witness.Find("steps");
  if (cycle == nullptr || steps == nullptr || !cycle->is_array() || !steps->is_array()) return false;
  std::vector<Named> txns;
  for (const Json& positions : cycle->AsArray()) {
    const Json holder = Json::ObjectOf({{"op", positions}});
    if (!NamesOperation(evidence, holder, "op")) return false;
    txns.push_back({OperationIn(evidence, holder, "op"), ""});
  }
  if (txns.size() < 2 || steps->AsArray().size() != txns.size() || !IsPlain(steps->AsArray())) return false;
  NameAll(&txns);
  story->subject = txns.size() == 2 ? Concat(txns[0].operation.client, " and ", txns[1].operation.client)
                                    : Concat(txns.size(), " transactions");
  story->headline = Headline(txns, steps->AsArray());
  story->why = Concat("No order of these transactions explains their results: ", Circle(txns));
  Instant last;
  for (const Named& txn : txns) last = std::max(last, txn.operation.to);
  for (size_t i = 0; i < txns.size(); ++i) {
    const Named& a = txns[i];
    const Named& b = txns[(i + 1) % txns.size()];
    const std::string_view type = TypeOf(steps->AsArray()[i]);
    const Instant time = type == "wr" || type == "ww" ? b.operation.to : a.operation.to;
    story->moments.push_back({time, time == last ? Moment::Kind::kWrong : Moment::Kind::kOperation,
                              StepInWords(steps->AsArray()[i], a, b)});
    story->operations.push_back(a.operation.invoke);
    story->names.push_back(a.name);
    story->sights.push_back(SightOf(steps->AsArray()[i], a, b));
    story->sights.back().type = type;
    story->sights.back().why = story->moments.back().text;
  }
  return true;
}

}  // namespace gyre
