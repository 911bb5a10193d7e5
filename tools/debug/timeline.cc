// gdb steps back over a source line one instruction at a time, and reads only registers and code in between. One replay
// therefore records many instructions (sim/host/debug/trail.h). The next replay starts only when gdb reads data.
#include "tools/debug/timeline.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace gyre::debug {
namespace {

// gdb's own breakpoints are usually hit just before the current position, but may be hit very often in the whole run.
// So a reverse search first looks at this many recent segments.
constexpr uint64_t kRecentSegments[] = {64, 8192, UINT64_MAX};
constexpr uint64_t kStepsOfTrail = 256;
// Spare replays take CPU time from the current one, so they pay only in a slower run.
constexpr std::chrono::milliseconds kNoticeableDelay(300);

absl::Status NoMoreHistory() { return absl::OutOfRangeError(""); }

}  // namespace

absl::StatusOr<Reply> Timeline::Move(Request request, const Position& start) {
  const auto began = std::chrono::steady_clock::now();
  const bool is_ahead = request.kind == Request::Kind::kRun || start.segment > replay_position_.segment;
  if (replay_ == nullptr || !is_ahead) {
    replay_.reset();
    replay_ = spares_.TakeBefore(start.segment, wait_);
  }
  is_replay_here_ = false;
  const bool goes_back = !is_ahead && replay_position_.segment != 0;
  std::optional<Reply> reply = replay_ == nullptr ? std::nullopt : replay_->Ask(std::move(request), wait_);
  if (!reply.has_value() || reply->stop.reason == Stop::Reason::kRunEnded || reply->is_lost) replay_.reset();
  if (!reply.has_value()) return absl::CancelledError("The replay was interrupted.");
  if (reply->stop.reason == Stop::Reason::kRunEnded) return absl::OutOfRangeError(reply->bytes);
  if (reply->is_lost) return absl::DataLossError("The replay took another path, so it cannot reach that position.");
  replay_position_ = reply->stop.position;
  is_slow_ = is_slow_ || std::chrono::steady_clock::now() - began > kNoticeableDelay;
  if (goes_back && is_slow_) spares_.Refill(replay_position_.segment);
  return *std::move(reply);
}

absl::Status Timeline::Arrive(absl::StatusOr<Reply> reply) {
  if (!reply.ok()) return reply.status();
  stop_ = std::move(reply->stop);
  is_replay_here_ = true;
  trail_.reset();
  return absl::OkStatus();
}

absl::Status Timeline::GoTo(const Position& position) {
  return Arrive(Move({.kind = Request::Kind::kGo, .target = position}, position));
}

// The loader has mapped the libraries by then, and so gdb finds their symbols.
absl::Status Timeline::GoToStart(const std::string& program) {
  const Place start = map_.StartOf(program);
  if (!start.exists()) return absl::NotFoundError("No program has run.");
  if (absl::Status status = GoTo(start.position); !status.ok()) return status;
  const ProcessImage image = Inspect({.kind = Request::Kind::kImage, .thread = start.thread}).image;
  Request request = {.kind = Request::Kind::kRun, .thread = start.thread, .is_alone = true};
  request.conditions.program = image.program;
  for (const CodeRange& code : image.code) {
    if (image.loader.empty() || image.entry - code.start >= code.end - code.start) continue;
    request.conditions.breakpoints = {
        {image.entry, image.entry + 1, code.offset + image.entry - code.start, code.path}};
    Arrive(Move(request, {})).IgnoreError();  // the loader may fail before
  }
  stop_.reason = Stop::Reason::kArrived;
  return absl::OkStatus();
}

absl::Status Timeline::RunForward(Request request) {
  if (!is_replay_here_) {
    if (absl::Status status = GoTo(Position(stop_.position)); !status.ok()) return status;
  }
  // A step of the failing thread ends at the failure by itself.
  if (!request.is_alone) request.target = map_.NextFailure(request.conditions.program, stop_.position);
  if (request.steps && !request.target.is_end()) request.target = {};
  return Arrive(Move(std::move(request), {}));
}

absl::Status Timeline::RunBackward(const Conditions& conditions) {
  const Position here = stop_.position;
  const bool is_first_pass_enough = conditions.breakpoints.empty();
  if (is_first_pass_enough && conditions.watchpoints.empty()) return NoMoreHistory();
  for (const uint64_t recent : kRecentSegments) {
    const uint64_t first = is_first_pass_enough ? 0 : here.segment - std::min(recent, here.segment);
    absl::StatusOr<Reply> reply =
        Move({.kind = Request::Kind::kFindLastHit, .conditions = conditions, .target = here, .first_segment = first},
             {first});
    if (!reply.ok()) return reply.status();
    is_replay_here_ = true;
    if (reply->earlier.empty() || reply->earlier[0].position.segment < first) {
      if (first == 0) break;
      continue;
    }
    const Stop hit = reply->earlier[0];
    stop_ = hit;
    is_replay_here_ = false;
    trail_.reset();
    if (hit.reason != Stop::Reason::kWatchpoint) return absl::OkStatus();
    // gdb expects the position before the write.
    absl::Status status = StepBackward(hit.thread, conditions);
    stop_.reason = hit.reason;
    stop_.watched = hit.watched;
    return status;
  }
  return NoMoreHistory();
}

