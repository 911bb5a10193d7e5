// Typed readers for the values of a compose file. If a value has the wrong type, the reader reports the expected type
// and returns an empty result. `name` is the value's key, for that error. Any thread.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/base/time.h"
#include "tools/containers/compose/yaml.h"

namespace gyre::compose {

using Texts = std::vector<std::string>;
// A name without a value is either a variable to take from this machine's environment, or a plain flag.
using Pairs = std::vector<std::pair<std::string, std::optional<std::string>>>;

std::string ReadText(std::string_view name, const Yaml& value, Remarks* remarks);
bool ReadBool(std::string_view name, const Yaml& value, Remarks* remarks);
uint32_t ReadNumber(std::string_view name, const Yaml& value, Remarks* remarks);
// "1m30s"
Duration ReadTime(std::string_view name, const Yaml& value, Remarks* remarks);
// A list of strings. A single string counts as a list of one.
Texts ReadTexts(std::string_view name, const Yaml& value, Remarks* remarks);
// A list of "name=value", or a map.
Pairs ReadPairs(std::string_view name, const Yaml& value, Remarks* remarks);
// The arguments of a command: a list, or a string that is split as in a shell, up to an operator such as && or |.
Texts ReadCommand(std::string_view name, const Yaml& value, Remarks* remarks);

// Reports an unknown key, and suggests the closest known key.
void RefuseKey(const Yaml::Member& member, const std::vector<std::string>& known, std::string_view where,
               Remarks* remarks);

// Rejects keys that are not in `known`.
void CheckKeys(std::string_view where, const Yaml& map, std::initializer_list<std::string_view> known,
               Remarks* remarks);

}  // namespace gyre::compose
