// Replays a saved failure at the commit of a private checkout. For a child of CommitTester.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tools/commits/commit_result.h"
#include "tools/commits/private_checkout.h"
#include "tools/run/worker_pool.h"

namespace gyre {

struct CommitTestOptions {
  std::string place = {};    // of the seed file or the stored run
  std::string prepare = {};  // empty: the test's
  std::optional<uint64_t> nearby = {};
  JobOptions pool = {};
  RealDeadline deadline = RealDeadline::max();
};

// The results of the `prepare` commands so far.
struct CommitBuilds {
  std::filesystem::file_time_type start;  // of the first build
  std::set<std::string> programs = {};    // the real paths of those that the first build has written
};

struct CommitJob {
  const PrivateCheckout& checkout;
  const TestFiles& files;
  const Recorded& recorded;  // with the paths of the copy
  const CommitTestOptions& options;
  const TestSupply& supply;
  const std::set<std::string>& tracked;  // absolute paths
  const std::optional<CommitBuilds>& builds;
  SearchEffort effort = SearchEffort::kReplay;
};

struct ReplayedCommit {
  CommitResult result = {};
  std::vector<Json> failing = {};  // the configurations of the failing runs that searches have found, newest first
  std::string error = {};          // no commit can be tested
};
// `failing` is that of the previous commit.
ReplayedCommit ReplayCommit(const CommitJob& job, std::vector<Json> failing);

}  // namespace gyre
