// Snapshot: the running nodes of a cluster as plain data, from which a copy is built in new namespaces
// (docs/internals/snapshots.md). One thread: the tracer.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/host/start/sandbox.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

namespace snapshot {
class SavedNode;
struct SharedContent;
}  // namespace snapshot

// One node. The pointers are borrowed, and must outlive the snapshot.
struct SnapshotSubject {
  NodeState* state = nullptr;
  ScopedFd* volume = nullptr;       // SpawnedNode::volume
  SandboxConfig sandbox;            // of the node's first start, without its streams
  std::vector<std::string> places;  // directories that may be private to the node
};

class Snapshot {
 public:
  // As Host::Freeze. REQUIRES: no node is inside a step.
  static absl::StatusOr<std::unique_ptr<Snapshot>> Take(std::vector<SnapshotSubject> subjects);
  ~Snapshot();
  Snapshot(const Snapshot&) = delete;
  Snapshot& operator=(const Snapshot&) = delete;

  // At most once in each process. After an error the nodes have no processes, and their stubs are 0.
  absl::Status Restore();

 private:
  Snapshot();

  std::unique_ptr<snapshot::SharedContent> shared_;
  std::vector<std::unique_ptr<snapshot::SavedNode>> nodes_;
};

}  // namespace gyre
