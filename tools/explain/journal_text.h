// Journal records as lines for people, which records of a journal to show, and where two journals part. One thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "sim/history/journal.h"
#include "tools/explain/words/findings.h"

namespace gyre {

// Which records to show; empty or widest means all.
struct JournalFilter {
  std::string node;  // has a part in it, as its place, source or destination
  std::string type;  // of the message's body, or the kind of the record
  Instant from;
  Instant to = Instant::Max();
  bool facts = true;  // of findings, in words; false: only what digests cover
  Wording wording = {};
  bool json = false;  // each line is a JSON object
};

// Calls `print` with a line (without newline, escaped for terminals) for each record that passes.
absl::Status PrintJournal(const std::string& path, const JournalFilter& filter,
                          absl::FunctionRef<void(std::string_view line)> print);

// What a packet carries: text as it is, a dot for each other byte.
std::string PacketText(std::string_view bytes, size_t columns);

// Where two journals part: the number of the record, from 0, and both lines, "(end)" where one has ended.
struct JournalDifference {
  uint64_t record = 0;
  std::string left;
  std::string right;
};
absl::StatusOr<std::optional<JournalDifference>> FirstDifference(const std::string& left, const std::string& right);

}  // namespace gyre
