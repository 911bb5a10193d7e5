// A queue in one node: a ring that grows, a journal of numbered changes, and now and then a checkpoint, which is put
// together a few elements at a time while requests go on. A start loads the checkpoint and replays the later changes.
//
// Wrong on purpose with `--bug NAME`:
//
// empties-journal: empties the journal after a checkpoint, with the changes that came while it was made
// grows-in-place: enlarges the ring without unwrapping it
// numbers-from-replay: numbers its changes from 1 again after a start that had nothing to replay
// replays-last: replays the last change that the checkpoint has already
// stamps-at-end: a checkpoint has the elements of its beginning, and the number of its end

#include <fcntl.h>
#include <unistd.h>

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "journal.h"
#include "node.h"

namespace {

constexpr std::size_t kFirstCapacity = 64;
constexpr std::size_t kElementsAtATime = 16;

class Queue {
 public:
  explicit Queue(std::string bug) : bug_(std::move(bug)), ring_(kFirstCapacity) {
    Recover();
    node_.On("enqueue", [this](const json& request) -> json {
      Record({{"number", number_ + 1}, {"element", request.at("body").at("element")}});
      return {{"type", "enqueue_ok"}};
    });
    node_.On("dequeue", [this](const json&) -> json {
      json element;
      if (size_ > 0) {
        element = ring_.at(head_);
        Record({{"number", number_ + 1}});
      }
      return {{"type", "dequeue_ok"}, {"element", element}};
    });
    node_.Every(Node::Milliseconds(700), [this] { Checkpoint(); });
  }

  void Run() { node_.Run(); }

 private:
  void Recover() {
    if (std::ifstream in("checkpoint"); in) {
      const json checkpoint = json::parse(in);
      for (const json& element : checkpoint.at("elements")) Push(element);
      saved_ = checkpoint.at("number");
      if (bug_ != "numbers-from-replay") number_ = saved_;
    }
    const std::int64_t first = bug_ == "replays-last" ? saved_ : saved_ + 1;
    ReplayJournal([this, first](const json& record) {
      if (record.at("number").get<std::int64_t>() >= first) Apply(record);
    });
    std::cerr << "starting with " << size_ << " elements\n";
  }

  void Record(const json& record) {
    AppendToJournal(record);
    Apply(record);
  }

  void Apply(const json& record) {
    number_ = record.at("number");
    if (record.contains("element")) return Push(record.at("element"));
    if (size_ == 0) return;
    head_ = (head_ + 1) % ring_.size();
    --size_;
  }

  void Push(const json& element) {
    if (size_ == ring_.size()) {
      if (bug_ != "grows-in-place") {
        ring_ = Elements();
        head_ = 0;
      }
      ring_.resize(2 * size_);
    }
    ring_.at((head_ + size_++) % ring_.size()) = element;
  }

  std::vector<json> Elements() const {
    std::vector<json> elements;
    elements.reserve(size_);
    for (std::size_t place = 0; place < size_; ++place) elements.push_back(ring_.at((head_ + place) % ring_.size()));
    return elements;
  }

  void Checkpoint() {
    if (number_ == saved_) return;
    const std::int64_t number = number_;
    json elements = json::array();
    for (const json& element : Elements()) {
      elements.push_back(element);
      if (elements.size() % kElementsAtATime == 0) node_.Sleep(Node::Milliseconds(4));  // Lets requests in.
    }
    saved_ = bug_ == "stamps-at-end" ? number_ : number;
    const std::string text = json({{"number", saved_}, {"elements", elements}}).dump();
    const int file = open("checkpoint.new", O_CREAT | O_WRONLY | O_TRUNC, 0644);
    if (write(file, text.data(), text.size()) != static_cast<ssize_t>(text.size()) || fsync(file) != 0 ||
        close(file) != 0 || std::rename("checkpoint.new", "checkpoint") != 0) {
      std::perror("checkpoint");
      std::_Exit(1);
    }
    if (bug_ == "empties-journal" && truncate("journal", 0) != 0) std::perror("journal");
    std::cerr << "checkpoint at change " << saved_ << "\n";
  }

  const std::string bug_;
  Node node_;
  std::vector<json> ring_;
  std::size_t head_ = 0;
  std::size_t size_ = 0;
  std::int64_t number_ = 0;  // Of the last change.
  std::int64_t saved_ = 0;   // Of the last change that the checkpoint has.
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(
      argc, argv, {"empties-journal", "grows-in-place", "numbers-from-replay", "replays-last", "stamps-at-end"});
  Queue(bug).Run();
}
