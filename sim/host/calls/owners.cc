// System calls that take a user or group id. A user command's namespace maps only the user's own ids, so the kernel
// rejects all other ids with EINVAL: user_namespaces(7). Outside the namespace, the error would be EPERM.
// In a container, EINVAL means that this machine gives gyre too few ids.
#include <unistd.h>

#include <cerrno>

#include "sim/host/calls/call_row.h"

namespace gyre {
namespace {

Outcome OnOwner(Call& call) {
  const bool is_container = call.node.spec->container.has_value();
  if (geteuid() == 0 && !is_container) return Pass();
  return PassThen(call, [is_container](Call& made) {
    const bool is_no_id = (made.nr == SYS_setuid || made.nr == SYS_setgid) && static_cast<int>(made.args[0]) == -1;
    if (made.result() != -EINVAL || is_no_id) return;
    if (is_container) {
      made.node.Find("surroundings", "no-ids");
    } else {
      made.SetResult(-EPERM);
    }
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
