// LineStops: stops the threads of one node at the user's source lines, to pause them, to report what they do, and to
// record line coverage. Pauses also begin at sampled sites in other code. NodeState owns it. One thread: the tracer.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "sim/host/pauses/breakpoints.h"
#include "sim/host/pauses/displaced_steps.h"
#include "sim/host/pauses/java_agent.h"
#include "sim/host/pauses/line_draws.h"
#include "sim/host/pauses/pause_audit.h"
#include "sim/host/pauses/pause_hits.h"
#include "sim/host/pauses/pause_windows.h"
#include "sim/host/pauses/python_coverage.h"
#include "sim/host/source/site_tables.h"
#include "sim/host/source/source_finder.h"

namespace gyre {

class LineStops {
 public:
  enum class Stop : uint8_t {
    kOther,    // the scheduler handles it
    kHandled,  // the thread continues as if it had not stopped
    kPaused,
  };

  // Whether a node needs the class at all.
  static bool IsWanted(const HostConfig& config, const NodeSpec& spec);
  // `node` is borrowed.
  explicit LineStops(NodeState* node);

  // REQUIRES: PrepareImage was called.
  void OnExec(Thread& thread);
  void OnBirth(const Thread& parent, const Thread& child);
  // The runner's start has ended, and the node has the seed of its tests.
  void BeginTests();
  // Whether a snapshot can hold this object: pauses have yet to begin, and there are no breakpoints.
  bool IsUnused() const;
  void BeginTurn(const Thread& thread);
  // Sees each ptrace stop first. `status` is as of waitpid(2).
  Stop OnStop(Thread& thread, int status);
  // Call it before the thread runs. A thread at a breakpoint that was already handled must get past it. Returns true if
  // that took a single step, which `step` makes. `is_stepped`: the scheduler counts the thread's steps.
  bool StepOver(Thread& thread, bool is_stepped, absl::FunctionRef<void()> step);
  // Call it if the thread would run freely. Returns true if it must stop at the end of its system call instead.
  bool RequestExitStop(const Thread& thread);
  // Makes every line of the thread's process report to NodeState::watch for a while.
  void WatchAll(const Thread& thread);
  // Restores the program's code for good.
  void Remove(const Thread& thread);

  // Whether the fast path must stay off, so that PausesAtCall gets each digested system call.
  bool NeedsEachCall(const Thread& thread) const;
  // REQUIRES: the schedule is `brief`, and thread.at_call.
  bool PausesAtCall(Thread& thread);

  // As LineDraws::At, for the schedule of the run.
  DrawnPause DrawAt(const LinePoint& point, int64_t budget, Draw& draw) const;
  const PauseAudit& audit() const { return audit_; }
  const LineDraws& draws() const { return draws_; }
  // Passes the point at which the thread is stopped to HostConfig::at_line.
  void ReportVisit(Thread& thread, const LinePoint& point, int64_t pause);
  // Whether the process has breakpoints or Java sites to pause at.
  bool HasPoints(const Process& process) const;
  // Whether the points of the process are source lines, and not only sampled sites.
  bool HasLines(const Process& process) const;
  // Whether only single steps can reach the code between two system calls, as with a JIT compiler.
  bool NeedsSteps(const Process& process) const;
  bool HasPythonLines(const Process& process) const { return SpaceOf(process).python.has_value(); }
  // Such a process must not be single-stepped.
  bool HandlesTraps(const Process& process) const;
  // The line that a Java thread reported last; no file for other threads.
  SourceLine JavaLineOf(const Thread& thread) const;

 private:
  struct Space {
    PauseAudit::Reach reach() const;

    Breakpoints breakpoints;
    bool is_scanned = false;    // new mappings are scanned too
    bool pauses = false;        // it has shared memory or a file with another thread
    bool pauses_later = false;  // the same, during the runner's start or the setup
    bool has_lines = false;
    bool has_other_code = false;  // which some seeds sample
    bool has_own_code = false;    // with or without lines
    bool is_given_up = false;
    bool handles_traps = false;
    bool is_java = false;
    bool has_agent = false;  // the Java agent has sent a request
    bool may_have_python = false;
    std::optional<PythonCoverage> python;
    PauseHits hits;
    std::set<std::string> files;  // names, without directories, that it has opened to read and write
    DisplacedSteps displaced;

    // For the schedule `brief`.
    bool has_threads = false;
    bool seeks_python = false;       // at its next digested system call
    std::optional<Duration> window;  // for which its sites are armed
    UnarmedSites unarmed;            // of breakpoints
  };
  // The reports of a site of the Java agent since the site last rested.
  struct JavaReports {
    std::optional<Duration> window;  // of the last report
    uint32_t count = 0;              // in that window
    bool has_rested = false;
  };
  struct PendingMap {
    uint64_t length = 0;
    bool has_own_stop = false;
  };

  Space& SpaceOf(const Thread& thread) { return spaces_[thread.process->address_space]; }
  const Space& SpaceOf(const Process& process) const { return spaces_.at(process.address_space); }
  bool may_pause() const { return node_.config->Pauses(*node_.spec); }
  bool covers() const { return report_ != nullptr && report_->wants_coverage; }
  bool watches_python() const { return covers() || !node_.config->prints.empty(); }
  void VisitCode(const Thread& thread, uint64_t start, uint64_t end,
                 absl::FunctionRef<void(const Mapping&, const LineTable&)> visit);
  void Scan(const Thread& thread, uint64_t start, uint64_t end);
  void StartPauses(const Thread& thread);
  void StartPausesIfShared(const Thread& thread, const std::string& resource);
  void ArmForPauses(const Thread& thread, uint64_t start, uint64_t end);
  uint16_t AimedHits(uint64_t site) const;
  void GiveUp(const Thread& thread);
  Stop OnCall(Thread& thread);
  void OnCallWithPauses(Thread& thread);
  void OnTrapAction(const Thread& thread);
  Stop OnTrap(Thread& thread);
  Stop OnBreakpoint(Thread& thread, Breakpoint& breakpoint);
  Stop OnAgentRequest(Thread& thread, const AgentRequest& request);
  LinePoint Visit(const Thread& thread, uint64_t site, uint64_t goroutine);
  Stop PauseAt(Thread& thread, const std::optional<LinePoint>& point, SourceLine line);

  // line_stops_brief.cc
  void FollowWindow(const Thread& thread);
  void ArmForWindow(Space& space, Breakpoint& breakpoint);
  Stop OnPythonLine(Thread& thread, const SourceLine& line);
  std::optional<LinePoint> VisitJavaSite(uint64_t site, bool* rests);

  NodeState& node_;
  LineReport* report_;
  const OwnCode own_;
  LineDraws draws_;
  std::unique_ptr<PauseWindows> windows_;                    // only with the schedule `brief`
  absl::flat_hash_map<uint64_t, JavaReports> java_reports_;  // likewise, by site; looked up only
  PauseAudit audit_;
  SiteTables tables_;
  std::optional<SourceFinder> finder_;  // made on first use
  SourceLine visited_line_;             // kept only for HostConfig::at_line
  std::map<uint64_t, Space> spaces_;
  absl::flat_hash_map<std::pair<uint64_t, uint64_t>, uint32_t> visits_;  // by site and actor; looked up only
  bool is_displaced_ = false;  // the running thread was resumed at a copy of an instruction
  // By thread ordinal.
  std::map<uint32_t, uint64_t> at_breakpoint_;
  std::map<uint32_t, PendingMap> maps_code_;
  std::set<uint32_t> starters_;  // of other threads, except in Go
  std::map<uint32_t, SourceLine> java_lines_;
};

}  // namespace gyre
