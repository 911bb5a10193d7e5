// Kafka in one node, with two tiers. The tail of each log is in a file; older messages move in chunks to the service
// lww-kv, where a chunk may take a while to be seen. Chunks never change, so those that were fetched are cached. It is
// made for kills, but not for disks that fail or lose power.
//
// Wrong on purpose with `--bug NAME`:
//
// caches-absence: remembers that a chunk was not found
// clears-tail: empties the whole tail after an upload, with the messages that came meanwhile
// keeps-old-base: a poll numbers the tail as it began before the poll fetched its chunks
// loads-base-from-tail: begins a log at offset 0 when it finds its tail empty after a start
// saves-before-upload: notes in its file that a chunk has moved before the upload is confirmed
// skips-missing-chunk: takes a chunk that is not found for an expired one, and goes on with the next

#include <cstddef>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

namespace {

constexpr std::size_t kChunkSize = 3;

class Broker {
 public:
  explicit Broker(std::string bug) : bug_(std::move(bug)) {
    std::cerr << "starting\n";
    node_.On("send", [this](const json& request) -> json {
      const json& body = request.at("body");
      Log& log = Open(body.at("key"));
      log.tail.push_back(body.at("msg"));
      Save(body.at("key"), log);
      return {{"type", "send_ok"}, {"offset", log.base + log.tail.size() - 1}};
    });
    node_.On("poll", [this](const json& request) -> json {
      json messages = json::object();
      for (const auto& [key, from] : request.at("body").at("offsets").items()) messages[key] = Poll(key, from);
      return {{"type", "poll_ok"}, {"msgs", messages}};
    });
    node_.On("commit_offsets", [this](const json& request) -> json {
      for (const auto& [key, offset] : request.at("body").at("offsets").items()) Commit(key, offset);
      return {{"type", "commit_offsets_ok"}};
    });
    node_.On("list_committed_offsets", [this](const json& request) -> json {
      json offsets = json::object();
      for (const json& key : request.at("body").at("keys")) {
        const json& offset = Open(key).committed;
        if (!offset.is_null()) offsets[key.get<std::string>()] = offset;
      }
      return {{"type", "list_committed_offsets_ok"}, {"offsets", offsets}};
    });
    node_.Every(Node::Milliseconds(50), [this] {
      for (auto& [key, log] : logs_) Upload(key, log);
    });
  }

  void Run() { node_.Run(); }

 private:
  struct Log {
    std::size_t base = 0;  // The offset at which the tail begins.
    std::vector<json> tail;
    json committed;
  };

  static std::string ChunkName(const std::string& key, std::size_t first) { return key + "@" + std::to_string(first); }

  Log& Open(const std::string& key) {
    const auto [place, is_new] = logs_.try_emplace(key);
    Log& log = place->second;
    if (!is_new || !std::filesystem::exists("log-" + key)) return log;
    std::ifstream file("log-" + key);
    const json saved = json::parse(file);
    log.tail = saved.at("tail").get<std::vector<json>>();
    log.committed = saved.at("committed");
    if (!log.tail.empty() || bug_ != "loads-base-from-tail") log.base = saved.at("base");
    return log;
  }

  static void Save(const std::string& key, const Log& log) {
    const json saved = {{"base", log.base}, {"tail", log.tail}, {"committed", log.committed}};
    std::ofstream("next") << saved.dump();
    std::filesystem::rename("next", "log-" + key);
  }

  void Commit(const std::string& key, const json& offset) {
    Log& log = Open(key);
    if (!log.committed.is_null() && log.committed >= offset) return;
    log.committed = offset;
    Save(key, log);
  }

  void Upload(const std::string& key, Log& log) {
    if (log.tail.size() < kChunkSize) return;
    const std::string name = ChunkName(key, log.base);
    const std::vector<json> messages(log.tail.begin(), log.tail.begin() + kChunkSize);
    if (bug_ == "saves-before-upload") {
      Save(key, {log.base + kChunkSize, {log.tail.begin() + kChunkSize, log.tail.end()}, log.committed});
    }
    try {
      node_.Rpc("lww-kv", {{"type", "write"}, {"key", name}, {"value", {{"name", name}, {"messages", messages}}}});
    } catch (const RpcError& error) {
      std::cerr << "cannot upload " << name << ": " << error.text << "\n";
      return;
    }
    log.tail.erase(log.tail.begin(), log.tail.begin() + kChunkSize);
    if (bug_ == "clears-tail") log.tail.clear();
    log.base += kChunkSize;
    Save(key, log);
  }

  // The messages of a chunk, or null if the service does not show it yet.
  json Fetch(const std::string& name) {
    if (cache_.contains(name)) return cache_.at(name);
    try {
      const json chunk = node_.Rpc("lww-kv", {{"type", "read"}, {"key", name}}).value("value", json::object());
      if (chunk.value("name", "") != name) throw RpcError(11, "an answer was meant for an earlier life of this node");
      return cache_[name] = chunk.at("messages");
    } catch (const RpcError& error) {
      if (error.code != 20) throw;
    }
    if (bug_ == "caches-absence") cache_.try_emplace(name);
    return nullptr;
  }

  json Poll(const std::string& key, std::size_t at) {
    const Log& log = Open(key);
    json found = json::array();
    std::size_t base = log.base;
    while (at < base) {
      const std::size_t first = at - at % kChunkSize;
      const json chunk = Fetch(ChunkName(key, first));
      if (chunk.is_null() && bug_ != "skips-missing-chunk") return found;
      for (; at < first + chunk.size(); ++at) found.push_back(json::array({at, chunk.at(at - first)}));
      at = first + kChunkSize;
      if (bug_ != "keeps-old-base") base = log.base;  // An upload may have ended during the fetch.
    }
    for (; at - base < log.tail.size(); ++at) found.push_back(json::array({at, log.tail[at - base]}));
    return found;
  }

  const std::string bug_;
  Node node_;
  std::map<std::string, Log> logs_;
  std::map<std::string, json> cache_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv,
                                    {"caches-absence", "clears-tail", "keeps-old-base", "loads-base-from-tail",
                                     "saves-before-upload", "skips-missing-chunk"});
  Broker(bug).Run();
}
