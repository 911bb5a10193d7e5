#include "tools/commits/commit_search.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "sim/base/concat.h"

namespace gyre {
namespace {

// Commits between two skipped ones mostly have the same problem.
constexpr uint64_t kMaxSkipsBetweenSkips = 10;
// If replays keep missing the failure, each confirmation would advance the search by only one commit.
constexpr uint64_t kMaxMissedFailures = 3;
constexpr size_t kSamplesOfBadHistory = 8;

// Neighboring commits of a list that have no result.
struct CommitGap {
  size_t begin = 0;
  size_t size = 0;

  size_t middle() const { return begin + (size / 2); }
};

std::vector<CommitGap> GapsIn(const Words& commits, const CommitRange& range) {
  std::vector<CommitGap> gaps;
  for (size_t i = 0; i < commits.size(); ++i) {
    if (range.results.contains(commits[i])) continue;
    if (gaps.empty() || gaps.back().begin + gaps.back().size < i) gaps.push_back({i, 0});
    ++gaps.back().size;
  }
  return gaps;
}

class CommitSearch {
 public:
  // `git` is borrowed. `known` has a bad commit, and its result.
  CommitSearch(const Git* git, CommitRange known, std::string guess)
      : git_(*git), guess_(std::move(guess)), range_(std::move(known)) {
    FindSuspects();
  }

  absl::Status Run(const CommitTest& test) {
    while (git_.status().ok()) {
      const std::optional<std::string> untested = NextUntested();
      const std::optional<std::string> commit = untested.has_value() ? untested : NextUnconfirmed();
      range_.is_finished = !commit.has_value();
      if (range_.is_finished) break;
      const absl::StatusOr<CommitResult> result =
          test(*commit, untested.has_value() ? EffortOfStep() : SearchEffort::kFull);
      if (!result.ok()) return result.status();
      range_.results[*commit] = *result;
      if (result->mark == CommitMark::kBad) range_.bad = *commit;
      if (result->mark == CommitMark::kBad && !untested) ForgetPasses();
      FindSuspects();
    }
    return git_.status();
  }

  const CommitRange& range() const { return range_; }

 private:
  bool IsTested(const std::string& commit) const { return range_.results.contains(commit); }
  bool Is(const std::string& commit, CommitMark mark) const {
    return IsTested(commit) && range_.results.at(commit).mark == mark;
  }

  SearchEffort EffortOfStep() const {
    if (missed_failures_ == 0) return SearchEffort::kReplay;
    return missed_failures_ < kMaxMissedFailures ? SearchEffort::kFewVariants : SearchEffort::kFull;
  }

  void ForgetPasses() {
    ++missed_failures_;
    std::erase_if(range_.results, [&](const auto& each) {
      const CommitResult& result = each.second;
      return result.mark == CommitMark::kGood && (!result.is_confirmed || git_.IsAncestor(range_.bad, result.commit));
    });
    guess_.clear();  // the answer is likely to be near
    last_step_.clear();
    step_ = 1;
  }

  // The input of `git rev-list --stdin` for the bad commit and its ancestors, except those of a good commit.
  std::string Revisions() const {
    std::string lines = range_.bad + "\n";
    for (const auto& [commit, result] : range_.results) {
      if (result.mark == CommitMark::kGood) lines += Concat("^", commit, "\n");
    }
    return lines;
  }

  void FindSuspects() {
    range_.suspects.clear();
    range_.good.clear();
    parents_.clear();
    for (const std::string& line : git_.Lines({"rev-list", "--topo-order", "--boundary", "--stdin"}, Revisions())) {
      if (line.starts_with('-')) parents_.push_back(line.substr(1));
      if (!line.starts_with('-') && line != range_.bad) range_.suspects.push_back(line);
    }
    for (const std::string& parent : parents_) {
      const std::string good = Is(parent, CommitMark::kGood) ? parent : GoodDescendantOf(parent);
      if (!good.empty() && std::ranges::count(range_.good, good) == 0) range_.good.push_back(good);
    }
  }

  // A confirmed one, if there is any.
  std::string GoodDescendantOf(const std::string& ancestor) const {
    std::string found;
    for (const auto& [commit, result] : range_.results) {
      if (result.mark == CommitMark::kGood && (found.empty() || result.is_confirmed) &&
          git_.IsAncestor(ancestor, commit))
        found = commit;
    }
    return found;
  }

  std::optional<std::string> NextUnconfirmed() const {
    for (const std::string& parent : parents_) {
      if (!IsTested(parent)) return parent;
    }
    for (const std::string& good : range_.good) {
      if (!range_.results.at(good).is_confirmed) return good;
    }
    return std::nullopt;
  }

