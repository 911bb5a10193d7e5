// A counter that writes behind: a node sums up what it is told for each peer, and sends the sum as a numbered batch
// until that is acknowledged. Only one batch is on its way to a peer, so its number tells whether it is new.
//
// Wrong on purpose with `--bug NAME`; tests/fresh.tsv has the options that show it:
//
// clears-all: an acknowledgement also clears what was added since the batch left
// compares-with-last: takes any batch for new whose number is not the last one
// refills-batch: sends a batch again with the same number and a newer sum

#include <map>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

namespace {

struct Link {
  int unsent = 0;  // With the batch that is on its way.
  int batch = 0;
  int seq = 0;
  bool waits = false;
  int received = 0;
};

class Counter {
 public:
  explicit Counter(std::string bug) : bug_(std::move(bug)) {
    node_.On("add", [this](const json& request) -> json {
      const int delta = request.at("body").at("delta");
      total_ += delta;
      for (const std::string& peer : node_.peers()) links_[peer].unsent += delta;
      return {{"type", "add_ok"}};
    });
    node_.On("read", [this](const json&) -> json { return {{"type", "read_ok"}, {"value", total_}}; });
    node_.On("batch", [this](const json& message) {
      Link& link = links_[message.at("src")];
      const int seq = message.at("body").at("seq");
      if (bug_ == "compares-with-last" ? seq != link.received : seq > link.received) {
        total_ += message.at("body").at("sum").get<int>();
        link.received = seq;
      }
      node_.Send(message.at("src"), {{"type", "ack"}, {"seq", seq}});
    });
    node_.On("ack", [this](const json& message) {
      Link& link = links_[message.at("src")];
      if (!link.waits || message.at("body").at("seq") != link.seq) return;
      link.unsent = bug_ == "clears-all" ? 0 : link.unsent - link.batch;
      link.waits = false;
    });
    node_.Every(Node::Milliseconds(250), [this] {
      for (auto& [peer, link] : links_) Flush(peer, link);
    });
  }

  void Run() { node_.Run(); }

 private:
  void Flush(const std::string& peer, Link& link) {
    if (!link.waits && link.unsent == 0) return;
    if (!link.waits) ++link.seq;
    if (!link.waits || bug_ == "refills-batch") link.batch = link.unsent;
    link.waits = true;
    node_.Send(peer, {{"type", "batch"}, {"seq", link.seq}, {"sum", link.batch}});
  }

  const std::string bug_;
  Node node_;
  std::map<std::string, Link> links_;
  int total_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv, {"clears-all", "compares-with-last", "refills-batch"});
  Counter(bug).Run();
}
