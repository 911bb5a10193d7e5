// Each function binds all fields of its part, so a new field is a compile error here. If the field holds an id of the
// kernel, renumber it. If it holds a file descriptor, add it to SavedNode::HeldFiles. The fork copies everything else.
#include "sim/host/snapshot/rebind.h"

#include <sys/syscall.h>
#include <unistd.h>

#include <tuple>
#include <utility>

#include "sim/host/disk/disk.h"
#include "sim/host/files/private_files.h"
#include "sim/host/network/node_network.h"

namespace gyre::snapshot {
namespace {

void RebindPart(NodeIdentity& part, const Renumbering& /*numbers*/) {
  [[maybe_unused]] auto& [config, spec, name, index, incarnation, power_failures, address_salt, clock] = part;
}

// SavedNode sets `stub`. `virtual_pids` and `real_pids` are only used without a pid namespace, which a snapshot needs.
void RebindPart(NodeThreads& part, const Renumbering& numbers) {
  [[maybe_unused]] auto& [stub, getfd_denied, user_namespace, nests_users, pid_namespace, pids_given, virtual_pids,
                          real_pids, main, is_stopping, fatal_signal, processes, futex_queue, seen_wait, threads,
                          by_tid, run_queue, running, parked, killed, thread_choices, last_picked, turns_in_row,
                          lowest_priority, preemption_points, address_spaces, live_threads, thread_ordinals,
                          probe_needed, changes] = part;
  for (const auto& process : processes) {
    if (!numbers.threads.contains(process->pid)) continue;
    process->pid = numbers.threads.at(process->pid);
    process->pidfd = ScopedFd(static_cast<int>(syscall(SYS_pidfd_open, process->pid, 0)));
  }
  by_tid.clear();
  for (const auto& thread : threads) {
    thread->tid = Renumbered(numbers.threads, thread->tid);
    thread->opened.reset();
    if (thread->state != ThreadState::kDead) by_tid[thread->tid] = thread.get();
    if (thread->wait != nullptr) thread->wait->Rebind(numbers);
    for (FutexKey& key : thread->exit_futexes.to_wake) {
      std::tie(key.device, key.space) = Renumbered(numbers.mapped, {key.device, key.space});
    }
  }
}

void RebindPart(NodeTimers& part, const Renumbering& /*numbers*/) {
  [[maybe_unused]] auto& [signal_timers, descriptor_timers, timer_numbers, next_timer_id] = part;
}

void RebindPart(NodeSockets& part, const Renumbering& numbers) {
  [[maybe_unused]] auto& [next_port, next_socket_name, port_stride, network, network_failed, awaits_packets,
                          names_at_send, reaches_outside, listens, port_groups] = part;
  if (network != nullptr) network->Rebind(numbers);
}

// SavedNode::OpenAll opens the pipes again.
void RebindPart(NodeStreams& part, const Renumbering& numbers) {
  [[maybe_unused]] auto& [stdin_status, kernel_signals, stdin_signals, stdin_unblocked, in, out, err, assertions,
                          terminals, fault_requests, fault_responses, fault_request_count] = part;
  assertions.Rebind(numbers);
}

// SavedNode::CheckOwnState declines a node that has `watch` or `python_lines`, or whose `lines` may have breakpoints.
void RebindPart(NodeReports& part, const Renumbering& /*numbers*/) {
  [[maybe_unused]] auto& [trace, watch, python_lines, code, lines, runner, machine, pause_budget, has_threads,
                          has_paused, has_sanitizer, sanitizer_streams, sanitizer_reports, sanitizer_pids, written_xml,
                          connects, unsupported, call_log, calls, digested_calls, call_count, stops, turns, vain_turns,
                          last_progress, leak, findings, reported, log_limit_reported, death, stuck, opened,
                          unchecked_modules] = part;
}

}  // namespace

void RebindState(NodeState& node, const Renumbering& numbers) {
  RebindPart(static_cast<NodeIdentity&>(node), numbers);
  RebindPart(static_cast<NodeThreads&>(node), numbers);
  RebindFiles(node, numbers);
  if (node.disk != nullptr) node.disk->Rebind(numbers);
  RebindPart(static_cast<NodeTimers&>(node), numbers);
  RebindPart(static_cast<NodeStreams&>(node), numbers);
  RebindPart(static_cast<NodeSockets&>(node), numbers);
  RebindPart(static_cast<NodeReports&>(node), numbers);
}

}  // namespace gyre::snapshot
