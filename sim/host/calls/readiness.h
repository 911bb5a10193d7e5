// Whether descriptors of a thread are ready, and waiting until one is. The kernel is asked from outside, with a
// time-out of 0. One thread: the tracer.
#pragma once

#include <poll.h>

#include <memory>
#include <vector>

#include "sim/host/tracee/call.h"

namespace gyre {

// Whether one of the descriptors is ready for its events, or not open, which the call then reports.
bool AnyReady(Call& call, const std::vector<pollfd>& entries);
// Whether the epoll descriptor has an event for the thread. `copy`: see ProbeCopy.
bool EpollReady(Call& call, int epoll, std::shared_ptr<DescriptorCopy>* copy);
// What epoll reports only once: has the thread ask for it, since only the kernel knows whether it did. Returns how many
// events the thread got.
int64_t TakeEdgeSignals(Call& call);

// Asks about the descriptors of all held threads in one call, before each thread's wait is asked whether it is over.
void AskForHeld(NodeState& node);

// Holds the thread until the descriptor is ready.
Outcome HoldForDescriptor(Call& call, int fd, short events, int64_t deadline);

}  // namespace gyre
