#include "tools/explain/results.h"

#include <doctest/doctest.h>

#include <cstdio>
#include <string>

#include "sim/base/file.h"
#include "tests/e2e/golden/golden.h"
#include "tests/unit/tools/golden.h"
#include "tools/base/progress.h"
#include "tools/cli/doctor.h"
#include "tools/explain/describe.h"
#include "tools/explain/told_run.h"
#include "tools/explain/words/findings.h"
#include "tools/resolve/run_options.h"
#include "tools/store/run_record.h"

namespace gyre::results_test {
namespace {

// The environment that nodes have here without --env.
Environment UsualEnvironment() {
  absl::StatusOr<CommandLine<RunOptions>> line = ParseCommandLine<RunOptions>("test", {"--bin", "/bin/cat"});
  REQUIRE(line.ok());
  REQUIRE(ResolveRun(&*line, &line->options).ok());
  return line->options.config.program.env;
}

RunConfig Config() {
  RunConfig config;
  config.seed = 42;
  config.workload = "broadcast";
  config.program.bin = "/opt/flood";
  config.time_limit = Seconds(20);
  config.rate = {100, 1};
  config.program.env = UsualEnvironment();
  return config;
}

Op MakeOp(uint32_t index, OpType type) {
  Op op;
  op.index = OpIndex(index);
  op.type = type;
  op.f = "read";
  op.time = Instant(index);
  return op;
}

RunResult Result(Validity valid) {
  RunResult result;
  result.valid = valid;
  result.simulation.history =
      *History::Make({MakeOp(0, OpType::kInvoke), MakeOp(1, OpType::kOk), MakeOp(2, OpType::kInvoke),
                      MakeOp(3, OpType::kFail), MakeOp(4, OpType::kInvoke), MakeOp(5, OpType::kInfo)});
  result.simulation.end = Instant() + Milliseconds(30250);
  result.simulation.net.all = {60, 58, 60};
  result.simulation.net.servers = {40, 39, 40};
  result.simulation.digest = {0x0123456789abcdef, 0xfedcba9876543210};
  result.call_digest = "00000000000000000000000000000001";
  result.wall_seconds = 1.25;
  result.results = Json::ObjectOf(
      {{"workload",
        Json::ObjectOf({{"valid?", true}, {"attempt-count", 3}, {"lost-count", 0}, {"lost", Json::Array{}}})}});
  return result;
}

std::string LineOfResult(RunResult result) {
  Describe(Config(), "", &result);
  return Summarize(Config(), result).text;
}

std::string Shown(const RunResult& result, std::string store, bool colour = false) {
  RunSummary summary = Summarize(Config(), result);
  summary.store = std::move(store);
  return FormatResults(Config(), result, summary, Comparison(), colour);
}

// Whose words are `words`.
Anomaly Saying(const char* words) { return {"not-of-the-model", Json::ObjectOf({{"error", words}})}; }

Anomaly Missed(const char* kind, int element) {
  return {kind, Json::ObjectOf({{"element", element},
                                {"add", Json::Array{0, 1}},
                                {"known", 1},
                                {"missed-by", Json::Array{2, 3}},
                                {"late-ms", 2}})};
}

TEST_CASE("results of a valid run") {
  CheckGolden("results-valid.txt",
              FormatStart(Config()) + Shown(Result(Validity::kValid), "store/broadcast/20300101T120000-42-abcdef"));
}

TEST_CASE("results of an invalid run: what to look at first") {
  RunResult result = Result(Validity::kInvalid);
  result.anomalies = {Missed("lost", 5), Missed("lost", 6), Missed("stale", 7), Missed("stale", 8)};
  result.simulation.findings = {
      {Instant() + Milliseconds(1), "n2", "refused-call", Said("socket() was refused"), false},
      {Instant() + Milliseconds(5), "n1", "exit", Said("exited with status 3; its last lines:\n  boom"), true}};
  CheckGolden("results-invalid.txt", Shown(result, ""));
}

TEST_CASE("results on a terminal: the verdict, what to look at first, and where to look") {
  RunResult result = Result(Validity::kInvalid);
  result.anomalies = {Saying("Element 5 \x1b[31m")};
  const std::string plain = Shown(result, "store/x\x1b]0;title\x07");
  CHECK(plain.find('\x1b') == std::string::npos);
  const std::string shown = Shown(result, "store/x\x1b]0;title\x07", true);
  const std::string_view parts[] = {"\n\x1b[1;38;5;199mINVALID\x1b[0m  broadcast\n",
                                    ":\x1b[0m\n",
                                    "  \x1b[1;38;5;199mnot-of-the-model\x1b[0m: Element 5 \\x1b[31m\n",
                                    "\x1b[1m$'store/x\\033]0;title\\007'\x1b[0m"};
  for (const std::string_view part : parts) CHECK_MESSAGE(shown.find(part) != std::string::npos, std::string(part));
  CHECK(Shown(Result(Validity::kValid), "", true).find("\x1b[1;38;5;33mVALID\x1b[0m") == 1);
  CHECK(Shown(Result(Validity::kUnknown), "", true).find("\x1b[1;38;5;208mUNKNOWN\x1b[0m") == 1);
}

TEST_CASE("the results name the picture, if there is one") {
  RunResult result = Result(Validity::kInvalid);
  result.anomalies = {Saying("T1 read what it did not write")};
  RunSummary summary = Summarize(Config(), result);
  summary.store = "my store/x";
  RunNames names = {"", "", "", "/anomalies/G-single-item-1.svg"};
  const auto shown = [&] { return FormatResults(Config(), result, summary, Comparison(), false, names); };
  CHECK(shown().find(" 'my store/x/anomalies/G-single-item-1.svg'\n") != std::string::npos);
  summary.store = "store/broadcast/x";
  names.latest = "store/latest";
  CHECK(shown() == GoldenExcerpt("@everything-store-latest-results"));
  CHECK(Shown(result, "my store/x").find("Picture") == std::string::npos);
}

TEST_CASE("results of a run that was cut short") {
  RunResult result = Result(Validity::kUnknown);
  result.simulation.reason = EndReason::kStuck;
  result.simulation.end_facts = Said("node n1, thread 2, computed for 10 s at virtual time 1.500s");
  CheckGolden("results-stuck.txt", Shown(result, "store/x"));
}

TEST_CASE("the summary names what to look at first") {
  RunResult result = Result(Validity::kInvalid);
  result.simulation.findings = {{Instant(), "n1", "exit", Said("exited with status 3;\nlast lines"), true}};
  RunSummary summary = Summarize(Config(), result);
  CHECK(summary.failure.anomaly == "exit");
  CHECK(LineOfResult(result) == "n1: exited with status 3;");
  CHECK(summary.operations == 3);
  const Json step = Json::ObjectOf({{"why", "same-process"}, {"from", 1}, {"to", 1}, {"process", 0}});
  result.anomalies = {
      {"G0", Json::ObjectOf({{"cycle", Json::Array{Json(Json::Array{0, 1})}}, {"steps", Json::Array{step}}})}};
  CHECK(LineOfResult(result) == "n1: exited with status 3;");
  result.simulation.findings[0].time = Instant(2);  // after the cycle
  CHECK(LineOfResult(result) ==
        "a cycle of 1 transactions. Let: T1 = c1 at n1 (ops 0 to 1, 0.000s to 0.000000001s): null Then: - "
        "However, T1 < T1, because c1 executed T1 before T1: a contradiction!");
  result.anomalies = {Saying("Element 5")};
  result.simulation.findings.clear();
  Describe(Config(), "", &result);
  summary = Summarize(Config(), result);
  CHECK(summary.failure.anomaly == "not-of-the-model");
  CHECK(SummaryFromJson(ToJson(summary)).ok());
  CHECK(ToJson(*SummaryFromJson(ToJson(summary))).Dump() == ToJson(summary).Dump());
  CHECK(ToJson(summary).Dump() ==
        R"({"valid":false,"seed":42,"varied":false,"grade":"exact",)"
        R"("digest":"0123456789abcdeffedcba9876543210",)"
        R"("call_digest":"00000000000000000000000000000001","virtual_s":30.25,"wall_s":1.25,"operations":3,)"
        R"("messages":60,"packets":0,"store":null,"reason":"completed","leak":null,"doublecheck":null,"site":null,)"
        R"("anomaly":"not-of-the-model","identity":{"witness":[{"f":"read","after_fault":false}]},)"
        R"("text":"Element 5"})");
  summary.coverage = {{{"init", "read"}}, {"loss"}};
  CHECK(SummaryFromJson(ToJsonWithCoverage(summary))->coverage == summary.coverage);
  CHECK(SummaryFromJson(ToJson(summary))->coverage == Coverage());
  CHECK(ToJsonWithCoverage(summary).Dump().ends_with(
      R"("text":"Element 5","coverage":{"types":["init","read"],"next":[[1],[]],"faults":["loss"]}})"));
  Json damaged = ToJson(summary);
  damaged.Set("coverage", 7);
  CHECK(SummaryFromJson(damaged).status().message() == Golden("@coverage-none-2"));
  RunResult unknown = Result(Validity::kUnknown);
  unknown.results = Json::ObjectOf({{"workload", Json::ObjectOf({{"error", "no poll was answered"}})}});
  CHECK(Summarize(Config(), unknown).failure.anomaly == "unknown");
  CHECK(LineOfResult(unknown) == "no poll was answered");
  result.simulation.reason = EndReason::kInterrupted;
  CHECK(StatusOf(Summarize(Config(), result)) == ExitStatus::kInterrupted);
}

TEST_CASE("whether a failure was shown by what was asked at the end") {
  RunResult result = Result(Validity::kInvalid);
  RunConfig config = Config();
  const History& history = result.simulation.history;
  const int64_t read = static_cast<int64_t>(history.size()) - 2;
  REQUIRE(history[read].type == OpType::kInvoke);
  result.anomalies = {Saying("Element 5")};
  result.anomalies[0].witness.Set("missed-by", Json::Array{read, read + 1});
  config.time_limit = Duration(history[read].time.ns());
  CHECK(Summarize(config, result).at_end);
  config.time_limit = config.time_limit + Nanoseconds(1);
  CHECK(!Summarize(config, result).at_end);
  config.time_limit = Duration();
  result.anomalies = {Saying("Element 5")};
  result.anomalies[0].witness.Set("element", read);
  CHECK(!Summarize(config, result).at_end);
}

TEST_CASE("a crash's site is how it ended and what it said last, without numbers") {
  struct Row {
    const char* kind;
    const char* how;
    const char* log;
    const char* site;
  };
  const Row rows[] = {
      {"exit", "exit 3", "  at line 17\n", "exit 3: at line #"},
      {"exit", "exit 3", "Traceback\n  KeyError: 12 0x7f\n", "exit 3: KeyError: # #x#f"},
      {"signal", "signal 11 (SIGSEGV)", "", "signal 11 (SIGSEGV)"},
      {"bad-line", "exit 3", "", ""},
  };
  for (const Row& row : rows) {
    CAPTURE(row.site);
    RunResult result = Result(Validity::kInvalid);
    Json facts = Json::ObjectOf({{"what", "ended"}, {"how", row.how}, {"stderr", row.log}});
    result.simulation.findings = {{Instant(), "n1", row.kind, std::move(facts), true}};
    CHECK(SiteOf(Summarize(Config(), result).failure) == row.site);
    // An anomaly that names no operation shows only at the end.
    result.anomalies = {Saying("Element 5")};
    CHECK(SiteOf(Summarize(Config(), result).failure) == row.site);
  }
}

TEST_CASE("what a doublecheck says") {
  RunSummary summary;
  Comparison comparison;
  CHECK(FormatDoublecheck(summary, comparison).empty());
  summary.doublecheck = "equal";
  CHECK(FormatDoublecheck(summary, comparison) == Golden("@doublecheck-second-run-other"));
}

TEST_CASE("node by node: whose system calls differ") {
  ComparedRun a{"first", {}, {{"n1", "aa", 1, 2}, {"n2", "bb", 1, 5}}, ""};
  a.summary.digest = "dd";
  a.summary.call_digest = "x";
  ComparedRun b = a;
  b.label = "second";
  CHECK(Compare(a, b).text.empty());
  b.summary.call_digest = "y";
  b.nodes[1] = {"n2", "cc", 1, 6};
  CHECK(Compare(a, b).digest_equal);
  CHECK(Compare(a, b).text == Golden("@first-node-first-bb-calls"));
  b.summary.digest.clear();
  b.summary.reason = "stuck";
  CHECK_FALSE(Compare(a, b).comparable);
  CHECK(Compare(a, b).text == Golden("@second-run-no-digest"));
}

TEST_CASE("stories that were written with a run, wherever it is now") {
  const TemporaryDirectory scratch;
  const std::string first = scratch.path() + "/first";
  const std::string moved = scratch.path() + "/moved";
  REQUIRE(MakeDirectories(first).ok());
  RunResult result = Result(Validity::kInvalid);
  result.simulation.findings = {{Instant() + Milliseconds(1), "n1", "exit",
                                 Json::ObjectOf({{"what", "ended"}, {"how", "exit 3"}}), true}};
  Describe(Config(), "", &result);
  REQUIRE(WriteRun(first, MakeRecord(Config(), result), result).ok());
  const std::string told = *StoriesOf(first);
  CHECK(told == GoldenExcerpt("@exit-node-must-run"));  // the words before it stand out
  CHECK_FALSE(StoredStoriesOf(first).ok());
  REQUIRE(WriteStories(first).ok());
  CHECK(*StoredStoriesOf(first) == told);
  REQUIRE(rename(first.c_str(), moved.c_str()) == 0);
  const Json stories = *ParseJson(*StoredStoriesOf(moved));
  CHECK(*stories.Find("directory") == Json(moved));
  CHECK(stories.Find("commands")->AsArray()[0] == Json("gyre replay " + moved));
  // A cache without today's version is ignored, and stays as it is.
  REQUIRE(WriteFileAtomically(moved + "/story.json", R"({"stories":[]})").ok());
  CHECK(*ParseJson(*StoriesOf(moved))->Find("stories") == *stories.Find("stories"));
  CHECK(*ReadFile(moved + "/story.json") == R"({"stories":[]})");
}

TEST_CASE("the progress line") {
  CHECK(FormatProgress({Instant() + Milliseconds(12500), 321, 1500}, 0.5) ==
        Golden("@virtual-operations-messages-real"));
}

TEST_CASE("what a machine allows, as doctor prints it") {
  CheckGolden("doctor.txt", FormatCapabilities({{"ptrace", true, "runs nodes under control", "", ""},
                                                {"pid namespace", false, "unshare: Operation not permitted",
                                                 "thread ids are made up, the run is graded leaky",
                                                 "docker run --security-opt seccomp=unconfined"}}));
}

}  // namespace
}  // namespace gyre::results_test
