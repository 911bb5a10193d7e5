// A map by viewstamped replication. The primary of a view orders all operations in a log, and commits what a majority
// has. A node that hears nothing of it reports its log to the primary of the next view, which goes on with the best log
// of a majority. Views and logs are in a journal.
//
// Wrong on purpose with `--bug NAME`:
//
// keeps-reports: counts the reports of an earlier view change for the present one
// keeps-suffix: a backup takes its uncommitted entries along into a new view
// replays-dropped: does not cut the log when it replays the journal
// restarts-as-normal: takes the view in its journal for one whose log it has
// trusts-commit-number: a backup applies its old entries up to the commit number of a new view before it has that log

#include <algorithm>
#include <cstddef>
#include <functional>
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
#include "register.h"

namespace {

constexpr int kSilentTicks = 4;

class Replica {
 public:
  explicit Replica(std::string bug) : bug_(std::move(bug)) {
    Recover();
    for (const char* type : {"read", "write", "cas"}) node_.On(type, [this](const json& request) { Submit(request); });
    node_.On("submit", [this](const json& message) { Order(message.at("body").at("entry")); });
    node_.On("prepare", [this](const json& message) { Follow(message.at("src"), message.at("body")); });
    node_.On("prepared", [this](const json& message) { Count(message.at("src"), message.at("body")); });
    node_.On("report", [this](const json& message) { Collect(message.at("src"), message.at("body")); });
    node_.On("fetch", [this](const json& message) {
      const json& body = message.at("body");
      if (Leads() && body.at("view") == view_) SendLog(message.at("src"), body.at("from"));
    });
    node_.Every(Node::Milliseconds(100), [this] { Tick(); });
  }

  void Run() { node_.Run(); }

 private:
  void Recover() {
    ReplayJournal([this](const json& record) {
      view_ = record.at("view");
      normal_view_ = bug_ == "restarts-as-normal" ? view_ : record.at("normal").get<std::size_t>();
      life_ = record.at("life");
      if (bug_ != "replays-dropped") log_.resize(record.at("from").get<std::size_t>());
      for (const json& entry : record.at("entries")) log_.push_back(entry);
    });
    ++life_;
    Save(log_.size());
    std::cerr << "starting in view " << view_ << " with " << log_.size() << " entries\n";
  }

  // Journals the views, and the log from a place on.
  void Save(std::size_t from) const {
    AppendToJournal(
        {{"view", view_}, {"normal", normal_view_}, {"life", life_}, {"from", from}, {"entries", Entries(from)}});
  }

  json Entries(std::size_t from) const {
    json entries = json::array();
    for (std::size_t at = from; at < log_.size(); ++at) entries.push_back(log_[at]);
    return entries;
  }

  std::string Primary() const {
    std::vector<std::string> nodes = node_.peers();
    nodes.push_back(node_.id());
    std::ranges::sort(nodes);
    return nodes.at(view_ % nodes.size());
  }

  bool Leads() const { return normal_view_ == view_ && Primary() == node_.id(); }
  std::size_t Majority() const { return (node_.peers().size() + 1) / 2 + 1; }

  void Submit(const json& request) {
    const std::string id = node_.id() + "/" + std::to_string(life_) + "/" + std::to_string(++submitted_);
    waiting_[id] = request;
    const json entry = {{"id", id}, {"op", request.at("body")}};
    if (Primary() == node_.id()) return Order(entry);
    node_.Send(Primary(), {{"type", "submit"}, {"entry", entry}});
  }

  void Order(const json& entry) {
    if (!Leads()) return;
    log_.push_back(entry);
    Save(log_.size() - 1);
    Announce(log_.size() - 1);
  }

  void Announce(std::size_t from) {
    for (const std::string& peer : node_.peers()) SendLog(peer, from);
  }

  void SendLog(const std::string& peer, std::size_t from) {
    node_.Send(peer, {{"type", "prepare"}, {"view", view_}, {"from", from}, {"entries", Entries(from)},
                      {"commit", committed_}});
  }

