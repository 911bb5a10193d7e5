#include "sim/host/source/site_tables.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <filesystem>
#include <optional>
#include <string>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/shared_table.h"
#include "sim/host/source/line_report.h"
#include "sim/host/source/line_table_bytes.h"
#include "sim/host/source/sampled_sites.h"
#include "sim/host/tracee/copy_paths.h"
#include "sim/host/tracee/file_identity.h"

namespace gyre {
namespace {

std::string RootPrefixOf(const Process& process) { return Concat("/proc/", process.pid, "/root"); }

ScopedFd OpenBinary(const Process& process, const std::string& path) {
  return ScopedFd(open((RootPrefixOf(process) + path).c_str(), O_RDONLY | O_CLOEXEC));
}

// Whether a user's command finds the program on its PATH, or the program is a helper of such a tool.
bool IsTool(const NodeSpec& spec, const std::filesystem::path& program) {
  if (program.native().contains("/libexec/")) return true;
  for (const auto& [name, value] : spec.program.env) {
    if (name != "PATH") continue;
    for (const absl::string_view directory : absl::StrSplit(value, ':')) {
      std::error_code error;
      if (std::filesystem::canonical(ToStd(directory) / program.filename(), error) == program) return true;
    }
  }
  return false;
}

SharedTable& TablesOfForks() {
  static auto& tables = *new SharedTable;
  return tables;
}

// Decoding a large binary takes longer than a short run.
LineTable ReadOnceForAllForks(const std::string& key, const BinaryFile& binary, const OwnCode& own) {
  if (const std::optional<std::string_view> bytes = TablesOfForks().Find(key)) return LineTableFromBytes(*bytes);
  LineTable table = ReadLineTable(binary, own);
  TablesOfForks().Insert(key, BytesOfLineTable(table));
  return table;
}

}  // namespace

void SiteTables::ShareWithForks() { TablesOfForks(); }

const LineTable* SiteTables::LinesOf(const Process& process, const Mapping& mapping, bool needs_libraries) {
  const std::string& path = mapping.path;
  // An installed program is a tool when a test runs it, but it is the system under test when a node does.
  const bool is_shared_library = path.contains(".so");
  const bool is_server = !node_.spec->command.has_value() && !is_shared_library;
  const bool is_own = is_server || !own_.IsLibrary(path);
  const bool is_needed = is_own || own_.may_add() || needs_libraries;
  if (!path.starts_with('/') || IsRuntimeBinary(path) || !is_needed) return nullptr;
  const ScopedFd file = OpenBinary(process, path);
  struct stat status{};
  if (fstat(file.get(), &status) != 0) return nullptr;
  const std::string project = ProjectOf(*node_.spec);
  const bool is_outside = !Project(project).Contains(WithOriginalPaths(path));
  const bool is_installed = is_own && is_outside && !is_server && (is_shared_library || IsTool(*node_.spec, path));
  const FileIdentity identity = IdentityOf(status);
  const std::string key =
      Concat(path, "\n", absl::StrJoin(identity, " "), is_own ? " own" : "", is_installed ? " installed" : "", "\n",
             project, "\n", absl::StrJoin(node_.config->sources, "\n"));
  static auto& tables = *new std::map<std::string, LineTable>;
  const auto [known, is_new] = tables.try_emplace(key);
  LineTable& table = known->second;
  const BinaryFile binary = {file.get(), path, is_own, is_installed, RootPrefixOf(process)};
  // Parallel runs can give the same identity to different files that they write.
  if (is_new) table = IsFromBeforeRuns(identity) ? ReadOnceForAllForks(key, binary, own_) : ReadLineTable(binary, own_);
  if (LineReport* report = node_.config->line_report) {
    // The user does not compile the tools that a command runs, such as cargo.
    const bool is_tool = node_.spec->command.has_value() && !table.other_code.is_own;
    if (table.lacks_lines && !own_.IsLibrary(path) && !is_tool) report->without_lines.insert(path);
    if (table.is_misplaced) report->misplaced.insert(path);
  }
  const bool has_used = !table.debug_file.empty() && !table.sites.empty();
  if (const std::string debug = has_used ? node_.MachinePathOf(table.debug_file) : ""; Exists(debug))
    node_.opened.insert(debug);
  return &table;
}

const LineTable* SiteTables::SampleOf(const Process& process, const LineTable& lines, uint64_t round) {
  const auto [known, is_new] = samples_.try_emplace({&lines, round});
  if (is_new) known->second = SampleSites(OpenBinary(process, lines.binary).get(), lines, round);
  return &known->second;
}

}  // namespace gyre
