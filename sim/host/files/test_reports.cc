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

std::string ReportDirectoryOf(const Process& process) { return Concat(kReportPrefix, process.ns_pid); }

// Whether the process or an ancestor was asked for a report.
bool IsInReportingRunner(const NodeState& node, const Process* process) {
  while (process != nullptr && !node.written_xml.contains(ReportDirectoryOf(*process) + "/report"))
    process = process->parent;
  return process != nullptr;
}

bool CreateReportFiles(const Process& process, const ReporterSetup& request) {
  const std::string root = Concat("/proc/", process.pid, "/root");
  const auto make = [&](const std::string& path) {
    return mkdir((root + path).c_str(), 0) == 0 && chmod((root + path).c_str(), 0777) == 0;
  };
  const std::string& path = request.plugin_path;
  if (!make(ReportDirectoryOf(process))) return false;
  if (path.empty()) return true;
  if (!make(path.substr(0, path.rfind('/')))) return false;
  const ScopedFd file(open((root + path).c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0444));
  return fchmod(file.get(), 0444) == 0 &&
         write(file.get(), request.plugin.data(), request.plugin.size()) == std::ssize(request.plugin);
}

}  // namespace

void AddReportVariable(const NodeSpec& spec, Program* program) {
  const auto is_output = [](const auto& each) { return each.first == "GTEST_OUTPUT"; };
  if (!WantsReports(spec) || std::ranges::any_of(program->env, is_output)) return;
  program->env.emplace_back("GTEST_OUTPUT", Concat("xml:", GoogleTestDirectory()));
}

void RequestTestReport(NodeState& node, Thread& thread) {
  if (!WantsReports(*node.spec) || node.directory != kNodeDirectory) return;
  // A runner that a test has started is the subject of that test.
  if (IsInReportingRunner(node, thread.process)) return;
  const std::string directory = ReportDirectoryOf(*thread.process);
  std::optional<ReporterSetup> request =
      ReporterSetupFor(ReadStartArguments(thread), directory, node.config->lists_tests);
  if (!request.has_value() || !CreateReportFiles(*thread.process, *request)) return;
  for (const std::string& option : request->options) InsertStartArgument(thread, request->position++, option);
  for (const auto& [variable, entry, separator] : request->variables) {
    if (!PrependToStartVariable(thread, variable, entry, separator)) return;
  }
  node.written_xml.insert(directory + "/report");
}

void NoteWrittenXml(NodeState& node, const Process& process, const std::string& path) {
  if (!IsInReportingRunner(node, &process)) node.written_xml.insert(path);
}

std::vector<std::string> ReadTestReports(const NodeState& node) {
  // A longer report is cut off, and then counts as incomplete.
  constexpr off_t kMaxReportBytes = 16 << 20;
  constexpr size_t kMaxPrologBytes = 1000;
  std::vector<std::string> reports;
  for (const std::string& path : node.written_xml) {
    const bool is_requested = !path.ends_with(".xml");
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
