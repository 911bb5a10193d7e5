// ChangeLog: what a node has changed on its volume and not yet made durable, so that a power failure can take it back.
// docs/internals/disk-and-files.md has the models. One thread.
//
// An undo log: before the kernel makes a change, what the change will replace is kept; a sync forgets what it makes
// durable. So the live volume is the only copy, a sync costs the length of the log and not of the file, and inode
// numbers stay. Only files that are mapped shared, and so written without calls, need a copy of what is on disk.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/host/disk/file_content.h"
#include "sim/host/tracee/host_config.h"
#include "sim/host/tracee/renumbering.h"

namespace gyre {

// A change of a file's content or size, as far as it takes to go back.
struct DataChange {
  enum class Fate : uint8_t {
    kPending,  // a power failure may take it
    kOnDisk,
    kLost,     // a sync has failed to write it, and no later one tries again by itself
  };

  uint64_t number = 0;         // among all changes of the volume
  int64_t at = 0;              // when, in L
  bool resizes = false;        // it sets the size alone
  uint64_t offset = 0;         // the range that it replaces,
  uint64_t size = 0;
  std::vector<Extent> before;  // and what was there
  uint64_t size_before = 0;    // of the file
  Fate fate = Fate::kPending;

  // Under ext4 alone:
  bool in_journal = false;        // on disk with the journal: a size that is set, a hole that is punched
  uint64_t new_from = kAllBytes;  // its blocks from here on had no place on disk: holes, or behind the end of the file
  // The size up to which it makes the file grow within a block that has its place. The journal has it within 5 s,
  // wherever the data are; 0: none.
  uint64_t journal_size = 0;
  bool has_journal_size = false;  // that size is on disk

  uint64_t end() const { return offset + size; }
  bool allocates() const { return !resizes && !in_journal && new_from < end(); }
  // Whether the journal has yet to be written for it.
  bool awaits_journal() const {
    return in_journal ? fate == Fate::kPending : journal_size > 0 && !has_journal_size;
  }
};

// A file, directory or link of the volume that a change concerns.
struct ChangedFile {
  uint32_t number = 0;              // in the order in which the log met them
  std::string name;                 // the last that is known, for people
  struct stat status {};            // when the log met it; its inode, mode and owner
  ScopedFd handle;                  // keeps it, whatever becomes of its names; not valid until that is needed
  std::deque<DataChange> changes;   // the oldest first
  ScopedFd on_disk;                 // of a file that was mapped: a copy of what is on disk
  uint64_t transaction = 0;         // of the journal: the last in which anything about it changed,
  uint64_t data_transaction = 0;    // and what it takes to read its data
  uint64_t new_from = kAllBytes;    // blocks from here to new_to wait for a place on disk, as in DataChange
  uint64_t new_to = 0;
  // ext4 writes a file that was emptied when it is closed, and its journal waits for that.
  bool is_emptied = false;          // and may still be open
  uint64_t flushed_to = 0;          // the last change before it was closed, until the journal is written; 0: none
  int64_t flushed_at = 0;           // when that was made, in L
};
using FilePtr = std::shared_ptr<ChangedFile>;

struct NameChange {
  enum class Kind : uint8_t { kMade, kRemoved, kRenamed, kExchanged };

  Kind kind = Kind::kMade;
  uint64_t number = 0;              // as of DataChange
  int64_t at = 0;
  FilePtr to_directory;
  std::string to;
  FilePtr from_directory;           // of kRenamed and kExchanged
  std::string from;
  FilePtr file;                     // what has the name `to` after the change; not of kRemoved
  FilePtr replaced;                 // what had it before, if anything
  bool on_disk = false;
};

class ChangeLog {
 public:
  explicit ChangeLog(DiskModel model) : model_(model) {}

