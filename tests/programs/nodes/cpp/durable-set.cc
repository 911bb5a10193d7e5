// G-set on disk: a node that is killed comes back with its elements. It tells all others what it has, ten times a
// second.
//
// Wrong on purpose with `--bug NAME`; tests/bench/zoo.tsv has the options that show it:
//
// writes-in-groups: what comes within 100 ms of the last write is acknowledged now, and written with the next

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <set>
#include <string>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds kInterval{100};

class DurableSet {
 public:
  DurableSet(Node& node, const std::string& bug) : node_(node), bug_(bug) {
    std::ifstream file("elements");
    for (std::string line; std::getline(file, line) && !file.eof();) elements_.insert(json::parse(line));
    node.On("add", [this](const json& request) -> json {
      Learn(request.at("body").at("element"));
      if (bug_.empty() || Clock::now() - saved_at_ > kInterval) Save();
      return {{"type", "add_ok"}};
    });
    node.On("read", [this](const json&) -> json { return {{"type", "read_ok"}, {"value", elements_}}; });
    node.On("gossip", [this](const json& message) {
      for (const json& element : message.at("body").at("elements")) Learn(element);
    });
    node.Every(kInterval, [this] {
      Save();
      for (const std::string& peer : node_.peers()) node_.Send(peer, {{"type", "gossip"}, {"elements", elements_}});
    });
  }

 private:
  void Learn(const json& element) {
    if (elements_.insert(element).second) unsaved_ += element.dump() + "\n";
  }

  void Save() {
    if (unsaved_.empty()) return;
    std::FILE* file = std::fopen("elements", "a");
    if (file == nullptr || std::fwrite(unsaved_.data(), 1, unsaved_.size(), file) != unsaved_.size() ||
        std::fclose(file) != 0) {
      std::perror("elements");
      std::exit(1);
    }
    unsaved_.clear();
    saved_at_ = Clock::now();
  }

  Node& node_;
  const std::string bug_;
  std::set<json> elements_;
  std::string unsaved_;  // Lines that the file lacks.
  Clock::time_point saved_at_;
};

}  // namespace

int main(int argc, char** argv) {
  Node node;
  DurableSet set(node, ChosenBug(argc, argv, {"writes-in-groups"}));
  node.Run();
}
