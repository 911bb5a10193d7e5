// ReadFiles: the user's files that the runs of a sweep have read: mounted files, tests, imported modules. The results
// of earlier seeds hold only while these are unchanged. Each file is recorded with the first seed that read it. One
// thread.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "sim/base/json.h"
#include "sim/base/project.h"

namespace gyre {

// The entries of a run's manifest that are the user's, as an object. Paths below the current directory are relative.
Json UsersFilesOf(const std::vector<std::pair<std::string, std::string>>& manifest, const Project& project);

class ReadFiles {
 public:
  // Adds the result of UsersFilesOf, and returns its new entries, or null if it has none.
  Json Add(const Json& files);
  // An error that names a file whose content differs now. `db` is the file that holds the results.
  absl::Status CheckUnchanged(const std::string& db) const;

 private:
  std::multimap<std::string, std::string> hashes_;  // by path; several if the file changed during a sweep
};

}  // namespace gyre
