#include "tools/store/store.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/input_watch.h"
#include "sim/base/scoped_fd.h"
#include "tools/base/console.h"
#include "tools/run/run_files.h"
#include "tools/store/store_size.h"

namespace gyre {
namespace {

constexpr std::string_view kPartial = ".partial-";  // the leading dot keeps it out of listings
constexpr char kUsualStore[] = "store";
constexpr char kOtherStore[] = "gyre-store";

// Patterns of gyre's own files alone: git must go on seeing whatever else is put there.
constexpr std::string_view kGitignore =
    "# Runs stored by gyre. To keep a run, use `gyre save`.\n"
    "/.gitignore\n/latest\n/.latest-*\n/*/.partial-*\n/*/[0-9]*T[0-9][0-9][0-9][0-9][0-9][0-9]-*\n";

// Local time, as in 20300101T120000.
std::string TimeName() {
  const std::time_t now = std::time(nullptr);
  std::tm local{};
  localtime_r(&now, &local);
  return absl::StrFormat("%04d%02d%02dT%02d%02d%02d", local.tm_year + 1900, local.tm_mon + 1, local.tm_mday,
                         local.tm_hour, local.tm_min, local.tm_sec);
}

absl::Status CannotStore(const absl::Status& why) {
  return absl::Status(why.code(), Concat("The run cannot be stored: ", why.message(),
                                         "; free some space or choose another directory with --store DIR."));
}

// Whether something is at `path` that gyre has not made: a file, or a folder with files and without a run.
bool IsTheUsers(const std::string& path) {
  if (!IsDirectory(path)) return Exists(path);
  std::error_code ignored;
  if (std::filesystem::is_symlink(LatestIn(path), ignored)) return false;
  const std::vector<std::string> none;
  bool has_files = false;
  for (const std::string& name : ListDirectory(path).value_or(none)) {
    if (name.starts_with('.')) continue;
    const std::string entry = Concat(path, "/", name);
    const std::vector<std::string> inner = ListDirectory(entry).value_or(none);
    if (std::any_of(inner.begin(), inner.end(), IsStoredName)) return false;
    has_files = has_files || !IsDirectory(entry) || !inner.empty();
  }
  return has_files;
}

// Makes `place`, a directory of the store.
absl::Status MakePlace(const std::string& store, const std::string& place) {
  const bool is_new = !Exists(store);
  if (absl::Status status = MakeDirectories(place); !status.ok()) return CannotStore(status);
  if (is_new) RefreshListings();
  const std::string gitignore = Concat(store, "/.gitignore");
  if (!Exists(gitignore)) WriteFileAtomically(gitignore, kGitignore).IgnoreError();  // Runs do not need it.
  return absl::OkStatus();
}

}  // namespace

bool IsStoredName(std::string_view name) {
  constexpr std::string_view kDigits = "0123456789";
  return name.starts_with(kPartial) ||
         (name.find_first_not_of(kDigits) == 8 && name[8] == 'T' && name.find_first_not_of(kDigits, 9) == 15);
}

std::string DefaultStore() { return IsDirectory(kOtherStore) || IsTheUsers(kUsualStore) ? kOtherStore : kUsualStore; }

absl::StatusOr<StoreEntry> StoreEntry::Create(const std::string& store, const std::string& workload) {
  std::string place = Concat(store, "/", workload);
  if (absl::Status status = MakePlace(store, place); !status.ok()) return status;
  absl::StatusOr<OwnedDirectory> directory = OwnedDirectory::Create(place, kPartial);
  if (!directory.ok()) return CannotStore(directory.status());
  return StoreEntry(std::move(place), *std::move(directory));
}

absl::StatusOr<std::string> StoreEntry::Commit(uint64_t seed) {
  // mkdtemp made the suffix unique among those that are being written; the name as a whole is unique for ever,
  // since rename refuses a directory that is there and not empty.
  const std::string suffix = path().substr(path().rfind('-') + 1);
  const std::string name = Concat(place_, "/", TimeName(), "-", seed, "-", suffix);
  // mkdtemp makes directories for their owner only.
  std::error_code ignored;
  std::filesystem::permissions(path(), std::filesystem::perms(0755), ignored);
  if (const absl::Status moved = directory_.MoveTo(name); !moved.ok()) return CannotStore(moved);
  const std::string note = NoteOfStoreSize(std::filesystem::path(place_).parent_path(), name);
  if (!note.empty()) Console().Complain(note);
  return name;
}

absl::StatusOr<std::unique_ptr<AppendFile>> CreateSweepFile(const std::string& store, const std::string& workload) {
  const std::string directory = Concat(store, "/", kSweepsDirectory);
  if (absl::Status status = MakePlace(store, directory); !status.ok()) return status;
  const std::string name = Concat(directory, "/", TimeName(), "-", workload);
  for (int number = 1;; ++number) {
    absl::StatusOr<std::unique_ptr<AppendFile>> file =
        AppendFile::Create(Concat(name, number == 1 ? "" : Concat("-", number), kSweepSuffix));
    if (file.ok()) return file;
    if (file.status().code() != absl::StatusCode::kAlreadyExists) return CannotStore(file.status());
  }
}

std::string LatestIn(const std::string& store) { return Concat(store, "/latest"); }

std::string BehindLink(const std::string& place) {
  std::error_code error;
  const std::filesystem::path target = std::filesystem::read_symlink(place, error);
  return error ? place : (std::filesystem::path(place).parent_path() / target).string();
}

std::string ShortNameOf(const std::string& store, const std::string& path) {
  std::error_code ignored;
  return std::filesystem::equivalent(LatestIn(store), path, ignored) ? LatestIn(store) : path;
}

std::string RunArgument(const std::string& store, const std::string& path) {
  const std::string name = ShortNameOf(store, path);
  return name == LatestIn(DefaultStore()) ? "" : Concat(" ", ShellWord(name));
}

absl::Status PointLatest(const std::string& store, const std::string& path) {
  CHECK(absl::StartsWith(path, Concat(store, "/")));
  const std::string target = path.substr(store.size() + 1);
  const std::string link = LatestIn(store);
  // The run's suffix is its own, also where other machines write to the store.
  const std::string fresh = Concat(store, "/.latest-", path.substr(path.rfind('-') + 1));
  if (symlink(target.c_str(), fresh.c_str()) != 0) return FileError("create", fresh, errno);
  if (rename(fresh.c_str(), link.c_str()) != 0) {
    const int why = errno;
    unlink(fresh.c_str());
    const absl::Status error = FileError("replace", link, why);
    return {error.code(), Concat(error.message(), "; it is not the latest run, so remove it.")};
  }
  return absl::OkStatus();
}

absl::Status RenameToNewFile(const std::string& temporary, const std::string& path) {
  if (renameat2(AT_FDCWD, temporary.c_str(), AT_FDCWD, path.c_str(), RENAME_NOREPLACE) == 0) return absl::OkStatus();
  // NFS lacks that flag. An empty file reserves the name there.
  const ScopedFd reserved(open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
  if (reserved.valid() && rename(temporary.c_str(), path.c_str()) == 0) return absl::OkStatus();
  absl::Status status = FileError("create", path, errno);
  unlink(temporary.c_str());
  return status;
}

}  // namespace gyre
