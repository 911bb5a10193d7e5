// ServiceWatch: records which operations the system has served, at which node and when. Episodes use it to see that the
// system works again, and the recovery check to see that it never does. Owned by the simulation. One thread.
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

namespace gyre {

// An operation that reached its end after at least one request.
struct Attempt {
  uint32_t node = 0;  // index among the nodes that clients ask
  std::string f;
  Instant invoked;
  bool is_served = false;  // the system gave a real answer, and not a timeout or "unavailable"
  Json error;
  bool is_rejected = false;             // as in Completion
  std::optional<uint32_t> thread = {};  // only if each client must recover
};

// A kind of operation that worked before the recovery check, and has only failed during the check.
struct Outage {
  std::optional<uint32_t> node;  // nullopt: at every node
  std::string f;
  uint64_t attempts = 0;
  Instant last_served;
  Json error;                           // of the last attempt
  std::optional<uint32_t> thread = {};  // all operations of this client have failed, and `f` is empty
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

  explicit ServiceWatch(size_t nodes) : nodes_(nodes) {}

  void OnInvoke(std::string_view f);
  // `is_answered` as in IsAnswered. Add follows if the operation made a request.
  void OnCompletion(std::string_view f, bool is_answered);
  void Add(const Attempt& attempt);
  void Listen(std::function<void(const Attempt&)> listener) { listener_ = std::move(listener); }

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

  // A packet from the driver of a workload program has reached a server, or data has reached the driver.
  void OnDriverRequest(Instant now) { last_request_ = now; }
  void OnDriverResponse(Instant now) { last_response_ = now; }
  // Whether the driver has tried to reach a server since then, and has received no data. A failure that the workload
  // reports for that time cannot be a rejection, whatever its library says.
  bool IsDriverIgnoredSince(Instant time) const { return last_request_ >= time && last_response_ < time; }

  // Called before each fault. Only the first call has an effect.
  void OnFault();
  // Later attempts belong to the recovery check.
  void BeginProbes() { is_probing_ = true; }
  bool has_served() const { return !anywhere_.empty(); }
  bool has_written() const { return anywhere_.size() > anywhere_.count("read"); }
  // The kinds of operation that the system has answered at least once, the recovery check included.
  std::set<std::string> AnsweredKinds() const;
  bool HasUnansweredKind() const { return AnsweredKinds().size() < activity_.size(); }
  // Failures at every node come first.
  std::vector<Outage> Outages() const;

 private:
  struct Record {
    Instant last_served;  // when that operation was invoked
    bool has_recovered = false;
    uint64_t failed_probes = 0;
    Json error;
  };
  struct Activity {
    uint64_t in_flight = 0;
    uint64_t last_invocation = 0;  // its number among all invocations
    bool is_failing = false;       // the last attempt was not served
    bool was_answered = false;
  };
  template <typename Key>
  void Update(const Attempt& attempt, const Key& key, std::map<Key, Record>* records) const;

  const size_t nodes_;
  std::function<void(const Attempt&)> listener_;
  uint64_t invocations_ = 0;
  std::map<std::string, Activity, std::less<>> activity_;
  // These have only operations that were served before the recovery check.
  std::map<std::string, Record> anywhere_;
  std::map<std::pair<uint32_t, std::string>, Record> at_node_;
  std::map<uint32_t, Record> of_client_;
  // The kinds that every node served before the first fault. Where followers reject requests by design, there are none.
  std::optional<std::vector<std::string>> served_by_all_;
  Tallies tallies_;
  Tallies before_faults_;
  uint64_t served_ = 0;
  bool is_probing_ = false;
  Instant last_request_;
  Instant last_response_;
};

}  // namespace gyre
