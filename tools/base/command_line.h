// Reads the words after `gyre COMMAND` into the command's options, and describes these options in --help and the
// manual.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "tools/base/option.h"

namespace gyre {

// What was typed, split by the shell.
using Words = std::vector<std::string>;

// One value of an option: typed, read from gyre.toml, or drawn by a seed.
struct OptionSetting {
  static OptionSetting Of(const std::string& name, const std::string& value);

  std::string name;
  std::string value;  // "true" for a flag
  Words words;        // its spelling on a command line: {"-w", "echo"}
};
using Settings = std::vector<OptionSetting>;

// Everything that was typed beside the options.
struct OtherWords {
  Words typed;        // all of them
  Settings settings;  // the options among them, in order
  Words positional;
  Words program_arguments;  // after --
  bool has_program_arguments = false;
  bool help = false;
  std::vector<std::string> given;  // names of the options that were typed, sorted
  std::vector<std::string> notes;  // a sentence for each option that was taken and changes nothing here
};

template <typename Options>
struct CommandLine : OtherWords {
  Options options;
};

// Parses `words` into the struct that `entries` describes. Errors are one sentence.
absl::StatusOr<OtherWords> ReadWords(std::string_view command, const std::vector<OptionEntry>& entries,
                                     const Words& words);

// Reads the settings that `entries` has options for, and adds to `given` and `notes` of `others`.
absl::Status ReadSettings(std::string_view command, const std::vector<OptionEntry>& entries, const Settings& settings,
                          OtherWords* others);

template <typename Options>
absl::StatusOr<CommandLine<Options>> ParseCommandLine(std::string_view command, const Words& words) {
  Described<Options> described;
  absl::StatusOr<OtherWords> others = ReadWords(command, described.entries(), words);
  if (!others.ok()) return others.status();
  return CommandLine<Options>{*std::move(others), std::move(described.value)};
}

// `words` with more options, as if they had been typed last: of several values the last counts.
Words AppendOptions(const Words& words, const Words& more);

// Lines of help for the options of `page`.
std::string OptionsHelp(const std::vector<OptionEntry>& entries, HelpPage page);
// Lines of help for the options called `names`.
std::string OptionsHelp(const std::vector<OptionEntry>& entries, const std::vector<std::string>& names);
// The options of a command: those of its own page, and the names of the others with where they are described.
std::string CommandOptionsHelp(const std::vector<OptionEntry>& entries);

// The default as it would be typed; empty when there is none.
std::string DefaultOf(const OptionEntry& entry);

}  // namespace gyre
