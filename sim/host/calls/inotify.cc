// inotify(7): its events hold numbers that the kernel counts for the whole machine.
#include "sim/host/calls/inotify.h"

#include <fcntl.h>
#include <sys/inotify.h>

#include <algorithm>
#include <climits>
#include <cstring>
#include <string>
#include <vector>

#include "sim/host/calls/call_row.h"
#include "sim/host/calls/transfer.h"
#include "sim/host/files/paths.h"
#include "sim/host/tracee/descriptors.h"

namespace gyre {
namespace {

Outcome OnAddWatch(Call& call) {
  constexpr size_t kMaxWatchedPaths = 10'000;  // a snapshot declines a watch on any further path
  std::string path;
  if (call.node.watched_paths.size() < kMaxWatchedPaths && ReadString(call.pid(), call.args[1], PATH_MAX, &path)) {
    call.node.watched_paths.insert(AbsolutePath(call.node, *call.thread.process, AT_FDCWD, path));
  }
  return Pass();
}

Outcome OnInotify(Call& call) {
  call.node.has_inotify = true;
  return Pass();
}

}  // namespace

bool IsInotify(const NodeState& node, const Process& process, int fd) {
  return node.has_inotify && IsNamed(process, fd, "anon_inode:inotify");
}

namespace {

// The two events of a rename share a cookie, which the kernel counts for the whole machine: here each gets the node's
// next. inotify(7).
void NumberRenames(Call& call) {
  if (call.result() <= 0) return;
  const auto size = static_cast<uint64_t>(call.result());
  std::vector<Buffer> buffers = Buffers(call);
  std::string bytes;
  for (Buffer& buffer : buffers) {
    buffer.size = std::min<uint64_t>(buffer.size, size - bytes.size());
    std::string part(buffer.size, '\0');
    if (!ReadMemory(call.pid(), buffer.address, part.data(), part.size())) return;
    bytes += part;
  }
  inotify_event event;
  for (size_t at = 0; at + sizeof event <= bytes.size(); at += sizeof event + event.len) {
    std::memcpy(&event, bytes.data() + at, sizeof event);
    if (event.cookie == 0) continue;
    event.cookie = call.node.cookies.NumberOf(event.cookie);
    std::memcpy(bytes.data() + at, &event, sizeof event);
  }
  WriteToBuffers(call, buffers, bytes.data(), bytes.size());
}

}  // namespace

Outcome ReadInotify(Call& call) { return PassThen(call, NumberRenames); }

absl::Span<const CallRow> InotifyCalls() {
  static constexpr CallRow kRows[] = {
      UNDIGESTED(inotify_add_watch, OnAddWatch, "a snapshot needs the path"),
      TRAP(inotify_init, OnInotify, "marks its descriptor: cookies of its events are the machine's"),
      TRAP(inotify_init1, OnInotify, "marks its descriptor: cookies of its events are the machine's"),
  };
  return kRows;
}

}  // namespace gyre
