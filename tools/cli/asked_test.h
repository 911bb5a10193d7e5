// The test that the words of `gyre test` or `gyre sweep` ask for. One thread.
#pragma once

#include <optional>
#include <string_view>

#include "tools/base/console.h"
#include "tools/resolve/test_spec.h"

namespace gyre {

// Returns nullopt after printing an error, or the list of tests if none was chosen. Both are usage errors, so that a
// script that forgot the name does not pass.
std::optional<TestSpec> AskedTest(std::string_view command, const OtherWords& typed, const Console& console);

}  // namespace gyre
