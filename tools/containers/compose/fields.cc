#include "tools/containers/compose/fields.h"

#include <algorithm>
#include <charconv>

#include "absl/strings/ascii.h"
#include "sim/base/spelling.h"
#include "tools/base/console.h"
#include "tools/containers/compose/command_words.h"

namespace gyre::compose {
namespace {

std::string_view KindOf(const Yaml& value) {
  switch (value.kind) {
    case Yaml::Kind::kNull:
      return "nothing";
    case Yaml::Kind::kText:
      return "text";
    case Yaml::Kind::kList:
      return "a list";
    case Yaml::Kind::kMap:
      return "a map";
  }
  return "";
}

void RefuseKind(std::string_view name, std::string_view wanted, const Yaml& value, Remarks* remarks) {
  const std::string given =
      value.is_text() ? Concat("\"", EscapeForTerminal(Shortened(value.text, 60)), "\"") : std::string(KindOf(value));
  remarks->Refuse(value.place, Concat(name, " takes ", wanted, ", not ", given, "."));
}

// "1m30s" in nanoseconds, -1 if the text is not a duration.
double ParseTime(std::string_view text) {
  static constexpr std::pair<std::string_view, double> kUnits[] = {{"ns", 1},     {"us", 1e3},    {"µs", 1e3},
                                                                   {"ms", 1e6},   {"s", 1e9},     {"m", 60e9},
                                                                   {"h", 3600e9}, {"d", 86400e9}, {"w", 7 * 86400e9}};
  double ns = text.empty() ? -1 : 0;
  while (!text.empty()) {
    double number = 0;
    const char* const end = text.data() + text.size();
    const std::from_chars_result read = std::from_chars(text.data(), end, number, std::chars_format::fixed);
    const std::string_view rest(read.ptr, static_cast<size_t>(end - read.ptr));
    const std::string_view unit = rest.substr(0, rest.find_first_of("0123456789."));
    const auto found =
        std::find_if(std::begin(kUnits), std::end(kUnits), [&](const auto& each) { return each.first == unit; });
    if (read.ec != std::errc() || number < 0 || found == std::end(kUnits)) return -1;
    ns += number * found->second;
    text = rest.substr(unit.size());
  }
  return ns;
}

}  // namespace

std::string ReadText(std::string_view name, const Yaml& value, Remarks* remarks) {
  if (!value.is_text()) RefuseKind(name, "text", value, remarks);
  return value.text;
}

bool ReadBool(std::string_view name, const Yaml& value, Remarks* remarks) {
  const std::string word = absl::AsciiStrToLower(value.text);
  const auto is_one_of = [&](std::initializer_list<std::string_view> words) {
    return std::find(words.begin(), words.end(), word) != words.end();
  };
  if (is_one_of({"true", "yes", "on", "y", "1"})) return true;
  if (!is_one_of({"false", "no", "off", "n", "0"})) RefuseKind(name, "true or false", value, remarks);
  return false;
}

uint32_t ReadNumber(std::string_view name, const Yaml& value, Remarks* remarks) {
  uint32_t number = 0;
  if (!value.is_text() || !absl::SimpleAtoi(value.text, &number)) RefuseKind(name, "a whole number", value, remarks);
  return number;
}

Duration ReadTime(std::string_view name, const Yaml& value, Remarks* remarks) {
  const double ns = value.text == "0" ? 0 : ParseTime(value.text);
  if (ns >= 0 && ns < 9e18) return Duration(static_cast<int64_t>(ns));
  RefuseKind(name, "a duration such as 30s or 1m30s", value, remarks);
  return Duration();
}

Texts ReadTexts(std::string_view name, const Yaml& value, Remarks* remarks) {
  if (value.is_null()) return {};
  if (value.is_text()) return {value.text};
  if (!value.is_list()) RefuseKind(name, "a list", value, remarks);
  Texts texts;
  for (const Yaml& item : value.items) texts.push_back(ReadText(name, item, remarks));
  return texts;
}

Pairs ReadPairs(std::string_view name, const Yaml& value, Remarks* remarks) {
  Pairs pairs;
  if (value.is_text()) RefuseKind(name, "a map, or a list of NAME=value", value, remarks);
  for (const Yaml& item : value.items) {
    const std::string text = ReadText(name, item, remarks);
    const size_t size = text.find('=');
    if (size == std::string::npos) {
      pairs.emplace_back(text, std::nullopt);
    } else {
      pairs.emplace_back(text.substr(0, size), text.substr(size + 1));
    }
  }
  for (const Yaml::Member& member : value.members) {
    const bool is_null = member.value.is_null();
    if (!is_null && !member.value.is_text()) RefuseKind(member.name, "text or a number", member.value, remarks);
    pairs.emplace_back(member.name, is_null ? std::nullopt : std::optional(ScalarText(member.value)));
  }
  return pairs;
}

Texts ReadCommand(std::string_view name, const Yaml& value, Remarks* remarks) {
  if (!value.is_text()) return ReadTexts(name, value, remarks);
  const CommandWords command = SplitCommand(value.text);
  if (!command.is_closed) remarks->Refuse(value.place, Concat(name, ": a quote is not closed."));
  if (!command.rest.empty()) {
    remarks->Note(value.place,
                  Concat(name, " ends before \"", EscapeForTerminal(Shortened(command.rest, 20)),
                         "\", as in Docker, because no shell runs it. To use a shell, write [sh, -c, \"...\"]."));
  }
  return command.words;
}

void RefuseKey(const Yaml::Member& member, const std::vector<std::string>& known, std::string_view where,
               Remarks* remarks) {
  const std::vector<std::string> near = NearestNames(member.name, known);
  remarks->Refuse(member.place,
                  Concat(where, " has no key \"", EscapeForTerminal(member.name), "\"",
                         near.empty() ? "; remove it." : Concat("; the closest match is \"", near[0], "\".")));
}

void CheckKeys(std::string_view where, const Yaml& map, std::initializer_list<std::string_view> known,
               Remarks* remarks) {
  for (const Yaml::Member& member : map.members) {
    if (member.name.starts_with("x-") || std::find(known.begin(), known.end(), member.name) != known.end()) continue;
    RefuseKey(member, {known.begin(), known.end()}, where, remarks);
  }
}

}  // namespace gyre::compose
