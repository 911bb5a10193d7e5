// Chain replication with reads at every node (CRAQ). The head orders the changes, each node journals them and passes
// them down, and the tail commits them. A node reads a key by itself if its last change is committed, and else asks the
// tail.
//
// Wrong on purpose with `--bug NAME`:
//
// asks-successor: asks the next node for a key that is not committed, and not the tail
// cleans-at-any-commit: takes a key for committed when one of its changes is, though a later one is still on its way
// confirms-repeats: a middle node reports entries that come again as committed, since it has them already
// journals-for-successor: the tail keeps no journal, since it has nobody to pass entries on to
// starts-clean: after a restart takes all keys in its journal for committed

#include <algorithm>
#include <cstddef>
#include <iostream>
#include <map>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "journal.h"
#include "node.h"
#include "register.h"

namespace {

class Link {
 public:
  explicit Link(std::string bug) : bug_(std::move(bug)) {
    ReplayJournal([this](const json& entry) { Apply(entry); });
    if (bug_ == "starts-clean") dirty_.clear();
    std::cerr << "starting with " << log_.size() << " entries\n";
    node_.On("read", [this](const json& request) { return Read(request.at("body")); });
    for (const char* type : {"write", "cas"}) {
      node_.On(type, [this](const json& request) { return Ask(Chain().front(), request.at("body")); });
    }
    node_.On("ask", [this](const json& message) { Serve(message); });
    node_.On("append", [this](const json& message) { Append(message.at("body")); });
    node_.On("commit", [this](const json& message) { Commit(message.at("body").at("count")); });
    node_.Every(Node::Milliseconds(200), [this] { PassDown(); });
  }

  void Run() { node_.Run(); }

 private:
  std::vector<std::string> Chain() const {
    std::vector<std::string> chain = node_.peers();
    chain.push_back(node_.id());
    std::sort(chain.begin(), chain.end());
    return chain;
  }

  std::string Neighbour(int step) const {
    const std::vector<std::string> chain = Chain();
    return *(std::find(chain.begin(), chain.end(), node_.id()) + step);
  }

  bool IsTail() const { return node_.id() == Chain().back(); }

  json Read(const json& operation) {
    const json& key = operation.at("key");
    if (IsTail() || !dirty_.contains(key)) return ApplyToRegister(operation, values_[key]);
    return Ask(bug_ == "asks-successor" ? Neighbour(1) : Chain().back(), operation);
  }

  json Ask(const std::string& dest, const json& operation) {
    const unsigned tag = ++last_tag_;
    const json answer = node_.Rpc(dest, {{"type", "ask"}, {"tag", tag}, {"operation", operation}});
    if (answer.at("tag") != tag) throw RpcError(0, "the answer is for an earlier life of this node");
    return answer.at("reply");
  }

  void Serve(const json& message) {
    const json& operation = message.at("body").at("operation");
    json value = values_[operation.at("key")];
    const json reply = ApplyToRegister(operation, value);
    const json answer = {{"type", "ask_ok"}, {"tag", message.at("body").at("tag")}, {"reply", reply}};
    if (operation.at("type") == "read") return node_.Reply(message, answer);
    Store({{"key", operation.at("key")}, {"value", value}});
    waiting_[log_.size()] = {message, answer};
    PassDown();
  }

  void Store(const json& entry) {
    if (bug_ != "journals-for-successor" || !IsTail()) AppendToJournal(entry);
    Apply(entry);
  }

  void Apply(const json& entry) {
    log_.push_back(entry);
    values_[entry.at("key")] = entry.at("value");
    dirty_[entry.at("key")] = log_.size();
  }

  void Append(const json& body) {
    const std::size_t had = log_.size();
    std::size_t index = body.at("from");
    for (const json& entry : body.at("entries")) {
      if (index++ == log_.size()) Store(entry);
    }
    if (IsTail() || committed_ >= index) return Commit(IsTail() ? log_.size() : committed_);
    if (bug_ == "confirms-repeats" && index <= had) node_.Send(Neighbour(-1), {{"type", "commit"}, {"count", index}});
    PassDown();
  }

  void PassDown() {
    if (IsTail() || committed_ == log_.size()) return;
    json entries = json::array();
    for (std::size_t i = committed_; i < log_.size(); ++i) entries.push_back(log_[i]);
    node_.Send(Neighbour(1), {{"type", "append"}, {"from", committed_}, {"entries", entries}});
  }

  void Commit(std::size_t count) {
    while (committed_ < count) {
      const auto mark = dirty_.find(log_.at(committed_++).at("key"));
      if (mark != dirty_.end() && (mark->second == committed_ || bug_ == "cleans-at-any-commit")) dirty_.erase(mark);
      const auto waiter = waiting_.extract(committed_);
      if (!waiter.empty()) node_.Reply(waiter.mapped().first, waiter.mapped().second);
    }
    if (node_.id() != Chain().front()) node_.Send(Neighbour(-1), {{"type", "commit"}, {"count", committed_}});
  }

  const std::string bug_;
  Node node_;
  unsigned last_tag_ = std::random_device()();
  std::vector<json> log_;
  std::size_t committed_ = 0;
  std::map<json, json> values_;
  std::map<json, std::size_t> dirty_;                     // The length of the log after a key's last change.
  std::map<std::size_t, std::pair<json, json>> waiting_;  // Requests and their answers.
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv,
                                    {"asks-successor", "cleans-at-any-commit", "confirms-repeats",
                                     "journals-for-successor", "starts-clean"});
  Link(bug).Run();
}
