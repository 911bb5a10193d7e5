// `gyre test NAME` and `gyre sweep NAME`: the tests of the current directory's gyre.toml, as the words that they stand
// for. One thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/statusor.h"
#include "tools/cli/command.h"
#include "tools/run/config.h"

namespace gyre {

inline constexpr char kDefaultTest[] = "default";

// Whether the words leave it to gyre.toml what to run.
bool AsksForNamedTest(const OtherWords& words);

// The arguments, with the test's options in place of its name. Options that were typed go before the file's, and those
// that only the other command has are left out. Errors are one sentence.
absl::StatusOr<Words> WordsOfNamedTest(std::string_view command, const OtherWords& words,
                                       std::vector<std::string>* notes);

// Whether gyre.toml is valid, and has the test that runs if none is named.
bool HasDefaultTest();

// The --prepare command of that test, or the empty text. A gyre.toml that cannot be read is an error.
absl::StatusOr<std::string> PrepareCommandOfDefaultTest();
// Does nothing if `command` is empty.
absl::Status RunPrepareCommand(const std::string& command);

// The words of a sweep without the options that `gyre test` lacks, and without the options in `dropped`.
// REQUIRES: `words` name no test.
Words WordsOfTest(const Words& words, const std::vector<std::string>& dropped);

Words WithoutFaultOptions(const Words& words);

// As in FoundBy. Empty if the test does not exist.
std::string DefinitionOf(const std::string& name);
// REQUIRES: TakeNamedTest has not changed `words` yet.
FoundBy FoundByOf(std::string_view command, const OtherWords& words);

// Prints each test with the options that it has for this command.
ExitStatus ListNamedTests(std::string_view command, const Console& console);

// Makes `*line` that of the test which it names, if any. Returns a status if the command ends with this.
template <typename Options>
std::optional<ExitStatus> TakeNamedTest(std::string_view command, CommandLine<Options>* line, const Console& console) {
  if (!line->typed.empty() && !AsksForNamedTest(*line)) return std::nullopt;
  if (line->typed.empty() && !HasDefaultTest()) return ListNamedTests(command, console);
  std::vector<std::string> notes;
  const absl::StatusOr<Words> words = WordsOfNamedTest(command, *line, &notes);
  if (!words.ok()) return Refuse(words.status(), console);
  absl::StatusOr<CommandLine<Options>> whole = ParseCommandLine<Options>(command, *words);
  if (!whole.ok()) return Refuse(whole.status(), console);
  *line = *std::move(whole);
  line->notes.insert(line->notes.end(), notes.begin(), notes.end());
  return std::nullopt;
}

}  // namespace gyre
