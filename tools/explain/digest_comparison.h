// A run done again against what was recorded of it: did it do the same, and if not, had something changed? Pure but for
// reading journals and calls.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/store/run_record.h"
#include "tools/store/seed_file.h"

namespace gyre {

enum class Reproduction {
  kReproduced,     // the same digests
  kOtherCalls,     // the same digest, other system calls
  kChanged,        // the program, a file that it uses, or a decision is another: digests say nothing
  kOtherRules,     // gyre's rules have changed since: digests and system calls say nothing
  kNotReproduced,  // all is as it was, and it did something else
  kIncomparable,   // one of the two was cut short and has no digest
};

struct DigestComparison {
  Reproduction reproduction = Reproduction::kReproduced;
  std::vector<std::string> changed;  // files, sorted
  std::string text;                  // lines that say so
  // The program or an input has changed. That may leave the digests equal, and still bring a bug back.
  bool has_edits = false;

  bool has_changed() const { return has_edits || reproduction == Reproduction::kOtherRules; }
  bool IsReproduced(bool is_strict) const {
    return reproduction != Reproduction::kNotReproduced && !(is_strict && reproduction == Reproduction::kOtherCalls);
  }
};

// `forced`: decisions were, so that digests are not compared. Directories have the files of the two; empty: not kept.
DigestComparison CompareDigests(const RunRecord& recorded, const std::string& recorded_directory,
                                const RunRecord& again, const std::string& again_directory, bool forced);

}  // namespace gyre
