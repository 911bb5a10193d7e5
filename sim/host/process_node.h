// ProcessNode: a program run under interception as a Node of the simulation.
#pragma once

#include <linux/filter.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sim/host/compute/watchdog.h"
#include "sim/host/disk/disk.h"
#include "sim/host/files/private_files.h"
#include "sim/host/files/project_copy.h"
#include "sim/host/host.h"
#include "sim/host/snapshot/snapshot.h"
#include "sim/host/start/real_directory.h"
#include "sim/host/start/sandbox.h"
#include "sim/host/start/shared_volumes.h"
#include "sim/host/tracee/node_state.h"
#include "sim/nodes/node.h"

namespace gyre {

// The seccomp programs of nodes.
struct NodeFilters {
  std::vector<sock_filter> usual;
  std::vector<sock_filter> of_virtual_pids;  // where there is no pid namespace
};

// Where the programs of a container keep what they write: its volumes, then where images without any have it.
std::vector<std::string> DataOf(const Container& container);

class ProcessNode : public Node, public Machine {
 public:
  // Borrows config, filters, watchdog, directories and shared volumes, which must outlive it. `observed` gets the
  // report and the opened files, and outlives the node.
  struct Observed {
    ProcessReport report;
    std::set<std::string> opened;
  };
  ProcessNode(const HostConfig& config, const NodeFilters& filters, Watchdog& watchdog, RealDirectories& directories,
              SharedVolumes& shared_volumes, NodeSpec spec, uint32_t index, Observed* observed);
  ~ProcessNode() override;

  absl::Status Start(LocalInstant now, uint32_t incarnation, Files files) override;
  StepResult Step(LocalInstant now, absl::Span<const std::string> inbox, LocalInstant until) override;
  std::vector<Packet> Receive(LocalInstant now, std::vector<Packet> packets) override;
  NodeProgress progress() const override;
  StepResult Kill(LocalInstant now) override;
  Machine* machine() override { return this; }
  void SetRealTime(Duration ahead) override;
  Duration real_time_ahead() const override;
  void CutPower() override { is_power_cut_ = true; }
  void CrashAt(const Crash& crash) override;
  const CrashSites* crash_sites() const override;
  std::vector<NodeFinding> SetDiskFault(DiskFault fault, uint64_t chance) override;
  std::optional<Json> DamageFile(const FileDamage& damage) override;
  Duration Terminate() override;
  bool HasChildProcess() const override;
  void SignalProcess(ProcessFault fault) override { process_faults_.push_back(std::move(fault)); }
  bool Replace(Successor successor) override;
  void DelayLookups(Duration time) override;
  void AnswerFaultRequest(std::string error) override;
  std::vector<Packet> ResetsOfPeers() const override;
  Inspection Inspect(bool is_last) override;
  void DelayClockReads(Duration time) override;
  void set_start_delays(StartDelays delays) { start_delays_ = std::move(delays); }
  // nullptr while the node is not running.
  NodeState* state() const { return state_.get(); }
  // Whether the node has exited and kept its files for a restart.
  bool is_down() const { return state_ == nullptr && volume_.valid(); }
  // REQUIRES: the node is running.
  SnapshotSubject AsSnapshotSubject();

 private:
  SandboxConfig SandboxOfSpec() const;
  void DiscardIfFrozen();
  void TakeFindings(StepResult* result);
  void LimitOutput();
  void SendStopSignal();
  void ApplyProcessFault(const ProcessFault& fault);
  void StartFileClock();
  void PrepareCommand();
  const MountPlan& Mounts() const;
  void FindProjectDevices();
  // A path that leads to the changes of the node in its view of the project.
  std::string ChangesOfView() const;
  absl::StatusOr<RealPlace> MakeRealPlace(Program program, Files files);
  absl::Status AddFirstFiles();
  bool HasOwnDate() const { return spec_.command.has_value() && spec_.command->date.has_value(); }
  bool DrawsMachine() const { return config_.machine.has_value() && config_.Pauses(spec_); }
  void ChooseMachine();
  // Ends a user's command that will not end by itself. `next`: when it has something to do. Returns when to look again.
  int64_t LimitCommand(int64_t next);
  void NoteInput(LocalInstant now, uint64_t lines_read);
  void Release();
  void KeepFiles();
  void SearchJitCode();
  void Observe();
  void CloseSockets();
  StepResult End(LocalInstant now, bool loses_power);
  void ClearMemoryFiles();
  // Directories that may be private to the node. REQUIRES: it has been started.
  std::vector<std::string> OwnPlaces() const;
  void LoseUnsynced(int64_t now, StepResult* result);

  const HostConfig& config_;
  const NodeFilters& filters_;
  Watchdog& watchdog_;
  RealDirectories& directories_;
  SharedVolumes& shared_volumes_;
  NodeSpec spec_;
  const uint32_t index_;
  Observed* const observed_;
  const int64_t created_at_;  // real time; an earlier change of a file, such as a new store, is not part of the run
  StartDelays start_delays_;  // only a container of a Docker engine has them
  std::unique_ptr<NodeState> state_;
  ScopedFd volume_;         // holds the node's files, beyond its end
  KeptFiles kept_;          // what was known of them at its end
  std::optional<ProjectCopy> copy_;  // without mounts; it outlives a restart, as the volume does
  uint64_t volume_device_ = 0;
  uint64_t view_device_ = 0;
  std::unique_ptr<Disk> disk_;  // where the run's faults strike its files
  int first_pid_ = 0;           // as in SandboxConfig
  uint32_t power_failures_ = 0;
  bool has_new_image_ = false;   // the next start keeps only the container's volumes
  bool is_power_cut_ = false;    // until the next Kill
  bool must_terminate_ = false;  // in its next step
  std::vector<ProcessFault> process_faults_;  // likewise
  NodeProgress progress_;  // since its start, with what steps know
  int64_t busy_until_ = 0;  // L: when the last step's output left
  int64_t started_at_ = 0;  // L at the end of a start-up without input that ran ahead by more than a step may
  int64_t real_time_ = kRealtimeStart;  // what that clock shows at L = 0
};

}  // namespace gyre
