#include "checkers/kafka/results.h"

#include <algorithm>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/base/check.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

// In the order of KafkaErrorKind.
constexpr const char* kNames[] = {
    "duplicate",         "G1a",       "inconsistent-offsets", "int-nonmonotonic-poll", "int-nonmonotonic-send",
    "int-poll-skip",     "int-send-skip", "lost-write",       "never-sent",            "nonmonotonic-poll",
    "nonmonotonic-send", "poll-skip", "precommitted-read",    "unseen",
};
static_assert(std::size(kNames) == kKafkaErrorKinds);

constexpr size_t kMaxNamed = 5;       // messages or operations in a witness
constexpr size_t kMaxSkipped = 256;   // messages in results
constexpr size_t kMaxComponent = 256;  // operations in results

bool IsSkip(KafkaErrorKind kind) {
  return kind == KafkaErrorKind::kIntPollSkip || kind == KafkaErrorKind::kIntSendSkip ||
         kind == KafkaErrorKind::kPollSkip;
}
bool IsStepBack(KafkaErrorKind kind) {
  return kind == KafkaErrorKind::kIntNonmonotonicPoll || kind == KafkaErrorKind::kIntNonmonotonicSend ||
         kind == KafkaErrorKind::kNonmonotonicPoll || kind == KafkaErrorKind::kNonmonotonicSend;
}

// The index of the micro-operation of `op` that sends or polls `value`; null if there is none.
Json MopIndex(const Op& op, std::string_view f, const std::string& key, const Json& value) {
  if (!op.value.is_array()) return Json();
  for (size_t i = 0; i < op.value.AsArray().size(); ++i) {
    const Json::Array& mop = op.value.AsArray()[i].AsArray();
    if (mop[0].AsString() != f || mop.size() < 2) continue;
    if (f == "send") {
      if ((mop[1].is_string() ? mop[1].AsString() : mop[1].Dump()) != key || mop.size() < 3) continue;
      const bool pair = mop[2].is_array() && mop[2].AsArray().size() > 1;
      if ((pair ? mop[2].AsArray()[1] : mop[2]) == value) return static_cast<int64_t>(i);
      continue;
    }
    for (const Json& pair : mop[1].ArrayField(key)) {
      if (pair.AsArray()[1] == value) return static_cast<int64_t>(i);
    }
  }
  return Json();
}

}  // namespace

const char* NameOf(KafkaErrorKind kind) { return kNames[static_cast<size_t>(kind)]; }

Json KafkaResults::OffsetOf(uint32_t message) const {
  for (const KafkaLogEntry& entry : orders_.LogOf(kafka_.messages[message].key)) {
    if (entry.message == message) return entry.offset;
  }
  return Json();
}

void KafkaResults::AddSender(uint32_t message, Json* witness) const {
  const uint32_t writer = kafka_.messages[message].writer;
  if (writer != History::kNone) witness->Set("sender", PositionsOf(writer));
}

uint32_t KafkaResults::SeenBy(uint32_t message, int64_t offset) const {
  for (uint32_t i = 0; i < kafka_.ops.size(); ++i) {
    const KafkaOp& op = kafka_.ops[i];
    for (uint32_t r = orders_.committed[i] ? op.first_send : op.first_poll; r < op.end; ++r) {
      if (kafka_.runs[r].key != kafka_.messages[message].key) continue;
      for (const KafkaRecord& record : kafka_.RecordsOf(kafka_.runs[r])) {
        if (record.message == message && record.offset == offset) return i;
      }
    }
  }
  return History::kNone;
}

// The messages that stand between the two of a skip.
std::vector<uint32_t> KafkaResults::Between(const KafkaError& error, size_t limit) const {
  std::vector<uint32_t> between;
  const absl::Span<const uint32_t> order = orders_.IndicesOf(error.key);
  for (uint32_t i = orders_.index[error.message] + 1; i < orders_.index[error.message2]; ++i) {
    if (between.size() == limit) break;
    between.push_back(order[i]);
  }
  return between;
}

