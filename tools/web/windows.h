// What the page asks of an trace, as JSON text: windows of time with their messages, one message in full, what belongs
// to an operation, what is under way at an instant. Pure functions of the trace but for bodies, which come from the
// file; any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "tools/explain/words/findings.h"
#include "tools/trace/trace.h"

namespace gyre {

struct Window {
  int64_t from = 0;  // ns
  int64_t to = 0;    // exclusive
  size_t most = 700;                   // messages; of more an even share is given
  std::vector<uint32_t> hidden_nodes;  // sorted; messages from or to them are left out
  std::vector<uint32_t> types;         // sorted; empty: all
};

// {"from", "to", "total", "stride", "messages": [number, sent - from, ended - sent, from, to, type, fate, level, ...],
//  "density": [bucket, endpoint, count, ...]}: eight numbers a message, three a bucket of kWindowBuckets. With a stride
// of 2^n, only the messages of level n and above are given. Neighbouring windows may have other strides: whoever shows
// them together leaves out what is below the highest. The density counts every message sent within the window, by its
// sender.
std::string WindowJson(const Trace& trace, const Window& window);
inline constexpr int64_t kWindowBuckets = 64;

// The highest n for which a sample of one in 2^n has the message. The samples of any stretch of messages are even, and
// so are those of every second message, or every third.
int SampleLevel(size_t message);

// {"nemeses", "endpoints", "types", "reasons", "events", "records", "messages", "end", "damage"}
std::string OverviewJson(const Trace& trace, const Wording& wording = {});

// One message with its body. REQUIRES: message < trace.messages.size().
std::string MessageJson(const Trace& trace, size_t message);

// {"count", "messages": [number, sent, ended, from, to, type, fate, ...]}: what was sent by `time` and had not ended,
// the latest first.
std::string UnderWayJson(const Trace& trace, int64_t time);

}  // namespace gyre
