// The test that found a run (FoundBy), as the current checkout defines it. These functions change the process's
// directory and environment while they run. One thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/resolve/old_version.h"
#include "tools/resolve/stack.h"
#include "tools/run/config.h"
#include "tools/search/sweep/resolved_test.h"
#include "tools/store/recorded.h"

namespace gyre {

// Runs the `prepare` command of each file's test, and each command once. A file without a test gets the command of the
// test `default`. A file that cannot be read is left to its replay.
absl::Status PrepareSeedFiles(const std::vector<std::string>& paths);

// The recorded scenario on the current services, programs and checks of its test. With `keeps_programs`, only the
// containers are current. `notes` gets sentences for the user.
absl::StatusOr<RunConfig> CurrentRunOf(const Recorded& recorded, const StackOfReplay& stack, bool keeps_programs,
                                       std::vector<std::string>* notes);

// The servers of the test as another checkout defines them. If that checkout lacks the test, this one's options apply.
absl::StatusOr<OldVersion> VersionInCheckout(const std::string& checkout, const ResolvedTest& test);

// The run as the test made it before any shrinking, followed by `count` fresh seeds. All have the programs of `replay`.
// If the test is unknown, as in a pack, the options of `replay` stand in for it.
std::vector<RunConfig> RunsOfTest(const RunConfig& replay, const StackOfReplay& stack, uint64_t count);

}  // namespace gyre
