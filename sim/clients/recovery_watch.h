// RecoveryWatch: finds what has not worked yet during the recovery check (recovery.h). Owned by Liveness. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "sim/clients/service_watch.h"

namespace gyre {

// One or two failures may be bad luck, such as message loss or a transaction conflict.
inline constexpr uint64_t kFewestFailedProbes = 5;

// The operations of one kind, at one node or at all. With an empty `f`, all operations of a node or of a client.
struct ProbeSubject {
  std::optional<uint32_t> thread;  // of a client that must recover
  std::optional<uint32_t> node;    // index among the nodes that clients ask
  std::string f;

  auto operator<=>(const ProbeSubject& other) const = default;
};

// A subject that has not shown that it works.
struct Outage {
  enum class Weight : uint8_t {
    kUntried,   // more probes may still show an outage
    kUnproven,  // a correct system may do the same
    kProven,
  };

  ProbeSubject subject;
  Weight weight = Weight::kUntried;
  uint64_t attempts = 0;     // the probes that failed
  Instant last_served;       // when that operation was invoked
  Attempt last;              // that failed
  bool may_be_slow = false;  // that attempt timed out, and no patient probe has failed

  bool is_established() const { return weight != Weight::kUntried && attempts >= kFewestFailedProbes; }
  bool is_proven() const { return weight == Weight::kProven && is_established(); }
};

class RecoveryWatch {
 public:
  // `nodes` counts the nodes that have a client.
  explicit RecoveryWatch(uint32_t nodes);

  // `calm_since` is the end of the last fault, or nullopt during a fault.
  void Add(const Attempt& attempt, std::optional<Instant> calm_since);

  // The outages at all nodes come first, and those of single clients last.
  std::vector<Outage> Outages() const;
  // A kind of operation whose last attempt at a node got no response, if it was invoked at that time or later.
  std::optional<Outage> LastSilence(Instant since) const;
  // Whether the last attempt of some kind of operation at some node has failed.
  bool HasFailingOperation() const;

 private:
  struct Record {
    uint64_t served = 0;
    uint64_t failures = 0;  // since the last success
    uint64_t probes = 0;
    Answer best = Answer::kNone;  // of those probes
    bool has_waited = false;      // a patient probe has failed
    Instant last_served;
    Attempt last;
  };
  struct DeclinedArguments {
    uint64_t served = 0;  // Record::served at the last refusal
    uint64_t error = 0;   // a hash
  };
  // The history of one kind of operation at one node, beyond its Record.
  struct Habits {
    uint64_t turns = 0;
    absl::flat_hash_map<uint64_t, DeclinedArguments> declined;  // by a hash; looked up only
    // By a hash of the error: Record::served at the second refusal of some arguments, or UINT64_MAX once disproved.
    std::map<uint64_t, uint64_t> follows_arguments;
  };
  struct Kind {
    std::map<uint32_t, Habits> nodes;
    std::optional<uint32_t> last_server;
    std::optional<Instant> calm_since;  // of the counts of turns
    bool has_no_leader = false;         // as shown before the first fault

    uint64_t NodesWithTurns(uint64_t turns) const;
  };

  static void CountTurn(const Attempt& attempt, std::optional<Instant> calm_since, Kind* kind);
  bool IsAvoidable(const Attempt& attempt, Habits* habits);
  std::optional<Outage::Weight> WeightOf(const ProbeSubject& subject, const Record& record) const;
  Outage OutageOf(const ProbeSubject& subject, const Record& record, Outage::Weight weight) const;

  std::map<ProbeSubject, Record> records_;
  std::map<std::string, Kind> kinds_;
  std::optional<Attempt> late_;  // a probe whose result came after the timeout, until its kind is served in time
};

}  // namespace gyre