void KafkaResults::AddSkipped(const KafkaError& error, Json* witness, Json::Array* ops) const {
  const std::vector<uint32_t> between = Between(error, kMaxNamed);
  Json::Array named;
  for (const uint32_t message : between) {
    Json told = Json::ObjectOf({{"value", ValueOf(message)}});
    if (const Json offset = OffsetOf(message); !offset.is_null()) told.Set("value-offset", offset);
    named.push_back(std::move(told));
  }
  witness->Set("skipped", ValueOf(between[0]));
  witness->Set("skipped-count", error.delta - 1);
  witness->Set("between", std::move(named));
  AddSender(between[0], witness);
  if (const uint32_t writer = kafka_.messages[between[0]].writer; writer != History::kNone) {
    ops->push_back(PositionsOf(writer));
  }
}

void KafkaResults::AddPlaces(KafkaErrorKind kind, const KafkaError& error, Json* witness, Json::Array* ops) const {
  Json::Array offsets, messages;
  for (const KafkaLogEntry& entry : orders_.LogOf(error.key)) {
    const bool about = kind == KafkaErrorKind::kDuplicate ? entry.message == error.message
                                                          : entry.offset == orders_.log[error.entry].offset;
    if (!about || offsets.size() == 2) continue;
    offsets.push_back(entry.offset);
    messages.push_back(ValueOf(entry.message));
    if (const uint32_t seen = SeenBy(entry.message, entry.offset); seen != History::kNone) {
      ops->push_back(PositionsOf(seen));
    }
  }
  witness->Set("count", error.delta);
  witness->Set("offsets", std::move(offsets));
  witness->Set("messages", std::move(messages));
}

Json KafkaResults::ErrOf(KafkaErrorKind kind, const KafkaError& error) const {
  const auto op = [&](uint32_t i) { return ToJson(history_[PositionOf(i)]); };
  Json::Object err{{"key", kafka_.keys[error.key]}};
  switch (kind) {
    case KafkaErrorKind::kDuplicate: {
      Json::Array offsets;
      for (const KafkaLogEntry& entry : orders_.LogOf(error.key)) {
        if (entry.message == error.message) offsets.push_back(entry.offset);
      }
      err.emplace_back("value", ValueOf(error.message));
      err.emplace_back("count", error.delta);
      err.emplace_back("offsets", std::move(offsets));
      return err;
    }
    case KafkaErrorKind::kInconsistentOffsets: {
      Json::Array values;
      for (int64_t i = 0; i < error.delta; ++i) values.push_back(ValueOf(orders_.log[error.entry + i].message));
      std::sort(values.begin(), values.end(), JsonLess());
      err.emplace_back("offset", orders_.log[error.entry].offset);
      err.emplace_back("index", int64_t{orders_.log[error.entry].index});
      err.emplace_back("values", std::move(values));
      return err;
    }
    case KafkaErrorKind::kLostWrite: {
      err.emplace_back("value", ValueOf(error.message));
      err.emplace_back("index", int64_t{orders_.first_index[error.message]});
      err.emplace_back("max-read-index", error.delta);
      err.emplace_back("writer", op(error.op));
      err.emplace_back("max-read", op(error.op2));
      return err;
    }
    case KafkaErrorKind::kG1a:
    case KafkaErrorKind::kNeverSent: {
      const uint32_t writer = kafka_.messages[error.message].writer;
      err.emplace_back("value", ValueOf(error.message));
      if (kind == KafkaErrorKind::kG1a) err.emplace_back("writer", op(writer));
      err.emplace_back("reader", op(error.op));
      return err;
    }
    case KafkaErrorKind::kPrecommittedRead:
      err.emplace_back("value", ValueOf(error.message));
      err.emplace_back("op", op(error.op));
      return err;
    default: break;
  }
  CHECK(kind != KafkaErrorKind::kUnseen);
  if (kind != KafkaErrorKind::kPollSkip) {
    err.emplace_back("values", Json::Array{ValueOf(error.message), ValueOf(error.message2)});
  }
  err.emplace_back("delta", error.delta);
  if (IsSkip(kind)) {
    Json::Array skipped;
    for (const uint32_t message : Between(error, kMaxSkipped)) skipped.push_back(ValueOf(message));
    err.emplace_back("skipped", std::move(skipped));
  }
  if (error.op2 == History::kNone) {
    err.emplace_back("op", op(error.op));
  } else {
    err.emplace_back("ops", Json::Array{op(error.op), op(error.op2)});
  }
  return err;
}

