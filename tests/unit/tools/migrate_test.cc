#include "tools/store/migrate.h"

#include <doctest/doctest.h>

#include <string>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tests/unit/tools/golden.h"
#include "tools/resolve/claim.h"
#include "tools/resolve/run_options.h"
#include "tools/run/failure.h"
#include "tools/store/seed_file.h"

namespace gyre::migrate_test {
namespace {

Json Migrated(absl::Status (*migrate)(Json*), const std::string& text) {
  Json json = ParseJson(text).value();
  REQUIRE(migrate(&json).ok());
  Json again = json;
  CHECK((migrate(&again).ok() && again == json));
  CHECK(*json.Find("format") == kStoreFormat);
  return json;
}

TEST_CASE("each step gives a run the fields that its release lacked") {
  struct Row {
    const char* run;
    const char* field;
    const char* expected;
  };
  const Row rows[] = {
      {R"({"format":1})", "rules", "1"},
      {R"({"format":2})", "rules", "2"},
      {R"({"format":1,"result":{}})", "result", R"({"packets":0})"},
      {R"({"format":2,"rules":26,"config":{},"result":{"valid":true}})", "config",
       R"({"start-gap":"0","recover-within":"0"})"},
      {R"({"format":2,"rules":26,"config":{},"result":{"valid":false}})", "config", R"({"start-gap":"0"})"},
      {R"({"format":2,"rules":59,"config":{"start-gap":"3"},"result":{"valid":true}})", "config",
       R"({"start-gap":"3"})"},
      {R"({"format":2,"rules":60,"config":{}})", "config", "{}"},
      {R"({"format":3,"rules":26,"config":{},"result":{"valid":true}})", "config", "{}"},
      {R"({"format":2,"rules":60,"config":{"nodes":["a"],"containers":{"a":{},"b":{}}}})", "config",
       R"({"nodes":["a"],"containers":{"a":{}},"stack":{"left-out":["b"]}})"},
      {R"({"format":2,"rules":60,"config":{"env":["A=1"],"clients":{"c":{"bin":"/c","env":["A=1","B=2"]}}}})", "config",
       R"({"env":["A=1"],"clients":{"c":{"bin":"/c","env":["A=1","B=2"]}},"client-place":{"typed":["c=B=2 /c"]}})"},
      {R"({"format":2,"rules":84,"config":{"args":["*","a;b","--port"],
           "found-by":{"words":["--serve","./x * a;b\n  --port","--client","ls *.py | wc","--","*"]}}})",
       "config",
       R"({"args":["*","a;b","--port"],
           "found-by":{"words":["--serve","./x '*' 'a;b' --port","--client","ls *.py | wc","--","*"]}})"},
      {R"({"format":2,"config":{"operations":[{"f":"a","was":"ok"},{"f":"b","was":"fail"},{"f":"a","was":"ok"}]},
           "failure":{"anomaly":"invariant-violated","site":"a.py:3"}})",
       "failure",
       R"({"anomaly":"invariant-violated","site":"a.py:3",
           "identity":{"place":"a.py:3","witness":[{"f":"a"}],"approximate":true}})"},
  };
  for (const Row& row : rows) {
    CHECK_MESSAGE(Migrated(MigrateRun, row.run).Find(row.field)->Canonical() == ParseJson(row.expected)->Canonical(),
                  std::string(row.run));
  }
}

TEST_CASE("a failure of format 2 is compared as closely as its release allows") {
  const auto matches = [](int rules, const char* anomaly, const char* stored, const Failure& now) {
    const Json run = Migrated(MigrateRun, Concat(R"({"format":2,"rules":)", rules, R"(,"result":{"anomaly":")", anomaly,
                                                 "\",", stored, "}}"));
    return Compare(*FailureFromJson(*run.Find("result")), now) == FailureMatch::kSame;
  };
  const Failure test = {.anomaly = "command-failed", .source = "pytest", .test = "test_a", .message = "assert b"};
  CHECK(matches(40, "command-failed", R"("site":"pytest: test_a: assert c")", test));
  CHECK(matches(2, "command-failed", R"("site":null)", test));
  CHECK_FALSE(matches(40, "command-failed", R"("site":"pytest: test_b: assert b")", test));
  CHECK_FALSE(matches(40, "lost", R"("site":null)", test));
  CHECK(matches(64, "command-failed", R"("identity":{"source":"pytest","test":"test_a"})", test));
  CHECK_FALSE(matches(84, "command-failed", R"("identity":{"source":"pytest","test":"test_a","message":"c"})", test));

  const Failure crash = {.anomaly = "exit", .source = "exit 1", .message = "bad ***", .symptom = "lost"};
  CHECK(matches(60, "lost", R"("identity":{})", crash));
  CHECK_FALSE(matches(61, "lost", R"("identity":{})", crash));
  CHECK(matches(84, "exit", R"("identity":{"source":"exit 1","message":"bad InventedWord"})", crash));

  const Failure outage = {.anomaly = "no-recovery", .message = "timed out"};
  CHECK(matches(68, "no-recovery", R"("identity":{"checksum":""})", outage));
  CHECK_FALSE(matches(84, "no-recovery", R"("identity":{"message":"refused"})", outage));
}

