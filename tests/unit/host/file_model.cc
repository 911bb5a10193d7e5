#include "tests/unit/host/file_model.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <iterator>
#include <set>

namespace gyre {
namespace {

constexpr int64_t kSecondNs = 1'000'000'000;
constexpr uint64_t kAll = UINT64_MAX;

}  // namespace

std::pair<uint64_t, std::string> FileModel::PlaceOf(const std::string& path) const {
  uint64_t directory = 0;
  size_t at = 0;
  for (size_t slash; (slash = path.find('/', at)) != std::string::npos; at = slash + 1) {
    directory = files_.at(directory).names.at(path.substr(at, slash - at));
  }
  return {directory, path.substr(at)};
}

const uint64_t* FileModel::FindName(const std::string& path) const {
  uint64_t directory = 0;
  size_t at = 0;
  for (;;) {
    const size_t slash = path.find('/', at);
    const auto& names = files_.at(directory).names;
    const auto found = names.find(path.substr(at, slash - at));
    if (found == names.end()) return nullptr;
    if (slash == std::string::npos) return &found->second;
    directory = found->second;
    at = slash + 1;
  }
}

uint64_t FileModel::NumberOf(const std::string& path) const { return path == "." ? 0 : *FindName(path); }

void FileModel::Apply(const Change& change, Files* files) const {
  File& file = (*files)[change.file];
  if (change.kind == Kind::kSize) {
    file.bytes.resize(change.size);
  } else if (change.kind == Kind::kData) {
    const uint64_t size = std::min<uint64_t>(change.kept, change.bytes.size());
    file.bytes.resize(std::max<uint64_t>(file.bytes.size(), change.offset + size));
    file.bytes.replace(change.offset, size, change.bytes.substr(0, size));
  }
  for (const Change::Name& name : change.names) {
    auto& names = (*files)[name.directory].names;
    if (name.after == 0) {
      names.erase(name.name);
    } else {
      names[name.name] = name.after;
    }
  }
}

void FileModel::Add(Change change, int64_t now) {
  change.at = now;
  change.size_before = files_[change.file].bytes.size();
  Apply(change, &files_);
  changes_.push_back(std::move(change));
}

void FileModel::Name(const std::string& path, uint64_t after, bool makes, int64_t now) {
  const auto [directory, name] = PlaceOf(path);
  const uint64_t* before = FindName(path);
  Change change;
  change.kind = Kind::kName;
  change.file = after;
  change.names = {{directory, name, before == nullptr ? 0 : *before, after}};
  change.makes = makes;
  Add(std::move(change), now);
}

void FileModel::Write(uint64_t file, uint64_t offset, std::string bytes, int64_t now, bool punches) {
  Change change;
  if (mapped_.count(file) != 0) {
    std::string& live = files_[file].bytes;
    live.resize(std::max<uint64_t>(live.size(), offset + bytes.size()));
    live.replace(offset, bytes.size(), bytes);
    bytes.clear();
    change.on_disk = true;
  }
  change.file = file;
  change.offset = offset;
  change.bytes = std::move(bytes);
  change.punches = punches;
  if (!change.on_disk) {
    WriteBack(file, now);
    FindPlace(file, &change);
  }
  Add(std::move(change), now);
}

void FileModel::Resize(uint64_t file, uint64_t size, int64_t now) {
  const uint64_t size_before = files_[file].bytes.size();
  Place& place = PlaceOnDisk(file);
  if (size == 0 && model_ == DiskModel::kExt4) place.is_emptied = true;
  if (size == size_before) return;
  Change change;
  change.offset = std::min(size, size_before);
  if (place.new_from <= size && size < place.new_to) change.new_from = size / 4096 * 4096;
  place.written.erase(place.written.lower_bound((size + 4095) / 4096 * 4096), place.written.end());
  if (const auto image = mapped_.find(file); image != mapped_.end()) {
    image->second.resize(size);
    change.on_disk = change.has_journal_size = true;
  }
  change.kind = Kind::kSize;
  change.file = file;
  change.size = size;
  Add(std::move(change), now);
}

bool FileModel::Concerns(const Change& change, uint64_t file) const {
  if (change.file == file && (change.kind != Kind::kName || change.names[0].after != 0)) return true;
  return std::any_of(change.names.begin(), change.names.end(), [&](const Change::Name& name) {
    return name.directory == file || (name.before != 0 && name.before == file);
  });
}

void FileModel::Commit(size_t end) {
  const bool is_ext4 = model_ == DiskModel::kExt4;
  for (size_t i = 0; i < end; ++i) {
    Change& change = changes_[i];
    change.has_journal_size = true;
    const bool in_journal = change.kind != Kind::kData || (is_ext4 && change.punches);
    if (!in_journal || change.on_disk) continue;
    change.on_disk = true;
    const bool replaces = change.kind == Kind::kName && change.names.size() == 2 && change.names[1].after == 0 &&
                          change.names[0].before != 0;
    if (replaces && is_ext4 && Allocates(change.file, i)) Flush(change.file, i);
  }
  for (auto& [file, place] : places_) {
    if (place.flushed == 0 || place.flushed > end) continue;
    Flush(file, place.flushed);
    place.flushed = 0;
  }
  const auto is_empty = [](const Change& change) { return change.kind == Kind::kData && change.bytes.empty(); };
  const auto rest = changes_.begin() + static_cast<ptrdiff_t>(end);
  if (std::all_of(rest, changes_.end(), is_empty)) committed_ = changes_.size();
}

void FileModel::SyncAll() {
  for (Change& change : changes_) {
    change.on_disk = change.on_disk || !change.failed;
    change.has_journal_size = true;
  }
  for (auto& [file, place] : places_) place.flushed = 0;
  for (auto& [file, image] : mapped_) image = files_[file].bytes;
  committed_ = changes_.size();
}

bool FileModel::IsInJournal(const Change& change) const {
  return change.kind == Kind::kName || (change.in_journal() && model_ == DiskModel::kExt4);
}

void FileModel::WriteBack(uint64_t file, int64_t now) {
  const int64_t age = (model_ == DiskModel::kOrdered ? 5 : 35) * kSecondNs;
  for (Change& change : changes_) {
    const bool is_old = change.at + age <= now;
    if (change.file == file && !IsInJournal(change) && !change.failed && is_old) change.on_disk = true;
  }
}

// What was not on disk is found by comparison from now on.
void FileModel::Map(uint64_t file, int64_t now) {
  if (mapped_.count(file) != 0) return;
  Settle(now);
  Files on_disk = before_;
  for (Change& change : changes_) {
    if (change.file != file || change.kind == Kind::kName) continue;
    if (change.on_disk) Apply(change, &on_disk);
    change.on_disk = change.has_journal_size = true;
  }
  std::string& image = mapped_[file] = on_disk[file].bytes;
  image.resize(std::min(image.size(), files_[file].bytes.size()));
  places_[file].is_emptied = false;
  places_[file].flushed = 0;
}

void FileModel::Sync(uint64_t file, uint64_t from, uint64_t to, bool only_data, int64_t now) {
  if (model_ == DiskModel::kOrdered) return SyncAll();
  only_data = only_data && !files_[file].is_directory;
  WriteBack(file, now);
  bool in_journal = false;
  if (const auto image = mapped_.find(file); image != mapped_.end()) {
    in_journal = image->second.size() != files_[file].bytes.size();
    image->second = files_[file].bytes;
  }
  for (size_t i = 0; i < changes_.size(); ++i) {
    Change& change = changes_[i];
    const bool is_data = change.kind == Kind::kData;
    const uint64_t begin = is_data ? change.offset : std::min(change.size, change.size_before);
    const uint64_t end = is_data ? change.offset + change.bytes.size() : change.size_before;
    const uint64_t size = is_data ? end : change.size;
    const bool sets = change.file == file && change.kind != Kind::kName;
    const bool resizes = change.kind == Kind::kSize || change.makes;
    if (i >= committed_ && Concerns(change, file)) {
      in_journal = in_journal || !only_data || (change.file == file && resizes);
    }
    if (!sets || change.on_disk || change.failed || begin < from || end > to) continue;
    in_journal = in_journal || size > change.size_before || (model_ == DiskModel::kExt4 && change.allocates());
    if (!IsInJournal(change)) change.on_disk = true;
  }
  if (model_ == DiskModel::kExt4 && in_journal) Commit(changes_.size());
  for (Change& change : changes_) {
    const bool here = model_ == DiskModel::kPosix && change.kind == Kind::kName && files_[file].is_directory &&
                      change.names[0].directory == file;
    change.on_disk = change.on_disk || here;
  }
}

// What the kernel has written by itself.
void FileModel::Settle(int64_t now) {
  const int64_t names = (model_ == DiskModel::kPosix ? 35 : 5) * kSecondNs;
  size_t end = 0;
  for (size_t i = 0; i < changes_.size(); ++i) {
    const Change& change = changes_[i];
    const bool awaits = IsInJournal(change) ? !change.on_disk : change.journal_size > 0 && !change.has_journal_size;
    if (awaits && change.at + names <= now) end = i + 1;
  }
  for (const auto& [file, place] : places_) {
    if (place.flushed > 0 && place.flushed_at + names <= now) end = std::max(end, place.flushed);
  }
  if (end > 0) Commit(end);
  for (const auto& [number, file] : files_) WriteBack(number, now);
}

void FileModel::Do(const FileOp& op, int64_t now) {
  const std::string bytes(op.size, op.fill);
  const bool syncs = op.what.find("sync") != std::string::npos && op.what.find("dsync") == std::string::npos;
  if ((syncs && op.what != "msync") || op.what == "fdatasync") CloseEmptied(op.file.empty() ? 0 : NumberOf(op.file));
  if (op.what == "create" || op.what == "mkdir" || op.what == "symlink" || op.what == "unnamed") {
    const uint64_t made = ++numbers_;
    files_[made].is_directory = op.what == "mkdir";
    files_[made].link = op.what == "symlink" ? op.file : "";
    if (op.what == "unnamed") Write(made, 0, bytes, now);
    Name(op.what == "symlink" ? op.other : op.file, made, true, now);
  } else if (op.what == "remove" || op.what == "rmdir") {
    Name(op.file, 0, false, now);
  } else if (op.what == "link") {
    Name(op.other, NumberOf(op.file), true, now);
  } else if (op.what == "rename" || op.what == "exchange") {
    const uint64_t* replaced = FindName(op.other);
    const uint64_t moved = NumberOf(op.file);
    if (replaced != nullptr && *replaced == moved) return;
    const auto [from, from_name] = PlaceOf(op.file);
    const auto [to, to_name] = PlaceOf(op.other);
    const uint64_t before = replaced == nullptr ? 0 : *replaced;
    Change change;
    change.kind = Kind::kName;
    change.file = moved;
    change.names = {{to, to_name, before, moved}, {from, from_name, moved, op.what == "exchange" ? before : 0}};
    Add(std::move(change), now);
  } else if (op.what == "truncate" || op.what == "truncate-path" || op.what == "empty") {
    Resize(NumberOf(op.file), op.what == "empty" ? 0 : op.size, now);
  } else if (op.what == "allocate") {
    Resize(NumberOf(op.file), std::max(op.size, SizeOf(op.file)), now);
  } else if (op.what == "punch") {
    const uint64_t end = std::min(op.offset + op.size, SizeOf(op.file));
    Write(NumberOf(op.file), op.offset, std::string(end - op.offset, '\0'), now, true);
  } else if (op.what == "copy" || op.what == "sendfile") {
    Write(NumberOf(op.other), SizeOf(op.other), files_.at(NumberOf(op.file)).bytes, now);
  } else if (op.what == "fail") {
    for (Change& change : changes_) {
      const bool is_data = change.file == NumberOf(op.file) && change.kind != Kind::kName && !IsInJournal(change);
      change.failed = change.failed || (is_data && !change.on_disk);
    }
  } else if (op.what == "sync" || op.what == "syncfs") {
    SyncAll();
  } else if (op.what == "fsync" || op.what == "fdatasync") {
    Sync(NumberOf(op.file), 0, kAll, op.what == "fdatasync", now);
  } else if (op.what == "msync") {
    Sync(NumberOf(op.file), 0, kAll, true, now);
  } else if (op.what == "map") {
    Map(NumberOf(op.file), now);
    files_[NumberOf(op.file)].bytes.replace(op.offset, op.size, bytes);
  } else if (op.what != "sleep") {
    const bool at_end = op.what == "append" || op.what == "splice";
    const uint64_t file = NumberOf(op.file), offset = at_end ? SizeOf(op.file) : op.offset;
    Write(file, offset, bytes, now);
    if (op.what == "dsync" || op.what == "rwf-dsync") Sync(file, offset, offset + op.size, true, now);
  }
}

void FileModel::LoseNames(const Decide& decide) {
  std::vector<Change*> pending;
  const auto lose_last = [&](uint64_t lost) {
    for (size_t i = 0; i + lost < pending.size(); ++i) pending[i]->on_disk = true;
  };
  if (model_ == DiskModel::kPosix) {
    std::vector<uint64_t> directories;
    for (const Change& change : changes_) {
      if (change.kind != Kind::kName || change.on_disk) continue;
      const uint64_t directory = change.names[0].directory;
      if (std::count(directories.begin(), directories.end(), directory) == 0) directories.push_back(directory);
    }
    for (const uint64_t directory : directories) {
      pending.clear();
      for (Change& change : changes_) {
        const bool here = change.kind == Kind::kName && change.names[0].directory == directory;
        if (here && !change.on_disk) pending.push_back(&change);
      }
      lose_last(decide("names", directory, pending.size()));
    }
    std::set<uint64_t> lost;  // files and directories
    for (Change& change : changes_) {
      if (change.kind != Kind::kName) continue;
      std::set<uint64_t> concerned;
      for (const Change::Name& name : change.names) concerned.insert({name.directory, name.before, name.after});
      // No name leads to the root, and 0 stands for nothing there.
      const auto is_in_root = [](const Change::Name& name) { return name.directory == 0; };
      if (std::none_of(change.names.begin(), change.names.end(), is_in_root)) concerned.erase(0);
      const bool depends = std::any_of(concerned.begin(), concerned.end(), [&](uint64_t id) { return lost.count(id); });
      change.on_disk = change.on_disk && !depends;
      if (!change.on_disk) lost.insert(concerned.begin(), concerned.end());
    }
    return;
  }
  if (model_ == DiskModel::kExt4) return LoseJournal(decide);
  for (Change& change : changes_) {
    if (!change.on_disk && !change.failed) pending.push_back(&change);
  }
  lose_last(decide("all", 0, pending.size()));
}

void FileModel::LoseData(uint64_t file, const Decide& decide) {
  std::vector<Change*> own, pending;
  bool unset = false;
  for (Change& change : changes_) {
    if (change.file != file || change.kind == Kind::kName) continue;
    own.push_back(&change);
    unset = unset || (!change.on_disk && model_ == DiskModel::kOrdered);
    if (unset) change.kept = 0;
    if (!change.on_disk && !unset) pending.push_back(&change);
  }
  if (pending.empty()) return;
  const uint64_t lost = decide("writes", file, pending.size());
  uint64_t newest = 0;
  if (lost > 0) newest = decide("order", file, pending.size() - lost);
  const size_t first = pending.size() - lost - newest;
  for (size_t i = first; i < first + lost; ++i) pending[i]->kept = 0;
  for (size_t i = 0; i < own.size(); ++i) {
    if (own[i]->kind != Kind::kSize || own[i]->kept > 0) continue;
    for (size_t j = i; j < own.size(); ++j) own[j]->kept = 0;
  }
  if (lost == 0 || pending[first]->kind == Kind::kSize) return;
  Change& torn = *pending[first];
  const uint64_t end = torn.offset + torn.bytes.size();
  const bool grows = end > torn.size_before;
  const uint64_t unit = grows ? 4096 : 512;
  std::vector<uint64_t> borders;  // within the write
  for (uint64_t at = (torn.offset / unit + 1) * unit; at < end; at += unit) borders.push_back(at);
  const uint64_t written = decide("torn", file, borders.size());
  if (written > 0) torn.kept = borders[written - 1] - torn.offset;
}

// Each sector may be as the program left it, or as it was on disk; and so may the size.
void FileModel::AdoptMapped(uint64_t directory, const std::string& path, Files* left) const {
  for (const auto& [name, number] : left->at(directory).names) {
    File& file = (*left)[number];
    const std::string own = path + "/" + name;
    if (file.is_directory) AdoptMapped(number, own, left);
    const auto image = mapped_.find(number);
    if (image == mapped_.end()) continue;
    struct stat status {};
    stat(own.c_str(), &status);
    std::string found(static_cast<size_t>(status.st_size), '\0');
    const int fd = open(own.c_str(), O_RDONLY);
    MustWork(read(fd, found.data(), found.size()) == status.st_size, own);
    close(fd);
    const std::string& live = files_.at(number).bytes;
    const std::string& old = image->second;
    const auto [least, most] = std::minmax({live.size(), old.size()});
    bool allowed = found.size() >= least && found.size() <= most;
    for (size_t at = 0; at < found.size(); at += 512) {
      const auto sector = [&](std::string bytes) {
        bytes.resize(found.size());
        return bytes.substr(at, 512);
      };
      allowed = allowed && (sector(found) == sector(live) || sector(found) == sector(old));
    }
    file.bytes = allowed ? found : "neither as it was nor as it is";
  }
}

void FileModel::CutPower(int64_t now, const Decide& decide, const std::string& directory) {
  CloseEmptied();
  Settle(now);
  LoseNames(decide);
  Files left = before_;
  for (const auto& [number, file] : files_) {
    left[number].is_directory = file.is_directory;
    left[number].link = file.link;
  }
  for (const Change& change : changes_) {
    if (change.kind == Kind::kName && change.on_disk) Apply(change, &left);
  }
  std::set<uint64_t> named;
  for (const auto& [number, file] : left) {
    for (const auto& [name, other] : file.names) named.insert(other);
  }
  for (const uint64_t file : named) {
    if (mapped_.count(file) != 0) continue;
    if (model_ != DiskModel::kExt4) {
      LoseData(file, decide);
    } else if (left.count(file) != 0 && left[file].link.empty() && !left[file].is_directory) {
      left[file].bytes = BlocksOf(file, decide);
    }
  }
  for (Change& change : changes_) {
    const bool counts = model_ != DiskModel::kExt4 || mapped_.count(change.file) != 0;
    if (change.kind != Kind::kName && change.kept > 0 && counts) Apply(change, &left);
  }
  AdoptMapped(0, directory, &left);
  files_ = before_ = std::move(left);
  mapped_.clear();
  changes_.clear();
  committed_ = 0;
  journal_end_ = SIZE_MAX;
  places_.clear();
  if (model_ == DiskModel::kExt4) SeeHoles(0, directory);
}

std::string FileModel::List() const {
  const std::function<std::string(uint64_t, const std::string&)> list = [&](uint64_t directory,
                                                                            const std::string& prefix) {
    std::string text;
    for (const auto& [name, number] : files_.at(directory).names) {
      const File& file = files_.at(number);
      text += (text.empty() ? "" : " ") + prefix + name;
      if (file.is_directory) {
        const std::string below = list(number, prefix + name + "/");
        text += "/" + (below.empty() ? "" : " " + below);
      } else {
        text += file.link.empty() ? "=" + ContentInWords(file.bytes) : "->" + file.link;
      }
    }
    return text;
  };
  return list(0, "");
}

}  // namespace gyre
