// Unique ids that are kept dense. The first node lends ranges of numbers and notes that in a journal. A node that is
// idle gives the rest of its range back, and such rests are lent again before new numbers are.
//
// Wrong on purpose with `--bug NAME`:
//
// frees-twice: takes a rest back without looking whether its loan is still open
// journals-new-only: does not journal a loan that is made of a rest
// keeps-unconfirmed: goes on with a rest whose return was not confirmed
// uses-while-returning: keeps its range until the lender has confirmed the return

#include <algorithm>
#include <deque>
#include <iostream>
#include <set>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "journal.h"
#include "node.h"
#include "txn.h"

namespace {

constexpr int kRangeSize = 8;

class Ids {
 public:
  explicit Ids(std::string bug) : bug_(std::move(bug)) {
    ReplayJournal([this](const json& record) { Apply(record); });
    Record({{"type", "boot"}});
    std::cerr << "starting, life " << life_ << "\n";
    node_.On("generate", [this](const json&) -> json { return {{"type", "generate_ok"}, {"id", Generate()}}; });
    for (const char* type : {"borrow", "return"}) {
      node_.On(type, [this](const json& message) -> json { return Serve(message.at("body")); });
    }
    node_.Every(Node::Milliseconds(200), [this] {
      if (!std::exchange(used_, false) && next_ < end_) GiveBack();
    });
  }

  void Run() { node_.Run(); }

 private:
  int Generate() {
    if (next_ == end_) {
      const json loan = Ask({{"type", "borrow"}});
      if (next_ == end_) {  // Another request may have brought a range in the meantime.
        loan_ = loan.at("loan");
        next_ = loan.at("first");
        end_ = loan.at("end");
      }
    }
    used_ = true;
    return next_++;
  }

  void GiveBack() {
    const int loan = loan_;
    const json rest = {{"type", "return"}, {"loan", loan}, {"first", next_}, {"end", end_}};
    if (bug_ != "uses-while-returning") next_ = end_;
    try {
      Ask(rest);
    } catch (const RpcError& error) {
      std::cerr << "giving up on returning loan " << loan << ": " << error.text << "\n";
      if (bug_ == "keeps-unconfirmed" && loan_ == loan) {
        next_ = rest.at("first");
        return;
      }
    }
    if (loan_ == loan) next_ = end_;
  }

  json Ask(json question) {
    question["life"] = life_;
    const std::string lender = FirstNode(node_);
    if (lender == node_.id()) return Serve(question);
    for (int attempt = 0; attempt < 4; ++attempt) {
      try {
        json answer = node_.Rpc(lender, question, Node::Milliseconds(200));
        if (answer.at("life") == life_) return answer;  // Numbers of messages begin again in each life.
      } catch (const RpcError& error) {
        if (error.code != 0) throw;
      }
    }
    throw RpcError(11, "the lender does not answer");
  }

  json Serve(const json& question) {
    if (question.at("type") == "return") {
      if (open_.contains(question.at("loan").get<int>()) || bug_ == "frees-twice") Record(question);
      return {{"type", "return_ok"}, {"life", question.at("life")}};
    }
    const bool reused = !rests_.empty();
    const auto [first, end] = reused ? rests_.front() : std::pair(fresh_, fresh_ + kRangeSize);
    json loan = {{"type", "borrow_ok"}, {"loan", loans_ + 1}, {"first", first}, {"end", end}, {"reused", reused}};
    if (!reused || bug_ != "journals-new-only") AppendToJournal(loan);
    Apply(loan);
    loan["life"] = question.at("life");
    return loan;
  }

  void Record(const json& record) {
    AppendToJournal(record);
    Apply(record);
  }

  void Apply(const json& record) {
    if (record.at("type") == "boot") {
      ++life_;
    } else if (record.at("type") == "return") {
      open_.erase(record.at("loan").get<int>());
      rests_.emplace_back(record.at("first").get<int>(), record.at("end").get<int>());
    } else {
      loans_ = record.at("loan");
      open_.insert(loans_);
      fresh_ = std::max(fresh_, record.at("end").get<int>());
      if (record.at("reused").get<bool>()) rests_.pop_front();
    }
  }

  const std::string bug_;
  Node node_;
  int life_ = 0;
  int loan_ = 0;
  int next_ = 0;
  int end_ = 0;
  bool used_ = false;  // Since the last tick.

  // The lender's books.
  int fresh_ = 0;
  int loans_ = 0;
  std::set<int> open_;
  std::deque<std::pair<int, int>> rests_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug =
      ChosenBug(argc, argv, {"frees-twice", "journals-new-only", "keeps-unconfirmed", "uses-while-returning"});
  Ids(bug).Run();
}
