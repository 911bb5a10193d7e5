#include "sim/host/tracee/descriptor_copies.h"

#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"

namespace gyre {
namespace {

// The kernel allocates the lowest free number, so a new file descriptor shows how many gyre has open.
bool IsLowOnDescriptors(int newest) {
  static const rlim_t most = [] {
    rlimit files{};
    getrlimit(RLIMIT_NOFILE, &files);
    return files.rlim_cur / 4;
  }();
  return static_cast<rlim_t>(newest) >= most;
}

uint64_t BitOf(int fd) { return fd >= 0 && fd < 64 ? uint64_t{1} << fd : 0; }

}  // namespace

const DescriptorCopy::KindAndInode& DescriptorCopy::Identity() {
  if (identity_.has_value()) return *identity_;
  struct stat status{};
  fstat(get(), &status);
  return identity_.emplace(KindAndInode{status.st_mode & S_IFMT, status.st_dev, status.st_ino});
}

const std::string& DescriptorCopy::anonymous_name() {
  if (anonymous_name_.has_value()) return *anonymous_name_;
  char target[32] = {};
  if (!S_ISSOCK(kind()) && !S_ISFIFO(kind())) {
    const std::string link = absl::StrCat("/proc/self/fd/", get());
    if (readlink(link.c_str(), target, sizeof target - 1) < 0) target[0] = '\0';
  }
  return anonymous_name_.emplace(std::string_view(target).starts_with("anon_inode:") ? target : "");
}

std::shared_ptr<DescriptorCopy> DescriptorCopies::Find(int fd) const {
  const auto at = static_cast<size_t>(fd);
  return at < copies_.size() ? copies_[at] : nullptr;
}

void DescriptorCopies::Keep(int fd, std::shared_ptr<DescriptorCopy> copy) {
  if (fd < 0 || fd >= kKeptDescriptors || IsLowOnDescriptors(copy->get())) return;
  const auto at = static_cast<size_t>(fd);
  if (at >= copies_.size()) copies_.resize(at + 1);
  copies_[at] = std::move(copy);
  first_kept_ |= BitOf(fd);
}

void DescriptorCopies::Drop(int fd) {
  const auto at = static_cast<size_t>(fd);
  if (at < copies_.size()) copies_[at].reset();
  first_kept_ &= ~BitOf(fd);
}

void DescriptorCopies::DropAll() {
  copies_.clear();
  first_kept_ = 0;
}

}  // namespace gyre
