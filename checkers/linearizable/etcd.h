// The models by which etcd is tested: Jepsen's, of one key, and that of etcd's robustness tests, of the whole store.
#pragma once

#include <memory>

#include "checkers/linearizable/models.h"

namespace gyre {

// A register whose values are [version, value]. Each write and cas raises the version by one; null is not known.
std::unique_ptr<LinearModel> MakeVersionedRegister(const ModelOptions& options);

// Ranges, transactions, leases and compactions of a store that begins empty at revision 1, with values as
// sim/history/porcupine.h makes them. Of a read at an old revision only the store's revision is judged.
std::unique_ptr<LinearModel> MakeEtcd(const ModelOptions& options);

}  // namespace gyre
