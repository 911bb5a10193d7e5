// gyre.toml: named tests, each a table whose keys are the names of options. Keys above the first table apply to all
// tests. Pure functions, any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/base/option.h"

namespace gyre {

inline constexpr char kTestFile[] = "gyre.toml";

struct TestSetting {
  std::string key;
  Texts values;  // as they would be typed; a table's entries as NAME=VALUE
  bool is_list = false;
  uint32_t line = 0;
  bool is_merged = false;  // a test replaces only the entries that it names too
};

struct NamedTest {
  std::string name;
  std::vector<TestSetting> settings;  // includes the shared settings that the test does not override
};

// Returns the tests in file order. Does not interpret their keys. Errors are one sentence with the line number.
absl::StatusOr<std::vector<NamedTest>> ParseTestFile(std::string_view text);

// Whether a value of the option `later` overrides a value of `earlier`. Environment variables accumulate, and all
// options that name the nodes count as one option.
bool Replaces(std::string_view later, std::string_view earlier);

// "gyre.toml:3: WHAT."
absl::Status TestFileError(uint32_t line, std::string_view what);

}  // namespace gyre
