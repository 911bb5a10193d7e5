// The methods of ProcessNode that apply faults to its files, processes and connections (process_node.h).
#include <csignal>
#include <filesystem>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "sim/host/calls/process.h"
#include "sim/host/calls/signal.h"
#include "sim/host/disk/file_damage.h"
#include "sim/host/files/mount_plan.h"
#include "sim/host/network/node_network.h"
#include "sim/host/process_node.h"
#include "sim/host/threads/code_watch.h"
#include "sim/host/tracee/node_addresses.h"

namespace gyre {

std::vector<std::string> DataOf(const Container& container) {
  std::vector<std::string> places;
  for (const Mount& mount : container.mounts) {
    if (mount.kind == Mount::Kind::kVolume) places.push_back(mount.target);
  }
  places.insert(places.end(), {"/var/lib", "/data"});
  return places;
}

// Empties the directories that are in memory, but for the node's working directory.
void ProcessNode::ClearMemoryFiles() {
  if (spec_.container.has_value()) return;  // those of a container are no part of its volume
  for (const PrivateDirectory& directory : PrivateDirectories()) {
    if (!directory.in_memory) continue;
    const std::string place = absl::StrCat("/proc/self/fd/", volume_.get(), "/", PlaceOnVolume(directory));
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator(place, ignored)) {
      const std::string shown = absl::StrCat(ToAbsl(directory.path), "/", entry.path().filename().string());
      if (shown != kNodeDirectory) std::filesystem::remove_all(entry.path(), ignored);
    }
  }
}

// Leaves of the files what was on disk. REQUIRES: the programs have ended.
void ProcessNode::LoseUnsynced(int64_t now, StepResult* result) {
  ++power_failures_;
  if (disk_ == nullptr || !volume_.valid()) return;
  ClearMemoryFiles();
  const PowerLoss loss = disk_->LosePower(now);
  ClearMemoryFiles();
  for (const auto& [before, after] : loss.made_again) {
    for (const uint64_t device : {volume_device_, view_device_}) {
      const auto known = kept_.files.find({device, before});
      if (known == kept_.files.end()) continue;
      const PrivateFile file = known->second;
      kept_.files[{device, after}] = file;
    }
  }
  if (loss.lost.empty()) return;
  result->findings.push_back({"power", Json::ObjectOf({{"what", "power"}, {"lost", loss.lost}})});
}

void ProcessNode::CrashAt(const Crash& crash) { disk_->CrashAt(crash); }

const CrashSites* ProcessNode::crash_sites() const { return disk_ == nullptr ? nullptr : &disk_->crash_sites(); }

std::vector<NodeFinding> ProcessNode::SetDiskFault(DiskFault fault, uint64_t chance) {
  if (disk_ == nullptr) return {};  // the run only repairs disks, and breaks none
  if (fault != DiskFault::kFlippedBit) {
    disk_->SetFault(fault);
    return {};
  }
  if (!volume_.valid()) return {};
  const std::string volume = absl::StrCat("/proc/self/fd/", volume_.get());
  std::vector<std::string> places = {kNodeDirectory, "/var-lib"};
  if (spec_.container.has_value()) places = DataOf(*spec_.container);
  std::optional<Json> flipped = view_device_ == 0 ? std::nullopt : FlipBit(ChangesOfView(), chance);
  for (const std::string& place : places) {
    if (!flipped.has_value()) flipped = FlipBit(volume + place, chance);
  }
  if (!flipped.has_value()) return {};
  disk_->Damaged();
  return {{"disk", *std::move(flipped)}};
}

std::optional<Json> ProcessNode::DamageFile(const FileDamage& damage) {
  if (disk_ == nullptr || !volume_.valid()) return std::nullopt;
  const std::filesystem::path directory = spec_.container.has_value() ? spec_.container->directory
                                          : view_device_ != 0         ? spec_.project.directory
                                                                      : kNodeDirectory;
  std::string path = (directory / damage.path).lexically_normal();
  const std::string view = view_device_ == 0 ? "" : config_.relocation.ToShown(Mounts().view);
  if (Project(view).Contains(path)) path = Concat(kViewLayer, path.substr(view.size()));
  for (const PrivateDirectory& each : PrivateDirectories()) {
    if (spec_.container.has_value() || !path.starts_with(Concat(each.path, "/"))) continue;
    path = Concat(PlaceOnVolume(each), path.substr(std::string_view(each.path).size()));
    break;
  }
  std::optional<Json> facts = DamageFileBelow(volume_.get(), path, damage);
  if (facts.has_value()) disk_->Damaged();
  return facts;
}

