// The machine's files as the runs of one gyre command first saw them (docs/internals/disk-and-files.md). All forks of
// the command share this state. Paths are absolute. Before WatchInputs, nothing is recorded. One thread in each
// process.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "absl/functional/function_ref.h"

namespace gyre {

// Starts the watch, or restarts it after a build. REQUIRES: no fork of this process runs.
void WatchInputs();
// Lets later runs see a directory that gyre has created, as a replay will.
void RefreshListings();

// A scoped RefreshListings. Afterward, runs see the earlier listings again, and so repeat their digests.
class OwnListings {
 public:
  OwnListings();
  ~OwnListings();
  OwnListings(const OwnListings&) = delete;
  OwnListings& operator=(const OwnListings&) = delete;
};

// While it lives, this process does not watch the files below the directory. An empty path stands for all files.
class UnwatchedDirectory {
 public:
  explicit UnwatchedDirectory(std::string path);
  ~UnwatchedDirectory();
  UnwatchedDirectory(const UnwatchedDirectory&) = delete;
  UnwatchedDirectory& operator=(const UnwatchedDirectory&) = delete;

 private:
  const std::string path_;
};

// The part of a file that must not change. With kContent, it may be touched, or written again with the same bytes.
enum class InputIdentity : uint8_t { kStatus, kContent };
// A run has read the file, so any change since the start of the watch ends the command.
void NoteInput(const std::string& path, const struct stat& status, InputIdentity identity = InputIdentity::kContent);
// A run has failed to open a file that an earlier run saw.
void NoteMissingInput(const std::string& path);
// Compares all those files with their first state. Waits for a file that is being written.
void CheckInputs();
// An input that was written again after that real time, so that a run may have read a part of it; empty if none was.
// Call CheckInputs first.
std::string RewrittenInput(const timespec& since);
// Whether a run that began at `start` has such a file. If files keep changing, they count as changed in the end.
inline constexpr int kMaxRepeatsForRewrites = 10;
bool MustRepeatRun(const timespec& start, int* repeats_left);
// A run has used a file whose change affects only the timing of a program, such as a cache.
void NoteMinorInput(const std::string& path);
// Call this if two runs of a seed differ. `since` is the real time at which the first run began.
void CheckMinorInputs(const timespec& since);
void ReportChangedInput(const std::string& path);
// The first file that any fork has reported; empty if there is none.
std::string ChangedInput();

// The names and types (DT_REG, ...) that the directory had at the first call. Returns nullopt if it is unchanged.
std::optional<std::map<std::string, uint8_t>> FirstListingOf(const std::string& directory);

// The result of the first call for that path. Each directory or file can have one such result.
std::string FirstResultFor(const std::string& path, absl::FunctionRef<std::string()> compute);

struct FileOutline {
  int64_t mode = 0;
  int64_t size = 0;
};
// Returns the `current` of the first call.
FileOutline FirstOutlineOf(const std::string& path, FileOutline current);
// The first outline of a file that no longer exists.
std::optional<FileOutline> OutlineOfRemoved(const std::string& path);

}  // namespace gyre
