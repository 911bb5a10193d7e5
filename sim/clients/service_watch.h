// ServiceWatch: records which operations the system has served, and when. Episodes use it to see that the system works
// again. Owned by the simulation. One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/base/json.h"
#include "sim/base/time.h"
#include "sim/clients/client.h"

namespace gyre {

// An operation that reached its end after at least one request.
struct Attempt {
  enum class Wait : uint8_t {
    kEnough,
    kCutShort,  // it timed out, and a patient client might have got a result
    kLate,      // a patient client got a result, after the timeout
    kInVain,    // a patient client got none
  };

  uint32_t node = 0;  // index among the nodes that clients ask
  std::string f;
  Instant invoked;
  bool is_served = false;  // the system gave a real answer, and not a timeout or "unavailable"
  Json error;
  bool is_rejected = false;             // because of the data
  std::optional<uint32_t> thread = {};  // only if each client must recover
  Answer answer = Answer::kNone;
  bool is_probe = false;
  Instant completed = {};
  uint64_t arguments = 0;  // a hash
  Wait wait = Wait::kEnough;
};

class ServiceWatch {
 public:
  // The operations of one kind before the recovery check.
  struct Tally {
    uint64_t completed = 0;
    uint64_t served = 0;      // rejections included
    Instant last_served;      // when that operation was invoked
    bool is_failing = false;  // the last one was not served
  };
  using Tallies = std::map<std::string, Tally, std::less<>>;

  void OnInvoke(std::string_view f);
  // `is_answered` as in IsAnswered. Add follows if the operation made a request.
  void OnCompletion(std::string_view f, bool is_answered);
  void Add(const Attempt& attempt);
  void Listen(std::function<void(const Attempt&)> listener) { listeners_.push_back(std::move(listener)); }

  // The system has served operations that were invoked at this time or later. A read alone does not count, because a
  // cluster without a leader may still serve reads: it takes two kinds of operation, if the workload has two. A kind
  // that the workload no longer invokes, such as a single `create`, does not count as the second.
  std::optional<Instant> ServedSince() const;

  // Whether some kind of operation is served less than half as often as before the first fault, over the whole run.
  bool IsBehind() const;
  // The earliest last success of the kinds that have succeeded before and are failing now.
  std::optional<Instant> FailingSince() const;
  const Tallies& tallies() const { return tallies_; }
  uint64_t served() const { return served_; }

  // Called before each fault. Only the first call has an effect.
  void OnFault() {
    if (!before_faults_.has_value()) before_faults_ = tallies_;
  }
  // Later attempts belong to the recovery check.
  void BeginProbes() { is_probing_ = true; }
  bool is_probing() const { return is_probing_; }
  uint64_t invocations() const { return invocations_; }
  bool has_written() const { return last_served_.size() > last_served_.count("read"); }
  // The kinds of operation that the system has answered at least once, the recovery check included.
  std::set<std::string> AnsweredKinds() const;

 private:
  struct Activity {
    uint64_t in_flight = 0;
    uint64_t last_invocation = 0;  // its number among all invocations
    bool is_failing = false;       // the last attempt was not served
    bool was_answered = false;
  };

  std::vector<std::function<void(const Attempt&)>> listeners_;
  uint64_t invocations_ = 0;
  std::map<std::string, Activity, std::less<>> activity_;
  std::map<std::string, Instant> last_served_;  // by kind, before the recovery check and without rejections
  Tallies tallies_;
  std::optional<Tallies> before_faults_;
  uint64_t served_ = 0;
  bool is_probing_ = false;
};

}  // namespace gyre
