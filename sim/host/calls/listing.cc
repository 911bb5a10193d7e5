// Directory listings, with the node's own inode numbers and in an order that does not depend on the machine's file
// system. getdents(2).
#include <dirent.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "sim/base/concat.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/calls/write_guard.h"
#include "sim/host/files/paths.h"
#include "sim/host/files/private_files.h"
#include "sim/host/files/steady_files.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/virtual_pids.h"

namespace gyre {
namespace {

using Entry = DirectoryEntry;

absl::string_view NameOf(const Entry& entry) { return absl::string_view(entry.rest.data() + 3); }
bool ByName(const Entry& a, const Entry& b) { return NameOf(a) < NameOf(b); }

std::vector<Entry> EntriesOf(const std::string& bytes) {
  constexpr size_t kFixed = offsetof(dirent64, d_reclen);
  std::vector<Entry> entries;
  for (size_t at = 0; at + kFixed + 3 <= bytes.size();) {
    Entry entry;
    uint16_t length;
    std::memcpy(&entry.inode, bytes.data() + at, 8);
    std::memcpy(&entry.offset, bytes.data() + at + 8, 8);
    std::memcpy(&length, bytes.data() + at + kFixed, 2);
    if (length <= kFixed + 3 || at + length > bytes.size()) break;
    entry.rest = bytes.substr(at + kFixed, length - kFixed);
    entries.push_back(std::move(entry));
    at += length;
  }
  return entries;
}

void AppendEntry(const Entry& entry, int64_t offset, std::string* bytes) {
  bytes->append(reinterpret_cast<const char*>(&entry.inode), 8);
  bytes->append(reinterpret_cast<const char*>(&offset), 8);
  *bytes += entry.rest;
}

// False if there is no room for the name.
bool Rename(Entry* entry, const std::string& name) {
  const size_t room = entry->rest.size() - 3;
  if (name.size() >= room) return false;
  std::memset(entry->rest.data() + 3, 0, room);
  std::memcpy(entry->rest.data() + 3, name.data(), name.size());
  return true;
}

// Filters part of a listing of /proc, or of a process's threads, when there is no pid namespace. Keeps only the node's
// own processes, renamed to their virtual ids and sorted by id.
std::string OwnIdsOnly(const NodeState& node, const std::vector<Entry>& entries) {
  std::vector<Entry> others;
  std::map<int, Entry> own;
  for (Entry entry : entries) {
    int real = 0;
    if (!absl::SimpleAtoi(NameOf(entry), &real)) {
      others.push_back(std::move(entry));
    } else if (const int made = VirtualPid(node, real); made != 0 && Rename(&entry, absl::StrCat(made))) {
      own.emplace(made, std::move(entry));
    }
  }
  for (auto& [made, entry] : own) others.push_back(std::move(entry));
  // An empty result would mean the end of the listing.
  if (others.empty() && Rename(&others.emplace_back(entries.front()), ".")) others.back().inode = 1;
  std::string sealed;
  for (const Entry& entry : others) AppendEntry(entry, entry.offset, &sealed);
  return sealed;
}

// Whether the directory's names are ids of processes or threads.
bool ListsIds(const Process& process, int fd) {
  char target[64] = {};
  const std::string link = absl::StrCat("/proc/", process.pid, "/fd/", fd);
  if (readlink(link.c_str(), target, sizeof target - 1) <= 0) return false;
  return absl::string_view(target) == "/proc" || absl::EndsWith(target, "/task");
}

// The name of an entry of a directory that is somewhere in /proc.
std::string NameOfEntry(const std::string& directory, const std::string& entry) {
  if (entry == "." || (entry == ".." && directory == "/proc")) return directory;
  return entry == ".." ? directory.substr(0, directory.rfind('/')) : absl::StrCat(directory, "/", entry);
}

// Seals one call's entries, for a directory that ListSorted does not handle. Offsets keep their positions.
void SealListing(Call& call) {
  NodeState& node = call.node;
  const int fd = static_cast<int>(call.args[0]);
  const ScopedFd directory = SeeDescriptor(*call.thread.process, fd);
  struct stat status;
  struct statfs system;
  if (call.result() <= 0 || fstat(directory.get(), &status) != 0 || fstatfs(directory.get(), &system) != 0) return;
  const bool ids = system.f_type == PROC_SUPER_MAGIC && !node.pid_namespace && ListsIds(*call.thread.process, fd);
  const bool has_placeholders = node.guard != nullptr && node.guard->root().Has(PathOfDescriptor(directory.get()));
  if (!ids && !node.private_files && !has_placeholders) return;
  std::string bytes(static_cast<size_t>(call.result()), '\0');
  if (!ReadMemory(call.pid(), call.args[1], bytes.data(), bytes.size())) return;
  std::vector<Entry> entries = EntriesOf(bytes);
  if (ids && !entries.empty()) {
    const std::string own = OwnIdsOnly(node, entries);
    if (WriteMemory(call.pid(), call.args[1], own.data(), own.size())) call.SetResult(static_cast<int64_t>(own.size()));
    return;
  }
  const std::string in_proc = system.f_type == PROC_SUPER_MAGIC ? PathOfDescriptor(directory.get()) : "";
  std::vector<int64_t> offsets;
  offsets.reserve(entries.size());
  for (const Entry& entry : entries) offsets.push_back(entry.offset);
  if (in_proc.empty()) std::sort(entries.begin(), entries.end(), ByName);
  std::string sealed;
  for (size_t i = 0; i < entries.size(); ++i) {
    Entry& entry = entries[i];
    if (IsPrivate(node, status)) entry.inode = FileOf(node, status.st_dev, entry.inode).number;
    // A program then asks lstat for the type, which does not show a placeholder as a link.
    char& type = entry.rest[offsetof(dirent64, d_type) - offsetof(dirent64, d_reclen)];
    if (has_placeholders && type == DT_LNK) type = DT_UNKNOWN;
    if (!in_proc.empty()) entry.inode = NumberInProc(NameOfEntry(in_proc, std::string(NameOf(entry))));
    AppendEntry(entry, offsets[i], &sealed);
  }
  if (sealed.size() == bytes.size()) WriteMemory(call.pid(), call.args[1], sealed.data(), sealed.size());
}

// A directory is sorted as a whole, since the kernel and the file system decide which entries each call would return.
// Its file position is then a cursor: a flag, the listing's id, and the index of the next entry.
// Cursors fit into 31 bits, which every file system accepts as a position.
constexpr int kIndexBits = 22;
constexpr uint32_t kListingIds = 128;
constexpr int64_t kFirstCursor = int64_t{1} << 30;

int64_t Cursor(uint32_t id, size_t index) {
  return kFirstCursor + (int64_t{id} << kIndexBits) + static_cast<int64_t>(index);
}
bool IsCursor(int64_t position) { return position >= kFirstCursor && position < Cursor(kListingIds, 0); }

// Leaves the file descriptor at the directory's end. Returns nullopt on an error, and if cursors cannot count the
// entries.
std::optional<std::vector<Entry>> ReadSorted(NodeState& node, int directory, const struct stat& status) {
  if (lseek(directory, 0, SEEK_SET) != 0) return std::nullopt;
  std::string bytes;
  char piece[32768];
  int64_t got;
  while ((got = syscall(SYS_getdents64, directory, piece, sizeof piece)) > 0) {
    bytes.append(piece, static_cast<size_t>(got));
  }
  std::vector<Entry> entries = EntriesOf(bytes);
  if (got < 0 || entries.size() >> kIndexBits != 0) {
    lseek(directory, 0, SEEK_SET);
    return std::nullopt;
  }
  RestoreListing(node, directory, status, &entries);
  // The kernel does not clear the padding after a name.
  for (Entry& entry : entries) Rename(&entry, std::string(NameOf(entry)));
  std::sort(entries.begin(), entries.end(), ByName);
  return entries;
}

// The fast path looks for the end of a listing with a call that has no room for an entry (arch/handler_code.cc). On
// ext4 that moves the position from 0 to the first entry's hash. Returns 0 for that position, and any other as it is.
int64_t PositionOf(int directory) {
  const auto probe = [&] { return syscall(SYS_getdents64, directory, nullptr, 0); };
  const int64_t position = lseek(directory, 0, SEEK_CUR);
  if (position <= 0 || IsCursor(position) || probe() == 0) return position;
  lseek(directory, 0, SEEK_SET);
  probe();
  return lseek(directory, 0, SEEK_CUR) == position ? 0 : lseek(directory, position, SEEK_SET);
}

// The kernel is at the directory's end, where it may still find entries that were made during the listing.
void EndListing(Call& call) {
  if (call.result() > 0) call.SetResult(0);
}

// Return would put the size into the call digest, and then any new file in the project would change that digest.
Outcome AnswerAtExit(Call& call, int64_t result) {
  call.ReplaceArgument(0, UINT64_MAX);  // the kernel's call fails, and leaves the position as it is
  return PassThen(call, [result](Call& made) { made.SetResult(result); });
}

// Answers from the sorted listing. Returns nullopt if the directory cannot be read that way.
std::optional<Outcome> ListSorted(Call& call, const struct stat& status) {
  NodeState& node = call.node;
  const ScopedFd directory = BorrowDescriptor(call.thread, static_cast<int>(call.args[0]));
  const int64_t position = PositionOf(directory.get());
  if (position < 0) return std::nullopt;
  if (position != 0 && !IsCursor(position)) return PassThen(call, EndListing);
  const auto id = position == 0 ? node.next_listing : static_cast<uint32_t>((position - kFirstCursor) >> kIndexBits);
  size_t next = static_cast<size_t>(position) & ((size_t{1} << kIndexBits) - 1);
  const std::tuple<uint32_t, uint64_t, uint64_t> key(id, status.st_dev, status.st_ino);
  if (position == 0 || !node.listings.contains(key)) {
    std::optional<std::vector<Entry>> entries = ReadSorted(node, directory.get(), status);
    if (!entries.has_value()) return std::nullopt;
    const auto is_dots = [](const Entry& entry) { return NameOf(entry) == "." || NameOf(entry) == ".."; };
    const auto known = node.files.find({status.st_dev, status.st_ino});
    // An ascending order of the node's own files would hide the bug of a program that forgets to sort them.
    if (node.IsDisk(status.st_dev)) {
      std::reverse(std::stable_partition(entries->begin(), entries->end(), is_dots), entries->end());
    }
    // ext4 lists by a hash of the name, which each file system salts differently.
    if (const int64_t salt = known == node.files.end() ? 0 : known->second.listing_salt.value_or(0); salt != 0) {
      std::ranges::stable_sort(*entries, {}, [&](const Entry& entry) {
        return is_dots(entry) ? 0 : Draw(static_cast<uint64_t>(salt), ToStd(NameOf(entry)), 0).Next();
      });
    }
    node.listings[key] = {*std::move(entries), lseek(directory.get(), 0, SEEK_CUR)};
  }
  const Listing& listing = node.listings[key];
  std::string bytes;
  for (; next < listing.entries.size(); ++next) {
    Entry entry = listing.entries[next];
    if (bytes.size() + offsetof(dirent64, d_reclen) + entry.rest.size() > static_cast<uint32_t>(call.args[2])) break;
    if (IsPrivate(node, status)) entry.inode = FileOf(node, status.st_dev, entry.inode).number;
    AppendEntry(entry, Cursor(id, next + 1), &bytes);
  }
  const bool is_done = next >= listing.entries.size();
  lseek(directory.get(), is_done ? listing.end : Cursor(id, next), SEEK_SET);
  if (is_done) node.listings.erase(key);
  if (!is_done && position == 0) node.next_listing = (id + 1) % kListingIds;
  if (bytes.empty()) return AnswerAtExit(call, is_done ? 0 : -EINVAL);
  const bool is_written = WriteMemory(call.pid(), call.args[1], bytes.data(), bytes.size());
  return AnswerAtExit(call, is_written ? std::ssize(bytes) : -EFAULT);
}

Outcome OnGetdents(Call& call) {
  NodeState& node = call.node;
  if (!node.private_files) return node.pid_namespace ? Pass() : PassThen(call, SealListing);
  const SeenFile directory(*call.thread.process, static_cast<int>(call.args[0]));
  struct stat status;
  if (fstat(directory.get(), &status) == 0 && S_ISDIR(status.st_mode) && !node.kernel_devices.contains(status.st_dev)) {
    if (const std::optional<Outcome> outcome = ListSorted(call, status)) return *outcome;
  }
  return PassThen(call, SealListing);
}

}  // namespace

absl::Span<const CallRow> ListingCalls() {
  static constexpr CallRow kRows[] = {
      TRAP(getdents64, OnGetdents, "reports the order and the numbers of files: the node's own"),
  };
  return kRows;
}

}  // namespace gyre