// Ever earlier positions from which the thread can be traced up to the current one.
std::vector<Position> Timeline::AnchorsBefore(const ThreadId& thread) const {
  using Kind = debug::Move::Kind;
  std::vector<Position> anchors;
  const Position& here = stop_.position;
  // A segment that begins in a system call has no instruction before that call returns.
  const bool is_near_start = here.moves.empty() || (here.moves.size() == 1 && here.moves[0].value == 1);
  if (stop_.thread == thread && !is_near_start) {
    Position anchor = here;
    const debug::Move last = anchor.moves.back();
    anchor.moves.pop_back();
    if (last.kind == Kind::kSteps) anchor.Append({last.kind, last.value - std::min(last.value, kStepsOfTrail)});
    if (last.kind == Kind::kCalls) anchor.Append({last.kind, last.value - 1});
    if (!anchor.moves.empty()) anchors.push_back(anchor);
    anchors.push_back({here.segment});
  }
  for (const uint64_t count : {2, 8, 64, 4096}) {
    const uint64_t segment = map_.EarlierSegment(thread, here.segment, count);
    if (segment != 0 && (anchors.empty() || anchors.back().segment != segment)) anchors.push_back({segment});
  }
  if (anchors.empty() && stop_.thread == thread && !here.moves.empty()) anchors.push_back({here.segment});
  return anchors;
}

absl::Status Timeline::RecordTrail(const ThreadId& thread, const Conditions& conditions) {
  Request request = {.kind = Request::Kind::kTrail, .thread = thread, .target = stop_.position};
  request.conditions.watchpoints = conditions.watchpoints;
  const bool continues = trail_.has_value() && trail_->thread == thread && trail_->stops.empty();
  std::vector<Position> anchors = AnchorsBefore(thread);
  if (continues && trail_->retry.segment != 0) {
    anchors.insert(anchors.begin(), trail_->retry);
    request.enters_call = trail_->retry_enters_call;
    request.stack = trail_->stack;
  } else {
    request.stack = Inspect({.kind = Request::Kind::kStack, .thread = thread}).stack;
  }
  trail_.reset();
  for (size_t i = 0; i < anchors.size();) {
    request.anchor = anchors[i];
    absl::StatusOr<Reply> reply = Move(request, anchors[i]);
    if (!reply.ok()) return reply.status();
    is_replay_here_ = true;
    if (!reply->earlier.empty()) {
      trail_ = {thread,       conditions.watchpoints,   std::move(reply->earlier),
                reply->retry, reply->retry_enters_call, std::move(request.stack)};
      return absl::OkStatus();
    }
    // The position is inside a call that was skipped.
    request.enters_call = reply->retry_enters_call;
    if (request.enters_call) anchors[i] = reply->retry;
    if (!request.enters_call) ++i;
  }
  return NoMoreHistory();
}

absl::Status Timeline::StepBackward(const ThreadId& thread, const Conditions& conditions) {
  const bool is_recorded = trail_.has_value() && trail_->thread == thread && !trail_->stops.empty() &&
                           trail_->watchpoints == conditions.watchpoints;
  if (absl::Status status = is_recorded ? absl::OkStatus() : RecordTrail(thread, conditions); !status.ok())
    return status;
  stop_ = std::move(trail_->stops.back());
  trail_->stops.pop_back();
  is_replay_here_ = false;
  return absl::OkStatus();
}

Reply Timeline::Inspect(Request request) {
  if (request.kind == Request::Kind::kRegisters && request.thread == stop_.thread) return {.bytes = stop_.registers};
  if (!is_replay_here_ && replay_ != nullptr && request.kind == Request::Kind::kMemory) {
    Request constant = request;
    constant.kind = Request::Kind::kConstantMemory;
    if (Reply reply = replay_->Ask(constant, wait_).value_or(Reply()); !reply.bytes.empty()) return reply;
  }
  if (!is_replay_here_)
    is_replay_here_ = Move({.kind = Request::Kind::kGo, .target = stop_.position}, stop_.position).ok();
  return is_replay_here_ ? replay_->Ask(std::move(request), wait_).value_or(Reply()) : Reply();
}

}  // namespace gyre::debug
