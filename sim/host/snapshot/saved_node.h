// SavedNode: the kernel's state of one node. gyre's own state of the node stays in its NodeState, and is bound to the
// restored processes at the end. Snapshot calls each phase for all nodes in turn, because containers can share files.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "sim/host/snapshot/process_tree.h"
#include "sim/host/snapshot/saved_process.h"
#include "sim/host/snapshot/shared_segments.h"
#include "sim/host/snapshot/snapshot.h"

namespace gyre::snapshot {

class SavedNode {
 public:
  SavedNode(SnapshotSubject subject, SharedContent& shared);
  // Kills the processes of an unfinished restore.
  ~SavedNode();
  SavedNode(const SavedNode&) = delete;
  SavedNode& operator=(const SavedNode&) = delete;

  NodeState& state() const { return node_; }

  // These two change nothing that the node can observe. The first is cheap, and finds most reasons to decline.
  void SaveStructure(Attempt& attempt);
  void SaveMemory(Attempt& attempt);
  // Completes the capture. The original cannot continue afterwards.
  void Seal() { files_.Seal(); }
  // Kills the original, and sets its stub to 0.
  void KillOriginal();

  void CreateSandbox(Renumbering* numbers, Attempt& attempt);
  void WriteFiles(Renumbering* numbers, Attempt& attempt);
  void OpenAll(Renumbering* numbers, Attempt& attempt);
  void FinishFiles(Renumbering* numbers, Attempt& attempt);
  void RestoreProcesses(Renumbering* numbers, Attempt& attempt);
  void Rebind(const Renumbering& numbers);

 private:
  void CheckOwnState(Attempt& attempt) const;
  std::vector<ScopedFd*> HeldFiles() const;
  LentFiles LendFiles(RemoteThread& first, Attempt& attempt);
  void MapClockPages(Attempt& attempt);

  const SnapshotSubject subject_;
  NodeState& node_;
  SharedContent& shared_;
  FileTree tree_;
  OpenFiles files_;
  ProcessTree process_tree_;
  std::vector<SavedProcess> processes_;  // the first process first
  SharedSegments segments_;
  size_t files_of_processes_ = 0;  // the files from this index on are only held by gyre
  std::vector<std::pair<ScopedFd*, FileIndex>> held_;
  std::vector<FileId> namespaces_;

  // During a restore:
  SpawnedNode spawned_;
  ScopedFd channel_;  // a socket whose peer is stdin of the first process
  std::vector<ScopedFd> opened_;
};

}  // namespace gyre::snapshot
