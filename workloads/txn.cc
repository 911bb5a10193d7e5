// Transactions over keys: lists that are appended to, and registers that are written. Each is one request whose reply
// has the same micro-operations, with the values of the reads filled in.
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "checkers/transactions/list_append.h"
#include "checkers/transactions/rw_register.h"
#include "checkers/write_order.h"
#include "sim/base/concat.h"
#include "workloads/registry.h"
#include "workloads/rpc_client.h"
#include "workloads/txn_generator.h"

namespace gyre::txn {
namespace {

enum : size_t { kTxn };  // places in the protocol

constexpr char kRead[] = "r";

// The differences between lists and registers.
struct TxnKind {
  const char* write;               // its f
  bool (*is_read)(const Json& value);  // whether a read may find it
  const char* read;                // what a read may find, as the facts of a finding name it
};

bool IsListOrNull(const Json& value) { return value.is_array() || value.is_null(); }
bool IsScalar(const Json& value) { return !value.is_array() && !value.is_object(); }
bool IsAnything(const Json&) { return true; }

constexpr TxnKind kListAppend = {"append", IsListOrNull, "is-list-or-null"};
constexpr TxnKind kRwRegister = {"w", IsScalar, "is-written-or-null"};
// As Maelstrom, which takes any JSON for a register's value.
constexpr TxnKind kAnyRegister = {"w", IsAnything, ""};

struct Misfit {
  const char* kind;
  Json facts;
};

bool IsMicroOp(const Json& op) { return op.is_array() && op.AsArray().size() == 3; }

Json Changed(const char* part, const Json& sent, const Json& came) {
  return Json::ObjectOf({{"what", "changed-part"}, {"part", part}, {"wanted", sent.Dump()}, {"found", came.Dump()}});
}

// What is wrong with `came` as the answer to `sent`, a micro-operation.
std::optional<Misfit> MisfitOf(const TxnKind& kind, const Json& sent, const Json& came) {
  if (!IsMicroOp(came)) return Misfit{"wrong-micro-op", Json::ObjectOf({{"what", "no-micro-op"}})};
  const Json::Array& ours = sent.AsArray();
  const Json::Array& theirs = came.AsArray();
  if (theirs[0] != ours[0]) return Misfit{"wrong-micro-op", Changed("f", ours[0], theirs[0])};
  if (theirs[1] != ours[1]) return Misfit{"changed-key", Changed("key", ours[1], theirs[1])};
  if (ours[0] != Json(kRead) && theirs[2] != ours[2]) {
    return Misfit{"changed-write", Changed("value", ours[2], theirs[2])};
  }
  if (ours[0] == Json(kRead) && !kind.is_read(theirs[2])) {
    return Misfit{"wrong-read", Json::ObjectOf({{"what", "wrong-read"},
                                                {"wanted", Json::ObjectOf({{"what", kind.read}})},
                                                {"found", theirs[2].Dump()}})};
  }
  return std::nullopt;
}

std::optional<Misfit> MisfitIn(const TxnKind& kind, const Json::Array& sent, const Json::Array& came) {
  for (size_t i = 0; i < sent.size() && i < came.size(); ++i) {
    std::optional<Misfit> misfit = MisfitOf(kind, sent[i], came[i]);
    if (!misfit.has_value()) continue;
    misfit->facts = Json::ObjectOf({{"what", "micro-op"},
                                    {"number", i + 1},
                                    {"sent_op", sent[i].Dump()},
                                    {"received_op", came[i].Dump()},
                                    {"misfit", std::move(misfit->facts)}});
    return misfit;
  }
  if (came.size() == sent.size()) return std::nullopt;
  return Misfit{came.size() < sent.size() ? "missing-micro-op" : "extra-micro-op",
                Json::ObjectOf({{"what", "micro-ops"}, {"wanted", sent.size()}, {"found", came.size()}})};
}

template <const TxnKind& kind>
std::optional<ReplyFault> Compare(const RpcShape& shape, const Json& request, const Json& reply) {
  std::optional<Misfit> misfit = MisfitIn(kind, request.Find("txn")->AsArray(), reply.Find("txn")->AsArray());
  if (!misfit.has_value()) return std::nullopt;
  return MakeFault(shape, misfit->kind, std::move(misfit->facts), request, reply, "keep-micro-ops");
}

// The operation's micro-operations, with what the reply has read.
Json Filled(const Json& value, Json reply) {
  Json filled = value;
  Json txn = reply.Take("txn");
  for (size_t i = 0; i < filled.AsArray().size(); ++i) {
    Json::Array& op = filled.AsArray()[i].AsArray();
    if (op[0] == Json(kRead)) op[2] = std::move(txn.AsArray()[i].AsArray()[2]);
  }
  return filled;
}

std::pair<Atom, Json> ReadOf(uint64_t key) {
  Json::Array txn;
  txn.emplace_back(Json::Array{kRead, key, nullptr});
  return {"txn", std::move(txn)};
}

template <const TxnKind& kind>
Workload MakeTxn(const Protocol& protocol, const WorkloadOptions& options) {
  auto table = std::make_shared<RpcClientTable>();
  table->forgives = options.parity_maelstrom;
  table->protocol = &protocol;
  const auto request = [](const Json& value) { return Json::Object{{"txn", value}}; };
  // Long-fork calls its transactions read and write, as in Jepsen.
  table->codecs = {{"txn", kTxn, Repeatable::kOnce, request, Filled, Compare<kind>},
                   {"read", kTxn, Repeatable::kIdempotent, request, Filled, Compare<kind>},
                   {"write", kTxn, Repeatable::kOnce, request, Filled, Compare<kind>}};
  Workload workload;
  workload.name = protocol.workload;
  workload.client.make = [table](const ClientContext& context) { return MakeRpcClient(table, context); };
  workload.client.reusable = true;
  const auto written = std::make_shared<UsedKeys>();
  workload.generator = Transactions("txn", options.txn, kind.write, written);
  if (!options.parity_maelstrom) workload.final_generator = FinalReads("final", written, ReadOf);
  workload.converges = false;
  workload.census = table->census;
  return workload;
}

std::vector<RpcShape> Shapes(const char* sent, const char* came) {
  return {{{"txn", {{"txn", FieldType::kMicroOps, Presence::kRequired, sent}}},
           {"txn_ok", {{"txn", FieldType::kMicroOps, Presence::kRequired, came}}},
           "executes the micro-operations atomically, in order. Return error 30 if the transaction conflicts with "
           "another transaction. A definite error means that nothing was executed."}};
}

const Protocol& TxnListAppendProtocol() {
  static const Protocol* const protocol = new Protocol{
      "txn-list-append",
      "Transactions that read and append to lists. Each transaction must appear to run in isolation.",
      Shapes("`[\"r\", key, null]` reads a list, and `[\"append\", key, element]` appends to it. Elements are unique "
             "per key",
             "the same micro-operations, with each read's result filled in (null if the key does not exist)")};
  return *protocol;
}

const Protocol& TxnRwRegisterProtocol() {
  static const Protocol* const protocol = new Protocol{
      "txn-rw-register",
      "Transactions that read and write registers. Each transaction must appear to run in isolation.",
      Shapes("`[\"r\", key, null]` reads a register, and `[\"w\", key, value]` writes it. Values are unique per key",
             "the same micro-operations, with each read's result filled in (null if the key does not exist)")};
  return *protocol;
}

Workload MakeTxnListAppend(const WorkloadOptions& options) {
  return MakeTxn<kListAppend>(TxnListAppendProtocol(), options);
}

Workload MakeTxnRwRegister(const WorkloadOptions& options) {
  const Protocol& protocol = TxnRwRegisterProtocol();
  return options.parity_maelstrom ? MakeTxn<kAnyRegister>(protocol, options) : MakeTxn<kRwRegister>(protocol, options);
}

const Protocol& LongForkProtocol() {
  static const Protocol* const protocol = new Protocol{
      "long-fork",
      "All readers must see writes to different keys in the same order. A txn-rw-register node can run this workload "
      "unchanged.",
      Shapes("one `[\"w\", key, 1]`, the only write to that key, or `[\"r\", key, null]` for each of three keys",
             "the same micro-operations, with each read's result filled in (null if the key does not exist)")};
  return *protocol;
}

// Writes all keys of a group in a row, and then reads it, while the writes may still be on their way to replicas.
std::pair<Atom, Json> MakeLongForkOp(uint64_t index, const GeneratorContext&, Draw& draw) {
  constexpr uint64_t kKeys = 3, kReads = 6;  // of a group
  const uint64_t first = index / (kKeys + kReads) * kKeys, step = index % (kKeys + kReads);
  Json::Array txn;
  if (step < kKeys) {
    txn.emplace_back(Json::Array{"w", first + step, 1});
    return {"write", std::move(txn)};
  }
  for (uint64_t key = first; key < first + kKeys; ++key) txn.emplace_back(Json::Array{kRead, key, nullptr});
  Shuffle(txn, draw);
  return {"read", std::move(txn)};
}

Workload MakeLongFork(const WorkloadOptions& options) {
  Workload workload = MakeTxn<kRwRegister>(LongForkProtocol(), options);
  workload.generator = Repeat("long-fork", MakeLongForkOp);
  workload.final_generator = nullptr;
  return workload;
}

const RegisteredWorkload kLongFork(
    {.protocol = &LongForkProtocol(),
     .make = MakeLongFork,
     .operations = "rounds of one `write` to each of three new keys, then six `read` of all three keys; each operation "
                   "is a `txn`",
     .check = CheckLongFork,
     .wrong_history = "0:write[['w',0,1]] 1:write[['w',1,1]] 2:r[['r',0,null],['r',1,null]] "
                      "2:ok[['r',0,1],['r',1,null]] 3:r[['r',0,null],['r',1,null]] 3:ok[['r',0,null],['r',1,1]]",
     .form = "[r] [w]",
     .phrases = "read: {*}\n"
                "write: {*}\n"
                "[r]: reads {2} from key {1}\n"
                "[w]: writes {2} to key {1}"});

constexpr char kOptions[] =
    "consistency-models key-count key-dist key-dist-base max-txn-length max-writes-per-key writes-dist";

const RegisteredWorkload kTxnListAppend(
    {.protocol = &TxnListAppendProtocol(),
     .make = MakeTxnListAppend,
     .operations = "`txn` of 1 to 4 micro-operations, half of them `r`, the others `append`; "
                   "one final read of each key",
     .check = CheckListAppend,
     .wrong_history = "0:txn[['append','x',1]] 0:ok[['append','x',1]] 1:txn[['r','x',null]] 1:ok[['r','x',[1,3]]]",
     .form = "[append] [r]",
     .phrases = "txn: {*}\n"
                "[append]: appends {2} to key {1}\n"
                "[r]: reads {2} from key {1}\n"
                "[w]: writes {2} to key {1}",
     .options = kOptions,
     .judge_options = kTransactionOptions,
     .compared = "also-not",
     .judge = JudgeListAppend});
const RegisteredWorkload kTxnRwRegister(
    {.protocol = &TxnRwRegisterProtocol(),
     .make = MakeTxnRwRegister,
     .operations = "`txn` of 1 to 4 micro-operations, half of them `r`, the others `w`; one final read of each key",
     .check = CheckRwRegister,
     .wrong_history = "0:txn[['w','x',1]] 0:ok[['w','x',1]] 1:txn[['r','x',null]] 1:ok[['r','x',7]]",
     .form = "[r] [w]",
     .phrases = "txn: {*}\n"
                "[append]: appends {2} to key {1}\n"
                "[r]: reads {2} from key {1}\n"
                "[w]: writes {2} to key {1}",
     .options = kOptions,
     .judge_options = "consistency-models",
     .compared = "also-not",
     .judge = JudgeTxnRwRegister});

}  // namespace
}  // namespace gyre::txn
