// A story as Markdown, made to be attached to a bug report: what failed, how it came about, everything that matters on
// one time axis, and the commands that do it again. Pure, any thread.
#pragma once

#include <string>
#include <string_view>

#include "tools/explain/story/story.h"

namespace gyre {

// Puts a backslash before each character that would be markup. Others stay as they are, for a reader in a terminal.
std::string EscapeForMarkdown(std::string_view text);

// `directory`: where the run is stored.
std::string ToMarkdown(const Story& story, const Evidence& evidence, std::string_view directory);

}  // namespace gyre
