// Deterministic transactions, as in Calvin. In each epoch every node seals and journals a batch of transactions, and
// sends it to the others. A node that has all batches of an epoch runs them in the order of their nodes, and only then
// seals its next one.
//
// Wrong on purpose with `--bug NAME`:
//
// forgets-own-batches: after a restart tells a peer that is behind that its earlier batch was empty
// gives-up-on-peer: takes the batch of a peer that is silent for a second for empty
// reads-ahead: answers a transaction that only reads at once, from its own copy
// runs-as-arrived: runs the batches of an epoch in the order in which they came
// seals-in-memory: journals its batch only when the epoch runs, and so seals another one after a restart
// takes-late-batch: takes a late batch of the epoch before for that of the present one

#include <algorithm>
#include <cstddef>
#include <iostream>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "journal.h"
#include "node.h"
#include "txn.h"

namespace {

class Scheduler {
 public:
  explicit Scheduler(std::string bug) : bug_(std::move(bug)) {
    ReplayJournal([this](const json& record) { Replay(record); });
    std::cerr << "starting in epoch " << Epoch() << "\n";
    node_.On("txn", [this](const json& request) { Submit(request); });
    node_.On("batch", [this](const json& message) { Receive(message.at("src"), message.at("body")); });
    node_.Every(Node::Milliseconds(100), [this] { Tick(); });
  }

  void Run() { node_.Run(); }

 private:
  std::size_t Epoch() const { return history_.size(); }

  void Submit(const json& request) {
    bool writes = false;
    for (const json& step : request.at("body").at("txn")) writes = writes || step.at(0) != "r";
    if (!writes && bug_ == "reads-ahead") return node_.Reply(request, Execute(request.at("body").at("txn")));
    open_.push_back(request);
  }

  json Execute(json txn) {
    for (json& step : txn) {
      json& value = values_[step.at(1)];
      if (step.at(0) == "r") {
        step[2] = value;
      } else {
        value = After(step.at(0), value, step.at(2));
      }
    }
    return {{"type", "txn_ok"}, {"txn", txn}};
  }

  void Tick() {
    if (sealed_.is_null()) {
      if (open_.empty() && arrived_.empty()) return;
      Seal();
    }
    for (const std::string& peer : node_.peers()) {
      if (!Has(peer)) Tell(peer, Epoch(), sealed_, true);
    }
    if (++waited_ == 10) {
      std::cerr << "epoch " << Epoch() << " is late\n";
      for (const std::string& peer : node_.peers()) {
        if (bug_ == "gives-up-on-peer" && !Has(peer)) arrived_.emplace_back(peer, json::array());
      }
    }
    RunEpoch();
  }

  void Seal() {
    answering_ = std::exchange(open_, {});
    sealed_ = json::array();
    for (const json& request : answering_) sealed_.push_back(request.at("body").at("txn"));
    if (bug_ != "seals-in-memory") AppendToJournal({{"sealed", sealed_}});
    for (const std::string& peer : node_.peers()) {
      if (Has(peer)) Tell(peer, Epoch(), sealed_, false);
    }
  }

  bool Has(const std::string& peer) const {
    for (const auto& batch : arrived_) {
      if (batch.first == peer) return true;
    }
    return false;
  }

  void Tell(const std::string& peer, std::size_t epoch, const json& txns, bool asks) {
    node_.Send(peer, {{"type", "batch"}, {"epoch", epoch}, {"txns", txns}, {"asks", asks}});
  }

  void Receive(const std::string& peer, const json& body) {
    const std::size_t epoch = body.at("epoch");
    if (epoch > Epoch()) {
      if (sealed_.is_null()) Seal();
      return;
    }
    const json own = epoch < Epoch() ? history_[epoch] : sealed_;
    if (body.at("asks") == true && !own.is_null()) Tell(peer, epoch, own, false);
    const bool old = bug_ == "takes-late-batch" ? epoch + 1 < Epoch() : epoch < Epoch();
    if (old || Has(peer)) return;
    arrived_.emplace_back(peer, body.at("txns"));
    RunEpoch();
  }

  void RunEpoch() {
    if (sealed_.is_null() || arrived_.size() < node_.peers().size()) return;
    auto batches = std::exchange(arrived_, {});
    batches.emplace_back(node_.id(), sealed_);
    if (bug_ != "runs-as-arrived") std::sort(batches.begin(), batches.end());
    AppendToJournal({{"own", sealed_}, {"batches", batches}});
    for (const auto& [origin, txns] : batches) {
      for (std::size_t i = 0; i < txns.size(); ++i) {
        const json reply = Execute(txns.at(i));
        if (origin == node_.id() && i < answering_.size()) node_.Reply(answering_[i], reply);
      }
    }
    history_.push_back(std::exchange(sealed_, nullptr));
    answering_.clear();
    waited_ = 0;
  }

  void Replay(const json& record) {
    sealed_ = record.value("sealed", json());
    if (!sealed_.is_null()) return;
    for (const json& batch : record.at("batches")) {
      for (const json& txn : batch.at(1)) Execute(txn);
    }
    history_.push_back(bug_ == "forgets-own-batches" ? json::array() : record.at("own"));
  }

  const std::string bug_;
  Node node_;
  std::map<json, json> values_;
  std::vector<json> history_;  // This node's batches of the epochs that have run.
  std::vector<json> open_;
  std::vector<json> answering_;  // The requests of the sealed batch; a restart forgets them.
  json sealed_;
  std::vector<std::pair<std::string, json>> arrived_;
  int waited_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv,
                                    {"forgets-own-batches", "gives-up-on-peer", "reads-ahead", "runs-as-arrived",
                                     "seals-in-memory", "takes-late-batch"});
  Scheduler(bug).Run();
}
