// Signatures distinguish kinds of histories whose operations have the same names, usually read and write.
// Constant.
#pragma once

#include <string_view>

#include "sim/base/json.h"
#include "sim/history/op.h"

namespace gyre {

struct KindSignature {
  const char* kind;
  const char* values;  // describes the kind's values in error messages
  // Both predicates take a history entry and its value without the key. `fits` must hold for every invocation and ok
  // completion. If `tells` holds for any of these entries, this kind ranks above kinds without a signature.
  bool (*fits)(const Op& op, const Json& value);
  bool (*tells)(const Op& op, const Json& value);
};

// Returns nullptr if the kind has no signature.
const KindSignature* FindSignature(std::string_view kind);

}  // namespace gyre
