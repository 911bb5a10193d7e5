// A map in one record of the service lin-kv, with one node in front of it. That owner saves changes in batches by cas,
// and answers reads from memory under a lease, which each cas renews. The others pass requests on, and take over when
// the record has stood still for longer than a lease. It is not made for nodes that are killed.
//
// Wrong on purpose with `--bug NAME`:
//
// compares-with-saved: judges a cas by the saved value, not by what its batch has made of it
// falls-back-to-copy: answers a read from its last copy of the record when the owner is silent
// refuses-on-silence: tells the client that a request has failed when the owner is silent
// renews-unchanged: a renewal without changes leaves the version as it is
// trusts-owners-date: compares the date that the owner has put in the record with its own
// watches-owner-only: counts the time for a takeover from the last change of owner, not from the last renewal

#include <chrono>
#include <cstdint>
#include <iostream>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"
#include "register.h"
#include "txn.h"

namespace {

using Clock = std::chrono::steady_clock;

constexpr Node::Milliseconds kLease{700};
constexpr Node::Milliseconds kTakeover{800};  // More than a lease, since clocks drift.

std::int64_t Date() {
  return std::chrono::duration_cast<Node::Milliseconds>(std::chrono::system_clock::now().time_since_epoch()).count();
}

class Front {
 public:
  explicit Front(std::string bug) : bug_(std::move(bug)) {
    std::cerr << "starting\n";
    for (const char* type : {"read", "write", "cas"}) {
      node_.On(type, [this](const json& request) -> json {
        return owns_ ? Serve(request, request.at("body")) : Forward(request.at("body"));
      });
    }
    node_.On("forward", [this](const json& message) -> json {
      if (!seen_.emplace(message.at("src"), message.at("body").at("msg_id")).second) return nullptr;
      if (!owns_) throw RpcError(11, "this node is not the owner");
      return Serve(message, message.at("body").at("op"));
    });
    node_.Every(Node::Milliseconds(250), [this] {
      if (!owns_) return Watch();
      Save();
    });
  }

  void Run() { node_.Run(); }

 private:
  struct Change {
    json request;
    json op;
    json reply;
  };

  json Forward(const json& op) {
    if (record_.is_null() || record_.at("owner") == node_.id()) throw RpcError(11, "no owner is known");
    try {
      return node_.Rpc(record_.at("owner").get<std::string>(), {{"type", "forward"}, {"op", op}}, kLease / 2);
    } catch (const RpcError& error) {
      if (error.code == 0 && op.at("type") == "read" && bug_ == "falls-back-to-copy") return OnSaved(op);
      if (error.code == 0 && bug_ == "refuses-on-silence") throw RpcError(11, "the owner is not available");
      throw;
    }
  }

  // The answer that an operation gets from the record as it was last seen.
  json OnSaved(const json& op) const {
    json value = record_.at("values").value(op.at("key").dump(), json());
    return ApplyToRegister(op, value);
  }

  json Serve(const json& request, const json& op) {
    if (op.at("type") == "read") {
      if (Clock::now() >= lease_end_) throw RpcError(11, "the lease has ended");
      return OnSaved(op);
    }
    changes_.push_back({request, op, nullptr});
    Save();
    return nullptr;
  }

  void Save() {
    if (saving_) return;
    saving_ = true;
    do {
      SaveBatch(std::exchange(changes_, {}));
    } while (owns_ && !changes_.empty());
    for (const Change& change : std::exchange(changes_, {})) node_.Reply(change.request, ErrorBody(11, "deposed"));
    saving_ = false;
  }

  void SaveBatch(std::vector<Change> batch) {
    json values = record_.at("values");
    for (Change& change : batch) {
      const std::string key = change.op.at("key").dump();
      const json& before = bug_ == "compares-with-saved" ? record_.at("values") : values;
      json value = before.value(key, json());
      change.reply = ApplyToRegister(change.op, value);
      if (change.reply.at("type") != "error") values[key] = value;
    }
    const bool counts = bug_ != "renews-unchanged" || values != record_.at("values");
    owns_ = Swap(values, Version(record_) + (counts ? 1 : 0));
    for (const Change& change : batch) node_.Reply(change.request, owns_ ? change.reply : ErrorBody(0, "not sure"));
    if (owns_) return;
    std::cerr << "no longer the owner\n";
    changed_at_ = Clock::now();
  }

  static int Version(const json& record) { return record.is_null() ? 0 : record.at("version").get<int>(); }

  // Whether the record is surely this node's now.
  bool Swap(const json& values, int version) {
    const json next = {{"owner", node_.id()}, {"version", version}, {"date", Date()}, {"values", values}};
    const Clock::time_point asked = Clock::now();
    try {
      if (!CasKey(node_, "lin-kv", "record", record_, next)) return false;
    } catch (const RpcError&) {
      return false;
    }
    record_ = next;
    lease_end_ = asked + kLease;
    return true;
  }

  void Watch() {
    json record;
    try {
      record = ReadKey(node_, "lin-kv", "record");
    } catch (const RpcError&) {
      return;  // The next tick asks again.
    }
    const bool same_owner = !record.is_null() && !record_.is_null() && record.at("owner") == record_.at("owner");
    if (bug_ == "watches-owner-only" ? !same_owner : Version(record) != Version(record_)) changed_at_ = Clock::now();
    record_ = record;
    if (!record.is_null() && !Expired()) return;
    owns_ = Swap(record.is_null() ? json::object() : record.at("values"), Version(record) + 1);
    if (owns_) std::cerr << "owner from version " << Version(record_) << " on\n";
  }

  bool Expired() const {
    if (bug_ == "trusts-owners-date") return Date() - record_.at("date").get<std::int64_t>() > kTakeover.count();
    return Clock::now() - changed_at_ > kTakeover;
  }

  const std::string bug_;
  Node node_;
  json record_;
  bool owns_ = false;
  bool saving_ = false;
  Clock::time_point lease_end_;
  Clock::time_point changed_at_;  // When this node first saw the present version.
  std::vector<Change> changes_;
  std::set<std::pair<json, json>> seen_;  // Senders and numbers of messages, which the network may repeat.
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv,
                                    {"compares-with-saved", "falls-back-to-copy", "refuses-on-silence",
                                     "renews-unchanged", "trusts-owners-date", "watches-owner-only"});
  Front(bug).Run();
}
