// Signatures: what tells apart kinds of histories whose operations have the same names, mostly read and write.
// Constant.
#pragma once

#include <string_view>

#include "sim/base/json.h"
#include "sim/history/op.h"

namespace gyre {

struct KindSignature {
  const char* kind;
  const char* values;  // a clause for people
  // Both are about an entry and its value without the key. All invocations and answers must fit; one that tells makes
  // this kind likelier than those without a signature.
  bool (*fits)(const Op& op, const Json& value);
  bool (*tells)(const Op& op, const Json& value);
};

// nullptr where the kind has none.
const KindSignature* FindSignature(std::string_view kind);

}  // namespace gyre
