// The fault plan: every fault of a run, decided from its seed before it begins. It is data, kept in run.json, so that a
// replay applies the same faults and a search can take one away. What each sort of faults is lies in sim/faults.
// Plain values, any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/json.h"
#include "sim/base/time.h"
#include "sim/faults/nemesis.h"

namespace gyre {

// The faults of each nemesis that is asked for, all by time, as long as `time_limit` is not reached. They last from
// 50 ms to 5 s, short ones as often as long ones, or as long as they need (NemesisAct::lasts), and all is well for up
// to 6 s before each. With an interval the first comes at 0, and all gaps are uniform in [0, 2 * interval). Some that
// follow a restart come sooner (Nemesis::strikes_again). The i-th of one depends on the seed, the gaps before it, and
// nothing else. A nemesis that can do nothing to so many nodes has none.
// REQUIRES: the options' names exist.
std::vector<Fault> PlanFaults(uint64_t seed, const std::vector<std::string>& nodes, const NemesisOptions& options,
                              Duration time_limit);

// What Coverage may name after such plans for `node_count` nodes, sorted: "kill one", "partition bridge", "wipe".
std::vector<std::string> FaultNames(const NemesisOptions& options, size_t node_count);
// The same of that plan, as far as it begins faults.
std::vector<std::string> FaultNames(const std::vector<Fault>& plan);

// The plain end of a fault.
Fault EndOf(const Nemesis& nemesis, Duration at, std::string id = "");
// One end without an id for each nemesis that the plan begins.
std::vector<Fault> Healing(const std::vector<Fault>& plan, Duration at);

// The fault in a run without that node. Nothing if it concerned nobody else.
std::optional<Fault> WithoutNode(const std::string& node, Fault fault);

// "start-partition (majority): n0 n3 do not hear n1 n2 n4"
std::string InWords(const Fault& fault);

Json ToJson(const Fault& fault);
// Errors say what is wrong with it. Names must be of `nodes`.
absl::StatusOr<Fault> FaultFromJson(const Json& json, const std::vector<std::string>& nodes);
// Both plans in one, by time.
std::vector<Fault> Merged(std::vector<Fault> plan, const std::vector<Fault>& other);

// The fault without comments, and with its fields in one order. Equal JSON then gives equal runs and digests.
Fault Canonical(const Fault& fault, const std::vector<std::string>& nodes);

// How long after such an outage a correct peer may still wait. Each retry doubles its delay, up to TCP's 120 s.
Duration BackoffAfter(Duration outage);
// The time at which the backoff after each of these faults is over. The faults that have no end last until `healed`.
Duration EndOfBackoff(const std::vector<Fault>& faults, Duration healed);

}  // namespace gyre
