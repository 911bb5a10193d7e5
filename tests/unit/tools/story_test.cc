// What stories are made of: operations in words, lengths, and the lines of nodes' logs.
#include <doctest/doctest.h>

#include <cstdlib>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/json.h"
#include "tests/unit/checkers/notation.h"
#include "tests/e2e/golden/golden.h"
#include "tools/explain/story/evidence.h"
#include "tools/explain/story/fault_moments.h"
#include "tools/explain/story/markdown.h"
#include "tools/explain/story/phrases.h"
#include "tools/explain/story/possible_values.h"
#include "tools/explain/story/story.h"
#include "tools/trace/node_log.h"
#include "workloads/registry.h"

namespace gyre::story_test {
namespace {

TEST_CASE("operations in words") {
  const struct {
    const char* workload;
    const char* f;
    const char* value;
    const char* words;
    OpType end = OpType::kOk;
  } kRows[] = {
      {"lin-kv", "write", "[1,4]", "@writes-key"},
      {"lin-kv", "cas", "[1,[2,4]]", "@changes-key"},
      {"lin-kv", "read", "[1,null]", "@reads-nothing-key"},
      {"lin-kv", "delete", "[1]", "delete [1]"},
      {"lin-kv", "write", "7", "@writes-nothing-key-nothing"},
      {"broadcast", "read", "[1,2,3]", "reads 3 elements"},
      {"broadcast", "read", "[1]", "reads 1 element"},
      {"kafka", "send", R"([["send","8",[3,5]]])", "@sends-key"},
      {"kafka", "send", R"([["send","8",5]])", "@sends-key-2"},
      {"txn-list-append", "txn", R"([["append",3,1],["r",4,[1,2]]])", "@appends-key-reads-key"},
      {"unique-ids", "generate", "\"a\\u001b\"", "@gets-id"},
      {"unique-ids", "generate", "null", "@requests-id", OpType::kInfo},
      {"broadcast", "read", "null", "@reads-unknown-elements", OpType::kInfo},
      {"g-set", "read", "null", "@reads-unknown-elements", OpType::kFail},
      {"echo", "echo", "7", "@requests-echo", OpType::kInfo},
      {"lock", "acquire", "null", "@requests-lock", OpType::kFail},
      {"kafka", "poll", R"([["poll"]])", "polls", OpType::kInfo},
      {"lin-kv", "read", "[1,null]", "@reads-unknown-value", OpType::kInfo},
      {"lin-kv", "write", "[1,4]", "@writes-key", OpType::kInfo},
  };
  for (const auto& row : kRows) {
    CAPTURE(row.words);
    CHECK(InWords(FindWorkload(row.workload)->phrases, row.f, *ParseJson(row.value), row.end) == Golden(row.words));
  }
}

TEST_CASE("each nemesis has a sentence") {
  std::string sentences;
  for (const Nemesis& nemesis : Nemeses()) {
    Fault fault{.at = {}, .f = nemesis.begin.f, .kind = "", .details = *ParseJson(nemesis.begin.example)};
    sentences += MomentOfFault({Instant(), Instant(), nemesis.name, fault}).text + " ";
  }
  CHECK(sentences == Golden("@fault-sentences"));
}

// Two nodes, and each process a client of its own.
TEST_CASE("the headline of each sort of anomaly names keys, values and nodes") {
  const struct {
    const char* workload;
    const char* history;
    const char* kind;
    const char* headline;
  } kRows[] = {
      {"lin-kv", "0:write[1,4] 0:ok @50 1:r[1,null] 1:ok[1,2]", "nonlinearizable", "@key-become-later-read"},
      {"lin-kv", "0:write[1,4] 0:ok 1:cas[1,[2,3]] 1:ok", "nonlinearizable", "@key-become-later-compare"},
      {"lin-kv", "0:write[1,4] 1:write[1,5] 0:ok 1:ok 2:r[1,null] 2:ok[1,3]", "nonlinearizable",
       "@key-could-only-read"},
      {"g-set", "0:add1 0:ok 1:r 1:ok[1] @50 1:r 1:ok[]", "lost", "@element-stored-later-answered"},
      {"unique-ids", "0:gen 0:ok7 1:gen 1:ok7", "duplicated", "@id-given-twice-later"},
      {"txn-rw-register", "0:txn[['w','x',1]] 0:fail 1:txn[['r','x',null]] 1:ok[['r','x',1]]", "G1a",
       "@read-key-written-transaction"},
      {"txn-rw-register", "0:txn[['w','x',1],['w','x',2]] 0:ok 1:txn[['r','x',null]] 1:ok[['r','x',1]]", "G1b",
       "@read-key-before-finished"},
      {"txn-rw-register", "0:txn[['w','x',1]] 0:ok 1:txn[['r','x',null]] 1:ok[['r','x',7]]", "unwritten-read",
       "@read-key-nobody-ever"},
      {"txn-rw-register", "0:txn[['w','x',1],['r','x',null]] 1:txn[['w','x',2]] 1:ok 0:ok[['w','x',1],['r','x',2]]",
       "internal", "@one-transaction-wrote-key"},
      {"txn-rw-register",
       "0:txn[['r','x',null],['w','x',1]] 1:txn[['r','x',null],['w','x',2]] 0:ok 1:ok", "lost-update",
       "@both-read-nothing-key"},
      {"txn-list-append",
       "0:txn[['r','x',null],['append','y',1]] 1:txn[['r','y',null],['append','x',2]] 0:ok 1:ok "
       "2:txn[['r','x',null],['r','y',null]] 2:ok[['r','x',[2]],['r','y',[1]]]",
       "G2-item", "@not-see-key-not"},
      {"txn-list-append",
       "0:txn[['append','x',1],['append','y',2]] 1:txn[['r','x',null],['r','y',null]] "
       "0:ok 1:ok[['r','x',[1]],['r','y',null]] 2:txn[['r','y',null]] 2:ok[['r','y',[2]]]",
       "G-single-item", "@saw-key-not-key"},
      {"txn-list-append",
       "0:txn[['append','x',1]] 0:ok @50 1:txn[['r','x',null]] 1:ok 2:txn[['r','x',null]] 2:ok[['r','x',[1]]]",
       "G-single-item-realtime", "@wrote-key-later-not"},
      {"txn-list-append",
       "0:txn[['append','x',1],['r','y',null]] 1:txn[['append','y',2],['r','x',null]] "
       "0:ok[['append','x',1],['r','y',[2]]] 1:ok[['append','y',2],['r','x',[1]]]",
       "G1c", "@saw-key-saw-key"},
  };
  for (const auto& row : kRows) {
    CAPTURE(row.history);
    CheckOptions options;
    options.nodes = {"n1", "n2"};
    options.concurrency = 10;
    RunConfig config;
    config.workload = row.workload;
    config.nodes = ServersNamed(options.nodes);
    config.concurrency = options.concurrency;
    const History history = Parse(row.history);
    std::string told;
    for (const Anomaly& anomaly : FindWorkload(row.workload)->check(history, options).anomalies) {
      if (anomaly.kind == row.kind && told.empty()) told = HeadlineOf(anomaly, config, history);
    }
    CHECK(told == Golden(row.headline));
  }
}

TEST_CASE("a value that nobody wrote, or that only a refused operation asked for") {
  const struct {
    const char* history;
    const char* why;
  } kRows[] = {
      {"0:write[1,4] 0:ok 0:cas[1,[3,2]] 0:fail 1:r[1,null] 1:ok[1,2]", "@only-compare-set-refused"},
      {"0:write[1,4] 0:ok 0:write[1,2] 0:fail 1:r[1,null] 1:ok[1,2]", "@only-write-refused-asked"},
      {"0:write[1,4] 0:ok 0:write[1,2] 0:fail 0:cas[1,[3,2]] 0:fail 1:r[1,null] 1:ok[1,2]",
       "@only-operations-been-refused"},
      {"0:write[1,4] 0:ok 0:write[2,2] 0:ok 1:r[1,null] 1:ok[1,2]", "@nobody-ever-wrote"},
      {"0:write[1,2] 0:ok 0:write[1,4] 0:ok 0:cas[1,[3,2]] 0:fail 1:r[1,null] 1:ok[1,2]", ""},
  };
  for (const auto& row : kRows) {
    CAPTURE(row.history);
    RunConfig config;
    config.workload = "lin-kv";
    config.nodes = ServersNamed({"n1", "n2"});
    config.concurrency = 10;
    const History history = Parse(row.history);
    const std::vector<Anomaly> anomalies = FindWorkload("lin-kv")->check(history, CheckOptions()).anomalies;
    REQUIRE(!anomalies.empty());
    CHECK(TellAnomaly(anomalies[0], "", Evidence(config, history, nullptr, "")).why == Golden(row.why));
  }
}

RunConfig TwoNodes(const char* workload) {
  RunConfig config;
  config.workload = workload;
  config.nodes = ServersNamed({"n1", "n2"});
  config.concurrency = 10;
  return config;
}

TEST_CASE("an anomaly without a teller is told in its words, with clients and without positions") {
  const RunConfig config = TwoNodes("lock");
  const History history = Parse(R"(0:acquire 0:ok["a",1] 1:acquire 1:ok["b",2])");
  const std::vector<Anomaly> anomalies = FindWorkload("lock")->check(history, CheckOptions()).anomalies;
  REQUIRE(anomalies.size() == 1);
  const MarkedText headline = TellAnomaly(anomalies[0], "", Evidence(config, history, nullptr, "")).headline;
  CHECK(headline.text == Golden("@got-lock-token-while"));
  REQUIRE(headline.marks.size() == 1);
  CHECK(headline.text.substr(headline.marks[0].begin, headline.marks[0].size) == "while c1 at n1 still held it");
}

TEST_CASE("a test command is run by its container, and not by the client that waits for it") {
  const RunConfig config = TwoNodes("commands");
  const History history =
      Parse(R"(0:run"tests/first_fill.sh" 0:ok["tests/first_fill.sh",0,""] 1:run"tests/parallel_driver_read.sh" )"
            R"(1:ok["tests/parallel_driver_read.sh",3,"1\nlost:a"] 2:run"tests/anytime_look.sh" 2:info)");
  const Evidence evidence(config, history, nullptr, "");
  CHECK(evidence.Tell(evidence.OperationAt(0)) == "tests runs first_fill.sh.");
  CHECK(evidence.Tell(evidence.OperationAt(3)) == Golden("@tests-runs-parallel-driver"));
  CHECK(evidence.Tell(evidence.OperationAt(4)) == Golden("@tests-runs-anytime-look"));
  const std::vector<Anomaly> anomalies = FindWorkload("commands")->check(history, CheckOptions()).anomalies;
  REQUIRE(anomalies.size() == 1);
  const Story story = TellAnomaly(anomalies[0], "", evidence);
  CHECK(story.headline.text == Golden("@tests-parallel-ended-status"));
  CHECK(story.printed == "1\nlost:a");
  CHECK(ToMarkdown(story, evidence, {"store/latest"}) == GoldenExcerpt("@tests-parallel-lost-workload"));
}

TEST_CASE("an anomaly that an earlier gyre stored with fewer facts is told with its text as it stands") {
  const RunConfig config = TwoNodes("g-counter");
  const History history = Parse("0:r 0:ok7");
  const Anomaly anomaly{"wrong-final-read", Json::ObjectOf({{"read", Json::Array{0, 1}}, {"value", 7}})};
  const std::string text = "process 0 read 7 at the end (ops 0 to 1), but nothing was added. Or so.\nMore.";
  const Story story = TellAnomaly(anomaly, text, Evidence(config, history, nullptr, ""));
  CHECK(story.headline.text == "process 0 read 7 at the end (ops 0 to 1), but nothing was added. Or so.");
  CHECK(story.reason == text);
  CHECK(story.operations.size() == 1);
}

TEST_CASE("clients are called as in their messages, whether the workload keeps them or not") {
  RunConfig config;
  config.nodes = ServersNamed({"n1"});
  config.concurrency = 2;
  const History history = Parse("0:r 0:info 2:r 2:ok");
  for (const auto& [workload, name] : {std::pair("txn-list-append", "c1"), std::pair("broadcast", "c3")}) {
    config.workload = workload;
    CHECK(Evidence(config, history, nullptr, "").OperationAt(2).client == name);
  }
}

TEST_CASE("messages in words") {
  const struct {
    const char* type;
    const char* body;
    const char* words;
  } kRows[] = {
      {"write", R"({"type":"write","key":1,"value":4,"msg_id":7})", "write 4"},
      {"read", R"({"type":"read","key":1,"value":null})", "read key 1"},
      {"read_ok", R"({"type":"read_ok","value":[1,2,3,4,5,6,7,8]})", "read ok [1,2,3,4,5,..."},
      {"request_vote", R"({"last_index":3,"term":32})", "request vote term 32"},
      {"error", R"({"code":11,"text":"no\u001b"})", R"(error no\x1b)"},
      {"txn_ok", R"({"txn":[]})", "txn ok"},
      {"63 bytes", "\x01\x02", "63 bytes"},
  };
  for (const auto& row : kRows) {
    CAPTURE(row.body);
    CHECK(MessageInWords(row.type, row.body) == row.words);
  }
}

TEST_CASE("what a key could hold") {
  const struct {
    const char* history;
    const char* values;
  } kRows[] = {
      {"0:write[1,4] 0:ok 1:r[1,null] 1:ok[1,4]", "0 absent|0 4,absent|1 4|"},
      {"0:write[1,4] 0:ok 1:write[1,5] 1:info 0:r[1,null] 0:ok[1,5] 1:r[1,null] 1:ok[1,4]",
       "0 absent|0 4,absent|1 4|2 4,5|5 5|"},
      {"0:write[1,4] 1:write[1,5] 0:ok 1:ok 2:write[2,7] 2:ok", "0 absent|0 4,absent|1 4,5,absent|2 4,5|"},
      {"0:write[1,4] 0:ok 1:cas[1,[3,5]] 1:fail", "0 absent|0 4,absent|1 4|"},
  };
  for (const auto& row : kRows) {
    CAPTURE(row.history);
    const History history = Parse(row.history);
    std::string told;
    for (const PossibleValues& each : PossibleValuesOf(history, Json(1), history.size() - 1, Parity::kOurs)) {
      told += Concat((each.from - Instant()).ns() / 1'000'000, " ", absl::StrJoin(each.values, ","), "|");
    }
    CHECK(told == row.values);
  }
}

TEST_CASE("only markup is escaped for Markdown") {
  const std::pair<const char*, const char*> kRows[] = {
      {"was: <null> in __init__", R"(was: \<null> in \_\_init\_\_)"},
      {"*a* `b` ~c~ [d](e) &amp; \\* #", R"(\*a\* \`b\` \~c\~ [d\](e) \&amp; \\\* \#)"},
      {"- a", R"(\- a)"},
      {R"(init_ok, 1 < 2 * 3, [1,2], /a?b=1&c=2, \x1b)", R"(init_ok, 1 < 2 * 3, [1,2], /a?b=1&c=2, \x1b)"},
  };
  for (const auto& [text, escaped] : kRows) CHECK(EscapeForMarkdown(text) == escaped);
}

TEST_CASE("one of several values") {
  CHECK(OneOf({"4"}) == "4");
  CHECK(OneOf({"absent", "10", "4"}) == Golden("@absent"));
  CHECK(OneOf({}).empty());
}

TEST_CASE("lengths of time") {
  CHECK(LengthInWords(Nanoseconds(7)) == "7.0 ns");
  CHECK(LengthInWords(Microseconds(35)) == "35 µs");
  CHECK(LengthInWords(Microseconds(1234)) == "1.2 ms");
  CHECK(LengthInWords(Milliseconds(345)) == "345 ms");
  CHECK(LengthInWords(Seconds(29)) == "29 s");
  CHECK(LengthInWords(Duration()) == "0 s");
}

TEST_CASE("structured lines are told by their message") {
  const auto told = [](const char* text) { return AsText({Instant(), 0, text, 1}); };
  CHECK(told(R"({"level":"info","ts":"2030","caller":"raft.go:7","msg":"became leader","term":3,"to":"n1"})") ==
        "became leader term=3 to=n1");
  CHECK(told(R"({"level":"info"})") == R"({"level":"info"})");
  CHECK(told("{not json") == "{not json");
}

TEST_CASE("logs are merged, and common lines known as such") {
  char directory[] = "/tmp/gyre-story-XXXXXX";
  REQUIRE(mkdtemp(directory) != nullptr);
  const std::string logs = Concat(directory, "/node-logs");
  REQUIRE(system(Concat("mkdir ", logs).c_str()) == 0);
  const auto write = [&](const char* name, const char* text) {
    REQUIRE(WriteFileAtomically(Concat(logs, "/", name), text).ok());
  };
  write("n1.log", "tick 1\ntick 2\nleader now\n");
  write("n1.times", "100 0\n300 7\n");
  write("n2.log", "tick 7\n\nno end");
  write("n2.times", "200 0\n");
  const std::vector<LogLine> lines = ReadNodeLogs(logs, {"n1", "n2", "n3"});
  std::string told;
  for (const LogLine& line : lines) {
    told += Concat(line.time.ns(), " ", line.node, " ", line.text, " ", line.alike, "|");
  }
  CHECK(told == "100 0 tick 1 3|200 1 tick 7 3|200 1 no end 1|300 0 tick 2 3|300 0 leader now 1|");
  CHECK(system(Concat("rm -rf ", directory).c_str()) == 0);
}

}  // namespace
}  // namespace gyre::story_test
