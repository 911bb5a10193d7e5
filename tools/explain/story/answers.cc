// Single answers that are wrong by themselves, or beside another one: ids, messages of logs and counters.
#include <algorithm>

#include "sim/base/concat.h"
#include "tools/explain/story/phrases.h"
#include "tools/explain/story/tellers.h"

namespace gyre {
namespace {

bool TellId(const Anomaly& anomaly, const Evidence& evidence, Story* story) {
  const Json* id = anomaly.witness.Find("id");
  const Json* ops = anomaly.witness.Find("ops");
  if (id == nullptr || ops == nullptr || !ops->is_array() || ops->AsArray().size() < 2) return false;
  std::vector<Operation> operations;
  for (size_t i = 0; i < 2; ++i) {
    const Json holder = Json::ObjectOf({{"op", ops->AsArray()[i]}});
    if (!NamesOperation(evidence, holder, "op")) return false;
    operations.push_back(OperationIn(evidence, holder, "op"));
  }
  if (operations[1].to < operations[0].to) std::swap(operations[0], operations[1]);
  story->headline = Marked("The id ", Brief(*id), " was ", MarkWrong("returned twice"), ": by ", operations[0].node,
                           ", and ", LengthInWords(operations[1].to - operations[0].to), " later by ",
                           operations[1].node == operations[0].node ? "the same node" : operations[1].node, ".");
  story->subject = Concat("id ", Brief(*id));
  story->moments = {MomentOf(evidence, operations[0]), MomentOf(evidence, operations[1], true)};
  story->operations = {operations[0].invoke, operations[1].invoke};
  return true;
}

// Of what was polled only what the witness speaks of: "polls 9 at offset 8 of key "5"", or that it is not there. Empty:
// the log was not polled.
std::string PolledWords(const Operation& operation, const Json& witness) {
  const Json* key = witness.Find("key");
  if (operation.f != "poll" || !operation.value->is_array() || !key->is_string()) return "";
  const auto is_meant = [&](const Json& offset, const Json& message) {
    const auto is = [&](const char* name, const Json& what) {
      const Json* value = witness.Find(name);
      return value != nullptr && *value == what;
    };
    return is("value", message) || is("value2", message) || is("offset", offset);
  };
  std::string text;
  bool has_log = false;
  for (const Json& part : operation.value->AsArray()) {
    const Json* log = part.is_array() && part.AsArray().size() > 1 ? part.AsArray()[1].Find(key->AsString()) : nullptr;
    if (log == nullptr || !log->is_array()) continue;
    has_log = true;
    for (const Json& record : log->AsArray()) {
      if (!record.is_array() || record.AsArray().size() != 2) continue;
      const Json::Array& pair = record.AsArray();
      if (is_meant(pair[0], pair[1])) {
        text += Concat(text.empty() ? "polls " : ", ", Brief(pair[1]), " at offset ", Brief(pair[0]));
      }
    }
  }
  if (!text.empty()) return Concat(text, " of key ", Brief(*key));
  const Json* value = witness.Find("value");
  return has_log && value != nullptr ? Concat("polls key ", Brief(*key), " without ", Brief(*value)) : "";
}

// Moments and operations in words about the one log.
void ShortenPolls(const Json& witness, const Evidence& evidence, Story* story) {
  for (size_t i = 0; i < story->operations.size(); ++i) {
    const Operation operation = evidence.OperationAt(story->operations[i]);
    const std::string polled = PolledWords(operation, witness);
    story->words.push_back(polled.empty() ? evidence.Does(operation) : polled);
    story->moments[i].text = evidence.Tell(operation, story->words.back());
  }
}

// What is wrong with a log, or what was polled of it: told plainly, but for what can be said shorter.
bool TellLogged(const Anomaly& anomaly, const Evidence& evidence, Story* story) {
  const Json* key = anomaly.witness.Find("key");
  const Json* value = anomaly.witness.Find("value");
  const Json* next = anomaly.witness.Find("value2");
  const Json* skipped = anomaly.witness.Find("skipped");
  if (evidence.config().workload != "kafka" || key == nullptr) return false;
  TellPlainly(anomaly, evidence, story);
  if (story->operations.empty()) return true;
  ShortenPolls(anomaly.witness, evidence, story);
  story->subject = Concat("key ", Brief(*key));
  const Operation first = evidence.OperationAt(story->operations[0]);
  const auto sent = std::find_if(story->operations.begin(), story->operations.end(), [&](uint32_t invoke) {
    return evidence.OperationAt(invoke).f == "send";
  });
  const bool is_lost = anomaly.kind == "lost-write" || anomaly.kind == "unseen";
  if (anomaly.kind == "int-nonmonotonic-poll" && value != nullptr && next != nullptr) {
    story->headline = Marked("One poll at ", first.node, " returned ", Brief(*value), " of key ", Brief(*key),
                             " and then ", Brief(*next), ", which ", MarkWrong("does not come after it"),
                             " in the log.");
  } else if (anomaly.kind.ends_with("poll-skip") && skipped != nullptr && next != nullptr) {
    story->headline = Marked(first.client, " at ", first.node, " polled message ", Brief(*value), " of key ",
                             Brief(*key), " and then message ", Brief(*next), ". It ",
                             MarkWrong("skipped ", Brief(*skipped)), ", which is between them in the log.");
  } else if ((is_lost || anomaly.kind == "duplicate") && value != nullptr && sent != story->operations.end()) {
    story->headline = Marked("Message ", Brief(*value), " was sent to key ", Brief(*key), " at ",
                             evidence.OperationAt(*sent).node, is_lost ? ", but " : ", and ",
                             MarkWrong(is_lost ? "no poll ever returned it" : "is in the log more than once"), ".");
  }
  return true;
}

// A counter at the end.
bool TellCounter(const Anomaly& anomaly, const Evidence& evidence, Story* story) {
  if (anomaly.kind != "wrong-final-read") return false;
  TellPlainly(anomaly, evidence, story);
  if (const Json* sum = anomaly.witness.Find("sum")) story->expected = Brief(*sum);
  return true;
}

}  // namespace

bool TellAnswer(const Anomaly& anomaly, const Evidence& evidence, Story* story) {
  return TellId(anomaly, evidence, story) || TellLogged(anomaly, evidence, story) ||
         TellCounter(anomaly, evidence, story);
}

}  // namespace gyre
