// Kafka as a shared log, after Corfu. The first node hands out offsets, and each offset is a slot in the service lin-kv
// that is written once. A reader that finds a slot empty for a while fills it with junk, and its writer then takes
// another. Slots never change, so nodes cache them. It is not made for nodes that are killed.
//
// Wrong on purpose with `--bug NAME`:
//
// assumes-filled: takes a slot for junk after it has tried to fill it, also if the writer came first
// caches-before-claim: puts a message in its cache before it knows that the slot is its own
// fills-by-write: fills a hole by a write, which may replace a message that has just come
// moves-on-silence: takes another slot when the write of the first one gets no answer
// stops-at-junk-page: a poll looks at a fixed number of slots, and gets no further if all of them are junk

#include <algorithm>
#include <cstddef>
#include <iostream>
#include <map>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

namespace {

constexpr std::size_t kPage = 4;

class Log {
 public:
  explicit Log(std::string bug) : bug_(std::move(bug)) {
    node_.On("next", [this](const json& message) -> json {
      return {{"type", "next_ok"}, {"offset", tails_[message.at("body").at("key")]++}};
    });
    node_.On("tails", [this](const json&) -> json { return {{"type", "tails_ok"}, {"tails", tails_}}; });
    node_.On("send", [this](const json& request) -> json {
      return {{"type", "send_ok"}, {"offset", Append(request.at("body").at("key"), request.at("body").at("msg"))}};
    });
    node_.On("poll", [this](const json& request) -> json {
      const json tails = Sequencer() == node_.id() ? json(tails_) : Ask(Sequencer(), {{"type", "tails"}}).at("tails");
      json messages = json::object();
      for (const auto& [key, from] : request.at("body").at("offsets").items()) {
        messages[key] = Poll(key, from, tails.value(key, 0));
      }
      return {{"type", "poll_ok"}, {"msgs", messages}};
    });
    node_.On("commit_offsets", [this](const json& request) -> json {
      for (const auto& [key, offset] : request.at("body").at("offsets").items()) {
        json known = Get("committed/" + key);
        while (known < offset && !Swap("committed/" + key, known, offset)) known = Get("committed/" + key);
      }
      return {{"type", "commit_offsets_ok"}};
    });
    node_.On("list_committed_offsets", [this](const json& request) -> json {
      json offsets = json::object();
      for (const std::string key : request.at("body").at("keys")) {
        if (const json offset = Get("committed/" + key); !offset.is_null()) offsets[key] = offset;
      }
      return {{"type", "list_committed_offsets_ok"}, {"offsets", offsets}};
    });
  }

  void Run() { node_.Run(); }

 private:
  static std::string Slot(const std::string& key, std::size_t offset) { return key + "/" + std::to_string(offset); }

  std::string Sequencer() const {
    std::string first = node_.id();
    for (const std::string& peer : node_.peers()) first = std::min(first, peer);
    return first;
  }

  json Ask(const std::string& whom, const json& question, int attempts = 8) {
    for (;;) {
      try {
        return node_.Rpc(whom, question, Node::Milliseconds(150));
      } catch (const RpcError& error) {
        if (error.code != 0 || --attempts == 0) throw;
      }
    }
  }

  json Get(const std::string& name) {
    try {
      return Ask("lin-kv", {{"type", "read"}, {"key", name}}).at("value");
    } catch (const RpcError& error) {
      if (error.code != 20) throw;
      return nullptr;
    }
  }

  // With the same value twice it writes an empty slot, and may be repeated.
  bool Swap(const std::string& name, const json& from, const json& to, int attempts = 8) {
    try {
      const json cas = {{"type", "cas"}, {"key", name}, {"from", from}, {"to", to}, {"create_if_not_exists", true}};
      Ask("lin-kv", cas, attempts);
      return true;
    } catch (const RpcError& error) {
      if (error.code != 22) throw;
      return false;
    }
  }

  std::size_t Append(const std::string& key, const json& message) {
    const json content = {{"msg", message}};
    for (int attempt = 0; attempt < 6; ++attempt) {
      const std::size_t offset = Sequencer() == node_.id()
                                     ? tails_[key]++
                                     : Ask(Sequencer(), {{"type", "next"}, {"key", key}}).value("offset", 0U);
      const std::string slot = Slot(key, offset);
      if (bug_ == "caches-before-claim") cache_[slot] = content;
      try {
        if (Swap(slot, content, content, bug_ == "moves-on-silence" ? 1 : 8)) {
          cache_[slot] = content;
          return offset;
        }
        std::cerr << "slot " << slot << " was taken\n";
      } catch (const RpcError&) {
        if (bug_ != "moves-on-silence") throw;
      }
    }
    throw RpcError(0, "got no slot");
  }

  json Resolve(const std::string& slot) {
    if (cache_.contains(slot)) return cache_.at(slot);
    json content = Get(slot);
    if (content.is_null()) {
      node_.Sleep(Node::Milliseconds(30));
      content = Get(slot);
    }
    if (content.is_null()) {
      std::cerr << "filling the hole at " << slot << "\n";
      content = "junk";
      if (bug_ == "fills-by-write") {
        Ask("lin-kv", {{"type", "write"}, {"key", slot}, {"value", content}});
      } else if (!Swap(slot, content, content) && bug_ != "assumes-filled") {
        content = Get(slot);
      }
    }
    return cache_[slot] = content;
  }

  json Poll(const std::string& key, std::size_t from, std::size_t tail) {
    if (bug_ == "stops-at-junk-page") tail = std::min(tail, from + kPage);
    json found = json::array();
    for (std::size_t offset = from; offset < tail && found.size() < kPage; ++offset) {
      const json content = Resolve(Slot(key, offset));
      if (content.is_object()) found.push_back(json::array({offset, content.at("msg")}));
    }
    return found;
  }

  const std::string bug_;
  Node node_;
  std::map<std::string, std::size_t> tails_;  // At the sequencer.
  std::map<std::string, json> cache_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug =
      ChosenBug(argc, argv,
                {"assumes-filled", "caches-before-claim", "fills-by-write", "moves-on-silence", "stops-at-junk-page"});
  Log(bug).Run();
}
