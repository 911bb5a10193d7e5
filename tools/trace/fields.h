// Fields: the named numbers and words of a message or a log line, found without knowledge of the program. Pure
// functions, any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/json.h"

namespace gyre {

// A field.
struct NamedValue {
  std::string name;  // "term"; "counts.n2" for a nested field; "#entries" for a list's length
  uint64_t id = 0;   // hash of the name
  Json value;        // an integer, a short string or a boolean
};

struct Utterance {
  std::string type;  // a message's type, or a log line with its numbers left out
  std::vector<NamedValue> fields;
  uint64_t content = 0;  // hash of all fields except msg_id and in_reply_to, so equal for a retry
  int64_t msg_id = -1;

  // nullptr if it has no such field.
  const NamedValue* Find(std::string_view name) const;
};

Utterance UtteranceOfBody(std::string_view body);
// A number is named by the word before it: "leads term 3" has the field term. Dates, addresses and IDs are not fields.
Utterance UtteranceOfLine(std::string_view line);

}  // namespace gyre
