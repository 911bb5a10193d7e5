// The System V shared memory segments of a node. AddressSpace saves their content. gyre rejects the other kinds of
// System V IPC.
#pragma once

#include <sys/shm.h>

#include <map>

#include "sim/host/snapshot/inside.h"
#include "sim/host/snapshot/remote_calls.h"

namespace gyre::snapshot {

struct SharedSegment {
  shmid_ds status = {};
  bool has_saved_content = false;
};
using SharedSegments = std::map<int, SharedSegment>;  // by id

SharedSegments ListSegments(const Inside& inside);
// REQUIRES: no segment with a higher id exists.
void CreateSegment(int id, const SharedSegment& segment, RemoteThread& creator, Attempt& attempt);

}  // namespace gyre::snapshot
