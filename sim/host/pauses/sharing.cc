#include "sim/host/pauses/sharing.h"

#include <fcntl.h>
#include <sys/mman.h>

#include <array>
#include <climits>

#include "sim/host/arch/call_numbers.h"
#include "sim/host/tracee/deadlines.h"

namespace gyre {

// In a cluster, a message can wake a blocked thread at any time.
bool CouldOthersRun(const NodeState& node) {
  const bool is_in_cluster = !node.spec->command.has_value() || node.spec->role == NodeRole::kClient;
  if (!node.run_queue.empty() || (node.live_threads > 1 && (node.probe_needed || is_in_cluster))) return true;
  return NextDeadline(node) != kNever;
}

std::optional<std::string> ResourceToShare(const Thread& thread) {
  const uint64_t call = thread.regs.call();
  const std::array<uint64_t, 6> arguments = thread.regs.arguments();
  const bool maps_shared = call == SYS_mmap && (arguments[2] & PROT_WRITE) != 0 && (arguments[3] & MAP_SHARED) != 0;
  if (maps_shared || call == SYS_shmat) return "";
  if (call != SYS_openat && call != SYS_open) return std::nullopt;
  const size_t at = call == SYS_openat ? 1 : 0;
  std::string path;
  // O_TMPFILE includes O_DIRECTORY.
  if ((arguments[at + 1] & (O_ACCMODE | O_DIRECTORY)) != O_RDWR) return std::nullopt;
  if (!ReadString(thread.tid, arguments[at], PATH_MAX, &path)) return std::nullopt;
  if (path.starts_with("/dev/") && !path.starts_with("/dev/shm/")) return std::nullopt;
  return path.substr(path.rfind('/') + 1);
}

}  // namespace gyre
