// InotifyWatches: the watches of an inotify instance that has no unread event.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/host/snapshot/inside.h"

namespace gyre::snapshot {

class InotifyWatches {
 public:
  // `info` is the fdinfo of `instance`. `paths` are all that the node has watched. Call this before the capture opens
  // any file of the node.
  InotifyWatches(int instance, const std::string& info, const std::set<std::string>& paths, pid_t stub,
                 Attempt& attempt);

  // Changes the instance, so it comes after all reasons to decline.
  void TakeNextNumber(int instance);
  // Call this after all files have been written.
  void Restore(int instance, const Inside& inside) const;

 private:
  struct Watch {
    uint64_t number = 0;
    uint32_t mask = 0;
    std::string path;
  };

  std::vector<Watch> watches_;
  int next_number_ = 1;
};

}  // namespace gyre::snapshot
