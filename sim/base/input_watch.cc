#include "sim/base/input_watch.h"

#include <dirent.h>
#include <linux/magic.h>
#include <sys/vfs.h>

#include <algorithm>
#include <cstring>
#include <ctime>
#include <memory>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/project.h"
#include "sim/base/shared_table.h"

namespace gyre {
namespace {

constexpr std::string_view kChangedKey = "changed";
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

void NoteInput(const std::string& path, const struct stat& status) {
  if (!IsWatched(path)) return;
  const std::string stamp = StampOfInput(status);
  const bool is_new = !input_watch->inputs.Find(path).has_value() && IsNewerThanWatch(path, status);
  if (is_new || input_watch->inputs.Insert(path, stamp) != stamp) ReportChangedInput(path);
}

void CheckInputs() {
  if (input_watch == nullptr) return;
  input_watch->inputs.ForEach([](std::string_view key, std::string_view stamp) {
    const std::string path(key);
    struct stat status = {};
    if (IsWatched(path) && (stat(path.c_str(), &status) != 0 || StampOfInput(status) != stamp))
      ReportChangedInput(path);
  });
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
