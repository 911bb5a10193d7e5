// A queue with an active node and standbys, over shared storage. A record in the service lin-kv has the elements and
// the name of the active node, which changes it by cas. Standbys pass requests on, and take over when heartbeats cease.
//
// Wrong on purpose with `--bug NAME`:
//
// promotes-old-copy: a standby takes over with the elements that it read at its last check
// resends-to-successor: passes a request that got no answer on again when another node has become active
// saves-unfenced: the active node saves by a write, and so does not notice that another has taken over
// trusts-empty-copy: a standby answers a dequeue by itself when its last copy of the queue is empty

#include <iostream>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"
#include "txn.h"

namespace {

class Station {
 public:
  explicit Station(std::string bug) : bug_(std::move(bug)) {
    std::cerr << "starting as a standby\n";
    for (const char* type : {"enqueue", "dequeue"}) {
      node_.On(type, [this](const json& request) { return Route(request.at("body")); });
    }
    node_.On("pass", [this](const json& message) { return Serve(message.at("body").at("operation")); });
    node_.On("heartbeat", [this](const json& message) {
      if (record_.at("active") == message.at("src")) silence_ = 0;
    });
    node_.Every(Node::Milliseconds(200), [this] { Watch(); });
  }

  void Run() { node_.Run(); }

 private:
  json Route(const json& operation) {
    if (active_) return Serve(operation);
    const std::string active = record_.at("active");
    if (active.empty() || active == node_.id()) throw RpcError(11, "no node is known to be active");
    if (bug_ == "trusts-empty-copy" && operation.at("type") == "dequeue" && record_.at("elements").empty()) {
      return {{"type", "dequeue_ok"}, {"element", nullptr}};
    }
    try {
      json reply = node_.Rpc(active, {{"type", "pass"}, {"operation", operation}});
      reply.erase("in_reply_to");
      return reply;
    } catch (const RpcError& error) {
      if (bug_ == "resends-to-successor" && error.code == 0 && record_.at("active") != active) return Route(operation);
      throw;
    }
  }

  json Serve(const json& operation) {
    while (saving_) node_.Sleep(Node::Milliseconds(5));
    if (!active_) throw RpcError(11, "this node is a standby");
    json next = record_;
    json& elements = next.at("elements");
    json reply = {{"type", "enqueue_ok"}};
    if (operation.at("type") == "enqueue") {
      elements.push_back(operation.at("element"));
    } else {
      reply = {{"type", "dequeue_ok"}, {"element", elements.empty() ? json() : elements.front()}};
      if (!elements.empty()) elements.erase(0);
    }
    Save(next, bug_ != "saves-unfenced");
    return reply;
  }

  // Makes `next` the record. A node that cannot do so, or does not know whether it has, is a standby afterwards.
  void Save(json next, bool fenced) {
    next["version"] = record_.at("version").get<int>() + 1;
    saving_ = true;
    try {
      if (!fenced) WriteKey(node_, "lin-kv", "queue", next);
      if (fenced && !CasKey(node_, "lin-kv", "queue", record_, next)) throw RpcError(11, "the record has changed");
    } catch (const RpcError&) {
      if (active_) std::cerr << "becoming a standby\n";
      active_ = saving_ = false;
      silence_ = 0;
      throw;
    }
    saving_ = false;
    record_ = next;
  }

  void Watch() {
    if (active_) {
      for (const std::string& peer : node_.peers()) node_.Send(peer, {{"type", "heartbeat"}});
      return;
    }
    try {
      const json old = record_;
      record_ = ReadKey(node_, "lin-kv", "queue", old);
      if (record_.at("active") != old.at("active")) silence_ = 0;
      if (++silence_ < 4 && record_.at("version") != 0) return;
      json next = bug_ == "promotes-old-copy" ? old : record_;
      next["active"] = node_.id();
      Save(next, true);
      active_ = true;
      std::cerr << "becoming active at version " << record_.at("version") << "\n";
    } catch (const RpcError& error) {
      std::cerr << "staying a standby: " << error.what() << "\n";
    }
  }

  const std::string bug_;
  Node node_;
  json record_ = {{"active", ""}, {"version", 0}, {"elements", json::array()}};
  bool active_ = false;
  bool saving_ = false;
  int silence_ = 0;  // Checks since the last heartbeat.
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug =
      ChosenBug(argc, argv, {"promotes-old-copy", "resends-to-successor", "saves-unfenced", "trusts-empty-copy"});
  Station(bug).Run();
}
