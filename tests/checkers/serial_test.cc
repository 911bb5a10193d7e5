#include "checkers/serial/serial.h"

#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <utility>

namespace gyre::serial_test {
namespace {

// `refs` has two values for each run: the field "ref" in the results of its two operations. The last run is concurrent.
std::string AnomalyOfRefs(const char* refs) {
  const Json::Array values = ParseJson(refs)->AsArray();
  SerialTrial trial = {.kind = std::string(kRaceTrial), .is_symmetric = true, .has_ended = true};
  const auto call = [](const char* f, const Json& result) {
    return TrialCall{.f = f, .arguments = {}, .from = {}, .outcome = OpType::kOk, .value = result};
  };
  for (size_t i = 0; i < values.size(); i += 2) {
    const RunMode mode = i + 2 < values.size() ? RunMode::kSerial : RunMode::kConcurrent;
    KeyRun run = {TrialKey(0, i / 2, mode, "ab"), mode, "ab"};
    for (const size_t k : {i, i + 1}) run.steps.push_back(call("add", Json::ObjectOf({{"ref", values[k]}})));
    run.observations.push_back({{call("look", 2)}});
    trial.runs.push_back(std::move(run));
  }
  const SerialOptions options;
  const std::optional<Anomaly> anomaly = TrialCheck(&trial, &options).FirstAnomaly();
  return anomaly.has_value() ? anomaly->kind : "";
}

TEST_CASE("serial: values that look like different kinds by coincidence") {
  const struct {
    const char* what;
    const char* refs;
    const char* anomaly;
  } kCases[] = {
      {"an id like a Unix time in a serial run", "[11, 12, 1700000000, 14, 15, 16]", ""},
      {"an id like a Unix time in the concurrent run", "[11, 12, 13, 14, 15, 1700000000]", ""},
      {"only one id unlike a Unix time", "[1700000001, 2700000002, 3700000003, 4000000004, 999, 1100000006]", ""},
      {"a whole number among fractions", "[0.5, 1.5, 2.5, 3.5, 4, 5.5]", ""},
      {"an id beyond 64 bits", "[11, 12, 13, 14, 15, 99999999999999999999]", ""},
      {"a token like a clock time", R"(["k", "l", "m", "x1:23y", "o", "p"])", ""},
      {"a token like a UUID", R"(["k", "l", "m", "n", "o", "aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"])", ""},
      {"two requests get one id", "[11, 12, 13, 14, 15, 15]", "no-serial-order"},
      {"two requests get one id, next to a time",
       "[[11, 1700000001], [12, 1700000002], [13, 1700000003], "
       "[14, 1700000004], [15, 1700000005], [15, 1700000006]]",
       "no-serial-order"},
      {"a constant instead of a time", "[1700000001, 0, 1700000002, 0, 0, 0]", "no-serial-order"},
  };
  for (const auto& row : kCases) {
    CAPTURE(std::string(row.what));
    CHECK(AnomalyOfRefs(row.refs) == row.anomaly);
  }
}

}  // namespace
}  // namespace gyre::serial_test
