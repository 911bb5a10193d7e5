// Calls that name a user or a group. A user's command has only the user's own ids in its namespace, and the kernel
// takes all others for invalid: user_namespaces(7). Outside of it they are valid, and forbidden.
#include <unistd.h>

#include <cerrno>

#include "sim/host/calls/call_row.h"

namespace gyre {
namespace {

Outcome OnOwner(Call& call) {
  if (geteuid() == 0) return Pass();
  return PassThen(call, [](Call& made) {
    const bool is_no_id = (made.nr == SYS_setuid || made.nr == SYS_setgid) && static_cast<int>(made.args[0]) == -1;
    if (made.result() == -EINVAL && !is_no_id) made.SetResult(-EPERM);
  });
}

constexpr CallRow NamesOwner(int nr, const char* name) {
  return {nr, name, CallRule::kAllow, OnOwner, 0, 0, ArgTest::kNone, 0, false, "ids of the node", StopsFor::kCommands};
}

}  // namespace

absl::Span<const CallRow> OwnersCalls() {
  static constexpr CallRow kRows[] = {
      NamesOwner(SYS_chown, "chown"),         NamesOwner(SYS_fchown, "fchown"),
      NamesOwner(SYS_fchownat, "fchownat"),   NamesOwner(SYS_lchown, "lchown"),
      NamesOwner(SYS_setgid, "setgid"),       NamesOwner(SYS_setregid, "setregid"),
      NamesOwner(SYS_setresgid, "setresgid"), NamesOwner(SYS_setresuid, "setresuid"),
      NamesOwner(SYS_setreuid, "setreuid"),   NamesOwner(SYS_setuid, "setuid"),
  };
  return kRows;
}

}  // namespace gyre