TEST_CASE("an outcome without a number gets the rules of its release") {
  CHECK(*Migrated(MigrateOutcome, "{}").Find("rules") == 1);
  CHECK(*Migrated(MigrateOutcome, R"({"packets":3})").Find("rules") == 2);
  const Json crash = Migrated(MigrateOutcome, R"({"packets":3,"rules":40,"anomaly":"exit","site":"exit 1: no"})");
  CHECK(*crash.Find("rules") == 40);
  CHECK(NameOf(*FailureFromJson(crash)) == "exit (exit 1: no)");
}

TEST_CASE("a claim keeps the defaults of its release") {
  const auto differences = [](const char* there, const char* here, bool is_fixed) {
    const std::string run = R"({"config":{"bin":"/a","seed":0,"workload":"echo",)";
    Json today = *ParseJson(Concat(run, here, "}}"));
    today.Set("fixed", is_fixed);
    return DifferencesOf(Migrated(MigrateClaim, Concat(run, there, "}}")), today).size();
  };
  CHECK(differences(R"("nemesis-interval":"10","env":["PATH=/mine"])", R"("cpus":2)", false) == 0);
  CHECK(differences(R"("cpus":2,"converge-within":"10")", R"("cpus":2)", true) == 0);
  CHECK(differences(R"("cpus":2,"converge-within":"10")", R"("converge-within":"10")", true) == 0);
  CHECK(differences(R"("cpus":2,"converge-within":"10","start-crash":"")", R"("cpus":2)", true) == 1);
  CHECK(differences(R"("cpus":2)", R"("cpus":2)", false) == 1);
}

TEST_CASE("a newer format is rejected, and damage is left to the reader") {
  for (const auto migrate : {MigrateRun, MigrateClaim, MigrateOutcome}) {
    Json newer = Json::ObjectOf({{"format", kStoreFormat + 1}});
    CHECK(absl::IsUnimplemented(migrate(&newer)));
    Json list = Json::Array();
    CHECK(absl::IsInvalidArgument(migrate(&list)));
    Migrated(migrate, R"({"format":1,"rules":"x","config":{"clients":{"c":1},"containers":[],"operations":[1]},
                          "result":{"anomaly":"a","identity":2},"failure":[],"anomaly":"a","defaults":3})");
  }
}

TEST_CASE("a migration does not count as an edit of a seed file") {
  const TemporaryDirectory directory;
  const std::string path = directory.path() + "/x.json";
  SeedFile seed;
  seed.record.rules = 40;
  seed.record.config.program.bin = "/bin/true";
  Json old = *ParseJson(ToText(seed, path));
  old.Set("format", 2);
  REQUIRE(WriteFileAtomically(path, old.Dump()).ok());
  CHECK(ReadSeedFile(path)->record.config.start_gap == Duration());
  CHECK_FALSE(ReadSeedFile(path)->record.is_edited);
  REQUIRE(EditSeedFile(path, [](Json* json) { json->Set("story", "new"); }).ok());
  CHECK(*ParseJson(*ReadFile(path))->Find("format") == kStoreFormat);
  CHECK_FALSE(ReadSeedFile(path)->record.is_edited);
  old.Set("scenario", "00000000");
  CHECK(ParseSeedFile(old.Dump(), path)->record.is_edited);
}

TEST_CASE("a finding that was stored as a sentence gets facts") {
  Json finding = Json::ObjectOf({{"text", "n1 died"}});
  MigrateFinding(&finding);
  CHECK(finding.Find("facts")->Dump() == R"({"what":"text","text":"n1 died"})");
}

}  // namespace
}  // namespace gyre::migrate_test
