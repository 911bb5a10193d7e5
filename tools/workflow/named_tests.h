// The tests of the current directory's gyre.toml, and the TestSpec of a command line or of a stored run. One thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/resolve/test_spec.h"

namespace gyre {

inline constexpr char kDefaultTest[] = "default";

// Each test with the options that it has for `command`, which is "test" or "sweep". Errors are one sentence.
absl::StatusOr<std::vector<TestSpec>> NamedTests(std::string_view command);
// The advice for a directory without gyre.toml, if a directory above has one. Otherwise empty.
std::string AdviceOfDirectoryAbove();

// The test that was typed, or that gyre.toml defines. Typed options replace those of the file.
absl::StatusOr<TestSpec> SpecOf(std::string_view command, const OtherWords& typed);
// The test that found a run, as it is defined now.
absl::StatusOr<TestSpec> SpecOf(const FoundBy& by);

// As in FoundBy. Empty if the test does not exist.
std::string DefinitionOf(const std::string& name);

// The command of --prepare, or an empty string.
std::string PrepareCommandOf(const TestSpec& spec);
// Does nothing if `command` is empty.
absl::Status RunPrepareCommand(const std::string& command);

}  // namespace gyre
