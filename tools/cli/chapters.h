// What the names in verdicts mean: the chapters of docs/reference/anomalies.md and docs/reference/findings.md.
// Pure functions, any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace gyre {

std::vector<std::string> AnomalyNames();

// The chapter about an anomaly, as a verdict names it; empty if there is none.
std::string_view AnomalyChapter(std::string_view name);

// The chapter of a Markdown text that begins with the line `heading`, up to the next heading of its kind; empty if
// there is none.
std::string_view ChapterOf(std::string_view text, std::string_view heading);

}  // namespace gyre
