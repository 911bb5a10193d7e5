// Lin-kv with caches under leases (Gray and Cheriton). The first node has the values, in a journal. A node that has
// read one may answer with it for a while, so a change waits until each lease on its key is given back or has expired.
// It does not stand messages that arrive twice.
//
// Wrong on purpose with `--bug NAME`; tests/fresh.tsv has the options that show it:
//
// misses-unrecorded: does not note a lease on a key that has no value
// no-grace: after a restart does not wait for the leases that it has forgotten
// waits-for-one: goes on with a change when the first lease is given back
// wall-clock: measures leases by a clock that may be set

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "journal.h"
#include "node.h"
#include "register.h"
#include "txn.h"

namespace {

constexpr std::int64_t kLeaseMs = 800;
constexpr std::int64_t kMarginMs = 200;  // Clocks run at different speeds.

template <typename Clock>
std::int64_t TimeBy() {
  return std::chrono::duration_cast<Node::Milliseconds>(Clock::now().time_since_epoch()).count();
}

struct Lease {
  std::string holder;
  std::int64_t until = 0;
};

struct Entry {
  json value;
  std::map<json, Lease> leases;  // By id.
  std::vector<json> changes;
};

struct Cached {
  json value;
  std::int64_t until = 0;
};

class Cache {
 public:
  explicit Cache(std::string bug) : bug_(std::move(bug)) {
    ReplayJournal([this](const json& record) {
      if (record.is_array()) {
        entries_[record.at(0)].value = record.at(1);
      } else {
        ++epoch_;
      }
    });
    AppendToJournal("start");
    // Leases from before a restart are not known, but still hold.
    if (epoch_ > 0 && bug_ != "no-grace") grace_ = Now() + kLeaseMs + kMarginMs;
    for (const char* type : {"read", "write", "cas"}) node_.On(type, [this](const json& request) { Ask(request); });
    node_.On("forward", [this](const json& message) { Serve(message); });
    node_.On("result", [this](const json& message) { Learn(message.at("body")); });
    node_.On("recall", [this](const json& message) {
      json body = message.at("body");
      cache_.erase(body.at("key"));
      // A recall may overtake its lease.
      recalled_.insert(body.at("id"));
      body["type"] = "release";
      node_.Send(message.at("src"), body);
    });
    node_.On("release", [this](const json& message) {
      Entry& entry = entries_[message.at("body").at("key")];
      entry.leases.erase(message.at("body").at("id"));
      if (bug_ == "waits-for-one") entry.leases.clear();
      Settle(entry);
    });
    node_.Every(Node::Milliseconds(100), [this] {
      for (auto& [key, entry] : entries_) Settle(entry);
    });
  }

  void Run() { node_.Run(); }

 private:
  std::int64_t Now() const {
    return bug_ == "wall-clock" ? TimeBy<std::chrono::system_clock>() : TimeBy<std::chrono::steady_clock>();
  }

  void Ask(const json& request) {
    const json& body = request.at("body");
    Cached& cached = cache_[body.at("key")];
    if (body.at("type") == "read" && Now() < cached.until) {
      return node_.Reply(request, ApplyToRegister(body, cached.value));
    }
    const json id = json::array({node_.id(), epoch_, ++count_});
    asked_[id] = {request, Now()};
    node_.Send(FirstNode(node_), {{"type", "forward"}, {"id", id}, {"op", body}});
  }

  void Learn(const json& body) {
    const auto asked = asked_.extract(body.at("id"));
    if (asked.empty()) return;
    const auto& [request, when] = asked.mapped();
    const json& reply = body.at("reply");
    if (body.at("lease").get<bool>() && recalled_.erase(body.at("id")) == 0) {
      cache_[request.at("body").at("key")] = {reply.value("value", json()), when + kLeaseMs};
    }
    node_.Reply(request, reply);
  }

  void Serve(const json& message) {
    const json& op = message.at("body").at("op");
    Entry& entry = entries_[op.at("key")];
    if (op.at("type") == "read") {
      // New leases would keep a change waiting for ever.
      const bool grants = entry.changes.empty() && (!entry.value.is_null() || bug_ != "misses-unrecorded");
      if (grants) entry.leases[message.at("body").at("id")] = {message.at("src"), Now() + kLeaseMs + kMarginMs};
      return Answer(message, ApplyToRegister(op, entry.value), entry.changes.empty());
    }
    entry.changes.push_back(message);
    Settle(entry);
    for (const auto& [id, lease] : entry.leases) {
      node_.Send(lease.holder, {{"type", "recall"}, {"key", op.at("key")}, {"id", id}});
    }
  }

  void Settle(Entry& entry) {
    if (entry.changes.empty()) return;
    const std::int64_t now = Now();
    std::erase_if(entry.leases, [now](const auto& lease) { return lease.second.until < now; });
    if (!entry.leases.empty() || now < grace_) return;
    for (const json& message : entry.changes) {
      const json& op = message.at("body").at("op");
      const json reply = ApplyToRegister(op, entry.value);
      AppendToJournal(json::array({op.at("key"), entry.value}));
      Answer(message, reply, false);
    }
    entry.changes.clear();
  }

  void Answer(const json& message, const json& reply, bool lease) {
    node_.Send(message.at("src"),
               {{"type", "result"}, {"id", message.at("body").at("id")}, {"reply", reply}, {"lease", lease}});
  }

  const std::string bug_;
  Node node_;
  std::map<json, Entry> entries_;  // Only at the first node.
  std::map<json, Cached> cache_;
  std::map<json, std::pair<json, std::int64_t>> asked_;
  std::set<json> recalled_;
  std::int64_t grace_ = 0;
  int epoch_ = 0;
  int count_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv, {"misses-unrecorded", "no-grace", "waits-for-one", "wall-clock"});
  Cache(bug).Run();
}
