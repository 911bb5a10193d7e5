#include "sim/host/files/test_reports.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/open_in_root.h"
#include "sim/host/tracee/start_arguments.h"
#include "sim/test_output/report_options.h"

namespace gyre {
namespace {

bool WantsReports(const NodeSpec& spec) {
  const auto turns_off = [](const auto& each) { return each.first == "GYRE_TEST_REPORTS" && each.second == "0"; };
  return spec.command.has_value() && spec.role == NodeRole::kServer && !spec.container.has_value() &&
         std::ranges::none_of(spec.program.env, turns_off);
}

std::string GoogleTestDirectory() { return Concat(kReportPrefix, "gtest/"); }

}  // namespace

void AddReportVariable(const NodeSpec& spec, Program* program) {
  const auto is_output = [](const auto& each) { return each.first == "GTEST_OUTPUT"; };
  if (!WantsReports(spec) || std::ranges::any_of(program->env, is_output)) return;
  program->env.emplace_back("GTEST_OUTPUT", Concat("xml:", GoogleTestDirectory()));
}

void RequestTestReport(NodeState& node, Thread& thread) {
  if (!WantsReports(*node.spec) || node.directory != kNodeDirectory) return;
  // A runner that a test has started is the subject of that test.
  for (const Process* each = thread.process; each != nullptr; each = each->parent) {
    if (node.written_xml.contains(Concat(kReportPrefix, each->ns_pid))) return;
  }
  const std::string report = Concat(kReportPrefix, thread.process->ns_pid);
  auto [options, position] = ReportOptionsFor(ReadStartArguments(thread), report, node.config->lists_tests);
  for (const std::string& option : options) InsertStartArgument(thread, position++, option);
  if (!options.empty()) node.written_xml.insert(report);
}

std::vector<std::string> ReadTestReports(const NodeState& node) {
  // A longer report is cut off, and then counts as incomplete.
  constexpr off_t kMaxReportBytes = 16 << 20;
  constexpr size_t kMaxPrologBytes = 1000;
  std::vector<std::string> reports;
  bool has_outer_runner = false;
  for (const std::string& path : node.written_xml) {
    // Reports with a pid sort before GoogleTest's.
    if (path.starts_with(GoogleTestDirectory()) && has_outer_runner) continue;
    const bool is_requested = path.starts_with(kReportPrefix) && !path.starts_with(GoogleTestDirectory());
    has_outer_runner = has_outer_runner || is_requested;
    const ScopedFd found(OpenInRoot(node.root.get(), path.c_str(), O_PATH | O_CLOEXEC));
    struct stat status{};
    if (fstat(found.get(), &status) != 0 || !S_ISREG(status.st_mode)) continue;
    const ScopedFd file(open(Concat("/proc/self/fd/", found.get()).c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
    std::string text(static_cast<size_t>(std::min(status.st_size, kMaxReportBytes)), '\0');
    text.resize(static_cast<size_t>(std::max<ssize_t>(pread(file.get(), text.data(), text.size(), 0), 0)));
    if (is_requested || text.find("<testsuite") < kMaxPrologBytes) reports.push_back(std::move(text));
  }
  return reports;
}

}  // namespace gyre
