// First it is decided which changes of names survive; the others are taken back, the newest first. Then the same is
// done for the data of each file that still has a name.
#include "sim/host/disk/power_failure.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "absl/strings/str_cat.h"
#include "sim/base/check.h"
#include "sim/host/disk/file_content.h"

namespace gyre {
namespace {

std::string PathOf(const FilePtr& directory, const std::string& name) {
  return absl::StrCat("/proc/self/fd/", directory->handle.get(), "/", name);
}

class PowerCut {
 public:
  PowerCut(ChangeLog& log, int64_t now, DecideLoss decide) : log_(log), now_(now), decide_(decide) {}

  PowerLoss Run();

 private:
  void AddMappedChanges();
  void KeepMoment();
  void KeepJournal();
  void KeepDirectories();
  void LoseDependents();
  void TakeNamesBack();
  void TakeBack(NameChange& change);
  void GiveName(ChangedFile& file, int directory, const std::string& name);
  bool MakeAgain(ChangedFile& file, int directory, const std::string& name);
  void LoseData(ChangedFile& file);
  std::vector<uint64_t> ChooseData(const ChangedFile& file);
  void Tell(const ChangedFile& file, const std::vector<uint64_t>& lost);

  ChangeLog& log_;
  const int64_t now_;
  const DecideLoss decide_;
  size_t files_ = 0;  // that lose something that was written
  bool has_mapped_ = false;
  uint64_t moment_ = kAllBytes;  // changes from this number on are lost, whatever they concern
  uint64_t journal_end_ = kAllBytes;  // of ext4: the first change that its journal has lost
  PowerLoss loss_;
};

// What was written to mapped files without calls, as writes of a page each: later than all others, as far as is known.
void PowerCut::AddMappedChanges() {
  for (const FilePtr& file : log_.Files()) {
    if (!file->on_disk.valid()) continue;
    const int live = file->handle.get(), image = file->on_disk.get();
    const uint64_t size = SizeOf(live);
    uint64_t size_before = SizeOf(image);  // grows from page to page
    const auto add = [&](uint64_t offset, uint64_t length, bool resizes) {
      DataChange change;
      change.number = log_.NextNumber();
      change.at = now_;
      change.resizes = resizes;
      if (resizes && log_.model() == DiskModel::kExt4) {
        change.in_journal = true;
        change.fate = DataChange::Fate::kOnDisk;
      }
      change.offset = offset;
      change.size = length;
      change.before = ReadExtents(image, offset, length);
      change.size_before = size_before;
      file->changes.push_back(std::move(change));
      has_mapped_ = true;
    };
    ForEachDifference(live, image, 0, kAllBytes, [&](uint64_t page) {
      add(page, std::min(kPageBytes, std::max(size, size_before) - page), false);
      size_before = std::max(size_before, std::min(size, page + kPageBytes));
    });
    if (size != size_before && file->changes.empty()) add(std::min(size, size_before), 0, true);
  }
}

// All that was changed before some moment survives, and nothing else.
void PowerCut::KeepMoment() {
  std::vector<uint64_t> pending;
  for (const NameChange& change : log_.names()) pending.push_back(change.number);
  for (const FilePtr& file : log_.Files()) {
    for (const DataChange& change : file->changes) {
      if (change.fate == DataChange::Fate::kPending) pending.push_back(change.number);
    }
  }
  std::sort(pending.begin(), pending.end());
  auto lost = static_cast<uint64_t>(decide_("all", 0, pending.size()));
  // When a mapped file was written is not known: the moment is now, or that of the last sync.
  if (has_mapped_ && lost > 0) lost = pending.size();
  if (lost > 0) moment_ = pending[pending.size() - lost];
  for (NameChange& change : log_.names()) change.on_disk = change.number < moment_;
}

// The journal is written in order: names, sizes and holes.
void PowerCut::KeepJournal() {
  std::vector<uint64_t> pending;
  for (const NameChange& change : log_.names()) pending.push_back(change.number);
  for (const FilePtr& file : log_.Files()) {
    // A file that was emptied, written and closed is on disk as it was or as it is.
    if (file->flushed_to > 0) pending.push_back(file->flushed_to);
    for (const DataChange& change : file->changes) {
      if (change.awaits_journal() && change.number > file->flushed_to) pending.push_back(change.number);
    }
  }
  std::sort(pending.begin(), pending.end());
  pending.erase(std::unique(pending.begin(), pending.end()), pending.end());
  const auto lost = static_cast<uint64_t>(decide_("names", 0, pending.size()));
  if (lost > 0) journal_end_ = pending[pending.size() - lost];
  if (lost < pending.size()) log_.Commit(pending[pending.size() - lost - 1]);
}

// Each directory is written by itself.
void PowerCut::KeepDirectories() {
  std::vector<FilePtr> directories;
  for (const NameChange& change : log_.names()) {
    if (std::find(directories.begin(), directories.end(), change.to_directory) == directories.end()) {
      directories.push_back(change.to_directory);
    }
  }
  for (const FilePtr& directory : directories) {
    std::vector<NameChange*> pending;
    for (NameChange& change : log_.names()) {
      if (change.to_directory == directory && !change.on_disk) pending.push_back(&change);
    }
    const auto lost = static_cast<uint64_t>(decide_("names", directory->number, pending.size()));
    for (size_t i = 0; i + lost < pending.size(); ++i) pending[i]->on_disk = true;
  }
  LoseDependents();
}

// A change goes with an earlier one that is lost if both concern one file or directory: what is in a directory that was
// never made, for one.
void PowerCut::LoseDependents() {
  std::set<const ChangedFile*> lost;
  for (NameChange& change : log_.names()) {
    const FilePtr concerned[] = {change.to_directory, change.from_directory, change.file, change.replaced};
    for (const FilePtr& each : concerned) {
      if (each != nullptr && lost.count(each.get()) != 0) change.on_disk = false;
    }
    if (change.on_disk) continue;
    for (const FilePtr& each : concerned) {
      if (each != nullptr) lost.insert(each.get());
    }
  }
}

Json FactsOf(const NameChange& change) {
  switch (change.kind) {
    case NameChange::Kind::kMade:
      return Json::ObjectOf({{"what", "lost-creation"}, {"path", change.to}});
    case NameChange::Kind::kRemoved:
      return Json::ObjectOf({{"what", "lost-removal"}, {"path", change.to}});
    case NameChange::Kind::kRenamed:
      return Json::ObjectOf({{"what", "lost-renaming"}, {"from", change.from}, {"to", change.to}});
    case NameChange::Kind::kExchanged:
      return Json::ObjectOf({{"what", "lost-exchange"}, {"from", change.from}, {"to", change.to}});
  }
  CHECK(false);
}

void PowerCut::TakeNamesBack() {
  constexpr size_t kMostNamed = 3;
  size_t lost = 0;
  std::deque<NameChange>& names = log_.names();
  for (auto change = names.rbegin(); change != names.rend(); ++change) {
    if (change->on_disk) continue;
    if (!IsCache(change->to) && ++lost <= kMostNamed) loss_.lost.push_back(FactsOf(*change));
    TakeBack(*change);
  }
  if (lost > kMostNamed) loss_.lost.push_back(Json::ObjectOf({{"what", "lost-names"}, {"count", lost - kMostNamed}}));
}

void PowerCut::TakeBack(NameChange& change) {
  const int to = change.to_directory->handle.get();
  switch (change.kind) {
    case NameChange::Kind::kMade: {
      // With what is in it, of which the log may not know: sockets.
      std::error_code ignored;
      std::filesystem::remove_all(PathOf(change.to_directory, change.to), ignored);
      return;
    }
    case NameChange::Kind::kExchanged:
      renameat2(change.from_directory->handle.get(), change.from.c_str(), to, change.to.c_str(), RENAME_EXCHANGE);
      return;
    case NameChange::Kind::kRenamed:
      renameat(to, change.to.c_str(), change.from_directory->handle.get(), change.from.c_str());
      break;
    case NameChange::Kind::kRemoved:
      break;
  }
  if (change.replaced != nullptr) GiveName(*change.replaced, to, change.to);
}

void PowerCut::GiveName(ChangedFile& file, int directory, const std::string& name) {
  const std::string path = absl::StrCat("/proc/self/fd/", file.handle.get());
  const bool is_directory = S_ISDIR(file.status.st_mode);
  if (!is_directory && linkat(AT_FDCWD, path.c_str(), directory, name.c_str(), AT_SYMLINK_FOLLOW) == 0) return;
  // Its last name is gone, and the kernel gives none to such a file.
  const uint64_t before = file.status.st_ino;
  if (!MakeAgain(file, directory, name)) return;
  if (fstatat(directory, name.c_str(), &file.status, AT_SYMLINK_NOFOLLOW) != 0) return;
  loss_.made_again.emplace_back(before, file.status.st_ino);
}

bool PowerCut::MakeAgain(ChangedFile& file, int directory, const std::string& name) {
  const mode_t mode = file.status.st_mode;
  int flags = O_PATH | O_NOFOLLOW | O_CLOEXEC;
  if (S_ISDIR(mode)) {
    if (mkdirat(directory, name.c_str(), 0700) != 0) return false;
  } else if (S_ISLNK(mode)) {
    char target[PATH_MAX] = {};
    if (readlinkat(file.handle.get(), "", target, sizeof target - 1) < 0) return false;
    if (symlinkat(target, directory, name.c_str()) != 0) return false;
  } else if (S_ISREG(mode)) {
    const ScopedFd copy(openat(directory, name.c_str(), O_CREAT | O_EXCL | O_RDWR | O_CLOEXEC, 0600));
    if (!copy.valid() || !CopyContent(file.handle.get(), copy.get())) return false;
    flags = O_RDONLY | O_CLOEXEC;
  } else if (mknodat(directory, name.c_str(), mode, 0) != 0) {
    return false;
  }
  // The changes before this one find the new file where they knew the old one.
  file.handle = ScopedFd(openat(directory, name.c_str(), flags));
  const struct stat& status = file.status;
  const bool owned = fchownat(directory, name.c_str(), status.st_uid, status.st_gid, AT_SYMLINK_NOFOLLOW) == 0;
  return S_ISLNK(mode) || (fchmodat(directory, name.c_str(), mode & 07777, 0) == 0 && owned);
}

// How many bytes of each change are on disk, as TakeBack takes it.
std::vector<uint64_t> PowerCut::ChooseData(const ChangedFile& file) {
  const std::deque<DataChange>& changes = file.changes;
  std::vector<uint64_t> kept(changes.size(), kAllBytes);
  std::vector<size_t> pending;
  for (size_t i = 0; i < changes.size(); ++i) {
    const bool is_pending = changes[i].fate == DataChange::Fate::kPending;
    if (changes[i].fate == DataChange::Fate::kLost || (is_pending && changes[i].number >= moment_)) kept[i] = 0;
    if (is_pending && log_.model() == DiskModel::kPosix) pending.push_back(i);
  }
  const auto lost = static_cast<size_t>(decide_("writes", file.number, pending.size()));
  if (lost == 0) return kept;
  // So many survive although older ones are lost.
  const auto newest = static_cast<size_t>(decide_("order", file.number, pending.size() - lost));
  const size_t first = pending.size() - lost - newest;
  for (size_t i = first; i < first + lost; ++i) kept[pending[i]] = 0;
  // What follows a size that was never set cannot be there.
  const auto unset = std::find_if(pending.begin(), pending.end(),
                                  [&](size_t i) { return kept[i] == 0 && changes[i].resizes; });
  if (unset != pending.end()) std::fill(kept.begin() + static_cast<ptrdiff_t>(*unset), kept.end(), 0);
  if (changes[pending[first]].resizes) return kept;
  // The oldest may have been under way.
  const DataChange& torn = changes[pending[first]];
  const uint64_t unit = torn.end() > torn.size_before ? kPageBytes : kSectorBytes;
  const uint64_t blocks = (torn.offset % unit + torn.size - 1) / unit;
  const auto written = static_cast<uint64_t>(decide_("torn", file.number, blocks));
  if (written > 0) kept[pending[first]] = written * unit - torn.offset % unit;
  return kept;
}

// So many of the files that lose something are named.
constexpr size_t kMostFiles = 8;

// `lost`: for each change the first byte that is lost of it.
void PowerCut::Tell(const ChangedFile& file, const std::vector<uint64_t>& lost) {
  size_t unsynced = 0, pending = 0, synced = 0;
  bool last = true;  // the lost ones are the newest
  for (size_t i = 0; i < lost.size(); ++i) {
    const bool is_lost = lost[i] != kAllBytes;
    if (file.changes[i].fate == DataChange::Fate::kOnDisk) {
      synced += is_lost ? 1 : 0;
    } else {
      ++pending;
      unsynced += is_lost ? 1 : 0;
    }
    last = last && (is_lost || unsynced == 0);
  }
  const char* const what = unsynced == pending ? (unsynced == 1 ? "lost-only-write" : "lost-all-writes")
                           : !last             ? "lost-some-writes"
                           : unsynced == 1     ? "lost-last-write"
                                               : "lost-last-writes";
  Json facts = Json::ObjectOf({{"what", what},
                               {"lost", unsynced},
                               {"pending", pending},
                               {"file", file.name},
                               {"from", *std::min_element(lost.begin(), lost.end())}});
  if (synced > 0) facts.Set("after_failed_sync", synced);
  loss_.lost.push_back(std::move(facts));
}

void PowerCut::LoseData(ChangedFile& file) {
  struct stat status;
  if (file.changes.empty() || fstat(file.handle.get(), &status) != 0 || status.st_nlink == 0) return;
  std::vector<uint64_t> lost;
  const auto is_lost = [](uint64_t from) { return from != kAllBytes; };
  if (log_.model() == DiskModel::kExt4) {
    const BlocksOnDisk blocks = ChooseBlocks(file, file.on_disk.valid() ? kAllBytes : journal_end_, decide_);
    lost = FindLost(file, blocks);
    if (std::none_of(lost.begin(), lost.end(), is_lost)) return;
    PutBlocks(Reopen(file.handle.get(), O_RDWR).get(), file.changes, blocks);
  } else {
    lost = ChooseData(file);  // so far how much of each is kept
    if (std::none_of(lost.begin(), lost.end(), is_lost)) return;
    gyre::TakeBack(Reopen(file.handle.get(), O_RDWR).get(), file.changes, lost);
    for (size_t i = 0; i < lost.size(); ++i) lost[i] += is_lost(lost[i]) ? file.changes[i].offset : 0;
  }
  if (!IsCache(file.name) && ++files_ <= kMostFiles) Tell(file, lost);
}

PowerLoss PowerCut::Run() {
  log_.Settle(now_);
  AddMappedChanges();
  switch (log_.model()) {
    case DiskModel::kExt4:
      KeepJournal();
      break;
    case DiskModel::kOrdered:
      KeepMoment();
      break;
    case DiskModel::kPosix:
      KeepDirectories();
      break;
  }
  const std::vector<FilePtr> files = log_.Files();
  TakeNamesBack();
  for (const FilePtr& file : files) LoseData(*file);
  if (files_ > kMostFiles) {
    loss_.lost.push_back(Json::ObjectOf({{"what", "lost-in-files"}, {"count", files_ - kMostFiles}}));
  }
  log_.Forget();
  return std::move(loss_);
}

}  // namespace

bool IsCache(std::string_view name) {
  return name == "__pycache__" || name.find(".pyc") != std::string_view::npos;
}

PowerLoss CutPower(ChangeLog& log, int64_t now, DecideLoss decide) { return PowerCut(log, now, decide).Run(); }

}  // namespace gyre
