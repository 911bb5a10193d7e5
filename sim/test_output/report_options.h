// Makes a test runner report each test. The host applies a request when the runner is executed, so it works behind any
// script or launcher. Pure functions, any thread.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace gyre {

// The start of the directory of each report that gyre asks for. Tests rarely list /dev/shm.
inline constexpr char kReportPrefix[] = "/dev/shm/.gyre-report-";

// A runner that runs tests in its own process gets a plugin, because those tests can see its arguments.
struct ReporterSetup {
  // A new first entry of an environment variable that is a list.
  struct ListEntry {
    std::string variable;
    std::string entry;
    char separator;
  };
  std::vector<std::string> options = {};
  size_t position = 0;  // the index of the first option among the arguments
  std::vector<ListEntry> variables = {};
  std::string plugin_path = {};
  std::string_view plugin = {};
};

// The runner writes the file "report" in `directory`. Some runners name their passed tests only in place of their usual
// output, and are asked only if `may_change_output`. Returns nullopt if the program must stay as it is.
std::optional<ReporterSetup> ReporterSetupFor(const std::vector<std::string>& arguments, const std::string& directory,
                                              bool may_change_output);

std::string_view JestReporter();
std::string_view NodeReporter();
std::string_view PytestReporter();

}  // namespace gyre
