// fdinfo names a watched file only by the inode number that its file system uses, which stat does not show for an
// overlay. So a second instance watches each path that the node has used, and the two lists are matched.
#include "sim/host/snapshot/inotify_watches.h"

#include <sys/inotify.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <map>

#include "sim/base/concat.h"
#include "sim/host/snapshot/proc_text.h"

namespace gyre::snapshot {
namespace {

constexpr uint64_t kSetNextWatch = _IOW('I', 0, int32_t);  // linux/inotify.h conflicts with fcntl.h

struct ListedWatch {
  uint64_t number = 0;
  uint32_t mask = 0;
};

// By file. A line is "inotify wd:1 ino:9e7 sdev:13 mask:2 ...": proc_pid_fdinfo(5).
std::map<std::string, ListedWatch> ListWatches(const std::string& info) {
  std::map<std::string, ListedWatch> watches;
  for (const std::string& line : SplitLines(info)) {
    if (!line.starts_with("inotify ")) continue;
    const std::vector<std::string> words = SplitWords(line);
    watches[words.at(2) + words.at(3)] = {ToNumber(Field(words[1], "wd"), 16),
                                          static_cast<uint32_t>(ToNumber(Field(words.at(4), "mask"), 16))};
  }
  return watches;
}

}  // namespace

InotifyWatches::InotifyWatches(int instance, const std::string& info, const std::set<std::string>& paths, pid_t stub,
                               Attempt& attempt) {
  if (int unread = 0; ioctl(instance, FIONREAD, &unread) != 0 || unread > 0) attempt.Decline("unread inotify events");
  const ScopedFd second = attempt.Own(inotify_init1(IN_CLOEXEC), "inotify_init");
  std::map<uint64_t, Watch> by_number;
  RunInside(stub, attempt, [&](const Inside&) {
    for (const std::string& path : paths) {
      for (const uint32_t flag : {0, IN_DONT_FOLLOW}) {
        const int number = inotify_add_watch(second.get(), path.c_str(), IN_DELETE_SELF | flag);
        if (number > 0) by_number.try_emplace(static_cast<uint64_t>(number), Watch{0, flag, path});
      }
    }
  });
  const std::map<std::string, ListedWatch> reachable = ListWatches(ReadProc(getpid(), Concat("fdinfo/", second.get())));
  for (const auto& [file, watch] : ListWatches(info)) {
    // The capture itself would cause these events.
    if ((watch.mask & (IN_ACCESS | IN_OPEN | IN_CLOSE_NOWRITE)) != 0) attempt.Decline("an inotify watch for reads");
    if (!reachable.contains(file)) attempt.Decline("an inotify watch on a file that has moved");
    if (!attempt.ok()) return;
    const Watch& named = by_number.at(reachable.at(file).number);
    watches_.push_back({watch.number, watch.mask | named.mask, named.path});
  }
}

void InotifyWatches::TakeNextNumber(int instance) {
  next_number_ = inotify_add_watch(instance, "/proc/self/status", IN_MODIFY);  // no node can have watched this file
}

void InotifyWatches::Restore(int instance, const Inside& inside) const {
  for (const Watch& watch : watches_) {
    inside.attempt.Check(ioctl(instance, kSetNextWatch, watch.number), "number an inotify watch");
    inside.attempt.Check(inotify_add_watch(instance, watch.path.c_str(), watch.mask), watch.path);
  }
  inside.attempt.Check(ioctl(instance, kSetNextWatch, int64_t{next_number_}), "number an inotify watch");
}

}  // namespace gyre::snapshot
