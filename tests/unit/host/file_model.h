// What a power failure may leave, worked out the slow way: every change since the last one is kept, with whether it is
// on disk, and what survives is made again, in order. The oracle of sim/host/disk. Values, any thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/host/tracee/host_config.h"
#include "tests/programs/guests/file_ops.h"

namespace gyre {

class FileModel {
 public:
  explicit FileModel(DiskModel model) : model_(model) { before_[0].is_directory = files_[0].is_directory = true; }

  // The operation is made, `now` ns after the beginning.
  void Do(const FileOp& op, int64_t now);
  // How much is lost, of `most`. The file or directory is a number of ours, as NumberOf gives it; 0: all.
  using Decide = std::function<uint64_t(const std::string& what, uint64_t file, uint64_t most)>;
  // Of a file that is mapped nobody knows when its pages are written: its content is taken from below `directory`, if
  // it may be so.
  void CutPower(int64_t now, const Decide& decide, const std::string& directory);

  // As ListFiles of file_ops.h.
  std::string List() const;
  uint64_t NumberOf(const std::string& path) const;
  bool Exists(const std::string& path) const { return FindName(path) != nullptr; }
  uint64_t SizeOf(const std::string& path) const { return files_.at(NumberOf(path)).bytes.size(); }
  bool IsDirectory(const std::string& path) const { return files_.at(NumberOf(path)).is_directory; }

 private:
  struct File {
    bool is_directory = false;
    std::string link;                       // of a symbolic link
    std::string bytes;
    std::map<std::string, uint64_t> names;  // of a directory
  };
  using Files = std::map<uint64_t, File>;
  enum class Kind : uint8_t { kName, kSize, kData };
  struct Change {
    Kind kind = Kind::kData;
    int64_t at = 0;
    bool on_disk = false;
    uint64_t file = 0;             // that has a new name, size or content
    std::string bytes;             // written
    uint64_t offset = 0;
    uint64_t size = 0;             // that is set
    uint64_t size_before = 0;
    uint64_t kept = UINT64_MAX;    // bytes that survive
    // Of names: what is there afterwards. 0 for nothing, as no name leads to the root.
    struct Name {
      uint64_t directory;
      std::string name;
      uint64_t before;
      uint64_t after;
    };
    std::vector<Name> names;
    bool makes = false;
    // Of ext4:
    bool punches = false;          // a hole, which is in the journal
    bool failed = false;           // its sync has failed
    uint64_t new_from = UINT64_MAX;  // blocks that had no place on disk
    uint64_t journal_size = 0;     // that the journal has without the data
    bool has_journal_size = false;
    bool allocates() const { return kind == Kind::kData && !punches && new_from < offset + bytes.size(); }
    bool in_journal() const { return kind == Kind::kSize || punches; }
  };
  // What ext4 tells of a file apart from its content.
  struct Place {
    std::set<uint64_t> written;       // blocks that were ever written
    uint64_t new_from = UINT64_MAX;   // those from here to new_to wait for their place
    uint64_t new_to = 0;
    bool is_emptied = false;
    size_t flushed = 0;               // so many changes are on disk with the next journal
    int64_t flushed_at = 0;
  };

  const uint64_t* FindName(const std::string& path) const;
  std::pair<uint64_t, std::string> PlaceOf(const std::string& path) const;
  void Apply(const Change& change, Files* files) const;
  void Add(Change change, int64_t now);
  void Name(const std::string& path, uint64_t after, bool makes, int64_t now);
  void Write(uint64_t file, uint64_t offset, std::string bytes, int64_t now, bool punches = false);
  void Resize(uint64_t file, uint64_t size, int64_t now);
  void Map(uint64_t file, int64_t now);
  void WriteBack(uint64_t file, int64_t now);
  void Sync(uint64_t file, uint64_t from, uint64_t to, bool only_data, int64_t now);
  void SyncAll();
  void Commit(size_t end);
  void Settle(int64_t now);
  bool IsInJournal(const Change& change) const;
  void AdoptMapped(uint64_t directory, const std::string& path, Files* left) const;
  bool Concerns(const Change& change, uint64_t file) const;
  void LoseNames(const Decide& decide);
  void LoseData(uint64_t file, const Decide& decide);
  // Of ext4 (block_model.cc):
  class BlockCopy;
  Place& PlaceOnDisk(uint64_t file);
  void FindPlace(uint64_t file, Change* change);
  bool Allocates(uint64_t file, size_t end) const;
  void Flush(uint64_t file, size_t end);
  void CloseEmptied(uint64_t synced = 0);
  void LoseJournal(const Decide& decide);
  std::string BlocksOf(uint64_t file, const Decide& decide);
  void SeeHoles(uint64_t directory, const std::string& path);

  const DiskModel model_;
  Files files_;                  // as the program sees them
  Files before_;                 // as they were at the last failure
  std::vector<Change> changes_;  // since then
  std::map<uint64_t, std::string> mapped_;  // what is on disk of mapped files
  size_t committed_ = 0;         // changes at the last commit of the whole journal
  uint64_t numbers_ = 0;
  std::map<uint64_t, Place> places_;
  size_t journal_end_ = SIZE_MAX;  // the first change that the journal has lost
};

}  // namespace gyre
