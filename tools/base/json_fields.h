// Writes and reads a struct as a JSON object, from one list of its fields. Pure functions.
//
//   static void ListFields(Share& of, auto visit) { visit("count", of.count), visit("of", of.of); }
//   static const auto& NamesOfValues(Kind) { return kKindNames; }
//
// Both are found by argument-dependent lookup, so they must not be in an unnamed namespace. The second one lists the
// names of an enumeration, in the order of its values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "sim/base/json.h"
#include "sim/base/time.h"

namespace gyre {

// Times are nanoseconds, and a container of (name, value) is an object. `value` is a copy, because one list of fields
// serves both directions.
template <typename T>
Json EncodeFields(T value) {
  if constexpr (requires { value.ns(); }) {
    return value.ns();
  } else if constexpr (std::is_enum_v<T>) {
    return NamesOfValues(value)[static_cast<size_t>(value)];
  } else if constexpr (std::is_same_v<T, uint32_t>) {
    return uint64_t{value};
  } else if constexpr (std::is_convertible_v<T, Json>) {
    return value;
  } else if constexpr (requires { value.has_value(); }) {
    return value.has_value() ? EncodeFields(*std::move(value)) : Json();
  } else if constexpr (requires { value.begin()->first.c_str(); }) {
    Json::Object all;
    for (auto& [name, each] : value) all.emplace_back(name, EncodeFields(std::move(each)));
    return all;
  } else if constexpr (requires { value.size(); }) {
    Json::Array all;
    for (auto& each : value) all.push_back(EncodeFields(std::move(each)));
    return all;
  } else {
    Json::Object fields;
    ListFields(value,
               [&](const char* name, auto& field) { fields.emplace_back(name, EncodeFields(std::move(field))); });
    return fields;
  }
}

// Omits the fields that have their default value, unless they are `kept`.
template <typename T>
Json EncodeChangedFields(const T& value, const std::vector<std::string_view>& kept) {
  static const Json* const defaults = new Json(EncodeFields(T()));
  Json json = EncodeFields(value);
  std::erase_if(json.AsObject(), [&](const Json::Member& field) {
    return field.second == *defaults->Find(field.first) && std::ranges::count(kept, field.first) == 0;
  });
  return json;
}

template <typename T>
bool DecodeInteger(const Json& json, T* value) {
  const bool is_large = json.kind() == Json::Kind::kUint;
  if (is_large ? !std::in_range<T>(json.AsUint()) : !json.is_int() || !std::in_range<T>(json.AsInt())) return false;
  *value = is_large ? static_cast<T>(json.AsUint()) : static_cast<T>(json.AsInt());
  return true;
}

// Returns false if a type does not fit, and sets `wrong` to the innermost field. Missing fields keep their defaults.
template <typename T>
bool DecodeFields(const Json& json, T* value, std::string* wrong) {
  if constexpr (std::is_same_v<T, Json>) {
    *value = json;
    return true;
  } else if constexpr (std::is_same_v<T, bool>) {
    *value = json == Json(true);
    return json.is_bool();
  } else if constexpr (std::is_integral_v<T>) {
    return DecodeInteger(json, value);
  } else if constexpr (requires { value->ns(); }) {
    *value = T(json.is_int() ? json.AsInt() : 0);
    return json.is_int();
  } else if constexpr (std::is_same_v<T, std::string>) {
    *value = json.is_string() ? json.AsString() : "";
    return json.is_string();
  } else if constexpr (std::is_enum_v<T>) {
    const auto& names = NamesOfValues(*value);
    const auto found = std::find(std::begin(names), std::end(names), json);
    if (found != std::end(names)) *value = static_cast<T>(found - std::begin(names));
    return found != std::end(names);
  } else if constexpr (requires { value->has_value(); }) {
    return json.is_null() || DecodeFields(json, &value->emplace(), wrong);
  } else if constexpr (requires { value->begin()->first.c_str(); }) {
    const auto decode = [&](const Json::Member& each) {
      return DecodeFields(each.second, &value->insert(value->end(), {each.first, {}})->second, wrong);
    };
    return json.is_object() && std::ranges::all_of(json.AsObject(), decode);
  } else if constexpr (requires { value->size(); }) {
    const auto decode = [&](const Json& each) { return DecodeFields(each, &value->emplace_back(), wrong); };
    return json.is_array() && std::ranges::all_of(json.AsArray(), decode);
  } else {
    ListFields(*value, [&](const char* name, auto& field) {
      const Json* found = json.Find(name);
      if (found != nullptr && !DecodeFields(*found, &field, wrong) && wrong->empty()) *wrong = name;
    });
    return json.is_object() && wrong->empty();
  }
}

}  // namespace gyre
