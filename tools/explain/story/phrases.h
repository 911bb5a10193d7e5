// Operations in words, by the phrases of their workloads (WorkloadRow::phrases), and messages by what they carry.
// Pure functions, any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/base/json.h"
#include "sim/history/op.h"
#include "tools/trace/trace.h"
#include "tools/trace/traffic.h"

namespace gyre {

// "writes 4 to key 1". `end` is the operation's outcome. Only after kOk does `value` include a result.
std::string InWords(std::string_view phrases, std::string_view f, const Json& value, OpType end);

// A message in two or three words, to be written beside an arrow: "write 4", "request vote term 32". Its type, and what
// it carries first of: a value, an error, a key, a term. `type` is for a body that is no object.
std::string MessageInWords(std::string_view type, std::string_view body);

// The same of a message or a packet of the trace, whose body is `body`; and what it carried, in full.
std::string LabelOf(const Trace& trace, size_t message, std::string_view body);
std::string BodyInWords(const Trace& trace, size_t message, std::string_view body);
// Whether its label says more than a packet's size, or than that a request was done.
bool HasNews(const Trace& trace, size_t message, std::string_view body);

// "214 packets, 48 kB, 3 connects, up to 3.5 s in flight"
std::string InWords(const Traffic& traffic);

// "0, 2 or 4", in order.
std::string OneOf(std::vector<std::string> values);

// A value in a sentence: its JSON, cut off where it is long.
std::string Brief(const Json& value);

}  // namespace gyre
