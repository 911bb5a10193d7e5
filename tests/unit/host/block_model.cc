// The part of the oracle that is about ext4: which blocks have their place on disk, and what is in them.
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <iterator>
#include <set>

#include "tests/unit/host/file_model.h"

namespace gyre {
namespace {

constexpr uint64_t kNowhere = UINT64_MAX;  // behind every place in a file
constexpr uint64_t kBlock = 4096;

uint64_t EndOfBlock(uint64_t end) { return (end + kBlock - 1) / kBlock * kBlock; }

}  // namespace

FileModel::Place& FileModel::PlaceOnDisk(uint64_t file) {
  Place& place = places_[file];
  place.new_from = kNowhere;
  place.new_to = 0;
  for (const Change& change : changes_) {
    if (change.file != file || change.on_disk || !change.allocates()) continue;
    place.new_from = std::min(place.new_from, change.new_from);
    place.new_to = std::max(place.new_to, EndOfBlock(change.offset + change.bytes.size()));
  }
  return place;
}

// ext4 gives a block its place on disk when it is first written there.
void FileModel::FindPlace(uint64_t file, Change* change) {
  Place& place = PlaceOnDisk(file);
  const uint64_t size = files_[file].bytes.size(), end = change->offset + change->bytes.size();
  const uint64_t from = change->offset / kBlock * kBlock;
  uint64_t first = from;
  while (first < EndOfBlock(size) && place.written.count(first) != 0) first += kBlock;
  if (place.new_from < end && place.new_to > from) first = std::min(first, std::max(from, place.new_from));
  change->new_from = first;
  const bool in_last_block = end > size && size % kBlock != 0 && from < EndOfBlock(size);
  if (in_last_block && size / kBlock * kBlock < first) change->journal_size = std::min(end, EndOfBlock(size));
  for (uint64_t block = from; block < end; block += kBlock) place.written.insert(block);
  if (!change->punches) return;
  for (uint64_t block = EndOfBlock(change->offset); block + kBlock <= end; block += kBlock) place.written.erase(block);
}

bool FileModel::Allocates(uint64_t file, size_t end) const {
  return std::any_of(changes_.begin(), changes_.begin() + static_cast<ptrdiff_t>(end), [&](const Change& change) {
    return change.file == file && !change.on_disk && !change.failed && change.allocates();
  });
}

// The changes of the file up to there are on disk.
void FileModel::Flush(uint64_t file, size_t end) {
  for (size_t i = 0; i < end; ++i) {
    Change& change = changes_[i];
    if (change.file != file || change.kind == Kind::kName || change.failed) continue;
    change.on_disk = change.has_journal_size = true;
  }
}

// A file that was emptied and is no longer open is written, and the journal waits for that. Only `synced` is open.
void FileModel::CloseEmptied(uint64_t synced) {
  for (auto& [file, place] : places_) {
    if (!place.is_emptied || file == synced) continue;
    place.is_emptied = false;
    if (!Allocates(file, changes_.size())) continue;
    for (size_t i = 0; i < changes_.size(); ++i) {
      if (changes_[i].file != file || changes_[i].kind == Kind::kName) continue;
      place.flushed = i + 1;
      place.flushed_at = changes_[i].at;
    }
  }
}

void FileModel::LoseJournal(const Decide& decide) {
  std::set<size_t> pending;
  for (size_t i = 0; i < changes_.size(); ++i) {
    const Change& change = changes_[i];
    const bool awaits = IsInJournal(change) ? !change.on_disk : change.journal_size > 0 && !change.has_journal_size;
    if (awaits && (change.kind == Kind::kName || i >= places_[change.file].flushed)) pending.insert(i);
  }
  for (const auto& [file, place] : places_) {
    if (place.flushed > 0) pending.insert(place.flushed - 1);
  }
  const uint64_t lost = decide("names", 0, pending.size());
  if (lost > 0) journal_end_ = *std::next(pending.begin(), static_cast<ptrdiff_t>(pending.size() - lost));
  if (lost < pending.size()) Commit(*std::next(pending.begin(), static_cast<ptrdiff_t>(pending.size() - lost - 1)) + 1);
}

// A file of ext4: each change is made again, and the blocks that reach the disk are copied there.
class FileModel::BlockCopy {
 public:
  BlockCopy(std::string content, size_t journal_end)
      : live_(content), disk_(std::move(content)), size_(disk_.size()), journal_end_(journal_end) {}

