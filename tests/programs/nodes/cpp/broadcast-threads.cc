// Broadcast by two threads: handlers put what they learn in a queue, and another thread sends it to the other nodes.
//
// Each node must hear of each value from the one that a client sent it to, so no message may get lost.
//
// Wrong on purpose with `--bug NAME`, which only `--thread-schedule` with other values than fifo can show:
//
// counts-without-lock: the number of values to send is changed by both threads, and one change may undo another
// wakes-nobody: looks into the queue before it takes the lock to wait; what comes between the two wakes nobody

#include <condition_variable>
#include <deque>
#include <mutex>
#include <set>
#include <string>
#include <thread>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

namespace {

class Sender {
 public:
  Sender(Node& node, const std::string& bug) : node_(node), bug_(bug) {}

  void Start() {
    std::thread([this] { Run(); }).detach();
  }

  void Send(const json& value) {
    {
      const std::lock_guard lock(mutex_);
      queue_.push_back(value);
      if (bug_ != "counts-without-lock") count_ = count_ + 1;
    }
    if (bug_ == "counts-without-lock") count_ = count_ + 1;
    some_.notify_one();
  }

 private:
  // Sends each value of the queue to all other nodes.
  void Run() {
    for (;;) {
      const json value = Next();
      if (value.is_null()) continue;
      for (const std::string& peer : node_.peers()) node_.Send(peer, {{"type", "learn"}, {"value", value}});
    }
  }

  json Next() {
    const bool waits = bug_ == "wakes-nobody" && Count() == 0;
    std::unique_lock lock(mutex_);
    if (waits) some_.wait(lock);
    if (bug_ != "wakes-nobody") some_.wait(lock, [this] { return count_ > 0; });
    if (queue_.empty()) return nullptr;  // Woken without a reason.
    json value = std::move(queue_.front());
    queue_.pop_front();
    count_ = count_ - 1;
    return value;
  }

  int Count() {
    const std::lock_guard lock(mutex_);
    return count_;
  }

  Node& node_;
  const std::string bug_;
  std::mutex mutex_;  // Guards the queue and its count.
  std::condition_variable some_;
  std::deque<json> queue_;
  volatile int count_ = 0;  // Of the values in the queue.
};

}  // namespace

int main(int argc, char** argv) {
  Node node;
  Sender sender(node, ChosenBug(argc, argv, {"counts-without-lock", "wakes-nobody"}));
  std::set<json> values;
  node.On("topology", [&](const json&) -> json {
    sender.Start();
    return {{"type", "topology_ok"}};
  });
  node.On("broadcast", [&](const json& request) -> json {
    const json& value = request.at("body").at("message");
    if (values.insert(value).second) sender.Send(value);
    return {{"type", "broadcast_ok"}};
  });
  node.On("learn", [&](const json& message) { values.insert(message.at("body").at("value")); });
  node.On("read", [&](const json&) -> json { return {{"type", "read_ok"}, {"messages", values}}; });
  node.Run();
}
