// Probes show which tests and benchmarks reach a special case (docs/internals/testing.md). A probe has no effect on a
// run, and costs one load after its first hit. Any thread.
#pragma once

#include <atomic>

namespace gyre {

// If GYRE_PROBES names a directory, creates the empty file "NAME@LABEL" in it. Leaves errno alone.
void RecordProbe(const char* name);

}  // namespace gyre

// Evaluates to the condition, and records the probe if it is true. `name` is a unique literal without '/' and '@'.
#define PROBE_IF(name, condition)                                                      \
  ((condition) && [] {                                                                 \
    static std::atomic<bool> is_recorded;                                              \
    if (!is_recorded.load() && !is_recorded.exchange(true)) ::gyre::RecordProbe(name); \
    return true;                                                                       \
  }())

#define PROBE(name) static_cast<void>(PROBE_IF(name, true))
