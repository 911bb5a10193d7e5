// Lin-kv by a primary and its backups. A view in the service lin-kv names the primary and the nodes that are in sync.
// The primary answers when all of those have its state; one of them takes over when it falls silent. All is in memory.
//
// Wrong on purpose with `--bug NAME`:
//
// ignores-lost-claim: leads although another node has changed the view first
// keeps-answers: a deposed primary keeps its waiting answers, and sends them when it leads again
// promotes-any: a node takes over although the view no longer has it in sync
// reads-at-once: the primary answers a read without waiting for its backups
// refuses-when-deposed: a deposed primary says that its waiting requests have failed, though a backup may have them
// shrinks-in-memory: stops waiting for a silent backup, but changes the view only when one joins

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <iostream>
#include <map>
#include <set>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"
#include "register.h"
#include "txn.h"

namespace {

using Clock = std::chrono::steady_clock;
constexpr Node::Milliseconds kSilence{400};

class Replica {
 public:
  explicit Replica(std::string bug) : bug_(std::move(bug)) {
    std::cerr << "starting\n";
    for (const char* type : {"read", "write", "cas"}) {
      node_.On(type, [this](const json& request) { Route(request); });
    }
    node_.On("forward", [this](const json& message) {
      const json& request = message.at("body").at("request");
      if (leads_ && forwarded_.insert(request.dump()).second) Execute(request);
    });
    node_.On("answer", [this](const json& message) { Answer(message.at("body")); });
    node_.On("state", [this](const json& message) { Follow(message.at("src"), message.at("body")); });
    node_.On("stored", [this](const json& message) {
      if (!leads_ || message.at("body").at("epoch") != epoch_) return;
      const std::string peer = message.at("src");
      heard_[peer] = Clock::now();
      stored_[peer] = std::max(stored_[peer], message.at("body").at("number").get<std::int64_t>());
      Release();
    });
    node_.Every(Node::Milliseconds(80), [this] { Ship(); });
    node_.Every(Node::Milliseconds(100), [this] {
      try {
        Watch();
      } catch (const RpcError& error) {
        std::cerr << "cannot reach the view: " << error.what() << "\n";
      }
    });
  }

  void Run() { node_.Run(); }

 private:
  void Route(const json& request) {
    if (primary_.empty()) throw RpcError(11, "no primary is known");
    open_.insert(request.dump());
    if (leads_) return Execute(request);
    node_.Send(primary_, {{"type", "forward"}, {"request", request}});
  }

  void Execute(const json& request) {
    const json& body = request.at("body");
    const json reply = ApplyToRegister(body, values_[body.at("key").dump()]);
    json answer = {{"type", "answer"}, {"request", request}, {"reply", reply}};
    if (bug_ == "reads-at-once" && body.at("type") == "read") return Answer(answer);
    waiting_.emplace_back(++number_, std::move(answer));
    Ship();
    Release();
  }

  void Answer(const json& answer) {
    const json& request = answer.at("request");
    if (request.at("dest") != node_.id()) return node_.Send(request.at("dest"), answer);
    if (open_.erase(request.dump()) > 0) node_.Reply(request, answer.at("reply"));
  }

  void Ship() {
    if (!leads_) return;
    for (const std::string& peer : node_.peers()) {
      node_.Send(peer, {{"type", "state"}, {"epoch", epoch_}, {"number", number_}, {"values", values_}});
    }
  }

  void Release() {
    while (!waiting_.empty()) {
      const std::int64_t number = waiting_.front().first;
      for (const std::string& member : in_sync_) {
        if (member != node_.id() && stored_[member] < number) return;
      }
      released_ = number;
      Answer(waiting_.front().second);
      waiting_.pop_front();
    }
  }

  void Follow(const std::string& sender, const json& state) {
    const std::pair<std::int64_t, std::int64_t> place(state.at("epoch"), state.at("number"));
    if (place.first < epoch_) return;
    StepDown();
    if (primary_ != sender) std::cerr << "following " << sender << " in epoch " << place.first << "\n";
    primary_ = sender;
    heard_[sender] = Clock::now();
    if (place > std::pair(epoch_, number_)) {
      epoch_ = place.first;
      number_ = place.second;
      values_ = state.at("values");
    }
    node_.Send(sender, {{"type", "stored"}, {"epoch", epoch_}, {"number", number_}});
  }

