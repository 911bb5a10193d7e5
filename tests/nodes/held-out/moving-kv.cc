// Lin-kv as one shard that moves: its owner hands it to the next node after a while, as a balancer would. Requests go
// to all nodes, again and again, and the owner answers. The answers move with the shard, and all is in a journal.
//
// Wrong on purpose with `--bug NAME`:
//
// installs-again: a handover that comes again overwrites what was written since
// leaves-answers: the answers that were given do not move with the shard
// notes-leaving-late: journals that the shard has left only when that is acknowledged
// reads-while-leaving: answers reads until the next owner has acknowledged the shard
// takes-shard-back: goes on as owner when its handover is not acknowledged for a while

#include <algorithm>
#include <cstdint>
#include <iostream>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "journal.h"
#include "node.h"
#include "register.h"
#include "txn.h"

namespace {

constexpr int kTicksToStay = 8;
constexpr int kAttempts = 8;

class Host {
 public:
  explicit Host(std::string bug) : bug_(std::move(bug)) {
    ReplayJournal([this](const json& record) { Apply(record); });
    Record({{"do", "boot"}});
    std::cerr << "starting in epoch " << epoch_ << (role_ == Role::kOwner ? ", as owner\n" : "\n");
    for (const char* type : {"read", "write", "cas"}) {
      node_.On(type, [this](const json& request) {
        const std::string id = node_.id() + "/" + std::to_string(boots_) + "/" + std::to_string(++asked_);
        open_[id] = {request, 0};
        Ask(id);
      });
    }
    node_.On("ask", [this](const json& message) {
      const json& body = message.at("body");
      const json reply = Serve(body.at("id"), body.at("operation"));
      if (!reply.is_null()) node_.Send(message.at("src"), {{"type", "tell"}, {"id", body.at("id")}, {"reply", reply}});
    });
    node_.On("tell", [this](const json& message) {
      Tell(message.at("body").at("id"), message.at("body").at("reply"));
    });
    node_.On("handover", [this](const json& message) { Install(message.at("src"), message.at("body")); });
    node_.On("installed", [this](const json& message) {
      if (role_ == Role::kLeaving && message.at("body").at("epoch") == epoch_ + 1) Record({{"do", "left"}});
    });
    node_.Every(Node::Milliseconds(100), [this] { Tick(); });
  }

  void Run() { node_.Run(); }

 private:
  enum class Role { kNone, kOwner, kLeaving };

  struct Open {
    json request;
    int attempts = 0;
  };

  void Ask(const std::string& id) {
    const json operation = open_.at(id).request.at("body");
    const json reply = Serve(id, operation);
    if (!reply.is_null()) return Tell(id, reply);
    for (const std::string& peer : node_.peers()) {
      node_.Send(peer, {{"type", "ask"}, {"id", id}, {"operation", operation}});
    }
    if (++open_.at(id).attempts == kAttempts) Tell(id, ErrorBody(0, "no owner answers"));
  }

  void Tell(const std::string& id, const json& reply) {
    const auto entry = open_.extract(id);
    if (!entry.empty()) node_.Reply(entry.mapped().request, reply);
  }

  // The reply, or null if the shard is not here.
  json Serve(const std::string& id, const json& operation) {
    const bool reads = operation.at("type") == "read";
    const bool lingers = role_ == Role::kLeaving && reads && bug_ == "reads-while-leaving";
    if (role_ != Role::kOwner && !lingers) return nullptr;
    if (reads) return ApplyToRegister(operation, values_[operation.at("key").dump()]);
    if (!answers_.contains(id)) Record({{"do", "change"}, {"id", id}, {"operation", operation}});
    return answers_.at(id);
  }

  void Install(const std::string& sender, json handover) {
    const std::int64_t epoch = handover.at("epoch");
    if (epoch > epoch_ || (epoch == epoch_ && role_ == Role::kOwner && bug_ == "installs-again")) {
      handover["do"] = "install";
      Record(handover);
      std::cerr << "owner in epoch " << epoch_ << "\n";
    }
    node_.Send(sender, {{"type", "installed"}, {"epoch", epoch}});
  }

  void Tick() {
    if (epoch_ == 0 && node_.id() == FirstNode(node_)) {
      Record({{"do", "install"}, {"epoch", 1}, {"values", values_}, {"answers", answers_}});
      std::cerr << "owner in epoch 1\n";
    }
    if (role_ == Role::kOwner && ++ticks_ >= kTicksToStay && !node_.peers().empty()) {
      std::cerr << "handing the shard to " << Next() << "\n";
      if (bug_ != "notes-leaving-late") AppendToJournal({{"do", "leave"}});
      role_ = Role::kLeaving;
    }
    if (role_ == Role::kLeaving && bug_ == "takes-shard-back" && ++ticks_ >= 2 * kTicksToStay) {
      Record({{"do", "install"}, {"epoch", epoch_}, {"values", values_}, {"answers", answers_}});
    }
    if (role_ == Role::kLeaving) {
      const json answers = bug_ == "leaves-answers" ? json::object() : answers_;
      node_.Send(Next(), {{"type", "handover"}, {"epoch", epoch_ + 1}, {"values", values_}, {"answers", answers}});
    }
    for (auto entry = open_.begin(); entry != open_.end();) {
      const std::string id = (entry++)->first;  // Asking may remove the entry.
      Ask(id);
    }
  }

  std::string Next() const {
    std::vector<std::string> peers = node_.peers();
    std::ranges::sort(peers);
    const auto next = std::ranges::upper_bound(peers, node_.id());
    return next == peers.end() ? peers.front() : *next;
  }

  void Record(const json& record) {
    AppendToJournal(record);
    Apply(record);
  }

  void Apply(const json& record) {
    const std::string action = record.at("do");
    if (action == "boot") {
      ++boots_;
    } else if (action == "change") {
      const json& operation = record.at("operation");
      answers_[record.at("id").get<std::string>()] = ApplyToRegister(operation, values_[operation.at("key").dump()]);
    } else if (action == "install") {
      role_ = Role::kOwner;
      ticks_ = 0;
      epoch_ = record.at("epoch");
      values_ = record.at("values");
      answers_ = record.at("answers");
    } else {
      role_ = action == "leave" ? Role::kLeaving : Role::kNone;
    }
  }

  const std::string bug_;
  Node node_;
  Role role_ = Role::kNone;
  int boots_ = 0;
  int asked_ = 0;
  int ticks_ = 0;           // Since the shard came.
  std::int64_t epoch_ = 0;  // In which the shard was here last.
  json values_ = json::object();
  json answers_ = json::object();  // To changes, by id.
  std::map<std::string, Open> open_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv,
                                    {"installs-again", "leaves-answers", "notes-leaving-late", "reads-while-leaving",
                                     "takes-shard-back"});
  Host(bug).Run();
}
