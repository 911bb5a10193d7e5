// gyre.toml: named tests, each a table whose keys are the names of options. Keys above the first table hold for all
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
  Texts values;  // as they would be typed; the members of a table as NAME=VALUE
  bool is_list = false;
  uint32_t line = 0;
};

struct NamedTest {
  std::string name;
  std::vector<TestSetting> settings;  // the shared ones too, but for those that it replaces
};

// The tests in the order of the file. What their keys mean is not looked at. Errors are one sentence with the line.
absl::StatusOr<std::vector<NamedTest>> ParseTestFile(std::string_view text);

// Whether a value of the option `later` takes the place of one of `earlier`. Variables add up, and the several ways to
// name the nodes count as one.
bool Replaces(std::string_view later, std::string_view earlier);

// "gyre.toml, line 3: WHAT."
absl::Status TestFileError(uint32_t line, std::string_view what);

}  // namespace gyre
