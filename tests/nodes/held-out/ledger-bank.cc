// A bank as a ledger of events in the service lin-kv. An event has the new balances of two accounts, and takes the next
// free place by a cas. Each node follows the ledger, and saves snapshots from which a node may start.
//
// Wrong on purpose with `--bug NAME`:
//
// advances-twice: two handlers that have fetched the same event both move the position on
// assumes-posted: takes an event for posted when its cas gets no answer
// reposts-event: posts the same balances at the next place when another event has taken its place
// shows-pending: changes its balances before the event has its place, and puts the old ones back if it gets none
// splits-snapshot: keeps the balances and the position of the snapshot under two keys

#include <cstddef>
#include <iostream>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"
#include "txn.h"

namespace {

class Teller {
 public:
  explicit Teller(std::string bug) : bug_(std::move(bug)) {
    std::cerr << "starting\n";
    node_.On("transfer", [this](const json& request) { return Transfer(request.at("body")); });
    node_.On("read", [this](const json&) -> json {
      CatchUp();
      return {{"type", "read_ok"}, {"balances", balances_}};
    });
  }

  void Run() { node_.Run(); }

 private:
  static std::string Place(int position) { return "event/" + std::to_string(position); }

  void Load() {
    json snapshot;
    if (bug_ == "splits-snapshot") {
      snapshot["balances"] = ReadKey(node_, "lin-kv", "balances", balances_);
      snapshot["position"] = ReadKey(node_, "lin-kv", "position", 0);
    } else {
      snapshot = ReadKey(node_, "lin-kv", "snapshot", {{"balances", balances_}, {"position", 0}});
    }
    if (loaded_) return;
    loaded_ = true;
    balances_ = snapshot.at("balances").get<std::vector<int>>();
    position_ = snapshot.at("position");
    std::cerr << "following the ledger from " << position_ << "\n";
  }

  void Save() {
    const json snapshot = {{"balances", balances_}, {"position", position_}};
    if (bug_ != "splits-snapshot") return WriteKey(node_, "lin-kv", "snapshot", snapshot);
    WriteKey(node_, "lin-kv", "position", snapshot.at("position"));
    WriteKey(node_, "lin-kv", "balances", snapshot.at("balances"));
  }

  void Set(const json& changes) {
    for (const json& change : changes) balances_.at(change.at(0).get<std::size_t>()) = change.at(1);
  }

  void CatchUp() {
    if (!loaded_) Load();
    for (;;) {
      const int position = position_;
      const json event = ReadKey(node_, "lin-kv", Place(position));
      if (event.is_null()) return;
      if (position != position_ && bug_ != "advances-twice") continue;
      Set(event);
      ++position_;
    }
  }

  // Whether the event has got the place.
  bool Post(int position, const json& event) {
    try {
      return CasKey(node_, "lin-kv", Place(position), "free", event);
    } catch (const RpcError& error) {
      if (error.code != 0 || bug_ != "assumes-posted") throw;
      return true;
    }
  }

  json Transfer(const json& body) {
    const std::size_t from = body.at("from");
    const std::size_t to = body.at("to");
    const int amount = body.at("amount");
    json event;
    for (int attempt = 0; attempt < 3; ++attempt) {
      CatchUp();
      if (balances_.at(from) < amount) throw RpcError(22, "the account has too little");
      const json old = {{from, balances_.at(from)}, {to, balances_.at(to)}};
      if (event.is_null() || bug_ != "reposts-event") {
        event = {{from, balances_.at(from) - amount}, {to, balances_.at(to) + amount}};
      }
      const int position = position_;
      if (bug_ == "shows-pending") Set(event);
      if (!Post(position, event)) {
        if (bug_ == "shows-pending") Set(old);
        continue;
      }
      if (position == position_) {
        Set(event);
        ++position_;
      }
      if (position % 4 == 3) Save();
      return {{"type", "transfer_ok"}};
    }
    throw RpcError(kConflict, "other transfers came first");
  }

  const std::string bug_;
  Node node_;
  bool loaded_ = false;
  std::vector<int> balances_ = std::vector<int>(5, 20);
  int position_ = 0;  // The number of events that the balances reflect.
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug =
      ChosenBug(argc, argv, {"advances-twice", "assumes-posted", "reposts-event", "shows-pending", "splits-snapshot"});
  Teller(bug).Run();
}
