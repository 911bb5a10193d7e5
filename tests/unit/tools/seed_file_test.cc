#include "tools/store/seed_directory.h"
#include "tools/store/seed_file.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdlib>
#include <string>

#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tests/e2e/golden/golden.h"
#include "tests/unit/tools/golden.h"

namespace gyre::seed_file_test {
namespace {

// A run of a program in `place`, that one argument names a file of.
SeedFile Sample(const std::string& place) {
  SeedFile seed;
  seed.story = "Elements are lost when ...";
  seed.expect = {Validity::kInvalid, "lost"};
  RunRecord& record = seed.record;
  record.rules = 2;
  record.version = "0.1.0";
  record.config.workload = "broadcast";
  record.config.program.bin = place + "/node";
  record.config.program.args = {"-v", place + "/data", "/etc/passwd", "/nonexistent"};
  record.config.program.env = {{"HOME", "/tmp/gyre-node"}, {"PATH", "/bin"}};
  record.config.overrides = {{"operation", "*", 0, 0}, {"operation", "00000000000000aa", 1, 0}};
  record.config.seed = 17;
  record.program = "00112233445566778899aabbccddeeff";
  record.result.seed = 17;
  record.result.valid = Validity::kInvalid;
  record.result.digest = "aa";
  record.result.failure.anomaly = "lost";
  record.manifest = {{place + "/node", "dd"}, {"/usr/lib/libc.so.6", "ee"}};
  return seed;
}

TEST_CASE("a seed file may move with its program; what is the system's stays") {
  const TemporaryDirectory directory;
  const std::string here = directory.path();
  REQUIRE(MakeDirectories(here + "/a/seeds").ok());
  REQUIRE(WriteFileAtomically(here + "/a/data", "").ok());
  const SeedFile seed = Sample(here + "/a");
  const std::string path = here + "/a/seeds/x.json";
  REQUIRE(WriteFileAtomically(path, ToText(seed, path)).ok());
  CheckGolden("seed-file.json", ToText(seed, path));

  REQUIRE(MakeDirectories(here + "/b/seeds").ok());
  REQUIRE(WriteFileAtomically(here + "/b/seeds/x.json", ToText(seed, path)).ok());
  for (const char* place : {"/a", "/b"}) {
    CAPTURE(place);
    const absl::StatusOr<SeedFile> again = ReadSeedFile(Concat(here, place, "/seeds/x.json"));
    REQUIRE_MESSAGE(again.ok(), std::string(again.status().message()));
    SeedFile expected = Sample(here + place);
    std::sort(expected.record.manifest.begin(), expected.record.manifest.end());
    CHECK(ToText(again->record) == ToText(expected.record));
    CHECK(again->expect == expected.expect);
    CHECK(again->story == expected.story);
  }
}

TEST_CASE("the caller's LD_LIBRARY_PATH takes the place of the recorded one; PATH stays") {
  const TemporaryDirectory directory;
  const std::string path = directory.path() + "/x.json";
  SeedFile recorded = Sample("/nowhere");
  recorded.record.config.program.env = {{"LD_LIBRARY_PATH", "/recorded"}, {"PATH", "/recorded"}};
  REQUIRE(WriteFileAtomically(path, ToText(recorded, path)).ok());
  setenv("LD_LIBRARY_PATH", "/elsewhere", 1);
  const absl::StatusOr<SeedFile> seed = ReadSeedFile(path);
  unsetenv("LD_LIBRARY_PATH");
  REQUIRE(seed.ok());
  const std::vector<std::pair<std::string, std::string>> expected = {{"LD_LIBRARY_PATH", "/elsewhere"},
                                                                     {"PATH", "/recorded"}};
  CHECK(seed->record.config.program.env == expected);
}

TEST_CASE("what is no seed file, in full text") {
  const TemporaryDirectory directory;
  const std::string path = directory.path() + "/x.json";
  const std::string whole = ToText(Sample("/nowhere"), path);
  const auto with = [&](const char* from, const char* to) { return absl::StrReplaceAll(whole, {{from, to}}); };
  const std::pair<std::string, std::string> rows[] = {
      {"{}", "@no-story"},
      {"[]", "@no-story-2"},
      {with("\"story\"", "\"tale\""), "@no-story-3"},
      {with("\"expect\"", "\"expected\""), "@seed-no-expect"},
      {with("\"expect\": {\n    \"valid\": false", "\"expect\": {\n    \"valid\": 0"), "@seed-bad-expect"},
      {with("\"format\": 3", "\"format\": 9"), "@format-reads-2"},
      {with("\"bin\"", "\"bun\""), "@config-run-lacks-bin"},
      {with("\"args\"", "\"arts\""), "@config-run-json-arts"},
      {with("\"result\"", "\"other\""), "@member-missing-2"},
  };
  for (const auto& [text, why] : rows) {
    CAPTURE(why);
    REQUIRE(WriteFileAtomically(path, text).ok());
    CHECK(std::string(ReadSeedFile(path).status().message()) == Golden(why, {{"path", path}}));
  }
  CHECK(std::string(ReadSeedFile("/nonexistent").status().message()) == Golden("@cannot-open-name-file-save"));
  CHECK(std::string(SeedFilesIn("/proc/self/task").status().message()) == Golden("@neither-stored-run-nor"));
}

TEST_CASE("what is expected, in words") {
  CHECK(ToString(SeedExpectation{Validity::kValid, ""}) == "valid");
  CHECK(ToString(SeedExpectation{Validity::kInvalid, "lost"}) == "invalid (lost)");
  CHECK(ToString(SeedExpectation{Validity::kUnknown, "unknown"}) == "unknown");
}

}  // namespace
}  // namespace gyre::seed_file_test
