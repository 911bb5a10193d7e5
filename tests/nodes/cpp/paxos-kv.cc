// Lin-kv by CASPaxos: no leader and no log, but both phases of Paxos for each operation, on the value of its key.
//
// Wrong on purpose with `--bug NAME`; tests/fresh.tsv has the options that show it:
//
// breaks-promise: compares an accept with what it has accepted, not with what it has promised
// proposes-again: repeats a change that was rejected by one node and accepted by another
// takes-last-value: goes on with the value of the last promise, not that of the highest ballot

#include <algorithm>
#include <cstddef>
#include <iostream>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"
#include "register.h"

namespace {

constexpr int kMostAttempts = 3;

struct Slot {
  json promised = json::array({0, ""});
  json accepted = json::array({0, ""});
  json value;
};

struct Proposal {
  json request;
  json ballot;
  json highest;
  json value;
  json reply;  // Null in the first phase.
  std::size_t votes = 0;
  int attempt = 0;
  bool over = false;
};

class Paxos {
 public:
  explicit Paxos(std::string bug) : bug_(std::move(bug)) {
    for (const char* type : {"read", "write", "cas"}) {
      node_.On(type, [this](const json& request) { Propose(request, 1); });
    }
    for (const char* type : {"prepare", "accept"}) {
      node_.On(type, [this](const json& message) { return Vote(message.at("body")); });
    }
  }

  void Run() { node_.Run(); }

 private:
  json Vote(const json& body) {
    Slot& slot = slots_[body.at("key")];
    const json& ballot = body.at("ballot");
    const bool prepares = body.at("type") == "prepare";
    counter_ = std::max(counter_, ballot.at(0).get<int>());
    const json& least = !prepares && bug_ == "breaks-promise" ? slot.accepted : slot.promised;
    if (ballot < least) return {{"type", "rejected"}, {"promised", slot.promised}};
    if (slot.promised < ballot) slot.promised = ballot;
    if (prepares) return {{"type", "promise"}, {"accepted", slot.accepted}, {"value", slot.value}};
    slot.accepted = ballot;
    slot.value = body.at("value");
    return {{"type", "accepted"}};
  }

  void Propose(const json& request, int attempt) {
    const auto proposal = std::make_shared<Proposal>();
    proposal->request = request;
    proposal->attempt = attempt;
    proposal->ballot = json::array({++counter_, node_.id()});
    Ask(proposal, {{"type", "prepare"}});
  }

  void Ask(const std::shared_ptr<Proposal>& proposal, json body) {
    body["key"] = proposal->request.at("body").at("key");
    body["ballot"] = proposal->ballot;
    proposal->votes = 0;
    const auto count = [this, proposal, first = proposal->reply.is_null()](const json& vote) {
      if (!proposal->over && first == proposal->reply.is_null()) Count(proposal, vote);
    };
    for (const std::string& peer : node_.peers()) node_.Call(peer, body, count);
    count(Vote(body));
  }

  void Count(const std::shared_ptr<Proposal>& proposal, const json& vote) {
    if (vote.at("type") == "rejected") return Retreat(*proposal, vote);
    if (vote.at("type") == "promise") {
      const bool later =
          bug_ == "takes-last-value" ? !vote.at("value").is_null() : proposal->highest < vote.at("accepted");
      if (later) {
        proposal->highest = vote.at("accepted");
        proposal->value = vote.at("value");
      }
    }
    if (2 * ++proposal->votes <= node_.peers().size() + 1) return;
    if (proposal->reply.is_null()) {
      // Even what changes nothing needs the second phase: the value that it saw may not be chosen yet.
      proposal->reply = ApplyToRegister(proposal->request.at("body"), proposal->value);
      return Ask(proposal, {{"type", "accept"}, {"value", proposal->value}});
    }
    proposal->over = true;
    node_.Reply(proposal->request, proposal->reply);
  }

  void Retreat(Proposal& proposal, const json& vote) {
    proposal.over = true;
    counter_ = std::max(counter_, vote.at("promised").at(0).get<int>());
    std::cerr << "ballot " + proposal.ballot.dump() + " was preempted\n";
    // Another proposer may carry on with a value that a single node has accepted.
    const bool harmless = proposal.reply.is_null() || proposal.request.at("body").at("type") == "read";
    if (proposal.attempt < kMostAttempts && (harmless || bug_ == "proposes-again")) {
      return Propose(proposal.request, proposal.attempt + 1);
    }
    node_.Reply(proposal.request, ErrorBody(harmless ? 11 : 13, "preempted"));
  }

  const std::string bug_;
  Node node_;
  std::map<json, Slot> slots_;
  int counter_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv, {"breaks-promise", "proposes-again", "takes-last-value"});
  Paxos(bug).Run();
}
