#include "sim/host/threads/slow_start.h"

#include <fcntl.h>

#include <algorithm>
#include <climits>
#include <optional>
#include <utility>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/open_in_root.h"
#include "sim/base/probe.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/pauses/late_threads.h"

namespace gyre {
namespace {

std::optional<StartStep> StartStepAt(const Call& call) {
  const auto own_name = [&] { return FieldOf(Concat("/proc/", call.pid(), "/status"), "Name"); };
  // Without other pauses, a thread has no other visits.
  const bool is_first_call = call.thread.lateness.visits.try_emplace(0).second;
  if (is_first_call && call.node.listens && call.thread.tid == call.pid()) {
    return StartStep{StartStep::Kind::kFork, own_name()};
  }
  if (call.nr == SYS_listen) return StartStep{StartStep::Kind::kListen, own_name()};
  std::string path;
  if (call.nr != SYS_execve || !ReadString(call.pid(), call.args[0], PATH_MAX, &path)) return std::nullopt;
  // A search of PATH tries files that do not exist.
  if (path.starts_with('/') && !ScopedFd(OpenInRoot(call.node.root.get(), path.c_str(), O_PATH | O_CLOEXEC)).valid()) {
    return std::nullopt;
  }
  return StartStep{StartStep::Kind::kExec, path.substr(path.rfind('/') + 1)};
}

}  // namespace

bool IsSlowAtStep(const Call& call, const StartDelays& delays) {
  CHECK(call.node.config->late == Duration());
  NodeState& node = call.node;
  Thread& thread = call.thread;
  if (std::exchange(thread.lateness.resumes, false)) return false;
  std::optional<StartStep> step = StartStepAt(call);
  if (!step.has_value()) return false;
  // The init's oldest child is the container's program. Its other children are execs and health checks.
  const auto program = std::ranges::find_if(node.processes, [&](const auto& each) { return each->branch != 0; });
  if (program == node.processes.end() || (*program)->branch != thread.process->branch) return false;
  step->time = Instant(node.now());
  step->incarnation = node.incarnation;
  step->is_main_process = thread.process == program->get();
  step->is_port_open = node.listens;
  const Duration delay = delays(*step);
  if (delay == Duration()) return false;
  PROBE("scheduler: a slow start");
  SpendTime(node, thread, delay.ns());
  thread.lateness.resumes = true;
  return true;
}

}  // namespace gyre
