// Lin-kv by Raft as a server has it: term, vote and log are on disk, so that a node may be killed and come back, and a
// leader answers reads alone as long as no other can have been elected (a lease; section 6.4 of Ongaro's thesis).
// cpp-raft is the simpler one to read first.
//
// With --assert it writes to stderr what it asserts of itself, as the SDKs of Antithesis do (sim/loop/assertions.h).
//
// Wrong on purpose with `--bug NAME`. Few runs show these mistakes: tests/bench/rare.tsv has the options, and seeds/ a
// run of each. No run is known yet for commits-unchecked, counts-old-answers, forgets-leader and keeps-progress.
//
// answers-before-saving: says that it has entries which it writes to disk a little later
// commits-unchecked: commits what the leader has committed, though its own entries there may be others
// commits-old-terms: counts the nodes that have an entry of an earlier term (figure 8 of the Raft paper)
// compares-terms-only: votes for a log that ends in the same term, but is shorter
// counts-old-answers: takes the answer to an append of an earlier term for one of this term
// counts-old-votes: takes a vote of an earlier term for one of this term
// cuts-at-late-append: an append that was overtaken removes what came after it
// forgets-leader: may vote as soon as it has started again, though a leader counts on it for its lease
// forgets-term: begins with term 0 when it starts again
// forgets-vote: has its term when it starts again, but not whom it voted for in it
// keeps-progress: a leader elected again goes on with what it knew of the others' logs
// lease-from-answer: its lease begins when the others' answers come, not when it asked
// lease-too-long: its lease is as long as the longest time until an election, not the shortest
// reads-at-once: reads alone before it has committed an entry of its own term

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <functional>
#include <iostream>
#include <map>
#include <random>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

constexpr milliseconds kTick{50};
constexpr milliseconds kHeartbeat{100};
constexpr milliseconds kLease{250};
constexpr milliseconds kElectionMin{300};
constexpr milliseconds kElectionMax{600};
constexpr std::int64_t kBatch = 64;  // Most entries in one message.

struct Entry {
  std::int64_t term;
  json operation;  // With the client that asked, and the number of its request.
};

// What outlives a kill: the file "vote" has the term and whom the node voted for in it, "log" a line for each entry. A
// file is replaced as a whole, or appended to.
class Disk {
 public:
  std::int64_t term = 0;
  std::string voted_for;                     // In this term; empty: nobody.
  std::vector<Entry> log = {{0, nullptr}};  // The first is never committed, and the same everywhere.

  void Load() {
    std::ifstream vote("vote");
    vote >> term >> voted_for;
    std::ifstream lines("log");
    for (std::string line; std::getline(lines, line) && !lines.eof();) {
      const json entry = json::parse(line);
      log.push_back({entry.at(0), entry.at(1)});
    }
    saved_ = log.size();
  }

  void SaveVote() const { Replace("vote", std::to_string(term) + " " + voted_for + "\n"); }

  void Truncate(std::int64_t size) {
    log.resize(static_cast<std::size_t>(size));
    if (log.size() < saved_) saved_ = 0;
  }

  void SaveLog() {
    if (saved_ == log.size()) return;
    std::string lines;
    for (std::size_t i = std::max<std::size_t>(saved_, 1); i < log.size(); ++i) {
      lines += json::array({log[i].term, log[i].operation}).dump() + "\n";
    }
    if (saved_ == 0) Replace("log", lines);
    else Write("log", "a", lines);
    saved_ = log.size();
  }

 private:
  static void Write(const char* path, const char* mode, const std::string& text) {
    std::FILE* file = std::fopen(path, mode);
    if (file == nullptr || std::fwrite(text.data(), 1, text.size(), file) != text.size() || std::fclose(file) != 0) {
      std::perror(path);
      std::exit(1);
    }
  }
  static void Replace(const std::string& path, const std::string& text) {
    Write((path + ".new").c_str(), "w", text);
    std::rename((path + ".new").c_str(), path.c_str());
  }

