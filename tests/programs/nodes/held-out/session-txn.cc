// Transactions as sessions at a database, which is the first node. The others send it one statement at a time. It has
// shared and exclusive locks, held to the end; an older session aborts a younger one in its way, and a younger one
// waits (wound-wait). Idle sessions are rolled back. All is in memory.
//
// Wrong on purpose with `--bug NAME`:
//
// downgrades-lock: a read of a key that the session has appended to turns its exclusive lock into a shared one
// locks-rows-only: a read of a key that does not exist yet takes no lock
// reopens-session: a statement for a session that has timed out opens a new one, without what came before
// repeats-statement: carries out a statement again when it is sent again
// wounds-one: takes the lock when it has aborted one holder, without looking for more

#include <algorithm>
#include <cstddef>
#include <iostream>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

namespace {

constexpr int kIdleTicks = 4;

class Database {
 public:
  explicit Database(std::string bug) : bug_(std::move(bug)) {
    node_.On("statement", [this](const json& message) -> json {
      return {{"type", "statement_ok"}, {"result", Serve(message.at("body"))}};
    });
    node_.On("txn", [this](const json& request) -> json {
      const std::string session = node_.id() + "/" + std::to_string(++begun_);
      json operations = request.at("body").at("txn");
      std::size_t step = 0;
      for (json& operation : operations) {
        const json value = Execute(session, step++, operation);
        if (operation.at(0) == "r") operation.at(2) = value;
      }
      Execute(session, step, json::array({"commit"}));
      return {{"type", "txn_ok"}, {"txn", operations}};
    });
    node_.Every(Node::Milliseconds(100), [this] { Reap(); });
  }

  void Run() { node_.Run(); }

 private:
  struct Session {
    int number = 0;  // The older, the less.
    int idle = 0;
    std::map<json, bool> locks;  // Whether it is exclusive.
    std::map<json, std::vector<json>> appends;
    std::map<std::size_t, json> results;  // By step.
  };

  json Execute(const std::string& session, std::size_t step, const json& operation) {
    std::string server = node_.id();
    for (const std::string& peer : node_.peers()) server = std::min(server, peer);
    const json statement = {{"type", "statement"}, {"session", session}, {"step", step}, {"operation", operation}};
    for (int silences = 0; silences < 8;) {
      json result;
      try {
        result = server == node_.id() ? Serve(statement)
                                      : node_.Rpc(server, statement, Node::Milliseconds(200)).at("result");
      } catch (const RpcError&) {
        ++silences;
        continue;
      }
      if (result.at("state") == "aborted") throw RpcError(30, "the transaction was rolled back");
      if (result.at("state") != "blocked") return result.value("value", json());
      node_.Sleep(Node::Milliseconds(20));
    }
    throw RpcError(0, "the database does not answer");
  }

  json Serve(const json& statement) {
    const std::string name = statement.at("session");
    if (ended_.contains(name)) return {{"state", ended_.at(name)}};
    if (!sessions_.contains(name)) sessions_[name].number = ++opened_;
    Session& session = sessions_.at(name);
    session.idle = 0;
    const std::size_t step = statement.at("step");
    if (session.results.contains(step) && bug_ != "repeats-statement") return session.results.at(step);
    const json& operation = statement.at("operation");
    if (operation.at(0) == "commit") {
      for (const auto& [key, added] : session.appends) rows_[key].insert(rows_[key].end(), added.begin(), added.end());
      End(name, "committed");
      return {{"state", "committed"}};
    }
    const json& key = operation.at(1);
    const bool appends = operation.at(0) == "append";
    const bool needs_lock = appends || rows_.contains(key) || bug_ != "locks-rows-only";
    if (needs_lock && !Lock(session, key, appends)) return {{"state", "blocked"}};
    if (appends) session.appends[key].push_back(operation.at(2));
    return session.results[step] = {{"state", "done"}, {"value", appends ? json() : View(session, key)}};
  }

  json View(const Session& session, const json& key) const {
    json list;
    if (rows_.contains(key)) list = rows_.at(key);
    if (!session.appends.contains(key)) return list;
    for (const json& element : session.appends.at(key)) list.push_back(element);
    return list;
  }

  bool Lock(Session& session, const json& key, bool exclusive) {
    std::vector<std::string> holders;
    for (const auto& [name, other] : sessions_) {
      if (&other != &session && other.locks.contains(key) && (exclusive || other.locks.at(key))) {
        holders.push_back(name);
      }
    }
    for (const std::string& holder : holders) {
      if (sessions_.at(holder).number < session.number) return false;
      End(holder, "aborted");
      if (bug_ == "wounds-one") break;
    }
    bool& held = session.locks[key];
    held = exclusive || (held && bug_ != "downgrades-lock");
    return true;
  }

  void End(const std::string& name, const std::string& state) {
    ended_[name] = state;
    sessions_.erase(name);
  }

  void Reap() {
    std::vector<std::string> idle;
    for (auto& [name, session] : sessions_) {
      if (++session.idle == kIdleTicks) idle.push_back(name);
    }
    for (const std::string& name : idle) {
      std::cerr << "session " << name << " has timed out\n";
      End(name, "aborted");
      if (bug_ == "reopens-session") ended_.erase(name);
    }
  }

  const std::string bug_;
  Node node_;
  int begun_ = 0;
  int opened_ = 0;
  std::map<json, std::vector<json>> rows_;
  std::map<std::string, Session> sessions_;
  std::map<std::string, std::string> ended_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(
      argc, argv, {"downgrades-lock", "locks-rows-only", "reopens-session", "repeats-statement", "wounds-one"});
  Database(bug).Run();
}
