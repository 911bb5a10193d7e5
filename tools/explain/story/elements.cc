// Sets and broadcasts: elements that were lost, came late, or came twice.
#include <algorithm>
#include <vector>

#include "sim/base/concat.h"
#include "tools/explain/story/phrases.h"
#include "tools/explain/story/tellers.h"

namespace gyre {
namespace {

constexpr size_t kMostLost = 4;  // messages

// Of the messages that followed from the element's request those that were lost on the way to a node which no other one
// reached: only those to `there` if there are any, else the first ones to others, which might have told it.
std::vector<uint32_t> LostNews(const Trace& trace, const std::vector<uint32_t>& chain, uint32_t there) {
  std::vector<bool> reached(trace.endpoints.size());
  std::vector<uint32_t> lost;
  bool is_direct = false;
  for (const uint32_t number : chain) {
    const TraceMessage& m = trace.messages[number];
    if (m.fate == Fate::kTaken) reached[m.to] = true;
    is_direct = is_direct || (m.to == there && m.fate == Fate::kLost);
  }
  for (const uint32_t number : chain) {
    const TraceMessage& m = trace.messages[number];
    const bool is_news = !m.is_packet && m.fate == Fate::kLost && !reached[m.to] && (!is_direct || m.to == there) &&
                         trace.endpoints[m.to].role == NodeRole::kServer;  // what a packet is about is not known
    if (is_news && lost.size() < kMostLost) lost.push_back(number);
  }
  return lost;
}

// What became of the news of the element on its way to `node`, as far as messages followed from its request. Messages
// that were lost are in the picture, the first one as a moment. `known`: what the messages' contents say of it, which
// also covers those that nodes sent later of their own accord; empty: nothing.
std::string WhyUnheard(const Evidence& evidence, const Operation& added, const std::string& node,
                       const std::string& known, Story* story) {
  if (evidence.trace() == nullptr) return known;
  const Trace& trace = *evidence.trace();
  const uint32_t there = trace.EndpointOf(node);
  if (there == kNoEndpoint || added.node == node) return known;
  const std::vector<uint32_t> chain = evidence.MessagesOf(added, Instant(trace.end));
  const bool heard = std::any_of(chain.begin(), chain.end(), [&](uint32_t number) {
    const TraceMessage& m = trace.messages[number];
    return m.to == there && m.fate == Fate::kTaken && !m.is_packet;
  });
  if (heard) return known;  // and did not keep it
  const std::vector<uint32_t> lost = LostNews(trace, chain, there);
  if (lost.empty() || (known.empty() && trace.messages[lost.front()].to != there)) return known;
  story->messages.insert(story->messages.end(), lost.begin(), lost.end());
  for (const uint32_t number : lost) AddCrossing(number, evidence, story);
  const TraceMessage& first = trace.messages[lost.front()];
  const std::string cut = trace.reasons[first.lost].starts_with("partition") ? " in a partition" : "";
  const std::string what = Concat("The message carrying it from ", trace.endpoints[first.from].name, " to ",
                                  trace.endpoints[first.to].name);
  // The add comes first, though its answer may reach the client later.
  story->moments.front().time = std::min(story->moments.front().time, Instant(first.sent));
  story->moments.push_back({Instant(first.sent), Moment::Kind::kFault, Concat(what, " is lost", cut, ".")});
  return first.to == there ? Concat(what, " was lost", cut, ".") : known;
}

}  // namespace

bool TellElement(const Anomaly& anomaly, const Evidence& evidence, Story* story) {
  const Json& witness = anomaly.witness;
  const Json* element = witness.Find("element");
  if (element == nullptr) return false;
  const std::string name = Brief(*element);
  story->subject = Concat("element ", name);
  if (NamesOperation(evidence, witness, "missed-by") && NamesOperation(evidence, witness, "add")) {
    const Operation added = OperationIn(evidence, witness, "add");
    const Operation missed = OperationIn(evidence, witness, "missed-by");
    // That an element without an answer was stored, the first read that returned it says.
    const bool is_read = added.end != OpType::kOk && NamesOperation(evidence, witness, "known");
    const Operation known = is_read ? OperationIn(evidence, witness, "known") : added;
    story->headline = Marked("Element ", name, is_read ? " was read at " : " was stored at ", known.node, ". ",
                             LengthInWords(missed.from - known.to), " later, a read at ", missed.node, " ",
                             MarkWrong("did not return it"), ".");
    story->expected = Concat("a set that contains ", name);
    story->moments = {MomentOf(evidence, added)};
    const std::string& cause = witness.StringField("why");  // found by who looked into the messages
    story->why = WhyUnheard(evidence, added, missed.node, cause, story);
    story->moments.push_back(MomentOf(evidence, missed, true));
    story->moments.back().text = Concat("Client ", missed.client, " reads at ", missed.node, ": ", name,
                                        " is missing.");
    story->operations = {added.invoke, missed.invoke};
    if (is_read && known.invoke != added.invoke) {
      story->operations.insert(story->operations.begin() + 1, known.invoke);
      story->moments.insert(story->moments.begin() + 1, MomentOf(evidence, known));
      story->moments[1].text = Concat("Client ", known.client, " reads at ", known.node, ": ", name, " is present.");
    }
    return true;
  }
  if (!NamesOperation(evidence, witness, "read")) return false;
  const Operation read = OperationIn(evidence, witness, "read");
  const bool twice = anomaly.kind == "duplicated";
  story->headline = Marked(read.node, " returned element ", name, twice ? " " : ", which ",
                           MarkWrong(twice ? "more than once" : "was never added"), ".");
  if (NamesOperation(evidence, witness, "add")) {
    const Operation added = OperationIn(evidence, witness, "add");
    story->moments.push_back(MomentOf(evidence, added));
    story->operations.push_back(added.invoke);
  }
  story->moments.push_back(MomentOf(evidence, read, true));
  story->operations.push_back(read.invoke);
  return true;
}

}  // namespace gyre
