// RecordReader: the records of a journal one by one, with the names of their endpoints. It serves listings and
// comparisons, which need every record but no links. One thread.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "sim/history/journal.h"

namespace gyre {

class RecordReader {
 public:
  static absl::StatusOr<RecordReader> Open(const std::string& path) {
    absl::StatusOr<std::unique_ptr<JournalReader>> reader = JournalReader::Open(path);
    if (!reader.ok()) return reader.status();
    return RecordReader(*std::move(reader));
  }

  // Returns false at the end. The record's texts are valid until the next call.
  absl::StatusOr<bool> Next(JournalRecord* record) {
    absl::StatusOr<bool> more = reader_->Next(record);
    if (more.ok() && *more && record->kind == JournalRecord::Kind::kEndpoint) {
      roster_.Set(record->node, std::string(record->text), record->role);
    }
    return more;
  }

  // The endpoints so far.
  const Roster& roster() const { return roster_; }
  std::string Name(NodeId id) const { return id.value() < roster_.size() ? roster_.name(id) : "-"; }

 private:
  explicit RecordReader(std::unique_ptr<JournalReader> reader) : reader_(std::move(reader)) {}

  std::unique_ptr<JournalReader> reader_;
  Roster roster_;
};

}  // namespace gyre
