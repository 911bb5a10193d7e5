// The seccomp program of the table of calls.
#include "sim/host/calls/call_filter.h"

#include <linux/seccomp.h>
#include <sys/syscall.h>

#include <cerrno>
#include <cstddef>
#include <cstring>
#include <map>
#include <utility>

#include "absl/types/span.h"
#include "sim/base/check.h"
#include "sim/host/arch/architecture.h"
#include "sim/host/arch/call_handler.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/calls/call_table.h"
#include "sim/host/calls/memory.h"
#include "sim/host/calls/write_guard.h"

namespace gyre {
namespace {

constexpr uint32_t kLoadNumber = offsetof(seccomp_data, nr);
// How many statements a conditional jump can pass over; an unconditional one all.
constexpr size_t kLongestJump = 255;
constexpr uint32_t ArgLow(uint8_t arg) { return static_cast<uint32_t>(offsetof(seccomp_data, args) + 8u * arg); }

sock_filter Statement(uint16_t code, uint32_t k) { return {code, 0, 0, k}; }
sock_filter Jump(uint16_t code, uint32_t k, uint8_t yes, uint8_t no) { return {code, yes, no, k}; }
sock_filter Decide(uint32_t action) { return Statement(BPF_RET | BPF_K, action); }

// Passes over the next statement unless what is loaded passes the row's test.
sock_filter JumpUnless(const CallRow& row) {
  switch (row.test) {
    case ArgTest::kEqual:
      return Jump(BPF_JMP | BPF_JEQ | BPF_K, row.operand, 0, 1);
    case ArgTest::kAtMost:
      return Jump(BPF_JMP | BPF_JGT | BPF_K, row.operand, 1, 0);
    case ArgTest::kAbove:
      return Jump(BPF_JMP | BPF_JGT | BPF_K, row.operand, 0, 1);
    case ArgTest::kHasBits:
      return Jump(BPF_JMP | BPF_JSET | BPF_K, row.operand, 0, 1);
    case ArgTest::kNone:
      break;
  }
  CHECK(false);
}

bool Writes(uint64_t nr) { return nr == SYS_write || nr == SYS_writev; }

constexpr uint32_t kDescriptors = 32;  // that FilterOptions::watched_writes can name

// Whether an allowed call stops all the same.
bool IsNeeded(const CallRow& row, const FilterOptions& options) {
  switch (row.stops_for) {
    case StopsFor::kNobody:
      return false;
    case StopsFor::kVirtualPids:
      return options.virtual_pids;
    case StopsFor::kFileChanges:
      return options.file_changes;
    case StopsFor::kFileReads:
      return options.file_reads;
    case StopsFor::kCopies:
      return options.closing;
    case StopsFor::kCommands:
      return options.owners || options.is_container;
    case StopsFor::kPublishedPorts:
      return options.published;
  }
  CHECK(false);
}

// What is decided of a call once its number is known.
using Body = std::vector<sock_filter>;

Body BodyOfWrites(uint32_t watched) {
  Body body = {Statement(BPF_LD | BPF_W | BPF_ABS, ArgLow(0))};
  for (uint32_t fd = 0; fd < kDescriptors; ++fd) {
    if ((watched >> fd & 1) == 0) continue;
    body.insert(body.end(), {Jump(BPF_JMP | BPF_JEQ | BPF_K, fd, 0, 1), Decide(SECCOMP_RET_TRACE)});
  }
  body.push_back(Decide(SECCOMP_RET_ALLOW));
  return body;
}

// Lets the calls of the handler (handled_calls.cc) pass, which it makes at its gate.
Body BodyOfGate(uint64_t nr) {
  const uint64_t gate = GateAddress();
  if (!PassesGate(nr)) return {};
  constexpr uint32_t kLow = offsetof(seccomp_data, instruction_pointer);
  return {Statement(BPF_LD | BPF_W | BPF_ABS, kLow),
          Jump(BPF_JMP | BPF_JEQ | BPF_K, static_cast<uint32_t>(gate), 0, 3),
          Statement(BPF_LD | BPF_W | BPF_ABS, kLow + 4),
          Jump(BPF_JMP | BPF_JEQ | BPF_K, static_cast<uint32_t>(gate >> 32), 0, 1), Decide(SECCOMP_RET_ALLOW)};
}

Body BodyOf(int nr, const std::vector<CallRow>& rows, const FilterOptions& options) {
  const uint64_t number = static_cast<uint64_t>(nr);
  if (options.watched_writes != 0) {
    return Writes(number) ? BodyOfWrites(options.watched_writes) : Body{Decide(SECCOMP_RET_ALLOW)};
  }
  if (options.watch_memory && IsMemoryCall(number)) return {Decide(SECCOMP_RET_TRACE)};
  const bool is_absent = rows.empty() || rows[0].rule == CallRule::kRefuse;
  if (options.owners && is_absent && IsReported(number)) return {Decide(SECCOMP_RET_TRACE)};
  Body body = BodyOfGate(number);
  for (const CallRow& row : rows) {
    const bool is_needed = IsNeeded(row, options);
    const bool traps = row.rule == CallRule::kTrap || (is_needed && row.test == ArgTest::kNone);
    if (row.rule == CallRule::kTrapArg || (is_needed && !traps)) {
      body.insert(body.end(), {Statement(BPF_LD | BPF_W | BPF_ABS, ArgLow(row.arg)), JumpUnless(row),
                               Decide(SECCOMP_RET_TRACE)});
    }
    if (!traps && row.rule != CallRule::kRefuse) continue;
    body.push_back(Decide(traps ? SECCOMP_RET_TRACE : SECCOMP_RET_ERRNO | static_cast<uint32_t>(row.error)));
    return body;
  }
  // A node without a pid namespace has no mount namespace either, so a WriteGuard checks its calls.
  const uint32_t allowed = options.virtual_pids && IsGuarded(number) ? SECCOMP_RET_TRACE : SECCOMP_RET_ALLOW;
  body.push_back(Decide(!rows.empty() ? allowed : SECCOMP_RET_ERRNO | ENOSYS));
  return body;
}

bool SameBody(const Body& one, const Body& other) {
  return one.size() == other.size() && std::memcmp(one.data(), other.data(), one.size() * sizeof(sock_filter)) == 0;
}

// The numbers from `first` to the next one's are decided alike.
struct NumberRange {
  uint32_t first;
  Body body;
};

std::vector<NumberRange> RangesOf(const FilterOptions& options) {
  std::map<int, std::vector<CallRow>> rows;  // by number
  for (const CallRow& row : CallRows()) rows[row.nr].push_back(row);
  std::vector<NumberRange> ranges;
  for (int nr = 0; nr <= kCallLimit; ++nr) {
    Body body = BodyOf(nr, rows[nr], options);
    if (ranges.empty() || !SameBody(ranges.back().body, body)) {
      ranges.push_back({static_cast<uint32_t>(nr), std::move(body)});
    }
  }
  return ranges;
}

// Appends a binary search for the call's number: row by row, it would take longer than the rest of a call. What is
// always allowed costs nothing, as the kernel remembers it. The kernel compiles the program at each start of a node, so
// neighbours that are decided alike are one range.
void AppendSearch(absl::Span<const NumberRange> ranges, std::vector<sock_filter>* program) {
  if (ranges.size() == 1) {
    program->insert(program->end(), ranges[0].body.begin(), ranges[0].body.end());
    return;
  }
  const size_t half = ranges.size() / 2;
  std::vector<sock_filter> lower;
  AppendSearch(ranges.subspan(0, half), &lower);
  if (lower.size() <= kLongestJump) {
    program->push_back(Jump(BPF_JMP | BPF_JGE | BPF_K, ranges[half].first, static_cast<uint8_t>(lower.size()), 0));
  } else {
    program->push_back(Jump(BPF_JMP | BPF_JGE | BPF_K, ranges[half].first, 0, 1));
    program->push_back(Statement(BPF_JMP | BPF_JA, static_cast<uint32_t>(lower.size())));
  }
  program->insert(program->end(), lower.begin(), lower.end());
  AppendSearch(ranges.subspan(half), program);
}

// The beginning of each program: 32-bit calls have other numbers.
std::vector<sock_filter> OfThisMachine() {
  return {Statement(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, arch)),
          Jump(BPF_JMP | BPF_JEQ | BPF_K, kAuditArchitecture, 1, 0), Decide(SECCOMP_RET_KILL_PROCESS)};
}

}  // namespace

