#include "checkers/serial/difference.h"

#include <algorithm>
#include <iterator>

#include "sim/base/concat.h"

namespace gyre {
namespace {

void AddDifferences(const std::string& field, const Json& got, const Json& expected, Json::Array* all);

void AddListDifferences(const std::string& field, const Json::Array& got, const Json::Array& expected,
                        Json::Array* all) {
  if (got.size() != expected.size()) {
    const auto size = [](const Json::Array& list) { return Concat("<a list of ", list.size(), ">"); };
    return AddDifferences(field, size(got), size(expected), all);
  }
  Json::Array extra;
  Json::Array missing;
  std::ranges::set_difference(got, expected, std::back_inserter(extra), JsonLess());
  std::ranges::set_difference(expected, got, std::back_inserter(missing), JsonLess());
  for (size_t i = 0; i < extra.size(); ++i) AddDifferences(field, extra[i], missing[i], all);
}

// A report shows only the start of a value, so a long text begins shortly before the difference.
Json FromDifference(const Json& value, const Json& other) {
  constexpr size_t kContextBytes = 30;
  if (!value.is_string() || !other.is_string()) return value;
  const std::string& text = value.AsString();
  auto start = static_cast<size_t>(std::ranges::mismatch(text, other.AsString()).in1 - text.begin());
  start -= std::min(start, kContextBytes);
  while (start > 0 && !isascii(text[start])) --start;
  return start == 0 ? text : "..." + text.substr(start);
}

void AddDifferences(const std::string& field, const Json& got, const Json& expected, Json::Array* all) {
  if (got == expected) return;
  if (got.is_array() && expected.is_array()) return AddListDifferences(field, got.AsArray(), expected.AsArray(), all);
  if (!got.is_object() || !expected.is_object()) {
    all->push_back(Json::ObjectOf(
        {{"field", field}, {"got", FromDifference(got, expected)}, {"expected", FromDifference(expected, got)}}));
    return;
  }
  const Json absent = "<absent>";
  std::map<std::string_view, std::pair<const Json*, const Json*>> members;
  for (const auto& [name, value] : got.AsObject()) members[name] = {&value, &absent};
  for (const auto& [name, value] : expected.AsObject())
    members.try_emplace(name, &absent, nullptr).first->second.second = &value;
  for (const auto& [name, values] : members)
    AddDifferences(Concat(field, ".", name), *values.first, *values.second, all);
}

}  // namespace

Json::Array DifferencesOf(const TrialCalls& calls, const Json::Array& got, const Json::Array& expected) {
  Json::Array all;
  for (size_t i = 0; i < std::min(got.size(), expected.size()); ++i)
    AddDifferences(calls[i]->f, got[i], expected[i], &all);
  return all;
}

}  // namespace gyre
