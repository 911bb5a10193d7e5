// Values of a compose file as types. Each function says what the value must be if it is something else, and returns an
// empty one. `name` is the value's own, for that sentence. Any thread.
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
// A name without a value is that of a variable of this machine, or a mere mark.
using Pairs = std::vector<std::pair<std::string, std::optional<std::string>>>;

std::string ReadText(std::string_view name, const Yaml& value, Remarks* remarks);
bool ReadTruth(std::string_view name, const Yaml& value, Remarks* remarks);
uint32_t ReadNumber(std::string_view name, const Yaml& value, Remarks* remarks);
// "1m30s"
Duration ReadTime(std::string_view name, const Yaml& value, Remarks* remarks);
// A list of texts; a text alone is a list of one.
Texts ReadTexts(std::string_view name, const Yaml& value, Remarks* remarks);
// A list of "name=value", or a map.
Pairs ReadPairs(std::string_view name, const Yaml& value, Remarks* remarks);
// The words of a command: a list, or one text that is split as a shell does, up to an operator such as && or |.
Texts ReadCommand(std::string_view name, const Yaml& value, Remarks* remarks);

// Says that there is no such key, and which is near.
void RefuseKey(const Yaml::Member& member, const std::vector<std::string>& known, std::string_view where,
               Remarks* remarks);

// Refuses members that are not among `known`.
void CheckKeys(std::string_view where, const Yaml& map, std::initializer_list<std::string_view> known,
               Remarks* remarks);

}  // namespace gyre::compose
