#include "sim/host/debug/standing.h"

#include <sys/ptrace.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>

#include "sim/host/compute/watchdog.h"
#include "sim/host/files/name_files.h"
#include "sim/host/pauses/line_stops.h"

namespace gyre {

std::vector<StandingProcess> ProcessesOf(const std::vector<NodeState*>& nodes) {
  std::vector<StandingProcess> standing;
  for (NodeState* node : nodes) {
    std::string hosts;
    NameFile(*node, "/etc/hosts", &hosts);
    for (const auto& process : node->processes) {
      if (!process->alive) continue;
      const auto threads = std::ranges::count_if(node->threads, [&](const auto& thread) {
        return thread->process == process.get() && thread->state != ThreadState::kDead;
      });
      standing.push_back({node->name, process->pid, process->ns_pid, static_cast<uint32_t>(threads),
                          node->spec->container.has_value(), hosts});
    }
  }
  return standing;
}

void DetachStopped(NodeState& node) {
  for (const auto& thread : node.threads) {
    if (node.lines != nullptr && thread->state != ThreadState::kDead) node.lines->Remove(*thread);
  }
  // The signal is delivered as soon as a thread is detached.
  for (const auto& process : node.processes) {
    if (process->alive) kill(process->pid, SIGSTOP);
  }
  for (const auto& thread : node.threads) {
    if (thread->state != ThreadState::kDead) ptrace(PTRACE_DETACH, thread->tid, nullptr, nullptr);
  }
  const int64_t deadline = WallNow() + 10 * kSecond;
  for (const auto& thread : node.threads) {
    const auto has_stopped = [&] {
      const std::string state = StatusField(thread->process->pid, thread->tid, "State");
      return state.empty() || state[0] == 'T';
    };
    while (thread->state != ThreadState::kDead && !has_stopped() && WallNow() < deadline) usleep(1000);
  }
}

}  // namespace gyre
