#include "sim/host/files/test_reports.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/open_in_root.h"

namespace gyre {

std::vector<std::string> ReadTestReports(const NodeState& node) {
  // A longer report is cut off, and then counts as incomplete.
  constexpr off_t kMaxReportBytes = 16 << 20;
  constexpr size_t kMaxPrologBytes = 1000;
  std::vector<std::string> reports;
  for (const std::string& path : node.written_xml) {
    const ScopedFd found(OpenInRoot(node.root.get(), path.c_str(), O_PATH | O_CLOEXEC));
    struct stat status{};
    if (fstat(found.get(), &status) != 0 || !S_ISREG(status.st_mode)) continue;
    const ScopedFd file(open(Concat("/proc/self/fd/", found.get()).c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
    std::string text(static_cast<size_t>(std::min(status.st_size, kMaxReportBytes)), '\0');
    text.resize(static_cast<size_t>(std::max<ssize_t>(pread(file.get(), text.data(), text.size(), 0), 0)));
    if (text.find("<testsuite") < kMaxPrologBytes) reports.push_back(std::move(text));
  }
  return reports;
}

}  // namespace gyre
