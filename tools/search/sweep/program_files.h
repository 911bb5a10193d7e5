// ProgramFiles: which files make the program that a sweep runs: that of --bin, and, where it is one of the system's, so
// perhaps an interpreter, those that its arguments name. What else it reads (libraries, classes) is not known before it
// runs. Plain values.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/run/config.h"

namespace gyre {

class ProgramFiles {
 public:
  // As they are now. Errors say what cannot be read.
  static absl::StatusOr<ProgramFiles> Of(const RunConfig& config);

  // Of the bytes of all of them, hexadecimal; not of their names.
  const std::string& digest() const { return digest_; }
  // The file name of the first that is no interpreter: "raft", or "raft.py" where python3 runs it.
  const std::string& name() const { return name_; }

  // Whether `path`, which may be relative, is one of them.
  bool Has(const std::string& path) const;


 private:
  std::vector<std::string> files_;  // without symbolic links
  std::string digest_;
  std::string name_;
};

}  // namespace gyre
