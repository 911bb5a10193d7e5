// Lin-kv by one node that keeps what it has read from the service lin-kv. What a read brings is kept only if no write
// of that key was under way since the service was asked ("Scaling Memcache at Facebook", 2013, has leases for that).
//
// Wrong on purpose with `--bug keeps-late-reads`: it keeps what a read brings, whatever was written since.
// tests/bench/rare.tsv has the options that show it.

#include <cstdint>
#include <map>
#include <string>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

namespace {

class Cache {
 public:
  Cache(Node& node, bool keeps_late_reads) : node_(node), keeps_late_reads_(keeps_late_reads) {}

  json Read(const json& key) {
    const auto found = values_.find(key);
    if (found != values_.end()) return found->second;
    const std::int64_t removals = removals_[key];
    const json reply = node_.Rpc("lin-kv", {{"type", "read"}, {"key", key}});
    const bool fresh = removals == removals_[key] && unanswered_[key] == 0;
    if (fresh || keeps_late_reads_) values_[key] = reply.at("value");
    return reply.at("value");
  }

  // `request`: a write or a cas.
  json Change(json request) {
    const json key = request.at("key");
    request.erase("msg_id");
    ++unanswered_[key];
    Remove(key);
    try {
      const json reply = node_.Rpc("lin-kv", request);
      Answered(key);
      return {{"type", reply.at("type")}};
    } catch (const RpcError& error) {
      if (error.code != 0) Answered(key);
      throw;
    }
  }

 private:
  void Answered(const json& key) {
    --unanswered_[key];
    Remove(key);
  }
  void Remove(const json& key) {
    ++removals_[key];
    values_.erase(key);
  }

  Node& node_;
  const bool keeps_late_reads_;
  std::map<json, json> values_;
  std::map<json, std::int64_t> removals_;  // How often each key was removed.
  std::map<json, int> unanswered_;         // Writes of each key.
};

}  // namespace

int main(int argc, char** argv) {
  Node node;
  Cache cache(node, !ChosenBug(argc, argv, {"keeps-late-reads"}).empty());
  node.On("read", [&](const json& request) -> json {
    return {{"type", "read_ok"}, {"value", cache.Read(request.at("body").at("key"))}};
  });
  for (const char* type : {"write", "cas"}) {
    node.On(type, [&](const json& request) { return cache.Change(request.at("body")); });
  }
  node.Run();
}