// The C library tries rseq in every thread.
bool IsReported(uint64_t nr) { return nr != SYS_rseq; }

bool IsWatched(uint64_t nr, const uint64_t* args, const FilterOptions& options) {
  const auto fd = static_cast<uint32_t>(args[0]);
  if (Writes(nr) && fd < kDescriptors && (options.watched_writes >> fd & 1) != 0) return true;
  if (options.watch_memory && IsMemoryCall(nr)) return true;
  for (const CallRow& row : CallRows()) {
    if (static_cast<uint64_t>(row.nr) != nr) continue;
    if (row.rule == CallRule::kTrap || (row.rule == CallRule::kTrapArg && Passes(row, args))) return true;
    if (IsNeeded(row, options) && Passes(row, args)) return true;
  }
  return false;
}

std::vector<sock_filter> MakeTracingFilter() {
  std::vector<sock_filter> program = OfThisMachine();
  program.push_back(Decide(SECCOMP_RET_TRACE));
  return program;
}

std::vector<sock_filter> MakeFilter(const FilterOptions& options) {
  std::vector<sock_filter> program = OfThisMachine();
  program.push_back(Statement(BPF_LD | BPF_W | BPF_ABS, kLoadNumber));
  AppendSearch(RangesOf(options), &program);
  return program;
}

}  // namespace gyre