  std::optional<std::string> NextUntested() {
    const Words& suspects = range_.suspects;
    if (parents_.empty()) {
      if (!IsTested(guess_) && std::ranges::count(suspects, guess_) > 0) return last_step_ = guess_;
      // Beyond a skipped commit, most others cannot run either, and they cost more than a replay.
      const auto skipped = std::ranges::find_if(suspects, [&](const std::string& commit) { return IsTested(commit); });
      if (skipped != suspects.end() && skipped != suspects.begin()) return AroundSkips();
      if (std::optional<std::string> older = StepBack()) return older;
    }
    if (std::ranges::any_of(suspects, [&](const std::string& commit) { return IsTested(commit); }))
      return AroundSkips();
    // Each line is a hash and a comment. The commits that halve the history best come first.
    for (const std::string& line : git_.Lines({"rev-list", "--bisect-all", "--stdin"}, Revisions())) {
      if (std::string commit = line.substr(0, line.find(' ')); !IsTested(commit)) return commit;
    }
    return std::nullopt;
  }

  // Goes back by 1, 2, 4 and more first parents, as far as the root commit.
  std::optional<std::string> StepBack() {
    if (last_step_.empty()) last_step_ = range_.bad;
    while (true) {
      const Words line = git_.Lines({"rev-list", "--first-parent", Concat("--max-count=", step_ + 1), last_step_});
      if (line.size() < 2) return std::nullopt;
      step_ *= 2;
      last_step_ = line.back();
      if (!IsTested(last_step_) && std::ranges::count(range_.suspects, last_step_) > 0) return last_step_;
    }
  }

  // Git would test every commit of a long stretch that does not build. This search finds both ends of the stretch, and
  // samples its inside.
  std::optional<std::string> AroundSkips() {
    const Words& suspects = range_.suspects;
    const std::vector<CommitGap> gaps = GapsIn(suspects, range_);
    for (const CommitGap& gap : gaps) {
      if (gap.begin == 0 || gap.begin + gap.size == suspects.size()) return suspects[gap.middle()];
    }
    const auto is_skipped = [&](const std::string& commit) { return Is(commit, CommitMark::kSkipped); };
    if (gaps.empty() || std::ranges::count_if(samples_, is_skipped) == kMaxSkipsBetweenSkips) return std::nullopt;
    return samples_.emplace_back(suspects[std::ranges::max(gaps, {}, &CommitGap::size).middle()]);
  }

  const Git& git_;
  std::string guess_;
  CommitRange range_;
  Words parents_;  // of the bad commit and the suspects; each is a good commit, or an ancestor of one
  Words samples_;  // from between skipped commits
  std::string last_step_;
  uint64_t step_ = 1;
  uint64_t missed_failures_ = 0;
};

// A bug may have been fixed and come back, and the steps may have jumped over the good commits in between. Returns the
// start of a new search, or nullopt if no sample passes.
absl::StatusOr<std::optional<CommitRange>> FindFixedPeriod(const Git& git, const std::string& newest,
                                                           const CommitTest& test, CommitRange range) {
  const Words line = git.Lines({"rev-list", "--topo-order", newest, "--not", range.bad + "^@"});
  for (size_t i = 0; i < kSamplesOfBadHistory && !GapsIn(line, range).empty(); ++i) {
    const size_t at = std::ranges::max(GapsIn(line, range), {}, &CommitGap::size).middle();
    absl::StatusOr<CommitResult> result = test(line[at], SearchEffort::kReplay);
    if (result.ok() && result->mark == CommitMark::kGood) result = test(line[at], SearchEffort::kFull);
    if (!result.ok()) return result.status();
    range.results[line[at]] = *result;
    if (result->mark != CommitMark::kGood) continue;
    for (size_t newer = 0; newer < at; ++newer) {
      const auto known = range.results.find(line[newer]);
      const bool is_bad = known != range.results.end() && known->second.mark == CommitMark::kBad;
      if (is_bad && git.IsAncestor(line[at], line[newer])) range.bad = line[newer];
    }
    return CommitRange{.bad = range.bad, .results = {{range.bad, range.results[range.bad]}, {line[at], *result}}};
  }
  return std::nullopt;
}

}  // namespace

absl::Status SearchCommits(const Git& git, const CommitResult& bad, const std::string& guess, const CommitTest& test,
                           CommitRange* range) {
  const auto search_from = [&](CommitRange known) {
    CommitSearch search(&git, std::move(known), guess);
    absl::Status status = search.Run(test);
    *range = search.range();
    return status;
  };
  absl::Status status = search_from({.bad = bad.commit, .results = {{bad.commit, bad}}});
  if (!status.ok() || !range->good.empty()) return status;
  const absl::StatusOr<std::optional<CommitRange>> fixed = FindFixedPeriod(git, bad.commit, test, *range);
  return fixed.ok() && fixed->has_value() ? search_from(**fixed) : fixed.status();
}

}  // namespace gyre
