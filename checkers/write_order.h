// Three tests of Jepsen in which each thing is written once, and reads show in which order the writes became visible.
// All take O(n log n). Operations of other shapes are left out. Keys of each: valid?, read-count, error-count.
#pragma once

#include "checkers/check_options.h"
#include "checkers/verdict.h"
#include "sim/history/op.h"

namespace gyre {

// Transactions write one key, or read a group of keys. Of two reads of a group, one must have seen all that the other
// saw. Unknown if a key is written twice.
Verdict CheckLongFork(const History& history, const CheckOptions& options);

// `write` inserts an id, and `read` returns all ids. A read that has an id must have all that were acknowledged before
// that one's write began. `keyed`: values are [key, value], and keys are apart.
Verdict CheckComments(const History& history, bool keyed);

// `write` of a key inserts its parts one after the other; `read` asks for them in reverse, and returns
// [key, [part or null, ...]]. No null may follow a part.
Verdict CheckSequential(const History& history, const CheckOptions& options);

}  // namespace gyre
