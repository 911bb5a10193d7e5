// Packets between sockets: what arrives, when and in which order, in runs of nodes with a kernel of a few lines.
#include "sim/net/packet_transit.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/faults/fault_plan.h"
#include "tests/unit/sim/tiny_run.h"

namespace gyre::packet_transit_test {
namespace {

using Kind = Packet::Kind;

constexpr uint16_t kOpenPort = 80;
const std::set<Kind> kEnds = {Kind::kReset, Kind::kRefuse, Kind::kTimeOut, Kind::kUnreachable};

// What the program of a node does at a time: it sends a packet on its connection to the peer, which a syn makes; a
// datagram needs none.
struct Act {
  Duration at;
  uint32_t node;
  Kind kind;
  uint32_t peer;
  std::string bytes = "";
  uint16_t port = kOpenPort;
  Duration patience{};
  uint16_t probe_interval = 0;
};

// "1010 n2 syn": milliseconds, who got it, what; "1010 n2 reads hello" is its program's.
using Notes = std::vector<std::string>;

class SocketNode : public EchoNode {
 public:
  // `busy`: how long each of its steps takes.
  SocketNode(uint32_t index, const std::vector<Act>& acts, Duration busy, Notes* log)
      : EchoNode(Nanoseconds(0)), index_(index), busy_(busy), log_(log) {
    for (const Act& act : acts) {
      if (act.node == index) acts_.push_back(act);
    }
  }

  absl::Status Start(LocalInstant now, uint32_t incarnation, Files files) override {
    connections_.clear();
    unread_.clear();
    incarnation_ = incarnation;
    made_ = 0;
    now_ = now;
    const absl::Status status = EchoNode::Start(now, incarnation, files);
    WaitForNextAct();
    return status;
  }

  std::vector<Packet> Receive(LocalInstant now, std::vector<Packet> packets) override {
    std::vector<Packet> answers;
    for (const Packet& packet : packets) {
      const std::string bytes = packet.bytes.empty() ? "" : " ";
      Note(now, absl::StrCat(std::string(ToString(packet.kind)), bytes, packet.bytes));
      const auto found = connections_.find(packet.src);
      const bool known = found != connections_.end() && found->second.connection == packet.connection;
      if (packet.kind == Kind::kSyn && packet.dest_port == kOpenPort) {
        connections_[packet.src] = AnswerTo(packet, Kind::kAccept);
        answers.push_back(connections_[packet.src]);
      } else if (!known) {
        if (Packet answer; Decline(packet, &answer)) answers.push_back(answer);
      } else if (kEnds.count(packet.kind) != 0) {
        connections_.erase(found);
      } else if (packet.kind == Kind::kAccept) {
        answers.push_back(AnswerTo(packet, Kind::kAck));
      } else if (packet.kind == Kind::kTook) {  // There is room for what did not fit before.
        answers.push_back(AnswerTo(packet, Kind::kData));
        answers.back().bytes = "the rest";
      }
      unread_ += packet.bytes;
    }
    return answers;
  }

  StepResult Step(LocalInstant now, absl::Span<const std::string> inbox, LocalInstant until) override {
    if (!unread_.empty()) Note(now, absl::StrCat("reads ", std::exchange(unread_, "")));
    StepResult result = EchoNode::Step(now, inbox, until);
    result.output_at = result.output_at + busy_;
    return result;
  }

  StepResult Kill(LocalInstant now) override {
    StepResult last = EchoNode::Kill(now);
    for (auto& [peer, packet] : std::exchange(connections_, {})) {
      packet.kind = Kind::kFin;
      last.packets.push_back(packet);
    }
    return last;
  }

 protected:
  void OnTimer() override {
    while (next_ < acts_.size() && LocalInstant() + acts_[next_].at <= now_) Do(acts_[next_++]);
    WaitForNextAct();
  }

 private:
  void Note(LocalInstant now, const std::string& what) {
    log_->push_back(absl::StrCat(now.ns() / 1'000'000, " n", index_ + 1, " ", what));
  }

  void WaitForNextAct() {
    if (next_ < acts_.size()) SetTimer(LocalInstant() + acts_[next_].at - now_);
  }

