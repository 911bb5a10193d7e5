// The window of a race is a few instructions of the user's code, and lies thousands of instructions of a runtime after
// the last system call. A breakpoint gets there with one ptrace stop.
//
// A breakpoint at which no pause begins has no effect on the run. It takes no virtual time, ends no turn, and does not
// count as a single step. Coverage and the report of a race therefore leave the digest unchanged.
//
// A process loses its breakpoints once it could be harmed by them. If a trap is raised while SIGTRAP is blocked or
// ignored, the kernel resets the signal's action. And a program that generates code may copy or patch its own.
#include "sim/host/pauses/line_stops.h"

#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <utility>

#include "sim/base/probe.h"
#include "sim/host/arch/breakpoint.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/pauses/late_threads.h"
#include "sim/host/pauses/pause_watch.h"
#include "sim/host/pauses/runner_start.h"
#include "sim/host/pauses/sharing.h"
#include "sim/host/source/goroutine.h"

namespace gyre {
namespace {

constexpr uint16_t kWatchedHits = 32;
constexpr int64_t kJavaTick = 250'000;  // ns; about what compiled code takes between two ticks of the agent
constexpr uint64_t kAnyActor = UINT64_MAX;

bool IgnoresTraps(const Thread& thread) {
  const uint64_t ignored = std::strtoull(StatusField(thread.process->pid, thread.tid, "SigIgn").c_str(), nullptr, 16);
  return (ignored >> (SIGTRAP - 1) & 1) != 0;
}

LineDraws DrawsOf(const NodeState& node) {
  return {node.config->seed, Key("node").Add(node.index).Add(node.incarnation).hash(), node.config->draws_long_pauses};
}

}  // namespace

PauseAudit::Reach LineStops::Space::reach() const {
  if (is_given_up && !has_agent) return PauseAudit::Reach::kNothing;
  return has_lines || has_own_code ? PauseAudit::Reach::kOwnCode : PauseAudit::Reach::kLibraries;
}

bool LineStops::IsWanted(const HostConfig& config, const NodeSpec& spec) {
  return config.Pauses(spec) || !config.prints.empty() ||
         (config.line_report != nullptr && config.line_report->wants_coverage);
}

LineStops::LineStops(NodeState* node)
    : node_(*node),
      report_(node->config->line_report),
      own_(node->config->sources, ProjectOf(*node->spec)),
      draws_(DrawsOf(*node)),
      tables_(node, &own_) {
  if (may_pause() && node->config->brief != nullptr) windows_ = std::make_unique<PauseWindows>(node);
}

DrawnPause LineStops::DrawAt(const LinePoint& point, int64_t budget, Draw& draw) const {
  return windows_ != nullptr ? windows_->At(point, budget, draw) : draws_.At(point, budget, draw);
}

void LineStops::BeginTests() {
  report_ = node_.config->line_report;
  draws_ = DrawsOf(node_);
  for (const auto& thread : node_.threads) {
    if (thread->state != ThreadState::kDead && SpaceOf(*thread).pauses_later) StartPauses(*thread);
  }
}

bool LineStops::IsUnused() const {
  if (windows_ != nullptr) return !windows_->window().has_value() && !watches_python();
  return node_.runner != nullptr && node_.runner->has_just_ended() && !watches_python() &&
         std::ranges::none_of(spaces_, [](const auto& each) { return each.second.is_java; });
}

bool LineStops::HasPoints(const Process& process) const {
  const Space& space = SpaceOf(process);
  return space.is_java || (space.pauses && !space.breakpoints.empty());
}

bool LineStops::HasLines(const Process& process) const { return HasPoints(process) && SpaceOf(process).has_lines; }

bool LineStops::NeedsSteps(const Process& process) const {
  const Space& space = SpaceOf(process);
  return !space.is_java && (space.is_given_up || !(space.has_lines || space.has_other_code));
}

bool LineStops::HandlesTraps(const Process& process) const { return SpaceOf(process).handles_traps; }

SourceLine LineStops::JavaLineOf(const Thread& thread) const {
  const auto found = java_lines_.find(thread.ordinal);
  return found == java_lines_.end() ? SourceLine() : found->second;
}

void LineStops::VisitCode(const Thread& thread, uint64_t start, uint64_t end,
                          absl::FunctionRef<void(const Mapping&, const LineTable&)> visit) {
  const bool needs_libraries = windows_ != nullptr ? draws_.prefers_libraries() : may_pause();
  for (Mapping mapping : ReadMappings(thread.tid, start, end)) {
    if (!mapping.executable || mapping.writable || mapping.shared) continue;
    if (watches_python() && mapping.path.contains("python")) SpaceOf(thread).may_have_python = true;
    const LineTable* table = tables_.LinesOf(*thread.process, mapping, needs_libraries);
    if (table == nullptr || node_.config->omits_breakpoints) continue;
    // The kernel may have merged the new mapping with its neighbors.
    mapping.offset += std::max(mapping.start, start) - mapping.start;
    mapping.start = std::max(mapping.start, start);
    mapping.end = std::min(mapping.end, end);
    visit(mapping, *table);
  }
}

uint16_t LineStops::AimedHits(uint64_t site) const {
  const int64_t hits = node_.config->choose(kAimedSiteKind, site, Instant(node_.now()), 0, [](Draw&) { return 0; });
  return static_cast<uint16_t>(std::clamp<int64_t>(hits, 0, UINT16_MAX));
}

// Sampled sites serve only pauses. They are added here, so that coverage cannot change which of them exist.
void LineStops::ArmForPauses(const Thread& thread, uint64_t start, uint64_t end) {
  Space& space = SpaceOf(thread);
  std::vector<std::pair<Mapping, const LineTable*>> to_sample;
  VisitCode(thread, start, end, [&](const Mapping& mapping, const LineTable& table) {
    space.has_lines = space.has_lines || !table.sites.empty();
    if (!table.other_code.functions.empty()) to_sample.emplace_back(mapping, &table);
  });
  const auto is_library = [](const auto& each) { return !each.second->other_code.is_own; };
  const bool skips_own_code =
      windows_ == nullptr && draws_.prefers_libraries() && std::ranges::any_of(to_sample, is_library);
  for (const auto& [mapping, table] : to_sample) {
    PROBE("pauses: a sampled site");
    space.has_other_code = true;
    const bool is_own = table->other_code.is_own;
    space.has_own_code = space.has_own_code || is_own;
    const std::optional<uint64_t> round = draws_.SampleRound(space.has_lines && !is_own);
    if (round.has_value() && !(is_own && skips_own_code))
      space.breakpoints.Add(mapping, tables_.SampleOf(*thread.process, *table, *round));
  }
  if (report_ != nullptr && !space.breakpoints.empty()) report_->has_breakpoints = true;
  space.breakpoints.Change(thread.tid, start, end, [&](Breakpoint& breakpoint) {
    if (windows_ != nullptr) return ArmForWindow(space, breakpoint);
    const uint64_t site = breakpoint.sites.back().name;
    breakpoint.pause_hits_left = breakpoint.table->has_lines ? AimedHits(site) : 0;
    breakpoint.was_pause_point = breakpoint.pause_hits_left > 0;
    // A calibration run aims at all sites, but has no pause that depends on them.
    breakpoint.is_aimed = breakpoint.was_pause_point && !node_.config->at_point;
    // Any other point gets its number of hits when it is first hit.
    const bool is_skipped = breakpoint.table->has_lines && skips_own_code;
    if (!breakpoint.was_pause_point && !is_skipped && draws_.IsSlow(site)) breakpoint.pause_hits_left = 1;
  });
}

void LineStops::Scan(const Thread& thread, uint64_t start, uint64_t end) {
  Space& space = SpaceOf(thread);
  if (space.is_given_up) return;
  space.is_scanned = true;
  space.breakpoints.Forget(start, end);
  space.displaced.Forget();
  VisitCode(thread, start, end,
            [&](const Mapping& mapping, const LineTable& table) { space.breakpoints.Add(mapping, &table); });
  if (report_ != nullptr && !space.breakpoints.empty()) report_->has_breakpoints = true;
  space.breakpoints.Change(thread.tid, start, end, [&](Breakpoint& breakpoint) {
    if (node_.watch != nullptr && windows_ == nullptr) breakpoint.watch_hits_left = kWatchedHits;
    if (!covers()) return;
    for (const LineTable::Site& site : breakpoint.sites) {
      if (!report_->files[breakpoint.table->files[site.file]][site.line]) breakpoint.covers = true;
    }
  });
  if (space.pauses) ArmForPauses(thread, start, end);
}

void LineStops::OnExec(Thread& thread) {
  std::erase_if(spaces_, [&](const auto& space) {
    return std::none_of(node_.processes.begin(), node_.processes.end(),
                        [&](const auto& process) { return process->address_space == space.first; });
  });
  Space& space = SpaceOf(thread);
  audit_.OnExec(*thread.process);
  space.handles_traps = IgnoresTraps(thread);
  space.is_java = may_pause() && !own_.is_empty() && AddJavaAgent(node_, thread);
  space.is_given_up = space.handles_traps || space.is_java || own_.is_empty();
  if (watches_python() || node_.watch != nullptr) Scan(thread, 0, UINT64_MAX);
}

// Until a process shares its memory or a file, its system calls are the only places where a pause can matter.
void LineStops::StartPauses(const Thread& thread) {
  Space& space = SpaceOf(thread);
  if (!may_pause() || (windows_ == nullptr && node_.runner->IsRunner(*thread.process))) return;
  space.pauses_later = windows_ != nullptr ? !windows_->window().has_value() : node_.runner->is_shared();
  if (space.pauses_later) return;
  if (windows_ != nullptr && space.has_threads && !own_.is_empty()) audit_.OnThreadStart(*thread.process, false);
  if (std::exchange(space.pauses, true)) return;
  space.seeks_python = windows_ != nullptr && !own_.is_empty();
  if (space.is_given_up) return;
  if (!space.is_scanned) return Scan(thread, 0, UINT64_MAX);
  // A run that scans only now does not know the libraries that were unloaded.
  uint64_t end = 0;
  for (const Mapping& mapping : ReadMappings(thread.tid)) {
    if (mapping.executable) space.breakpoints.Forget(std::exchange(end, mapping.end), mapping.start);
  }
  ArmForPauses(thread, 0, UINT64_MAX);
}

// If other processes have the resource too (sharing.h), starts the pauses of all of them.
void LineStops::StartPausesIfShared(const Thread& thread, const std::string& resource) {
  if (!resource.empty()) SpaceOf(thread).files.insert(resource);
  for (const auto& other : node_.threads) {
    if (other->state == ThreadState::kDead || other->process->address_space == thread.process->address_space) continue;
    if (resource.empty() ? !other->process->shares_memory : !SpaceOf(*other).files.contains(resource)) continue;
    PROBE("pauses: processes share a resource");
    StartPauses(thread);
    StartPauses(*other);
  }
}

void LineStops::OnBirth(const Thread& parent, const Thread& child) {
  // Most children do not use the files that they inherit.
  const auto [space, is_new] = spaces_.try_emplace(child.process->address_space, SpaceOf(parent));
  if (is_new) space->second.files.clear();
  if (is_new || parent.process == child.process) space->second.has_threads = !is_new;
  if (parent.process != child.process && !parent.process->shares_memory) return;
  if (!parent.process->linked_by_go) starters_.insert(parent.ordinal);
  StartPauses(parent);
  StartPauses(child);
  if (parent.process == child.process && node_.config->PausesAnywhere() && !own_.is_empty()) {
    audit_.OnThreadStart(*parent.process, true);
  }
}

void LineStops::BeginTurn(const Thread& thread) {
  if (windows_ != nullptr) return FollowWindow(thread);
  Space& space = SpaceOf(thread);
  space.hits.ApplyBudget(node_, thread, &space.breakpoints);
  space.hits.BeginTurn(thread.tid, &space.breakpoints);
}

void LineStops::WatchAll(const Thread& thread) {
  Space& space = SpaceOf(thread);
  space.breakpoints.Change(thread.tid, 0, UINT64_MAX, [&](Breakpoint& breakpoint) {
    const bool may_be_detour = windows_ != nullptr && breakpoint.sites.back().is_near_call;
    if (breakpoint.table->has_lines && !may_be_detour) breakpoint.watch_hits_left = kWatchedHits;
  });
  if (space.python.has_value()) space.python->WatchAll(thread.tid);
}

void LineStops::GiveUp(const Thread& thread) {
  Space& space = SpaceOf(thread);
  space.is_given_up = true;
  space.breakpoints.Change(thread.tid, 0, UINT64_MAX, [&](Breakpoint& breakpoint) {
    if (report_ != nullptr && breakpoint.table->has_lines) report_->given_up.insert(breakpoint.table->binary);
    breakpoint.covers = false;
    breakpoint.pause_hits_left = breakpoint.watch_hits_left = 0;
  });
  space.breakpoints.Forget(0, UINT64_MAX);
}

void LineStops::Remove(const Thread& thread) {
  GiveUp(thread);
  if (Space& space = SpaceOf(thread); space.python.has_value()) space.python->Remove(thread.tid);
}

bool LineStops::RequestExitStop(const Thread& thread) {
  const auto pending = maps_code_.find(thread.ordinal);
  if (pending != maps_code_.end()) pending->second.has_own_stop = true;
  return pending != maps_code_.end();
}

bool LineStops::StepOver(Thread& thread, bool is_stepped, absl::FunctionRef<void()> step) {
  Space& space = SpaceOf(thread);
  if (space.hits.has_parked() && CouldOthersRun(node_)) space.hits.Unpark(thread.tid, &space.breakpoints);
  const auto at = at_breakpoint_.extract(thread.ordinal);
  if (at.empty()) return false;
  Breakpoint* breakpoint = space.breakpoints.At(at.mapped());
  if (space.python.has_value() && space.python->entry().address == at.mapped()) breakpoint = &space.python->entry();
  if (breakpoint == nullptr || !breakpoint->is_set) return false;
  is_displaced_ = !is_stepped && thread.regs.instruction() == at.mapped() && space.displaced.Begin(thread, *breakpoint);
  if (PROBE_IF("pauses: a displaced step", is_displaced_)) return false;
  thread.regs.WriteChanges(thread.tid);
  SetBreakpoint(thread.tid, false, breakpoint);
  step();
  SetBreakpoint(thread.tid, true, breakpoint);
  return true;
}

LineStops::Stop LineStops::OnStop(Thread& thread, int status) {
  const bool was_displaced = std::exchange(is_displaced_, false);
  if (!WIFSTOPPED(status)) return Stop::kOther;
  if (const auto pending = maps_code_.extract(thread.ordinal); !pending.empty()) {
    if (Registers registers; registers.Read(thread.tid) && registers.result() > 0) {
      const auto start = static_cast<uint64_t>(registers.result());
      Scan(thread, start, start + pending.mapped().length);
    }
    if (pending.mapped().has_own_stop && WSTOPSIG(status) == (SIGTRAP | 0x80)) return Stop::kHandled;
  }
  if (status >> 16 == PTRACE_EVENT_SECCOMP) return thread.regs.Read(thread.tid) ? OnCall(thread) : Stop::kOther;
  const Space& space = SpaceOf(thread);
  const bool may_be_ours = status >> 8 == SIGTRAP && (!space.breakpoints.empty() || space.python.has_value());
  if ((!was_displaced && !may_be_ours) || !thread.regs.Read(thread.tid)) return Stop::kOther;
  if (was_displaced) SpaceOf(thread).displaced.End(thread);
  return may_be_ours ? OnTrap(thread) : Stop::kOther;
}

LineStops::Stop LineStops::OnCall(Thread& thread) {
  Space& space = SpaceOf(thread);
  if (space.is_java) {
    if (const std::optional<AgentRequest> request = ReadAgentRequest(thread)) return OnAgentRequest(thread, *request);
  }
  if (std::exchange(space.may_have_python, false) && !space.python.has_value()) {
    space.python = PythonCoverage::Install(&node_, thread, &own_, covers() ? report_ : nullptr);
  }
  const uint64_t call = thread.regs.call();
  const std::array<uint64_t, 6> arguments = thread.regs.arguments();
  if (call == SYS_rt_sigaction && arguments[0] == SIGTRAP) OnTrapAction(thread);
  if (may_pause()) OnCallWithPauses(thread);
  const bool maps = call == SYS_mmap || call == SYS_mprotect || call == SYS_pkey_mprotect;
  if (!maps || (arguments[2] & PROT_EXEC) == 0) return Stop::kOther;
  // On arm64, the loader enables branch protection with mprotect.
  if (call != SYS_mmap && (arguments[2] & ~uint64_t{PROT_READ | PROT_WRITE | PROT_EXEC}) != 0) return Stop::kOther;
  if (call != SYS_mmap || (arguments[2] & PROT_WRITE) != 0) {
    GiveUp(thread);
  } else if (space.is_scanned) {
    maps_code_[thread.ordinal] = {arguments[1]};
  }
  return Stop::kOther;
}

void LineStops::OnCallWithPauses(Thread& thread) {
  const std::optional<PythonCoverage>& python = SpaceOf(thread).python;
  audit_.OnCall(thread, SpaceOf(thread).reach(), SpaceOf(thread).seeks_python || (python && python->has_pauses()));
  if (const std::optional<std::string> resource = ResourceToShare(thread)) StartPausesIfShared(thread, *resource);
  // The second run of a double check single-steps instead, and so tests the copies.
  // A debugger must see each instruction at its own address. A window's breakpoints are removed at their first hit.
  const bool may_displace = windows_ == nullptr && !node_.config->differ && node_.config->driver == nullptr &&
                            !thread.process->has_own_filter && thread.lateness.planned.empty();
  if (Space& space = SpaceOf(thread); may_displace && space.pauses && !space.breakpoints.empty()) {
    space.displaced.Prepare(thread);
  }
}

// Go handles every signal, but never runs the user's code with SIGTRAP blocked.
void LineStops::OnTrapAction(const Thread& thread) {
  uint64_t handler = 0;
  if (thread.process->linked_by_go || !ReadValue(thread.tid, thread.regs.arguments()[1], &handler) || handler == 0)
    return;
  PROBE("pauses: a process handles SIGTRAP");
  SpaceOf(thread).handles_traps = true;
  Remove(thread);
  for (const auto& other : node_.threads) {
    if (other->process == thread.process) other->lateness.planned.clear();
  }
}

LineStops::Stop LineStops::OnTrap(Thread& thread) {
  Space& space = SpaceOf(thread);
  siginfo_t info;
  if (ptrace(PTRACE_GETSIGINFO, thread.tid, nullptr, &info) != 0) return Stop::kOther;
  const std::optional<uint64_t> address = BreakpointAddress(info, thread.regs);
  if (space.python.has_value() && PythonCoverage::IsInJumps(thread.regs.instruction())) {
    Stop stop = Stop::kHandled;
    const auto at_line = [&](const SourceLine& line) { stop = OnPythonLine(thread, line); };
    if (address.has_value()) space.python->OnJump(thread, at_line);
    return stop;
  }
  if (!address.has_value()) return Stop::kOther;
  const bool is_entry = space.python.has_value() && space.python->entry().address == *address;
  Breakpoint* breakpoint = is_entry ? &space.python->entry() : space.breakpoints.At(*address);
  if (breakpoint == nullptr || !breakpoint->is_set) return Stop::kOther;
  if (thread.regs.instruction() != *address) SetInstruction(*address, &thread.regs);
  at_breakpoint_[thread.ordinal] = *address;
  // Most threads continue at once, and their registers are written then.
  if (is_entry || node_.watch != nullptr) thread.regs.WriteChanges(thread.tid);
  if (is_entry) space.python->OnEntry(thread);
  const Stop stop = is_entry ? Stop::kHandled : OnBreakpoint(thread, *breakpoint);
  if (stop == Stop::kPaused) thread.regs.WriteChanges(thread.tid);
  return stop;
}

// A decision keeps its key when other pauses are removed. A goroutine's thread and id depend on those pauses, so its
// decisions are named by the order of arrival.
LinePoint LineStops::Visit(const Thread& thread, uint64_t site, uint64_t goroutine) {
  LinePoint point{.site = site, .actor = goroutine != 0 ? goroutine : thread.ordinal};
  point.has_started_threads = starters_.contains(thread.ordinal);
  point.visit = ++visits_[{site, point.actor}];
  Key key = Key("line").Add(node_.index).Add(node_.incarnation).Add(site);
  point.key = (goroutine != 0 ? key.Add(++visits_[{site, kAnyActor}]) : key.Add(point.actor).Add(point.visit)).hash();
  return point;
}

void LineStops::ReportVisit(Thread& thread, const LinePoint& point, int64_t pause) {
  node_.config->at_line({point.key, point.site, point.actor, point.visit, pause, visited_line_}, [&] {
    if (!visited_line_.function.empty()) return visited_line_.function;
    if (!finder_.has_value()) finder_.emplace(node_.config->sources, ProjectOf(*node_.spec));
    thread.regs.WriteChanges(thread.tid);
    return finder_->LineOfInstruction(thread).function;
  });
}

LineStops::Stop LineStops::PauseAt(Thread& thread, const std::optional<LinePoint>& point, SourceLine line) {
  visited_line_ = std::move(line);
  return point.has_value() && IsLateAtLine(node_, thread, *point) ? Stop::kPaused : Stop::kHandled;
}

LineStops::Stop LineStops::OnBreakpoint(Thread& thread, Breakpoint& breakpoint) {
  const LineTable& table = *breakpoint.table;
  const LineTable::Site& site = breakpoint.sites.back();
  const Goroutine goroutine = table.is_go ? RunningGoroutine(thread.tid, GoroutineRegister(thread.regs)) : Goroutine();
  if (std::exchange(breakpoint.covers, false)) {
    for (const LineTable::Site& each : breakpoint.sites) report_->files[table.files[each.file]][each.line] = true;
  }
  if (breakpoint.watch_hits_left > 0) --breakpoint.watch_hits_left;
  if (node_.watch != nullptr && table.has_lines)
    node_.watch->AtLine(thread, {table.files[site.file], site.line}, goroutine);
  const bool is_point = breakpoint.is_pause_point();
  if (Space& space = SpaceOf(thread); is_point && windows_ != nullptr) {
    breakpoint.pause_hits_left = 0;
    space.unarmed.Add(breakpoint.sites.back().name, breakpoint.address);
  } else if (is_point) {
    space.hits.Spend(thread.tid, breakpoint, draws_.first_hits(), !CouldOthersRun(node_), &space.breakpoints);
    space.hits.ApplyBudget(node_, thread, &space.breakpoints);
  }
  SetBreakpoint(thread.tid, breakpoint.is_needed(), &breakpoint);
  if (!is_point) return Stop::kHandled;
  std::optional<LinePoint> point = windows_ ? windows_->Visit(site.name) : Visit(thread, site.name, goroutine.id);
  if (!point.has_value()) return Stop::kHandled;
  point->may_step = true;
  point->enters_call = site.enters_call;
  if (site.writes_map) point->map = SecondGoArgument(thread.regs);
  point->is_line = table.has_lines;
  return PauseAt(thread, point, table.has_lines ? SourceLine{table.files[site.file], site.line} : SourceLine());
}

LineStops::Stop LineStops::OnAgentRequest(Thread& thread, const AgentRequest& request) {
  using Kind = AgentRequest::Kind;
  const bool is_class = request.kind == Kind::kOwnClass || request.kind == Kind::kLibraryClass;
  const bool is_selected = is_class && own_.Has(request.line.file, request.kind == Kind::kOwnClass);
  bool rests = false;
  std::optional<LinePoint> point;
  if (request.kind == Kind::kSite && windows_ != nullptr) {
    point = VisitJavaSite(request.name, &rests);
  } else if (request.kind == Kind::kSite && (draws_.IsSlow(request.name) || AimedHits(request.name) > 0)) {
    point = Visit(thread, request.name, 0);
  }
  thread.regs.SkipCall(is_selected || rests ? 0 : -ENOENT);
  thread.regs.WriteChanges(thread.tid);
  SpaceOf(thread).has_agent = true;
  if (is_selected) SpaceOf(thread).has_lines = true;
  if (is_class) return Stop::kHandled;
  if (request.kind == Kind::kTick) {
    SpendTime(node_, thread, kJavaTick);
    return Stop::kPaused;
  }
  PROBE("pauses: a line of Java");
  java_lines_[thread.ordinal] = request.line;
  if (node_.watch != nullptr) node_.watch->AtLine(thread, request.line, {});
  return PauseAt(thread, point, request.line);
}

}  // namespace gyre
