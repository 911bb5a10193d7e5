// Coverage: what a run has put its nodes through, in a form that adds up over many runs: which types of messages came
// right behind each other at a node, which faults took place, which of their assertions the programs met, and which
// test commands ran. Values, but for DeliveryPairs: one thread.
//
// A pair is two messages that one incarnation of a node took one behind the other, whoever sent them. That, and not
// what a message makes its node send, since it is what chance decides: the program decides what it answers, and a first
// run shows nearly all of it, while most bugs of distributed systems need a message that comes before or behind another
// (Leesatapornwongsa et al., TaxDC, ASPLOS 2016: a single untimely delivery triggers more than 60% of theirs). A
// sweep that still finds new pairs has orders left to try; a pair that the protocol could have and that never comes
// says which latency, fault or rate is missing.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/status/statusor.h"
#include "sim/base/json.h"
#include "sim/base/time.h"

namespace gyre {

// One assertion in the text of the program, over all nodes of a run.
struct AssertionSeen {
  std::string kind;     // "always", "always or unreachable", "sometimes", "reachable", "unreachable"
  std::string message;  // which identifies it
  std::string place;    // "raft.py:120"; empty: not known
  // Whether the program came to it; if it is "sometimes", with a true condition.
  bool met = false;
  uint64_t count = 0;  // how often a label occurred

  auto operator<=>(const AssertionSeen& other) const = default;
};

// The kinds of the labels that a workload or properties program counts.
inline constexpr char kLabel[] = "label";
inline constexpr char kRequiredLabel[] = "required label";
inline bool IsLabel(const AssertionSeen& seen) { return seen.kind == kLabel || seen.kind == kRequiredLabel; }

// Whether some run must meet such an assertion.
bool MustBeMet(const AssertionSeen& assertion);
// "sometimes "a leader is deposed" (raft.py:88)"
std::string NameOf(const AssertionSeen& assertion);

// A test command that the containers of a run have.
struct CommandSeen {
  std::string name;  // "client/first_fill.sh"
  bool ran = false;
  bool succeeded = false;

  auto operator<=>(const CommandSeen& other) const = default;
};

// The outcomes of one kind of operation, or of one test command.
struct OutcomesSeen {
  std::string name;
  uint64_t ok = 0;
  uint64_t failed = 0;
  uint64_t unknown = 0;
  bool is_excused = false;  // it never succeeded during the load, but the recovery check has excused that
  uint64_t unserved = 0;    // the failed and unknown ones, except rejections such as a conflict

  auto operator<=>(const OutcomesSeen& other) const = default;
};

// How the system responded to an outage, from the weakest evidence to the strongest.
enum class Reaction : uint8_t { kNone, kTraffic, kLogLine, kRecovery, kFailover };
std::string_view ToString(Reaction reaction);

// The faults of one node, or of all replicas of a service.
struct ServiceSeen {
  std::string name;
  uint64_t replicas = 1;
  std::set<std::string> faults;  // names of nemeses
  Duration longest_outage;
  bool has_leader = false;  // a node has reported or logged that it leads
  Reaction reaction = Reaction::kNone;
  Duration reacted_after;  // since the outage began
  std::string evidence;    // "n2 reported that it leads"

  // Keeps the longest outage, and the strongest reaction that came first.
  void Merge(const ServiceSeen& other);
  bool operator==(const ServiceSeen& other) const = default;
};
Json ToJson(const ServiceSeen& service);

// The operations that were invoked long after one node had gone down, while no other node was down.
struct FailoversSeen {
  struct Share {
    uint64_t attempts = 0;
    uint64_t served = 0;
    bool operator==(const Share& other) const = default;
  };
  Share dead;    // its connections were refused
  Share silent;  // it was paused, cut off or without power
  bool operator==(const FailoversSeen& other) const = default;
};

// The operations that got an error or a timeout before the first fault.
struct ErrorsSeen {
  uint64_t count = 0;
  std::string first = {};   // the operation and its error
  std::string logged = {};  // a node and the exception that it logged during that operation; may be empty
  bool operator==(const ErrorsSeen& other) const = default;
};
Json ToJson(const ErrorsSeen& errors);
// Reads the field "errors_without_faults" of `object`.
ErrorsSeen ErrorsIn(const Json& object);

// The operations that did not succeed, by node and error.
using ErrorCounts = std::map<std::pair<std::string, std::string>, uint64_t>;
Json ToJson(const ErrorCounts& counts);

// The results of the serial checker's trials, under the names that its verdict has for them.
struct TrialsSeen {
  std::map<std::string, uint64_t> overlaps = {};  // by operation
  std::set<std::string> masked = {};              // the fields with ids or times
  std::set<std::string> ignored = {};             // by an option
  std::set<std::string> unstable = {};            // the fields in which equal serial runs differ
  std::set<std::string> retried = {};             // "add: HTTP 429", for a refusal that ended after a wait

