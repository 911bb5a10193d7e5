// Builds the command that runs only one of a command's tests. Pure functions, any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"

namespace gyre {

// Returns the content of a file that the command names, or an empty string.
using CommandFileReader = absl::FunctionRef<std::string(const std::string& path)>;

// The command `words` has printed `output`, in which `test` failed. `test` is named as in FailedTests. The result
// starts with the same program. It is empty if no other test ran, or if gyre cannot be sure how to select the test.
std::vector<std::string> CommandOfSingleTest(const std::vector<std::string>& words, std::string_view output,
                                             const std::string& test, CommandFileReader read);

}  // namespace gyre
