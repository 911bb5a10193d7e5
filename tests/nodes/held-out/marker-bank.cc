// A bank whose accounts are spread over the nodes. Money travels in channels that number their packets and repeat them
// until they are acknowledged. A read is a snapshot after Chandy and Lamport: markers go through all channels, and
// what was on its way before them is counted. It is not made for nodes that are killed.
//
// Wrong on purpose with `--bug NAME`:
//
// credits-on-arrival: books money when it arrives, ahead of a marker that is still missing
// hurries-markers: hands a marker on when it arrives, ahead of packets that are still missing
// records-in-one: counts money on its way for only one of the snapshots that wait for its channel
// repeats-last: takes the packet that it has delivered last for a new one

#include <algorithm>
#include <array>
#include <cstddef>
#include <iostream>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"
#include "register.h"

namespace {

using Balances = std::array<int, 5>;

class Branch {
 public:
  explicit Branch(std::string bug) : bug_(std::move(bug)) {
    std::cerr << "starting\n";
    balances_.fill(20);
    node_.On("transfer", [this](const json& request) {
      Post(Owner(request.at("body").at("from")), {{"do", "pay"}, {"request", request}});
    });
    node_.On("read", [this](const json& request) {
      const std::string id = node_.id() + "/" + std::to_string(++begun_);
      reads_[id].request = request;
      Mark(node_.id(), {{"do", "mark"}, {"id", id}, {"reader", node_.id()}});
    });
    node_.On("packet", [this](const json& message) { Receive(message.at("src"), message.at("body")); });
    node_.On("received", [this](const json& message) {
      channels_[message.at("src")].unacknowledged.erase(message.at("body").at("number").get<int>());
    });
    node_.Every(Node::Milliseconds(100), [this] { Repeat(); });
  }

  void Run() { node_.Run(); }

 private:
  struct Packet {
    json body;
    int ticks = 0;
  };

  struct Channel {
    int sent = 0;
    int delivered = 0;
    std::map<int, Packet> unacknowledged;
    std::map<int, json> early;
  };

  struct Snapshot {
    Balances balances{};
    std::set<std::string> open;  // Peers whose marker has not come.
  };

  struct Read {
    json request;
    std::map<std::string, Balances> parts;
  };

  std::string Owner(std::size_t account) const {
    std::vector<std::string> nodes = node_.peers();
    nodes.push_back(node_.id());
    std::ranges::sort(nodes);
    return nodes.at(account % nodes.size());
  }

  void Post(const std::string& dest, const json& content) {
    if (dest == node_.id()) return Deliver(dest, content);
    Channel& channel = channels_[dest];
    const json body = {{"type", "packet"}, {"number", ++channel.sent}, {"content", content}};
    channel.unacknowledged[channel.sent].body = body;
    node_.Send(dest, body);
  }

  void Repeat() {
    for (auto& [peer, channel] : channels_) {
      for (auto& [number, packet] : channel.unacknowledged) {
        if (++packet.ticks % 2 == 0) node_.Send(peer, packet.body);
      }
    }
  }

  void Receive(const std::string& peer, const json& body) {
    Channel& channel = channels_[peer];
    const int number = body.at("number");
    node_.Send(peer, {{"type", "received"}, {"number", number}});
    if (bug_ == "repeats-last" ? number < channel.delivered : number <= channel.delivered) return;
    const bool is_new = channel.early.insert_or_assign(number, body.at("content")).second;
    const bool hurries = bug_ == "credits-on-arrival";
    if (hurries && is_new && body.at("content").at("do") == "credit") Deliver(peer, body.at("content"));
    if (bug_ == "hurries-markers" && body.at("content").at("do") == "mark") Mark(peer, body.at("content"));
    while (!channel.early.empty() && channel.early.begin()->first <= channel.delivered + 1) {
      const auto packet = channel.early.extract(channel.early.begin());
      channel.delivered = packet.key();
      if (!hurries || packet.mapped().at("do") != "credit") Deliver(peer, packet.mapped());
    }
  }

  void Deliver(const std::string& from, const json& content) {
    const json& action = content.at("do");
    if (action == "pay") return Pay(from, content.at("request"));
    if (action == "credit") return Credit(from, content.at("account"), content.at("amount"));
    if (action == "mark") return Mark(from, content);
    if (action == "part") return Gather(from, content);
    node_.Reply(content.at("request"), content.at("reply"));
  }

  void Pay(const std::string& origin, const json& request) {
    const json& body = request.at("body");
    const int amount = body.at("amount");
    int& balance = balances_.at(body.at("from").get<std::size_t>());
    json reply = ErrorBody(22, "the account has too little");
    if (balance >= amount) {
      balance -= amount;
      Post(Owner(body.at("to")), {{"do", "credit"}, {"account", body.at("to")}, {"amount", amount}});
      reply = {{"type", "transfer_ok"}};
    }
    Post(origin, {{"do", "answer"}, {"request", request}, {"reply", reply}});
  }

  void Credit(const std::string& from, std::size_t account, int amount) {
    balances_.at(account) += amount;
    for (auto& [id, snapshot] : snapshots_) {
      if (!snapshot.open.contains(from)) continue;
      snapshot.balances.at(account) += amount;
      if (bug_ == "records-in-one") break;
    }
  }

  void Mark(const std::string& from, const json& marker) {
    const std::string id = marker.at("id");
    if (marked_.insert(id).second) {
      Snapshot& snapshot = snapshots_[id];
      for (std::size_t account = 0; account < balances_.size(); ++account) {
        if (Owner(account) == node_.id()) snapshot.balances.at(account) = balances_.at(account);
      }
      snapshot.open.insert(node_.peers().begin(), node_.peers().end());
      for (const std::string& peer : node_.peers()) Post(peer, marker);
    }
    const auto found = snapshots_.find(id);
    if (found == snapshots_.end()) return;
    found->second.open.erase(from);
    if (!found->second.open.empty()) return;
    const json part = {{"do", "part"}, {"id", id}, {"balances", found->second.balances}};
    snapshots_.erase(found);
    Post(marker.at("reader"), part);
  }

  void Gather(const std::string& from, const json& part) {
    const auto found = reads_.find(part.at("id").get<std::string>());
    if (found == reads_.end()) return;
    Read& read = found->second;
    read.parts[from] = part.at("balances").get<Balances>();
    if (read.parts.size() <= node_.peers().size()) return;
    Balances all{};
    for (std::size_t account = 0; account < all.size(); ++account) {
      all.at(account) = read.parts.at(Owner(account)).at(account);
    }
    node_.Reply(read.request, {{"type", "read_ok"}, {"balances", all}});
    reads_.erase(found);
  }

  const std::string bug_;
  Node node_;
  Balances balances_{};  // Only those of this node's accounts count.
  int begun_ = 0;
  std::map<std::string, Channel> channels_;
  std::map<std::string, Snapshot> snapshots_;
  std::set<std::string> marked_;
  std::map<std::string, Read> reads_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug =
      ChosenBug(argc, argv, {"credits-on-arrival", "hurries-markers", "records-in-one", "repeats-last"});
  Branch(bug).Run();
}
