// Transactions over shards, by two-phase commit with presumed abort. A shard locks its keys when it prepares, and votes
// no rather than wait. One that hears of no decision asks the coordinator, which is the node that the client asked.
//
// Wrong on purpose with `--bug NAME`; tests/fresh.tsv has the options that show it:
//
// aborts-alone: a shard that has voted yes aborts when it hears nothing for a second
// forgets-decision: the coordinator does not write its decision to the journal
// prepares-again: takes a prepare that comes again after the commit for a new one
// presumes-abort-early: answers an inquiry with abort while it still collects votes
// readers-leave-early: a shard that only reads gives back its locks with its vote

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "journal.h"
#include "node.h"
#include "register.h"
#include "txn.h"

namespace {

constexpr int kMostTicks = 5;

struct Running {
  json request;
  json txn;
  std::map<std::string, std::vector<std::size_t>> places;  // Which micro-operations each shard has.
  std::set<std::string> agreed;
  int ticks = 0;
};

struct Prepared {
  json ops;
  int ticks = 0;
};

class Shard {
 public:
  explicit Shard(std::string bug) : bug_(std::move(bug)) {
    ReplayJournal([this](const json& record) { Apply(record); });
    Record("start", nullptr);
    node_.On("txn", [this](const json& request) { Begin(request); });
    node_.On("prepare", [this](const json& message) { Prepare(message.at("body")); });
    node_.On("vote", [this](const json& message) { Count(message.at("src"), message.at("body")); });
    for (const char* type : {"commit", "abort"}) {
      node_.On(type, [this, type](const json& message) { Record(type, message.at("body").at("id")); });
    }
    node_.On("inquire", [this](const json& message) {
      const json& id = message.at("body").at("id");
      if (!running_.contains(id) || bug_ == "presumes-abort-early") Tell(message.at("src"), id);
    });
    node_.Every(Node::Milliseconds(100), [this] { Tick(); });
  }

  void Run() { node_.Run(); }

 private:
  void Record(const std::string& kind, const json& id, const json& ops = nullptr) {
    const json record = json::array({kind, id, ops});
    if (kind != "decide" || bug_ != "forgets-decision") AppendToJournal(record);
    Apply(record);
  }

  void Apply(const json& record) {
    const std::string kind = record.at(0);
    const json& id = record.at(1);
    if (kind == "start") ++epoch_;
    if (kind == "decide") committed_.insert(id);
    if (kind == "prepare") prepared_[id].ops = record.at(2);
    if (kind == "commit" && prepared_.contains(id)) Execute(prepared_[id].ops, values_);
    if (kind == "commit" || kind == "abort") {
      prepared_.erase(id);
      ended_.insert(id);
    }
  }

  static json Execute(json ops, std::map<json, json>& values) {
    for (json& op : ops) {
      json& value = values[op.at(1)];
      if (op.at(0) == "r") {
        op[2] = value;
      } else {
        value = After(op.at(0), value, op.at(2));
      }
    }
    return ops;
  }

  void Begin(const json& request) {
    std::vector<std::string> shards = node_.peers();
    shards.push_back(node_.id());
    std::sort(shards.begin(), shards.end());
    const json id = json::array({node_.id(), epoch_, ++count_});
    Running& running = running_[id];
    running.request = request;
    running.txn = request.at("body").at("txn");
    for (std::size_t place = 0; place < running.txn.size(); ++place) {
      running.places[shards[running.txn[place].at(1).get<std::size_t>() % shards.size()]].push_back(place);
    }
    for (const auto& [shard, places] : running.places) {
      json ops;
      for (const std::size_t place : places) ops.push_back(running.txn[place]);
      node_.Send(shard, {{"type", "prepare"}, {"id", id}, {"ops", ops}});
    }
  }

  bool Locked(const json& op) const {
    for (const auto& [id, prepared] : prepared_) {
      for (const json& held : prepared.ops) {
        if (held.at(1) == op.at(1) && (held.at(0) != "r" || op.at(0) != "r")) return true;
      }
    }
    return false;
  }

  void Prepare(const json& body) {
    const json& id = body.at("id");
    const json& ops = body.at("ops");
    if (prepared_.contains(id) || (ended_.contains(id) && bug_ != "prepares-again")) return;
    const bool agrees = std::none_of(ops.begin(), ops.end(), [this](const json& op) { return Locked(op); });
    const bool reads = std::all_of(ops.begin(), ops.end(), [](const json& op) { return op.at(0) == "r"; });
    json vote = {{"type", "vote"}, {"id", id}, {"yes", agrees}};
    if (agrees) {
      std::map<json, json> scratch;
      for (const json& op : ops) scratch[op.at(1)] = values_[op.at(1)];
      vote["ops"] = Execute(ops, scratch);
      // Readers keep their locks too, since other shards may not have taken theirs yet.
      if (!reads || bug_ != "readers-leave-early") Record("prepare", id, ops);
    }
    node_.Send(id.at(0), vote);
  }

  void Count(const std::string& shard, const json& vote) {
    const json& id = vote.at("id");
    if (!running_.contains(id)) return;
    if (!vote.at("yes").get<bool>()) return End(id, ErrorBody(kConflict, "a key is locked"));
    Running& running = running_[id];
    std::size_t next = 0;
    for (const std::size_t place : running.places[shard]) running.txn[place] = vote.at("ops").at(next++);
    running.agreed.insert(shard);
    if (running.agreed.size() < running.places.size()) return;
    Record("decide", id);
    End(id, {{"type", "txn_ok"}, {"txn", running.txn}});
  }

  void End(const json& id, const json& reply) {
    for (const auto& [shard, places] : running_[id].places) Tell(shard, id);
    node_.Reply(running_[id].request, reply);
    running_.erase(id);
  }

  void Tell(const std::string& shard, const json& id) {
    node_.Send(shard, {{"type", committed_.contains(id) ? "commit" : "abort"}, {"id", id}});
  }

  void Tick() {
    std::vector<json> late;
    for (auto& [id, running] : running_) {
      if (++running.ticks > kMostTicks) late.push_back(id);
    }
    for (const json& id : late) End(id, ErrorBody(14, "a shard did not vote in time"));
    late.clear();
    for (auto& [id, prepared] : prepared_) {
      if (++prepared.ticks % 2 == 0) node_.Send(id.at(0), {{"type", "inquire"}, {"id", id}});
      if (prepared.ticks > 2 * kMostTicks && bug_ == "aborts-alone") late.push_back(id);
    }
    for (const json& id : late) Record("abort", id);
  }

  const std::string bug_;
  Node node_;
  std::map<json, json> values_;
  std::map<json, Running> running_;
  std::map<json, Prepared> prepared_;
  std::set<json> committed_;  // As the coordinator.
  std::set<json> ended_;      // As a shard.
  int epoch_ = 0;
  int count_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv,
      {"aborts-alone", "forgets-decision", "prepares-again", "presumes-abort-early", "readers-leave-early"});
  Shard(bug).Run();
}
