// Kafka with an owner for each key, which has its log in a journal. Other nodes pass requests on and repeat them; a
// send has an id, by which the owner knows a repetition. Each node caches the messages that it has seen, for polls.
//
// Wrong on purpose with `--bug NAME`:
//
// caches-from-zero: files the messages of a poll under their place in the answer, not under their offset
// forgets-ids: does not rebuild the table of ids from the journal
// reuses-ids: its ids begin again when it starts again
// serves-past-holes: answers a poll with all that it has cached, also beyond a hole
// stands-in: appends to a log of its own when the owner does not answer

#include <algorithm>
#include <cstddef>
#include <iostream>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "journal.h"
#include "node.h"

namespace {

class Broker {
 public:
  explicit Broker(std::string bug) : bug_(std::move(bug)) {
    ReplayJournal([this](const json& record) { Apply(record); });
    if (bug_ == "forgets-ids") offsets_.clear();
    Record({{"do", "boot"}});
    std::cerr << "starting with " << logs_.size() << " logs\n";
    node_.On("ask", [this](const json& message) -> json {
      const json& body = message.at("body");
      return {{"type", "ask_ok"}, {"id", body.at("id")}, {"result", Serve(body)}};
    });
    node_.On("send", [this](const json& request) -> json {
      const json& body = request.at("body");
      const std::size_t offset = Ask(body.at("key"), "append", body.at("msg"));
      cache_[body.at("key")][offset] = body.at("msg");
      return {{"type", "send_ok"}, {"offset", offset}};
    });
    node_.On("poll", [this](const json& request) -> json {
      json messages = json::object();
      for (const auto& [key, from] : request.at("body").at("offsets").items()) messages[key] = Poll(key, from);
      return {{"type", "poll_ok"}, {"msgs", messages}};
    });
    node_.On("commit_offsets", [this](const json& request) -> json {
      for (const auto& [key, offset] : request.at("body").at("offsets").items()) Ask(key, "commit", offset);
      return {{"type", "commit_offsets_ok"}};
    });
    node_.On("list_committed_offsets", [this](const json& request) -> json {
      json offsets = json::object();
      for (const json& key : request.at("body").at("keys")) {
        const json offset = Ask(key, "committed", nullptr);
        if (!offset.is_null()) offsets[key.get<std::string>()] = offset;
      }
      return {{"type", "list_committed_offsets_ok"}, {"offsets", offsets}};
    });
  }

  void Run() { node_.Run(); }

 private:
  json Poll(const std::string& key, std::size_t from) {
    std::map<std::size_t, json>& cached = cache_[key];
    json found = json::array();
    if (!cached.contains(from)) {
      found = Ask(key, "fetch", from);
      std::size_t place = 0;
      for (const json& pair : found) {
        cached.try_emplace(bug_ == "caches-from-zero" ? place++ : pair.at(0).get<std::size_t>(), pair.at(1));
      }
      return found;
    }
    for (auto entry = cached.find(from); entry != cached.end(); ++entry) {
      if (entry->first != from + found.size() && bug_ != "serves-past-holes") break;
      found.push_back(json::array({entry->first, entry->second}));
    }
    return found;
  }

  std::string Owner(const std::string& key) const {
    std::vector<std::string> nodes = node_.peers();
    nodes.push_back(node_.id());
    std::ranges::sort(nodes);
    std::size_t sum = 0;
    for (const char letter : key) sum += static_cast<unsigned char>(letter);
    return nodes.at(sum % nodes.size());
  }

  json Ask(const std::string& key, const std::string& action, const json& argument) {
    const int life = bug_ == "reuses-ids" ? 0 : boots_;
    const std::string id = node_.id() + "/" + std::to_string(life) + "/" + std::to_string(++asked_);
    const json question = {{"type", "ask"}, {"id", id}, {"do", action}, {"key", key}, {"argument", argument}};
    if (Owner(key) == node_.id()) return Serve(question);
    for (int attempt = 0; attempt < 6; ++attempt) {
      try {
        const json answer = node_.Rpc(Owner(key), question, Node::Milliseconds(250));
        if (answer.at("id") == id) return answer.at("result");  // Another id is of an earlier life of this node.
      } catch (const RpcError& error) {
        if (error.code != 0) throw;
      }
    }
    if (bug_ == "stands-in" && action == "append") return Serve(question);
    throw RpcError(0, "the owner does not answer");
  }

  json Serve(const json& question) {
    const std::string key = question.at("key");
    if (question.at("do") == "append") {
      if (!offsets_.contains(question.at("id"))) Record(question);
      return offsets_.at(question.at("id"));
    }
    if (question.at("do") == "fetch") {
      const std::vector<json>& log = logs_[key];
      json found = json::array();
      for (std::size_t at = question.at("argument"); at < log.size(); ++at) found.push_back(json::array({at, log[at]}));
      return found;
    }
    if (question.at("do") == "commit" && committed_[key] < question.at("argument")) Record(question);
    return committed_[key];
  }

  void Record(const json& record) {
    AppendToJournal(record);
    Apply(record);
  }

  void Apply(const json& record) {
    if (record.at("do") == "boot") {
      ++boots_;
    } else if (record.at("do") == "commit") {
      committed_[record.at("key")] = record.at("argument");
    } else {
      std::vector<json>& log = logs_[record.at("key")];
      offsets_[record.at("id")] = log.size();
      log.push_back(record.at("argument"));
    }
  }

  const std::string bug_;
  Node node_;
  int boots_ = 0;
  int asked_ = 0;
  std::map<std::string, std::vector<json>> logs_;
  std::map<std::string, json> committed_;
  std::map<std::string, std::size_t> offsets_;  // By the id of the send.
  std::map<std::string, std::map<std::size_t, json>> cache_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug =
      ChosenBug(argc, argv, {"caches-from-zero", "forgets-ids", "reuses-ids", "serves-past-holes", "stands-in"});
  Broker(bug).Run();
}
