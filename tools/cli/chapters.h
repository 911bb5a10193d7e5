// The chapters of the manual that are part of the binary: one for each anomaly, finding and file.
// Pure functions, any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace gyre {

std::vector<std::string> AnomalyNames();

// The chapter about an anomaly, as a verdict names it; empty if there is none.
std::string_view AnomalyChapter(std::string_view name);

// The names of gyre's files that have a chapter in docs/reference/file-formats.md, such as "run.json".
std::vector<std::string> FileNames();
// Empty for any other name.
std::string_view FileChapter(std::string_view name);

// The chapter of a Markdown text that begins with the line `heading`, up to the next heading of its kind; empty if
// there is none.
std::string_view ChapterOf(std::string_view text, std::string_view heading);

}  // namespace gyre
