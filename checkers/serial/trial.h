// How the trials of the serial checker appear in a history. Plain values.
//
// A trial lies between two markers. It repeats a prefix and the operations `a` and `b` several times, each time on a
// new key. The key says how the operations ran, so that logs and SQL statements say so too.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/json.h"
#include "sim/history/op.h"

namespace gyre {

// The `f` of the markers. A user's `f` has no slash.
inline constexpr std::string_view kWalkTrial = "serial/walk";
inline constexpr std::string_view kRaceTrial = "serial/race";
inline constexpr std::string_view kFaultTrial = "serial/interrupt";
inline constexpr std::string_view kEndOfTrial = "serial/end";
inline constexpr std::string_view kRetryOfTrial = "serial/retry";  // the next call replaces the last one

inline bool BeginsTrial(std::string_view f) { return f == kWalkTrial || f == kRaceTrial || f == kFaultTrial; }
inline bool IsTrialMarker(std::string_view f) { return BeginsTrial(f) || f == kEndOfTrial || f == kRetryOfTrial; }

inline bool IsOfTrial(const Json& witness) { return witness.Find("orders") != nullptr; }

enum class RunMode : char {
  kSerial = 's',
  kImmediate = 'i',  // serial, but without the wait between `a` and `b`
  kLate = 'l',       // serial, with a long wait before one step
  kSlowClock = 'd',  // serial, and each clock read of a server is delayed during a step
  kSlowOperation = 'o',
  kSlowWorker = 'q',
  kConcurrent = 'c',
  kInterrupted = 'f',
  kAfterFaults = 'r',
  kAroundFault = 'e',  // serial, before or after a fault that interrupts nothing
  kUntouched = 'u',    // only observed
  kUnchecked = 'w',
};

// Whether a run of that mode can serve as a model.
inline bool IsSerial(RunMode mode) {
  return mode == RunMode::kSerial || mode == RunMode::kImmediate || mode == RunMode::kLate;
}

// "t003r012sba" is run 12 of trial 3: a serial one, in which `b` begins before `a`. All keys have the same length,
// because results may contain sizes.
std::string TrialKey(size_t trial, size_t run, RunMode mode, std::string_view order);

struct TrialCall {
  std::string f;
  Json arguments;
  uint32_t invoke = 0;  // the position in the history
  Instant from;
  Instant to = {};
  OpType outcome = OpType::kInfo;
  Json value = {};    // the result or the error
  Json refusal = {};  // of the attempt before, if this call is a retry
};

inline bool IsError(const TrialCall& call) { return call.outcome == OpType::kInfo; }
inline bool IsCured(const TrialCall& call) { return call.outcome == OpType::kOk && !call.refusal.is_null(); }

// The refusal without keys, ids and times.
std::string KindOfRefusal(const Json& refusal);

struct Observation {
  std::vector<TrialCall> calls;
  size_t steps = 0;  // of the whole trial, before this observation
};

struct KeyRun {
  std::string key;
  RunMode mode = RunMode::kUnchecked;
  std::string order;                  // of the invocations: "ab", "ba", "a", "b" or ""
  std::vector<TrialCall> steps = {};  // the prefix, and then `order`
  std::vector<Observation> observations = {};
};

// Whether all steps have succeeded, and the last observation has had no error.
bool IsComplete(const KeyRun& run);

// A run without calls, or nullopt if `key` is null or not a trial's key.
std::optional<KeyRun> RunOfKey(const Json* key);

struct SerialTrial {
  std::string kind;
  uint32_t marker = 0;  // the position in the history
  size_t prefix = 0;    // its length
  bool is_symmetric = false;
  bool has_ended = false;  // before that, a difference may only be a worker that is late
  std::vector<KeyRun> runs = {};
};

// The order of a concurrent run without its refused operations. REQUIRES: the run has all its steps.
std::string AcceptedOrderOf(const KeyRun& run, const SerialTrial& trial);

// Collects the trials of a history, one entry at a time.
class TrialLog {
 public:
  explicit TrialLog(size_t calls_per_observation) : calls_per_observation_(calls_per_observation) {}

  void Add(const Op& op, uint32_t position);
  const std::vector<SerialTrial>& trials() const { return trials_; }
  size_t calls() const { return calls_; }
  // REQUIRES: a call has come after the last marker.
  const TrialCall& last_call() const { return last_calls_->back(); }

 private:
  struct Place {
    size_t run = 0;
    std::optional<size_t> observation = {};
    size_t call = 0;
  };

  void AddInvocation(const Op& op, uint32_t position);

  const size_t calls_per_observation_;
  std::vector<SerialTrial> trials_;
  std::map<ProcessId, Place> in_flight_;          // in the last trial
  std::vector<TrialCall>* last_calls_ = nullptr;  // those of the last invocation
  size_t calls_ = 0;
  size_t steps_ = 0;
  Json refusal_;  // for the next call
};

}  // namespace gyre
