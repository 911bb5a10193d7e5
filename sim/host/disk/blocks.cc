#include "sim/host/disk/blocks.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <string>
#include <utility>

#include "sim/host/disk/file_content.h"

namespace gyre {
namespace {

// An append of up to so much is one request to the disk, and comes with the file's new size or not at all.
constexpr uint64_t kWholeAppend = 64 << 10;

class Choice {
 public:
  Choice(const ChangedFile& file, uint64_t journal_end, DecideLoss decide)
      : file_(file), changes_(file.changes), journal_end_(journal_end), decide_(decide) {
    end_ = static_cast<size_t>(std::find_if(changes_.begin(), changes_.end(), IsUnset) - changes_.begin());
  }

  BlocksOnDisk Run();

 private:
  // A size that the journal has lost: nothing that follows it can be there.
  static bool IsUnset(const DataChange& change) {
    return change.in_journal && change.fate == DataChange::Fate::kPending;
  }

  void LoseNewest();
  void Follow(size_t i);
  void FollowSize(const DataChange& change, uint64_t size);
  void KeepBlock(uint64_t block, size_t seen) {
    blocks_.seen[block] = seen;
    dirty_.erase(block);
  }
  void GrowLastBlock();
  void KeepPart();
  void KeepSome();

  const ChangedFile& file_;
  const std::deque<DataChange>& changes_;
  const uint64_t journal_end_;
  const DecideLoss decide_;
  size_t end_;             // of the changes that may be there
  size_t first_lost_ = 0;  // of the writes that the kernel had not begun to write
  size_t cut_at_ = 0;      // the last change on disk that made the file shorter
  // Blocks that a failed sync should have given their place. Since Linux 6.15 they read as zeros afterwards, whatever
  // is written to them as long as they are in the page cache.
  bool has_dead_blocks_ = false;
  std::set<uint64_t> dead_;
  // Blocks that have their place and that the kernel has yet to write.
  struct Dirty {
    size_t seen = 0;           // as in BlocksOnDisk
    uint64_t from = kAllBytes;  // what has changed of it
    uint64_t to = 0;
  };
  std::map<uint64_t, Dirty> dirty_;
  BlocksOnDisk blocks_;
};

// The kernel last wrote the file before some moment: what was written since then is lost.
void Choice::LoseNewest() {
  std::vector<size_t> pending;
  bool gives_no_place = false;
  for (size_t i = 0; i < end_; ++i) {
    if (changes_[i].fate == DataChange::Fate::kPending) pending.push_back(i);
    gives_no_place = gives_no_place || (changes_[i].fate == DataChange::Fate::kLost && changes_[i].allocates());
  }
  const auto lost = static_cast<size_t>(decide_("writes", file_.number, pending.size()));
  first_lost_ = lost == 0 ? end_ : pending[pending.size() - lost];
  has_dead_blocks_ = gives_no_place && decide_("dead", file_.number, 1) > 0;
}

// A size that was set is on disk. The kernel writes the block in which the file ends now with it.
void Choice::FollowSize(const DataChange& change, uint64_t size) {
  blocks_.size = size;
  if (size >= change.size_before) return;
  blocks_.seen.erase(blocks_.seen.lower_bound(BlockEnd(size)), blocks_.seen.end());
  dead_.erase(dead_.lower_bound(BlockEnd(size)), dead_.end());
  dirty_.erase(dirty_.lower_bound(BlockEnd(size)), dirty_.end());
}

void Choice::Follow(size_t i) {
  const DataChange& change = changes_[i];
  if (change.resizes && change.in_journal) {
    const uint64_t size = i + 1 < changes_.size() ? changes_[i + 1].size_before : SizeOf(file_.handle.get());
    FollowSize(change, size);
    if (size < change.size_before) cut_at_ = i;
    const uint64_t block = BlockOf(size);
    if (size < change.size_before && size > block && block < change.new_from) KeepBlock(block, i + 1);
    return;
  }
  const bool is_there =
      change.fate == DataChange::Fate::kOnDisk || (change.fate == DataChange::Fate::kPending && i < first_lost_);
  const bool has_place = change.fate == DataChange::Fate::kOnDisk || change.number < journal_end_;
  uint64_t reached = 0;
  for (uint64_t block = BlockOf(change.offset); block < change.end(); block += kPageBytes) {
    const bool is_new = block >= change.new_from;
    if (change.fate == DataChange::Fate::kLost && is_new && has_dead_blocks_) dead_.insert(block);
    if (is_new && !has_place) break;
    // The size is set before the disk says how the write went.
    if (is_there || change.fate == DataChange::Fate::kLost) reached = std::min(change.end(), block + kPageBytes);
    if (dead_.count(block) != 0) continue;
    if (is_there) KeepBlock(block, i + 1);
    if (is_there || is_new || change.fate != DataChange::Fate::kPending) continue;
    Dirty& dirty = dirty_[block];
    dirty.seen = i + 1;
    dirty.from = std::min(dirty.from, std::max(block, change.offset));
    dirty.to = std::max(dirty.to, std::min(block + kPageBytes, change.end()));
  }
  if (change.has_journal_size) blocks_.size = std::max(blocks_.size, change.journal_size);
  // The size within its last block is the journal's, wherever the data are.
  if (change.fate == DataChange::Fate::kOnDisk || reached > change.journal_size)
    blocks_.size = std::max(blocks_.size, reached);
}

// The last block that the kernel wrote was new. From then on it had its place, and the journal the size of what was
// appended there.
void Choice::GrowLastBlock() {
  const uint64_t block = BlockOf(blocks_.size);
  const auto last = blocks_.seen.find(block);
  if (first_lost_ >= end_ || blocks_.size == block || last == blocks_.seen.end()) return;
  if (changes_[last->second - 1].fate != DataChange::Fate::kPending) return;  // it is in journal_size
  std::vector<uint64_t> sizes;
  for (size_t i = std::max(first_lost_, cut_at_); i < end_; ++i) {
    const DataChange& change = changes_[i];
    const bool grows = change.size_before >= blocks_.size && change.size_before < BlockEnd(blocks_.size) &&
                       change.offset < BlockEnd(blocks_.size) && change.end() > change.size_before;
    if (grows && change.journal_size == 0 && change.number < journal_end_) sizes.push_back(change.end());
  }
  const auto lost = static_cast<size_t>(decide_("size", file_.number, sizes.size()));
  if (lost < sizes.size()) blocks_.size = std::min(sizes[sizes.size() - lost - 1], BlockEnd(blocks_.size));
}

// The first blocks of a long append that the kernel was about to write may be there, unless the file was cut since.
void Choice::KeepPart() {
  if (first_lost_ >= end_) return;
  const DataChange& change = changes_[first_lost_];
  const uint64_t from = std::max(BlockOf(change.offset), std::min(change.new_from, change.end()));
  if (change.end() - from <= kWholeAppend || change.number >= journal_end_ || cut_at_ > first_lost_) return;
  const auto written = static_cast<uint64_t>(decide_("part", file_.number, (change.end() - from - 1) / kPageBytes));
  for (uint64_t block = from; block < from + written * kPageBytes; block += kPageBytes) {
    if (dead_.count(block) == 0) blocks_.seen[block] = first_lost_ + 1;
    blocks_.size = std::max(blocks_.size, block + kPageBytes);
  }
}

// The power failed while the kernel was writing blocks that have their place, in no order that a program could rely on:
// some are there, beginning at either end of the file, and one may be torn.
void Choice::KeepSome() {
  if (dirty_.empty()) return;
  std::vector<std::pair<uint64_t, Dirty>> order(dirty_.begin(), dirty_.end());
  const auto written = static_cast<size_t>(decide_("order", file_.number, order.size() - 1));
  if (written > 0 && decide_("front", file_.number, 1) == 0) std::reverse(order.begin(), order.end());
  for (size_t i = 0; i < written; ++i) {
    const auto& [block, dirty] = order[i];
    blocks_.seen[block] = dirty.seen;
    if (file_.on_disk.valid()) blocks_.size = std::max(blocks_.size, dirty.to);  // when it grew is not known
  }
  const auto& [block, dirty] = order[written];
  const uint64_t first = dirty.from / kSectorBytes, borders = (dirty.to - 1) / kSectorBytes - first;
  const auto sectors = static_cast<uint64_t>(decide_("torn", file_.number, borders));
  if (sectors == 0) return;
  blocks_.torn = block;
  blocks_.torn_seen = dirty.seen;
  blocks_.torn_bytes = (first + sectors) * kSectorBytes - block;
}

BlocksOnDisk Choice::Run() {
  blocks_.size = changes_.front().size_before;
  LoseNewest();
  for (size_t i = 0; i < end_; ++i) Follow(i);
  GrowLastBlock();
  KeepPart();
  KeepSome();
  return std::move(blocks_);
}

}  // namespace

BlocksOnDisk ChooseBlocks(const ChangedFile& file, uint64_t journal_end, DecideLoss decide) {
  return Choice(file, journal_end, decide).Run();
}

std::vector<uint64_t> FindLost(const ChangedFile& file, const BlocksOnDisk& blocks) {
  const std::deque<DataChange>& changes = file.changes;
  std::vector<uint64_t> lost(changes.size(), kAllBytes);
  uint64_t least = SizeOf(file.handle.get());  // that the file has had since the change: what lay behind is gone anyway
  for (size_t i = changes.size(); i-- > 0;) {
    const DataChange& change = changes[i];
    if (change.in_journal) {
      if (change.fate == DataChange::Fate::kPending) lost[i] = change.offset;
    } else {
      const uint64_t end = std::min(change.end(), least);
      for (uint64_t block = BlockOf(change.offset); block < end && lost[i] == kAllBytes; block += kPageBytes) {
        const auto seen = blocks.seen.find(block);
        if (seen != blocks.seen.end() && seen->second > i) continue;
        const uint64_t written = block == blocks.torn && blocks.torn_seen > i ? blocks.torn_bytes : 0;
        const uint64_t from = std::max(block + written, change.offset);
        if (from < std::min(end, block + kPageBytes)) lost[i] = from;
      }
      if (end > blocks.size) lost[i] = std::min(lost[i], std::max(blocks.size, change.offset));
    }
    least = std::min(least, change.size_before);
  }
  return lost;
}

bool PutBlocks(int handle, const std::deque<DataChange>& changes, const BlocksOnDisk& blocks) {
  std::multimap<size_t, Extent> content;  // by the number of changes that it has seen
  std::string torn;
  std::multimap<size_t, uint64_t> wanted;
  for (const auto& [block, seen] : blocks.seen) wanted.emplace(seen, block);
  std::vector<uint64_t> sizes(changes.size() + 1);  // after so many changes
  bool done = true;
  for (size_t i = changes.size();; --i) {
    sizes[i] = SizeOf(handle);
    const auto read = [&](uint64_t block) {
      const std::vector<Extent> extents = ReadExtents(handle, block, kPageBytes);
      std::string bytes = extents.empty() ? "" : extents.front().bytes;
      bytes.resize(kPageBytes);  // zeros behind the end of the file
      return bytes;
    };
    const auto [from, to] = wanted.equal_range(i);
    for (auto each = from; each != to; ++each) content.emplace(i, Extent{each->second, read(each->second)});
    if (blocks.torn != kAllBytes && blocks.torn_seen == i) torn = read(blocks.torn).substr(0, blocks.torn_bytes);
    if (i == 0) break;
    const DataChange& change = changes[i - 1];
    done = SetSize(handle, change.size_before) && PutExtents(handle, change.offset, change.size, change.before) && done;
  }
  const auto put = [&](const Extent& extent) {
    done = SetSize(handle, std::max(SizeOf(handle), extent.offset + extent.bytes.size())) &&
           PutExtents(handle, extent.offset, extent.bytes.size(), {extent}) && done;
  };
  for (size_t i = 1; i <= changes.size(); ++i) {
    const DataChange& change = changes[i - 1];
    // Bytes that a smaller size cut off are gone, also when the file has grown again.
    if (change.in_journal && change.resizes && change.fate == DataChange::Fate::kOnDisk) {
      done = SetSize(handle, sizes[i]) && done;
    }
    const auto [from, to] = content.equal_range(i);
    for (auto each = from; each != to; ++each) put(each->second);
  }
  if (!torn.empty()) put({blocks.torn, torn});
  return SetSize(handle, blocks.size) && done;
}

}  // namespace gyre
