// How the operations of a user's workload program appear in a history. Pure functions.
//
// The operation {"f": "hold", "key": 1} has the value {"key": 1} when it is invoked, and {"key": 1, "result": 200} when
// it succeeds. Any other history has Jepsen's form: the invocation's value is the argument "value", and the
// completion's value is the result.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/json.h"
#include "sim/history/op.h"

namespace gyre {

// An invocation with its completion.
struct UserCall {
  uint32_t invoke = 0;                   // positions in the history
  uint32_t completion = History::kNone;  // kNone if the history ends before it
  OpType outcome = OpType::kInfo;
  Json op;  // "f" and the arguments; for kOk also "result"
};

// The calls of all clients, in the order of their invocations. With `keyed`, values [key, value] of Jepsen's form give
// the arguments "key" and "value".
std::vector<UserCall> UserCallsIn(const History& history, bool keyed = false);

// "f" and the arguments.
Json UserOpOf(std::string_view f, const Json& invoked);
// The result of a successful operation, from the values of its two entries.
const Json& UserResultOf(const Json& invoked, const Json& completed);

// [start, end] in seconds. The end is null if the outcome is unknown: the operation may still take effect later.
Json TimeSpanOf(const History& history, const UserCall& call);

// `hold(key=1, who="ann")`, or `write(3)` in Jepsen's form. Long values are cut.
std::string CallText(std::string_view f, const Json& invoked);

}  // namespace gyre