  void Do(const Act& act) {
    Packet& packet = connections_[act.peer];
    if (act.kind == Kind::kSyn || act.kind == Kind::kDatagram) {
      packet = Packet();
      packet.src = index_;
      packet.dest = act.peer;
      packet.src_port = static_cast<uint16_t>(40'000 + made_);
      packet.dest_port = act.port;
      packet.connection = {index_, incarnation_, ++made_};
    }
    packet.kind = act.kind;
    packet.bytes = act.bytes;
    packet.patience = act.patience;
    packet.probe_interval = act.probe_interval;
    Send(packet);
    if (act.kind == Kind::kReset) connections_.erase(act.peer);
  }

  uint32_t index_;
  Duration busy_;
  Notes* log_;
  std::vector<Act> acts_;
  size_t next_ = 0;
  uint32_t incarnation_ = 0;
  uint32_t made_ = 0;
  std::map<uint32_t, Packet> connections_;  // by peer: the last packet sent to it
  std::string unread_;
};

struct PacketRun {
  std::vector<Act> acts;
  std::vector<const char*> faults{};  // JSON
  Duration length = Seconds(20);
  std::function<void(NetworkConfig*)> network = [](NetworkConfig*) {};
  uint64_t seed = 1;
  Duration busy{};
  std::vector<Decision> overrides{};

  // Filled by Run.
  Notes log{};
  std::vector<Decision> decisions{};
  std::string journal{};