  void StepDown() {
    if (!leads_) return;
    std::cerr << "no longer primary\n";
    leads_ = false;
    primary_.clear();
    if (bug_ == "refuses-when-deposed") {
      for (auto& [number, answer] : waiting_) {
        answer["reply"] = ErrorBody(11, "this node is not the primary");
        Answer(answer);
      }
    }
    if (bug_ != "keeps-answers") waiting_.clear();
  }

  void Watch() {
    const json view = ReadKey(node_, "lin-kv", "view");
    if (view.is_null()) {
      if (node_.id() == FirstNode(node_)) Claim(view, 1);
      return;
    }
    const std::string primary = view.at("primary");
    const std::int64_t epoch = view.at("epoch");
    if (primary == node_.id()) {
      if (epoch > epoch_) Lead(epoch);
      if (leads_) Regroup(view);
      return;
    }
    if (epoch > epoch_) StepDown();
    const bool member = view.at("members").get<std::set<std::string>>().contains(node_.id());
    const bool silent = Clock::now() - heard_.try_emplace(primary, Clock::now()).first->second > kSilence;
    if (silent && (member || bug_ == "promotes-any")) Claim(view, epoch + 1);
  }

  void Claim(const json& view, std::int64_t epoch) {
    const json next = {{"epoch", epoch}, {"primary", node_.id()}, {"members", json::array({node_.id()})}, {"edit", 0}};
    const bool won = CasKey(node_, "lin-kv", "view", view, next);
    if ((won || bug_ == "ignores-lost-claim") && epoch > epoch_) Lead(epoch);
  }

  void Lead(std::int64_t epoch) {
    std::cerr << "primary in epoch " << epoch << "\n";
    leads_ = true;
    primary_ = node_.id();
    epoch_ = epoch;
    released_ = ++number_;
    in_sync_ = {node_.id()};
    stored_.clear();
    Ship();
  }

  // A backup is waited for from before it enters the view until after it has left it: in between it may take over.
  void Regroup(const json& view) {
    std::set<std::string> wanted = {node_.id()};
    for (const std::string& peer : node_.peers()) {
      if (stored_[peer] >= released_ && Clock::now() - heard_[peer] < kSilence) wanted.insert(peer);
    }
    if (wanted == in_sync_ && view.at("members") == json(wanted)) return;
    const bool shrinks = std::ranges::includes(in_sync_, wanted);
    in_sync_.insert(wanted.begin(), wanted.end());
    json next = view;
    next["members"] = wanted;
    next["edit"] = view.at("edit").get<int>() + 1;
    const bool skips = shrinks && bug_ == "shrinks-in-memory";
    if ((!skips && !CasKey(node_, "lin-kv", "view", view, next)) || !leads_) return;
    if (in_sync_ != wanted || !shrinks) std::cerr << "in sync: " << json(wanted) << "\n";
    in_sync_ = wanted;
    Release();
  }

  const std::string bug_;
  Node node_;
  json values_ = json::object();
  std::string primary_;
  bool leads_ = false;
  std::int64_t epoch_ = 0;
  std::int64_t number_ = 0;    // Of the last operation in values_.
  std::int64_t released_ = 0;  // A backup that has this number has all that was answered.
  std::set<std::string> in_sync_;
  std::set<std::string> open_;       // Requests of this node's clients, so that each is answered once.
  std::set<std::string> forwarded_;  // Requests of other nodes, since the network may repeat them.
  std::map<std::string, std::int64_t> stored_;
  std::map<std::string, Clock::time_point> heard_;
  std::deque<std::pair<std::int64_t, json>> waiting_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv,
                                    {"ignores-lost-claim", "keeps-answers", "promotes-any", "reads-at-once",
                                     "refuses-when-deposed", "shrinks-in-memory"});
  Replica(bug).Run();
}
