// A law: typing the options that a seed drew gives the same configuration.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "tests/unit/tools/golden.h"
#include "tools/resolve/run_options.h"
#include "tools/search/sweep/resolved_test.h"
#include "tools/search/sweep/sweep_options.h"

namespace gyre::drawn_options_test {
namespace {

ResolvedTest Resolved(const Words& words) {
  const absl::StatusOr<CommandLine<SweepCommandOptions>> line = ParseCommandLine<SweepCommandOptions>("sweep", words);
  REQUIRE_MESSAGE(line.ok(), line.status().ToString(), " in ", absl::StrJoin(words, " "));
  TestSpec spec = TestSpec().With(line->settings);
  if (line->has_program_arguments) spec.arguments = line->program_arguments;
  const absl::StatusOr<ResolvedTest> test = ResolvedTest::Of(spec);
  REQUIRE_MESSAGE(test.ok(), test.status().ToString(), " in ", absl::StrJoin(words, " "));
  return *test;
}

void CheckLaw(const Words& kind, uint64_t seeds) {
  const std::vector<Words> variations = {
      {},
      {"--nemesis", "standard"},
      {"--nemesis", "kill,partition", "--vary", "time-limit=1..90,concurrency=1..9"},
      {"--nemesis", "pause", "--latency", "90", "--vary", "latency=0..80,nemesis-interval=1..4"}};
  for (const Words& variation : variations) {
    const Words words = AppendOptions(kind, variation);
    const ResolvedTest test = Resolved(words);
    REQUIRE(test.CheckRanges().ok());
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
      const RunConfig drawn = test.At({seed, true});
      const Words more = TestSpec().With(test.DrawnAt(seed)).ToWords();
      REQUIRE(!more.empty());
      RunConfig typed = Resolved(AppendOptions(words, more)).At({seed});
      // These two mark the run of a sweep, and are not drawn.
      typed.is_varied = true;
      typed.fails_fast = drawn.fails_fast;
      INFO(absl::StrJoin(AppendOptions(words, more), " "), " --seed ", seed);
      CHECK(ConfigToJson(typed).Dump() == ConfigToJson(drawn).Dump());
      CHECK(typed.awaits_episodes == drawn.awaits_episodes);
    }
  }
}

TEST_CASE("the help of each option that a sweep draws says so") {
  for (const char* const program : {"--bin", "--serve"}) {
    const ResolvedTest test = Resolved({program, "/bin/cat", "--serve-as", "root", "--client", "/bin/true", "--nemesis",
                                        "kill,partition", "--node-count", "3"});
    for (uint64_t seed = 1; seed <= 24; ++seed) {
      for (const OptionSetting& drawn : test.DrawnAt(seed)) {
        const std::string help = FindOption(EntriesOf<RunOptions>(), drawn.name)->help;
        CHECK_MESSAGE(help.find("sweep", help.find("(default: ")) != std::string::npos, drawn.name);
      }
    }
  }
}

TEST_CASE("a drawn option equals a typed one: nodes and clients") {
  CheckLaw({"-w", "lin-kv", "--bin", "/bin/cat"}, 24);
  CheckLaw({"-w", "txn-list-append", "--bin", "/bin/cat", "--parity", "maelstrom", "--vary", "rate=1..9"}, 8);
  CheckLaw({"--serve", "/bin/cat", "--serve-as", "root", "--node-count", "3", "--client", "/bin/true"}, 12);
  CheckLaw({"--service", "db=/bin/cat", "--service", "api=/bin/cat", "--serve-as", "root", "--client", "/bin/true"},
           12);
}

TEST_CASE("a drawn option equals a typed one: a workload program") {
  const Words program = {"-w", Concat(SourceRoot(), "/workloads/sdk/workload/seats.py"), "--serve-as", "root"};
  CheckLaw(AppendOptions(program, {"--serve", "/bin/cat"}), 8);
  CheckLaw(AppendOptions(program, {"--service", "db=/bin/cat", "--service", "api=/bin/cat"}), 4);
}

}  // namespace
}  // namespace gyre::drawn_options_test
