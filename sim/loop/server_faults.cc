// The methods of Servers that apply faults: kills, stops, restarts, pauses, disks and clocks (servers.h).
#include <algorithm>
#include <utility>

#include "sim/base/check.h"
#include "sim/loop/servers.h"

namespace gyre {

Machine& Servers::MachineOf(uint32_t node) {
  Machine* const machine = servers_[node].node->machine();
  CHECK_THAT(machine != nullptr, names_[node]);
  return *machine;
}

// A node that has crashed in its last step ends when the output of that step leaves: now at the latest.
void Servers::FinishCrash(uint32_t node, Instant now) {
  std::optional<StepResult>& written = servers_[node].written;
  if (!written.has_value() || !written->death.has_value() || !written->death->by_fault) return;
  Publish(node, *std::exchange(written, std::nullopt), now);
}

bool Servers::End(uint32_t node, const Crash& crash, Instant now) {
  FinishCrash(node, now);
  Server& server = servers_[node];
  const bool lives = server.death.empty();
  // The machine of a program that was killed goes on without it, and may fail in turn.
  if (server.off || server.removed || (!lives && !(server.killed && crash.loses_power))) return false;
  if (!lives || crash.changes == 0) {
    Kill(node, crash.loses_power, now);
    return true;
  }
  if (server.crash.has_value()) return false;
  server.crash = crash;
  MachineOf(node).CrashAt(crash);
  return true;
}

void Servers::Kill(uint32_t node, bool loses_power, Instant now) {
  Server& server = servers_[node];
  ++server.faults;
  // The node's unsent output is lost with the node, and so is its pending exit.
  StepResult written;
  if (server.written.has_value()) {
    written = *std::move(server.written);
    // Not so what is in its kernel already, if that goes on: its connections would have gaps.
    if (!loses_power) SendAll(std::move(written.packets), now);
  }
  server.written.reset();
  if (loses_power) MachineOf(node).CutPower();
  StepResult last = server.node->Kill(server.clock.ToLocal(now));
  if (!loses_power) SendAll(std::move(last.packets), now);
  TakeLogs(node, written, now);
  TakeLogs(node, last, now);
  AddFindings(node, std::move(last.findings), now);
  Down(node, loses_power, now);
  CHECK(!server.death.empty() && server.off == loses_power);
}

absl::StatusOr<bool> Servers::RestorePower(uint32_t node, Instant now) {
  FinishCrash(node, now);
  Server& server = servers_[node];
  if (server.crash.has_value() && server.crash->loses_power) Kill(node, true, now);
  if (!server.off) return false;
  server.off = false;
  packet_transit_->RestorePower(node);
  return Restart(node, Files::kKept, now);
}

bool Servers::Remove(uint32_t node, Instant now) {
  End(node, {}, now);  // unless another fault has done so
  return !std::exchange(servers_[node].removed, true);
}

absl::StatusOr<bool> Servers::Join(uint32_t node, Instant now) {
  Server& server = servers_[node];
  if (!std::exchange(server.removed, false)) return false;
  if (std::exchange(server.off, false)) packet_transit_->RestorePower(node);
  return Restart(node, Files::kEmpty, now);
}

void Servers::Alter(uint32_t node, absl::FunctionRef<std::vector<NodeFinding>(Machine&)> action, Instant now) {
  AddFindings(node, action(MachineOf(node)), now);
}

bool Servers::Stop(uint32_t node, Successor successor, Instant now) {
  FinishCrash(node, now);
  Server& server = servers_[node];
  const bool is_dying = server.written.has_value() && server.written->death.has_value();
  if (!server.death.empty() || is_dying || IsStopped(node)) return false;
  ++server.faults;
  server.successor = successor;
  server.kill_at = now + MachineOf(node).Terminate();
  server.has_received = true;  // makes the node step
  Arm(server, now);
  return true;
}

bool Servers::SignalProcess(uint32_t node, const ProcessFault& fault, Instant now) {
  Server& server = servers_[node];
  const bool is_dying = server.written.has_value() && server.written->death.has_value();
  if (!server.death.empty() || is_dying) return false;
  ++server.faults;
  server.has_process_fault = true;
  MachineOf(node).SignalProcess(fault);
  server.has_received = true;  // makes the node step
  Arm(server, now);
  return true;
}

absl::StatusOr<bool> Servers::Restart(uint32_t node, Files files, Instant now) {
  FinishCrash(node, now);
  Server& server = servers_[node];
  if (server.crash.has_value() && !server.crash->loses_power) Kill(node, false, now);
  if (!server.killed || server.off || server.removed) return false;
  ++server.faults;
  ++server.incarnation;
  server.first_ordinal = transit_->sent();
  server.killed = server.has_excused_exit = server.has_process_fault = server.has_received = false;
  server.successor.reset();
  server.is_frozen = false;
  server.initialised = server.role != NodeRole::kServer;
  server.init.reset();
  server.busy_until = now;
  if (server.role == NodeRole::kServer) pairs_.Forget(node);
  for (std::string& line : server.last_lines) line.clear();
  server.log_tail.clear();
  if (absl::Status started = StartNode(node, files, now); !started.ok()) return started;
  return true;
}

bool Servers::Pause(uint32_t node, Instant now) {
  Server& server = servers_[node];
  if (!server.death.empty() || server.paused_at.has_value()) return false;
  ++server.faults;
  server.paused_at = now;
  // Its kernel goes on.
  if (server.written.has_value()) SendAll(std::exchange(server.written->packets, {}), now);
  Arm(server, now);
  return true;
}

bool Servers::Resume(uint32_t node, Instant now) {
  Server& server = servers_[node];
  if (!server.paused_at.has_value() || server.is_frozen) return false;
  ++server.faults;
  if (server.busy_until >= *server.paused_at) server.busy_until = server.busy_until + (now - *server.paused_at);
  server.paused_at.reset();
  Arm(server, now);
  return true;
}

bool Servers::SetClock(uint32_t node, const ClockError& error, Instant now) {
  Server& server = servers_[node];
  if (error == server.clock_error && error.drift_ppm == 0) return false;
  server.clock_error = error;
  if (error.drift_ppm != server.clock.drift_ppm()) {
    // The node's work and timeouts end by the node's own clock.
    const NodeClock before = server.clock;
    server.clock.SetDrift(error.drift_ppm, now);
    for (Instant* at : {&server.busy_until, &server.wake_at}) {
      if (*at > now) *at = server.clock.ToTrue(before.ToLocal(*at));
    }
  }
  const Duration ahead = error.ahead + Duration(now.ns() - server.clock.ToLocal(now).ns());
  MachineOf(node).SetRealTime(ahead);
  CHECK(MachineOf(node).real_time_ahead() == ahead);
  if (!server.death.empty()) return true;
  server.wake_at = now;
  Arm(server, now);
  return true;
}

bool Servers::SlowDown(uint32_t node, int64_t times) {
  return std::exchange(servers_[node].times_slower, times) != times;
}

}  // namespace gyre
