#include "sim/host/snapshot/epoll_set.h"

#include <fcntl.h>
#include <linux/kcmp.h>
#include <sched.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>

#include <algorithm>
#include <map>
#include <set>
#include <thread>

#include "sim/host/snapshot/proc_text.h"
#include "sim/host/snapshot/socket_state.h"

namespace gyre::snapshot {
namespace {

// Event data that no program uses. The marker itself ends the ready list, and a stale item adds 1 and its number.
constexpr uint64_t kMarker = 0xe901'15ea'0000'0000;

uint64_t StaleData(int number) { return kMarker + 1 + static_cast<uint64_t>(number); }

}  // namespace

EpollSet::EpollSet(const std::string& info) {
  for (const std::string& line : SplitLines(info)) {
    if (!line.starts_with("tfd:")) continue;
    const std::vector<std::string> words = SplitWords(line.substr(line.find(':') + 1));
    items_.push_back({static_cast<int>(ToNumber(words.at(0))), static_cast<uint32_t>(ToNumber(words.at(2), 16)),
                      ToNumber(words.at(4), 16)});
  }
  // The kernel sorts them by the addresses of their files.
  std::sort(items_.begin(), items_.end(), [](const Item& a, const Item& b) { return a.number < b.number; });
}

bool EpollSet::TakeItemsFrom(pid_t pid, int pidfd, int number, Attempt& attempt) {
  std::set<int> numbers;
  std::set<uint64_t> ready;
  for (Item& item : items_) {
    const kcmp_epoll_slot slot = {static_cast<uint32_t>(number), static_cast<uint32_t>(item.number), 0};
    if (!numbers.insert(item.number).second) return false;
    if (syscall(SYS_kcmp, pid, pid, KCMP_EPOLL_TFD, item.number, &slot) != 0) return false;
    const ScopedFd file = attempt.Own(syscall(SYS_pidfd_getfd, pidfd, item.number, 0), "pidfd_getfd");
    item.polled = static_cast<uint32_t>(PollNow(file.get()));
    if (item.is_ready() && !ready.insert(item.data).second) {
      attempt.Decline("ready epoll items with equal data");
    }
  }
  owner_ = pidfd;
  return true;
}

// An item that is no longer ready keeps its place in the ready list until the next wait. Asking for an event that its
// file does have makes it show there. EPOLL_CTL_MOD needs the program's number, so a thread takes its own file table.
void EpollSet::RevealStaleItems(int epoll) const {
  if (items_.empty()) return;
  std::thread([&] {
    if (unshare(CLONE_FILES) != 0) return;
    const int above = items_.back().number + 1;
    const int instance = fcntl(epoll, F_DUPFD, above), owner = fcntl(owner_, F_DUPFD, above);
    for (const Item& item : items_) {
      if (item.is_ready() || item.polled == 0) continue;
      const ScopedFd file(static_cast<int>(syscall(SYS_pidfd_getfd, owner, item.number, 0)));
      epoll_event event = {item.polled, {.u64 = StaleData(item.number)}};
      epoll_ctl(instance, EPOLL_CTL_MOD, dup2(file.get(), item.number), &event);
    }
    close_range(0, UINT32_MAX, 0);
  }).join();
}

void EpollSet::TakeReadyList(int epoll) {
  // An item that was not in the list joins it behind this marker.
  const ScopedFd marker(eventfd(1, EFD_CLOEXEC));
  epoll_event last = {EPOLLIN, {.u64 = kMarker}};
  epoll_ctl(epoll, EPOLL_CTL_ADD, marker.get(), &last);
  RevealStaleItems(epoll);
  std::vector<epoll_event> events(items_.size() + 1, last);
  epoll_wait(epoll, events.data(), static_cast<int>(events.size()), 0);
  std::map<uint64_t, int> ranks;
  for (size_t i = 0; events[i].data.u64 != kMarker; ++i) ranks.emplace(uint64_t{events[i].data.u64}, i);
  for (Item& item : items_) {
    const auto found = ranks.find(item.is_ready() ? item.data : StaleData(item.number));
    if (found != ranks.end()) item.rank = found->second;
  }
  std::stable_sort(items_.begin(), items_.end(), [](const Item& a, const Item& b) { return a.rank < b.rank; });
}

// Adding a ready file queues an event. So the items outside the ready list go first, and their events are discarded.
void EpollSet::Restore(int number, CallBatch* batch) const {
  const auto add = [&](const Item& item) {
    epoll_event event = {item.events, {.u64 = item.data}};
    const bool is_stale = item.rank >= 0 && !item.is_ready();
    // Only a one-shot item that has fired lacks EPOLLERR. Firing it again is the only way to disable it.
    if (is_stale || (item.events & EPOLLERR) == 0) event.events |= item.polled;
    batch->Add(SYS_epoll_ctl, number, EPOLL_CTL_ADD, item.number, batch->In(event));
    event.events = item.events;
    if (is_stale) batch->Add(SYS_epoll_ctl, number, EPOLL_CTL_MOD, item.number, batch->In(event));
  };
  const auto first_ready = std::find_if(items_.begin(), items_.end(), [](const Item& item) { return item.rank >= 0; });
  std::for_each(items_.begin(), first_ready, add);
  const std::vector<epoll_event> room(items_.size() + 1);
  batch->Add(SYS_epoll_pwait, number, batch->In(room.data(), room.size() * sizeof room[0]), room.size());
  std::for_each(first_ready, items_.end(), add);
}

}  // namespace gyre::snapshot
