// `gyre test NAME` and `gyre sweep NAME`: the tests of the current directory's gyre.toml, as the words that they stand
// for. One thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/statusor.h"
#include "tools/cli/command.h"

namespace gyre {

// Whether the words leave it to gyre.toml what to run.
bool AsksForNamedTest(const OtherWords& words);

// The arguments, with the test's options in place of its name. Options that were typed go before the file's, and those
// that only the other command has are left out. Errors are one sentence.
absl::StatusOr<Words> WordsOfNamedTest(std::string_view command, const OtherWords& words,
                                       std::vector<std::string>* notes);

// Prints each test with the options that it has for this command.
ExitStatus ListNamedTests(std::string_view command, const Console& console);

// Makes `*line` that of the test which it names, if any. Returns a status if the command ends with this.
template <typename Options>
std::optional<ExitStatus> TakeNamedTest(std::string_view command, CommandLine<Options>* line, const Console& console) {
  if (!AsksForNamedTest(*line)) return std::nullopt;
  if (line->typed.empty()) return ListNamedTests(command, console);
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
