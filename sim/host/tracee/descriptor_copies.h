// DescriptorCopies: gyre's copies of the file descriptors of one table (descriptors.h). Each copy is kept until the
// node closes that number. A copy keeps the open file alive, so it must be dropped before the node's original
// (calls/closing.h). A program then cannot observe the copy. One thread: the tracer.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/scoped_fd.h"

namespace gyre {

// Only file descriptors below this number are kept, so only their close causes a ptrace stop. Some programs close all
// 65,536 numbers in a loop.
inline constexpr int kKeptDescriptors = 1024;

// gyre's copy of a node's open file. Caches the file's immutable properties.
class DescriptorCopy {
 public:
  explicit DescriptorCopy(ScopedFd file) : file_(std::move(file)) {}

  int get() const { return file_.get(); }
  ScopedFd* file() { return &file_; }
  // The S_IFMT bits of its mode, its device and its inode.
  mode_t kind() { return Identity().kind; }
  dev_t device() { return Identity().device; }
  uint64_t inode() { return Identity().inode; }
  // The name in /proc of an object without a path, such as "anon_inode:inotify"; "" for any other file.
  const std::string& anonymous_name();

  std::optional<int64_t> timer_number;  // cached once it has been read (calls/timer.cc)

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
  // A copied table, as after fork, starts without copies.
  DescriptorCopies(const DescriptorCopies&) {}
  DescriptorCopies& operator=(const DescriptorCopies&) = delete;

  // nullptr if it is not kept.
  std::shared_ptr<DescriptorCopy> Find(int fd) const;
  // Does nothing if `fd` is too high, or gyre is running out of file descriptors.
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
