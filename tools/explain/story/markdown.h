// A story as Markdown, made to be attached to a bug report: what failed, how it came about, everything that matters on
// one time axis, and the commands that do it again. Pure, any thread.
#pragma once

#include <string>
#include <string_view>

#include "tools/explain/story/story.h"

namespace gyre {

// Puts a backslash before each character that would be markup. Others stay as they are, for a reader in a terminal.
std::string EscapeForMarkdown(std::string_view text);

// A numbered list, followed by an empty line.
std::string MomentsInMarkdown(const Story& story);

struct ReportRequest {
  enum class Length : uint8_t {
    kInline,     // as kOneScreen, within the output of a command that gives the next step itself
    kOneScreen,  // 50 lines at 80 columns, unless the moments need more
    kNormal,
    kFull,  // with whole requests and responses
  };

  std::string directory;  // of the stored run
  Length length = Length::kNormal;
  bool suggests_bisect = false;
  std::string others = {};  // a Markdown list of the run's other failures
};

std::string ToMarkdown(const Story& story, const Evidence& evidence, const ReportRequest& request);

}  // namespace gyre
