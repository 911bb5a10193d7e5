// EpollSet: the interest list and the ready list of one epoll instance. The kernel identifies an item by its file and
// its file descriptor number, so a process that has all of them adds the items again.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "sim/host/snapshot/remote_calls.h"

namespace gyre::snapshot {

class EpollSet {
 public:
  // `info` is the text of the instance's fdinfo.
  explicit EpollSet(const std::string& info);

  // Returns false if the process lacks a file descriptor of the set. `number` is that of the instance itself.
  bool TakeItemsFrom(pid_t pid, int pidfd, int number, Attempt& attempt);
  // Consumes the events, so the original node cannot continue afterwards.
  void TakeReadyList(int epoll);
  void Restore(int number, CallBatch* batch) const;

 private:
  struct Item {
    bool is_ready() const { return (polled & events) != 0; }

    int number = 0;
    uint32_t events = 0;
    uint64_t data = 0;
    uint32_t polled = 0;  // the events that its file has
    int rank = -1;        // in the ready list; -1: not in it
  };
  void RevealStaleItems(int epoll) const;

  std::vector<Item> items_;
  int owner_ = -1;  // a borrowed pidfd of the process that has the items
};

}  // namespace gyre::snapshot
