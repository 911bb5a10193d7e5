// Faults that act on whole runs.
#include <doctest/doctest.h>

#include <cstdlib>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sim/faults/fault_plan.h"
#include "tests/e2e/golden/golden.h"
#include "tests/unit/sim/tiny_run.h"
#include "tools/explain/words/findings.h"

namespace gyre::faults_test {
namespace {

Fault Read(const char* json) { return FaultFromJson(ParseJson(json).value(), {"n1", "n2", "n3"}).value(); }

// A run of two nodes that pass broadcasts on, cut from `from` to `to`.
TinyRun CutRun(Duration from, Duration to) {
  TinyRun run(2, [](uint32_t) { return std::make_unique<FloodNode>(); });
  run.load.generator = Some("broadcast", 10);
  run.load.final_generator = EachThread("final", Some("read", 1));
  Fault cut = Read(R"({"at": 0, "f": "start-partition", "kind": "one", "grudge": {"n1": ["n2"], "n2": ["n1"]}})");
  cut.at = from;
  Fault heal = Read(R"({"at": 0, "f": "stop-partition"})");
  heal.at = to;
  run.config.faults = {cut, heal};
  run.keep_journal = true;
  return run;
}

size_t Count(const std::string& text, std::string_view part) {
  size_t count = 0;
  for (size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++count;
  return count;
}

TEST_CASE("a partition drops messages between servers, at their arrival, and heals before the final phase") {
  TinyRun run = CutRun(Duration(), Seconds(100));
  const SimulationResult result = run.Run();
  CHECK(result.reason == EndReason::kCompleted);
  // Each of the ten goes to the other node once, and is lost; clients are never cut.
  CHECK(Count(run.journal, " partition\n") == 10);
  CHECK(Count(run.journal, " fault ") == 2);
  CHECK(result.coverage.faults == std::vector<std::string>{"partition one"});
  CHECK(run.journal.find("phase main") < run.journal.find("stop-partition"));
  CHECK(run.journal.find("stop-partition") < run.journal.find("phase recovery"));
  const std::string history = ShowHistory(result);
  CHECK(history.starts_with("0 info -1 start-partition \"one\"\n"
                            "0 info -1 start-partition [\"isolated\",{\"n1\":[\"n2\"],\"n2\":[\"n1\"]}]\n"));
  CHECK(Count(history, "info -1 stop-partition null\n") == 1);
  CHECK(Count(history, "info -1 stop-partition \"network-healed\"\n") == 1);
  CHECK(Count(history, " fail ") + Count(history, "net-timeout") == 0);
}

TEST_CASE("a partition ends when its plan says, and the run is the same twice") {
  TinyRun run = CutRun(Milliseconds(200), Milliseconds(500));
  const SimulationResult result = run.Run();
  TinyRun again = CutRun(Milliseconds(200), Milliseconds(500));
  CHECK(result.digest == again.Run().digest);
  CHECK(run.journal == again.journal);
  const size_t dropped = Count(run.journal, " partition\n");
  CHECK(dropped > 0);
  CHECK(dropped < 10);
  CHECK(Count(run.journal, " fault ") == 3);  // and the healing before the final phase
}

// One node that counts its requests, and forgets them when it starts; `files` on disk that it does not.
class CountingNode : public TestNode {
 public:
  absl::Status Start(LocalInstant now, uint32_t incarnation, Files files) override {
    count_ = 0;
    if (files == Files::kEmpty) on_disk_ = 0;
    return TestNode::Start(now, incarnation, files);
  }
  void OnMessage(const std::string& src, const Json& body) override {
    Reply(src, body, Json::ObjectOf({{"type", "echo_ok"}, {"echo", absl::StrCat(++count_, "/", ++on_disk_)}}));
  }

 private:
  int count_ = 0;
  int on_disk_ = 0;
};

struct PlannedFault {
  Duration at;
  const char* json;
};
constexpr char kKill[] = R"({"at": 0, "f": "kill", "kind": "one", "nodes": ["n1"]})";
constexpr char kStart[] = R"({"at": 0, "f": "start", "files": "kept"})";
constexpr char kStartEmpty[] = R"({"at": 0, "f": "start", "files": "wiped"})";
constexpr char kPause[] = R"({"at": 0, "f": "pause", "kind": "one", "nodes": ["n1"]})";
constexpr char kResume[] = R"({"at": 0, "f": "resume"})";

// Ten echoes to one node, a second apart, with those faults.
SimulationResult FaultyRun(TinyRun& run, std::initializer_list<PlannedFault> faults) {
  std::vector<GeneratorPtr> phases;
  for (int i = 0; i < 10; ++i) {
    phases.push_back(Repeat(absl::StrCat("echo", i), [i](uint64_t, const GeneratorContext&, Draw&) {
      return std::pair<Atom, Json>(Atom("echo"), Json(i));
    }, 1));
    phases.push_back(Sleep(Seconds(1)));
  }
  run.load.generator = Phases(std::move(phases));
  for (const PlannedFault& planned : faults) {
    run.config.faults.push_back(Read(planned.json));
    run.config.faults.back().at = planned.at;
  }
  run.keep_journal = true;
  return run.Run();
}

TinyRun OneCountingNode() {
  return TinyRun(1, [](uint32_t) { return std::make_unique<CountingNode>(); });
}

TEST_CASE("a killed node answers nothing, starts as another incarnation with init, and finds its files or not") {
  TinyRun run = OneCountingNode();
  const SimulationResult result = FaultyRun(run, {{Milliseconds(2500), kKill},
                                                  {Milliseconds(2600), kKill},
                                                  {Milliseconds(8500), kStart},
                                                  {Milliseconds(9500), kKill},
                                                  {Milliseconds(9600), kStartEmpty}});
  CHECK(result.reason == EndReason::kCompleted);
  CHECK(result.findings.empty());
  CHECK(Count(run.journal, " node-down\n") == 1);
  CHECK(result.coverage.faults == std::vector<std::string>{"kill one", "wipe"});
  CHECK(Count(run.journal, " death n1 killed by the nemesis\n") == 2);
  CHECK(Count(run.journal, " start n1 0\n") == 1);
  CHECK(Count(run.journal, " start n1 1\n") == 1);
  CHECK(Count(run.journal, " start n1 2\n") == 1);
  CHECK(Count(run.journal, "\"type\":\"init\"") == 3);
  CHECK(Count(run.journal, "\"type\":\"init_ok\"") == 3);
  const std::string history = ShowHistory(result);
  CHECK(history.find("0 ok 0 echo \"1/1\"") != std::string::npos);
  CHECK(history.find("info -1 kill \"one\"\n2500 info -1 kill {\"n1\":\"killed\"}\n"
                     "2600 info -1 kill \"one\"\n2600 info -1 kill {}\n") != std::string::npos);
  CHECK(Count(history, "[\"net-timeout\"") + Count(history, "net-timeout") > 0);
  CHECK(history.find("start \"all\"\n8500 info -1 start {\"n1\":\"started\"}\n") != std::string::npos);
  CHECK(Count(history, "echo \"1/4\"") == 1);
  CHECK(history.find("start {\"n1\":\"started-empty\"}\n") != std::string::npos);
  CHECK(Count(history, "echo \"1/1\"") == 2);
}

TEST_CASE("killed nodes start again each after its own time, unless they are killed anew before") {
  constexpr char kKillBoth[] = R"({"at": 0, "f": "kill", "kind": "all", "nodes": ["n1", "n2"]})";
  constexpr char kStartLater[] =
      R"({"at": 0, "f": "start", "files": "wiped", "after": {"n1": 250000000, "n2": 1250000000}})";
  TinyRun run(2, [](uint32_t) { return std::make_unique<CountingNode>(); });
  const SimulationResult result = FaultyRun(run, {{Milliseconds(1000), kKillBoth},
                                                  {Milliseconds(2000), kStartLater},
                                                  {Milliseconds(5000), kKillBoth},
                                                  {Milliseconds(5100), kStartLater},
                                                  {Milliseconds(5700), kKillBoth},
                                                  {Milliseconds(7000), kStart}});
  CHECK(result.findings.empty());
  CHECK(result.coverage.faults == std::vector<std::string>{"kill all", "wipe"});
  const std::string history = ShowHistory(result);
  CHECK(history.find("2000 info -1 start {\"n1\":\"starts-empty after 0.250s\","
                     "\"n2\":\"starts-empty after 1.250s\"}\n") != std::string::npos);
  const auto starts = [&](const char* node, int incarnation, Duration at) {
    const std::string line = absl::StrCat((result.main_start + at).ns(), " start ", node, " ", incarnation, "\n");
    return run.journal.find(line) != std::string::npos;
  };
  CHECK(starts("n1", 1, Milliseconds(2250)));
  CHECK(starts("n2", 1, Milliseconds(3250)));
  CHECK(starts("n1", 2, Milliseconds(5350)));
  // The start at 6.35 s is none any more.
  CHECK(starts("n1", 3, Milliseconds(7000)));
  CHECK(starts("n2", 2, Milliseconds(7000)));
}

// Answers a request to leave that much later: with leave_ok, or an error of that code.
class LeavingNode : public EchoNode {
 public:
  LeavingNode(Duration wait, int code) : wait_(wait), code_(code) {}

 protected:
  void OnMessage(const std::string& src, const Json& body) override {
    if (*body.Find("type") != Json("leave")) return EchoNode::OnMessage(src, body);
    src_ = src;
    leave_ = body;
    SetTimer(wait_);
  }
  void OnTimer() override {
    Reply(src_, leave_, code_ == 0 ? Json::ObjectOf({{"type", "leave_ok"}})
                                   : Json::ObjectOf({{"type", "error"}, {"code", code_}}));
  }

 private:
  const Duration wait_;
  const int code_;
  std::string src_;
  Json leave_;
};

TEST_CASE("a node that has left the cluster ends, and joins as a new one; one that refuses stays") {
  constexpr char kLeave[] = R"({"at": 0, "f": "leave", "kind": "one", "nodes": ["n1"]})";
  constexpr char kJoin[] = R"({"at": 0, "f": "join"})";
  const struct {
    Duration wait;
    int code;
    std::string joins;       // what the history says of it
    Duration left;           // after the main phase began; nothing: never
    Duration joined;
    size_t findings;
  } kRows[] = {
      {Milliseconds(500), 0, R"({"n1":"joins"})", Milliseconds(1500), Milliseconds(3000), 0},
      {Milliseconds(2500), 0, R"({"n1":"joins as soon as it has left"})", Milliseconds(3500), Milliseconds(3500), 0},
      {Milliseconds(500), 11, "{}", {}, {}, 0},
      {Milliseconds(500), 10, "{}", {}, {}, 1},
  };
  for (const auto& row : kRows) {
    CAPTURE(row.joins);
    TinyRun run(2, [&](uint32_t) { return std::make_unique<LeavingNode>(row.wait, row.code); });
    // In between a kill's restart is none of its business.
    const SimulationResult result =
        FaultyRun(run, {{Seconds(1), kLeave}, {Milliseconds(2000), kStart}, {Milliseconds(3000), kJoin}});
    CHECK(result.findings.size() == row.findings);
    CHECK(ShowHistory(result).find(absl::StrCat("info -1 join ", row.joins, "\n")) != std::string::npos);
    const bool leaves = row.left > Duration();
    CHECK(result.coverage.faults == (leaves ? std::vector<std::string>{"member one"} : std::vector<std::string>()));
    CHECK(Count(run.journal, "\"joins\":true") == (leaves ? 1 : 0));
    const auto happened = [&](Duration at, const char* what) {
      const int64_t first = (result.main_start + at).ns();
      const size_t found = run.journal.find(what);
      if (found == std::string::npos) return false;
      const size_t line = run.journal.rfind('\n', found) + 1;
      const int64_t time = std::strtoll(run.journal.c_str() + line, nullptr, 10);
      return time >= first && time < first + Milliseconds(10).ns();
    };
    CHECK(happened(row.left, " death n1 killed by the nemesis\n") == leaves);
    CHECK(happened(row.joined, " start n1 1\n") == leaves);
  }
}

TEST_CASE("faults of leaders befall the nodes that say they lead when it begins") {
  // Says so when it gets a 0 or a 1, and that it follows when it gets a 2.
  class LeadingNode : public EchoNode {
   public:
    void OnMessage(const std::string& src, const Json& body) override {
      const int64_t value = body.Find("echo")->AsInt();
      if (value <= 2) Send("c0", Json::ObjectOf({{"type", value < 2 ? "leads" : "follows"}}));
      EchoNode::OnMessage(src, body);
    }
  };
  constexpr char kPauseLeaders[] = R"({"at": 0, "f": "pause", "kind": "leaders", "nodes": ["n1", "n2"]})";
  TinyRun run(2, [](uint32_t) { return std::make_unique<LeadingNode>(); });
  const SimulationResult result = FaultyRun(run, {{Milliseconds(1500), kPauseLeaders},
                                                  {Milliseconds(1600), kResume},
                                                  {Milliseconds(3500), kPauseLeaders}});
  const std::string history = ShowHistory(result);
  CAPTURE(history);
  // The clients take turns: 0 goes to n1, 1 to n2, 2 to n1.
  CHECK(history.find("1500 info -1 pause {\"n1\":\"paused\",\"n2\":\"paused\"}\n") != std::string::npos);
  CHECK(history.find("3500 info -1 pause {\"n2\":\"paused\"}\n") != std::string::npos);
  CHECK(result.coverage.faults == std::vector<std::string>{"pause leaders"});
}

// Answers with its clocks: its own time, and how far its real time is ahead of that.
class ClockNode : public TestNode {
 public:
  void OnMessage(const std::string& src, const Json& body) override {
    const int64_t ahead = machine_.real_time_ahead().ns();
    Reply(src, body, Json::ObjectOf({{"type", "echo_ok"}, {"echo", Json::Array{now_.ns(), ahead}}}));
  }
};

TEST_CASE("the same drift a second time sets the real time back first") {
  constexpr char kDrift[] = R"({"at": 0, "f": "skew-clock", "kind": "one", "clocks": {"n1": {"drift-ppm": 10000}}})";
  TinyRun run(1, [](uint32_t) { return std::make_unique<ClockNode>(); });
  const SimulationResult result = FaultyRun(run, {{Milliseconds(500), kDrift}, {Milliseconds(2500), kDrift}});
  std::vector<int64_t> ahead;  // of each second: the real time against the node's own
  for (const Op& op : result.history.ops()) {
    if (op.process != kNemesis && op.type == OpType::kOk) ahead.push_back(op.value.AsArray()[1].AsInt());
  }
  REQUIRE(ahead.size() > 3);
  CHECK(std::abs(ahead[3] - ahead[2] + Milliseconds(20).ns()) < 10'000);
}

TEST_CASE("clocks jump, drift and strobe, and are right at the end") {
  constexpr char kReset[] = R"({"at": 0, "f": "reset-clock"})";
  TinyRun run(1, [](uint32_t) { return std::make_unique<ClockNode>(); });
  run.config.network.jitter = Duration();
  const SimulationResult result = FaultyRun(
      run, {{Milliseconds(500), R"({"at": 0, "f": "skew-clock", "kind": "one", "clocks": {"n1": {"jump": -7000}}})"},
            {Milliseconds(1500), kReset},
            {Milliseconds(2500),
             R"({"at": 0, "f": "skew-clock", "kind": "one", "clocks": {"n1": {"drift-ppm": 10000}}})"},
            {Milliseconds(4500), kReset},
            {Milliseconds(4600), kReset},
            {Milliseconds(5500), R"({"at": 0, "f": "skew-clock", "kind": "one", "clocks": )"
                                 R"({"n1": {"strobe": 9000, "every": 1000000000}}})"},
            {Milliseconds(8900), kReset}});
  CHECK(result.findings.empty());
  CHECK(result.coverage.faults == std::vector<std::string>{"clock one"});
  std::vector<std::pair<int64_t, int64_t>> clocks;  // of each second: own time and real time, against the true time
  for (const Op& op : result.history.ops()) {
    if (op.process == kNemesis || op.type != OpType::kOk) continue;
    // The node read its clock when it began to answer.
    const int64_t own = op.value.AsArray()[0].AsInt() - (op.time - Microseconds(50)).ns();
    clocks.emplace_back(own, own + op.value.AsArray()[1].AsInt());
  }
  REQUIRE(clocks.size() == 10);
  const int64_t kGained = 20'000'000;  // in two seconds
  const auto near = [](int64_t value, int64_t expected) { return std::abs(value - expected) < 10'000; };
  CHECK(clocks[0] == std::pair<int64_t, int64_t>(0, 0));
  CHECK(clocks[1] == std::pair<int64_t, int64_t>(0, -7000));
  CHECK(clocks[2] == std::pair<int64_t, int64_t>(0, 0));
  CHECK(near(clocks[3].first, kGained / 4));
  CHECK(clocks[3].first == clocks[3].second);
  CHECK(near(clocks[4].first, kGained * 3 / 4));
  CHECK(near(clocks[5].first, kGained));
  CHECK(clocks[5].second == 0);
  CHECK(clocks[6] == std::pair<int64_t, int64_t>(clocks[5].first, 9000));
  CHECK(clocks[7] == std::pair<int64_t, int64_t>(clocks[5].first, 0));
  CHECK(clocks[8] == std::pair<int64_t, int64_t>(clocks[5].first, 9000));
  CHECK(clocks[9] == std::pair<int64_t, int64_t>(clocks[5].first, 0));
}

TEST_CASE("a slow node answers so many times later, and then as before") {
  TinyRun run(1, [](uint32_t) { return std::make_unique<EchoNode>(Milliseconds(2)); });
  run.config.network.jitter = Duration();
  const SimulationResult result = FaultyRun(
      run, {{Milliseconds(500), R"({"at": 0, "f": "start-slow", "kind": "one", "nodes": ["n1"], "times": 40})"},
            {Milliseconds(3500), R"({"at": 0, "f": "stop-slow"})"}});
  CHECK(result.coverage.faults == std::vector<std::string>{"slow one"});
  std::vector<int64_t> latencies;
  for (uint32_t i = 0; i < result.history.size(); ++i) {
    const Op& op = result.history[i];
    if (op.process == kNemesis || op.type != OpType::kInvoke) continue;
    latencies.push_back((result.history[result.history.pair(i)].time - op.time).ns() / 1'000'000);
  }
  CHECK(latencies == std::vector<int64_t>{2, 80, 80, 80, 2, 2, 2, 2, 2, 2});
}

// What each incarnation reads: "init echo", ...
class ReadingNode : public EchoNode {
 public:
  explicit ReadingNode(std::vector<std::string>* read) : read_(read) {}
  absl::Status Start(LocalInstant now, uint32_t incarnation, Files files) override {
    read_->emplace_back();
    return TestNode::Start(now, incarnation, files);
  }
  void OnInit(const std::string& src, const Json& body) override {
    read_->back() += "init ";
    EchoNode::OnInit(src, body);
  }
  void OnMessage(const std::string& src, const Json& body) override {
    read_->back() += "echo ";
    EchoNode::OnMessage(src, body);
  }

 private:
  std::vector<std::string>* read_;
};

TEST_CASE("what was sent to a node before it started again never reaches it, init included") {
  std::vector<std::string> read;
  TinyRun run(1, [&](uint32_t) { return std::make_unique<ReadingNode>(&read); });
  run.config.network.jitter = Nanoseconds(0);
  run.config.network.client_latency = Milliseconds(200);
  // An echo is sent at 1.4 s, an init at 1.55 s, and both are under way when the third incarnation starts.
  const SimulationResult result = FaultyRun(run, {{Milliseconds(1500), kKill},
                                                  {Milliseconds(1550), kStart},
                                                  {Milliseconds(1570), kKill},
                                                  {Milliseconds(1580), kStart}});
  CHECK(result.findings.empty());
  REQUIRE(read.size() == 3);
  CHECK(read[0] == "init echo ");
  CHECK(read[1] == "");
  CHECK(read[2].starts_with("init echo "));
  CHECK(Count(read[2], "init") == 1);
  CHECK(Count(run.journal, " node-restarted\n") == 2);
}

TEST_CASE("a machine without power comes back with the power, and with nothing else") {
  constexpr char kOff[] = R"({"at": 0, "f": "power-off", "kind": "one", "nodes": ["n1"]})";
  constexpr char kOn[] = R"({"at": 0, "f": "power-on"})";
  TinyRun run = OneCountingNode();
  const SimulationResult result = FaultyRun(run, {{Milliseconds(2500), kOff},
                                                  {Milliseconds(2600), kOff},
                                                  {Milliseconds(2700), kStart},
                                                  {Milliseconds(3500), kOn},
                                                  {Milliseconds(5500), kKill},
                                                  {Milliseconds(5600), kOff},
                                                  {Milliseconds(6500), kOn}});
  CHECK(result.findings.empty());
  CHECK(Count(run.journal, " death n1 power failure\n") == 1);
  CHECK(Count(run.journal, " death n1 killed by the nemesis\n") == 1);
  CHECK(Count(run.journal, " start n1 ") == 3);
  const std::string history = ShowHistory(result);
  CHECK(history.find("2700 info -1 start {}\n") != std::string::npos);
  CHECK(history.find("3500 info -1 power-on {\"n1\":\"started\"}\n") != std::string::npos);
  CHECK(history.find("5600 info -1 power-off {\"n1\":\"failed\"}\n") != std::string::npos);
  CHECK(result.coverage.faults == std::vector<std::string>{"kill one", "power one"});
}

TEST_CASE("a crash within a step that never comes is one at the restart") {
  TinyRun run = OneCountingNode();
  const SimulationResult result =
      FaultyRun(run, {{Milliseconds(2500), R"({"at": 0, "f": "kill", "kind": "one", "nodes": ["n1"], "changes": 3})"},
                      {Milliseconds(5500), kStart}});
  CHECK(result.findings.empty());
  CHECK(Count(run.journal, " start n1 1\n") == 1);
  const std::string history = ShowHistory(result);
  CHECK(history.find("kill {\"n1\":\"killed-at-change\"}\n") != std::string::npos);
  CHECK(history.find("echo \"6/6\"") != std::string::npos);
  CHECK(history.find("echo \"1/7\"") != std::string::npos);
}

TEST_CASE("a paused node answers after its pause; what it had read before, that much later") {
  TinyRun run = OneCountingNode();
  const SimulationResult result =
      FaultyRun(run, {{Milliseconds(2500), kPause}, {Milliseconds(4700), kResume}});
  CHECK(result.findings.empty());
  const std::string history = ShowHistory(result);
  CHECK(history.find("pause {\"n1\":\"paused\"}\n") != std::string::npos);
  CHECK(history.find("4700 info -1 resume {\"n1\":\"resumed\"}\n470") != std::string::npos);
  for (int i = 1; i <= 10; ++i) CHECK(Count(history, absl::StrCat("echo \"", i, "/", i, "\"")) == 1);
  CHECK(Count(run.journal, " death ") == 0);
}

TEST_CASE("a pause within a node's busy time moves its end; a kill there loses what it had to say") {
  for (const bool pauses : {true, false}) {
    TinyRun run(1, [](uint32_t) { return std::make_unique<EchoNode>(Milliseconds(100)); });
    // The first request is sent at 0, comes at once, and keeps the node busy until 100 ms.
    const SimulationResult result = FaultyRun(
        run, {{Milliseconds(50), pauses ? kPause : kKill}, {Milliseconds(350), pauses ? kResume : kStart}});
    const std::string history = ShowHistory(result);
    CHECK((history.find("\n400 ok 0 echo 0\n") != std::string::npos) == pauses);
    CHECK((history.find("net-timeout") != std::string::npos) == !pauses);
    CHECK(result.findings.empty());
  }
}

TEST_CASE("a node that does not answer init after its start is at fault, unless another fault befell it") {
  // Answers its first init alone.
  class OnceNode : public EchoNode {
   public:
    void OnInit(const std::string& src, const Json& body) override {
      if (++inits_ == 1) EchoNode::OnInit(src, body);
      if (inits_ == 3) Reply(src, body, Json::ObjectOf({{"type", "init_no"}}));
    }

   private:
    int inits_ = 0;
  };
  TinyRun run(1, [](uint32_t) { return std::make_unique<OnceNode>(); });
  run.config.init_timeout = Seconds(3);
  SimulationResult result =
      FaultyRun(run, {{Milliseconds(500), kKill}, {Milliseconds(1000), kStart}});
  REQUIRE(result.findings.size() == 1);
  CHECK(result.findings[0].kind == "restart");
  CHECK(result.findings[0].invalidates);
  CHECK(InWords(result.findings[0]) == Golden("@not-answer-after-started-again"));
  run = TinyRun(1, [](uint32_t) { return std::make_unique<OnceNode>(); });
  result = FaultyRun(run, {{Milliseconds(500), kKill},
                           {Milliseconds(1000), kStart},
                           {Milliseconds(1500), kKill},
                           {Milliseconds(2000), kStart}});
  REQUIRE(result.findings.size() == 1);
  CHECK(InWords(result.findings[0]) == Golden("@answered-init-no-reply-after"));
}

TEST_CASE("all faults are healed before the final phase, and a run with them is the same twice") {
  std::string journals[2];
  for (std::string& journal : journals) {
    TinyRun run(3, [](uint32_t) { return std::make_unique<FloodNode>(); });
    run.load.generator = Some("broadcast", 100);
    run.load.final_generator = EachThread("final", Some("read", 1));
    const NemesisOptions all{{"clock", "kill", "lag", "partition", "pause", "slow"}, Milliseconds(500), {}, "either"};
    run.config.faults = PlanFaults(3, run.config.nodes, all, Seconds(9));
    run.keep_journal = true;
    const SimulationResult result = run.Run();
    journal = run.journal;
    CHECK(result.findings.empty());
    CHECK(Count(ShowHistory(result), " ok ") > 10);
    const std::string last = journal.substr(journal.find("phase recovery"));
    CHECK(Count(last, " fault ") == 0);
    CHECK(Count(last, " node-down\n") == 0);
    CHECK(Count(last, " partition\n") == 0);
    CHECK(Count(last, "\"type\":\"read_ok\"") == 3);
  }
  CHECK(journals[0] == journals[1]);
}

}  // namespace
}  // namespace gyre::faults_test