  // Each is called before the kernel makes the change. Files are descriptors of ours, `status` is the file's, times are
  // in L.
  void Write(int file, const struct stat& status, uint64_t offset, uint64_t size, int64_t now);
  // A hole is made of the range; the size stays.
  void Punch(int file, const struct stat& status, uint64_t offset, uint64_t size, int64_t now);
  void Resize(int file, uint64_t size, int64_t now);
  // The file is mapped shared, and may be written without calls from now on.
  void Map(int file, int64_t now);
  // A change of names, to be handed to Add once the kernel has made it. Nothing if it will fail or change nothing.
  std::optional<NameChange> Make(int directory, const std::string& name);
  std::optional<NameChange> Remove(int directory, const std::string& name);
  std::optional<NameChange> Rename(int from_directory, const std::string& from, int to_directory,
                                   const std::string& to, bool exchanges);
  void Add(NameChange change, int64_t now);

  // The range of the file becomes durable, and by the model's rules what hangs on it. `only_data`: as by fdatasync(2).
  void Sync(const struct stat& status, uint64_t from, uint64_t to, bool only_data, int64_t now);
  // The same of a file that is mapped shared, by its inode number.
  void SyncMapped(uint64_t inode, uint64_t from, uint64_t to, int64_t now);
  void SyncAll();
  // A sync of the range has failed: what it should have written counts as written, and later syncs do not try again.
  void FailSync(int file, uint64_t from = 0, uint64_t to = kAllBytes);
  // Files that were emptied and changed since, and may still be open: who knows that one is not says so by Close.
  std::vector<FilePtr> EmptiedFiles();
  void Close(const FilePtr& file);
  // Whether a power failure may bring a name of the file back, as its removal is not on disk.
  bool MayReturn(const struct stat& status) const;
  // What the journal holds up to that change becomes durable: names, and sizes that were set.
  void Commit(uint64_t number);
  // The same of what the kernel has written by itself until then.
  void Settle(int64_t now);
  void Forget();
  // As in Wait.
  void AddHeldFiles(std::vector<ScopedFd*>* held);
  void Rebind(const Renumbering& numbers);

  DiskModel model() const { return model_; }
  // A changed file could not be opened, as this process may open no more: its changes are not in the log.
  bool is_full() const { return is_full_; }
  std::deque<NameChange>& names() { return names_; }
  // In the order of their numbers.
  std::vector<FilePtr> Files() const;
  uint64_t NextNumber() { return ++changes_; }

 private:
  std::map<uint32_t, FilePtr> ReferencedFiles() const;
  FilePtr Find(const struct stat& status, std::string name);
  FilePtr FindOpen(int file, const struct stat& status);
  FilePtr FindNamed(int directory, const std::string& name);
  ScopedFd Keep(ScopedFd handle);
  DataChange* AddChange(ChangedFile& file, const struct stat& status, uint64_t offset, uint64_t size, int64_t now);
  void FindPlace(ChangedFile& file, DataChange* change);
  void CommitSizes(uint64_t number);
  void WriteBack(ChangedFile& file, int64_t now);
  void ForgetNames();
  void SyncDirectory(const FilePtr& directory);
  void ForgetIdleFiles(int64_t now);

  const DiskModel model_;
  bool is_full_ = false;
  uint64_t changes_ = 0;
  uint32_t files_met_ = 0;
  uint64_t transaction_ = 1;               // the running one
  std::map<uint64_t, FilePtr> files_;      // by inode
  size_t most_files_ = 256;                // when there are so many, idle ones are forgotten
  std::deque<NameChange> names_;           // the oldest first
  std::vector<FilePtr> resized_;           // files with changes that the journal has yet to hold
  std::vector<FilePtr> emptied_;
};

// Takes back what is lost of the changes, the newest first, and makes the others again. `kept`: for each change how
// many of its bytes are on disk, from its offset on; UINT64_MAX: all. `file` is open for reading and writing.
bool TakeBack(int file, const std::deque<DataChange>& changes, const std::vector<uint64_t>& kept);

}  // namespace gyre
