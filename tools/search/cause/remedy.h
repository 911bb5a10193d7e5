// Remedy: an intervention, that is, one small change to a run to test whether the run then passes. Plain values.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/run/config.h"
#include "tools/trace/trace.h"

namespace gyre {

struct Remedy {
  std::string how;           // a stable identifier: "in-order", "once", ...
  EventId about = kNoEvent;  // the message, fault or decision that is changed
  std::vector<Decision> overrides = {};
  std::optional<std::vector<Fault>> faults = {};  // replaces the run's faults
  std::string node = {};                          // excluded from a fault

  RunConfig AppliedTo(RunConfig config) const;
  // True if the remedy undoes a fault, a loss, a duplicate or a reordering. A calm run has none of these.
  bool UndoesBadLuck() const;
  // Equal for remedies that make the same run.
  std::string Identity() const;
};

// Collects the remedies for one fact, smallest change first. Skips a remedy that is impossible, or is for kNoEvent.
class Remedies {
 public:
  // Both are borrowed; the trace is that of the config's run.
  Remedies(const RunConfig& config, const Trace& trace) : config_(config), trace_(trace) {}

  // The message of `delivery` arrives just before that of `other`.
  void InOrder(EventId delivery, EventId other);
  // The message of `end` arrives: at once if it was delivered, after the usual time if it was dropped.
  void InTime(EventId end);
  // The same, or otherwise without the lag that delayed it.
  void Hurried(EventId end);
  // The answer of `end`, which was lost or late, arrives just before the request `again` would be sent.
  void JustInTime(EventId end, EventId again);
  // The partition ends as the message of `end` arrives.
  void Healed(EventId end);
  // The same message arrives just after that of `other`, which it follows anyway.
  void RightAfter(EventId delivery, EventId other);
  // The message of `delivery` is held back until the event `other` has happened.
  void HeldBack(EventId delivery, EventId other);
  // The same, but it stays just ahead of `other`.
  void NearlyHeldBack(EventId delivery, EventId other);
  // The message of a drop arrives, long after it would have.
  void Belated(EventId drop);
  void Once(EventId delivery);
  // A duplicated message arrives only as its copy.
  void OnlyCopy(EventId copy);
  void Lost(EventId delivery);
  // A request that was sent again arrives only in this delivery.
  void OnlyThis(EventId delivery);
  // The decisions take their defaults: no preemption, the newest state, no data lost from a disk.
  void Default(const char* how, const std::vector<EventId>& decisions);
  // A client's request reaches its node only when the operation of `other` has been answered. Invoking it later would
  // hold up all operations after it.
  void After(EventId request, EventId other);
  // The operation of `request` is not invoked.
  void LeftOut(EventId request);
  void Without(EventId fault);
  void Spares(EventId fault, uint32_t node);
  // The fault, and all later ones, come kPostponed later.
  void Later(EventId fault);
  // From `death` on, that node or every node is paused instead of killed.
  void Paused(EventId death, std::optional<uint32_t> node);

  const Trace& trace() const { return trace_; }
  const std::vector<Remedy>& all() const { return all_; }

 private:
  void Delay(const char* how, EventId about, const TraceEvent& send, Duration delay);
  std::optional<size_t> PlaceInPlan(EventId fault) const;
  // The run's faults, changed so that from the fault `from` on, none kills that node, or any node.
  std::vector<Fault> WithoutDeaths(EventId from, std::optional<uint32_t> node) const;
  std::vector<Fault> WithPauses(EventId from, std::optional<uint32_t> node) const;

  const RunConfig& config_;
  const Trace& trace_;
  std::vector<Remedy> all_;
};

inline constexpr Duration kPostponed = Milliseconds(300);

// The JSON of a fault or of a finding's facts; null for other events.
Json DetailsOf(const TraceEvent& event);
// The last fault before `event` whose act is `f`, or kNoEvent. With a node: the last one that names it.
EventId LastFault(const Trace& trace, EventId event, std::string_view f, std::optional<uint32_t> node = {});
// The kill or power failure that ended a node.
EventId FaultOfDeath(const Trace& trace, EventId death);

}  // namespace gyre
