// Locks with two holders, and fencing tokens that did not increase.
#include "tools/explain/words/anomaly.h"

namespace gyre {
namespace {

constexpr AnomalyRow kLockAnomalies[] = {
    {"old-token", "{by ops.1} got token {token}, [but token {before} had already been issued] to {by ops.0}"},
    {"old-token", "token {token} was issued to {by ops.0}, [and again to {by ops.1}]"},
    {"stale-write",
     "a write by {by ops.1} with token {token} was accepted [after] a write by {by ops.0} with token {before}"},
    {"two-holders",
     "{by ops.1} acquired the lock with token {token} [while {by ops.0} still held it] with token {before} and had "
     "not requested a release"},
};

}  // namespace

AnomalyFamily LockAnomalies() { return {kLockAnomalies}; }

}  // namespace gyre
