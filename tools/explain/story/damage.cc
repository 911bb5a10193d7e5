#include "tools/explain/story/damage.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/base/probe.h"
#include "tools/base/console.h"
#include "tools/explain/story/phrases.h"
#include "tools/explain/story/tellers.h"
#include "tools/trace/tokens.h"

namespace gyre {
namespace {

constexpr size_t kMaxDamagedValues = 4;
constexpr size_t kMaxArgumentTokens = 4;
constexpr size_t kMaxCarriers = 8;
constexpr std::ptrdiff_t kNearTokens = 6;

bool IsScalar(const Json& value) { return value.is_number() || value.is_string(); }

// The elements at which two reads of one list part. If only one of them is missing from the other read, only that one.
Json::Array DifferenceOf(Json::Array a, Json::Array b) {
  if (!a.empty() && a[0] == Json("...")) {  // only the end of the list is known
    a.erase(a.begin());
    b.erase(b.begin(), b.end() - std::min(std::ssize(a), std::ssize(b)));
  }
  const auto [in_a, in_b] = std::mismatch(a.begin(), a.end(), b.begin(), b.end());
  const bool is_a_missing = in_a != a.end() && std::ranges::count(b, *in_a) == 0;
  const bool is_b_missing = in_b != b.end() && std::ranges::count(a, *in_b) == 0;
  Json::Array elements;
  if (in_a != a.end() && (is_a_missing || !is_b_missing)) elements.push_back(*in_a);
  if (in_b != b.end() && (is_b_missing || !is_a_missing)) elements.push_back(*in_b);
  return elements;
}

// The elements in a field: itself, its items, or the first item of each of its pairs.
Json::Array ElementsIn(const Json& field) {
  if (!field.is_array()) return {field};
  Json::Array elements;
  for (const Json& item : field.AsArray()) {
    elements.push_back(item.is_array() && !item.AsArray().empty() ? item.AsArray()[0] : item);
  }
  return elements;
}

void AddDamagedValue(const Json* key, const Json& value, bool is_element, std::vector<DamagedValue>* values) {
  ValueTokens tokens = ValueTokensOf(value);
  if (!IsScalar(value) || tokens.empty() || values->size() == kMaxDamagedValues) return;
  if (key != nullptr) {
    const ValueTokens of_key = ValueTokensOf(*key);
    tokens.insert(tokens.begin(), of_key.begin(), of_key.end());
  }
  if (std::ranges::count(*values, tokens, &DamagedValue::tokens) > 0) return;
  values->push_back({std::move(tokens), Brief(value), is_element});
}

// The two reads that disagree: both in "values", or the transaction's read and what it should have returned.
std::pair<const Json*, const Json*> ReadsIn(const Json& witness, const Json* read) {
  const Json* both = witness.Find("values");
  if (both == nullptr || !both->is_array() || both->AsArray().size() != 2) return {witness.Find("expected"), read};
  return {&both->AsArray().front(), &both->AsArray().back()};
}

void AddDamagedValues(const Json& witness, const Json* key, std::vector<DamagedValue>* values) {
  // The fields that name elements. Those of missing elements come first.
  constexpr std::string_view kFields[] = {"skipped",  "missing", "element", "elements", "repeated",
                                          "messages", "scc",     "id",      "token"};
  if (witness.is_array()) {
    // In a cycle, the step in which a read missed a write has the damage.
    Json::Array items = witness.AsArray();
    std::stable_partition(items.begin(), items.end(),
                          [](const Json& item) { return item.StringField("type").ends_with("rw"); });
    for (const Json& item : items) AddDamagedValues(item, key, values);
  }
  if (!witness.is_object()) return;
  const Json* step = witness.Find("mop");  // ["r", key, value]
  const Json* read = step != nullptr && step->is_array() && step->AsArray().size() == 3 ? &step->AsArray()[2] : nullptr;
  if (read != nullptr) key = &step->AsArray()[1];
  if (const Json* own = witness.Find("key")) key = own;
  for (const std::string_view name : kFields) {
    const Json* field = witness.Find(name);
    for (const Json& element : field == nullptr ? Json::Array() : ElementsIn(*field)) {
      AddDamagedValue(key, element, true, values);
    }
  }
  const auto [first, second] = ReadsIn(witness, read);
  const auto list = [](const Json* one) {
    return one == nullptr || one->is_null() ? Json::Array() : one->is_array() ? one->AsArray() : Json::Array{*one};
  };
  if (key != nullptr && (first != nullptr || (read != nullptr && IsScalar(*read)))) {
    for (const Json& element : DifferenceOf(list(first), list(second))) AddDamagedValue(key, element, true, values);
  }
  for (const char* name : {"value'", "value", "value2"}) {
    if (const Json* value = witness.Find(name)) AddDamagedValue(key, *value, key != nullptr, values);
  }
  for (const auto& [name, value] : witness.AsObject()) {
    if (name != "mop" && name != "values") AddDamagedValues(value, key, values);
  }
}

void AddWrite(const Operation& write, const Evidence& evidence, Story* story) {
  if (std::ranges::count(story->operations, write.invoke) > 0) return;
  PROBE("damage: a write is added");
  story->operations.insert(story->operations.begin(), write.invoke);
  if (!story->names.empty()) story->names.insert(story->names.begin(), write.client);
  if (!story->words.empty()) story->words.insert(story->words.begin(), evidence.Does(write));
  Moment moment = MomentOf(evidence, write);
  if (moment.time > story->moments.back().time) moment.time = write.from;
  story->moments.insert(story->moments.begin(), std::move(moment));
}

// For a witness that names values but no operation.
void TellWrites(const std::vector<DamagedValue>& values, const Evidence& evidence, Story* story) {
  PROBE("damage: the witness has no operation");
  std::vector<uint32_t>& writes = story->operations;
  for (const DamagedValue& value : values) {
    const std::optional<uint32_t> writer = WriterOf(value.tokens, *story, evidence);
    if (writer.has_value() && std::ranges::count(writes, *writer) == 0) writes.push_back(*writer);
  }
  std::ranges::sort(writes);
  for (const uint32_t invoke : writes) story->moments.push_back(MomentOf(evidence, evidence.OperationAt(invoke)));
  std::ranges::stable_sort(story->moments, {}, &Moment::time);
  if (!writes.empty()) story->moments.back().kind = Moment::Kind::kWrong;
}

// For each node, the first message that brought it the element, or else the first one that tried. Only messages that
// followed from the write count, because a small number also appears in others.
std::map<uint32_t, uint32_t> CarriersOf(const DamagedValue& element, const Operation& write, Instant end,
                                        const Evidence& evidence) {
  const Trace& trace = *evidence.trace();
  std::map<uint32_t, uint32_t> carriers;
  for (const uint32_t number : evidence.MessagesOf(write, end)) {
    const TraceMessage& m = trace.messages[number];
    if (trace.IsClient(m.from) || trace.IsClient(m.to) || trace.endpoints[m.to].name == write.node) continue;
    const auto known = carriers.find(m.to);
    const bool is_better = known == carriers.end()
                               ? carriers.size() < kMaxCarriers
                               : trace.messages[known->second].fate != Fate::kTaken && m.fate == Fate::kTaken;
    if (!is_better) continue;
    const std::string text = m.is_packet ? evidence.DecodedTextOf(number).value_or("") : evidence.BodyOf(number);
    if (CarryingOf(TokensWithoutIds(text), element.tokens) == 1) carriers[m.to] = number;
  }
  return carriers;
}

Moment MomentOfCarrier(const TraceMessage& m, const DamagedValue& element, Instant end, const Trace& trace) {
  const std::string& from = trace.endpoints[m.from].name;
  const std::string& to = trace.endpoints[m.to].name;
  if (m.fate == Fate::kTaken && m.ended <= end.ns()) {
    const std::string type = trace.types[m.type].empty() ? "" : Concat(" (", trace.types[m.type], ")");
    return {Instant(m.ended), Moment::Kind::kOperation,
            Concat(to, " receives ", element.words, " from ", from, EscapeForTerminal(type), ".")};
  }
  return {Instant(m.sent), Moment::Kind::kOperation,
          Concat("The message carrying ", element.words, " from ", from, " to ", to,
                 m.fate == Fate::kLost ? " is lost." : " does not arrive in time.")};
}

}  // namespace

std::vector<DamagedValue> DamagedValuesOf(const Json& witness) {
  std::vector<DamagedValue> values;
  AddDamagedValues(witness, nullptr, &values);
  // Each key of a long fork is written once, so the key stands for its write.
  if (const Json* keys = witness.Find("keys"); keys != nullptr && values.empty()) {
    for (const Json& key : ElementsIn(*keys)) AddDamagedValue(&key, Json(1), true, &values);
  }
  return values;
}

ValueTokens ValueTokensOf(const Json& value) {
  ValueTokens tokens;
  const auto add = [&](const Json& part) {
    for (std::string& token : ValueTokensOf(part)) tokens.push_back(std::move(token));
  };
  if (value.is_array()) {
    // The first element of ["append", 3, 7] is not data.
    const Json::Array& list = value.AsArray();
    const bool has_verb = list.size() > 1 && list[0].is_string() && !HasDigit(list[0].AsString());
    std::for_each(list.begin() + (has_verb ? 1 : 0), list.end(), add);
  } else if (value.is_object()) {
    for (const auto& [name, field] : value.AsObject()) add(field);
  } else if (IsScalar(value)) {
    const std::string text = value.is_string() ? value.AsString() : value.Dump();
    for (const std::string_view token : TokensOf(text)) tokens.emplace_back(token);
  }
  return tokens;
}

std::vector<ValueTokens> ArgumentsOf(const Json& request) {
  const bool has_steps = request.is_array() && !request.AsArray().empty() && request.AsArray()[0].is_array();
  std::vector<ValueTokens> steps;
  for (const Json& step : has_steps ? request.AsArray() : Json::Array{request}) steps.push_back(ValueTokensOf(step));
  std::erase_if(steps, [](const auto& tokens) { return tokens.empty() || tokens.size() > kMaxArgumentTokens; });
  return steps;
}

// Prefers one of the story's operations, because a register gets the same value many times.
std::optional<uint32_t> WriterOf(const ValueTokens& value, const Story& story, const Evidence& evidence) {
  const History& history = evidence.history();
  const auto writes = [&](uint32_t i) {
    const Op& op = history[i];
    if (op.type != OpType::kInvoke || op.process == kNemesis) return false;
    return std::ranges::any_of(ArgumentsOf(op.value), [&](const ValueTokens& step) {
      return step.size() >= value.size() && step.front() == value.front() && step.back() == value.back();
    });
  };
  if (const auto known = std::ranges::find_if(story.operations, writes); known != story.operations.end()) return *known;
  for (auto i = static_cast<uint32_t>(history.size()); i-- > 0;) {
    if ((story.moments.empty() || history[i].time <= story.moments.back().time) && writes(i)) return i;
  }
  return std::nullopt;
}

std::vector<std::string_view> TokensWithoutIds(std::string_view text) {
  std::vector<std::string_view> tokens = TokensOf(text);
  for (size_t i = 1; i < tokens.size(); ++i) {
    if (tokens[i - 1] == "msg_id" || tokens[i - 1] == "in_reply_to") tokens[i] = "";
  }
  return tokens;
}

double CarryingOf(const std::vector<std::string_view>& text, const ValueTokens& value) {
  const auto has_all = [&](auto begin, auto end) {
    return std::ranges::all_of(value, [&](const std::string& token) {
      return std::count(begin, end, token) >= std::ranges::count(value, token);
    });
  };
  if (!has_all(text.begin(), text.end())) return 0;
  for (auto at = text.begin(); (at = std::find(at, text.end(), value.back())) != text.end(); ++at) {
    if (has_all(at - std::min(kNearTokens, at - text.begin()), at + std::min(kNearTokens, text.end() - at))) return 1;
  }
  return 0.5;
}

void AddDamage(const Evidence& evidence, Story* story) {
  const std::vector<DamagedValue> values = DamagedValuesOf(story->witness);
  if (values.empty() || !values[0].is_element) return;
  if (story->moments.empty()) return TellWrites(values, evidence, story);
  const std::optional<uint32_t> writer = WriterOf(values[0].tokens, *story, evidence);
  if (!writer.has_value()) return;
  const Operation write = evidence.OperationAt(*writer);
  const Instant end = story->moments.back().time;
  AddWrite(write, evidence, story);
  std::map<uint32_t, uint32_t> carriers;
  if (evidence.trace() != nullptr) carriers = CarriersOf(values[0], write, end, evidence);
  for (const uint32_t number : evidence.MessagesOf(write)) {
    const TraceMessage& m = evidence.trace()->messages[number];
    const bool is_of_client = evidence.trace()->IsClient(m.from) || evidence.trace()->IsClient(m.to);
    if (is_of_client && !evidence.IsInternal(number)) story->messages.push_back(number);
  }
  // The carrier that counts is the one to a node whose response shows the anomaly, or else the last one.
  std::pair<bool, uint32_t> last;
  for (const auto& [node, number] : carriers) {
    story->messages.push_back(number);
    const std::string& name = evidence.trace()->endpoints[node].name;
    const auto is_there = [&](uint32_t invoke) { return evidence.OperationAt(invoke).node == name; };
    last = std::max(last, std::pair(std::ranges::any_of(story->operations, is_there), number));
  }
  std::ranges::sort(story->messages);
  story->messages.erase(std::unique(story->messages.begin(), story->messages.end()), story->messages.end());
  // A teller that has found the lost message has told more.
  if (!carriers.empty() && std::ranges::count(story->moments, Moment::Kind::kFault, &Moment::kind) == 0) {
    const TraceMessage& m = evidence.trace()->messages[last.second];
    PROBE("damage: a carrier is told");
    const Moment moment = MomentOfCarrier(m, values[0], end, *evidence.trace());
    if (last.first && m.fate == Fate::kLost) AddCrossing(last.second, evidence, story);
    // The write comes first, although its response may reach the client later.
    const auto told = std::ranges::find(story->moments, evidence.Tell(write), &Moment::text);
    const bool is_before = told != story->moments.end() && told->kind != Moment::Kind::kWrong;
    if (is_before) told->time = std::min(told->time, Instant(m.sent));
    story->moments.insert(story->moments.end() - 1, moment);
  }
  std::ranges::stable_sort(story->moments, {}, &Moment::time);
}

}  // namespace gyre
