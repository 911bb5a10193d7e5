// Broadcast along the topology. A node has an outbox for each neighbour, which it sends in batches, with growing pauses
// while the neighbour is silent. Values are in a journal; after a restart all of them are offered again.
//
// Wrong on purpose with `--bug NAME`:
//
// clears-when-down: empties the outbox of a neighbour that it takes for down
// journals-own-only: acknowledges a neighbour's values without writing them to the journal
// pauses-by-date: keeps the time of the next attempt by a clock that may be set
// settles-up-to: takes an acknowledgement for all values up to its greatest
// stops-at-known: drops the rest of a batch at the first value that it has already

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <iostream>
#include <map>
#include <set>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "journal.h"
#include "node.h"

namespace {

constexpr std::size_t kBatch = 40;
constexpr int kAttemptsUntilDown = 6;

class Relay {
 public:
  explicit Relay(std::string bug) : bug_(std::move(bug)) {
    ReplayJournal([this](const json& value) { values_.insert(value); });
    std::cerr << "starting with " << values_.size() << " values\n";
    node_.On("topology", [this](const json& request) -> json {
      for (const json& neighbour : request.at("body").at("topology").at(node_.id())) links_[neighbour].outbox = values_;
      return {{"type", "topology_ok"}};
    });
    node_.On("broadcast", [this](const json& request) -> json {
      Learn(request.at("body").at("message"), "");
      return {{"type", "broadcast_ok"}};
    });
    node_.On("read", [this](const json&) -> json { return {{"type", "read_ok"}, {"messages", values_}}; });
    node_.On("batch", [this](const json& message) {
      const json& values = message.at("body").at("values");
      for (const json& value : values) {
        if (!Learn(value, message.at("src")) && bug_ == "stops-at-known") break;
      }
      node_.Send(message.at("src"), {{"type", "received"}, {"values", values}});
    });
    node_.On("received", [this](const json& message) { Settle(message.at("src"), message.at("body").at("values")); });
    node_.Every(Node::Milliseconds(50), [this] {
      for (auto& [neighbour, link] : links_) Ship(neighbour, link);
    });
  }

  void Run() { node_.Run(); }

 private:
  struct Link {
    std::set<json> outbox;
    int attempts = 0;  // Since the last acknowledgement.
    std::chrono::nanoseconds next_attempt{0};
  };

  std::chrono::nanoseconds Now() const {
    if (bug_ == "pauses-by-date") return std::chrono::system_clock::now().time_since_epoch();
    return std::chrono::steady_clock::now().time_since_epoch();
  }

  // Whether the value is new.
  bool Learn(const json& value, const std::string& source) {
    if (!values_.insert(value).second) return false;
    if (source.empty() || bug_ != "journals-own-only") AppendToJournal(value);
    for (auto& [neighbour, link] : links_) {
      if (neighbour != source) link.outbox.insert(value);
    }
    return true;
  }

  void Settle(const std::string& neighbour, const json& values) {
    if (!links_.contains(neighbour)) return;
    Link& link = links_.at(neighbour);
    if (link.attempts >= kAttemptsUntilDown) std::cerr << neighbour << " is back\n";
    for (const json& value : values) link.outbox.erase(value);
    if (bug_ == "settles-up-to") link.outbox.erase(link.outbox.begin(), link.outbox.upper_bound(values.back()));
    link.attempts = 0;
    link.next_attempt = {};
  }

  void Ship(const std::string& neighbour, Link& link) {
    if (link.outbox.empty() || Now() < link.next_attempt) return;
    json values = json::array();
    for (const json& value : link.outbox) {
      if (values.size() == kBatch) break;
      values.push_back(value);
    }
    node_.Send(neighbour, {{"type", "batch"}, {"values", values}});
    link.next_attempt = Now() + Node::Milliseconds(std::min(++link.attempts, 5) * 120);
    if (link.attempts != kAttemptsUntilDown) return;
    std::cerr << neighbour << " seems to be down\n";
    if (bug_ == "clears-when-down") link.outbox.clear();
  }

  const std::string bug_;
  Node node_;
  std::set<json> values_;
  std::map<std::string, Link> links_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(
      argc, argv, {"clears-when-down", "journals-own-only", "pauses-by-date", "settles-up-to", "stops-at-known"});
  Relay(bug).Run();
}
