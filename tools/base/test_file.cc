#include "tools/base/test_file.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <utility>

#define TOML_EXCEPTIONS 0
#define TOML_ENABLE_FORMATTERS 0
// The toml++ parser has assertions that hold only for valid files. Without them, it reports the syntax error.
#define TOML_ASSERT(condition) static_cast<void>(0)
#include <toml++/toml.h>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"

namespace gyre {
namespace {

constexpr std::string_view kVariablesKey = "env";

using TomlMember = std::pair<std::string, const toml::node*>;

std::vector<TomlMember> InOrderOfFile(const toml::table& table) {
  std::vector<TomlMember> members;
  for (const auto& [key, node] : table) members.emplace_back(key.str(), &node);
  std::stable_sort(members.begin(), members.end(), [](const TomlMember& a, const TomlMember& b) {
    return a.second->source().begin < b.second->source().begin;
  });
  return members;
}

std::optional<std::string> AsTyped(const toml::node& node) {
  if (const auto* text = node.as_string()) return text->get();
  if (const auto* number = node.as_integer()) return Concat(number->get());
  if (const auto* flag = node.as_boolean()) return flag->get() ? "true" : "false";
  if (!node.is_floating_point()) return std::nullopt;
  // The shortest decimal that round-trips to this double is the one that the user wrote.
  std::array<char, 400> digits = {};
  const double number = node.as_floating_point()->get();
  return std::string(digits.data(), std::to_chars(digits.begin(), digits.end(), number, std::chars_format::fixed).ptr);
}

absl::StatusOr<TestSetting> SettingOf(const std::string& key, const toml::node& node) {
  TestSetting setting{key, {}, !node.is_value(), node.source().begin.line};
  std::vector<TomlMember> parts;
  if (node.is_value()) parts.emplace_back("", &node);
  if (node.is_table()) parts = InOrderOfFile(*node.as_table());
  if (node.is_array()) {
    for (const toml::node& each : *node.as_array()) parts.emplace_back("", &each);
  }
  for (const auto& [name, part] : parts) {
    const std::optional<std::string> text = AsTyped(*part);
    if (!text.has_value()) {
      return TestFileError(setting.line, Concat(key,
                                                " must be a string, a number, true, false or a list of these. A "
                                                "test begins with a line such as [partitions]"));
    }
    setting.values.push_back(node.is_table() ? Concat(name, "=", *text) : *text);
  }
  return setting;
}

// `service.db = ...` above the first test. A test can be named [service] too, which TOML makes the same table.
bool IsSharedCommands(const std::string& key, const toml::node& table, std::string_view text) {
  if ((key != "service" && key != "setup" && key != "at-most") || !table.is_table() || table.as_table()->is_inline())
    return false;
  const std::vector<absl::string_view> lines = absl::StrSplit(ToAbsl(text), '\n');
  return !absl::StartsWith(absl::StripLeadingAsciiWhitespace(lines[table.source().begin.line - 1]), "[");
}

// Entries are NAME=COMMAND. Services start in their order, so a replaced entry keeps its place.
Texts MergedEntries(Texts shared, const Texts& own) {
  const auto name_of = [](const std::string& entry) { return entry.substr(0, entry.find('=')); };
  for (const std::string& entry : own) {
    const auto same = std::ranges::find(shared, name_of(entry), name_of);
    (same == shared.end() ? shared.emplace_back() : *same) = entry;
  }
  return shared;
}

absl::StatusOr<NamedTest> TestOf(const std::string& name, const toml::table& table,
                                 const std::vector<TestSetting>& shared) {
  NamedTest test{name, shared};
  std::vector<TestSetting> own;
  for (const auto& [key, node] : InOrderOfFile(table)) {
    absl::StatusOr<TestSetting> setting = SettingOf(key, *node);
    if (!setting.ok()) return setting.status();
    const auto same = std::ranges::find(shared, key, &TestSetting::key);
    if (same != shared.end() && same->is_merged && node->is_table())
      setting->values = MergedEntries(same->values, setting->values);
    std::erase_if(test.settings, [&](const TestSetting& each) { return Replaces(setting->key, each.key); });
    own.push_back(*std::move(setting));
  }
  test.settings.insert(test.settings.end(), own.begin(), own.end());
  return test;
}

}  // namespace

absl::StatusOr<std::vector<NamedTest>> ParseTestFile(std::string_view text) {
  const toml::parse_result file = toml::parse(text);
  if (!file) {
    return TestFileError(file.error().source().begin.line, Concat("invalid TOML (", file.error().description(),
                                                                  "). Write lines such as rate = 10, "
                                                                  "with strings in quotes: seeds = \"1-100\""));
  }
  std::vector<TestSetting> shared;
  std::vector<TomlMember> tables;
  for (const auto& [key, node] : InOrderOfFile(file.table())) {
    const bool is_merged = IsSharedCommands(key, *node, text);
    if (node->is_table() && !node->as_table()->is_inline() && key != kVariablesKey && !is_merged) {
      tables.emplace_back(key, node);
      continue;
    }
    absl::StatusOr<TestSetting> setting = SettingOf(key, *node);
    if (!setting.ok()) return setting.status();
    shared.emplace_back(*std::move(setting)).is_merged = is_merged;
  }
  std::vector<NamedTest> tests;
  for (const auto& [name, node] : tables) {
    absl::StatusOr<NamedTest> test = TestOf(name, *node->as_table(), shared);
    if (!test.ok()) return test.status();
    tests.push_back(*std::move(test));
  }
  return tests;
}

bool Replaces(std::string_view later, std::string_view earlier) {
  const auto names_nodes = [](std::string_view key) {
    return key == "node-count" || key == "nodes" || key == "nodes-file";
  };
  return later != kVariablesKey && (later == earlier || (names_nodes(later) && names_nodes(earlier)));
}

absl::Status TestFileError(uint32_t line, std::string_view what) {
  return absl::InvalidArgumentError(Concat(kTestFile, ":", line, ": ", EscapeForTerminal(what), "."));
}

}  // namespace gyre
