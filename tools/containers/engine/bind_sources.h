// BindSources: the files that a bind mount shows. A test writes only to its private copy of this machine's files, so a
// source that the test has created or changed is copied to a temporary directory. One thread.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/input_watch.h"
#include "sim/host/host.h"

namespace gyre::docker {

// The path suffixes of the files below `after` that `before` lacks, or has in another version. Omits directories.
std::vector<std::string> WrittenFiles(const std::string& before, const std::string& after);

class BindSources {
 public:
  // `host` is borrowed.
  BindSources(const Host* host, Relocation relocation) : host_(host), relocation_(std::move(relocation)) {}
  ~BindSources();
  BindSources(const BindSources&) = delete;
  BindSources& operator=(const BindSources&) = delete;

  // Returns a path on this machine that has the files that the test now sees at `path`.
  absl::StatusOr<std::string> Find(const std::string& path);

  bool IsCopy(const std::string& path) const { return !directory_.empty() && path.starts_with(directory_); }
  // This machine's files that are part of a copy. A replay needs them.
  const std::set<std::string>& copied_files() const { return copied_files_; }

 private:
  using TreeListing = std::map<std::string, std::string>;  // the type, size and time of each file, by its path suffix

  absl::StatusOr<std::string> Copy(const std::string& source, const TreeListing& listing);

  const Host* host_;
  const Relocation relocation_;
  std::string directory_;  // of the copies; empty until the first one
  std::map<std::pair<std::string, TreeListing>, std::string> copies_;
  std::set<std::string> copied_files_;
  std::optional<UnwatchedDirectory> unwatched_;
};

}  // namespace gyre::docker