  // Two nodes, 10 ms apart.
  SimulationResult Run() {
    TinyRun run(2, [this](uint32_t i) { return std::make_unique<SocketNode>(i, acts, busy, &log); });
    run.config.seed = seed;
    run.config.network.jitter = Duration();
    run.config.network.latency = Milliseconds(10);
    network(&run.config.network);
    run.load.generator = Sleep(length);
    for (const char* fault : faults) {
      run.config.faults.push_back(FaultFromJson(ParseJson(fault).value(), run.config.nodes).value());
    }
    run.keep_journal = true;
    run.overrides = overrides;
    SimulationResult result = run.Run();
    journal = run.journal;
    decisions = run.decisions;
    return result;
  }
  std::string Show() {
    Run();
    return absl::StrJoin(log, "\n");
  }
};

constexpr char kCut[] =
    R"({"at": 500000000, "f": "start-partition", "kind": "one", "grudge": {"n1": ["n2"], "n2": ["n1"]}})";
constexpr char kDeafN1[] = R"({"at": 500000000, "f": "start-partition", "kind": "one-way", "grudge": {"n1": ["n2"]}})";
constexpr char kHealAt10[] = R"({"at": 10000000000, "f": "stop-partition"})";
constexpr char kKillN2[] = R"({"at": 1500000000, "f": "kill", "kind": "one", "nodes": ["n2"]})";
constexpr char kStartAt3[] = R"({"at": 3000000000, "f": "start", "files": "kept"})";

TEST_CASE("a connection is set up, carries data both ways and ends") {
  PacketRun run{{{Seconds(1), 0, Kind::kSyn, 1},
                 {Seconds(2), 0, Kind::kData, 1, "ping"},
                 {Seconds(3), 1, Kind::kData, 0, "pong"},
                 {Seconds(4), 0, Kind::kFin, 1},
                 {Seconds(4), 1, Kind::kFin, 0},
                 {Seconds(5), 0, Kind::kDatagram, 1, "late"}}};
  CHECK(run.Show() ==
        "1010 n2 syn\n1020 n1 accept\n1030 n2 ack\n2010 n2 data ping\n2010 n2 reads ping\n"
        "3010 n1 data pong\n3010 n1 reads pong\n"
        "4010 n2 fin\n4010 n1 fin\n5010 n2 datagram late\n5010 n2 reads late");
  CHECK(run.journal.find("packet n1 n2 0:1 syn 0.0.1 40000 80 0 ") != std::string::npos);
  CHECK(run.journal.find(" ping\n") != std::string::npos);
}

TEST_CASE("the order is kept whatever the latency; loss is delay, but for datagrams") {
  for (const bool loses : {false, true}) {
    PacketRun run{{{Milliseconds(100), 0, Kind::kSyn, 1}}};
    std::string all;
    for (int i = 0; i < 300; ++i) {
      run.acts.push_back({Seconds(8) + Milliseconds(i), 0, Kind::kData, 1, absl::StrCat("<", i, ">")});
      absl::StrAppend(&all, "<", i, ">");
    }
    run.length = Seconds(100);
    run.network = [&](NetworkConfig* network) {
      network->distribution = LatencyDistribution::kExponential;
      if (loses) network->loss = {1, 5};
    };
    const SimulationResult result = run.Run();
    std::string arrived;
    for (const std::string& line : run.log) {
      const size_t data = line.find(" data ");
      if (data != std::string::npos) arrived += line.substr(data + 6);
    }
    CHECK(arrived == all);
    CHECK((run.journal.find(" hold ") != std::string::npos) == loses);
    CHECK((result.coverage.faults == std::vector<std::string>{"loss"}) == loses);
  }
  PacketRun run{{{Seconds(1), 0, Kind::kDatagram, 1, "gone"}}};
  run.network = [](NetworkConfig* network) { network->loss = {1, 1}; };
  CHECK(run.Show() == "");
}

TEST_CASE("what the kernel of a busy node sends comes after what its program had written") {
  PacketRun run{{{Seconds(1), 0, Kind::kSyn, 1},
                 {Milliseconds(2020), 0, Kind::kData, 1, "much"},
                 {Seconds(2), 1, Kind::kTook, 0}}};
  run.busy = Milliseconds(30);
  CHECK(run.Show() ==
        "1040 n2 syn\n1050 n1 accept\n1060 n2 ack\n2040 n1 took\n2060 n2 data much\n2060 n2 data the rest\n"
        "2060 n2 reads muchthe rest");
}

TEST_CASE("closed ports and the machines of dead nodes refuse; a new incarnation knows no old connection") {
  PacketRun closed{{{Seconds(1), 0, Kind::kSyn, 1, "", 81}}};
  CHECK(closed.Show() == "1010 n2 syn\n1020 n1 refuse");
  PacketRun dead{{{Seconds(2), 0, Kind::kSyn, 1}}, {kKillN2}};
  CHECK(dead.Show() == "2020 n1 refuse");
  // The first connection ends as the kernel of a dead program ends it. What is sent on it later is answered by reset.
  PacketRun again{{{Seconds(1), 0, Kind::kSyn, 1},
                   {Milliseconds(2000), 0, Kind::kData, 1, "dead"},
                   {Seconds(2) + Milliseconds(100), 0, Kind::kSyn, 1},
                   {Seconds(4), 0, Kind::kSyn, 1}},
                  {kKillN2, kStartAt3}};
  CHECK(again.Show() ==
        "1010 n2 syn\n1020 n1 accept\n1030 n2 ack\n1510 n1 fin\n2020 n1 reset\n2120 n1 refuse\n"
        "4010 n2 syn\n4020 n1 accept\n4030 n2 ack");
  PacketRun old{{{Seconds(1), 0, Kind::kSyn, 1}, {Seconds(4), 0, Kind::kData, 1, "old"}}, {kKillN2, kStartAt3}};
  CHECK(old.Show() ==
        "1010 n2 syn\n1020 n1 accept\n1030 n2 ack\n1510 n1 fin\n4010 n2 data old\n4010 n2 reads old\n4020 n1 reset");
}

TEST_CASE("a machine without power answers nothing and sends nothing again; what is sent to it waits") {
  constexpr char kOff[] = R"({"at": 1500000000, "f": "power-off", "kind": "one", "nodes": ["n2"]})";
  constexpr char kOnAt3[] = R"({"at": 3000000000, "f": "power-on", "nodes": ["n2"]})";
  // Nobody closes the connection. Tries at 2.0, 2.22, 2.44, 2.88 and 3.76 s.
  PacketRun run{{{Seconds(1), 0, Kind::kSyn, 1}, {Seconds(2), 0, Kind::kData, 1, "a"}}, {kOff, kOnAt3}};
  CHECK(run.Show() == "1010 n2 syn\n1020 n1 accept\n1030 n2 ack\n3770 n2 data a\n3770 n2 reads a\n3780 n1 reset");
  // What it had sent arrives, unless it is lost: a partition keeps back the first, and it never comes.
  PacketRun sender{{{Milliseconds(100), 0, Kind::kSyn, 1},
                    {Milliseconds(600), 1, Kind::kData, 0, "lost"}},
                   {kDeafN1, kOff, kOnAt3, kHealAt10}};
  CHECK(sender.Show() == "110 n2 syn\n120 n1 accept\n130 n2 ack");
  PacketRun fast{{{Milliseconds(100), 0, Kind::kSyn, 1}, {Milliseconds(1495), 1, Kind::kData, 0, "sent"}}, {kOff}};
  CHECK(fast.Show() == "110 n2 syn\n120 n1 accept\n130 n2 ack\n1505 n1 data sent\n1505 n1 reads sent");
}

// Round trips take 20 ms, so that a packet is sent again after 220 ms.
TEST_CASE("what a partition keeps back arrives with the first try after it, in order") {
  PacketRun run{{{Milliseconds(100), 0, Kind::kSyn, 1},
                 {Seconds(1), 0, Kind::kData, 1, "a"},
                 {Seconds(2), 0, Kind::kData, 1, "b"},
                 {Seconds(9), 0, Kind::kData, 1, "c"}},
                {kCut, kHealAt10}};
  const SimulationResult result = run.Run();
  // Tries at 1.22, 1.44, 1.88, 2.76, 4.52, 8.04 and 15.08 s. The rest follows when that is acknowledged.
  CHECK(absl::StrJoin(run.log, "\n") ==
        "110 n2 syn\n120 n1 accept\n130 n2 ack\n15090 n2 data a\n15090 n2 reads a\n"
        "15110 n2 data b\n15110 n2 data c\n15110 n2 reads bc");
  CHECK(result.coverage.faults == std::vector<std::string>{"partition one"});
  // One timer and one record a try, not one for each packet.
  size_t holds = 0;
  for (const absl::string_view line : absl::StrSplit(run.journal, '\n')) {
    if (line.find(" hold ") != std::string::npos) ++holds;
  }
  CHECK(holds == 7);
}

// n1 sends a letter each 50 ms from 1 s on, and hears nothing of n2 from 0.5 to 10 s.
std::vector<Act> Letters(Duration patience) {
  std::vector<Act> acts = {{Milliseconds(100), 0, Kind::kSyn, 1}};
  for (int i = 0; i < 26; ++i) {
    const std::string letter(1, static_cast<char>('a' + i));
    acts.push_back({Milliseconds(1000 + 50 * i), 0, Kind::kData, 1, letter, kOpenPort, patience});
  }
  return acts;
}

TEST_CASE("a stream stands still when no acknowledgement comes back, and goes on after that") {
  PacketRun run{Letters(Duration()), {kDeafN1, kHealAt10}};
  run.Run();
  std::map<std::string, std::string> by_time;
  for (const std::string& line : run.log) {
    const std::vector<std::string> words = absl::StrSplit(line, ' ');
    if (words[2] == "data") by_time[words[0]] += words[3];
  }
  // Sent again at 1.22, 1.66, 2.54, 4.3, 7.82 and 14.86 s. Only the last time n1 learns that it had arrived.
  const std::map<std::string, std::string> expected = {
      {"1010", "a"}, {"1060", "b"}, {"1110", "c"}, {"1160", "d"}, {"1210", "e"}, {"14890", "fghijklmnopqrstuvwxyz"}};
  CHECK(by_time == expected);
  // The time-out counts from when the first one was sent again.
  PacketRun bounded{Letters(Seconds(2)), {kDeafN1, kHealAt10}};
  bounded.Run();
  CHECK(bounded.log.back() == "3220 n1 time-out");
}

TEST_CASE("without acknowledgements ten segments are sent at most") {
  PacketRun run{{{Milliseconds(100), 0, Kind::kSyn, 1}}, {kDeafN1}, Seconds(5)};
  for (int i = 0; i < 20; ++i) {
    run.acts.push_back({Milliseconds(1000 + i), 0, Kind::kData, 1, absl::StrCat("<", i, ">")});
  }
  run.Run();
  CHECK(run.log[run.log.size() - 2] == "1019 n2 data <9>");
}

TEST_CASE("the acceptor's program has the connection when the handshake is over") {
  PacketRun run{{{Seconds(1), 0, Kind::kSyn, 1}}};
  CHECK(run.Show() == "1010 n2 syn\n1020 n1 accept\n1030 n2 ack");
  // n1 does not hear n2 until 10 s. It asks at 1, 2, 3, 4, 5, 6 and 8 s, and n2 answers once more 2 s after that.
  PacketRun deaf{{{Seconds(1), 0, Kind::kSyn, 1}}, {kDeafN1, kHealAt10}};
  CHECK(deaf.Show() == "1010 n2 syn\n10020 n1 accept\n10030 n2 ack");
  // n2 does not hear n1's ack. It asks for it after 1 s, then after 2 s more.
  PacketRun half{{{Milliseconds(1485), 0, Kind::kSyn, 1}},
                 {R"({"at": 1500000000, "f": "start-partition", "kind": "one-way", "grudge": {"n2": ["n1"]}})",
                  R"({"at": 4000000000, "f": "stop-partition"})"}};
  CHECK(half.Show() == "1495 n2 syn\n1505 n1 accept\n4515 n2 ack");
}

TEST_CASE("who gets no answer gives up as Linux does") {
  PacketRun connect{{{Seconds(1), 0, Kind::kSyn, 1}}, {kCut}, Seconds(200)};
  CHECK(connect.Show() == "132000 n1 time-out");
  // The syn arrives, its answer does not. n2 repeats that five times of its own, and 32 s later forgets the connection.
  PacketRun answer{{{Seconds(1), 0, Kind::kSyn, 1}}, {kDeafN1}, Seconds(200)};
  CHECK(answer.Show() == "1010 n2 syn\n100010 n2 time-out\n132000 n1 time-out");
  PacketRun data{{{Milliseconds(100), 0, Kind::kSyn, 1}, {Seconds(1), 0, Kind::kData, 1, "a"}}, {kCut}, Seconds(2000)};
  CHECK(data.Show() == "110 n2 syn\n120 n1 accept\n130 n2 ack\n946280 n1 time-out");
  data.acts.back().patience = Seconds(20);
  data.log.clear();
  CHECK(data.Show() == "110 n2 syn\n120 n1 accept\n130 n2 ack\n21440 n1 time-out");
  // A keepalive probe each second, three times.
  data.acts.back() = {Seconds(1), 0, Kind::kData, 1, "", kOpenPort, Seconds(3), 1};
  data.log.clear();
  CHECK(data.Show() == "110 n2 syn\n120 n1 accept\n130 n2 ack\n4000 n1 time-out");
}

TEST_CASE("a machine without power is looked for in vain, for 3 s if nobody knows its address") {
  constexpr char kOff[] = R"({"at": 1500000000, "f": "power-off", "kind": "one", "nodes": ["n2"]})";
  PacketRun unknown{{{Seconds(2), 0, Kind::kSyn, 1}}, {kOff}, Seconds(200)};
  CHECK(unknown.Show() == "5000 n1 unreachable");
  // n1 has heard n2 at 0.12 s. After 38 s it looks for it anew, when it sends the next time: 67 s after the first.
  PacketRun known{{{Milliseconds(100), 0, Kind::kSyn, 1}, {Seconds(2), 0, Kind::kSyn, 1}}, {kOff}, Seconds(200)};
  CHECK(known.Show() == "110 n2 syn\n120 n1 accept\n130 n2 ack\n72000 n1 unreachable");
}

TEST_CASE("a lost packet is sent again at once when later ones have arrived") {
  PacketRun run{{{Milliseconds(100), 0, Kind::kSyn, 1},
                 {Seconds(1), 0, Kind::kData, 1, "a"},
                 {Milliseconds(1005), 0, Kind::kData, 1, "b"}}};
  run.Run();
  const auto sent = std::find_if(run.decisions.begin(), run.decisions.end(), [](const Decision& decision) {
    return decision.kind == "delay" && decision.at == Seconds(1).ns();
  });
  REQUIRE(sent != run.decisions.end());
  run.overrides = {Decision{"loss", sent->key, 1, 0}};
  run.log.clear();
  // 25 ms after "b" was sent: a round trip and a quarter.
  CHECK(run.Show() == "110 n2 syn\n120 n1 accept\n130 n2 ack\n1040 n2 data a\n1040 n2 data b\n1040 n2 reads ab");
}

TEST_CASE("a reset is sent once: who misses it learns by its own next packet") {
  PacketRun run{{{Milliseconds(100), 0, Kind::kSyn, 1},
                 {Seconds(1), 0, Kind::kData, 1, "a"},
                 {Seconds(2), 0, Kind::kReset, 1},
                 {Seconds(12), 1, Kind::kData, 0, "b"}},
                {kCut, kHealAt10}};
  CHECK(run.Show() == "110 n2 syn\n120 n1 accept\n130 n2 ack\n12010 n1 data b\n12010 n1 reads b\n12020 n2 reset");
}

TEST_CASE("the kernel of a paused node accepts and buffers; its program reads later") {
  PacketRun run{{{Seconds(1), 0, Kind::kSyn, 1}, {Seconds(2), 0, Kind::kData, 1, "a"}},
                {R"({"at": 500000000, "f": "pause", "kind": "one", "nodes": ["n2"]})",
                 R"({"at": 5000000000, "f": "resume"})"}};
  run.Run();
  REQUIRE(run.log.size() == 5);
  CHECK(run.log[1] == "1020 n1 accept");
  CHECK(run.log[3] == "2010 n2 data a");
  CHECK(run.log[4] == "5000 n2 reads a");
}

TEST_CASE("a node can be paused at the instant at which its step ends") {
  // The main phase begins at 30 ms, when the nodes have answered init.
  PacketRun run{{{Seconds(1), 0, Kind::kSyn, 1}},
                {R"({"at": 1000000000, "f": "pause", "kind": "one", "nodes": ["n1"]})",
                 R"({"at": 5000000000, "f": "resume"})"}};
  run.busy = Milliseconds(30);
  CHECK(run.Show() == "1040 n2 syn\n1050 n1 accept\n1060 n2 ack");
}

TEST_CASE("a lag slows one way, of packets and messages, and turns no order round") {
  PacketRun run{{{Milliseconds(100), 0, Kind::kSyn, 1},
                 {Seconds(1), 0, Kind::kData, 1, "a"},
                 {Seconds(1), 1, Kind::kData, 0, "x"},
                 {Milliseconds(9500), 0, Kind::kData, 1, "b"},
                 {Milliseconds(10100), 0, Kind::kData, 1, "c"}},
                {R"({"at": 500000000, "f": "start-lag", "kind": "one", "nodes": ["n2"], "way": "into", )"
                 R"("by": 1000000000})",
                 R"({"at": 10000000000, "f": "stop-lag"})"}};
  const SimulationResult result = run.Run();
  CHECK(absl::StrJoin(run.log, "\n") ==
        "110 n2 syn\n120 n1 accept\n130 n2 ack\n1010 n1 data x\n1010 n1 reads x\n2010 n2 data a\n2010 n2 reads a\n"
        "10510 n2 data b\n10510 n2 data c\n10510 n2 reads bc");
  CHECK(result.coverage.faults == std::vector<std::string>{"lag one"});
}

TEST_CASE("a run with packets is the same twice, and a packet less leaves the delays of the others") {
  const auto make = [](bool whole, uint64_t seed) {
    PacketRun run{{{Milliseconds(100), 0, Kind::kSyn, 1}}};
    for (int i = 0; i < 20; ++i) {
      if (whole || i != 7) run.acts.push_back({Seconds(i + 1), 0, Kind::kData, 1, absl::StrCat("<", i, ">")});
    }
    run.length = Seconds(30);
    run.network = [](NetworkConfig* network) { network->jitter = Milliseconds(500); };
    run.seed = seed;
    return run;
  };
  PacketRun one = make(true, 1);
  PacketRun two = make(true, 1);
  PacketRun other = make(true, 2);
  PacketRun less = make(false, 1);
  const Digest digest = one.Run().digest;
  CHECK(digest == two.Run().digest);
  CHECK(digest != other.Run().digest);
  less.Run();
  std::erase_if(one.log, [](const std::string& line) { return line.find("<7>") != std::string::npos; });
  CHECK(one.log == less.log);
  CHECK(one.log != other.log);
}

}  // namespace
}  // namespace gyre::packet_transit_test
