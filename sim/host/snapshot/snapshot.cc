#include "sim/host/snapshot/snapshot.h"

#include <set>
#include <utility>

#include "sim/host/files/private_files.h"
#include "sim/host/snapshot/saved_node.h"
#include "sim/host/start/capabilities.h"

namespace gyre {
namespace {

absl::Status WithNodeName(const snapshot::SavedNode& node, const absl::Status& status) {
  return {status.code(), Concat(node.state().name, absl::IsUnimplemented(status) ? " has " : ": ", status.message())};
}

}  // namespace

Snapshot::Snapshot() = default;
Snapshot::~Snapshot() = default;

absl::StatusOr<std::unique_ptr<Snapshot>> Snapshot::Take(std::vector<SnapshotSubject> subjects) {
  using snapshot::SavedNode;
  if (ProbeSnapshots() != 0) return absl::UnavailableError("this machine does not support snapshots");
  snapshot::Attempt attempt;
  std::unique_ptr<Snapshot> taken(new Snapshot());
  taken->shared_ = std::make_unique<snapshot::SharedContent>(snapshot::SharedContent{snapshot::ByteStore(attempt)});
  for (SnapshotSubject& subject : subjects) {
    taken->nodes_.push_back(std::make_unique<SavedNode>(std::move(subject), *taken->shared_));
  }
  for (const auto phase : {&SavedNode::SaveStructure, &SavedNode::SaveMemory}) {
    for (const auto& node : taken->nodes_) {
      (*node.*phase)(attempt);
      if (!attempt.ok()) return WithNodeName(*node, attempt.status());
    }
  }
  for (const auto& node : taken->nodes_) node->Seal();
  for (const auto& node : taken->nodes_) node->KillOriginal();
  return taken;
}

absl::Status Snapshot::Restore() {
  using snapshot::SavedNode;
  snapshot::Attempt attempt;
  Renumbering numbers;
  for (const auto phase : {&SavedNode::CreateSandbox, &SavedNode::WriteFiles, &SavedNode::OpenAll,
                           &SavedNode::FinishFiles, &SavedNode::RestoreProcesses}) {
    for (const auto& node : nodes_) {
      (*node.*phase)(&numbers, attempt);
      if (!attempt.ok()) return WithNodeName(*node, attempt.status());
    }
  }
  std::set<FileClock*> clocks;
  for (const auto& node : nodes_) {
    node->Rebind(numbers);
    FileClock* const clock = node->state().file_clock.get();
    if (clocks.insert(clock).second) RebindFiles(*clock, numbers);
  }
  return absl::OkStatus();
}

}  // namespace gyre
