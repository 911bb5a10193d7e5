// Recognizes the fields of a record in a user's own history format, under their common names. Any thread.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "absl/status/status.h"
#include "sim/base/json.h"
#include "sim/history/op.h"

namespace gyre {

enum class RecordField : uint8_t {
  kEnd,
  kError,
  kException,
  kF,
  kFinal,
  kFrom,
  kIndex,
  kKey,
  kOutput,
  kProcess,
  kStart,
  kTime,
  kTo,
  kType,
  kValue,
};

// Ignores case, punctuation and a trailing unit: "Start time (ms)" is kStart.
std::optional<RecordField> RecordFieldOf(std::string_view name);

// Borrows a record, and moves values out of it.
class RecordFields {
 public:
  // REQUIRES: an object.
  explicit RecordFields(Json& record);

  // nullptr if the field is missing or null.
  Json* Find(RecordField field) const;
  // Whether the record is a whole operation rather than its invocation or its completion.
  bool IsOperation() const;
  // Whether this field of the record was recognized.
  bool Reads(const Json& member) const;

  // Fill in all but index, process and time. Errors say which field is wrong, and what it should be.
  absl::Status FillEntry(Op* op);
  absl::Status FillOperation(Op* invocation, Op* completion);

 private:
  Json Take(RecordField field);
  Json TakeArgument();
  absl::Status FillName(Op* op);
  absl::Status FillOutcome(bool answers, Op* completion);

  std::array<Json*, static_cast<size_t>(RecordField::kValue) + 1> members_{};
};

}  // namespace gyre
