#include "checkers/serial/serial.h"

#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <utility>

namespace gyre::serial_test {
namespace {

// `refs` has two values for each run: the field "ref" in the results of its two operations. The first `serial` runs
// are serial, with a long wait before the fourth. The other runs are concurrent, and their second operations begin
// `gap` later.
std::string AnomalyOfRefs(const std::string& refs, Duration gap, size_t serial) {
  const Json::Array values = ParseJson("[" + refs + "]")->AsArray();
  SerialTrial trial = {.kind = std::string(kRaceTrial), .is_symmetric = true, .has_ended = true};
  const auto call = [](const char* f, const Json& result, Instant at) {
    return TrialCall{.f = f, .arguments = {}, .from = at, .to = at, .outcome = OpType::kOk, .value = result};
  };
  for (size_t i = 0; i < values.size() / 2; ++i) {
    const RunMode mode = i < serial ? RunMode::kSerial : RunMode::kConcurrent;
    const Instant start = Instant() + Seconds(static_cast<int64_t>(2 * i + (i < 3 ? 0 : 60)));
    KeyRun run = {TrialKey(0, i, mode, "ab"), mode, "ab"};
    run.steps = {call("add", Json::ObjectOf({{"ref", values[2 * i]}}), start),
                 call("add", Json::ObjectOf({{"ref", values[2 * i + 1]}}), start + (i < serial ? Seconds(1) : gap))};
    run.observations.push_back({{call("look", 2, start + Seconds(2))}});
    trial.runs.push_back(std::move(run));
  }
  const SerialOptions options;
  SerialJudge judge(&options);
  judge.Add(trial);
  const Verdict verdict = judge.Result();
  return verdict.doubt ? verdict.doubt->kind : verdict.anomalies.empty() ? "" : verdict.anomalies[0].kind;
}

TEST_CASE("serial: the runs decide what a value is, and not its form") {
  const std::string random = R"("k", "z1", "b", "q7", "e", "a9", "w", "c3", "m", "x2", "d", "y5", )";
  const std::string six_pairs = R"("f", "f", "g", "g", "h", "h", "i", "i", "j", "j", "l", "l")";
  const struct {
    const char* what;
    std::string refs;
    const char* anomaly;
    Duration gap = {};
    size_t serial = 4;
  } kCases[] = {
      {"a counter", "11, 12, 13, 14, 15, 16, 17, 18, 20, 19", ""},
      {"a counter that two requests share", "11, 12, 13, 14, 15, 16, 17, 18, 19, 19", "no-serial-order"},
      {"the same as text", R"("A-1", "A-2", "A-3", "A-4", "A-5", "A-6", "A-7", "A-8", "A-9", "A-9")",
       "no-serial-order"},
      {"a time that two requests share", "10, 11, 12, 13, 14, 15, 76, 77, 78, 78", ""},
      {"a time in minutes", R"("0:01", "0:01", "0:01", "0:01", "0:01", "0:01", "0:02", "0:02", "0:03", "0:03")", ""},
      {"a lost update of a number like a Unix time",
       "1700000001, 1700000002, 1700000001, 1700000002, 1700000001, 1700000002, 1700000001, 1700000002, "
       "1700000001, 1700000001",
       "no-serial-order"},
      {"a constant instead of a time", "10, 0, 12, 0, 14, 0, 76, 0, 0, 0", "no-serial-order"},
      {"an id beyond 64 bits", "11, 12, 13, 14, 15, 16, 17, 18, 19, 99999999999999999999", ""},
      {"a hash of the time of simultaneous requests", random + six_pairs, "", Duration(), 6},
      {"a hash that is equal once", random + R"("f", "f")", "", Milliseconds(5), 6},
      {"a random id that is shared again and again", random + six_pairs, "no-serial-order", Milliseconds(5), 6},
      {"a random status that some serial run has", "200, 200, 200, 500, 200, 200, 200, 500, 200, 500", ""},
      {"a random status that none has", "200, 200, 200, 500, 200, 200, 200, 500, 500, 500", "unconfirmed-difference"},
  };
  for (const auto& row : kCases) {
    CAPTURE(std::string(row.what));
    CHECK(AnomalyOfRefs(row.refs, row.gap, row.serial) == row.anomaly);
  }
}

// `runs` has one item for each run: its mode, and the field "n" of its second result and of its observation.
Verdict VerdictOfRuns(const std::string& runs) {
  SerialTrial trial = {.kind = std::string(kRaceTrial), .is_symmetric = true, .has_ended = true};
  const Json items = *ParseJson("[" + runs + "]");
  for (const Json& item : items.AsArray()) {
    const Json::Array& row = item.AsArray();
    const Instant start = Instant() + Seconds(static_cast<int64_t>(trial.runs.size()));
    const auto call = [&](const char* f, const Json& n) {
      return TrialCall{f, {}, 0, start, start + Milliseconds(31), OpType::kOk, Json::ObjectOf({{"n", n}})};
    };
    const auto mode = static_cast<RunMode>(row[0].AsString()[0]);
    KeyRun run = {TrialKey(0, trial.runs.size(), mode, "ab"), mode, "ab", {call("add", row[1]), call("add", row[1])}};
    run.observations.push_back({{call("look", row[2])}});
    trial.runs.push_back(std::move(run));
  }
  const SerialOptions options;
  SerialJudge judge(&options);
  judge.Add(trial);
  return judge.Result();
}

TEST_CASE("serial: a value is a duration only if each slowed run changes it") {
  const std::string race = R"(["s", 10, 2], ["s", 10, 2], ["c", 25, 2])";
  const struct {
    const char* what;
    std::string runs;
    Validity valid;
  } kCases[] = {
      {"no experiment", race, Validity::kInvalid},
      {"an amount", race + R"(, ["d", 10, 2], ["d", 10, 2])", Validity::kInvalid},
      {"a duration", race + R"(, ["d", 11, 2], ["d", 14, 2])", Validity::kValid},
      {"a coarse duration", race + R"(, ["d", 10, 2], ["d", 25, 2], ["d", 50, 2])", Validity::kValid},
      {"the fallback after a timeout", race + R"(, ["d", 0, 2], ["d", 0, 2])", Validity::kInvalid},
      {"a duration next to a lost update", race + R"(, ["c", 25, 1], ["d", 11, 2], ["d", 14, 2])", Validity::kInvalid},
      {"only durations", R"(["s", 10, 2], ["s", 10, 2], ["c", 25, 1], ["d", 11, 3], ["d", 14, 6])", Validity::kUnknown},
  };
  for (const auto& row : kCases) {
    CAPTURE(std::string(row.what));
    CHECK(VerdictOfRuns(row.runs).valid == row.valid);
  }
  CHECK(VerdictOfRuns(kCases[6].runs).details.Find("error")->AsString() ==
        "the responses have only ids and times (add.n, look.n), so nothing was checked");
}

}  // namespace
}  // namespace gyre::serial_test
