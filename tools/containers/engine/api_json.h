// Reads and writes the values of Docker's API. Pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "sim/base/json.h"

namespace gyre::docker {

using WordList = std::vector<std::string>;

// As in Docker, the case of a field's name does not matter. A missing field is null. The other functions return an
// empty value for a field of another type.
const Json& Field(const Json& object, std::string_view name);
std::string TextField(const Json& object, std::string_view name);
int64_t IntField(const Json& object, std::string_view name);
bool BoolField(const Json& object, std::string_view name);
// A single string is a list of one word.
WordList WordsField(const Json& object, std::string_view name);
const Json::Array& ListField(const Json& object, std::string_view name);
const Json::Object& MapField(const Json& object, std::string_view name);
// Clients send null, false, 0 and empty values for the options that they do not use.
bool IsUnused(const Json& value);

Json ListOf(const WordList& words);
// RFC 3339, from ns since 1970. 0 gives Go's zero time.
std::string TimeText(int64_t ns);
// "1700000000.5" as ns, or 0.
int64_t ParseUnixTime(const std::string& text);

// The `filters` parameter of a listing.
class ListFilters {
 public:
  // An error if the text is invalid, or has a filter other than `label` and the `known` ones.
  static absl::StatusOr<ListFilters> Parse(const std::string& text, const WordList& known);

  WordList ValuesOf(std::string_view name) const;
  bool HasLabels(const Json& labels) const;
  // Whether the filter is absent, or one of its values `matches`.
  bool Allows(std::string_view name, absl::FunctionRef<bool(const std::string&)> matches) const;
  // For `driver`, `id` and `name`, whose values are regular expressions. One must match a part of one of the texts.
  bool AllowsText(std::string_view name, const WordList& texts) const;

 private:
  Json filters_;
};

}  // namespace gyre::docker
