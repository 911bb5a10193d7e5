#include "tools/commits/hunks.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"

namespace gyre {
namespace {

constexpr int kDecimal = 10;

// The index in `hunk.lines` of that line of the new file, or 0. The first line is "@@ -1,2 +3,4 @@".
size_t IndexOfLine(const Hunk& hunk, int64_t line) {
  int64_t number = std::strtoll(hunk.lines[0].c_str() + hunk.lines[0].find('+') + 1, nullptr, kDecimal);
  for (size_t i = 1; i < hunk.lines.size(); ++i) {
    if (!hunk.lines[i].starts_with('-') && number++ == line) return i;
  }
  return 0;
}

Hunk WithRelation(Hunk hunk, const CommitResult& bad) {
  const std::string name = std::filesystem::path(hunk.path).filename();
  if (std::ranges::count(bad.read, hunk.path) > 0) hunk.relation = HunkRelation::kReadFile;
  for (const SourceLine& line : bad.lines) {
    if (line.file != name || hunk.reported > 0) continue;
    hunk.reported = hunk.lines.empty() ? 0 : IndexOfLine(hunk, line.number);
    hunk.relation = hunk.reported > 0 ? HunkRelation::kReportedLine : HunkRelation::kReportedFile;
  }
  return hunk;
}

}  // namespace

std::vector<SourceLine> SourceLinesIn(const std::string& report) {
  // Markdown escapes underscores.
  const std::string text = absl::StrReplaceAll(report, {{"\\_", "_"}, {"\", line ", ":"}});
  const auto is_in_name = [](unsigned char c) {
    return absl::ascii_isalnum(c) || !absl::ascii_isascii(c) || c == '_' || c == '-' || c == '.';
  };
  std::vector<SourceLine> lines;
  for (size_t colon = text.find(':'); colon != std::string::npos; colon = text.find(':', colon + 1)) {
    size_t begin = colon;
    while (begin > 0 && is_in_name(text[begin - 1])) --begin;
    if (!absl::ascii_isdigit(static_cast<unsigned char>(text[colon + 1]))) continue;
    const SourceLine line = {text.substr(begin, colon - begin), std::strtoll(&text[colon + 1], nullptr, kDecimal)};
    if (line.file.contains('.') && std::ranges::count(lines, line) == 0) lines.push_back(line);
  }
  return lines;
}

std::vector<Hunk> HunksOf(const Git& git, const CommitResult& bad) {
  constexpr size_t kMaxFiles = 200;  // each costs a git process
  const std::string parent = bad.commit + "^";
  std::vector<FileChange> changes = git.Changes(parent, bad.commit);
  std::ranges::stable_sort(changes, {},
                           [&](const FileChange& each) { return WithRelation({each.path, {}}, bad).relation; });
  changes.resize(std::min(changes.size(), kMaxFiles));
  std::vector<Hunk> hunks;
  for (const FileChange& change : changes) {
    const size_t first = hunks.size();
    const std::string& old_path = change.old_path.empty() ? change.path : change.old_path;
    for (const std::string& line :
         git.Lines({"diff-tree", "-p", "-M", parent, bad.commit, "--", old_path, change.path})) {
      if (line.starts_with("@@ ")) hunks.push_back({change.path, {}});
      if (hunks.size() > first) hunks.back().lines.push_back(line);
    }
  }
  for (Hunk& hunk : hunks) hunk = WithRelation(std::move(hunk), bad);
  std::ranges::stable_sort(hunks, {}, &Hunk::relation);
  return hunks;
}

}  // namespace gyre