  void Follow(const std::string& primary, const json& body) {
    if (body.at("view") < view_) return;
    if (body.at("view") > view_) Enter(body.at("view"));
    silent_ = 0;
    if (bug_ == "trusts-commit-number") Commit(body.at("commit"));
    const bool joins = normal_view_ != view_;
    // Entries of an older view may have been replaced, unless they are committed.
    const std::size_t kept = joins && bug_ != "keeps-suffix" ? std::min(committed_, log_.size()) : log_.size();
    const std::size_t from = body.at("from");
    if (from > kept) return node_.Send(primary, {{"type", "fetch"}, {"view", view_}, {"from", kept}});
    log_.resize(kept);
    const json& entries = body.at("entries");
    for (std::size_t at = kept - from; at < entries.size(); ++at) log_.push_back(entries.at(at));
    normal_view_ = view_;
    if (joins) std::cerr << "backup of " << primary << " in view " << view_ << "\n";
    if (joins || log_.size() > kept) Save(kept);
    Commit(body.at("commit"));
    node_.Send(primary, {{"type", "prepared"}, {"view", view_}, {"length", log_.size()}});
  }

  void Count(const std::string& backup, const json& body) {
    if (!Leads() || body.at("view") != view_) return;
    lengths_[backup] = std::max(lengths_[backup], body.at("length").get<std::size_t>());
    std::vector<std::size_t> lengths = {log_.size()};
    for (const std::string& peer : node_.peers()) lengths.push_back(lengths_[peer]);
    std::ranges::sort(lengths, std::greater());
    const std::size_t before = committed_;
    Commit(lengths.at(Majority() - 1));
    if (committed_ > before) Announce(log_.size());
  }

  void Commit(std::size_t length) {
    for (; committed_ < std::min(length, log_.size()); ++committed_) {
      const json& entry = log_[committed_];
      const std::string id = entry.at("id");
      if (!applied_.insert(id).second) continue;  // The network may repeat a submission.
      const json reply = ApplyToRegister(entry.at("op"), values_[entry.at("op").at("key")]);
      if (const auto request = waiting_.extract(id)) node_.Reply(request.mapped(), reply);
    }
  }

  void Tick() {
    if (Leads()) return Announce(log_.size());
    if (++silent_ < kSilentTicks) return;
    Enter(view_ + 1);
    if (Primary() != node_.id()) {
      node_.Send(Primary(), {{"type", "report"}, {"view", view_}, {"normal", normal_view_}, {"log", log_}});
    } else {
      TryToLead();
    }
  }

  void Enter(std::size_t view) {
    view_ = view;
    silent_ = 0;
    lengths_.clear();
    if (bug_ != "keeps-reports") reports_.clear();
    Save(log_.size());
    std::cerr << "changing to view " << view_ << "\n";
  }

  void Collect(const std::string& peer, const json& report) {
    if (report.at("view") > view_) Enter(report.at("view"));
    if (report.at("view") != view_ || normal_view_ == view_) return;
    reports_[peer] = report;
    TryToLead();
  }

  void TryToLead() {
    if (reports_.size() + 1 < Majority()) return;
    std::pair best(normal_view_, log_.size());
    for (const auto& [peer, report] : reports_) {
      const std::pair rank(report.at("normal").get<std::size_t>(), report.at("log").size());
      if (rank <= best) continue;
      best = rank;
      log_ = report.at("log").get<std::vector<json>>();
    }
    normal_view_ = view_;
    Save(std::min(committed_, log_.size()));
    std::cerr << "primary of view " << view_ << "\n";
    Announce(log_.size());
  }

  const std::string bug_;
  Node node_;
  std::size_t view_ = 0;
  std::size_t normal_view_ = 0;  // The last view whose log this node has taken.
  std::size_t committed_ = 0;
  int life_ = 0;
  int submitted_ = 0;
  int silent_ = 0;
  std::vector<json> log_;
  std::map<std::string, std::size_t> lengths_;  // Of the backups' logs.
  std::map<std::string, json> reports_;
  std::map<std::string, json> waiting_;  // Requests, by the id of their entry.
  std::set<std::string> applied_;
  std::map<json, json> values_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(
      argc, argv, {"keeps-reports", "keeps-suffix", "replays-dropped", "restarts-as-normal", "trusts-commit-number"});
  Replica(bug).Run();
}
