// Counts how often a process calls the functions of its runtime that busy loops nearly always call, such as
// pthread_mutex_lock. The count is ClockPage::work_left. When it runs out, the thread calls sched_yield, and so stops
// at a reproducible point. One thread: the tracer.
#pragma once

#include "sim/host/tracee/node_state.h"

namespace gyre {

// Installs the counter in the C library or in Go's runtime. Tries only once per program.
// REQUIRES: thread.at_call, and no other thread of the process is in one of the functions.
void InstallWorkCounter(Thread& thread, bool counts_allocations);

}  // namespace gyre