  std::size_t saved_ = 1;  // Entries of the log that are in its file; 0: the file is to be written anew.
};

enum class Role { kFollower, kCandidate, kLeader };

class Raft {
 public:
  Raft(Node& node, const std::string& bug, bool asserts) : node_(node), bug_(bug), asserts_(asserts) {
    for (const char* type : {"read", "write", "cas"}) {
      node.On(type, [this](const json& request) { OnRequest(request); });
    }
    const auto on = [&](const char* type, void (Raft::*handler)(const std::string&, const json&)) {
      node.On(type, [this, handler](const json& message) { (this->*handler)(message.at("src"), message.at("body")); });
    };
    on("forward", &Raft::OnForward);
    on("forwarded", &Raft::OnForwarded);
    on("request_vote", &Raft::OnRequestVote);
    on("vote", &Raft::OnVote);
    on("append", &Raft::OnAppend);
    on("appended", &Raft::OnAppended);
    node.Every(kTick, [this] { Tick(); });
    disk_.Load();
    if (bug_ == "forgets-vote") disk_.voted_for.clear();
    if (bug_ == "forgets-term") disk_.term = 0;
    // A leader that heard of us before we ended counts on us for its lease.
    if (bug_ != "forgets-leader") heard_at_ = Clock::now();
    Log("starts in term " + std::to_string(disk_.term) + "; " + LogEnd());
    PostponeElection();
  }

 private:
  // What the leader knows of another node.
  struct Peer {
    std::int64_t next = 0;      // Index of the entry to send.
    std::int64_t match = 0;     // Up to here its log is ours.
    Clock::time_point sent_at;  // When it was sent something that it has not answered yet.
    Clock::time_point lease;    // When that was sent which it answered last.
  };

  std::int64_t LastIndex() const { return static_cast<std::int64_t>(disk_.log.size()) - 1; }
  std::int64_t TermAt(std::int64_t index) const { return disk_.log[static_cast<std::size_t>(index)].term; }
  std::size_t Majority() const { return (node_.peers().size() + 1) / 2 + 1; }

  std::string LogEnd() const {
    return "its log ends with entry " + std::to_string(LastIndex()) + " of term " + std::to_string(TermAt(LastIndex()));
  }
  static void Log(const std::string& line) { std::cerr << line + "\n" << std::flush; }

  // Terms and elections.

  void PostponeElection() {
    std::uniform_int_distribution<std::int64_t> timeout(kElectionMin.count(), kElectionMax.count());
    election_at_ = Clock::now() + milliseconds(timeout(random_));
  }

  void Tick() {
    disk_.SaveLog();
    if (role_ == Role::kLeader) {
      for (const std::string& peer : node_.peers()) Replicate(peer);
    } else if (Clock::now() >= election_at_) {
      Campaign();
    }
  }

  void Campaign() {
    role_ = Role::kCandidate;
    leader_.clear();
    ++disk_.term;
    disk_.voted_for = node_.id();
    disk_.SaveVote();
    votes_ = {node_.id()};
    PostponeElection();
    Log("asks for votes in term " + std::to_string(disk_.term) + "; " + LogEnd());
    for (const std::string& peer : node_.peers()) {
      node_.Send(peer, {{"type", "request_vote"},
                        {"term", disk_.term},
                        {"last_index", LastIndex()},
                        {"last_term", TermAt(LastIndex())}});
    }
    CountVotes();
  }

  // A node that hears of a later term follows in that one. What it was asked as leader is not answered.
  void SeeTerm(std::int64_t term) {
    if (term <= disk_.term) return;
    if (role_ == Role::kLeader) PostponeElection();
    role_ = Role::kFollower;
    leader_.clear();
    disk_.term = term;
    disk_.voted_for.clear();
    disk_.SaveVote();
    waiting_.clear();
  }

