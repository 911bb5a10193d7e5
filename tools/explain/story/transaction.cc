// Transactions that are wrong by themselves, or beside another one: reads of what was aborted, not yet whole, never
// written or not what the same transaction had written; and updates that did not know of each other.
#include <algorithm>
#include <vector>

#include "sim/base/concat.h"
#include "tools/explain/story/phrases.h"
#include "tools/explain/story/tellers.h"

namespace gyre {
namespace {

// ["r", 3, 7]
struct TxnStep {
  std::string f;
  const Json* key = nullptr;
  const Json* value = nullptr;

  bool is_read() const { return f == "r"; }
};

// Those of a transaction; none if it is no such one.
std::vector<TxnStep> MicroOpsOf(const Operation& operation) {
  std::vector<TxnStep> all;
  if (!operation.value->is_array()) return all;
  for (const Json& each : operation.value->AsArray()) {
    const bool fits = each.is_array() && each.AsArray().size() == 3 && each.AsArray()[0].is_string();
    if (!fits) return {};
    const Json::Array& parts = each.AsArray();
    all.push_back({parts[0].AsString(), &parts[1], &parts[2]});
  }
  return all;
}

std::string ValueOf(const Json& value) { return value.is_null() ? "nothing" : Brief(value); }

// "read 7", "appended 4"
std::string Did(const TxnStep& op) {
  return Concat(op.is_read() ? "read " : op.f == "append" ? "appended " : "wrote ", ValueOf(*op.value));
}

// All that the transaction did to the key from its read before on: "wrote 7 to key 3 and then read 5".
MarkedText DidItself(const std::vector<TxnStep>& ops, size_t read) {
  std::vector<size_t> same = {read};
  for (size_t i = read; i-- > 0;) {
    if (!(*ops[i].key == *ops[read].key)) continue;
    same.insert(same.begin(), i);
    if (ops[i].is_read()) break;
  }
  MarkedText text;
  for (const size_t i : same) {
    const bool is_first = i == same.front();
    text += Marked(is_first ? "" : i == read ? " and then " : ", ");
    text += i == read ? MarkWrong(Did(ops[i])) : Marked(Did(ops[i]));
    if (is_first) text += Marked(ops[i].is_read() ? " from" : " to", " key ", Brief(*ops[i].key));
  }
  return text;
}

bool TellRead(const Anomaly& anomaly, const Evidence& evidence, Story* story) {
  const Json* place = anomaly.witness.Find("mop-index");
  if (place == nullptr || !place->is_int() || !NamesOperation(evidence, anomaly.witness, "op")) return false;
  const Operation reader = OperationIn(evidence, anomaly.witness, "op");
  const std::vector<TxnStep> ops = MicroOpsOf(reader);
  const size_t at = static_cast<size_t>(place->AsInt());
  if (at >= ops.size() || !ops[at].is_read()) return false;
  const Json* element = anomaly.witness.Find("element");  // of the list that was read
  const std::string what = ValueOf(element == nullptr ? *ops[at].value : *element);
  const std::string read = Concat(reader.Who(), " read ", what, " from key ", Brief(*ops[at].key));
  const bool has_writer = NamesOperation(evidence, anomaly.witness, "writer");
  const Operation writer = has_writer ? OperationIn(evidence, anomaly.witness, "writer") : reader;
  if (anomaly.kind == "G1a" && has_writer) {
    story->headline = Marked(read, ", which ", writer.Who(), " had written in a transaction that was ",
                             MarkWrong("aborted"), ".");
  } else if (anomaly.kind == "G1b" && has_writer) {
    story->headline =
        Marked(read, " ", MarkWrong("before"), " ", writer.Who(), " had finished its writes to that key.");
  } else if (anomaly.kind == "unwritten-read") {
    story->headline = Marked(read, ", but ", MarkWrong("no transaction wrote"), " that value.");
  } else if (anomaly.kind == "internal" && at > 0) {
    story->headline = Marked("In one transaction, ", reader.Who(), " ", DidItself(ops, at), ".");
  } else {
    return false;
  }
  story->subject = Concat("key ", Brief(*ops[at].key));
  if (has_writer) {
    story->moments.push_back(MomentOf(evidence, writer));
    story->operations.push_back(writer.invoke);
  }
  story->moments.push_back(MomentOf(evidence, reader, true));
  story->operations.push_back(reader.invoke);
  return true;
}

// The first write of a transaction to the key; nullptr: there is none.
const Json* WrittenTo(const Json& key, const std::vector<TxnStep>& ops) {
  for (const TxnStep& op : ops) {
    if (!op.is_read() && *op.key == key) return op.value;
  }
  return nullptr;
}

bool TellLostUpdate(const Anomaly& anomaly, const Evidence& evidence, Story* story) {
  const Json* key = anomaly.witness.Find("key");
  const Json* all = anomaly.witness.Find("ops");
  if (anomaly.kind != "lost-update" || key == nullptr || all == nullptr || !all->is_array()) return false;
  std::vector<Operation> operations;
  std::string wrote;
  const Json* read = nullptr;
  for (const Json& positions : all->AsArray()) {
    const Json holder = Json::ObjectOf({{"op", positions}});
    if (!NamesOperation(evidence, holder, "op")) return false;
    const Operation operation = OperationIn(evidence, holder, "op");
    const std::vector<TxnStep> ops = MicroOpsOf(operation);
    const Json* written = WrittenTo(*key, ops);
    if (written == nullptr) return false;
    for (const TxnStep& op : ops) {
      if (read == nullptr && op.is_read() && *op.key == *key) read = op.value;
    }
    if (operations.size() == 2) break;  // two of them show it
    wrote += Concat(operations.empty() ? "" : " and ", Brief(*written));
    operations.push_back(operation);
  }
  if (operations.size() < 2 || read == nullptr) return false;
  story->headline =
      Marked(operations[0].Who(), " and ", operations[1].Who(), " both read ", ValueOf(*read), " from key ",
             Brief(*key), " and then wrote to it: ", wrote, ". One ", MarkWrong("update was lost"), ".");
  story->subject = Concat("key ", Brief(*key));
  for (const Operation& operation : operations) {
    story->moments.push_back(
        MomentOf(evidence, operation, operation.to == std::max(operations[0].to, operations[1].to)));
    story->operations.push_back(operation.invoke);
  }
  return true;
}

}  // namespace

bool TellTransaction(const Anomaly& anomaly, const Evidence& evidence, Story* story) {
  return TellRead(anomaly, evidence, story) || TellLostUpdate(anomaly, evidence, story);
}

}  // namespace gyre
