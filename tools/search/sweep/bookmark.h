// SweepBookmark: the seed at which the next sweep of an unchanged program continues. It is a cache in the store, so
// errors only make that sweep start at seed 1. One thread.
#pragma once

#include <cstdint>
#include <string>

#include "tools/search/sweep/outcome.h"
#include "tools/search/sweep/sweep_options.h"

namespace gyre {

class SweepBookmark {
 public:
  // `programs` is a digest of the tested programs.
  SweepBookmark(const FoundBy& by, const SweepOptions& options, const std::string& programs);

  uint64_t next() const { return next_; }
  // The bookmark never moves past a failure that is not saved, so that a second sweep cannot pass by skipping it.
  void Add(const SweepOutcome& outcome);
  void Write() const;

 private:
  std::string path_;
  std::string version_;          // of the test, its programs and gyre's rules
  Json files_ = Json::Object();  // as from UsersFilesOf
  uint64_t next_ = 1;
};

}  // namespace gyre
