// An entry of a history in the notations that files have it in. Pure functions, any thread.
#pragma once

#include <vector>

#include "absl/status/status.h"
#include "sim/base/json.h"
#include "sim/history/edn.h"
#include "sim/history/op.h"

namespace gyre {

// What an entry after `ops` has where its file does not say: its place as index, the time of the entry in front of it,
// process 0.
Op Following(const std::vector<Op>& ops);

// Fill in what a map says but the index, since a file may hold a part of a history; the rest of `op` stays. Errors say
// which member is not what it should be.
absl::Status FillFromJson(const Json& json, Op* op);
// Keywords become strings. A record (#jepsen.history.Op{...}) is its map.
absl::Status FillFromEdn(const Edn& form, Op* op);

// Makes the value [key, value], as Jepsen's keyed histories have it: where the file has the key apart (else nullptr),
// and of a cas whose value is [key, old, new].
void PairWithKey(const Json* key, Op* op);

// Tells overlapping operations apart in a history that names no processes: a completion is of the one open invocation
// with its f, or with its f and value. Where that does not decide, all stay as they are.
void InferProcesses(std::vector<Op>* ops);

// Puts the entry from order[i] at place i, and numbers all again. REQUIRES: a permutation.
void Reorder(const std::vector<uint32_t>& order, std::vector<Op>* ops);

// Puts entries whose times go back in the order of their times, and numbers them again: some tools log both ends of an
// operation when it has ended. What happened at one time counts as concurrent. If the times of one process go back,
// they mean little: then the order stays, and each entry is at least as late as the one in front of it.
void OrderByTime(std::vector<Op>* ops);

}  // namespace gyre
