// The Markdown pages of the installed manual. The functions only read files, and work on any thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace gyre {

struct ManualPage {
  std::string name;       // "compose", which several sections may have
  std::string full_name;  // "guides/compose"
  std::string file;
};

// The binary must be in bin/ of an installation, or in a build directory of a checkout.
absl::StatusOr<std::string> ManualDirectory();

// Pages for users come before the internals.
std::vector<ManualPage> ManualPagesIn(const std::string& directory);

// Matches names and full names. Ignores case and ".md", and reads "gyre.toml" as "gyre-toml".
std::vector<ManualPage> PagesNamed(const std::string& word, const std::vector<ManualPage>& pages);

// The page without its comments, which are for the manual's tests.
absl::StatusOr<std::string> ReadManualPage(const ManualPage& page);

}  // namespace gyre
