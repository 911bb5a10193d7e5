#include "sim/host/disk/change_log.h"

#include <fcntl.h>
#include <sys/mman.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "sim/base/time.h"
#include "sim/host/files/paths.h"

namespace gyre {
namespace {

// What the kernel writes by itself is on disk after so long. ext4 commits its journal every 5 s, and data that are 30 s
// old are written at the next such turn; ZFS writes everything every 5 s.
struct Ages {
  int64_t names;
  int64_t data;
};
constexpr Ages AgesOf(DiskModel model) {
  constexpr int64_t kCommit = 5 * kSecond, kWriteBack = 35 * kSecond;
  switch (model) {
    case DiskModel::kExt4:
      return {kCommit, kWriteBack};
    case DiskModel::kOrdered:
      return {kCommit, kCommit};
    case DiskModel::kPosix:
      return {kWriteBack, kWriteBack};
  }
  return {};
}

std::string LastPart(const std::string& path) { return path.substr(path.rfind('/') + 1); }

void AddNewBlocks(ChangedFile& file, const DataChange& change) {
  if (!change.allocates()) return;
  file.new_from = std::min(file.new_from, change.new_from);
  file.new_to = std::max(file.new_to, BlockEnd(change.end()));
}

// Some changes are on disk now. Those at the front of the list can no longer be lost.
void Trim(ChangedFile& file) {
  while (!file.changes.empty() && file.changes.front().fate == DataChange::Fate::kOnDisk) file.changes.pop_front();
  file.new_from = kAllBytes;
  file.new_to = 0;
  for (const DataChange& change : file.changes) {
    if (change.fate != DataChange::Fate::kOnDisk) AddNewBlocks(file, change);
  }
}

// Whether any change before that number waits for its place on disk.
bool Allocates(const ChangedFile& file, uint64_t number) {
  return std::any_of(file.changes.begin(), file.changes.end(), [&](const DataChange& change) {
    return change.number < number && change.fate == DataChange::Fate::kPending && change.allocates();
  });
}

// What was changed up to that number is on disk, with the sizes that it gave the file.
void FlushTo(ChangedFile& file, uint64_t number) {
  for (DataChange& change : file.changes) {
    if (change.number > number) break;
    if (change.fate != DataChange::Fate::kPending) continue;
    change.fate = DataChange::Fate::kOnDisk;
    change.has_journal_size = change.journal_size > 0;
  }
  Trim(file);
}

// Copies to the image of a mapped file what has changed in the range.
void UpdateImage(const ChangedFile& file, uint64_t from, uint64_t to) {
  const int live = file.handle.get(), image = file.on_disk.get();
  ForEachDifference(live, image, from, to, [&](uint64_t page) {
    PutExtents(image, page, kPageBytes, ReadExtents(live, page, kPageBytes));
  });
  if (to >= SizeOf(live)) SetSize(image, SizeOf(live));
}

}  // namespace

bool TakeBack(int file, const std::deque<DataChange>& changes, const std::vector<uint64_t>& kept) {
  struct Again {
    size_t change;
    std::vector<Extent> after;
    uint64_t size_after;  // of the file
  };
  const auto first = static_cast<size_t>(
      std::find_if(kept.begin(), kept.end(), [](uint64_t bytes) { return bytes != kAllBytes; }) - kept.begin());
  std::vector<Again> again;
  bool done = true;
  for (size_t i = changes.size(); i-- > first;) {
    const DataChange& change = changes[i];
    if (kept[i] > 0) {
      std::vector<Extent> after;
      if (!change.resizes) after = ReadExtents(file, change.offset, std::min(kept[i], change.size));
      again.push_back({i, std::move(after), SizeOf(file)});
    }
    done = SetSize(file, change.size_before) && PutExtents(file, change.offset, change.size, change.before) && done;
  }
  for (auto each = again.rbegin(); each != again.rend(); ++each) {
    const DataChange& change = changes[each->change];
    if (change.resizes) {
      done = SetSize(file, each->size_after) && done;
      continue;
    }
    const uint64_t end = std::min(change.offset + std::min(kept[each->change], change.size), each->size_after);
    if (end <= change.offset) continue;
    done = SetSize(file, std::max(SizeOf(file), end)) &&
           PutExtents(file, change.offset, end - change.offset, each->after) && done;
  }
  return done;
}

FilePtr ChangeLog::Find(const struct stat& status, std::string name) {
  FilePtr& file = files_[status.st_ino];
  if (file == nullptr) {
    file = std::make_shared<ChangedFile>();
    file->number = ++files_met_;
    file->status = status;
  }
  if (!name.empty()) file->name = std::move(name);
  return file;
}

// Passes on the handle that was just opened.
ScopedFd ChangeLog::Keep(ScopedFd handle) {
  is_full_ = is_full_ || (!handle.valid() && (errno == EMFILE || errno == ENFILE));
  return handle;
}

// The file of a descriptor, with a handle of its own.
FilePtr ChangeLog::FindOpen(int file, const struct stat& status) {
  FilePtr found = Find(status, "");
  if (!found->handle.valid()) {
    found->handle = Keep(Reopen(file, S_ISREG(status.st_mode) ? O_RDONLY : O_PATH));
    found->name = LastPart(PathOfDescriptor(file));
  }
  return found;
}

// The file of a name, with a handle; nullptr if there is none.
FilePtr ChangeLog::FindNamed(int directory, const std::string& name) {
  struct stat status;
  if (fstatat(directory, name.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0) return nullptr;
  FilePtr file = Find(status, name);
  if (!file->handle.valid()) {
    const int flags = (S_ISREG(status.st_mode) ? O_RDONLY : O_PATH) | O_NOFOLLOW | O_CLOEXEC;
    file->handle = Keep(ScopedFd(openat(directory, name.c_str(), flags)));
  }
  file->status = status;
  return file;
}

// Notes a change that is about to be made, with what it replaces.
DataChange* ChangeLog::AddChange(ChangedFile& file, const struct stat& status, uint64_t offset, uint64_t size,
                                 int64_t now) {
  DataChange change;
  change.number = NextNumber();
  change.at = now;
  change.offset = offset;
  change.size = size;
  change.size_before = static_cast<uint64_t>(status.st_size);
  if (offset < change.size_before) change.before = ReadExtents(file.handle.get(), offset, size);
  file.changes.push_back(std::move(change));
  return &file.changes.back();
}

// Finds out which blocks of a write have their place on disk.
void ChangeLog::FindPlace(ChangedFile& file, DataChange* change) {
  const uint64_t from = BlockOf(change->offset), end = change->end(), old_end = BlockEnd(change->size_before);
  change->new_from = from < old_end ? std::max(from, BlockEnd(NextHole(file.handle.get(), from))) : from;
  if (file.new_from < end && file.new_to > from) {
    change->new_from = std::min(change->new_from, std::max(from, file.new_from));
  }
  AddNewBlocks(file, *change);
  const bool in_last_block = end > change->size_before && from < old_end && change->size_before < old_end;
  if (in_last_block && BlockOf(change->size_before) < change->new_from) change->journal_size = std::min(end, old_end);
}

void ChangeLog::Write(int file, const struct stat& status, uint64_t offset, uint64_t size, int64_t now) {
  if (size == 0) return;
  ForgetIdleFiles(now);
  const FilePtr changed = FindOpen(file, status);
  changed->transaction = transaction_;
  if (changed->on_disk.valid()) return;  // a comparison will find it
  WriteBack(*changed, now);
  DataChange* change = AddChange(*changed, status, offset, size, now);
  if (model_ != DiskModel::kExt4) return;
  FindPlace(*changed, change);
  if (change->journal_size > 0) resized_.push_back(changed);
}

void ChangeLog::Punch(int file, const struct stat& status, uint64_t offset, uint64_t size, int64_t now) {
  const auto end = std::min(offset + size, static_cast<uint64_t>(status.st_size));
  if (offset >= end) return;
  Write(file, status, offset, end - offset, now);
  const FilePtr& punched = files_[status.st_ino];
  if (model_ != DiskModel::kExt4 || punched->on_disk.valid()) return;
  punched->changes.back().in_journal = true;
  Trim(*punched);
  punched->data_transaction = transaction_;
  resized_.push_back(punched);
}

void ChangeLog::Resize(int file, uint64_t size, int64_t now) {
  struct stat status;
  if (fstat(file, &status) != 0) return;
  const auto size_before = static_cast<uint64_t>(status.st_size);
  const bool empties = size == 0 && model_ == DiskModel::kExt4;
  if (size == size_before && !empties) return;
  const FilePtr changed = FindOpen(file, status);
  if (empties && !changed->is_emptied) {
    changed->is_emptied = true;
    emptied_.push_back(changed);
  }
  if (size == size_before) return;
  changed->transaction = changed->data_transaction = transaction_;
  if (changed->on_disk.valid()) {
    SetSize(changed->on_disk.get(), size);
    return;
  }
  const uint64_t from = std::min(size, size_before);
  DataChange* change = AddChange(*changed, status, from, size_before - from, now);
  change->resizes = true;
  if (model_ != DiskModel::kExt4) return;
  change->in_journal = true;
  if (changed->new_from <= size && size < changed->new_to) change->new_from = BlockOf(size);
  resized_.push_back(changed);
}

std::vector<FilePtr> ChangeLog::EmptiedFiles() {
  std::erase_if(emptied_, [](const FilePtr& file) { return !file->is_emptied; });
  return emptied_;
}

void ChangeLog::Close(const FilePtr& file) {
  file->is_emptied = false;
  if (!Allocates(*file, kAllBytes)) return;
  file->flushed_to = file->changes.back().number;
  file->flushed_at = file->changes.back().at;  // who writes a file anew closes it at once
  resized_.push_back(file);
}

bool ChangeLog::MayReturn(const struct stat& status) const {
  return std::any_of(names_.begin(), names_.end(), [&](const NameChange& change) {
    return change.replaced != nullptr && change.replaced->status.st_ino == status.st_ino;
  });
}

void ChangeLog::Map(int file, int64_t now) {
  struct stat status;
  if (fstat(file, &status) != 0) return;
  const FilePtr mapped = FindOpen(file, status);
  if (mapped->on_disk.valid()) return;
  Settle(now);
  ScopedFd image(memfd_create("disk", MFD_CLOEXEC));
  CopyContent(mapped->handle.get(), image.get());
  std::vector<uint64_t> kept;
  for (const DataChange& change : mapped->changes)
    kept.push_back(change.fate == DataChange::Fate::kOnDisk ? kAllBytes : 0);
  TakeBack(image.get(), mapped->changes, kept);
  // A size that shrinks is taken for durable from here on, as in Resize.
  const uint64_t size = SizeOf(mapped->handle.get());
  if (SizeOf(image.get()) > size) SetSize(image.get(), size);
  mapped->changes.clear();
  mapped->is_emptied = false;
  mapped->flushed_to = 0;
  mapped->on_disk = std::move(image);
}

std::optional<NameChange> ChangeLog::Make(int directory, const std::string& name) {
  struct stat parent, status;
  if (fstat(directory, &parent) != 0 || fstatat(directory, name.c_str(), &status, AT_SYMLINK_NOFOLLOW) == 0) {
    return std::nullopt;
  }
  NameChange change;
  change.kind = NameChange::Kind::kMade;
  change.to_directory = FindOpen(directory, parent);
  change.to = name;
  return change;
}

std::optional<NameChange> ChangeLog::Remove(int directory, const std::string& name) {
  struct stat parent;
  NameChange change;
  change.kind = NameChange::Kind::kRemoved;
  if (fstat(directory, &parent) != 0 || (change.replaced = FindNamed(directory, name)) == nullptr) return std::nullopt;
  change.to_directory = FindOpen(directory, parent);
  change.to = name;
  return change;
}

std::optional<NameChange> ChangeLog::Rename(int from_directory, const std::string& from, int to_directory,
                                            const std::string& to, bool exchanges) {
  struct stat from_parent, to_parent, moved;
  if (fstat(from_directory, &from_parent) != 0 || fstat(to_directory, &to_parent) != 0 ||
      fstatat(from_directory, from.c_str(), &moved, AT_SYMLINK_NOFOLLOW) != 0) {
    return std::nullopt;
  }
  NameChange change;
  change.kind = exchanges ? NameChange::Kind::kExchanged : NameChange::Kind::kRenamed;
  change.replaced = FindNamed(to_directory, to);
  if (change.replaced == nullptr && exchanges) return std::nullopt;
  // Two names of one file: rename(2) does nothing.
  if (change.replaced != nullptr && change.replaced->status.st_ino == moved.st_ino) return std::nullopt;
  change.file = Find(moved, to);
  change.from_directory = FindOpen(from_directory, from_parent);
  change.from = from;
  change.to_directory = FindOpen(to_directory, to_parent);
  change.to = to;
  return change;
}

void ChangeLog::Add(NameChange change, int64_t now) {
  change.number = NextNumber();
  change.at = now;
  struct stat status;
  const int directory = change.to_directory->handle.get();
  if (change.kind == NameChange::Kind::kMade) {
    if (fstatat(directory, change.to.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0) return;
    change.file = Find(status, change.to);
    change.file->data_transaction = transaction_;
  }
  for (const FilePtr& each : {change.to_directory, change.from_directory, change.file, change.replaced}) {
    if (each != nullptr) each->transaction = transaction_;
  }
  names_.push_back(std::move(change));
  ForgetIdleFiles(now);
}

void ChangeLog::Commit(uint64_t number) {
  for (NameChange& change : names_) {
    if (change.number > number) break;
    change.on_disk = true;
    if (model_ != DiskModel::kExt4 || change.kind != NameChange::Kind::kRenamed || change.replaced == nullptr) continue;
    // ext4 writes a file whose blocks have no place yet before it lets it take another one's name (auto_da_alloc).
    if (Allocates(*change.file, change.number)) FlushTo(*change.file, change.number);
  }
  CommitSizes(number);
  if (number >= changes_) ++transaction_;
  ForgetNames();
}

// The part of Commit that concerns sizes and holes.
void ChangeLog::CommitSizes(uint64_t number) {
  for (const FilePtr& file : resized_) {
    if (file->flushed_to > 0 && file->flushed_to <= number) {
      FlushTo(*file, file->flushed_to);
      file->flushed_to = 0;
    }
    for (DataChange& data : file->changes) {
      if (data.number > number) break;
      if (data.in_journal && data.fate == DataChange::Fate::kPending) data.fate = DataChange::Fate::kOnDisk;
      data.has_journal_size = data.journal_size > 0;
    }
    Trim(*file);
  }
  std::erase_if(resized_, [](const FilePtr& file) {
    return file->flushed_to == 0 && std::none_of(file->changes.begin(), file->changes.end(),
                                                   [](const DataChange& data) { return data.awaits_journal(); });
  });
}

void ChangeLog::SyncDirectory(const FilePtr& directory) {
  for (NameChange& change : names_) change.on_disk = change.on_disk || change.to_directory == directory;
  ForgetNames();
}

// Forgets the oldest changes of names, as far as they are on disk, and the files that went with them: nothing may hold
// their space any more.
void ChangeLog::ForgetNames() {
  while (!names_.empty() && names_.front().on_disk) {
    const FilePtr replaced = std::move(names_.front().replaced);
    names_.pop_front();
    constexpr long kOurs = 2;  // this reference, and that of files_
    struct stat status;
    if (replaced == nullptr || replaced.use_count() > kOurs) continue;
    if (fstat(replaced->handle.get(), &status) == 0 && status.st_nlink == 0) files_.erase(replaced->status.st_ino);
  }
}

void ChangeLog::Sync(const struct stat& status, uint64_t from, uint64_t to, bool only_data, int64_t now) {
  if (model_ == DiskModel::kOrdered) return SyncAll();
  const auto found = files_.find(status.st_ino);
  if (found == files_.end()) return;
  const FilePtr synced = found->second;
  WriteBack(*synced, now);
  only_data = only_data && !S_ISDIR(status.st_mode);
  bool in_journal = (only_data ? synced->data_transaction : synced->transaction) == transaction_;
  const auto size_now = static_cast<uint64_t>(status.st_size);
  uint64_t size = size_now;
  for (auto change = synced->changes.rbegin(); change != synced->changes.rend(); ++change) {
    const bool grows = size > change->size_before;
    size = change->size_before;
    if (change->fate != DataChange::Fate::kPending || change->offset < from || change->offset + change->size > to)
      continue;
    in_journal = in_journal || grows || change->allocates();
    if (!change->in_journal) change->fate = DataChange::Fate::kOnDisk;
  }
  if (synced->on_disk.valid()) {
    in_journal = in_journal || SizeOf(synced->on_disk.get()) != size_now;
    UpdateImage(*synced, from, to);
  }
  if (model_ == DiskModel::kPosix) {
    if (S_ISDIR(status.st_mode)) SyncDirectory(synced);
  } else if (in_journal) {
    Commit(changes_);
  }
  Trim(*synced);
}

void ChangeLog::SyncMapped(uint64_t inode, uint64_t from, uint64_t to, int64_t now) {
  const auto found = files_.find(inode);
  if (found == files_.end()) return;
  const FilePtr mapped = found->second;
  struct stat status;
  if (!mapped->on_disk.valid() || fstat(mapped->handle.get(), &status) != 0) return;
  Sync(status, from, to, true, now);
}

void ChangeLog::SyncAll() {
  for (const auto& [inode, file] : files_) {
    if (file->on_disk.valid()) UpdateImage(*file, 0, kAllBytes);
    for (DataChange& change : file->changes) {
      if (change.fate == DataChange::Fate::kPending) change.fate = DataChange::Fate::kOnDisk;
    }
    Trim(*file);
  }
  Commit(changes_);
}

void ChangeLog::FailSync(int file, uint64_t from, uint64_t to) {
  struct stat status;
  if (fstat(file, &status) != 0) return;
  const auto found = files_.find(status.st_ino);
  if (found == files_.end()) return;
  for (DataChange& change : found->second->changes) {
    const bool concerns = !change.in_journal && change.offset >= from && change.end() <= to;
    if (concerns && change.fate == DataChange::Fate::kPending) change.fate = DataChange::Fate::kLost;
  }
}

void ChangeLog::Settle(int64_t now) {
  const Ages ages = AgesOf(model_);
  uint64_t number = 0;
  for (const NameChange& change : names_) {
    if (change.at + ages.names <= now) number = change.number;
  }
  for (const auto& [inode, file] : files_) {
    if (file->flushed_to > 0 && file->flushed_at + ages.names <= now) number = std::max(number, file->flushed_to);
    for (const DataChange& change : file->changes) {
      if (change.awaits_journal() && change.at + ages.names <= now) number = std::max(number, change.number);
    }
  }
  if (number > 0) Commit(number);
  for (const auto& [inode, file] : files_) WriteBack(*file, now);
}

// Data that are old enough are on disk without a sync.
void ChangeLog::WriteBack(ChangedFile& file, int64_t now) {
  bool writes = false;
  for (DataChange& change : file.changes) {
    if (change.at + AgesOf(model_).data > now) break;
    if (change.fate != DataChange::Fate::kPending || change.in_journal) continue;
    change.fate = DataChange::Fate::kOnDisk;
    writes = true;
  }
  if (writes) Trim(file);
}

void ChangeLog::ForgetIdleFiles(int64_t now) {
  if (files_.size() < most_files_) return;
  constexpr size_t kFewest = 256;
  Settle(now);
  std::erase_if(files_, [](const auto& entry) {
    const ChangedFile& file = *entry.second;
    return entry.second.use_count() == 1 && file.changes.empty() && !file.on_disk.valid();
  });
  most_files_ = std::max(kFewest, 2 * files_.size());
}

void ChangeLog::Forget() {
  files_.clear();
  names_.clear();
  resized_.clear();
  emptied_.clear();
}

// By number. A deleted file may be missing from files_.
std::map<uint32_t, FilePtr> ChangeLog::ReferencedFiles() const {
  std::map<uint32_t, FilePtr> referenced;
  const auto add = [&](const std::vector<FilePtr>& files) {
    for (const FilePtr& file : files) {
      if (file != nullptr) referenced[file->number] = file;
    }
  };
  add(Files());
  add(resized_);
  add(emptied_);
  for (const NameChange& name : names_) add({name.to_directory, name.from_directory, name.file, name.replaced});
  return referenced;
}

void ChangeLog::AddHeldFiles(std::vector<ScopedFd*>* held) {
  for (const auto& [number, file] : ReferencedFiles()) held->insert(held->end(), {&file->handle, &file->on_disk});
}

void ChangeLog::Rebind(const Renumbering& numbers) {
  for (const auto& [number, file] : ReferencedFiles()) {
    const FileId unused(0, UINT64_MAX - number);
    std::tie(file->status.st_dev, file->status.st_ino) = numbers.File(FileIdOf(file->status)).value_or(unused);
  }
  for (const auto& [inode, file] : std::exchange(files_, {})) files_[file->status.st_ino] = file;
}

std::vector<FilePtr> ChangeLog::Files() const {
  std::vector<FilePtr> files;
  for (const auto& [inode, file] : files_) files.push_back(file);
  std::sort(files.begin(), files.end(), [](const FilePtr& a, const FilePtr& b) { return a->number < b->number; });
  return files;
}

}  // namespace gyre
