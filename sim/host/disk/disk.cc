#include "sim/host/disk/disk.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <utility>
#include <vector>


namespace gyre {

bool Disk::ReachesCrash(std::string change) {
  constexpr size_t kMaxCrashSites = 512;
  const std::string site = last_change_.empty() ? change : change + " after " + last_change_;
  last_change_ = std::move(change);
  if (crash_sites_.size() < kMaxCrashSites || crash_sites_.contains(site)) ++crash_sites_[site];
  return crash_.changes > 0 && (crash_.site.empty() || crash_.site == site) && --crash_.changes == 0;
}

bool Disk::Strikes(DiskFault fault) {
  if (fault_ != fault) return false;
  fault_ = DiskFault::kNone;
  return true;
}

bool Disk::Hears(pid_t pid, int fd) {
  return std::erase_if(unheard_, [&](const Listener& each) { return each.pid == pid && each.fd == fd; }) > 0;
}

PowerLoss Disk::LosePower(int64_t now) {
  ++failures_;
  return CutPower(log_, now, [&](std::string_view what, uint64_t file, uint64_t most) -> int64_t {
    if (most == 0 || !config_.decide_loss) return 0;
    const uint64_t key = Key(what).Add(index_).Add(failures_).Add(file).hash();
    const int64_t lost = config_.decide_loss("disk", key, Instant(now), 0, [&](Draw& draw) -> int64_t {
      // Nothing and everything are the likeliest.
      const uint64_t extreme = draw.Below(4);
      return static_cast<int64_t>(extreme < 2 ? extreme * most : 1 + draw.Below(most));
    });
    return std::clamp<int64_t>(lost, 0, static_cast<int64_t>(most));
  });
}

std::optional<Json> FlipBit(const std::string& directory, uint64_t chance) {
  namespace fs = std::filesystem;
  std::vector<std::pair<std::string, uint64_t>> files;  // with their sizes
  std::error_code error;
  for (fs::recursive_directory_iterator at(directory, error), end; !error && at != end; at.increment(error)) {
    std::error_code ignored;
    if (!fs::is_regular_file(at->symlink_status(ignored)) || IsCache(at->path().filename().native())) continue;
    const uint64_t size = fs::file_size(at->path(), ignored);
    if (!ignored && size > 0) files.emplace_back(at->path().string(), size);
  }
  if (files.empty()) return std::nullopt;
  std::sort(files.begin(), files.end());
  const auto& [path, size] = files[chance % files.size()];
  const uint64_t place = chance / files.size() % (size * 8);
  const ScopedFd file(open(path.c_str(), O_RDWR | O_CLOEXEC));
  const auto offset = static_cast<off_t>(place / 8);
  uint8_t byte = 0;
  if (pread(file.get(), &byte, 1, offset) != 1) return std::nullopt;
  byte = static_cast<uint8_t>(byte ^ 1u << place % 8);
  if (pwrite(file.get(), &byte, 1, offset) != 1) return std::nullopt;
  return Json::ObjectOf({{"what", "flipped-bit"},
                         {"bit", place % 8},
                         {"byte", place / 8},
                         {"file", path.substr(directory.size() + 1)}});
}

}  // namespace gyre
