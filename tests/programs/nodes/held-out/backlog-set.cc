// A set with version vectors and backlogs. A node numbers the elements that are added at it, and pushes each once. It
// also shows its counts to one peer after another, and gets what it lacks from any origin: a piece of that peer's
// backlog, or all of its state if the backlog does not reach back far enough. It is not made for nodes that are killed.
//
// Wrong on purpose with `--bug NAME`:
//
// adopts-counts: takes the counts of a full state as they are, even that of its own elements if it is less
// claims-whole-backlog: a piece that was cut short says that it goes up to the sender's count
// jumps-gap: takes a push that is ahead of its count, and counts on from there
// keeps-old-backlog: keeps a backlog when a full state moves its count on, and serves it under the new numbers
// reaches-one-too-far: serves a peer from the backlog though the first element that it lacks has just left it

#include <algorithm>
#include <cstddef>
#include <deque>
#include <iostream>
#include <map>
#include <set>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

namespace {

constexpr int kBacklog = 10;
constexpr int kPiece = 6;

class Member {
 public:
  explicit Member(std::string bug) : bug_(std::move(bug)) {
    node_.On("add", [this](const json& request) -> json {
      const json& element = request.at("body").at("element");
      Origin& own = origins_[node_.id()];
      Extend(own, element);
      for (const std::string& peer : node_.peers()) {
        node_.Send(peer, {{"type", "push"}, {"number", own.count}, {"element", element}});
      }
      return {{"type", "add_ok"}};
    });
    node_.On("read", [this](const json&) -> json { return {{"type", "read_ok"}, {"value", elements_}}; });
    node_.On("push", [this](const json& message) {
      Origin& origin = origins_[message.at("src")];
      const int number = message.at("body").at("number");
      if (bug_ == "jumps-gap") origin.count = std::max(origin.count, number - 1);
      if (number == origin.count + 1) Extend(origin, message.at("body").at("element"));
    });
    node_.On("pull", [this](const json& message) { Answer(message.at("src"), message.at("body").at("counts")); });
    node_.On("piece", [this](const json& message) { TakePiece(message.at("body")); });
    node_.On("state", [this](const json& message) { TakeState(message.at("body")); });
    node_.Every(Node::Milliseconds(250), [this] {
      if (node_.peers().empty()) return;
      node_.Send(node_.peers().at(pulls_++ % node_.peers().size()), {{"type", "pull"}, {"counts", Counts()}});
    });
  }

  void Run() { node_.Run(); }

 private:
  struct Origin {
    int count = 0;             // This node has all of its elements up to this number.
    std::deque<json> backlog;  // The last of those.
  };

  void Extend(Origin& origin, const json& element) {
    elements_.insert(element);
    ++origin.count;
    origin.backlog.push_back(element);
    if (origin.backlog.size() > kBacklog) origin.backlog.pop_front();
  }

  json Counts() const {
    json counts = json::object();
    for (const auto& [name, origin] : origins_) counts[name] = origin.count;
    return counts;
  }

  void Answer(const std::string& peer, const json& counts) {
    for (const auto& [name, origin] : origins_) {
      const int theirs = counts.value(name, 0);
      if (theirs >= origin.count) continue;
      const int dropped = origin.count - static_cast<int>(origin.backlog.size());
      if (theirs + (bug_ == "reaches-one-too-far" ? 1 : 0) < dropped) {
        std::cerr << peer << " is too far behind, sending the full state\n";
        return node_.Send(peer, {{"type", "state"}, {"counts", Counts()}, {"elements", elements_}});
      }
      const int from = std::max(theirs, dropped);
      const int end = std::min(origin.count, from + kPiece);
      json elements = json::array();
      for (int at = from; at < end; ++at) elements.push_back(origin.backlog.at(at - dropped));
      const int last = bug_ == "claims-whole-backlog" ? origin.count : end;
      node_.Send(peer, {{"type", "piece"}, {"origin", name}, {"last", last}, {"elements", elements}});
    }
  }

  // A piece begins at a count that this node has shown, so no gap comes before it.
  void TakePiece(const json& piece) {
    Origin& origin = origins_[piece.at("origin")];
    int number = piece.at("last").get<int>() - static_cast<int>(piece.at("elements").size());
    for (const json& element : piece.at("elements")) {
      if (++number <= origin.count) continue;
      Extend(origin, element);
      origin.count = number;
    }
  }

  void TakeState(const json& state) {
    for (const json& element : state.at("elements")) elements_.insert(element);
    for (const auto& [name, value] : state.at("counts").items()) {
      Origin& origin = origins_[name];
      const int count = value;
      if (count == origin.count || (count < origin.count && bug_ != "adopts-counts")) continue;
      origin.count = count;
      if (bug_ != "keeps-old-backlog") origin.backlog.clear();
    }
  }

  const std::string bug_;
  Node node_;
  std::set<json> elements_;
  std::map<std::string, Origin> origins_;
  std::size_t pulls_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(
      argc, argv, {"adopts-counts", "claims-whole-backlog", "jumps-gap", "keeps-old-backlog", "reaches-one-too-far"});
  Member(bug).Run();
}
