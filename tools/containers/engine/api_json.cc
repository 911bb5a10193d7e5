#include "tools/containers/engine/api_json.h"

#include <algorithm>
#include <ctime>
#include <optional>
#include <regex>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "sim/base/concat.h"

namespace gyre::docker {
namespace {

constexpr int64_t kNsPerSecond = 1'000'000'000;

// Docker has Go's regular expressions. Returns nullopt for one that ECMAScript rejects, or reads differently.
std::optional<std::regex> CompileFilter(absl::string_view pattern) {
  constexpr size_t kMaxPatternBytes = 1000;  // the library parses recursively
  // As in Go, matching does not backtrack. Otherwise a pattern could take exponential time.
  std::regex::flag_type flags = std::regex::ECMAScript | std::regex_constants::__polynomial;
  if (absl::ConsumePrefix(&pattern, "(?i)")) flags |= std::regex::icase;
  for (const char* escape : {"\\A", "\\P", "\\Q", "\\p", "\\z"}) {
    if (absl::StrContains(pattern, escape)) return std::nullopt;
  }
  if (pattern.size() > kMaxPatternBytes) return std::nullopt;
  try {
    return std::regex(std::string(pattern), flags);
  } catch (const std::regex_error&) {
    return std::nullopt;
  }
}

}  // namespace

const Json& Field(const Json& object, std::string_view name) {
  static const Json kNull = {};
  if (!object.is_object()) return kNull;
  for (const auto& [key, value] : object.AsObject()) {
    if (absl::EqualsIgnoreCase(key, ToAbsl(name)) && !value.is_null()) return value;
  }
  return kNull;
}

std::string TextField(const Json& object, std::string_view name) {
  const Json& value = Field(object, name);
  return value.is_string() ? value.AsString() : "";
}

int64_t IntField(const Json& object, std::string_view name) {
  const Json& value = Field(object, name);
  return value.is_int() ? value.AsInt() : 0;
}

bool BoolField(const Json& object, std::string_view name) { return Field(object, name) == Json(true); }

WordList WordsField(const Json& object, std::string_view name) {
  if (Field(object, name).is_string()) return {TextField(object, name)};
  WordList words;
  for (const Json& each : ListField(object, name)) {
    if (each.is_string()) words.push_back(each.AsString());
  }
  return words;
}

const Json::Array& ListField(const Json& object, std::string_view name) {
  static const Json::Array kEmpty;
  const Json& value = Field(object, name);
  return value.is_array() ? value.AsArray() : kEmpty;
}

const Json::Object& MapField(const Json& object, std::string_view name) {
  static const Json::Object kEmpty;
  const Json& value = Field(object, name);
  return value.is_object() ? value.AsObject() : kEmpty;
}

bool IsUnused(const Json& value) {
  return value.is_null() || value == Json(false) || value == Json(0) || value == Json("") ||
         value == Json(Json::Array()) || value == Json(Json::Object());
}

Json ListOf(const WordList& words) { return Json::Array(words.begin(), words.end()); }

std::string TimeText(int64_t ns) {
  if (ns == 0) return "0001-01-01T00:00:00Z";
  const time_t seconds = ns / kNsPerSecond;
  std::tm parts = {};
  char text[32];
  std::strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%S", gmtime_r(&seconds, &parts));
  return absl::StrFormat("%s.%09dZ", text, ns % kNsPerSecond);
}

int64_t ParseUnixTime(const std::string& text) {
  constexpr size_t kDigits = 9;
  std::pair<std::string, std::string> parts = absl::StrSplit(text, '.');
  parts.second.resize(kDigits, '0');
  uint32_t seconds = 0;
  uint32_t fraction = 0;
  if (!absl::SimpleAtoi(parts.first, &seconds) || !absl::SimpleAtoi(parts.second, &fraction)) return 0;
  return seconds * kNsPerSecond + fraction;
}

absl::StatusOr<ListFilters> ListFilters::Parse(const std::string& text, const WordList& known) {
  ListFilters filters;
  if (text.empty()) return filters;
  filters.filters_ = ParseJson(text).value_or(Json());
  if (!filters.filters_.is_object()) return absl::InvalidArgumentError("invalid filter");
  for (const auto& [name, values] : filters.filters_.AsObject()) {
    if (name == "label" || std::ranges::count(known, name) > 0) continue;
    return absl::UnimplementedError(Concat("The filter \"", name, "\" is not supported."));
  }
  for (const char* name : {"driver", "id", "name"}) {
    for (const std::string& pattern : filters.ValuesOf(name)) {
      if (CompileFilter(pattern).has_value()) continue;
      return absl::UnimplementedError(Concat("The regular expression \"", pattern, "\" of a filter is not supported."));
    }
  }
  return filters;
}

// Old clients send a list, and new clients a map to true.
WordList ListFilters::ValuesOf(std::string_view name) const {
  WordList values = WordsField(filters_, name);
  for (const auto& [value, is_set] : MapField(filters_, name)) values.push_back(value);
  return values;
}

bool ListFilters::HasLabels(const Json& labels) const {
  return std::ranges::all_of(ValuesOf("label"), [&](const std::string& wanted) {
    const size_t equals = wanted.find('=');
    const Json* const value = labels.Find(wanted.substr(0, equals));
    return value != nullptr && (equals == std::string::npos || *value == Json(wanted.substr(equals + 1)));
  });
}

bool ListFilters::Allows(std::string_view name, absl::FunctionRef<bool(const std::string&)> matches) const {
  const WordList values = ValuesOf(name);
  return values.empty() || std::any_of(values.begin(), values.end(), matches);
}

bool ListFilters::AllowsText(std::string_view name, const WordList& texts) const {
  return Allows(name, [&](const std::string& pattern) {
    const std::optional<std::regex> expression = CompileFilter(pattern);
    return expression.has_value() &&
           std::ranges::any_of(texts, [&](const std::string& text) { return std::regex_search(text, *expression); });
  });
}

}  // namespace gyre::docker
