#include "tools/explain/suite_report.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/test_output/runner_commands.h"
#include "tools/base/console.h"
#include "tools/base/plural.h"
#include "tools/base/xml.h"
#include "tools/explain/story/evidence.h"

namespace gyre {
namespace {

// A message may have a random name in it. Further messages count as the test's last failure.
constexpr size_t kMaxMessagesOfTest = 4;

// In the order of FailureClass. Scripts read the names.
constexpr struct {
  const char* name;
  const char* heading;
} kFailureClasses[] = {
    {"bug", "Bugs, which need at most a few milliseconds of delay"},
    {"unsorted", "Not sorted"},
    {"stall", "Failures that need a long stall"},
    {"simulation", "The simulation differs from a real machine, because these pass with real time"},
    {"always", "Failures of every seed, also with real time"},
};

const auto& ClassWordsOf(const SuiteReport::Entry& entry) { return kFailureClasses[static_cast<size_t>(entry.kind)]; }

// gyre does not guess the name of a test.
std::string LabelOf(const SuiteReport::Entry& entry) {
  if (!entry.gate.test.empty()) return entry.gate.test;
  if (entry.first.failure.anomaly != "command-failed") return entry.first.failure.anomaly;
  return entry.first.failed_tests.names.empty() ? "(unnamed failure)" : "(incomplete test run)";
}

std::string LabelWithMessage(const SuiteReport::Entry& entry) {
  return Concat(LabelOf(entry), entry.message.empty() ? "" : ": ", entry.message);
}

std::string ListedFailure(const SuiteReport::Entry& entry, uint64_t seeds) {
  std::string text = absl::StrFormat("%s: %d of %d seeds, first seed %d", EscapeForTerminal(LabelOf(entry)),
                                     entry.seeds, seeds, entry.first.seed);
  const std::string message = EscapeForTerminal(entry.message);
  if (entry.kind == FailureClass::kStall && entry.delay.has_value()) {
    text += Concat(", needs ", entry.is_delay_smallest ? "" : "at most ", LengthInWords(*entry.delay));
  }
  if (entry.kind == FailureClass::kStall || entry.why.empty())
    return Concat(text, message.empty() ? "" : ": ", message, "\n");
  return Concat(text, message.empty() ? "" : "\n  ", message, "\n  ", entry.why, "\n", entry.details, "\n");
}

}  // namespace

std::string TextOf(const SuiteReport::Entry& entry) {
  return EscapeForTerminal(entry.gate.test.empty() ? entry.message : LabelWithMessage(entry));
}

bool SuiteReport::IsIgnored(const std::string& name) const {
  return std::any_of(ignored_.begin(), ignored_.end(), [&](const std::string& part) { return name.contains(part); });
}

bool SuiteReport::Accepts(const RunSummary& run) const {
  const auto is_ignored = [&](const std::string& name) { return IsIgnored(name); };
  return !HasUnnamedFailure(run) && std::ranges::all_of(run.failed_tests.names, is_ignored);
}

bool SuiteReport::HasUnnamedFailure(const RunSummary& run) const {
  if (run.valid == Validity::kValid) return false;
  // A run that hangs after a failed test has both failures.
  const FailedTests& failed = run.failed_tests;
  if (failed.names.empty() || run.failure.anomaly != "command-failed") return true;
  const auto is_ignored = [&](const std::string& name) { return IsIgnored(name); };
  return !failed.is_complete && std::ranges::all_of(failed.names, is_ignored);
}

std::string SuiteReport::MissingProof(const FailedTests& failed) const {
  for (const std::string& parent : failed.parents) {
    if (!IsIgnored(parent)) return Concat(parent, " failed with it, and may have a failure of its own");
  }
  return failed.missing_proof;
}

SuiteReport::Entry* SuiteReport::Find(const Entry& failure) {
  const FailureGate& gate = failure.gate;
  size_t messages = 0;
  Entry* last = nullptr;
  for (Entry& each : entries_) {
    if (each.gate.test != gate.test || (gate.test.empty() && each.gate.failure.anomaly != gate.failure.anomaly))
      continue;
    if (gate.test.empty() && each.first.failed_tests.unfinished != failure.first.failed_tests.unfinished) continue;
    if (each.is_ignored) return &each;
    if (each.has_text != failure.has_text) continue;
    const bool is_same = gate.test.empty() ? Compare(each.gate.failure, gate.failure) == FailureMatch::kSame
                                           : each.gate.message == gate.message;
    if (is_same) return &each;
    if (++messages >= kMaxMessagesOfTest) last = &each;
  }
  return last;
}

std::string SuiteReport::Add(const RunSummary& run) {
  CHECK(entries_.empty() || entries_.back().first.seed <= run.seed);
  const FailedTests& failed = run.failed_tests;
  ++seeds_;
  if (run.valid == Validity::kValid) ++passed_;
  if (run.valid == Validity::kValid) matches_of_passes_ |= TextMatchesOf(run, "", wanted_text_) & ~kTextInMessage;
  if (run.valid != Validity::kValid && Accepts(run) && MissingProof(failed).empty()) has_whole_run_ = true;
  std::string news;
  const auto add = [&](const std::string& test, const std::string& message) {
    Entry found = {FailureGate::Of(run, test), message, run, !test.empty() && IsIgnored(test)};
    found.gate.text = wanted_text_;
    const unsigned matches = found.gate.matches = TextMatchesOf(run, LabelWithMessage(found), wanted_text_);
    // The output of a run with several failures does not show which of them has the text.
    found.has_text = (matches & (kTextInMessage | (failed.names.size() > 1 ? 0 : kTextInOutput))) != 0;
    Entry* entry = Find(found);
    if (entry == nullptr) {
      entry = &entries_.emplace_back(std::move(found));
      const char* const verb = run.valid == Validity::kInvalid ? " fails: " : " has no verdict: ";
      if (!entry->is_ignored) news += Concat("Seed ", run.seed, verb, TextOf(*entry), "\n");
    } else if (entry->needs_long_pauses) {
      found.seeds = entry->seeds;
      *entry = std::move(found);
    }
    ++entry->seeds;
    entry->gate.matches &= matches;
  };
  // A hang and the test that hangs are one failure.
  const bool is_stuck_in_test = !failed.unfinished.empty() && run.failure.anomaly != "command-failed";
  for (size_t i = 0; i < failed.names.size(); ++i) {
    if (!is_stuck_in_test || failed.names[i] != failed.unfinished) add(failed.names[i], failed.assertions[i]);
  }
  if (HasUnnamedFailure(run))
    add("", is_stuck_in_test ? Concat(failed.unfinished, " did not finish. ", run.text) : run.text);
  return news;
}

// Text elsewhere in the output belongs to a failure only if passing seeds do not print it.
std::vector<SuiteReport::Entry*> SuiteReport::Wanted(uint64_t min_similar_seeds) {
  std::vector<Entry*> wanted;
  for (const unsigned match : {kTextInMessage, kTextInOutput, kSimilarMessage, kSimilarOutput}) {
    for (Entry& each : entries_) {
      const bool has_match = (each.gate.matches & ~matches_of_passes_ & match) != 0;
      if (has_match && !each.is_ignored && (match >= kTextInOutput || each.seeds >= min_similar_seeds))
        wanted.push_back(&each);
    }
    if (!wanted.empty()) break;
  }
  return wanted;
}

std::string SuiteReport::WhyNotIgnored(const RunSummary& run) const {
  CHECK(!Accepts(run));
  if (ignored_.empty()) return "";
  for (const std::string& name : run.failed_tests.names) {
    if (!IsIgnored(name)) return Concat("Not ignored: ", EscapeForTerminal(name), "\n");
  }
  if (run.failed_tests.names.empty()) {
    return "This seed is not ignored: --ignore matches the names of tests, and the output names no failed test.\n";
  }
  return "This seed is not ignored: the test runner crashed, stopped early, or counted failures that its output does "
         "not name.\n";
}

std::string SuiteReport::WhyUnproven() const {
  if (has_whole_run_ || entries_.empty()) return "";
  const FailedTests& failed = entries_[0].first.failed_tests;
  return EscapeForTerminal(Concat("No verdict: no seed passed, and ", MissingProof(failed), ". To leave out ",
                                  entries_[0].gate.test, ", ", HowToDeselect(failed.runner), "."));
}

std::vector<const SuiteReport::Entry*> SuiteReport::Sorted() const {
  std::vector<const Entry*> sorted;
  for (const Entry& each : entries_) {
    if (!each.is_ignored) sorted.push_back(&each);
  }
  std::ranges::stable_sort(
      sorted, {}, [](const Entry* each) { return std::pair(each->kind, each->delay ? each->delay->ns() : INT64_MAX); });
  return sorted;
}

std::string SuiteReport::FailedText(const Entry* told) const {
  std::vector<const Entry*> sorted = Sorted();
  std::erase(sorted, told);
  std::string text;
  const auto begin_paragraph = [&] { text += text.size() > 1 && text[text.size() - 2] == '\n' ? "" : "\n"; };
  for (size_t i = 0; i < sorted.size(); ++i) {
    if (i == 0 || sorted[i - 1]->kind != sorted[i]->kind) {
      begin_paragraph();
      text += Concat(ClassWordsOf(*sorted[i]).heading, " (", std::ranges::count(sorted, sorted[i]->kind, &Entry::kind),
                     "):\n");
    }
    text += ListedFailure(*sorted[i], seeds_);
  }
  if (sorted.empty()) return text;
  begin_paragraph();
  return Concat(text, "Reproduce a seed:  ", sorted[0]->command, "\n");
}

std::string SuiteReport::TextOfSeed(uint64_t seed) const {
  std::string text;
  for (const Entry* each : Sorted()) {
    if (each->first.seed != seed) continue;
    const bool is_headline = each->gate.test.empty() || (each->gate.test == each->first.failed_tests.names[0] &&
                                                         each->first.failure.anomaly == "command-failed");
    text += Concat(text.empty() ? "[" : " [", ClassWordsOf(*each).name, "] ",
                   is_headline ? each->first.text : LabelWithMessage(*each));
  }
  return text;
}

Json SuiteReport::ToJson() const {
  const auto or_null = [](const std::string& text) { return text.empty() ? Json() : Json(text); };
  Json::Array failures;
  for (const Entry* each : Sorted()) {
    failures.push_back(Json::ObjectOf({{"test", or_null(each->gate.test)},
                                       {"message", each->message},
                                       {"class", ClassWordsOf(*each).name},
                                       {"first_seed", each->first.seed},
                                       {"seeds", each->seeds},
                                       {"delay_ns", each->delay ? Json(each->delay->ns()) : Json()},
                                       {"cause", or_null(each->why)},
                                       {"command", each->command},
                                       {"store", or_null(each->run)}}));
  }
  return failures;
}

std::string SuiteReport::IgnoredText() const {
  std::string text;
  for (const Entry& each : entries_) {
    if (!each.is_ignored) continue;
    text += Concat("Ignored: ", EscapeForTerminal(each.gate.test), " failed in ", each.seeds, " of ",
                   Counted(seeds_, "seed"), ".\n");
  }
  return text;
}

std::string SuiteReport::JUnit(const std::string& command) const {
  using enum JUnitCase::Result;
  std::vector<JUnitCase> cases;
  if (entries_.empty()) cases.push_back({command});
  std::map<std::string, int> uses;  // CI services show only one case for each name
  for (const Entry& each : entries_) {
    const int use = ++uses[LabelOf(each)];
    const std::string name = Concat(LabelOf(each), use == 1 ? "" : Concat(" (", use, ")"));
    const std::string message =
        Concat("[", ClassWordsOf(each).name, "] ", each.message, each.why.empty() ? "" : " - ", each.why);
    cases.push_back(each.is_ignored ? JUnitCase{name, kSkipped, "ignored"}
                                    : JUnitCase{name, kFailed, message, each.first.failure.anomaly, each.command});
  }
  return JUnitXml(command, cases);
}

}  // namespace gyre
