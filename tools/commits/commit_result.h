// The result of testing one commit, and the result of searching a history. Plain values.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/base/json.h"
#include "sim/host/tracee/thread_event.h"
#include "tools/base/command_line.h"

namespace gyre {

enum class CommitMark : uint8_t { kSkipped, kGood, kBad };
inline constexpr const char* kCommitMarkNames[] = {"skipped", "good", "bad"};
inline const auto& NamesOfValues(CommitMark /*mark*/) { return kCommitMarkNames; }

// How hard gyre looks for the failure in a commit whose replay passes.
enum class SearchEffort : uint8_t {
  kReplay,
  kFewVariants,  // also follows a replay that decides nothing
  kFull,         // variants and fresh seeds; only this confirms a pass
};

// A part of the system that git does not have.
struct UntrackedInput {
  std::string name = {};  // of an image, or the path of a file that is not a dependency
  std::string hash = {};
  bool is_image = false;

  bool operator==(const UntrackedInput& other) const = default;
};

// Paths are relative to the root of the checkout. Texts are safe for a terminal.
struct CommitResult {
  std::string commit = {};
  CommitMark mark = CommitMark::kSkipped;
  std::string text = {};  // why it is skipped, or a sentence about the runs of a search
  std::string log = {};   // the end of the output of a `prepare` command that failed
  uint64_t runs = 0;

  // A failing replay proves that a commit is bad, but a passing one proves little.
  bool is_confirmed = false;  // variants and fresh seeds passed too
  std::string doubt = {};     // a clause: why even that is weak evidence
  Json search = {};           // as the field "variants" of a replay

  std::vector<SourceLine> lines = {};  // that the report of the failure names, by the name of their file
  Words read = {};                     // the tracked files of the system that the run read
  bool runs_own_code = false;          // of the commit, or from its build; a compose file does not count
  std::vector<UntrackedInput> untracked = {};

  Words supplied = {};  // as in TestSupply
  Words own_test = {};
};

struct CommitRange {
  std::string bad = {};  // the oldest commit that is known to have the failure
  Words suspects = {};   // its ancestors that may have introduced the failure instead, newest first
  Words good = {};       // the parents of those commits that pass; empty: the failure may be as old as the history
  bool is_finished = false;
  std::map<std::string, CommitResult> results = {};  // by commit
};

enum class CommitAnswer : uint8_t { kCommit, kRange, kOldest, kUnfinished };

inline CommitAnswer AnswerOf(const CommitRange& range) {
  if (!range.is_finished) return CommitAnswer::kUnfinished;
  if (range.good.empty()) return CommitAnswer::kOldest;
  return range.suspects.empty() ? CommitAnswer::kCommit : CommitAnswer::kRange;
}

}  // namespace gyre
