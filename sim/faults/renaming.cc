#include "sim/faults/renaming.h"

#include <algorithm>
#include <utility>

namespace gyre {

const std::string& Renamed(const std::string& name, const Renaming& renaming) {
  const auto found = renaming.find(name);
  return found == renaming.end() ? name : found->second;
}

Json Renamed(Json json, const Renaming& renaming) {
  if (json.is_string()) return Renamed(json.AsString(), renaming);
  if (json.is_array()) {
    for (Json& each : json.AsArray()) each = Renamed(std::move(each), renaming);
    if (std::ranges::all_of(json.AsArray(), &Json::is_string)) std::ranges::sort(json.AsArray(), JsonLess());
  }
  for (size_t i = 0; json.is_object() && i < json.AsObject().size(); ++i) {
    auto& [name, value] = json.AsObject()[i];
    name = Renamed(name, renaming);
    value = Renamed(std::move(value), renaming);
  }
  return json;
}

}  // namespace gyre
