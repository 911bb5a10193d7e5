// Place: where something stands in a file, and where paths lead from there. Remarks: what is to be said of it.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "sim/base/concat.h"

namespace gyre::compose {

struct Place {
  std::string file = {};
  int line = 0;  // from 1; 0: the file as a whole
  int column = 0;
  // Where relative paths in that file begin: an absolute path. Shared by all its values.
  std::shared_ptr<const std::string> directory = {};
};

inline std::string ToString(const Place& place) {
  return place.line == 0 ? place.file : Concat(place.file, ":", place.line, ":", place.column);
}

// An absolute path without "..", "//" and a slash at its end.
std::string NormalPath(const std::string& path);
// The same for a path that may be relative to the working directory.
std::string AbsolutePath(const std::string& path);
// The path of this machine that one in a file means, at that place of it; ~ is the home directory. REQUIRES: the place
// of a value.
std::string PathAt(const Place& place, const std::string& path);

// Errors and notes of the readers of a file. Readers go on after an error with what is left, and the first one counts.
// One thread.
class Remarks {
 public:
  // "docker-compose.yaml:12:5: <sentence>"
  void Refuse(const Place& place, std::string_view sentence) {
    if (error_.ok()) error_ = absl::InvalidArgumentError(Concat(ToString(place), ": ", sentence));
  }
  // The status has its place already.
  void Refuse(const absl::Status& error) { error_.Update(error); }
  // Each sentence once, at its first place.
  void Note(const Place& place, const std::string& sentence) {
    if (noted_.insert(sentence).second) notes_.push_back(Concat(ToString(place), ": ", sentence));
  }

  bool ok() const { return error_.ok(); }
  const absl::Status& error() const { return error_; }
  const std::vector<std::string>& notes() const { return notes_; }

 private:
  absl::Status error_;
  std::vector<std::string> notes_;
  std::set<std::string> noted_;
};

}  // namespace gyre::compose
