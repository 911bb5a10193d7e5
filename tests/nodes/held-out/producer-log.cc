// Logs at one broker, the first node, with idempotent producers. Each node collects sends in numbered batches, and
// sends these until they are answered. The broker journals a batch with its offsets, and answers a repeated one with
// the same.
//
// Wrong on purpose with `--bug NAME`:
//
// acknowledges-overtaken: takes a batch for a repeated one if a later one of its producer has come, and drops it
// answers-log-end: answers a repeated batch with offsets that it counts back from the present end of the log
// one-offset-per-key: all messages of a batch that have the same key are told the offset of the first
// remembers-five: the broker remembers only the last five batches of a producer, though more may be on their way
// replays-by-key: rebuilds a batch from the journal through a map, which keeps one message of each key

#include <algorithm>
#include <cstddef>
#include <iostream>
#include <map>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "journal.h"
#include "node.h"
#include "txn.h"

namespace {

class Broker {
 public:
  explicit Broker(std::string bug) : bug_(std::move(bug)) {
    ReplayJournal([this](const json& record) { Replay(record); });
    std::cerr << "starting as producer " << producer_ << " with " << logs_.size() << " logs\n";
    node_.On("send", [this](const json& request) { open_.push_back(request); });
    for (const char* type : {"poll", "commit_offsets", "list_committed_offsets"}) {
      node_.On(type, [this](const json& request) { return Ask(request.at("body")); });
    }
    node_.On("ask", [this](const json& message) -> json {
      const json& body = message.at("body");
      return {{"type", "ask_ok"}, {"producer", body.at("producer")}, {"reply", Serve(body.at("operation"))}};
    });
    node_.On("batch", [this](const json& message) { Receive(message.at("src"), message.at("body")); });
    node_.On("stored", [this](const json& message) { Finish(message.at("body")); });
    node_.Every(Node::Milliseconds(40), [this] { Seal(); });
    node_.Every(Node::Milliseconds(300), [this] {
      for (const auto& batch : flying_) Ship(batch.first);
    });
  }

  void Run() { node_.Run(); }

 private:
  json Ask(const json& operation) {
    if (node_.id() == FirstNode(node_)) return Serve(operation);
    const json question = {{"type", "ask"}, {"producer", producer_}, {"operation", operation}};
    const json answer = node_.Rpc(FirstNode(node_), question);
    if (answer.at("producer") != producer_) throw RpcError(0, "the answer is for an earlier life of this node");
    return answer.at("reply");
  }

  json Serve(const json& operation) {
    json found = json::object();
    if (operation.at("type") == "list_committed_offsets") {
      for (const json& key : operation.at("keys")) {
        if (committed_.contains(key)) found[key.get<std::string>()] = committed_.at(key);
      }
      return {{"type", "list_committed_offsets_ok"}, {"offsets", found}};
    }
    if (operation.at("type") == "commit_offsets") {
      AppendToJournal(operation);
      Replay(operation);
      return {{"type", "commit_offsets_ok"}};
    }
    for (const auto& [key, from] : operation.at("offsets").items()) {
      const std::vector<json>& log = logs_[key];
      for (std::size_t i = from; i < log.size(); ++i) found[key].push_back(json::array({i, log[i]}));
    }
    return {{"type", "poll_ok"}, {"msgs", found}};
  }

  void Seal() {
    if (open_.empty()) return;
    flying_[++sequence_] = std::exchange(open_, {});
    Ship(sequence_);
  }

  void Ship(int sequence) {
    json sends = json::array();
    for (const json& request : flying_.at(sequence)) sends.push_back(request.at("body"));
    node_.Send(FirstNode(node_),
               {{"type", "batch"}, {"producer", producer_}, {"sequence", sequence}, {"sends", sends}});
  }

  void Finish(const json& body) {
    if (body.at("producer") != producer_) return;
    const auto batch = flying_.extract(body.at("sequence").get<int>());
    if (batch.empty()) return;
    std::map<json, json> first;
    for (std::size_t i = 0; i < batch.mapped().size(); ++i) {
      const json& request = batch.mapped()[i];
      json offset = body.at("offsets").at(i);
      if (bug_ == "one-offset-per-key") offset = first.emplace(request.at("body").at("key"), offset).first->second;
      node_.Reply(request, {{"type", "send_ok"}, {"offset", offset}});
    }
  }

  void Receive(const std::string& origin, const json& batch) {
    auto& stored = offsets_[batch.at("producer")];
    const int sequence = batch.at("sequence");
    const bool overtaken = stored.upper_bound(sequence) != stored.end();
    json offsets;
    if (stored.contains(sequence)) {
      offsets = bug_ == "answers-log-end" ? LastOffsets(batch) : stored.at(sequence);
    } else if (overtaken && bug_ == "acknowledges-overtaken") {
      offsets = LastOffsets(batch);
    } else {
      AppendToJournal(batch);
      offsets = Append(batch, batch.at("sends"));
      if (bug_ == "remembers-five" && stored.size() > 5) stored.erase(stored.begin());
    }
    node_.Send(origin,
               {{"type", "stored"}, {"producer", batch.at("producer")}, {"sequence", sequence}, {"offsets", offsets}});
  }

  // The offsets that a batch has if nothing was appended after it.
  json LastOffsets(const json& batch) {
    std::map<std::string, std::size_t> left;
    for (const json& send : batch.at("sends")) ++left[send.at("key")];
    json offsets = json::array();
    for (const json& send : batch.at("sends")) {
      const std::size_t size = logs_[send.at("key")].size();
      offsets.push_back(size - std::min(size, left[send.at("key")]--));
    }
    return offsets;
  }

  json Append(const json& batch, const json& sends) {
    for (const json& send : sends) logs_[send.at("key")].push_back(send.at("msg"));
    return offsets_[batch.at("producer")][batch.at("sequence")] = LastOffsets(batch);
  }

  void Replay(const json& record) {
    if (record.at("type") == "commit_offsets") {
      for (const auto& [key, offset] : record.at("offsets").items()) {
        committed_[key] = std::max(committed_[key], offset.get<int>());
      }
      return;
    }
    json sends = record.at("sends");
    if (bug_ == "replays-by-key") {
      json by_key = json::object();
      for (const json& send : sends) by_key[send.at("key").get<std::string>()] = send;
      sends = by_key;
    }
    Append(record, sends);
  }

  const std::string bug_;
  Node node_;
  const unsigned producer_ = std::random_device()();  // New at each start, so that numbers may begin again.
  int sequence_ = 0;
  std::vector<json> open_;
  std::map<int, std::vector<json>> flying_;
  std::map<std::string, std::vector<json>> logs_;
  std::map<std::string, int> committed_;
  std::map<json, std::map<int, json>> offsets_;  // By producer and number of the batch.
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv,
                                    {"acknowledges-overtaken", "answers-log-end", "one-offset-per-key",
                                     "remembers-five", "replays-by-key"});
  Broker(bug).Run();
}