Anomaly KafkaResults::AnomalyOf(KafkaErrorKind kind, const KafkaError& error) const {
  Json witness = Json::ObjectOf({{"key", kafka_.keys[error.key]}});
  for (const auto& [message, name, offset] : {std::tuple(error.message, "value", "value-offset"),
                                              std::tuple(error.message2, "value2", "value2-offset")}) {
    if (message == kNoMessage) continue;
    witness.Set(name, ValueOf(message));
    if (const Json at = OffsetOf(message); !at.is_null()) witness.Set(offset, at);
  }
  if (kind == KafkaErrorKind::kInconsistentOffsets) witness.Set("offset", orders_.log[error.entry].offset);
  Json::Array ops;
  const auto add = [&](uint32_t op) {
    if (op != History::kNone) ops.push_back(PositionsOf(op));
  };
  if (kind == KafkaErrorKind::kG1a) add(kafka_.messages[error.message].writer);
  add(error.op);
  add(error.op2);
  if (IsSkip(kind)) AddSkipped(error, &witness, &ops);
  if (kind == KafkaErrorKind::kDuplicate || kind == KafkaErrorKind::kInconsistentOffsets) {
    AddPlaces(kind, error, &witness, &ops);
  }
  if (kind == KafkaErrorKind::kDuplicate) add(kafka_.messages[error.message].writer);
  if (kind == KafkaErrorKind::kDuplicate || kind == KafkaErrorKind::kG1a || kind == KafkaErrorKind::kLostWrite) {
    AddSender(error.message, &witness);
  }
  if (IsStepBack(kind)) witness.Set("same-place", error.delta == 0);
  if (kind == KafkaErrorKind::kLostWrite) witness.Set("same-place", orders_.last_index[error.message] >= error.delta);
  witness.Set("ops", std::move(ops));
  if (kind == KafkaErrorKind::kNeverSent) {
    const auto sent = std::find_if(kafka_.messages.begin(), kafka_.messages.end(), [&](const KafkaMessage& message) {
      return message.key == error.key && message.writer != History::kNone &&
             WasChanged(*message.value, ValueOf(error.message));
    });
    if (sent != kafka_.messages.end()) witness.Set("sent", *sent->value);
  }
  return {NameOf(kind), std::move(witness)};
}

Anomaly KafkaResults::Unseen(const KafkaError* first, const KafkaError* last) const {
  Json witness = Json::ObjectOf({{"key", kafka_.keys[first->key]}, {"value", ValueOf(first->message)}});
  if (first->op != History::kNone) {
    witness.Set("ops", Json::Array{PositionsOf(first->op)});
    witness.Set("polled", true);
    return {NameOf(KafkaErrorKind::kUnseen), std::move(witness)};
  }
  Json::Array messages;
  for (const KafkaError* error = first; error != last && messages.size() < kMaxNamed; ++error) {
    messages.push_back(ValueOf(error->message));
  }
  if (last - first > 1) {
    witness.Set("count", int64_t{last - first});
    witness.Set("messages", std::move(messages));
  }
  AddSender(first->message, &witness);
  witness.Set("ops", Json::Array{PositionsOf(kafka_.messages[first->message].writer)});
  if (first->op2 != History::kNone) witness.Set("last-look", PositionsOf(first->op2));
  return {NameOf(KafkaErrorKind::kUnseen), std::move(witness)};
}

