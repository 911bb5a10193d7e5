// The options that make a test runner report each test. The host adds them when the runner is executed, so they work
// behind any script or launcher. Pure functions, any thread.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace gyre {

// The start of the path of each report that gyre asks for. Tests rarely list this directory.
inline constexpr char kReportPrefix[] = "/dev/shm/.gyre-report-";

struct ReportOptionList {
  std::vector<std::string> options = {};  // empty: the program is not a runner, or must stay as it is
  size_t position = 0;                    // the index of the first option among the arguments
};

// Some runners name their passed tests only in place of their usual output. They get options if `may_change_output`.
ReportOptionList ReportOptionsFor(const std::vector<std::string>& arguments, const std::string& report,
                                  bool may_change_output);

// Removes the lines in which a runner announces such a report.
void RemoveReportNotices(std::string* output);

}  // namespace gyre
