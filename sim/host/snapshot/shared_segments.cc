#include "sim/host/snapshot/shared_segments.h"

#include <sys/syscall.h>

namespace gyre::snapshot {

SharedSegments ListSegments(const Inside& inside) {
  SharedSegments segments;
  shmid_ds status = {};
  static_assert(sizeof(shm_info) <= sizeof status);
  const int last = shmctl(0, SHM_INFO, &status);
  for (int slot = 0; slot <= last; ++slot) {
    const int id = shmctl(slot, SHM_STAT, &status);
    if (id < 0) continue;
    if ((status.shm_perm.mode & SHM_DEST) != 0) inside.attempt.Decline("a removed System V segment");
    segments[id].status = status;
  }
  return segments;
}

// Ids ascend, and the node's /proc/sys/kernel/shm_next_id is read-only. So this uses up the lower ids.
void CreateSegment(int id, const SharedSegment& segment, RemoteThread& creator, Attempt& attempt) {
  for (int64_t created = -1; created < id && attempt.ok();) {
    CallBatch batch;
    if (created >= 0) batch.Add(SYS_shmctl, created, IPC_RMID);
    batch.AddWithResult(&created, SYS_shmget, segment.status.shm_perm.__key, segment.status.shm_segsz, IPC_CREAT);
    creator.Run(batch);
    if (created < 0) attempt.Fail("cannot create a System V segment");
  }
  CallBatch batch;
  batch.Add(SYS_shmctl, id, IPC_SET, batch.In(segment.status));
  creator.Run(batch);
}

}  // namespace gyre::snapshot
