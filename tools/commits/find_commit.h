// `gyre bisect --commits`: finds the commit that introduced a saved failure. One thread.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/commits/commit_replay.h"
#include "tools/commits/hunks.h"

namespace gyre {

struct CommitRequest {
  CommitTestOptions test = {};
  std::string range = {};  // "GOOD..BAD", where either may be missing; or GOOD alone
  Words test_files = {};   // relative to the current directory
};

struct CommitDetails {
  std::string author = {};
  std::string date = {};
  std::string subject = {};  // may act on a terminal, as the author's name may
  bool is_uncommitted = false;
};

struct FoundCommit {
  CommitRange range = {};
  std::vector<CommitResult> tested = {};              // in order; a commit may appear twice
  std::map<std::string, CommitDetails> details = {};  // of the tested commits
  std::vector<Hunk> hunks = {};                       // if the range has one commit
  bool is_shallow = false;                            // the clone lacks the older history

  // Set if a commit changed the test, and its parent passes only with the old test.
  struct TestChange {
    std::string commit;
    Words files;
    CommitResult parent;  // with the newest test
  };
  std::optional<TestChange> test_change = {};
  std::vector<UntrackedInput> unchanged = {};  // no build has replaced them, so each commit ran today's
  bool has_prepared = false;
  std::string guess = {};  // the user's good commit, if it is still untested
};

// Prints a line for each commit. The error is "aborted" if the newest commit passes. After Ctrl-C or the time budget,
// the range is not finished, and `tested` may be empty.
absl::StatusOr<FoundCommit> FindCommit(const CommitRequest& request, const Console& console);

}  // namespace gyre
