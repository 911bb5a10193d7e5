// Snapshot isolation for lists after Percolator, with rows in the service lin-kv and times from lin-tso. A transaction
// locks the rows that it appends to, and commits by turning the lock of the first, its primary, into a version. A
// reader that has waited long for a lock settles it as the primary says, and aborts a primary that is still locked.
//
// Wrong on purpose with `--bug NAME`:
//
// breaks-locks-alone: a reader removes an old lock without asking the primary
// commits-unlocked: does not look whether the primary still had its lock
// compares-starts: looks for a conflict by the start of the last writer, not by its commit
// stamps-before-locking: takes the time of the commit before it has the locks
// unlocks-any: an abort removes the locks of its rows whoever has them

#include <cstdint>
#include <functional>
#include <iostream>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"
#include "txn.h"

namespace {

constexpr int kPatience = 4;  // How often a reader looks at a locked row before it settles the lock.

class Coordinator {
 public:
  explicit Coordinator(std::string bug) : bug_(std::move(bug)) {
    std::cerr << "starting\n";
    ServeTxns(node_, [this](const json& txn) { return Execute(txn); });
  }

  void Run() { node_.Run(); }

 private:
  json Execute(json txn) {
    const std::int64_t start = Now();
    std::map<json, json> appends;
    for (json& op : txn) {
      const json key = op.at(1);
      if (op.at(0) == "append") {
        appends[key].push_back(op.at(2));
        continue;
      }
      json list = ReadAt(key, start);
      if (appends.contains(key)) Extend(list, appends.at(key));
      op.at(2) = list;
    }
    if (!appends.empty()) Commit(appends, start);
    return txn;
  }

  static void Extend(json& list, const json& elements) {
    for (const json& element : elements) list.push_back(element);
  }

  std::int64_t Now() { return node_.Rpc("lin-tso", {{"type", "ts"}}, kTxnTimeout).at("ts"); }

  json Row(const json& key) {
    return ReadKey(node_, "lin-kv", key, {{"changes", 0}, {"lock", nullptr}, {"versions", json::array()}});
  }

  // Changes a row atomically, unless `change` returns false, and returns what the row is then.
  json Update(const json& key, const std::function<bool(json& row)>& change) {
    for (;;) {
      const json before = Row(key);
      json row = before;
      if (!change(row)) return row;
      row["changes"] = before.at("changes").get<int>() + 1;  // A late cas must never fit again.
      if (CasKey(node_, "lin-kv", key, before, row)) return row;
    }
  }

  json ReadAt(const json& key, std::int64_t start) {
    json row = Row(key);
    for (int looks = 1; !row.at("lock").is_null() && row.at("lock").at("start") < start; ++looks) {
      if (looks % kPatience == 0) {
        Break(key, row.at("lock"));
      } else {
        node_.Sleep(Node::Milliseconds(40));
      }
      row = Row(key);
    }
    json list;
    for (const json& version : row.at("versions")) {
      if (version.at("at") < start) Extend(list, version.at("elements"));
    }
    return list;
  }

  void Break(const json& key, const json& lock) {
    const std::int64_t start = lock.at("start");
    std::cerr << "settling the old lock of transaction " << start << " on key " << key << "\n";
    Settle(key, start, bug_ == "breaks-locks-alone" ? json() : Settle(lock.at("primary"), start, nullptr));
  }

  // Turns a transaction's lock into a version of the time `at`, or removes it if that is null. Returns the time of the
  // transaction's version in this row, or null if it has none.
  json Settle(const json& key, std::int64_t start, const json& at, bool any_lock = false) {
    const json settled = Update(key, [&](json& row) {
      const json lock = std::exchange(row.at("lock"), nullptr);
      if (lock.is_null() || (lock.at("start") != start && !any_lock)) return false;
      if (!at.is_null()) row.at("versions").push_back({{"start", start}, {"at", at}, {"elements", lock.at("new")}});
      return true;
    });
    for (const json& version : settled.at("versions")) {
      if (version.at("start") == start) return version.at("at");
    }
    return nullptr;
  }

  bool Lock(const json& key, const json& lock) {
    const json locked = Update(key, [&](json& row) {
      const json& versions = row.at("versions");
      const char* time = bug_ == "compares-starts" ? "start" : "at";
      if (!row.at("lock").is_null() || (!versions.empty() && versions.back().at(time) > lock.at("start"))) return false;
      row.at("lock") = lock;
      return true;
    });
    return locked.at("lock") == lock;
  }

  void Commit(const std::map<json, json>& appends, std::int64_t start) {
    const json& primary = appends.begin()->first;
    json at;
    if (bug_ == "stamps-before-locking") at = Now();
    std::vector<json> tried;
    for (const auto& [key, elements] : appends) {
      tried.push_back(key);
      if (!Lock(key, {{"start", start}, {"primary", primary}, {"new", elements}})) Abort(tried, start);
    }
    if (at.is_null()) at = Now();
    if (Settle(primary, start, at).is_null() && bug_ != "commits-unlocked") Abort(tried, start);
    for (const json& key : tried) {
      if (key != primary) Settle(key, start, at);
    }
  }

  [[noreturn]] void Abort(const std::vector<json>& keys, std::int64_t start) {
    for (const json& key : keys) Settle(key, start, nullptr, bug_ == "unlocks-any");
    throw RpcError(kConflict, "another transaction came between");
  }

  const std::string bug_;
  Node node_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv,
                                    {"breaks-locks-alone", "commits-unlocked", "compares-starts",
                                     "stamps-before-locking", "unlocks-any"});
  Coordinator(bug).Run();
}
