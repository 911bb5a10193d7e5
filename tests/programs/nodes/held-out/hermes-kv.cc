// Registers by invalidation, after Hermes. Any node stamps a write and has all others invalidate the key with it; when
// all have acknowledged, it validates the key everywhere. Valid keys are read locally. A reader that finds a key
// invalid for long replays the write. Values are in a journal. There is no cas, and no write while a node is away.
//
// Wrong on purpose with `--bug NAME`:
//
// counts-acknowledgements: counts acknowledgements and not nodes, so that one that answers twice stands for another
// ignores-writer: compares stamps by their version alone, so that each of two concurrent writes wins somewhere
// journals-when-valid: a follower journals a write when it is validated, not before it acknowledges it
// restamps-replay: replays a write under a new stamp, with which it may overtake a later one
// validates-any: a validation makes the key valid also if a later write has invalidated it

#include <cstddef>
#include <iostream>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "journal.h"
#include "node.h"

namespace {

constexpr Node::Milliseconds kTick(10);
constexpr int kTicksUntilRepeat = 10;
constexpr int kTicksUntilReplay = 12;
constexpr int kAttempts = 5;

class Replica {
 public:
  explicit Replica(std::string bug) : bug_(std::move(bug)) {
    ReplayJournal([this](const json& write) { entries_[write.at("key")] = {write, false}; });
    std::cerr << "starting with " << entries_.size() << " keys\n";
    node_.On("cas", [](const json&) -> json { throw RpcError(10, "only reads and writes"); });
    node_.On("write", [this](const json& request) -> json {
      Spread(Begin(request.at("body").at("key"), request.at("body").at("value")));
      return {{"type", "write_ok"}};
    });
    node_.On("read", [this](const json& request) -> json {
      return {{"type", "read_ok"}, {"value", Read(request.at("body").at("key"))}};
    });
    node_.On("invalidate", [this](const json& message) -> json {
      const json& write = message.at("body").at("write");
      if (IsNewer(write)) {
        if (bug_ != "journals-when-valid") AppendToJournal(write);
        entries_[write.at("key")] = {write, false};
      }
      return {{"type", "invalidate_ok"}, {"write", write}};
    });
    node_.On("validate", [this](const json& message) { Validate(message.at("body").at("write")); });
  }

  void Run() { node_.Run(); }

 private:
  struct Entry {
    json write;  // Key, value, version and writer.
    bool valid = false;
  };

  struct Round {
    std::set<std::string> nodes;
    std::size_t answers = 0;
  };

  bool IsNewer(const json& write) const {
    const auto entry = entries_.find(write.at("key"));
    if (entry == entries_.end()) return true;
    const json& known = entry->second.write;
    if (write.at("version") != known.at("version")) return write.at("version") > known.at("version");
    return bug_ != "ignores-writer" && write.at("writer") > known.at("writer");
  }

  json Begin(const json& key, const json& value) {
    const int version = entries_.contains(key) ? entries_.at(key).write.at("version").get<int>() + 1 : 1;
    json write = {{"key", key}, {"value", value}, {"version", version}, {"writer", node_.id()}};
    AppendToJournal(write);
    entries_[key] = {write, false};
    return write;
  }

  // Returns when every node has this write or a later one.
  void Spread(const json& write) {
    const auto round = std::make_shared<Round>();
    for (int tick = 0; !IsComplete(*round); ++tick) {
      if (tick == kAttempts * kTicksUntilRepeat) throw RpcError(0, "not all nodes answer");
      if (tick % kTicksUntilRepeat == 0) Invalidate(write, round);
      node_.Sleep(kTick);
    }
    Validate(write);
    for (const std::string& peer : node_.peers()) node_.Send(peer, {{"type", "validate"}, {"write", write}});
  }

  bool IsComplete(const Round& round) const {
    return (bug_ == "counts-acknowledgements" ? round.answers : round.nodes.size()) >= node_.peers().size();
  }

  void Invalidate(const json& write, const std::shared_ptr<Round>& round) {
    for (const std::string& peer : node_.peers()) {
      node_.Call(peer, {{"type", "invalidate"}, {"write", write}}, [round, peer, write](const json& answer) {
        if (answer.value("write", json()) != write) return;  // It is for an earlier life of this node.
        round->nodes.insert(peer);
        ++round->answers;
      });
    }
  }

  void Validate(const json& write) {
    const auto found = entries_.find(write.at("key"));
    if (found == entries_.end() || found->second.valid) return;
    Entry& entry = found->second;
    if (entry.write != write && bug_ != "validates-any") return;
    if (bug_ == "journals-when-valid") AppendToJournal(entry.write);
    entry.valid = true;
  }

  json Read(const json& key) {
    if (!entries_.contains(key)) throw RpcError(20, "no such key");
    const Entry& entry = entries_.at(key);
    for (int tick = 1; !entry.valid; ++tick) {
      if (tick % kTicksUntilReplay != 0) {
        node_.Sleep(kTick);
        continue;
      }
      std::cerr << "replaying the last write of key " << key << "\n";
      const json write = entry.write;
      Spread(bug_ == "restamps-replay" ? Begin(key, write.at("value")) : write);
    }
    return entry.write.at("value");
  }

  const std::string bug_;
  Node node_;
  std::map<json, Entry> entries_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(
      argc, argv,
      {"counts-acknowledgements", "ignores-writer", "journals-when-valid", "restamps-replay", "validates-any"});
  Replica(bug).Run();
}
