#include "sim/host/debug/navigator.h"

#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "sim/host/arch/call_numbers.h"
#include "sim/host/debug/process_view.h"
#include "sim/host/debug/stacks.h"

namespace gyre::debug {
namespace {

std::optional<uint64_t> ValueAt(pid_t tid, const WatchedRange& range) {
  uint64_t value = 0;
  return ReadMemory(tid, range.address, &value, range.size) ? std::optional(value) : std::nullopt;
}

}  // namespace

Navigator::Navigator(Channel* channel, const volatile int* interrupted, std::function<int64_t()> now)
    : channel_(*channel), interrupted_(interrupted), now_(std::move(now)) {
  AwaitMove();
}

void Navigator::ReportEnd(std::string result) {
  channel_.Send(Reply{.stop = {.reason = Stop::Reason::kRunEnded}, .bytes = std::move(result)});
}

Navigator::ProcessFacts& Navigator::Facts() {
  const auto [facts, is_new] = processes_.try_emplace(thread_id().process());
  if (is_new) facts->second.program = ProgramOf(node(), thread());
  return facts->second;
}

const std::vector<uint64_t>& Navigator::Breakpoints() {
  static const auto& none = *new std::vector<uint64_t>;
  const Conditions& conditions = request_.conditions;
  const bool is_ignored = here().segment < request_.first_segment || (request_.is_alone && !IsRequestedThread());
  if (conditions.breakpoints.empty() || is_ignored || Facts().program != conditions.program) return none;
  if (!Facts().breakpoints.has_value()) Facts().breakpoints = ValidBreakpoints(thread(), conditions.breakpoints);
  return *Facts().breakpoints;
}

bool Navigator::WantsInterruption() {
  return request_.kind == Request::Kind::kRun && *interrupted_ != 0 && Facts().program == request_.conditions.program;
}

bool Navigator::BeginSegment() {
  const uint64_t call = thread().regs.call();
  maps_code_ = call == SYS_mmap || call == SYS_mprotect;
  const Needs needs = NextNeeds();
  return needs.steps || needs.calls || !needs.breaks.empty() || WantsInterruption() ||
         here().segment == target_.target().segment || here().segment == anchor_.target().segment;
}

Needs Navigator::NextNeeds() {
  Needs needs = {.steps = request_.steps && IsRequestedThread(), .breaks = Breakpoints()};
  for (const WatchedValue& each : watched_) {
    if (each.watchpoint.owner.process() != thread_id().process()) continue;
    needs.watches.push_back(each.watchpoint.range);
    needs.calls = true;  // a write by the kernel raises no trap
  }
  target_.AddNeeds(here().segment, &needs);
  anchor_.AddNeeds(here().segment, &needs);
  if (IsTraced()) trail_->AddNeeds(&needs);
  return needs;
}

// gyre may have emulated the instruction between two segments.
bool Navigator::HasStepped(const Boundary& boundary) const {
  if (!request_.steps || !IsRequestedThread()) return false;
  return boundary.is_step || boundary.follows_call ||
         (boundary.is_arrival && boundary.regs.instruction() != step_start_);
}

// As in gdb, a write counts only if it changes the value.
std::optional<WatchedRange> Navigator::HitWatchpoint(const Boundary& boundary) {
  std::optional<WatchedRange> hit;
  for (WatchedValue& each : watched_) {
    const WatchedRange& range = each.watchpoint.range;
    if (each.watchpoint.owner.process() != thread_id().process()) continue;
    const std::optional<uint64_t> before = std::exchange(each.value, ValueAt(thread().tid, range));
    const bool has_changed = before.has_value() && each.value.has_value() && before != each.value;
    if (has_changed || (range.includes_reads != 0 && std::ranges::count(boundary.accessed, range) > 0)) hit = range;
  }
  return hit;
}

Stop Navigator::StopHere(Stop::Reason reason) const {
  return {.reason = reason, .thread = thread_id(), .time = now_(), .registers = ReadDescribedRegisters(thread().tid)};
}

// A hot breakpoint makes a long list of moves, so each hit only notes how much of it is its own.
void Navigator::NoteHit(Stop stop) {
  stop.position.segment = here().segment;
  const size_t known = !reply_.earlier.empty() && reply_.earlier[0].position.segment == here().segment ? hit_moves_ : 0;
  if (known > 0) stop.position.moves = std::move(reply_.earlier[0].position.moves);
  // The last move of the earlier hit may have grown since.
  const size_t kept = known > 0 ? known - 1 : 0;
  stop.position.moves.resize(kept);
  stop.position.moves.insert(stop.position.moves.end(), here().moves.begin() + static_cast<ptrdiff_t>(kept),
                             here().moves.end());
  hit_moves_ = here().moves.size();
  reply_.earlier.resize(1);
  reply_.earlier[0] = std::move(stop);
}

void Navigator::OnBoundary(const Boundary& boundary) {
  const std::optional<WatchedRange> watched = HitWatchpoint(boundary);
  const bool is_at_break = boundary.is_arrival && std::ranges::count(Breakpoints(), boundary.regs.instruction()) > 0;
  const bool is_target = target_.Reaches(here().segment, boundary);
  if (anchor_.Reaches(here().segment, boundary)) has_passed_anchor_ = true;
  if (IsTraced() && watched.has_value()) trail_->NoteWatched(*watched);
  if (IsTraced() && !is_target) trail_->OnBoundary(boundary, here(), StopHere(Stop::Reason::kArrived));

  const bool is_watched = watched.has_value() && (!request_.is_alone || IsRequestedThread());
  const auto hit = [&] {
    Stop stop = StopHere(is_watched ? Stop::Reason::kWatchpoint : Stop::Reason::kBreakpoint);
    stop.watched = watched.value_or(WatchedRange());
    return stop;
  };
  // The write that a watchpoint reports at the target came before the target.
  if (request_.kind == Request::Kind::kFindLastHit && (is_watched || (is_at_break && !is_target))) NoteHit(hit());
  if (request_.kind == Request::Kind::kRun && (is_watched || (is_at_break && !HasStepped(boundary)))) {
    return StandAt(hit());
  }
  if (is_target || HasStepped(boundary)) return StandAt(StopHere(Stop::Reason::kArrived));
  if (boundary.is_start && WantsInterruption()) StandAt(StopHere(Stop::Reason::kInterrupted));
}

void Navigator::EndSegment(std::optional<int> status) {
  if (maps_code_ && processes_.contains(thread_id().process())) Facts().breakpoints.reset();
  if (here().segment != target_.target().segment) return;
  reply_.is_lost = !target_.target().is_end();
  Stop stop = StopHere(Stop::Reason::kArrived);
  const bool has_signal = status.has_value() && WIFSTOPPED(*status) && *status >> 16 == 0;
  if (has_signal && (WSTOPSIG(*status) & 0x7f) != SIGTRAP) stop.signal = WSTOPSIG(*status);
  StandAt(std::move(stop));
}

void Navigator::StandAt(Stop stop) {
  stop.position = here();
  reply_.stop = std::move(stop);
  if (trail_.has_value()) {
    Registers last;
    if (const Thread* traced = Find(request_.thread, false).second) last.Read(traced->tid);
    trail_->Finish(last, &reply_);
  }
  channel_.Send(std::exchange(reply_, {}));
  AwaitMove();
}

void Navigator::AwaitMove() {
  mappings_.clear();
  for (Request request; channel_.Receive(&request); channel_.Send(Inspect(request))) {
    if (request.kind > Request::Kind::kTrail) continue;
    request_ = std::move(request);
    return BeginMove();
  }
  _exit(0);
}

void Navigator::BeginMove() {
  target_ = Follower(request_.target);
  anchor_ = Follower(request_.anchor);
  has_passed_anchor_ = false;
  trail_.reset();
  if (request_.kind == Request::Kind::kTrail) trail_.emplace(std::move(request_.stack), request_.enters_call);
  for (auto& [process, facts] : processes_) facts.breakpoints.reset();
  watched_.clear();
  for (const Watchpoint& watchpoint : request_.conditions.watchpoints) {
    const Thread* owner = Find(watchpoint.owner, true).second;
    watched_.push_back({watchpoint, owner == nullptr ? std::nullopt : ValueAt(owner->tid, watchpoint.range)});
  }
  Registers regs;
  if (const Thread* stepping = Find(request_.thread, false).second) regs.Read(stepping->tid);
  step_start_ = regs.instruction();
}

std::pair<NodeState*, Thread*> Navigator::Find(const ThreadId& id, bool any_of_process) const {
  for (NodeState* each : running_nodes ? running_nodes() : std::vector<NodeState*>()) {
    for (const auto& candidate : each->threads) {
      const ThreadId other = IdOf(*each, *candidate);
      const bool matches = any_of_process ? other.process() == id.process() : other == id;
      if (matches && candidate->state != ThreadState::kDead) return {each, candidate.get()};
    }
  }
  return {nullptr, nullptr};
}

Reply Navigator::Inspect(const Request& request) {
  using Kind = Request::Kind;
  Reply reply;
  if (request.kind == Kind::kThreads || request.kind == Kind::kStacksAsText) {
    for (const NodeState* each : running_nodes()) {
      if (request.kind == Kind::kStacksAsText) reply.bytes += StacksOf(*each);
      if (request.kind == Kind::kThreads) std::ranges::move(ThreadsOf(*each), std::back_inserter(reply.threads));
    }
    return reply;
  }
  const auto [owner, found] = Find(request.thread, request.kind != Kind::kRegisters && request.kind != Kind::kStack);
  if (found == nullptr) return reply;
  if (request.kind == Kind::kRegisters) reply.bytes = ReadDescribedRegisters(found->tid);
  if (request.kind == Kind::kStack) reply.stack = StackOf(*found);
  if (request.kind == Kind::kImage) reply.image = ImageOf(*owner, *found);
  if (request.kind != Kind::kMemory && request.kind != Kind::kConstantMemory) return reply;
  const auto [known, is_new] = mappings_.try_emplace(found->tid);
  if (is_new) known->second = ReadMappings(found->tid);
  for (const Mapping& mapping : known->second) {
    if (request.address - mapping.start >= mapping.end - mapping.start) continue;
    if (request.kind == Kind::kConstantMemory && (mapping.writable || !mapping.path.starts_with('/'))) break;
    reply.bytes = ReadForDebugger(*found, mapping, request.address, request.size);
  }
  return reply;
}

}  // namespace gyre::debug
