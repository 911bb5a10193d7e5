// Lin-kv by quorum registers (Attiya, Bar-Noy and Dolev): an operation asks a majority for the latest version, and then
// stores that or a later one at a majority. There is no cas, which would need consensus.
//
// Wrong on purpose with `--bug NAME`; tests/fresh.tsv has the options that show it:
//
// counts-answers: counts answers for a majority, not the nodes that gave them
// fails-definitely: says that a write has failed which a minority has stored
// shares-versions: a version is a counter alone, so two writes may get the same
// skips-write-back: a read returns a value that no majority has yet
// stores-blindly: a late store replaces a newer value

#include <iostream>
#include <map>
#include <set>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"
#include "register.h"

namespace {

constexpr int kMostTicks = 8;

struct Copy {
  json version = json::array({0});
  json value;
};

struct Round {
  json request;
  json message;
  Copy latest;
  std::multiset<std::string> answered;
  int ticks = 0;
};

class Replica {
 public:
  explicit Replica(std::string bug) : bug_(std::move(bug)) {
    for (const char* type : {"read", "write"}) {
      node_.On(type, [this](const json& request) {
        Begin(request, {{"type", "query"}, {"key", request.at("body").at("key")}}, {});
      });
    }
    node_.On("query", [this](const json& message) {
      const json& body = message.at("body");
      const Copy& copy = copies_[body.at("key")];
      node_.Send(message.at("src"),
                 {{"type", "state"}, {"round", body.at("round")}, {"version", copy.version}, {"value", copy.value}});
    });
    node_.On("store", [this](const json& message) {
      const json& body = message.at("body");
      Copy& copy = copies_[body.at("key")];
      if (copy.version < body.at("version") || bug_ == "stores-blindly") copy = {body.at("version"), body.at("value")};
      node_.Send(message.at("src"), {{"type", "stored"}, {"round", body.at("round")}});
    });
    for (const char* type : {"state", "stored"}) node_.On(type, [this](const json& message) { Count(message); });
    node_.Every(Node::Milliseconds(100), [this] { Tick(); });
  }

  void Run() { node_.Run(); }

 private:
  void Begin(const json& request, json message, const Copy& latest) {
    message["round"] = ++last_round_;
    Ask(rounds_[last_round_] = {request, message, latest, {}, 0});
  }

  void Ask(const Round& round) {
    if (!round.answered.contains(node_.id())) node_.Send(node_.id(), round.message);
    for (const std::string& peer : node_.peers()) {
      if (!round.answered.contains(peer)) node_.Send(peer, round.message);
    }
  }

  void Count(const json& message) {
    const json& body = message.at("body");
    const std::string from = message.at("src");
    const auto found = rounds_.find(body.at("round").get<int>());
    if (found == rounds_.end()) return;
    Round& round = found->second;
    if (round.answered.contains(from) && bug_ != "counts-answers") return;
    round.answered.insert(from);
    if (body.contains("version") && round.latest.version < body.at("version")) {
      round.latest = {body.at("version"), body.at("value")};
    }
    if (2 * round.answered.size() <= node_.peers().size() + 1) return;
    Finish(round);
    rounds_.erase(found);
  }

  void Finish(const Round& round) {
    const json& body = round.request.at("body");
    const bool writes = body.at("type") == "write";
    Copy copy = round.latest;
    const json reply = ApplyToRegister(body, copy.value);
    if (round.message.at("type") == "store" || (!writes && bug_ == "skips-write-back")) {
      return node_.Reply(round.request, reply);
    }
    if (writes) {
      copy.version = json::array({copy.version.at(0).get<int>() + 1});
      // Two writes may have seen the same version.
      if (bug_ != "shares-versions") copy.version.push_back(json::array({node_.id(), last_round_}));
    }
    Begin(round.request, {{"type", "store"}, {"key", body.at("key")}, {"version", copy.version}, {"value", copy.value}},
          copy);
  }

  void Tick() {
    for (auto& [number, round] : rounds_) {
      if (++round.ticks == kMostTicks) {
        const bool harmless = round.message.at("type") == "query" || bug_ == "fails-definitely";
        std::cerr << "round " << number << " timed out\n";
        node_.Reply(round.request, ErrorBody(harmless ? 11 : 0, "no quorum"));
      } else if (round.ticks > 1) {
        Ask(round);
      }
    }
    std::erase_if(rounds_, [](const auto& entry) { return entry.second.ticks == kMostTicks; });
  }

  const std::string bug_;
  Node node_;
  std::map<json, Copy> copies_;
  std::map<int, Round> rounds_;
  int last_round_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv,
      {"counts-answers", "fails-definitely", "shares-versions", "skips-write-back", "stores-blindly"});
  Replica(bug).Run();
}
