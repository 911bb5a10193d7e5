// Three Jepsen tests in which each item is written once, and reads reveal the order in which writes became visible.
// All take O(n log n) and skip operations of other shapes. Result keys: valid?, read-count, error-count.
#pragma once

#include "checkers/check_options.h"
#include "checkers/verdict.h"
#include "sim/history/op.h"

namespace gyre {

// Transactions write one key, or read a group of keys. For any two reads of a group, one read must see every write that
// the other saw. The verdict is unknown if a key is written twice.
Verdict CheckLongFork(const History& history, const CheckOptions& options);

// `write` inserts an id, and `read` returns all ids. A read that sees a write must also see every write that was
// acknowledged before that write began. With `keyed`, values are [key, value] and each key is checked separately.
Verdict CheckComments(const History& history, bool keyed);

// `write` of a key inserts its parts one after the other; `read` fetches them in reverse order and returns
// [key, [part or null, ...]]. No null may follow a part.
Verdict CheckSequential(const History& history, const CheckOptions& options);

}  // namespace gyre
