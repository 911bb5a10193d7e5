#include "sim/base/input_watch.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <ctime>
#include <memory>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "sim/base/shared_table.h"

namespace gyre {
namespace {

constexpr std::string_view kChangedKey = "changed";
constexpr std::string_view kContentPrefix = "content ";
constexpr std::string_view kRewritePrefix = "rewrite ";
constexpr std::string_view kMinorPrefix = "minor ";
constexpr std::string_view kOutlinePrefix = "outline ";

struct InputWatch {
  timespec start = {};
  SharedTable inputs;  // stamps by path, and the kChangedKey
  SharedTable others;  // keys have a prefix
};
InputWatch* input_watch = nullptr;

std::vector<std::string>& UnwatchedPaths() {
  static auto* const paths =
      new std::vector<std::string>{"/proc", "/sys", "/dev/fd", "/dev/pts", "/dev/stdin", "/dev/stdout", "/dev/stderr"};
  return *paths;
}

bool IsWatched(const std::string& path) {
  const auto has_it = [&](const std::string& directory) { return IsAtOrBelow(path, directory); };
  return input_watch != nullptr && path.starts_with('/') && std::ranges::none_of(UnwatchedPaths(), has_it);
}

bool IsLater(const timespec& one, const timespec& other) {
  return std::pair(one.tv_sec, one.tv_nsec) > std::pair(other.tv_sec, other.tv_nsec);
}

// Without the ctime, which a new hard link changes too.
std::string StampOfInput(const struct stat& status) {
  return Concat(status.st_mode, " ", status.st_size, " ", status.st_mtim.tv_sec, ".", status.st_mtim.tv_nsec);
}

// A network file system has the timestamps of another clock.
bool IsNewerThanWatch(const std::string& path, const struct stat& status) {
  constexpr uint32_t kZfsMagic = 0x2fc12fc1;
  constexpr uint32_t kLocal[] = {BTRFS_SUPER_MAGIC, EXT4_SUPER_MAGIC, F2FS_SUPER_MAGIC, OVERLAYFS_SUPER_MAGIC,
                                 TMPFS_MAGIC,       XFS_SUPER_MAGIC,  kZfsMagic};
  struct statfs system = {};
  if (!IsLater(status.st_ctim, input_watch->start) || statfs(path.c_str(), &system) != 0) return false;
  // The clock may have been set back since the file was written.
  return status.st_ctim.tv_sec <= std::time(nullptr) + 1 &&
         std::ranges::count(kLocal, static_cast<uint32_t>(system.f_type)) > 0;
}

// Whether the file has existed since before the watch, and has the size that runs saw. An earlier run that has not read
// it would then be the same with its current content.
bool IsOnlyRewritten(const std::string& path, const struct stat& status) {
  struct statx birth = {};
  if (statx(AT_FDCWD, path.c_str(), 0, STATX_BTIME, &birth) != 0 || (birth.stx_mask & STATX_BTIME) == 0) return false;
  const FileOutline first = FirstOutlineOf(path, {status.st_mode, status.st_size});
  // A moved file has its old times, and a file that is being written is often empty.
  return !IsLater({birth.stx_btime.tv_sec, birth.stx_btime.tv_nsec}, input_watch->start) &&
         IsLater(status.st_mtim, input_watch->start) && status.st_size > 0 && first.size == status.st_size &&
         first.mode == status.st_mode;
}

// Empty for a file that takes too long to read.
std::string ContentOfInput(const std::string& path, const struct stat& status) {
  constexpr off_t kMaxHashedBytes = off_t{1} << 30;
  if (status.st_size > kMaxHashedBytes) return "";
  const absl::StatusOr<Digest> digest = DigestOfFile(path);
  return digest.ok() ? Concat(status.st_mode, " ", digest->Hex()) : "";
}

// Whether the file has its first content. A build may have removed it or written a part, so this waits until the file
// has not changed for a second.
bool HasFirstContent(const std::string& path) {
  constexpr int kQuietPolls = 20;
  constexpr int kMaxPolls = 400;
  constexpr useconds_t kPollMicroseconds = 50'000;
  const std::string_view first = input_watch->others.Find(Concat(kContentPrefix, path)).value_or("");
  std::string stamp;
  for (int poll = 0, quiet = 0; !first.empty() && poll < kMaxPolls && quiet < kQuietPolls; ++poll, ++quiet) {
    struct stat status = {};
    if (stat(path.c_str(), &status) == 0 && std::exchange(stamp, StampOfInput(status)) != StampOfInput(status)) {
      const std::string key = Concat(kRewritePrefix, stamp, path);
      if (input_watch->others.Find(key).has_value()) return true;
      if (ContentOfInput(path, status) == first) {
        input_watch->others.Insert(key, {reinterpret_cast<const char*>(&status.st_ctim), sizeof status.st_ctim});
        NoteMinorInput(path);  // build tools see its real time
        return true;
      }
      quiet = status.st_ctim.tv_sec + 2 < std::time(nullptr) ? kQuietPolls : 0;
    }
    usleep(kPollMicroseconds);
  }
  return false;
}

bool has_own_listings = false;

// The first key of the form "refresh N" that the table lacks.
std::string NextRefreshKey() {
  for (int count = 0;; ++count) {
    if (std::string key = Concat("refresh ", count); !input_watch->others.Find(key).has_value()) return key;
  }
}

// A slash, the type and the name, for each entry.
std::string EncodedListingOf(const std::string& path) {
  std::string listing;
  const std::unique_ptr<DIR, int (*)(DIR*)> directory(opendir(path.c_str()), closedir);
  while (const dirent* entry = directory == nullptr ? nullptr : readdir(directory.get())) {
    listing.append({'/', static_cast<char>(entry->d_type)}).append(entry->d_name);
  }
  return listing;
}

FileOutline DecodedOutline(std::string_view bytes) {
  FileOutline outline;
  std::memcpy(&outline, bytes.data(), sizeof outline);
  return outline;
}

}  // namespace

void WatchInputs() {
  delete std::exchange(input_watch, new InputWatch);
  clock_gettime(CLOCK_REALTIME, &input_watch->start);
}

void RefreshListings() {
  if (input_watch != nullptr) input_watch->others.Insert(NextRefreshKey(), "");
}

OwnListings::OwnListings() { has_own_listings = true; }

OwnListings::~OwnListings() { has_own_listings = false; }

UnwatchedDirectory::UnwatchedDirectory(std::string path) : path_(std::move(path)) { UnwatchedPaths().push_back(path_); }

UnwatchedDirectory::~UnwatchedDirectory() { UnwatchedPaths().erase(std::ranges::find(UnwatchedPaths(), path_)); }

void NoteInput(const std::string& path, const struct stat& status, InputIdentity identity) {
  if (!IsWatched(path) || input_watch->inputs.Find(path).has_value()) return;
  if (IsNewerThanWatch(path, status) && (identity == InputIdentity::kStatus || !IsOnlyRewritten(path, status)))
    return ReportChangedInput(path);
  if (identity == InputIdentity::kContent) {
    const std::string content = ContentOfInput(path, status);
    struct stat after = {};
    if (stat(path.c_str(), &after) == 0 && StampOfInput(after) == StampOfInput(status))
      input_watch->others.Insert(Concat(kContentPrefix, path), content);
  }
  input_watch->inputs.Insert(path, StampOfInput(status));
}

void NoteMissingInput(const std::string& path) {
  if (IsWatched(path) && !input_watch->inputs.Find(path).has_value()) ReportChangedInput(path);
}

void CheckInputs() {
  if (input_watch == nullptr) return;
  input_watch->inputs.ForEach([](std::string_view key, std::string_view stamp) {
    const std::string path(key);
    struct stat status = {};
    if (!IsWatched(path) || (stat(path.c_str(), &status) == 0 && StampOfInput(status) == stamp)) return;
    if (ChangedInput().empty() && !HasFirstContent(path)) ReportChangedInput(path);
  });
}

std::string RewrittenInput(const timespec& since) {
  if (input_watch == nullptr || !ChangedInput().empty()) return "";
  // A file's time may lag by a tick of the kernel's timer.
  constexpr int64_t kTick = 10'000'000;  // ns
  const auto nanoseconds = [](const timespec& time) { return time.tv_sec * 1'000'000'000 + time.tv_nsec; };
  std::string path;
  input_watch->others.ForEach([&](std::string_view key, std::string_view value) {
    if (!key.starts_with(kRewritePrefix)) return;
    timespec time = {};
    std::memcpy(&time, value.data(), sizeof time);
    if (nanoseconds(time) + kTick > nanoseconds(since)) path = key.substr(key.find('/'));
  });
  return path;
}

bool MustRepeatRun(const timespec& start, int* repeats_left) {
  const std::string path = RewrittenInput(start);
  if (path.empty() || *repeats_left < 0) return false;
  // The last repetition then ends with the error for a changed file.
  if (--*repeats_left < 0) ReportChangedInput(path);
  return true;
}

void NoteMinorInput(const std::string& path) {
  if (IsWatched(path)) input_watch->others.Insert(Concat(kMinorPrefix, path), "");
}

void CheckMinorInputs(const timespec& since) {
  if (input_watch == nullptr) return;
  input_watch->others.ForEach([&](std::string_view key, std::string_view /*value*/) {
    if (!key.starts_with(kMinorPrefix)) return;
    const std::string path(key.substr(kMinorPrefix.size()));
    struct stat status = {};
    if (stat(path.c_str(), &status) != 0 || IsLater(status.st_ctim, since)) ReportChangedInput(path);
  });
}

void ReportChangedInput(const std::string& path) {
  if (IsWatched(path)) input_watch->inputs.Insert(kChangedKey, path);
}

std::string ChangedInput() {
  return std::string(input_watch == nullptr ? "" : input_watch->inputs.Find(kChangedKey).value_or(""));
}

std::optional<std::map<std::string, uint8_t>> FirstListingOf(const std::string& directory) {
  struct stat status = {};
  if (!IsWatched(directory) || stat(directory.c_str(), &status) != 0) return std::nullopt;
  const std::string key = Concat(NextRefreshKey(), has_own_listings ? " own" : "", directory);
  const std::string stamp = StampOfInput(status);
  if (!input_watch->others.Find(key).has_value()) input_watch->others.Insert(key, stamp + EncodedListingOf(directory));
  const std::string_view first = input_watch->others.Find(key).value_or("");
  const size_t start = first.find('/');
  // Two changes within one tick of the kernel's timer have the same timestamp.
  const bool is_unchanged = first.substr(0, start) == stamp && !IsLater(status.st_ctim, input_watch->start);
  if (is_unchanged || start == std::string_view::npos) return std::nullopt;
  std::map<std::string, uint8_t> listing;
  for (const absl::string_view entry : absl::StrSplit(ToAbsl(first.substr(start + 1)), '/')) {
    listing.emplace(entry.substr(1), entry[0]);
  }
  return listing;
}

std::string FirstResultFor(const std::string& path, absl::FunctionRef<std::string()> compute) {
  if (!IsWatched(path)) return compute();
  const std::string key = Concat("result ", path);
  if (const std::optional<std::string_view> first = input_watch->others.Find(key)) return std::string(*first);
  return std::string(input_watch->others.Insert(key, compute()));
}

FileOutline FirstOutlineOf(const std::string& path, FileOutline current) {
  if (!IsWatched(path)) return current;
  const std::string_view bytes(reinterpret_cast<const char*>(&current), sizeof current);
  return DecodedOutline(input_watch->others.Insert(Concat(kOutlinePrefix, path), bytes));
}

std::optional<FileOutline> OutlineOfRemoved(const std::string& path) {
  const auto first = IsWatched(path) ? input_watch->others.Find(Concat(kOutlinePrefix, path)) : std::nullopt;
  if (struct stat status; !first.has_value() || lstat(path.c_str(), &status) == 0) return std::nullopt;
  return DecodedOutline(*first);
}

}  // namespace gyre
