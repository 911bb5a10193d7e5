// A lock with a lease, as a record in the service lin-kv that every node changes by cas. The greatest token that has
// written is under another key. Leases expire, so only fencing is promised.
//
// Wrong on purpose with `--bug NAME`:
//
// caches-fence: accepts a write without asking if its token is the greatest that this node has seen
// frees-to-zero: a release leaves an empty record, without the token, if the lease has run out
// keeps-token: a client that takes over an expired lease gets the token that the record has
// releases-by-write: checks the record and then frees it by a write, which may undo a newer grant
// token-from-clock: the token is the time of the node that grants the lock

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iostream>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"
#include "txn.h"

namespace {

class Locker {
 public:
  explicit Locker(std::string bug) : bug_(std::move(bug)) {
    std::cerr << "starting\n";
    node_.On("acquire", [this](const json& request) { return Acquire(request.at("body").at("holder")); });
    node_.On("write", [this](const json& request) { return Write(request.at("body").at("token")); });
    node_.On("release", [this](const json& request) { return Release(request.at("body")); });
  }

  void Run() { node_.Run(); }

 private:
  static constexpr std::int64_t kLeaseMs = 700;

  static std::int64_t Now() {
    return std::chrono::duration_cast<Node::Milliseconds>(std::chrono::system_clock::now().time_since_epoch()).count();
  }

  static json Free(const json& token) { return {{"holder", nullptr}, {"token", token}, {"until", 0}}; }

  json Acquire(const json& holder) {
    const json record = ReadKey(node_, "lin-kv", "lock", Free(0));
    const bool taken = !record.at("holder").is_null() && record.at("holder") != holder;
    if (taken && Now() < record.at("until").get<std::int64_t>()) throw RpcError(22, "another client has the lock");
    std::int64_t token = record.at("token");
    if (!taken || bug_ != "keeps-token") ++token;
    if (bug_ == "token-from-clock") token = Now();
    if (!CasKey(node_, "lin-kv", "lock", record, {{"holder", holder}, {"token", token}, {"until", Now() + kLeaseMs}})) {
      throw RpcError(22, "another client came first");
    }
    if (taken) std::cerr << "the lease of " << record.at("holder") << " has expired\n";
    return {{"type", "acquire_ok"}, {"token", token}};
  }

  json Write(std::int64_t token) {
    if (bug_ == "caches-fence" && token == fence_) return {{"type", "write_ok"}};
    while (token >= fence_) {
      const std::int64_t fence = ReadKey(node_, "lin-kv", "fence", 0);
      fence_ = std::max(fence_, fence);
      if (token < fence || !CasKey(node_, "lin-kv", "fence", fence, token)) continue;
      fence_ = std::max(fence_, token);
      return {{"type", "write_ok"}};
    }
    throw RpcError(22, "a greater token was used");
  }

  json Release(const json& body) {
    const json record = ReadKey(node_, "lin-kv", "lock", Free(0));
    if (record.at("holder") != body.at("holder") || record.at("token") != body.at("token")) {
      throw RpcError(22, "the client has not the lock");
    }
    const bool forgets = bug_ == "frees-to-zero" && Now() >= record.at("until").get<std::int64_t>();
    if (bug_ == "releases-by-write") {
      WriteKey(node_, "lin-kv", "lock", Free(record.at("token")));
    } else if (!CasKey(node_, "lin-kv", "lock", record, Free(forgets ? json(0) : record.at("token")))) {
      throw RpcError(22, "the lease has expired");
    }
    return {{"type", "release_ok"}};
  }

  const std::string bug_;
  Node node_;
  std::int64_t fence_ = 0;  // A lower bound of the greatest token that has written.
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug =
      ChosenBug(argc, argv, {"caches-fence", "frees-to-zero", "keeps-token", "releases-by-write", "token-from-clock"});
  Locker(bug).Run();
}
