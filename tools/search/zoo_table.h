// The zoo: wrong nodes with what they must be convicted of, and right ones that must not be, as a table in a file.
// Grammar in docs/internals/demo-nodes.md. Plain values.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/run/summary.h"
#include "tools/search/sweep/resolved_test.h"

namespace gyre {

struct ZooRow {
  std::string group;                   // whose options it runs with
  std::string name;                    // "cpp-raft votes-twice"
  std::optional<ResolvedTest> test;    // always set
  std::vector<std::string> anomalies;  // any of them convicts; empty: a right node
  uint64_t depth = 0;                  // events that must come in one order
  std::string what;                    // what is wrong with it
};

// The test `spec` with more options of `gyre sweep`.
absl::StatusOr<ResolvedTest> ResolveWords(const TestSpec& spec, const Words& words);

// Whether the run has failed as the row says.
bool IsExpected(const ZooRow& row, const RunSummary& run);

// Errors begin with "FILE:LINE: ". Programs are looked up as for --bin; rows whose program is missing are skipped and
// named in `missing`.
absl::StatusOr<std::vector<ZooRow>> ParseZoo(std::string_view text, std::string_view file,
                                             std::vector<std::string>* missing);

}  // namespace gyre