  void Merge(const TrialsSeen& other);
  // Sets the fields that are not empty.
  void AddTo(Json* object) const;
  bool operator==(const TrialsSeen& other) const = default;
};
TrialsSeen TrialsIn(const Json& object);

struct Coverage {
  // The type of a message, and that of the next; sorted, each once.
  std::vector<std::pair<std::string, std::string>> pairs;
  // Those that changed something: who was down already was not killed, and a partition that kept no message back was
  // none. "kill one", "loss", "partition majorities-ring", "wipe"; sorted, each once.
  std::vector<std::string> faults;
  // What the programs assert (assertions.h); sorted.
  std::vector<AssertionSeen> assertions = {};
  std::vector<CommandSeen> commands = {};  // sorted
  std::vector<CommandSeen> operations = {};  // of a workload program, by f; sorted
  std::vector<OutcomesSeen> outcomes = {};   // sorted
  std::vector<ServiceSeen> services = {};
  std::map<std::string, bool> model_lines = {};  // of a workload program, by "seats.py:27": whether the line ran
  Duration longest_wait = {};  // as in FaultScheduler
  std::map<std::string, bool> outages = {};  // the pairs of the plan (outage_plan.h): whether this run had each
  uint64_t planned_seeds = 0;                // that the plan takes without its pairs
  uint64_t most_in_flight = 0;               // operations
  ErrorsSeen errors = {};
  ErrorCounts error_counts = {};
  TrialsSeen trials = {};
  std::map<std::string, FailoversSeen> failovers = {};  // by node
  std::map<std::string, std::string> warnings = {};     // of a valid run: one line for each kind of finding
  std::map<std::string, double> figures = {};           // by name (tools/run/figures.h)

  bool operator==(const Coverage& other) const = default;
};

// {"types": ["init", "read"], "next": [[1], [1]], "faults": ["loss"], "assertions": [["sometimes", "a leader is
// deposed", "raft.py:88", true]], "commands": [["client/first_fill.sh", true, true]]}: for each type the places of
// those behind it; "assertions", "commands" and the similar "operations" only if there are any.
// docs/reference/file-formats.md describes the other fields.
Json ToJson(const Coverage& coverage);
// Reads an object such as {"seats.py:27": true}. Any other value has no lines.
std::map<std::string, bool> ModelLinesFromJson(const Json& json);
// Errors are clauses.
absl::StatusOr<Coverage> CoverageFromJson(const Json& json);

// Gathers the pairs of a run: a comparison and a bit a message.
class DeliveryPairs {
 public:
  explicit DeliveryPairs(size_t nodes) : last_(nodes, kNothing), seen_(kMaxTypes * kMaxTypes) {}

  // The node takes a message.
  void Take(size_t node, std::string_view type);
  // The node starts anew: its next message has none before it.
  void Forget(size_t node) { last_[node] = kNothing; }
  std::vector<std::pair<std::string, std::string>> Sorted() const;

 private:
  static constexpr uint32_t kMaxTypes = 256;
  static constexpr uint32_t kNothing = kMaxTypes;

  uint32_t NumberOf(std::string_view type);

  absl::flat_hash_map<std::string, uint32_t> numbers_;  // looked up only
  std::array<uint32_t, 64> recent_{};          // numbers, each where its type's length and ends send it: no hash
  std::vector<std::string> types_{"(other)"};  // by number; the first is of all that come when there is no more room
  std::vector<uint32_t> last_;                 // by node: the number of the type that it took last
  std::vector<bool> seen_;                     // the pair at first * kMaxTypes + second
};

}  // namespace gyre