  void OnRequestVote(const std::string& candidate, const json& body) {
    // While a leader may hold a lease with our help, nobody else gets our vote.
    if (role_ == Role::kFollower && Clock::now() < heard_at_ + kElectionMin) return;
    SeeTerm(body.at("term"));
    const std::int64_t last_term = body.at("last_term");
    const std::int64_t last_index = body.at("last_index");
    const std::int64_t own_index = bug_ == "compares-terms-only" ? 0 : LastIndex();
    const bool up_to_date = std::tuple(last_term, last_index) >= std::tuple(TermAt(LastIndex()), own_index);
    const bool free = disk_.voted_for.empty() || disk_.voted_for == candidate;
    const bool granted = body.at("term") == disk_.term && free && up_to_date;
    if (granted) {
      Log("votes for " + candidate + " in term " + std::to_string(disk_.term) + "; " + LogEnd());
      disk_.voted_for = candidate;
      disk_.SaveVote();
      PostponeElection();
    }
    node_.Send(candidate, {{"type", "vote"}, {"term", disk_.term}, {"granted", granted}});
  }

  void OnVote(const std::string& voter, const json& body) {
    SeeTerm(body.at("term"));
    const bool current = body.at("term") == disk_.term || bug_ == "counts-old-votes";
    if (role_ != Role::kCandidate || !current || !body.at("granted")) return;
    votes_.insert(voter);
    CountVotes();
  }

  void CountVotes() {
    if (votes_.size() < Majority()) return;
    role_ = Role::kLeader;
    leader_ = node_.id();
    Log("leads term " + std::to_string(disk_.term) + "; " + LogEnd());
    Assert("sometimes", term_led_ > 0, "a node leads again");
    term_led_ = disk_.term;
    if (bug_ != "keeps-progress") peers_.clear();
    for (const std::string& peer : node_.peers()) {
      peers_[peer].next = LastIndex() + 1;
      peers_[peer].lease = {};
    }
    Tick();
  }

  // The log.

  // Sends what the peer lacks, or a mere heartbeat; one message at a time, again if nothing is heard of it.
  void Replicate(const std::string& name) {
    Peer& peer = peers_.at(name);
    if (Clock::now() < peer.sent_at + kHeartbeat) return;
    peer.sent_at = Clock::now();
    json entries = json::array();
    for (std::int64_t i = peer.next; i <= std::min(LastIndex(), peer.next + kBatch - 1); ++i) {
      const Entry& entry = disk_.log[static_cast<std::size_t>(i)];
      entries.push_back({{"term", entry.term}, {"operation", entry.operation}});
    }
    node_.Send(name, {{"type", "append"},
                      {"term", disk_.term},
                      {"previous_index", peer.next - 1},
                      {"previous_term", TermAt(peer.next - 1)},
                      {"entries", entries},
                      {"committed", committed_},
                      {"sent_at", peer.sent_at.time_since_epoch().count()}});
  }

  void OnAppend(const std::string& leader, const json& body) {
    SeeTerm(body.at("term"));
    const json& sent_at = body.at("sent_at");
    if (body.at("term") != disk_.term) return AnswerAppend(leader, sent_at, false, 0);
    Assert("always", role_ != Role::kLeader, "a term has one leader", {{"term", disk_.term}, {"other", leader}});
    role_ = Role::kFollower;
    leader_ = leader;
    heard_at_ = Clock::now();
    PostponeElection();
    const std::int64_t previous = body.at("previous_index");
    if (previous > LastIndex() || body.at("previous_term") != TermAt(previous)) {
      return AnswerAppend(leader, sent_at, false, std::min(previous - 1, LastIndex()));
    }
    const json& entries = body.at("entries");
    const std::int64_t last = previous + static_cast<std::int64_t>(entries.size());
    Store(previous + 1, entries);
    if (bug_ == "cuts-at-late-append" && last < LastIndex()) disk_.Truncate(last + 1);
    if (bug_ != "answers-before-saving") disk_.SaveLog();
    const std::int64_t checked = bug_ == "commits-unchecked" ? LastIndex() : last;
    Commit(std::min(body.at("committed").get<std::int64_t>(), checked));
    AnswerAppend(leader, sent_at, true, last);
  }

