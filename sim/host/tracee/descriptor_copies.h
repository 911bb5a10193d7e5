// DescriptorCopies: the descriptors of one table that we have fetched (descriptors.h), each kept until the node gives
// its number up. A copy keeps the open file alive, so it must go before the node's own does (calls/closing.h): then
// no program can tell that there was one. One thread: the tracer.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/scoped_fd.h"

namespace gyre {

// Descriptors below it are kept, and closing them stops. Some programs close all 65,536 numbers in a loop.
inline constexpr int kKeptDescriptors = 1024;

// An open file of the node in our hands, with what never changes of it. Each fact is asked for once.
class DescriptorCopy {
 public:
  explicit DescriptorCopy(ScopedFd file) : file_(std::move(file)) {}

  int get() const { return file_.get(); }
  // The S_IFMT bits of its mode, its device and its inode.
  mode_t kind() { return Identity().kind; }
  dev_t device() { return Identity().device; }
  uint64_t inode() { return Identity().inode; }
  // The name in /proc of an object without a path, such as "anon_inode:inotify"; "" of all else.
  const std::string& anonymous_name();

  std::optional<int64_t> timer_number;  // that it carries, once it was read (calls/timer.cc)

 private:
  struct KindAndInode {
    mode_t kind = 0;
    dev_t device = 0;
    uint64_t inode = 0;
  };
  const KindAndInode& Identity();

  ScopedFd file_;
  std::optional<KindAndInode> identity_;
  std::optional<std::string> anonymous_name_;
};

class DescriptorCopies {
 public:
  DescriptorCopies() = default;
  // The copy of a table, as by fork, begins without any.
  DescriptorCopies(const DescriptorCopies&) {}
  DescriptorCopies& operator=(const DescriptorCopies&) = delete;

  // nullptr if it is not kept.
  std::shared_ptr<DescriptorCopy> Find(int fd) const;
  // Does nothing where the number is too high, or we are short of descriptors ourselves.
  void Keep(int fd, std::shared_ptr<DescriptorCopy> copy);
  void Drop(int fd);
  void DropAll();
  // Which of the first 64 are kept: bit n for n.
  uint64_t first_kept() const { return first_kept_; }

 private:
  std::vector<std::shared_ptr<DescriptorCopy>> copies_;  // by the node's number
  uint64_t first_kept_ = 0;
};

}  // namespace gyre
