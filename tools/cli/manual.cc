#include "tools/cli/manual.h"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/console.h"

namespace gyre {

absl::StatusOr<std::string> ManualDirectory() {
  std::error_code ignored;
  const std::filesystem::path prefix =
      std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path().parent_path();
  for (const char* directory : {"share/doc/gyre/docs", "docs"}) {
    if (Exists(prefix / directory / "reference/gyre-toml.md")) return (prefix / directory).string();
  }
  return absl::NotFoundError(Concat("The manual is not in ", EscapeForTerminal((prefix / "share/doc/gyre").string()),
                                    ". Install one of gyre's packages as a whole, or use `gyre help`."));
}

std::vector<ManualPage> ManualPagesIn(const std::string& directory) {
  std::vector<ManualPage> pages;
  for (const char* section : {"guides/", "concepts/", "", "reference/", "tutorial/", "internals/"}) {
    const std::string parent = Concat(directory, "/", section);
    std::vector<std::string> entries = ListDirectory(parent).value_or(std::vector<std::string>());
    std::ranges::sort(entries);
    for (const std::string& entry : entries) {
      const std::string name = std::filesystem::path(entry).stem();
      const std::string file = Concat(parent, entry, entry.ends_with(".md") ? "" : "/README.md");
      if (name == "README" || !Exists(file)) continue;
      pages.push_back({.name = name, .full_name = Concat(section, name), .file = file});
    }
  }
  return pages;
}

std::vector<ManualPage> PagesNamed(const std::string& word, const std::vector<ManualPage>& pages) {
  const std::string name =
      absl::StrReplaceAll(absl::AsciiStrToLower(word), {{"/readme.md", ""}, {".md", ""}, {".", "-"}, {" ", "-"}});
  std::vector<ManualPage> matches;
  for (const ManualPage& page : pages) {
    if (name == page.name || name == page.full_name) matches.push_back(page);
  }
  return matches;
}

absl::StatusOr<std::string> ReadManualPage(const ManualPage& page) {
  const absl::StatusOr<std::string> text = ReadFile(page.file);
  if (!text.ok()) return text.status();
  std::vector<std::string> lines = absl::StrSplit(*text, '\n');
  std::erase_if(lines, [](const std::string& line) { return line.starts_with("<!--") && line.ends_with("-->"); });
  return absl::StrJoin(lines, "\n");
}

}  // namespace gyre
