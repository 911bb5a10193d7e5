// Bank: transfers between accounts must preserve the total, and no read may see a partial transfer.
#include "checkers/bank.h"

#include <memory>
#include <utility>

#include "workloads/registry.h"
#include "workloads/rpc_client.h"

namespace gyre::bank {
namespace {

enum : size_t { kTransfer, kRead };  // indices into Protocol::rpcs

// The protocol description repeats these numbers. Few accounts cause conflicts, and large amounts drain accounts.
constexpr uint64_t kAccounts = 5;
constexpr int64_t kTotal = 100;
constexpr int64_t kMostAmount = 10;

std::pair<Atom, Json> MakeOp(uint64_t, const GeneratorContext&, Draw& draw) {
  if (draw.Below(2) == 0) return {"read", Json()};
  const uint64_t from = draw.Below(kAccounts);
  const uint64_t to = (from + 1 + draw.Below(kAccounts - 1)) % kAccounts;
  return {"transfer", Json::ObjectOf({{"from", from}, {"to", to}, {"amount", draw.Between(1, kMostAmount)}})};
}

std::pair<Atom, Json> MakeReadOp(uint64_t, const GeneratorContext&, Draw&) { return {"read", Json()}; }

const Protocol& BankProtocol() {
  static const Protocol* const protocol = new Protocol{
      "bank",
      "Five accounts, 0 to 4, each with an initial balance of 20. The balances must always sum to 100, and no balance "
      "may be negative.",
      {{{"transfer",
         {{"from", FieldType::kInteger, Presence::kRequired, "the source account"},
          {"to", FieldType::kInteger, Presence::kRequired, "the destination account"},
          {"amount", FieldType::kInteger, Presence::kRequired, "from 1 to 10"}}},
        {"transfer_ok", {}},
        "moves money between two accounts. Return error 22 for insufficient funds, or error 30 if the transfer "
        "conflicts with another transaction."},
       {{"read", {}},
        {"read_ok", {{"balances", FieldType::kArray, Presence::kRequired, "five integers, indexed by account"}}},
        "requests a consistent snapshot of all balances."}}};
  return *protocol;
}

Workload MakeBank(const WorkloadOptions& options) {
  auto table = std::make_shared<RpcClientTable>();
  table->forgives = options.parity_maelstrom;
  table->protocol = &BankProtocol();
  table->codecs = {{"transfer", kTransfer, Repeatable::kOnce, [](const Json& value) { return value.AsObject(); },
                    // NOLINTNEXTLINE(performance-unnecessary-value-param): OpCodec has this signature
                    [](const Json& value, Json) { return value; }},
                   {"read", kRead, Repeatable::kIdempotent, [](const Json&) { return Json::Object(); },
                    [](const Json&, Json reply) { return reply.Take("balances"); }}};
  Workload workload;
  workload.name = "bank";
  workload.client.make = [table](const ClientContext& context) { return MakeRpcClient(table, context); };
  workload.generator = Repeat("bank", MakeOp);
  workload.final_generator = EachThread("final", Repeat("final", MakeReadOp, 1, true));
  workload.converges = false;
  workload.census = table->census;
  return workload;
}

Verdict Check(const History& history, const CheckOptions&) { return CheckBank(history, {.total = kTotal}); }

absl::StatusOr<Verdict> JudgeBank(const Judge&, const History& history, const CheckOptions& options, const Json& opts) {
  BankOptions bank;
  if (!options.nodes.empty()) bank.total = kTotal;  // a stored run
  if (const Json* total = FindMember(opts, "total-amount")) {
    if (!total->is_int()) return WrongMember("total-amount", "an integer", *total);
    bank.total = total->AsInt();
  }
  if (absl::Status status = ReadFlag(opts, "negative-balances?", &bank.negative_balances); !status.ok()) return status;
  return CheckBank(history, bank);
}

const RegisteredWorkload kRegistered({.protocol = &BankProtocol(),
                                      .make = MakeBank,
                                      .operations = "a mix of `transfer` of 1 to 10 between five accounts and `read` "
                                                    "of all balances; one final `read` per thread",
                                      .check = Check,
                                      .wrong_history = "0:r 0:ok[50,50] 1:transfer{'from':0,'to':1,'amount':3} 0:r "
                                                       "0:ok[47,50] 1:ok",
                                      .form = "read transfer",
                                      .phrases = "read: reads {}\n"
                                                 "transfer: transfers {}",
                                      .judge_options = "negative-balances? total-amount",
                                      .compared = "read-count error-count",
                                      .judge = JudgeBank});

}  // namespace
}  // namespace gyre::bank
