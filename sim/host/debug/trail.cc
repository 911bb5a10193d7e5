// A single step costs as much as ten thousand instructions, and a segment can have millions. So the thread steps only
// through the calls that lead to the target, and runs all other calls at full speed. A call can lead to the target only
// if its return address is on the target's stack. That holds just after the return too, since nothing has overwritten
// the address by then. If the guess is wrong, as with a goroutine whose stack has moved, the reply says where to retry.
#include "sim/host/debug/trail.h"

#include <cstring>
#include <utility>

#include "sim/host/arch/breakpoint.h"

namespace gyre::debug {
namespace {

constexpr size_t kMaxEntries = 512;

}  // namespace

Position Trail::Entry::ToPosition() const {
  Position position = *base;
  position.Append({Move::Kind::kSteps, steps});
  return position;
}

void Trail::AddNeeds(Needs* needs) const {
  if (return_address_.has_value()) {
    needs->breaks.push_back(*return_address_);
  } else {
    needs->steps = true;
  }
}

bool Trail::LeadsToTarget(uint64_t stack_pointer, uint64_t return_address) const {
  const uint64_t offset = stack_pointer - sizeof return_address - stack_.address;
  if (offset >= stack_.bytes.size() || stack_.bytes.size() - offset < sizeof return_address) return false;
  return std::memcmp(&stack_.bytes[offset], &return_address, sizeof return_address) == 0;
}

void Trail::OnBoundary(const Boundary& boundary, const Position& here, Stop stop) {
  ++steps_;
  if (!boundary.is_step || return_address_.has_value()) base_ = nullptr;
  const uint64_t address = boundary.regs.instruction();
  if (!boundary.is_arrival || return_address_.value_or(address) != address) return;
  return_address_.reset();
  if (base_ == nullptr) {
    base_ = std::make_shared<Position>(here);
    steps_ = 0;
  }
  if (entries_.size() == kMaxEntries) {
    retry_ = entries_.front().ToPosition();
    retry_enters_call_ = false;
    entries_.erase(entries_.begin(), entries_.begin() + kMaxEntries / 2);
  }
  Entry entry = {base_, steps_, boundary.regs.InDwarfOrder(), std::move(stop)};
  if (!entries_.empty() && entries_.back().general_registers == entry.general_registers) entries_.pop_back();
  const std::optional<ControlFlow> flow = ControlFlowOf(boundary.code, address);
  const bool is_call = flow.has_value() && flow->kind == ControlFlow::Kind::kCall;
  if (std::exchange(enters_call_, false) || !is_call || LeadsToTarget(boundary.regs.stack(), address + flow->length)) {
    return entries_.push_back(std::move(entry));
  }
  return_address_ = address + flow->length;
  retry_ = entry.ToPosition();
  retry_enters_call_ = true;
  entries_.clear();
}

void Trail::NoteWatched(const WatchedRange& range) {
  if (entries_.empty()) return;
  entries_.back().stop.reason = Stop::Reason::kWatchpoint;
  entries_.back().stop.watched = range;
}

void Trail::Finish(const Registers& last, Reply* reply) {
  if (!entries_.empty() && entries_.back().general_registers == last.InDwarfOrder()) entries_.pop_back();
  for (Entry& entry : entries_) {
    entry.stop.position = entry.ToPosition();
    reply->earlier.push_back(std::move(entry.stop));
  }
  reply->retry = retry_;
  reply->retry_enters_call = retry_enters_call_;
}

}  // namespace gyre::debug
