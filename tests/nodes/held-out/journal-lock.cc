// A lock without leases. The first node keeps it, and writes each change to a journal; the others pass requests on,
// and ask again until they are answered. Answers are journaled with the changes, so that a request has one effect.
//
// Wrong on purpose with `--bug NAME`:
//
// checks-before-wait: looks whether the lock is free before it waits for its turn to commit
// counts-from-holder: after a restart counts tokens on from that of the holder, also if the lock is free
// evicts-at-restart: frees the lock when the node of its holder has started again
// journals-old-holder: journals with an answer the holder from before the request

#include <cstdint>
#include <iostream>
#include <map>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "journal.h"
#include "node.h"
#include "register.h"
#include "txn.h"

namespace {

class Keeper {
 public:
  explicit Keeper(std::string bug) : bug_(std::move(bug)) {
    ReplayJournal([this](const json& record) { Apply(record); });
    if (bug_ == "counts-from-holder" && holder_.empty()) token_ = 0;
    AppendToJournal({{"boot", ++boot_}});
    std::cerr << "starting for time " << boot_ << "\n";
    for (const char* type : {"acquire", "write", "release"}) {
      node_.On(type, [this](const json& request) { return Ask(request.at("body")); });
    }
    node_.On("ask", [this](const json& message) -> json {
      const json& body = message.at("body");
      return {{"type", "ask_ok"}, {"id", body.at("id")}, {"reply", Serve(message.at("src"), body)}};
    });
  }

  void Run() { node_.Run(); }

 private:
  json Ask(const json& operation) {
    const std::string id = node_.id() + "/" + std::to_string(boot_) + "/" + std::to_string(++asked_);
    const json question = {{"type", "ask"}, {"id", id}, {"boot", boot_}, {"operation", operation}};
    if (node_.id() == FirstNode(node_)) return Serve(node_.id(), question);
    for (int attempt = 0; attempt < 4; ++attempt) {
      try {
        const json answer = node_.Rpc(FirstNode(node_), question, Node::Milliseconds(200));
        if (answer.at("id") == id) return answer.at("reply");  // Another id is of an earlier life of this node.
      } catch (const RpcError& error) {
        if (error.code != 0) throw;
      }
    }
    throw RpcError(0, "the keeper does not answer");
  }

  json Serve(const std::string& origin, const json& question) {
    const json& operation = question.at("operation");
    const bool was_free = holder_.empty();
    node_.Sleep(Node::Milliseconds(2));  // Paces the commits, to spare the disk.
    const std::string id = question.at("id");
    if (answers_.contains(id)) return answers_.at(id);
    Greet(origin, question.at("boot"));
    const std::string before = holder_;
    json reply = Decide(origin, operation, bug_ == "checks-before-wait" ? was_free : holder_.empty());
    const std::string& holder = bug_ == "journals-old-holder" ? before : holder_;
    AppendToJournal(
        {{"id", id}, {"reply", reply}, {"holder", holder}, {"origin", origin_}, {"token", token_}, {"fence", fence_}});
    answers_[id] = reply;
    return reply;
  }

  void Greet(const std::string& origin, int boot) {
    int& known = boots_.try_emplace(origin, boot).first->second;
    if (boot <= known) return;
    known = boot;
    std::cerr << origin << " has started again\n";
    if (bug_ == "evicts-at-restart" && origin == origin_) holder_.clear();
  }

  json Decide(const std::string& origin, const json& operation, bool is_free) {
    if (operation.at("type") == "acquire") {
      if (!is_free && operation.at("holder") != holder_) return ErrorBody(22, "another client has the lock");
      holder_ = operation.at("holder");
      origin_ = origin;
      return {{"type", "acquire_ok"}, {"token", ++token_}};
    }
    const std::int64_t token = operation.at("token");
    if (operation.at("type") == "write") {
      if (token < fence_) return ErrorBody(22, "a greater token was used");
      fence_ = token;
      return {{"type", "write_ok"}};
    }
    if (operation.at("holder") != holder_ || token != token_) return ErrorBody(22, "the client has not the lock");
    holder_.clear();
    return {{"type", "release_ok"}};
  }

  void Apply(const json& record) {
    if (record.contains("boot")) {
      boot_ = record.at("boot");
      return;
    }
    answers_[record.at("id")] = record.at("reply");
    holder_ = record.at("holder");
    origin_ = record.at("origin");
    token_ = record.at("token");
    fence_ = record.at("fence");
  }

  const std::string bug_;
  Node node_;
  int boot_ = 0;
  int asked_ = 0;
  std::string holder_;
  std::string origin_;  // The node that the holder talks to.
  std::int64_t token_ = 0;
  std::int64_t fence_ = 0;  // The greatest token that has written.
  std::map<std::string, int> boots_;
  std::map<std::string, json> answers_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug =
      ChosenBug(argc, argv, {"checks-before-wait", "counts-from-holder", "evicts-at-restart", "journals-old-holder"});
  Keeper(bug).Run();
}
