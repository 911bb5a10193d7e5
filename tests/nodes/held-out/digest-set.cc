// A set with repair by digests. A node journals a new element and tells its peers once. From time to time it sends them
// a digest of each bucket, and they answer with their elements of the buckets that differ.
//
// Wrong on purpose with `--bug NAME`:
//
// caps-answer: cuts a long answer to a repair short, and always sends the same beginning
// leaves-index-empty: after a restart has its elements in the buckets, but not in the index that finds repeated ones
// stays-busy: a repair that gets no answer leaves the peer marked as being asked, and it is never asked again
// sums-elements: a digest is the sum of the elements, so different buckets may have the same

#include <cstddef>
#include <cstdint>
#include <functional>
#include <iostream>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "journal.h"
#include "node.h"

namespace {

class Replica {
 public:
  explicit Replica(std::string bug) : bug_(std::move(bug)) {
    ReplayJournal([this](const json& element) { Insert(element); });
    std::cerr << "starting with " << index_.size() << " elements\n";
    if (bug_ == "leaves-index-empty") index_.clear();
    node_.On("add", [this](const json& request) -> json {
      const json& element = request.at("body").at("element");
      Learn(element);
      for (const std::string& peer : node_.peers()) node_.Send(peer, {{"type", "hint"}, {"element", element}});
      return {{"type", "add_ok"}};
    });
    node_.On("read", [this](const json&) -> json {
      json all = json::array();
      for (const auto& bucket : buckets_) all.insert(all.end(), bucket.begin(), bucket.end());
      return {{"type", "read_ok"}, {"value", all}};
    });
    node_.On("hint", [this](const json& message) { Learn(message.at("body").at("element")); });
    node_.On("compare", [this](const json& message) { return Compare(message.at("body").at("digests")); });
    node_.Every(Node::Milliseconds(700), [this] { Repair(); });
  }

  void Run() { node_.Run(); }

 private:
  static constexpr std::size_t kBuckets = 4;
  static constexpr std::size_t kPage = 32;

  static std::uint64_t Hash(const json& element) { return std::hash<std::string>()(element.dump()); }

  void Insert(const json& element) {
    index_.insert(element);
    const std::size_t bucket = Hash(element) % kBuckets;
    buckets_[bucket].push_back(element);
    digests_[bucket] += bug_ == "sums-elements" ? element.get<std::uint64_t>() : Hash(element) >> 24;
  }

  void Learn(const json& element) {
    if (index_.contains(element)) return;
    AppendToJournal(element);
    Insert(element);
  }

  json Compare(const json& digests) {
    json elements = json::array();
    for (std::size_t i = 0; i < kBuckets; ++i) {
      if (digests.at(i) != digests_[i]) elements.insert(elements.end(), buckets_[i].begin(), buckets_[i].end());
    }
    if (bug_ == "caps-answer" && elements.size() > kPage) elements.erase(elements.begin() + kPage, elements.end());
    return {{"type", "compare_ok"}, {"elements", elements}};
  }

  void Repair() {
    const std::string peer = node_.peers().at(round_++ % node_.peers().size());
    if (!busy_.insert(peer).second) return;
    try {
      const json answer = node_.Rpc(peer, {{"type", "compare"}, {"digests", digests_}}, Node::Milliseconds(400));
      for (const json& element : answer.at("elements")) Learn(element);
    } catch (const RpcError& error) {
      std::cerr << error.what() << "\n";
      if (bug_ == "stays-busy") return;
    }
    busy_.erase(peer);
  }

  const std::string bug_;
  Node node_;
  std::set<json> index_;
  std::vector<json> buckets_ = std::vector<json>(kBuckets, json::array());
  std::vector<std::uint64_t> digests_ = std::vector<std::uint64_t>(kBuckets);
  std::set<std::string> busy_;  // The peers that are being asked.
  std::size_t round_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv, {"caps-answer", "leaves-index-empty", "stays-busy", "sums-elements"});
  Replica(bug).Run();
}
