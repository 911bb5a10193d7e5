// Transactions on snapshots. The first node keeps the last versions of each key in memory. Any node runs a transaction:
// it reads key by key as of one time, and has its writes committed if nothing that it read has changed, or tries again.
//
// Wrong on purpose with `--bug NAME`:
//
// checks-writes-only: a commit looks for changes only in the keys that it writes
// judges-again: a repeated commit is judged anew, and conflicts with itself
// keeps-reads: a second attempt uses what the first one has read
// retries-on-silence: runs a transaction again when its commit got no answer
// shares-begin: a transaction joins a request for a snapshot that is already on its way
// takes-oldest: reads the oldest version that is left when that of the snapshot was pruned

#include <cstddef>
#include <cstdint>
#include <iostream>
#include <iterator>
#include <map>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"
#include "txn.h"

namespace {

constexpr std::size_t kVersions = 2;

class Database {
 public:
  explicit Database(std::string bug) : bug_(std::move(bug)) {
    std::cerr << "starting\n";
    node_.On("ask", [this](const json& message) -> json {
      return {{"type", "ask_ok"}, {"result", Serve(message.at("body"))}};
    });
    ServeTxns(node_, [this](const json& txn) { return Transact(txn); });
  }

  void Run() { node_.Run(); }

 private:
  json Transact(const json& txn) {
    json reads = json::object();
    for (int attempt = 0; attempt < 3; ++attempt) {
      if (bug_ != "keeps-reads") reads.clear();
      const std::int64_t time = Begin();
      json done = txn;
      json writes = json::object();
      for (json& step : done) {
        const std::string key = step.at(1).dump();
        if (!reads.contains(key)) reads[key] = Ask({{"do", "get"}, {"key", key}, {"time", time}});
        const json value = writes.contains(key) ? writes.at(key) : reads.at(key);
        if (step.at(0) == "r") {
          step.at(2) = value;
        } else {
          writes[key] = After(step.at(0), value, step.at(2));
        }
      }
      if (writes.empty()) return done;
      const std::string id = node_.id() + "/" + std::to_string(++commits_);
      if (Ask({{"do", "commit"}, {"id", id}, {"time", time}, {"reads", reads}, {"writes", writes}}) == true) {
        return done;
      }
    }
    throw RpcError(kConflict, "other transactions came first");
  }

  std::int64_t Begin() {
    if (bug_ == "shares-begin" && beginning_ > 0) {
      while (beginning_ > 0) node_.Sleep(Node::Milliseconds(5));
      return snapshot_;
    }
    ++beginning_;
    try {
      snapshot_ = Ask({{"do", "begin"}});
    } catch (const RpcError&) {
      --beginning_;
      throw;
    }
    --beginning_;
    return snapshot_;
  }

  json Ask(json question) {
    if (node_.id() == FirstNode(node_)) return Serve(question);
    question["type"] = "ask";
    for (int attempt = 0; attempt < 4; ++attempt) {
      try {
        return node_.Rpc(FirstNode(node_), question, Node::Milliseconds(250)).at("result");
      } catch (const RpcError& error) {
        if (error.code != 0) throw;
      }
    }
    if (bug_ == "retries-on-silence" && question.at("do") == "commit") return false;
    throw RpcError(0, "the store does not answer");
  }

  json Serve(const json& question) {
    if (question.at("do") == "begin") return now_;
    if (question.at("do") == "get") return Get(question.at("key"), question.at("time"));
    const std::string id = question.at("id");
    if (!outcomes_.contains(id) || bug_ == "judges-again") outcomes_[id] = Commit(question);
    return outcomes_.at(id);
  }

  // A key begins with a null at time 0, which tells a key without a value from one whose versions are pruned.
  std::map<std::int64_t, json>& Versions(const std::string& key) {
    std::map<std::int64_t, json>& versions = versions_[key];
    if (versions.empty()) versions[0] = nullptr;
    return versions;
  }

  json Get(const std::string& key, std::int64_t time) {
    const std::map<std::int64_t, json>& versions = Versions(key);
    const auto later = versions.upper_bound(time);
    if (later != versions.begin()) return std::prev(later)->second;
    if (bug_ == "takes-oldest") return later->second;
    throw RpcError(kConflict, "the snapshot is too old");
  }

  bool Commit(const json& question) {
    const std::int64_t time = question.at("time");
    for (const auto& read : question.at("reads").items()) {
      if (bug_ == "checks-writes-only" && !question.at("writes").contains(read.key())) continue;
      if (Versions(read.key()).rbegin()->first > time) return false;
    }
    ++now_;
    for (const auto& [key, value] : question.at("writes").items()) {
      std::map<std::int64_t, json>& versions = Versions(key);
      versions[now_] = value;
      if (versions.size() > kVersions) versions.erase(versions.begin());
    }
    return true;
  }

  const std::string bug_;
  Node node_;
  int commits_ = 0;
  int beginning_ = 0;  // Requests for a snapshot that are on their way.
  std::int64_t snapshot_ = 0;
  std::int64_t now_ = 0;
  std::map<std::string, std::map<std::int64_t, json>> versions_;
  std::map<std::string, bool> outcomes_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv,
                                    {"checks-writes-only", "judges-again", "keeps-reads", "retries-on-silence",
                                     "shares-begin", "takes-oldest"});
  Database(bug).Run();
}
