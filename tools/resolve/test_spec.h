// TestSpec: the test that a user asked for, from gyre.toml and the command line. It has no defaults, and reads no file.
// ResolvedTest (tools/search/sweep/resolved_test.h) turns it into runs. Plain values.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/statusor.h"
#include "tools/base/command_line.h"
#include "tools/run/config.h"

namespace gyre {

struct TestSpec {
  std::string command = "sweep";        // error messages refer to its help
  Settings settings = {};               // those of gyre.toml, then the typed ones; the last value of an option counts
  std::optional<Words> arguments = {};  // after --
  FoundBy origin = {};                  // how a replay finds the test again; With and Without keep it

  // The test of a command line that names no test of gyre.toml.
  static TestSpec Of(std::string_view command, const OtherWords& typed);

  TestSpec With(const Settings& more) const;
  TestSpec Without(OptionRole role) const;
  TestSpec Without(std::string_view option) const;
  Texts ValuesOf(std::string_view option) const;
  // Only for printed commands, remote jobs and stored fields.
  Words ToWords() const;

  // Ignores the settings that `Options` lacks. Errors are one sentence.
  template <typename Options>
  absl::StatusOr<CommandLine<Options>> Read() const {
    Described<Options> described;
    OtherWords others;
    others.has_program_arguments = arguments.has_value();
    others.program_arguments = arguments.value_or(Words());
    if (absl::Status status = ReadSettings(command, described.entries(), settings, &others); !status.ok())
      return status;
    return CommandLine<Options>{std::move(others), std::move(described.value)};
  }
};

// For the servers of another checkout, which need not have the clients or the fault file.
TestSpec WithOnlyServers(const TestSpec& test);
TestSpec WithMovedPaths(TestSpec spec, const Relocation& move);

// The error for a word that is neither an option nor the name of a test.
absl::Status UnexpectedWord(std::string_view word);

}  // namespace gyre