Duration ProcessNode::Terminate() {
  must_terminate_ = true;
  return spec_.container.has_value() ? spec_.container->stop.grace_period : GracefulStop().grace_period;
}

bool ProcessNode::Replace(Successor successor) {
  if (successor == Successor::kNewAddress || successor == Successor::kUsedAddress) {
    SetNameScope(index_, NameScope::kNone);
    const bool is_fixed = spec_.container.has_value() && spec_.container->address != 0;
    if (is_fixed) return false;
    if (successor == Successor::kUsedAddress && MoveNodeToUsedAddress(index_)) return true;
    return MoveNode(index_, static_cast<uint32_t>(config_.nodes.size()));
  }
  if (successor != Successor::kNewVersion || spec_.upgrade == nullptr) return false;
  spec_ = NodeSpec(*spec_.upgrade);
  has_new_image_ = spec_.container.has_value();
  return true;
}

// A container's init forwards the signal to the service's main process, as Docker does. Any other node is treated like
// a systemd unit: all of its processes get the signal, and it lives until the last one has exited.
void ProcessNode::SendStopSignal() {
  NodeState& node = *state_;
  if (spec_.container.has_value()) {
    node.in.Append({Concat(R"({"type":"stop","signal":)", spec_.container->stop.signal, "}")});
    return;
  }
  node.is_stopping = true;
  for (const auto& process : node.processes) {
    if (!process->alive) continue;
    kill(process->pid, SIGTERM);
    InterruptFor(node, *process, SIGTERM, nullptr);
  }
}

// In a container, the first process is gyre's init. Its oldest child is the service's main program, and its other
// children are health checks and test commands.
static std::vector<Process*> ChildrenOf(const NodeState& node) {
  const Process* supervisor = node.spec->container.has_value() ? nullptr : node.main;
  std::vector<Process*> children;
  for (const auto& process : node.processes) {
    if (!process->alive || process.get() == node.main) continue;
    if (supervisor == nullptr) {
      supervisor = process.get();
    } else if (supervisor == node.main || process->branch == supervisor->branch) {
      children.push_back(process.get());
    }
  }
  return children;
}

bool ProcessNode::HasChildProcess() const { return state_ != nullptr && !ChildrenOf(*state_).empty(); }

void ProcessNode::ApplyProcessFault(const ProcessFault& fault) {
  NodeState& node = *state_;
  if (fault.action == ProcessFault::Action::kResume) {
    for (const auto& process : node.processes) {
      if (process->alive && std::exchange(process->is_paused_by_fault, false)) ContinueProcess(node, *process);
    }
    return;
  }
  std::vector<std::pair<Process*, std::string>> candidates;
  for (Process* process : ChildrenOf(node)) {
    std::string name = ReadFile(Concat("/proc/", process->pid, "/comm")).value_or("");
    absl::StripTrailingAsciiWhitespace(&name);
    if (fault.command.empty() || name == fault.command) candidates.emplace_back(process, std::move(name));
  }
  if (candidates.empty()) return node.Find("process", "no-process");
  const auto& [process, name] = candidates[fault.chance % candidates.size()];
  const bool kills = fault.action == ProcessFault::Action::kKill;
  node.Find("process", kills ? "process-killed" : "process-paused", {{"command", name}, {"pid", process->ns_pid}});
  if (kills) CodeWatch::BeforeKill(node, process, node.clock.step_start);
  if (kills) return KillOutright(node, *process);
  process->is_paused_by_fault = !process->stopped;
  StopProcess(node, *process, SIGSTOP);
}

void ProcessNode::DelayLookups(Duration time) { SetLookupTime(index_, time); }

void ProcessNode::AnswerFaultRequest(std::string error) {
  if (state_ == nullptr || state_->fault_responses.size() == state_->fault_request_count) return;
  state_->fault_responses.push_back(std::move(error));
}

std::vector<Packet> ProcessNode::ResetsOfPeers() const {
  return state_ == nullptr || state_->network == nullptr ? std::vector<Packet>() : state_->network->ResetsOfPeers();
}

}  // namespace gyre