  void Resize(const Change& change);
  // `is_there`: the kernel has written it. `is_first_lost`: it was about to.
  void Write(const Change& change, size_t number, bool is_there, bool is_first_lost, bool is_dead);
  // The power failed while the kernel wrote.
  void KeepPart(const Change& change, uint64_t file, const Decide& decide);
  // The journal has sizes that appends to the last block would give it.
  void Grow(const std::vector<const Change*>& lost, uint64_t file, const Decide& decide);
  void KeepSome(uint64_t file, const Decide& decide);
  std::string content() const { return disk_.substr(0, size_) + std::string(size_ - std::min(size_, disk_.size()), 0); }

 private:
  struct Dirty {
    std::string bytes;
    uint64_t from = kNowhere, to = 0;  // what has changed
  };

  std::string Live(uint64_t block) const {
    std::string bytes = live_.size() > block ? live_.substr(block, kBlock) : "";
    bytes.resize(kBlock);
    return bytes;
  }
  void Put(uint64_t block, const std::string& bytes) {
    disk_.resize(std::max(disk_.size(), block + bytes.size()));
    disk_.replace(block, bytes.size(), bytes);
  }

  std::string live_;  // as the program sees it
  std::string disk_;
  size_t size_;       // on disk
  const size_t journal_end_;
  std::set<uint64_t> dead_;
  std::set<uint64_t> written_;            // by the kernel of its own accord
  std::map<uint64_t, Dirty> dirty_;       // what the kernel has yet to write to blocks that have their place
  std::map<uint64_t, std::string> part_;  // the new blocks of the first lost write
};

void FileModel::BlockCopy::Resize(const Change& change) {
  live_.resize(change.size);
  disk_.resize(change.size);
  size_ = change.size;
  if (size_ >= change.size_before) return;
  part_.clear();
  const uint64_t last = size_ / kBlock * kBlock;
  dead_.erase(dead_.lower_bound(EndOfBlock(size_)), dead_.end());
  dirty_.erase(dirty_.lower_bound(EndOfBlock(size_)), dirty_.end());
  written_.erase(written_.lower_bound(EndOfBlock(size_)), written_.end());
  if (size_ == last || last >= change.new_from) return;
  Put(last, Live(last));
  written_.erase(last);
  dirty_.erase(last);
}

void FileModel::BlockCopy::Write(const Change& change, size_t number, bool is_there, bool is_first_lost, bool is_dead) {
  const uint64_t end = change.offset + change.bytes.size();
  live_.resize(std::max<size_t>(live_.size(), end));
  live_.replace(change.offset, change.bytes.size(), change.bytes);
  for (uint64_t block = change.offset / kBlock * kBlock; block < end; block += kBlock) {
    const bool is_new = block >= change.new_from;
    if (change.failed && is_new && is_dead) dead_.insert(block);
    if (is_new && !change.on_disk && number >= journal_end_) break;
    const uint64_t reached = std::min(end, block + kBlock);
    const bool counts = change.on_disk || reached > change.journal_size;
    if ((is_there || change.failed) && counts) size_ = std::max<size_t>(size_, reached);
    if (dead_.count(block) != 0) continue;
    if (is_there) {
      Put(block, Live(block));
      written_.erase(block);
      if (!change.on_disk) written_.insert(block);
      dirty_.erase(block);
    } else if (!change.failed && is_new && is_first_lost) {
      part_[block] = Live(block);
    } else if (!change.failed && !is_new) {
      Dirty& dirty = dirty_[block];
      dirty.bytes = Live(block);
      dirty.from = std::min(dirty.from, std::max(block, change.offset) - block);
      dirty.to = std::max(dirty.to, reached - block);
    }
  }
  if (change.has_journal_size) size_ = std::max<size_t>(size_, change.journal_size);
}

void FileModel::BlockCopy::Grow(const std::vector<const Change*>& lost, uint64_t file, const Decide& decide) {
  const uint64_t from = size_, to = EndOfBlock(size_);
  if (from == to || written_.count(to - kBlock) == 0) return;
  std::vector<uint64_t> sizes;
  for (const Change* change : lost) {
    const uint64_t end = change->offset + change->bytes.size(), before = change->size_before;
    const bool is_here = before >= from && before < to && change->offset < to && end > before;
    if (is_here && change->journal_size == 0) sizes.push_back(std::min(end, to));
  }
  const uint64_t missing = decide("size", file, sizes.size());
  if (missing < sizes.size()) size_ = sizes[sizes.size() - missing - 1];
}

void FileModel::BlockCopy::KeepPart(const Change& change, uint64_t file, const Decide& decide) {
  if (part_.empty()) return;
  const uint64_t bytes = change.offset + change.bytes.size() - part_.begin()->first;
  if (bytes <= 65536) return;
  const uint64_t written = decide("part", file, (bytes - 1) / kBlock);
  for (auto each = part_.begin(); each != std::next(part_.begin(), static_cast<ptrdiff_t>(written)); ++each) {
    Put(each->first, each->second);
    size_ = std::max<size_t>(size_, each->first + kBlock);
  }
}

void FileModel::BlockCopy::KeepSome(uint64_t file, const Decide& decide) {
  if (dirty_.empty()) return;
  const uint64_t written = decide("order", file, dirty_.size() - 1);
  std::vector<std::pair<uint64_t, Dirty>> order(dirty_.begin(), dirty_.end());
  if (written > 0 && decide("front", file, 1) == 0) std::reverse(order.begin(), order.end());
  for (size_t i = 0; i < written; ++i) Put(order[i].first, order[i].second.bytes);
  const auto& [block, last] = order[written];
  std::vector<uint64_t> borders = {0};  // of sectors, within what has changed
  for (uint64_t at = 512; at < kBlock; at += 512) {
    if (at > last.from && at < last.to) borders.push_back(at);
  }
  Put(block, last.bytes.substr(0, borders[decide("torn", file, borders.size() - 1)]));
}

std::string FileModel::BlocksOf(uint64_t file, const Decide& decide) {
  std::vector<size_t> own, pending;
  bool fails = false;
  for (size_t i = 0; i < changes_.size(); ++i) {
    const Change& change = changes_[i];
    if (change.file != file || change.kind == Kind::kName) continue;
    if (IsInJournal(change) && !change.on_disk) break;
    own.push_back(i);
    if (!change.on_disk && !change.failed) pending.push_back(i);
    fails = fails || (change.failed && change.allocates());
  }
  const uint64_t lost = decide("writes", file, pending.size());
  const size_t first_lost = lost == 0 ? SIZE_MAX : pending[pending.size() - lost];
  const bool is_dead = fails && decide("dead", file, 1) > 0;
  BlockCopy copy(before_[file].bytes, journal_end_);
  for (const size_t i : own) {
    const Change& change = changes_[i];
    const bool is_there = change.on_disk || (!change.failed && i < first_lost);
    if (change.kind == Kind::kSize) {
      copy.Resize(change);
    } else {
      copy.Write(change, i, is_there, i == first_lost, is_dead);
    }
  }
  std::vector<const Change*> growing;
  for (const size_t i : own) {
    if (changes_[i].kind == Kind::kSize && changes_[i].size < changes_[i].size_before) growing.clear();
    if (i >= first_lost && i < journal_end_ && changes_[i].kind == Kind::kData) growing.push_back(&changes_[i]);
  }
  copy.Grow(growing, file, decide);
  if (lost > 0) copy.KeepPart(changes_[first_lost], file, decide);
  copy.KeepSome(file, decide);
  return copy.content();
}

// After a failure, which blocks were ever written is seen by their holes.
void FileModel::SeeHoles(uint64_t directory, const std::string& path) {
  for (const auto& [name, number] : files_.at(directory).names) {
    const std::string own = path + "/" + name;
    if (files_.at(number).is_directory) SeeHoles(number, own);
    const int fd = open(own.c_str(), O_RDONLY | O_NOFOLLOW);
    if (fd < 0 || files_.at(number).is_directory) {
      if (fd >= 0) close(fd);
      continue;
    }
    for (uint64_t block = 0; block < files_.at(number).bytes.size(); block += kBlock) {
      const off_t data = lseek(fd, static_cast<off_t>(block), SEEK_DATA);
      if (data >= 0 && static_cast<uint64_t>(data) < block + kBlock) places_[number].written.insert(block);
    }
    close(fd);
  }
}

}  // namespace gyre
