// The option --coverage of `gyre run` and `gyre sweep`. One thread.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "sim/host/source/line_report.h"
#include "tools/base/console.h"
#include "tools/run/config.h"

namespace gyre {

// Rejects a path that cannot be written, before any seed runs. An empty path is valid.
absl::Status CheckCoveragePath(const std::string& path);
// Prints which programs had no usable lines. Unless `path` is empty, writes it and prints the unreached lines.
absl::Status ReportLines(const LineReport& report, const RunConfig& config, const std::string& path,
                         const Console& console);

}  // namespace gyre
