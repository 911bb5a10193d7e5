// Two models of etcd: Jepsen's single-key model, and the whole-store model of etcd's robustness tests.
#pragma once

#include <memory>

#include "checkers/linearizable/models.h"

namespace gyre {

// A register whose values are [version, value]. Each write and cas increments the version. Null means unknown.
std::unique_ptr<LinearModel> MakeVersionedRegister(const ModelOptions& options);

// Ranges, transactions, leases and compactions on a store that starts empty at revision 1. Values are in the format of
// sim/history/porcupine.h. For a read at an old revision, only the store's current revision is checked.
std::unique_ptr<LinearModel> MakeEtcd(const ModelOptions& options);

}  // namespace gyre
