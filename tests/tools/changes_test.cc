#include "tools/search/changes.h"

#include <doctest/doctest.h>

#include <string>

#include "sim/base/concat.h"
#include "tests/golden/golden.h"
#include "tools/explain/story/flip_words.h"

namespace gyre::changes_test {
namespace {

constexpr char kKey[] = "00000000000000ab";

Trial Decided(std::string kind, int64_t value, std::string what = "") {
  Trial trial;
  trial.decisions = {{{std::move(kind), kKey, value, 1'000'000}, std::move(what)}};
  return trial;
}

std::string Told(const Changes& changes) {
  std::string text;
  for (const Change& change : changes) {
    const ChangeWords words = InWords(change);
    text += Concat(text.empty() ? "" : "\n", words.what, ": ", words.was, ", not ", words.becomes);
  }
  return text;
}

TEST_CASE("each kind of decision is told in words of its own") {
  struct Row {
    const char* kind;
    const char* what;  // which the run's journal knows of messages alone
    int64_t value;
    const char* told;
  };
  const Row rows[] = {
      {"delay", "n1 -> n2 {}", 5'000'000, "@sent-arrives-after-not"},
      {"loss", "n1 -> n2 {}", 1, "@sent-lost-not-arrives"},
      {"thread", "", 2, "@choice-thread-out-turn"},
      {"preempt", "", 229, "@when-thread-not-never"},
      {"service", "", 3, "@state-service-answers-number"},
      {"operation", "", 1, ""},
      {"reseed", "", 7, ""},
  };
  RunConfig config;
  config.network.latency = Milliseconds(2);
  config.network.jitter = Milliseconds(2);
  for (const Row& row : rows) {
    CAPTURE(row.kind);
    CHECK(Told(ChanceOtherwise(config, Decided(row.kind, row.value, row.what))) == Golden(row.told));
  }
}

TEST_CASE("a client's message is not lost by chance") {
  Trial trial = Decided("delay", 5'000'000, "c1 -> n1 {}");
  trial.decisions[0].of_client = true;
  CHECK(Told(ChanceOtherwise(RunConfig(), trial)) == "");
}

TEST_CASE("what only one of two runs decided is a difference, as is what they decided differently") {
  const Trial early = Decided("preempt", 229);
  const Trial late = Decided("preempt", 500);
  CHECK(Told(DifferencesByChance(early, early)) == "");
  CHECK(Told(DifferencesByChance(early, late)) == Golden("@when-thread-after-instructions"));
  CHECK(Told(DifferencesByChance(early, Trial())) == Golden("@when-thread-not-never-2"));
  CHECK(Told(DifferencesByChance(Trial(), early)) == Golden("@when-thread-preempted-never"));
  CHECK(Told(DifferencesByChance(Trial(), Decided("delay", 5'000'000, "n1 -> n2 {}"))) == Golden("@sent-not-sent-not"));
}

}  // namespace
}  // namespace gyre::changes_test