  // `index`: up to where the logs match, or might.
  void AnswerAppend(const std::string& leader, const json& sent_at, bool matches, std::int64_t index) {
    node_.Send(leader, {{"type", "appended"},
                        {"term", disk_.term},
                        {"matches", matches},
                        {"index", index},
                        {"sent_at", sent_at}});
  }

  // Entries of a message that comes late are here already, and others after them: only a conflict removes any.
  void Store(std::int64_t index, const json& entries) {
    for (const json& entry : entries) {
      const std::int64_t term = entry.at("term");
      if (index <= LastIndex() && TermAt(index) != term) {
        Assert("always", index > committed_, "what is committed stays", {{"index", index}, {"committed", committed_}});
        Log("removes entries " + std::to_string(index) + " to " + std::to_string(LastIndex()) +
            "; committed is up to " + std::to_string(committed_));
        disk_.Truncate(index);
      }
      if (index > LastIndex()) disk_.log.push_back({term, entry.at("operation")});
      ++index;
    }
  }

  void OnAppended(const std::string& name, const json& body) {
    SeeTerm(body.at("term"));
    const bool current = body.at("term") == disk_.term || bug_ == "counts-old-answers";
    if (role_ != Role::kLeader || !current) return;
    Peer& peer = peers_.at(name);
    const Clock::time_point asked_at{Clock::duration(body.at("sent_at").get<std::int64_t>())};
    peer.lease = bug_ == "lease-from-answer" ? Clock::now() : std::max(peer.lease, asked_at);
    const std::int64_t index = body.at("index");
    if (body.at("matches")) {
      peer.match = std::max(peer.match, index);
      peer.next = peer.match + 1;
      CommitWhatAMajorityHas();
    } else {
      peer.next = std::max(peer.match, index) + 1;
    }
    if (peer.next > LastIndex()) return;
    peer.sent_at = {};
    Replicate(name);
  }

  void CommitWhatAMajorityHas() {
    std::vector<std::int64_t> indices = {LastIndex()};
    for (const auto& [name, peer] : peers_) indices.push_back(peer.match);
    std::sort(indices.begin(), indices.end(), std::greater<>());
    const std::int64_t index = std::min(indices[Majority() - 1], LastIndex());
    // An entry of an earlier term may yet be replaced, whoever has it, until one of this term is committed.
    if (TermAt(index) == disk_.term || bug_ == "commits-old-terms") Commit(index);
  }

  void Commit(std::int64_t index) {
    committed_ = std::max(committed_, index);
    while (applied_ < committed_) {
      const json& operation = disk_.log[static_cast<std::size_t>(++applied_)].operation;
      const json reply = Apply(operation);
      const auto asked = waiting_.extract(applied_);
      if (!asked.empty() && asked.mapped().at("operation") == operation) Answer(asked.mapped(), reply);
    }
  }

  // Requests. A follower passes them on, and the answer says whose it is: a node that was killed meanwhile takes no
  // answer for that to another request.

  // Whether no other node can have been elected yet, as a majority has heard of us.
  bool HasLease() const {
    if (TermAt(committed_) != disk_.term && bug_ != "reads-at-once") return false;
    const milliseconds lease = bug_ == "lease-too-long" ? kElectionMax : kLease;
    std::size_t heard = 1;
    for (const auto& [name, peer] : peers_) heard += Clock::now() < peer.lease + lease ? 1 : 0;
    return heard >= Majority();
  }