Anomaly KafkaResults::NotLookedFor(const std::vector<uint32_t>& messages) const {
  Json witness = Json::ObjectOf(
      {{"key", kafka_.keys[kafka_.messages[messages[0]].key]}, {"value", ValueOf(messages[0])}});
  if (messages.size() > 1) witness.Set("count", static_cast<int64_t>(messages.size()));
  AddSender(messages[0], &witness);
  return Anomaly{"not-looked-for", std::move(witness)};
}

Json KafkaResults::StepOf(const KafkaStep& step) const {
  const Op& from = history_[PositionOf(step.from)];
  const Op& to = history_[PositionOf(step.to)];
  if (step.edge == kRealtime) {
    const uint32_t invoked = history_.pair(PositionOf(step.to));
    return Json::ObjectOf({{"type", ":realtime"},
                           {"a'", ToJson(from)},
                           {"b", ToJson(invoked == History::kNone ? to : history_[invoked])}});
  }
  const std::string& key = kafka_.keys[kafka_.messages[step.message].key];
  const bool ww = step.edge == kWw;
  Json::Object json{{"type", ww ? ":ww" : ":wr"}, {"key", key}, {"value", ValueOf(step.message)}};
  if (ww) json.emplace_back("value'", ValueOf(step.message2));
  json.emplace_back("a-mop-index", MopIndex(from, "send", key, ValueOf(step.message)));
  json.emplace_back("b-mop-index", ww ? MopIndex(to, "send", key, ValueOf(step.message2))
                                      : MopIndex(to, "poll", key, ValueOf(step.message)));
  return json;
}

Json KafkaResults::ErrOf(const KafkaCycle& cycle) const {
  Json::Array ops, steps;
  for (const KafkaStep& step : cycle.steps) {
    ops.push_back(ToJson(history_[PositionOf(step.from)]));
    steps.push_back(StepOf(step));
  }
  ops.push_back(ops[0]);
  return Json::ObjectOf({{"cycle", std::move(ops)}, {"steps", std::move(steps)}, {"type", Concat(":", cycle.type)}});
}

Json KafkaResults::ErrOf(const KafkaCycleExists& exists) const {
  Json::Array subgraph, component;
  for (const char* word : exists.subgraph) subgraph.push_back(Concat(":", word));
  for (const uint32_t op : exists.component) {
    if (component.size() == kMaxComponent) break;
    component.push_back(int64_t{PositionOf(op)});
  }
  return Json::ObjectOf({{"type", Concat(":", exists.type)},
                         {"not", Concat(":", exists.ruled_out)},
                         {"subgraph", std::move(subgraph)},
                         {"scc-size", static_cast<int64_t>(exists.component.size())},
                         {"scc", std::move(component)}});
}

Anomaly KafkaResults::AnomalyOf(const KafkaCycle& cycle) const {
  Json::Array ops, steps;
  const size_t size = cycle.steps.size();
  for (size_t i = 0; i < size; ++i) {
    const KafkaStep& step = cycle.steps[i];
    ops.push_back(PositionsOf(step.from));
    Json told = StepOf(step);
    told.Set("from", static_cast<int64_t>(i + 1));
    told.Set("to", static_cast<int64_t>((i + 1) % size + 1));
    told.Set("why", step.edge == kRealtime ? "answered-before" : step.edge == kWr ? "polled-message" : "sent-next");
    steps.push_back(std::move(told));
  }
  return {cycle.type, Json::ObjectOf({{"cycle", std::move(ops)}, {"steps", std::move(steps)}})};
}

Anomaly KafkaResults::AnomalyOf(const KafkaCycleExists& exists) const {
  Json::Array ops;
  for (const uint32_t op : exists.component) {
    if (ops.size() < kMaxNamed) ops.push_back(PositionsOf(op));
  }
  return {exists.type, Json::ObjectOf({{"ops", std::move(ops)},
                                       {"count", static_cast<int64_t>(exists.component.size())},
                                       {"not", exists.ruled_out}})};
}

}  // namespace gyre
