#include "workloads/signatures.h"

#include <algorithm>

namespace gyre {
namespace {

bool IsAtomic(const Json& value) { return value.is_number() || value.is_string(); }
bool IsTwo(const Json& value) { return value.is_array() && value.AsArray().size() == 2; }
bool IsAnsweredRead(const Op& op, const Json&) { return op.type == OpType::kOk && op.f.text() == "read"; }
bool IsFinalRead(const Op& op, const Json& value) { return op.final && IsAnsweredRead(op, value); }
bool IsMapRead(const Op& op, const Json& value) { return IsAnsweredRead(op, value) && value.is_object(); }
bool FitsAny(const Op&, const Json&) { return true; }
bool TellsNothing(const Op&, const Json&) { return false; }

bool FitsBank(const Op& op, const Json& value) { return !IsAnsweredRead(op, value) || !IsAtomic(value); }

bool FitsComments(const Op& op, const Json& value) {
  if (op.f.text() == "write") return IsAtomic(value);
  if (op.type == OpType::kInvoke) return value.is_null();
  return value.is_array() && std::all_of(value.AsArray().begin(), value.AsArray().end(), IsAtomic);
}

bool FitsCounter(const Op& op, const Json& value) {
  return op.f.text() != "add" || !value.is_int() || value.AsInt() >= 0;
}

bool FitsLongFork(const Op&, const Json& value) {
  if (!value.is_array() || value.AsArray().empty()) return false;
  const Json f(value.AsArray().size() == 1 ? "w" : "r");
  return std::all_of(value.AsArray().begin(), value.AsArray().end(), [&](const Json& mop) {
    return mop.is_array() && mop.AsArray().size() == 3 && mop.AsArray()[0] == f;
  });
}

bool FitsSequential(const Op& op, const Json& value) {
  return IsAnsweredRead(op, value) ? IsTwo(value) && value.AsArray()[1].is_array() : !value.is_array();
}

bool FitsVersioned(const Op& op, const Json& value) {
  return IsTwo(value) && (value.AsArray()[0].is_null() || (op.type == OpType::kOk && value.AsArray()[0].is_int()));
}

constexpr KindSignature kSignatures[] = {
    {"bank", "a read returns all balances", FitsBank, IsMapRead},
    {"comments", "a write has one id, and a read returns a list of ids", FitsComments, IsAnsweredRead},
    {"counter", "additions are never negative", FitsCounter, TellsNothing},
    {"long-fork", "a transaction writes one key or reads several", FitsLongFork, IsAnsweredRead},
    {"pn-counter", "", FitsAny, IsFinalRead},
    {"sequential", "a write has one key, and a read returns [key, parts]", FitsSequential, IsAnsweredRead},
    {"versioned-register", "values are [version, value], and only responses have a version", FitsVersioned, FitsAny},
};

}  // namespace

const KindSignature* FindSignature(std::string_view kind) {
  for (const KindSignature& signature : kSignatures) {
    if (signature.kind == kind) return &signature;
  }
  return nullptr;
}

}  // namespace gyre
