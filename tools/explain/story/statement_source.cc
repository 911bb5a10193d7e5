#include "tools/explain/story/statement_source.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "absl/strings/ascii.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/console.h"

namespace gyre {
namespace {

// Without white space, which a report has changed. `lines` gets the line of each character.
std::string SqueezedScript(std::string_view text, std::vector<size_t>* lines) {
  std::string squeezed;
  size_t line = 1;
  for (const char c : text) {
    if (c == '\n') ++line;
    if (absl::ascii_isspace(static_cast<unsigned char>(c))) continue;
    squeezed += c;
    lines->push_back(line);
  }
  return squeezed;
}

std::vector<std::filesystem::path> ScriptsBelow(const std::string& directory) {
  namespace fs = std::filesystem;
  constexpr size_t kMaxEntries = 20'000;
  constexpr uintmax_t kMaxScriptBytes = 1 << 20;
  std::vector<fs::path> scripts;
  std::error_code error;
  size_t seen = 0;
  for (fs::recursive_directory_iterator at(directory, fs::directory_options::skip_permission_denied, error), end;
       !error && at != end && ++seen < kMaxEntries; at.increment(error)) {
    const std::string name = at->path().filename();
    if (name.starts_with('.') || name == "node_modules") at.disable_recursion_pending();
    const bool is_script = std::set<std::string>{".cjs", ".js", ".mjs", ".ts"}.contains(at->path().extension());
    // The size of anything but a regular file is the largest value.
    if (std::error_code ignored; is_script && at->file_size(ignored) <= kMaxScriptBytes) scripts.push_back(at->path());
  }
  return scripts;
}

}  // namespace

std::map<std::string, std::string> FindStatementsInScripts(const std::string& directory,
                                                           const std::vector<ServiceCall>& calls,
                                                           const std::vector<CodeEvent>& code) {
  constexpr size_t kMaxSearchedStatements = 200;
  const auto is_of_script = [](const CodeEvent& event) {
    return std::ranges::any_of(event.frames, [](const CodeFrame& frame) { return frame.line.file.ends_with("js"); });
  };
  std::set<std::string> statements;
  for (auto call = calls.rbegin(); call != calls.rend() && statements.size() < kMaxSearchedStatements; ++call) {
    if (call->protocol == "postgresql" || call->protocol == "mysql") statements.insert(call->request);
  }
  if (statements.empty() || std::ranges::none_of(code, is_of_script)) return {};
  std::map<std::string, std::set<std::string>> places;
  for (const std::filesystem::path& path : ScriptsBelow(directory)) {
    std::vector<size_t> lines;
    std::vector<size_t> unused;
    const std::string text = SqueezedScript(ReadFile(path).value_or(""), &lines);
    for (const std::string& statement : statements) {
      const std::string wanted = SqueezedScript(statement, &unused);
      for (size_t at = 0; !wanted.empty() && (at = text.find(wanted, at)) != std::string::npos; ++at) {
        // A longer statement may begin with the same words.
        if (std::string_view("\"';`").contains(text[at + wanted.size()]))
          places[statement].insert(Concat(path.filename().native(), ":", lines[at]));
      }
    }
  }
  std::map<std::string, std::string> found;
  for (const auto& [statement, all] : places) {
    if (all.size() == 1) found[statement] = EscapeForTerminal(*all.begin());
  }
  return found;
}

}  // namespace gyre