  void OnRequest(const json& request) {
    json operation = request.at("body");
    operation.erase("msg_id");
    operation["client"] = request.at("src");
    operation["number"] = request.at("body").at("msg_id");
    if (role_ == Role::kLeader) {
      Serve({{"through", node_.id()}, {"operation", operation}});
    } else if (!leader_.empty()) {
      node_.Send(leader_, {{"type", "forward"}, {"operation", operation}});
    } else {
      node_.Reply(request, {{"type", "error"}, {"code", 11}, {"text", "no leader is known"}});
    }
  }

  void OnForward(const std::string& follower, const json& body) {
    if (role_ == Role::kLeader) Serve({{"through", follower}, {"operation", body.at("operation")}});
  }

  void OnForwarded(const std::string&, const json& body) { node_.Send(body.at("client"), body.at("reply")); }

  // `asked`: an operation, and the node that the client has asked.
  void Serve(const json& asked) {
    const json& operation = asked.at("operation");
    if (operation.at("type") == "read" && HasLease()) return Answer(asked, Apply(operation));
    disk_.log.push_back({disk_.term, operation});
    disk_.SaveLog();
    waiting_[LastIndex()] = asked;
    for (const std::string& peer : node_.peers()) Replicate(peer);
    CommitWhatAMajorityHas();  // One node alone is one.
  }

  void Answer(const json& asked, json reply) {
    const json& operation = asked.at("operation");
    const std::string& client = operation.at("client").get_ref<const std::string&>();
    reply["in_reply_to"] = operation.at("number");
    if (asked.at("through") == node_.id()) return node_.Send(client, reply);
    node_.Send(asked.at("through"), {{"type", "forwarded"}, {"client", client}, {"reply", reply}});
  }

  json Apply(const json& operation) {
    const std::string type = operation.at("type");
    const json& key = operation.at("key");
    if (type == "write") {
      values_[key] = operation.at("value");
      return {{"type", "write_ok"}};
    }
    const auto found = values_.find(key);
    if (found == values_.end()) return {{"type", "error"}, {"code", 20}, {"text", "there is no " + key.dump()}};
    json& value = found->second;
    if (type == "read") return {{"type", "read_ok"}, {"value", value}};
    const json& from = operation.at("from");
    if (value != from) {
      return {{"type", "error"}, {"code", 22}, {"text", key.dump() + " is " + value.dump() + ", not " + from.dump()}};
    }
    value = operation.at("to");
    return {{"type", "cas_ok"}};
  }

  void Assert(const char* type, bool condition, const char* message, const json& details = json::object()) const {
    if (!asserts_) return;
    const json assertion = {
        {"assert_type", type}, {"condition", condition}, {"message", message}, {"details", details}};
    std::cerr << json{{"antithesis_assert", assertion}}.dump() + "\n" << std::flush;
  }

  Node& node_;
  const std::string bug_;
  const bool asserts_;
  std::mt19937 random_{std::random_device()()};
  Disk disk_;

  Role role_ = Role::kFollower;
  std::string leader_;  // Of this term; empty: not known.
  std::set<std::string> votes_;
  Clock::time_point election_at_;
  Clock::time_point heard_at_;  // When a leader was last heard of.

  std::int64_t committed_ = 0;
  std::int64_t applied_ = 0;
  std::map<json, json> values_;

  // Of the leader only.
  std::int64_t term_led_ = 0;
  std::map<std::string, Peer> peers_;
  std::map<std::int64_t, json> waiting_;  // What was asked, by index in the log.
};

}  // namespace

int main(int argc, char** argv) {
  const bool asserts = argc > 1 && std::string(argv[1]) == "--assert";
  if (asserts) ++argv, --argc;
  Node node;
  Raft raft(node,
            ChosenBug(argc, argv,
                      {"answers-before-saving", "commits-old-terms", "commits-unchecked", "compares-terms-only",
                       "counts-old-answers", "counts-old-votes", "cuts-at-late-append", "forgets-leader",
                       "forgets-term", "forgets-vote", "keeps-progress", "lease-from-answer", "lease-too-long",
                       "reads-at-once"}),
            asserts);
  node.Run();
}
