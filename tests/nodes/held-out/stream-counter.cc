// A counter whose nodes stream their additions to each other. A node journals its additions in groups, answers them
// then, and sends each peer those beyond the position that the peer has confirmed. It drops what all peers have.
//
// Wrong on purpose with `--bug NAME`:
//
// applies-overlap: adds all of a piece of which only the end is new
// ships-unsaved: sends additions that are not yet in its journal
// skips-zero-sums: does not journal a piece whose additions cancel out, and so forgets its position
// trims-for-reachable: does not wait for a silent peer before it drops additions

#include <algorithm>
#include <cstddef>
#include <deque>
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

constexpr int kSilentTicks = 15;

class Counter {
 public:
  explicit Counter(std::string bug) : bug_(std::move(bug)) {
    ReplayJournal([this](const json& record) { Replay(record); });
    std::cerr << "starting with " << saved_ << " additions of its own\n";
    node_.On("read", [this](const json&) -> json { return {{"type", "read_ok"}, {"value", total_}}; });
    node_.On("add", [this](const json& request) {
      stream_.push_back(request.at("body").at("delta").get<int>());
      waiting_.push_back(request);
    });
    node_.On("piece", [this](const json& message) { Receive(message.at("src"), message.at("body")); });
    node_.On("position", [this](const json& message) {
      Peer& peer = peers_[message.at("src")];
      if (peer.silent >= kSilentTicks) std::cerr << message.at("src") << " is back\n";
      peer.silent = 0;
      peer.confirmed = std::max(peer.confirmed, message.at("body").at("at").get<std::size_t>());
    });
    node_.Every(Node::Milliseconds(250), [this] { Flush(); });
    node_.Every(Node::Milliseconds(100), [this] { Ship(); });
  }

  void Run() { node_.Run(); }

 private:
  struct Peer {
    std::size_t confirmed = 0;  // Of this node's stream.
    std::size_t received = 0;   // Of the peer's stream.
    int silent = 0;
  };

  void Replay(const json& record) {
    if (record.contains("peer")) return Absorb(record);
    for (const json& delta : record.at("own")) {
      stream_.push_back(delta.get<int>());
      total_ += stream_.back();
      ++saved_;
    }
  }

  void Absorb(const json& record) {
    peers_[record.at("peer")].received = record.at("end");
    total_ += record.at("sum").get<int>();
  }

  std::size_t End() const { return dropped_ + stream_.size(); }

  std::vector<int> Piece(std::size_t from, std::size_t end) const {
    std::vector<int> deltas;
    for (std::size_t at = from; at < end; ++at) deltas.push_back(stream_.at(at - dropped_));
    return deltas;
  }

  void Flush() {
    if (waiting_.empty()) return;
    const std::vector<int> deltas = Piece(saved_, End());
    AppendToJournal({{"own", deltas}});
    saved_ = End();
    for (const int delta : deltas) total_ += delta;
    for (const json& request : std::exchange(waiting_, {})) node_.Reply(request, {{"type", "add_ok"}});
  }

  void Ship() {
    const std::size_t end = bug_ == "ships-unsaved" ? End() : saved_;
    std::size_t everywhere = saved_;
    for (const std::string& name : node_.peers()) {
      Peer& peer = peers_[name];
      if (++peer.silent == kSilentTicks) std::cerr << name << " is silent\n";
      const std::size_t from = std::clamp(peer.confirmed, dropped_, end);
      node_.Send(name, {{"type", "piece"}, {"from", from}, {"deltas", Piece(from, end)}});
      if (peer.silent < kSilentTicks || bug_ != "trims-for-reachable") everywhere = std::min(everywhere, from);
    }
    for (; dropped_ < everywhere; ++dropped_) stream_.pop_front();
  }

  void Receive(const std::string& name, const json& piece) {
    const Peer& peer = peers_[name];
    const json& deltas = piece.at("deltas");
    const std::size_t from = piece.at("from");
    if (from <= peer.received && from + deltas.size() > peer.received) {
      const std::size_t known = bug_ == "applies-overlap" ? 0 : peer.received - from;
      int sum = 0;
      for (std::size_t at = known; at < deltas.size(); ++at) sum += deltas.at(at).get<int>();
      const json record = {{"peer", name}, {"end", from + deltas.size()}, {"sum", sum}};
      if (sum != 0 || bug_ != "skips-zero-sums") AppendToJournal(record);
      Absorb(record);
    }
    node_.Send(name, {{"type", "position"}, {"at", peer.received}});
  }

  const std::string bug_;
  Node node_;
  int total_ = 0;
  std::deque<int> stream_;  // This node's additions, but for the first `dropped_`.
  std::size_t dropped_ = 0;
  std::size_t saved_ = 0;
  std::vector<json> waiting_;
  std::map<std::string, Peer> peers_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug =
      ChosenBug(argc, argv, {"applies-overlap", "ships-unsaved", "skips-zero-sums", "trims-for-reachable"});
  Counter(bug).Run();
}
