// Messages that followed from one another. Pure functions of an index, any thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/base/ids.h"
#include "tools/explain/story/journal_index.h"

namespace gyre {

// The client of a process as its messages name it. Some workloads keep the client of a process that got no answer for
// the one that takes its place (ClientSpec::reusable); then the process has no endpoint of its own in the index.
std::string ClientOf(const JournalIndex& index, ProcessId process, size_t concurrency);
// The same without an index, of a workload that keeps clients or does not.
std::string ClientOf(bool keeps_clients, ProcessId process, size_t concurrency);

// The request of a client that `message` followed from, or kNoMessageIndex.
uint32_t RootOf(const JournalIndex& index, uint32_t message);

// The messages that `client` sent in [from, to), and what followed from them until `until`, in the order of sending. Of
// packets those that a message led to, and those that an answer had to wait for, which may have been sent before.
std::vector<uint32_t> ChainOf(const JournalIndex& index, uint32_t client, int64_t from, int64_t to, int64_t until);

// What led to what `node` did at `time`: the message that it had taken just before, what that followed from, and so on,
// at most `most`; the earliest first. None if it was of its own accord.
std::vector<uint32_t> CausesOf(const JournalIndex& index, uint32_t node, int64_t time, size_t most);

}  // namespace gyre
