// G-set by deltas: a node numbers the elements that were added at it, and sends each peer those that it has not
// acknowledged, a page at a time. All elements are in a journal.
//
// Wrong on purpose with `--bug NAME`; tests/fresh.tsv has the options that show it:
//
// acknowledges-latest: takes a late acknowledgement for that of the latest delta
// skips-after-page: a full page claims to reach to the end of the backlog
// starts-at-end: after a restart takes all in its journal for sent

#include <algorithm>
#include <cstddef>
#include <iostream>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "journal.h"
#include "node.h"

namespace {

constexpr std::size_t kPage = 12;

class Replica {
 public:
  explicit Replica(std::string bug) : bug_(std::move(bug)) {
    ReplayJournal([this](const json& record) { Apply(record); });
    if (bug_ == "starts-at-end") first_ = own_.size();
    std::cerr << "starting with " << elements_.size() << " elements\n";
    node_.On("add", [this](const json& request) -> json {
      Record(true, json::array({request.at("body").at("element")}));
      return {{"type", "add_ok"}};
    });
    node_.On("read", [this](const json&) -> json { return {{"type", "read_ok"}, {"value", elements_}}; });
    node_.On("delta", [this](const json& message) {
      Record(false, message.at("body").at("elements"));
      node_.Send(message.at("src"), {{"type", "ack"}, {"upto", message.at("body").at("upto")}});
    });
    node_.On("ack", [this](const json& message) {
      const std::string peer = message.at("src");
      const std::size_t upto = message.at("body").at("upto");
      acknowledged_[peer] = std::max(acknowledged_[peer], bug_ == "acknowledges-latest" ? sent_[peer] : upto);
    });
    node_.Every(Node::Milliseconds(200), [this] {
      for (const std::string& peer : node_.peers()) Ship(peer);
    });
  }

  void Run() { node_.Run(); }

 private:
  void Record(bool own, const json& elements) {
    const json record = {{"own", own}, {"elements", elements}};
    AppendToJournal(record);
    Apply(record);
  }

  void Apply(const json& record) {
    for (const json& element : record.at("elements")) {
      elements_.insert(element);
      if (record.at("own").get<bool>()) own_.push_back(element);
    }
  }

  void Ship(const std::string& peer) {
    const std::size_t from = std::max(first_, acknowledged_[peer]);
    const std::size_t end = std::min(from + kPage, own_.size());
    if (from >= end) return;
    json page;
    for (std::size_t place = from; place < end; ++place) page.push_back(own_[place]);
    sent_[peer] = bug_ == "skips-after-page" ? own_.size() : end;
    node_.Send(peer, {{"type", "delta"}, {"upto", sent_[peer]}, {"elements", page}});
  }

  const std::string bug_;
  Node node_;
  std::set<json> elements_;
  std::vector<json> own_;
  std::size_t first_ = 0;  // Where to begin with a peer that has acknowledged nothing.
  std::map<std::string, std::size_t> sent_;
  std::map<std::string, std::size_t> acknowledged_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv, {"acknowledges-latest", "skips-after-page", "starts-at-end"});
  Replica(bug).Run();
}
