// Only newuidmap and newgidmap, which have the rights of root, may map ids that are not the caller's own, and only from
// outside the namespace. So a child stays outside and runs them:
//
//   caller                          child
//   unshare(CLONE_NEWUSER)
//   go -------------------------->  newuidmap, newgidmap
//   <-------------------- it ends
#include "sim/host/start/user_namespace.h"

#include <fcntl.h>
#include <pwd.h>
#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "sim/base/child_process.h"
#include "sim/base/file.h"
#include "sim/base/scoped_fd.h"

namespace gyre {
namespace {

constexpr uint32_t kSubordinateIdCount = 65536;  // what Debian gives each user, and all that images use
constexpr uint32_t kFirstSubordinateId = 100000;
constexpr char kConsequence[] =
    "All files in images belong to root, and their programs cannot switch to another user, because ";

struct Line {
  std::string user;
  IdRange range;
};

std::vector<Line> LinesOf(const std::string& text) {
  std::vector<Line> lines;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    const std::vector<std::string> parts = absl::StrSplit(absl::StripAsciiWhitespace(line), ':');
    IdRange range;
    if (parts.size() == 3 && absl::SimpleAtoi(parts[1], &range.first) && absl::SimpleAtoi(parts[2], &range.second)) {
      lines.push_back({parts[0], range});
    }
  }
  return lines;
}

// The arguments that map 0 to `own` and further ids to the ranges, in triples: id inside, id outside, count.
std::vector<std::string> MapOf(uint32_t own, const std::vector<IdRange>& ranges) {
  std::vector<std::string> map = {"0", absl::StrCat(own), "1"};
  uint32_t next = 1;
  for (const auto& [first, count] : ranges) {
    const uint32_t taken = std::min(count, kSubordinateIdCount + 1 - next);
    if (taken == 0) break;
    for (const uint32_t number : {next, first, taken}) map.push_back(absl::StrCat(number));
    next += taken;
  }
  return map;
}

// Runs a program, discards its output, and returns its exit status.
int RunQuietly(const char* program, const std::string& process, std::vector<std::string> words) {
  words.insert(words.begin(), {program, process});
  return WaitForChild(StartChild(words, {.fds = {kNullFd, kNullFd, kNullFd}}));
}

struct Ids {
  std::string user;  // the login name
  std::vector<IdRange> users, groups;

  bool complete() const { return !users.empty() && !groups.empty(); }
};

Ids IdsOfCaller() {
  const passwd* const entry = getpwuid(getuid());
  Ids ids = {entry == nullptr ? absl::StrCat(getuid()) : entry->pw_name, {}, {}};
  ids.users = SubordinateIds(ReadFile("/etc/subuid").value_or(""), ids.user, getuid());
  ids.groups = SubordinateIds(ReadFile("/etc/subgid").value_or(""), ids.user, getuid());
  return ids;
}

// A range that is not assigned to any user yet.
std::string FreeRange() {
  uint32_t first = kFirstSubordinateId;
  for (const char* file : {"/etc/subuid", "/etc/subgid"}) {
    for (const Line& line : LinesOf(ReadFile(file).value_or(""))) {
      first = std::max(first, line.range.first + line.range.second);
    }
  }
  return absl::StrCat(first, "-", first + kSubordinateIdCount - 1);
}

void MapOneId(uint32_t user, uint32_t group, uint32_t shown_user = 0, uint32_t shown_group = 0) {
  const auto write = [](const char* file, const std::string& text) { std::ofstream(file) << text << std::flush; };
  write("/proc/self/setgroups", "deny");
  write("/proc/self/uid_map", absl::StrCat(shown_user, " ", user, " 1\n"));
  write("/proc/self/gid_map", absl::StrCat(shown_group, " ", group, " 1\n"));
}

// Runs in the child. Maps the parent's ids when the parent signals `go`. Exits with the status of the program that
// failed.
[[noreturn]] void MapIdsOf(const std::string& parent, const Ids& ids, int go) {
  char byte;
  if (read(go, &byte, 1) != 1 || !ids.complete()) _exit(1);
  int status = RunQuietly("newuidmap", parent, MapOf(getuid(), ids.users));
  if (status == 0) status = RunQuietly("newgidmap", parent, MapOf(getgid(), ids.groups));
  _exit(status);
}

// `refused` is the errno of unshare, or 0. `status` is the exit status of the program that failed.
std::string WhyOneId(const Ids& ids, int refused, int status) {
  if (refused != 0) {
    return absl::StrCat("this machine does not allow a user namespace (", strerror(refused),
                        "); run `gyre doctor` for the fix.");
  }
  if (!ids.complete()) {
    const std::string range = FreeRange();
    return absl::StrCat("user ", ids.user, " has no subordinate ids. To add them, run as root: usermod --add-subuids ",
                        range, " --add-subgids ", range, " ", ids.user);
  }
  if (status == kCannotRun) return "newuidmap is not installed. To install it, run as root: apt-get install uidmap";
  return absl::StrCat("newuidmap could not map the subordinate ids of user ", ids.user,
                      ". To see why, run: unshare --map-root-user --map-auto true");
}

}  // namespace

std::vector<IdRange> SubordinateIds(const std::string& text, const std::string& name, uint32_t id) {
  std::vector<IdRange> ranges;
  for (const Line& line : LinesOf(text)) {
    if (line.user == name || line.user == absl::StrCat(id)) ranges.push_back(line.range);
  }
  return ranges;
}

uint32_t AvailableIds() {
  if (geteuid() != 0) return 1;
  uint64_t least = UINT32_MAX;
  for (const char* map : {"/proc/self/uid_map", "/proc/self/gid_map"}) {
    std::ifstream rows(map);
    uint64_t ids = 0;
    for (uint64_t inside = 0, outside = 0, count = 0; rows >> inside >> outside >> count;) {
      if (inside == ids) ids += count;
    }
    least = std::min(least, ids);
  }
  return static_cast<uint32_t>(least);
}

void EnterUserNamespaceAs(uint32_t shown_user, uint32_t shown_group) {
  const uint32_t user = geteuid();
  const uint32_t group = getegid();
  if (unshare(CLONE_NEWUSER) == 0) MapOneId(user, group, shown_user, shown_group);
}

UserNamespace EnterUserNamespace() {
  if (geteuid() == 0) return {AvailableIds(), ""};
  const Ids ids = IdsOfCaller();
  const uint32_t user = geteuid();
  const uint32_t group = getegid();
  const std::string self = absl::StrCat(getpid());
  int go[2];
  if (pipe2(go, O_CLOEXEC) != 0) return {1, absl::StrCat(kConsequence, "gyre cannot create a pipe: ", strerror(errno))};
  ScopedFd go_read(go[0]), go_write(go[1]);
  const pid_t child = fork();
  if (child == 0) {
    go_write.Reset();
    MapIdsOf(self, ids, go_read.get());
  }
  const int refused = unshare(CLONE_NEWUSER) == 0 ? 0 : errno;
  if (refused == 0) (void)!write(go_write.get(), "g", 1);
  go_write.Reset();
  const int status = WaitForChild(child);
  if (refused == 0 && status == 0) return {AvailableIds(), ""};
  if (refused == 0) MapOneId(user, group);
  return {1, absl::StrCat(kConsequence, WhyOneId(ids, refused, status))};
}

}  // namespace gyre
