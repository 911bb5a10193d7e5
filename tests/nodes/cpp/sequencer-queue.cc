// A queue of which every node has a copy. The first node numbers the operations, and all carry them out in that order.
// A node submits an operation until it has carried it out, and fetches the entries that it has missed.
//
// Wrong on purpose with `--bug NAME`; tests/fresh.tsv has the options that show it:
//
// drains-past-gaps: when one gap is filled, carries out all that it has held back
// ignores-origin: takes another node's operation of the same number for its own
// remembers-few: looks for a repeated operation in the last eight entries only

#include <algorithm>
#include <cstddef>
#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"
#include "txn.h"

namespace {

constexpr std::size_t kWindow = 8;
constexpr int kPage = 16;

class Member {
 public:
  explicit Member(std::string bug) : bug_(std::move(bug)) {
    for (const char* type : {"enqueue", "dequeue"}) {
      node_.On(type, [this](const json& request) {
        waiting_[++last_id_] = request;
        Submit(last_id_);
      });
    }
    node_.On("submit", [this](const json& message) { Order(message.at("body").at("op")); });
    node_.On("deliver", [this](const json& message) { Deliver(message.at("body")); });
    node_.On("fetch", [this](const json& message) {
      const int from = message.at("body").at("from");
      const int end = std::min(from + kPage, static_cast<int>(log_.size()));
      for (int seq = from; seq < end; ++seq) Tell(message.at("src"), seq);
    });
    node_.Every(Node::Milliseconds(200), [this] {
      for (const auto& [id, request] : waiting_) {
        if (id <= overdue_) Submit(id);
      }
      overdue_ = last_id_;
      if (!held_.empty() || !waiting_.empty()) node_.Send(FirstNode(node_), {{"type", "fetch"}, {"from", next_}});
    });
  }

  void Run() { node_.Run(); }

 private:
  void Submit(int id) {
    const json& body = waiting_.at(id).at("body");
    json op = {{"origin", node_.id()}, {"id", id}, {"f", body.at("type")}};
    if (body.contains("element")) op["element"] = body.at("element");
    node_.Send(FirstNode(node_), {{"type", "submit"}, {"op", op}});
  }

  void Order(const json& op) {
    const bool recent = bug_ == "remembers-few" && log_.size() > kWindow;
    if (std::find(recent ? log_.end() - kWindow : log_.begin(), log_.end(), op) != log_.end()) return;
    const int seq = static_cast<int>(log_.size());
    log_.push_back(op);
    Tell(node_.id(), seq);
    for (const std::string& peer : node_.peers()) Tell(peer, seq);
  }

  void Tell(const std::string& member, int seq) {
    node_.Send(member, {{"type", "deliver"}, {"seq", seq}, {"op", log_.at(seq)}});
  }

  void Deliver(const json& body) {
    const int seq = body.at("seq");
    if (seq < next_) return;
    held_[seq] = body.at("op");
    if (seq > next_) return;
    while (!held_.empty() && (held_.begin()->first == next_ || bug_ == "drains-past-gaps")) {
      next_ = held_.begin()->first + 1;
      Apply(held_.begin()->second);
      held_.erase(held_.begin());
    }
  }

  void Apply(const json& op) {
    json reply = {{"type", "enqueue_ok"}};
    if (op.at("f") == "enqueue") {
      queue_.push_back(op.at("element"));
    } else {
      reply = {{"type", "dequeue_ok"}, {"element", queue_.empty() ? json() : queue_.front()}};
      if (!queue_.empty()) queue_.pop_front();
    }
    if (op.at("origin") != node_.id() && bug_ != "ignores-origin") return;
    const auto found = waiting_.find(op.at("id").get<int>());
    if (found == waiting_.end() || found->second.at("body").at("type") != op.at("f")) return;
    node_.Reply(found->second, reply);
    waiting_.erase(found);
  }

  const std::string bug_;
  Node node_;
  std::vector<json> log_;        // Only at the first node.
  std::map<int, json> held_;     // Entries that came before their turn.
  std::map<int, json> waiting_;  // Requests of clients.
  std::deque<json> queue_;
  int next_ = 0;
  int last_id_ = 0;
  int overdue_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv, {"drains-past-gaps", "ignores-origin", "remembers-few"});
  Member(bug).Run();
}
