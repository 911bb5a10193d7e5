#include "sim/host/files/split_directory.h"

#include <sys/stat.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/input_watch.h"
#include "sim/base/mounts.h"
#include "sim/host/files/project_scan.h"

namespace gyre {
namespace {

// Each start of a node pays for the copies. A file costs at least as much as 16 KiB, which allows 2,048 of them.
constexpr int64_t kMaxCopiedBytes = 32 << 20;
constexpr int64_t kMinFileCost = 16 << 10;

class DirectorySplitter {
 public:
  explicit DirectorySplitter(std::string root) : root_(std::move(root)) {}

  SplitDirectory Split() && {
    SplitBelow(".");
    for (const ForeignFile& file : split_.copied) {
      if (S_ISREG(file.status.st_mode)) NoteMinorInput(Absolute(file.path));
    }
    return std::move(split_);
  }

 private:
  std::string Absolute(const std::string& path) const { return root_ + path.substr(1); }

  // Sockets, pipes and devices are left out.
  std::vector<ForeignFile> EntriesOf(const std::string& directory) const {
    std::vector<ForeignFile> entries;
    for (const std::string& name : ListDirectory(Absolute(directory)).value_or(std::vector<std::string>())) {
      ForeignFile file = {Concat(directory, "/", name)};
      if (name == kPythonCacheName || lstat(Absolute(file.path).c_str(), &file.status) != 0) continue;
      const mode_t mode = file.status.st_mode;
      if (S_ISREG(mode) || S_ISDIR(mode) || S_ISLNK(mode)) entries.push_back(std::move(file));
    }
    return entries;
  }

  // Adds the file and all below it. Adds nothing if they do not fit.
  bool Copy(const ForeignFile& file) {
    const size_t count = split_.copied.size();
    const int64_t bytes = bytes_left_;
    split_.copied.push_back(file);
    bytes_left_ -= std::max<int64_t>(S_ISREG(file.status.st_mode) ? file.status.st_size : 0, kMinFileCost);
    bool fits = bytes_left_ >= 0;
    if (fits && S_ISDIR(file.status.st_mode)) {
      fits = !IsGenerated(root_, Absolute(file.path)) &&
             std::ranges::all_of(EntriesOf(file.path), [&](const ForeignFile& entry) { return Copy(entry); });
    }
    if (fits) return true;
    split_.copied.resize(count);
    bytes_left_ = bytes;
    return false;
  }

  void SplitBelow(const std::string& directory) {
    std::vector<ForeignFile> entries = EntriesOf(directory);
    // Files go first, because only a directory can have an overlay instead.
    std::stable_partition(entries.begin(), entries.end(),
                          [](const ForeignFile& file) { return !S_ISDIR(file.status.st_mode); });
    for (const ForeignFile& file : entries) {
      const std::string absolute = Absolute(file.path);
      if (S_ISDIR(file.status.st_mode) && HasMountBelow(absolute)) {
        split_.copied.push_back(file);
        SplitBelow(file.path);
      } else if (Copy(file)) {
        continue;
      } else if (S_ISREG(file.status.st_mode)) {
        split_.read_only.push_back(absolute);
      } else {
        split_.copied.push_back(file);
        if (S_ISDIR(file.status.st_mode)) split_.overlaid.push_back(absolute);
      }
    }
  }

  const std::string root_;
  int64_t bytes_left_ = kMaxCopiedBytes;
  SplitDirectory split_;
};

}  // namespace

SplitDirectory SplitAtMounts(const std::string& directory) { return DirectorySplitter(directory).Split(); }

}  // namespace gyre
