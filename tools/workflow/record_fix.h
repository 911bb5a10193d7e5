// `gyre save --update FILE` after a change: proves the fix, and records the proof in the seed file. One thread.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "tools/base/console.h"
#include "tools/variants/variant_search.h"

namespace gyre {

struct FixResult {
  // Neither recorded nor an error: the program is unchanged, or it still has the failure.
  bool is_recorded = false;
  absl::Status error = {};    // "aborted" if the replay neither passes nor has the failure
  std::string evidence = {};  // lines to print
};
// An empty `story` keeps the old one.
FixResult RecordFix(const std::string& path, const std::string& story, VariantSearchOptions options,
                    const Console& console);

// `rename` is OLD=NEW. It applies to the test of gyre.toml, the failed test, and the arguments that select that test.
absl::Status RenameTest(const std::string& path, const std::string& rename);

}  // namespace gyre
