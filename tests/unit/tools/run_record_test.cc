#include "tools/store/run_record.h"

#include <doctest/doctest.h>

#include <functional>
#include <string>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tests/e2e/golden/golden.h"
#include "tests/unit/tools/golden.h"
#include "tools/resolve/run_options.h"
#include "tools/run/fault_schedule.h"
#include "workloads/registry.h"

namespace gyre::run_record_test {
namespace {

RunRecord Sample() {
  RunRecord record;
  record.rules = 2;
  record.version = "0.1.0";
  record.config.workload = "broadcast";
  record.config.program.bin = "/opt/node";
  record.config.program.args = {"-v"};
  record.config.program.env = {{"HOME", "/tmp/gyre-node"}, {"PATH", "/bin"}};
  record.config.seed = 17;
  record.program = "00112233445566778899aabbccddeeff";
  record.result.seed = 17;
  record.result.valid = Validity::kInvalid;
  record.result.digest = "aa";
  record.result.call_digest = "bb";
  record.result.virtual_time = Milliseconds(30500);
  record.result.wall_seconds = 1.5;
  record.result.operations = 100;
  record.result.messages = 512;
  record.result.failure.anomaly = "lost";
  record.result.text = "element 5";
  record.nodes = {{"n1", "cc", 10, 20}};
  record.manifest = {{"/opt/node", "dd"}, {"/usr/lib/libc.so.6", "ee"}};
  return record;
}

TEST_CASE("run.json reads back equal") {
  const TemporaryDirectory directory;
  const RunRecord record = Sample();
  REQUIRE(WriteFileAtomically(directory.path() + "/run.json", ToText(record)).ok());
  const absl::StatusOr<RunRecord> again = ReadRecord(directory.path());
  REQUIRE_MESSAGE(again.ok(), std::string(again.status().message()));
  RunRecord same = *again;
  CHECK(same.result.store == directory.path());
  same.result.store.clear();
  CHECK(ToText(same) == ToText(record));
  CHECK(again->result.virtual_time == record.result.virtual_time);
  CHECK(again->manifest == record.manifest);
  CheckGolden("run.json", ToText(record));
}

TEST_CASE("what is no run, in full text") {
  const TemporaryDirectory directory;
  struct Row {
    const char* text;
    const char* why;
  };
  const std::string whole = ToText(Sample());
  const std::string newer = absl::StrReplaceAll(whole, {{"\"format\":3", "\"format\":9"}});
  const std::string no_result = absl::StrReplaceAll(whole, {{"\"result\"", "\"other\""}});
  const std::string outside = absl::StrReplaceAll(whole, {{"\"n2\"", "\"../../x\""}});
  const std::string service = absl::StrReplaceAll(whole, {{"\"n2\"", "\"lin-kv\""}});
  const std::string workload = absl::StrReplaceAll(whole, {{"\"broadcast\"", "\"../../x\""}});
  const std::string workloads = absl::StrJoin(WorkloadNames(), ", ");
  const Row rows[] = {
      {outside.c_str(), "@config-run-cannot-node-name"},
      {service.c_str(), "@config-run-lin-kv-cannot"},
      {workload.c_str(), "@record-unknown-workload"},
      {"{}", "@no-format-number"},
      {newer.c_str(), "@format-reads"},
      {no_result.c_str(), "@member-missing"},
  };
  const std::string path = directory.path() + "/run.json";
  for (const Row& row : rows) {
    REQUIRE(WriteFileAtomically(path, row.text).ok());
    const absl::StatusOr<RunRecord> record = ReadRecord(directory.path());
    REQUIRE_FALSE(record.ok());
    CHECK(std::string(record.status().message()) == Golden(row.why, {{"path", path}, {"workloads", workloads}}));
  }
  CHECK(std::string(ReadRecord("/nonexistent").status().message()) == Golden("@no-stored-run-nonexistent"));
}

// Calls `tell` with `json` once for each member in it, which is replaced by `value`.
void ReplaceEach(Json& json, const Json& value, const std::function<void()>& tell) {
  const auto replace = [&](Json& place) {
    ReplaceEach(place, value, tell);
    Json before = std::exchange(place, value);
    tell();
    place = std::move(before);
  };
  if (json.is_object()) {
    for (auto& [name, member] : json.AsObject()) replace(member);
  } else if (json.is_array()) {
    for (Json& element : json.AsArray()) replace(element);
  }
}

TEST_CASE("whatever stands in run.json is refused or can be run" * doctest::test_suite("long")) {
  RunRecord record = Sample();
  record.config.nemesis.faults = {"kill", "partition"};
  record.config.time_limit = Seconds(60);
  ScheduleFaults(&record.config);
  record.config.program.interpreter = {"/bin/sh"};
  record.config.overrides = {{"delay", "00000000000000ff", 5, 7}, {"reseed", "", 5, 7}};
  Json json = ToJson(record);
  const Json values[] = {nullptr,
                         true,
                         0,
                         -1,
                         uint64_t{UINT64_MAX},
                         int64_t{INT64_MAX},
                         1e300,
                         "",
                         "../../x",
                         "lin-kv",
                         "c1",
                         std::string("a\0b", 3),
                         "-1",
                         "1e9",
                         "99999999999999999999",
                         Json::Array{},
                         Json::Array{"n1", "n1"},
                         Json::Object{},
                         Json::ObjectOf({{"a", 1}})};
  size_t refused = 0;
  size_t read = 0;
  for (const Json& value : values) {
    ReplaceEach(json, value, [&] {
      const std::string text = json.Dump();
      CAPTURE(text);
      const absl::StatusOr<RunRecord> other = RecordFromJson(json);
      ++(other.ok() ? read : refused);
      if (!other.ok()) return;
      CHECK(CheckRun(other->config).ok());
      const absl::StatusOr<RunRecord> again = RecordFromJson(ToJson(*other));
      CHECK_MESSAGE(again.ok(), std::string(again.status().message()));
    });
  }
  CHECK(refused > 100);
  CHECK(read > 100);
}

}  // namespace
}  // namespace gyre::run_record_test
