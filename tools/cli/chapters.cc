#include "tools/cli/chapters.h"

#include <functional>

#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/base/text_files.h"

namespace gyre {
namespace {

constexpr char kAnomalies[] = "reference/anomalies.md";
constexpr char kFileFormats[] = "reference/file-formats.md";
constexpr char kFindings[] = "reference/findings.md";
constexpr char kHeading[] = "## ";

std::vector<std::string> HeadingsOf(std::initializer_list<const char*> files) {
  std::vector<std::string> names;
  for (const char* file : files) {
    for (const absl::string_view line : absl::StrSplit(ToAbsl(TextOf(file)), '\n')) {
      if (absl::StartsWith(line, kHeading)) names.emplace_back(line.substr(sizeof kHeading - 1));
    }
  }
  return names;
}

bool IsFileName(std::string_view heading) { return heading.find('.') != std::string_view::npos; }

}  // namespace

std::vector<std::string> AnomalyNames() { return HeadingsOf({kAnomalies, kFindings}); }

std::vector<std::string> FileNames() {
  std::vector<std::string> names = HeadingsOf({kFileFormats});
  std::erase_if(names, std::not_fn(IsFileName));
  return names;
}

std::string_view FileChapter(std::string_view name) {
  return IsFileName(name) ? ChapterOf(TextOf(kFileFormats), Concat(kHeading, name)) : "";
}

// The beginning of that file explains the endings of cycles: "G-single-item-realtime" is a kind of G-single.
std::string_view AnomalyChapter(std::string_view name) {
  if (name.ends_with("-cycle-exists")) name = "cycle-exists";
  for (const std::string_view ending : {"", "-realtime", "-process", "-item"}) {
    if (name.ends_with(ending)) name.remove_suffix(ending.size());
    const std::string_view chapter = ChapterOf(TextOf(kAnomalies), Concat(kHeading, name));
    if (!chapter.empty()) return chapter;
  }
  return ChapterOf(TextOf(kFindings), Concat(kHeading, name));
}

std::string_view ChapterOf(std::string_view text, std::string_view heading) {
  const size_t at = text.find(Concat("\n", heading, "\n"));
  if (at == std::string_view::npos) return "";
  const std::string next = Concat("\n", heading.substr(0, heading.find(' ') + 1));
  const std::string_view chapter = text.substr(at + 1, text.find(next, at + 1) - at - 1);
  return chapter.substr(0, chapter.find_last_not_of('\n') + 1);
}

}  // namespace gyre
