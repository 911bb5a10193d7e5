#include "tools/workflow/coverage_file.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <vector>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/explain/words/layout.h"
#include "tools/search/sweep/line_coverage.h"

namespace gyre {
namespace {

constexpr size_t kMaxUnreachedFiles = 10;

std::string PathFromHere(const std::string& path) {
  std::error_code error;
  const std::string here = std::filesystem::current_path(error) / "";
  return EscapeForTerminal(path.starts_with(here) ? path.substr(here.size()) : path);
}

// Cargo leaves this file in the directory of each profile, such as target/release.
bool IsBuiltByCargo(const std::filesystem::path& binary) {
  return Exists(binary.parent_path() / ".cargo-lock") || Exists(binary.parent_path() / "../.cargo-lock");
}

// "4, 9-12". A range includes the lines without code between its ends.
std::string UnreachedRanges(const LineReport::Lines& lines) {
  std::vector<std::string> ranges;
  int64_t first = 0;
  for (const auto& [number, is_reached] : lines) {
    if (is_reached) {
      first = 0;
    } else if (first == 0) {
      ranges.push_back(Concat(first = number));
    } else {
      ranges.back() = Concat(first, "-", number);
    }
  }
  return Shortened(absl::StrJoin(ranges, ", "), kResultColumns);
}

std::string UnreachedText(const LineReport& report) {
  if (report.files.empty()) {
    return "Found no source lines to cover. Coverage needs Go, CPython 3.11 or later with the GIL on x86-64, or debug "
           "information.\n";
  }
  std::multimap<int64_t, std::string, std::greater<>> rows;  // by the number of unreached lines
  int64_t all = 0;
  int64_t unreached = 0;
  for (const auto& [path, lines] : report.files) {
    const int64_t count = std::count_if(lines.begin(), lines.end(), [](const auto& line) { return !line.second; });
    all += std::ssize(lines);
    unreached += count;
    if (count > 0) rows.emplace(count, Concat("  ", PathFromHere(path), ": ", UnreachedRanges(lines), "\n"));
  }
  std::string text = unreached == 0 ? Concat("Each of ", all, " lines was reached at least once.\n")
                                    : Concat("No seed reached ", unreached, " of ", all, " lines:\n");
  size_t shown = 0;
  for (const auto& [count, row] : rows) text += ++shown <= kMaxUnreachedFiles ? row : "";
  if (shown > kMaxUnreachedFiles) text += Concat("  and lines in ", shown - kMaxUnreachedFiles, " more files\n");
  return text + "A reached line can still fail under another schedule or fault.\n";
}

}  // namespace

absl::Status CheckCoveragePath(const std::string& path) {
  if (path.empty()) return absl::OkStatus();
  if (IsDirectory(path)) return FileError("write", path, EISDIR);
  const std::string directory = std::filesystem::path(path).parent_path() / ".";
  return access(directory.c_str(), W_OK) == 0 ? absl::OkStatus() : FileError("write", path, errno);
}

absl::Status ReportLines(const LineReport& report, const RunConfig& config, const std::string& path,
                         const Console& console) {
  const auto note = [&](const std::set<std::string>& binaries, std::string_view problem) {
    if (binaries.empty()) return;
    const std::string more = binaries.size() == 1 ? "" : Concat(" (and ", binaries.size() - 1, " more)");
    console.Print(Concat("Note: ", PathFromHere(*binaries.begin()), more, problem));
  };
  const bool is_of_cargo = !report.without_lines.empty() && IsBuiltByCargo(*report.without_lines.begin());
  note(report.without_lines, Concat(" has no debug information. ",
                                    is_of_cargo ? "Set `debug = true` in its Cargo profile" : "Compile it with -g",
                                    ", so that gyre can stop at every line.\n"));
  note(report.misplaced, " has a line table that does not match its instructions, so gyre set no breakpoints in it.\n");
  note(report.given_up, " handles SIGTRAP or generates code, so gyre removed its line breakpoints at that point.\n");
  if (path.empty()) return absl::OkStatus();
  const LineReport on_host = WithHostPaths(report, config);
  absl::Status written = WriteFileAtomically(path, ToLcov(on_host));
  if (written.ok())
    console.Print(Concat("\n", UnreachedText(on_host), "Line coverage: ", EscapeForTerminal(path), "\n"));
  return written;
}

}  // namespace gyre
