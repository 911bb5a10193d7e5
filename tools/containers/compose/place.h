// Place: a location in a file, with the base directory for relative paths. Remarks: the errors and warnings about a
// file.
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
  // The absolute directory against which the file's relative paths are resolved. Shared by all values of the file.
  std::shared_ptr<const std::string> directory = {};
};

inline std::string ToString(const Place& place) {
  return place.line == 0 ? place.file : Concat(place.file, ":", place.line, ":", place.column);
}

// An absolute path without "..", "//" or a trailing slash.
std::string NormalPath(const std::string& path);
// The same for a path that may be relative to the working directory.
std::string AbsolutePath(const std::string& path);
// Resolves a path that is written at `place` to a path on this machine. ~ is the home directory.
// REQUIRES: `place` belongs to a value.
std::string PathAt(const Place& place, const std::string& path);

// Collects errors and warnings while a file is read. Readers continue after an error, and only the first error is kept.
// One thread.
class Remarks {
 public:
  // "docker-compose.yaml:12:5: <sentence>"
  void Refuse(const Place& place, std::string_view sentence) {
    if (error_.ok()) error_ = absl::InvalidArgumentError(Concat(ToString(place), ": ", sentence));
  }
  // For an error that already includes its location.
  void Refuse(const absl::Status& error) { error_.Update(error); }
  // Keeps each sentence once, with its first location.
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
