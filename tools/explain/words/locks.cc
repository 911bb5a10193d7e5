// Locks that two had at once, and tokens that did not grow.
#include "tools/explain/words/anomaly.h"

namespace gyre {
namespace {

constexpr AnomalyRow kLockAnomalies[] = {
    {"old-token", "{by ops.1} got the token {token}, [although {before} had been given before]: to {by ops.0}"},
    {"old-token", "the token {token} was given to {by ops.0}, [and again to {by ops.1}]"},
    {"stale-write",
     "the write of {by ops.1} with token {token} was accepted, [although] that of {by ops.0} with token {before} had "
     "been accepted before"},
    {"two-holders",
     "{by ops.1} got the lock, with token {token}, [while {by ops.0} had it], with token {before}, and had not asked "
     "to release it"},
};

}  // namespace

AnomalyFamily LockAnomalies() { return {kLockAnomalies}; }

}  // namespace gyre
