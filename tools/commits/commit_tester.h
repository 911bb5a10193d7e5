// CommitTester: checks out a commit, gives it the saved test, builds it, and replays the failure there. The build and
// the replay are child processes: a process remembers the files and binaries that its runs have read. One thread.
//
// A commit runs its own version of the test first, and today's version if its own decides nothing.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/commits/commit_replay.h"

namespace gyre {

class CommitTester {
 public:
  // All pointers are borrowed. REQUIRES: recorded->failure.
  CommitTester(PrivateCheckout* checkout, const TestFiles* files, const Recorded* recorded, CommitTestOptions options);

  // If the commit's own version of the test decides nothing, the newest one runs too. The first call must be for the
  // newest commit. An error ends the bisection, and is "cancelled" after a signal or the deadline.
  absl::StatusOr<CommitResult> Test(const std::string& commit, TestVersion version, SearchEffort effort);

  bool has_prepared() const { return builds_.has_value(); }

 private:
  absl::StatusOr<CommitResult> TestVersionOf(const std::string& commit, TestVersion version, SearchEffort effort);
  absl::StatusOr<CommitResult> BuildAndReplay(const TestSupply& supply, SearchEffort effort);
  absl::Status Build(const Preparation& preparation, const CommitJob& job, std::string* output);

  PrivateCheckout& checkout_;
  const TestFiles& files_;
  const Recorded& recorded_;
  const CommitTestOptions options_;
  const std::string directory_;  // in which the user typed the command, as a path of the copy
  std::optional<CommitBuilds> builds_;
  std::vector<Json> failing_;  // as in ReplayedCommit
};

}  // namespace gyre
