// Calls that change an inode, and so move its ctime: inode(7). The kernel's own ctime cannot show such a change
// reliably, because it may move only once in a tick of the machine's clock.
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>
#include <utime.h>

#include <algorithm>
#include <string>
#include <utility>

#include "sim/host/calls/call_row.h"
#include "sim/host/calls/call_table.h"
#include "sim/host/calls/renames.h"
#include "sim/host/calls/stat.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/files/paths.h"
#include "sim/host/files/private_files.h"
#include "sim/host/files/project_files.h"
#include "sim/host/tracee/descriptors.h"

namespace gyre {
namespace {

constexpr size_t kMaxPathBytes = 4096;
constexpr int kNone = -1;

enum class Effect : uint8_t {
  kStatus,    // moves the ctime
  kContent,   // moves the mtime too
  kUnlinks,   // moves the ctime, and needs no permission on the file itself
  kAsksOnly,  // changes nothing, but its result depends on the owner
};

// A file that a call names, by the positions of the arguments.
struct FileOperand {
  int nr;
  Effect effect;
  int descriptor;  // the file itself, or the directory of the path; kNone: the working directory
  int path;
  bool follows = true;  // a symbolic link at the end of the path, unless the flags say otherwise
  int flags = kNone;
};

constexpr FileOperand kOperands[] = {
    {SYS_access, Effect::kAsksOnly, kNone, 0},
    {SYS_chmod, Effect::kStatus, kNone, 0},
    {SYS_chown, Effect::kStatus, kNone, 0},
    {SYS_faccessat, Effect::kAsksOnly, 0, 1},
    {SYS_faccessat2, Effect::kAsksOnly, 0, 1, true, 3},
    {SYS_fchmod, Effect::kStatus, 0, kNone},
    {SYS_fchmodat, Effect::kStatus, 0, 1},
    {SYS_fchown, Effect::kStatus, 0, kNone},
    {SYS_fchownat, Effect::kStatus, 0, 1, true, 4},
    {SYS_fremovexattr, Effect::kStatus, 0, kNone},
    {SYS_fsetxattr, Effect::kStatus, 0, kNone},
    {SYS_ftruncate, Effect::kContent, 0, kNone},
    {SYS_futimesat, Effect::kStatus, 0, 1},
    {SYS_lchown, Effect::kStatus, kNone, 0, false},
    {SYS_link, Effect::kStatus, kNone, 0, false},
    {SYS_linkat, Effect::kStatus, 0, 1, false, 4},
    {SYS_lremovexattr, Effect::kStatus, kNone, 0, false},
    {SYS_lsetxattr, Effect::kStatus, kNone, 0, false},
    {SYS_removexattr, Effect::kStatus, kNone, 0},
    {SYS_rename, Effect::kStatus, kNone, 0, false},
    {SYS_rename, Effect::kUnlinks, kNone, 1, false},
    {SYS_renameat, Effect::kStatus, 0, 1, false},
    {SYS_renameat, Effect::kUnlinks, 2, 3, false},
    {SYS_renameat2, Effect::kStatus, 0, 1, false},
    {SYS_renameat2, Effect::kUnlinks, 2, 3, false},
    {SYS_rmdir, Effect::kUnlinks, kNone, 0, false},
    {SYS_setxattr, Effect::kStatus, kNone, 0},
    {SYS_truncate, Effect::kContent, kNone, 0},
    {SYS_unlink, Effect::kUnlinks, kNone, 0, false},
    {SYS_unlinkat, Effect::kUnlinks, 0, 1, false},
    {SYS_utime, Effect::kStatus, kNone, 0},
    {SYS_utimensat, Effect::kStatus, 0, 1, true, 3},
    {SYS_utimes, Effect::kStatus, kNone, 0},
};

ScopedFd FindOperand(Call& call, const FileOperand& operand) {
  const int descriptor = operand.descriptor == kNone ? AT_FDCWD : static_cast<int>(call.args[operand.descriptor]);
  const uint64_t address = operand.path == kNone ? 0 : call.args[operand.path];
  std::string path;
  if (address != 0 && !ReadString(call.pid(), address, kMaxPathBytes, &path)) return ScopedFd();
  if (path.empty()) return SeeDescriptor(*call.thread.process, descriptor);
  const uint64_t flags = operand.flags == kNone ? 0 : call.args[operand.flags];
  const bool follows = operand.follows ? (flags & AT_SYMLINK_NOFOLLOW) == 0 : (flags & AT_SYMLINK_FOLLOW) != 0;
  return FileAt(call, descriptor, path, follows);
}

// Prepares the files that the call names, and notes their changes once the call has succeeded.
void WatchOperands(Call& call) {
  if (!call.node.private_files) return;
  for (const FileOperand& operand : kOperands) {
    if (static_cast<uint64_t>(operand.nr) != call.nr) continue;
    ScopedFd file = FindOperand(call, operand);
    struct stat status;
    if (fstat(file.get(), &status) != 0 || !IsPrivate(call.node, status)) continue;
    if (operand.effect != Effect::kUnlinks) ApplyOwner(call.node, file.get(), status);
    if (operand.effect == Effect::kAsksOnly) continue;
    call.AtExit([file = std::move(file), effect = operand.effect](Call& made) {
      struct stat after;  // a copy-up may have changed the inode number
      if (made.result() != 0 || fstat(file.get(), &after) != 0) return;
      effect == Effect::kContent ? NoteWritten(made.node, after) : NoteStatusChanged(made.node, after);
    });
  }
}

// Disk faults and user commands have rules for some of these calls. Their rows come later in the table.
Outcome ApplyOtherRule(Call& call) {
  const NodeState& node = call.node;
  for (const CallRow* row = FindCall(call.nr); row != CallRows().end(); ++row) {
    if (static_cast<uint64_t>(row->nr) != call.nr) break;
    const bool applies =
        (row->stops_for == StopsFor::kFileChanges && node.config->disk_use.changes) ||
        (row->stops_for == StopsFor::kCommands && (node.spec->command.has_value() || node.spec->container.has_value()));
    if (applies) return row->handler(call);
  }
  return Pass();
}

Outcome OnChange(Call& call) {
  if (const std::optional<Outcome> moved = PrepareRename(call)) return *moved;
  const Outcome outcome = ApplyOtherRule(call);
  if (outcome.kind != Outcome::Kind::kPass && outcome.kind != Outcome::Kind::kPassToExit) return outcome;
  WatchOperands(call);
  return call.thread.at_exit.empty() ? outcome : PassToExit();
}

// The argument that holds the times, and whether they are seconds, microseconds or nanoseconds.
enum class TimeForm : uint8_t { kSeconds, kMicroseconds, kNanoseconds };
struct TimesArgument {
  size_t slot;
  TimeForm form;
};

TimesArgument TimesOf(uint64_t nr) {
  if (nr == SYS_utime) return {1, TimeForm::kSeconds};
  if (nr == SYS_utimes) return {1, TimeForm::kMicroseconds};
  if (nr == SYS_futimesat) return {2, TimeForm::kMicroseconds};
  return {2, TimeForm::kNanoseconds};
}

// Times that the program passes are virtual times.
void NoteGivenTimes(Call& call, TimeForm form, uint64_t address) {
  int64_t words[4] = {};
  const bool is_short = form == TimeForm::kSeconds;
  if (address == 0 || !ReadMemory(call.pid(), address, words, is_short ? sizeof words / 2 : sizeof words)) return;
  for (size_t i = 0; i < 2; ++i) {
    const int64_t fraction = is_short ? 0 : words[2 * i + 1] % kSecond * (form == TimeForm::kMicroseconds ? 1000 : 1);
    const int64_t seconds = words[is_short ? i : 2 * i];
    constexpr int64_t kMaxSeconds = kNever / kSecond - 1000;
    if (seconds > -kMaxSeconds && seconds < kMaxSeconds) NoteVirtualTime(call.node, seconds * kSecond + fraction);
  }
}

// Replaces "now" with the virtual time, which is stored below the stack's red zone for the duration of the call.
Outcome WithVirtualNow(Call& call) {
  const TimesArgument argument = TimesOf(call.nr);
  const uint64_t given = call.args[argument.slot];
  NoteGivenTimes(call, argument.form, given);
  timespec times[2] = {{0, UTIME_NOW}, {0, UTIME_NOW}};
  if (given != 0 && (argument.form != TimeForm::kNanoseconds || !ReadValue(call.pid(), given, &times))) return Pass();
  if (times[0].tv_nsec != UTIME_NOW && times[1].tv_nsec != UTIME_NOW) return Pass();
  const timespec now = ToTimespec(call.node.clock.FileTime());
  for (timespec& time : times) {
    if (time.tv_nsec == UTIME_NOW) time = now;
  }
  const timeval micros{now.tv_sec, now.tv_nsec / 1000};
  const timeval pair[2] = {micros, micros};
  const utimbuf seconds{now.tv_sec, now.tv_sec};
  const auto lend = [&](const void* bytes, size_t size) { return LendBytes(call, argument.slot, bytes, size); };
  const bool lent = argument.form == TimeForm::kSeconds        ? lend(&seconds, sizeof seconds)
                    : argument.form == TimeForm::kMicroseconds ? lend(pair, sizeof pair)
                                                               : lend(times, sizeof times);
  for (const int64_t unit : {int64_t{1}, int64_t{1000}, kSecond}) {
    NoteVirtualTime(call.node, FromTimespec(now) / unit * unit);
  }
  return lent ? PassToExit() : Pass();
}

Outcome OnUtime(Call& call) {
  WatchOperands(call);
  const Outcome outcome = WithVirtualNow(call);
  return call.thread.at_exit.empty() ? outcome : PassToExit();
}

constexpr char kMovesCtime[] = "moves the file's virtual ctime";
constexpr char kSetsTimes[] = "sets times of the node's own clock";

constexpr CallRow AsksToWrite(int nr, const char* name, uint8_t mode) {
  return Undigested(TrapIf(nr, name, mode, ArgTest::kHasBits, W_OK, OnChange, "a mounted file gets its owner first"));
}

}  // namespace

absl::Span<const CallRow> InodeChangeCalls() {
  static constexpr CallRow kRows[] = {
      AsksToWrite(SYS_access, "access", 1),
      UNDIGESTED(chmod, OnChange, kMovesCtime),
      UNDIGESTED(chown, OnChange, kMovesCtime),
      AsksToWrite(SYS_faccessat, "faccessat", 2),
      AsksToWrite(SYS_faccessat2, "faccessat2", 2),
      UNDIGESTED(fchmod, OnChange, kMovesCtime),
      UNDIGESTED(fchmodat, OnChange, kMovesCtime),
      UNDIGESTED(fchown, OnChange, kMovesCtime),
      UNDIGESTED(fchownat, OnChange, kMovesCtime),
      UNDIGESTED(fremovexattr, OnChange, kMovesCtime),
      UNDIGESTED(fsetxattr, OnChange, kMovesCtime),
      UNDIGESTED(ftruncate, OnChange, kMovesCtime),
      TRAP(futimesat, OnUtime, kSetsTimes),
      UNDIGESTED(lchown, OnChange, kMovesCtime),
      UNDIGESTED(link, OnChange, kMovesCtime),
      UNDIGESTED(linkat, OnChange, kMovesCtime),
      UNDIGESTED(lremovexattr, OnChange, kMovesCtime),
      UNDIGESTED(lsetxattr, OnChange, kMovesCtime),
      UNDIGESTED(removexattr, OnChange, kMovesCtime),
      UNDIGESTED(rename, OnChange, kMovesCtime),
      UNDIGESTED(renameat, OnChange, kMovesCtime),
      UNDIGESTED(renameat2, OnChange, kMovesCtime),
      UNDIGESTED(rmdir, OnChange, kMovesCtime),
      UNDIGESTED(setxattr, OnChange, kMovesCtime),
      UNDIGESTED(truncate, OnChange, kMovesCtime),
      UNDIGESTED(unlink, OnChange, kMovesCtime),
      UNDIGESTED(unlinkat, OnChange, kMovesCtime),
      TRAP(utime, OnUtime, kSetsTimes),
      TRAP(utimensat, OnUtime, kSetsTimes),
      TRAP(utimes, OnUtime, kSetsTimes),
  };
  return kRows;
}

}  // namespace gyre
