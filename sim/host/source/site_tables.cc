#include "sim/host/source/site_tables.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <string>
#include <tuple>
#include <vector>

#include "sim/base/concat.h"
#include "sim/host/source/line_report.h"
#include "sim/host/source/sampled_sites.h"
#include "sim/host/tracee/file_identity.h"

namespace gyre {
namespace {

std::string RootPrefixOf(const Process& process) { return Concat("/proc/", process.pid, "/root"); }

ScopedFd OpenBinary(const Process& process, const std::string& path) {
  return ScopedFd(open((RootPrefixOf(process) + path).c_str(), O_RDONLY | O_CLOEXEC));
}

}  // namespace

const LineTable* SiteTables::LinesOf(const Process& process, const Mapping& mapping) {
  const std::string& path = mapping.path;
  // An installed program is a tool when a test runs it, but it is the system under test when a node does.
  const bool is_shared_library = path.find(".so") != std::string::npos;
  const bool is_server = !node_.spec->command.has_value() && !is_shared_library;
  const bool is_own = is_server || !own_.IsLibrary(path);
  const bool is_needed = is_own || own_.may_add() || node_.config->late > Duration();
  if (!path.starts_with('/') || IsRuntimeBinary(path) || !is_needed) return nullptr;
  const ScopedFd file = OpenBinary(process, path);
  struct stat status {};
  if (fstat(file.get(), &status) != 0) return nullptr;
  const std::string project = ProjectOf(*node_.spec);
  using TableKey = std::tuple<std::string, FileIdentity, bool, std::vector<std::string>, std::string>;
  static auto& tables = *new std::map<TableKey, LineTable>;
  const auto [known, is_new] = tables.try_emplace({path, IdentityOf(status), is_own, node_.config->sources, project});
  LineTable& table = known->second;
  const bool is_foreign = is_shared_library && (project.empty() || !path.starts_with(project + "/"));
  if (is_new) table = ReadLineTable({file.get(), path, is_own, is_foreign, RootPrefixOf(process)}, own_);
  if (LineReport* report = node_.config->line_report) {
    if (table.lacks_lines && !own_.IsLibrary(path)) report->without_lines.insert(path);
    if (table.is_misplaced) report->misplaced.insert(path);
  }
  if (!table.debug_file.empty() && !table.sites.empty()) node_.NoteOpened(table.debug_file);
  return &table;
}

const LineTable* SiteTables::SampleOf(const Process& process, const LineTable& lines, uint64_t round) {
  const auto [known, is_new] = samples_.try_emplace({&lines, round});
  if (is_new) known->second = SampleSites(OpenBinary(process, lines.binary).get(), lines, round);
  return &known->second;
}

}  // namespace gyre
