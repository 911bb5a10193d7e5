#include "tools/resolve/interpreter.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <map>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sim/base/child_process.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/console.h"

namespace gyre {
namespace {

constexpr size_t kFirstLine = 255;  // what the kernel reads of it
constexpr size_t kLongestShim = 4096;

// The beginning of the file if that is a script; else empty.
std::string ScriptAt(const std::string& path, size_t size) {
  std::string text(size, '\0');
  std::ifstream file(path, std::ios::binary);
  file.read(text.data(), static_cast<std::streamsize>(size));
  text.resize(static_cast<size_t>(file.gcount()));
  return text.starts_with("#!") ? text : "";
}

std::vector<std::string> WordsOf(std::string_view text) {
  return absl::StrSplit(ToAbsl(text), absl::ByAnyChar(" \t\r"), absl::SkipEmpty());
}

std::string Unquoted(const std::string& word) {
  const bool quoted = word.size() > 1 && word.front() == '"' && word.back() == '"';
  return quoted ? word.substr(1, word.size() - 2) : word;
}

// The version manager that a shim belongs to; empty if it is none. They all end alike:
//   exec "/root/.pyenv/libexec/pyenv" exec "$program" "$@"
//   exec /root/.asdf/bin/asdf exec "node" "$@" # asdf_allow: ' asdf '
std::string ManagerOf(const std::string& path) {
  const std::vector<std::string> lines = absl::StrSplit(ScriptAt(path, kLongestShim), '\n');
  for (const std::string& line : lines) {
    const std::vector<std::string> words = WordsOf(line);
    if (words.size() >= 5 && words[0] == "exec" && words[2] == "exec" && words[4] == "\"$@\"") {
      return Unquoted(words[1]);
    }
  }
  return "";
}

// The program that `env NAME` runs; empty if there is none.
std::string OnPath(const std::string& name) {
  if (name.find('/') != std::string::npos) return name[0] == '/' && access(name.c_str(), X_OK) == 0 ? name : "";
  const char* path = std::getenv("PATH");
  const std::vector<std::string> places = absl::StrSplit(path == nullptr ? "" : path, ':');
  for (const std::string& place : places) {
    const std::string candidate = Concat(place, "/", name);
    if (place.starts_with("/") && !IsDirectory(candidate) && access(candidate.c_str(), X_OK) == 0) return candidate;
  }
  return "";
}

// Of `env ARGUMENT` the program and its arguments; empty where env does more than to look for a program. Without -S
// the whole argument is the name, as the kernel does not split it.
std::vector<std::string> AskedOfEnv(std::string_view argument) {
  const bool split = argument.starts_with("-S");
  if (split) argument.remove_prefix(2);
  std::vector<std::string> words = WordsOf(argument);
  const bool plain = argument.find_first_of("\"'\\$#") == std::string_view::npos && !words.empty() &&
                     words[0][0] != '-' && words[0].find('=') == std::string::npos;
  return plain && (split || words.size() == 1) ? words : std::vector<std::string>();
}

}  // namespace

std::string BehindShim(const std::string& path, std::vector<std::string>* notes) {
  // A sweep asks for each seed.
  static std::map<std::string, std::string> known;
  if (const auto found = known.find(path); found != known.end()) return found->second;
  std::string& program = known[path];
  program = path;
  const std::string manager = ManagerOf(path);
  if (manager.empty()) return program;
  const std::string name = path.substr(path.rfind('/') + 1);
  const ChildResult which = RunChild({manager, "which", name}, kNullFd);
  const std::string found(which.status == 0 ? absl::StripTrailingAsciiWhitespace(which.out) : "");
  // Where the manager knows none, its shim says why when the node starts.
  if (found.empty() || found[0] != '/' || access(found.c_str(), X_OK) != 0) return program;
  program = found;
  notes->push_back(Concat(EscapeForTerminal(name), " is a shim of ",
                          EscapeForTerminal(manager.substr(manager.rfind('/') + 1)), ": nodes run ",
                          EscapeForTerminal(program), " itself."));
  return program;
}

std::vector<std::string> InterpreterOf(const std::string& bin, std::vector<std::string>* notes) {
  std::string line = ScriptAt(bin, kFirstLine);
  line.resize(std::min(line.size(), line.find('\n')));
  if (line.empty() || line.find('\r') != std::string::npos) return {};
  const std::string rest(absl::StripAsciiWhitespace(line.substr(2)));
  const std::string interpreter = rest.substr(0, rest.find_first_of(" \t"));
  const std::string argument(absl::StripAsciiWhitespace(rest.substr(interpreter.size())));
  if (interpreter == "/usr/bin/env" || interpreter == "/bin/env") {
    std::vector<std::string> words = AskedOfEnv(argument);
    const std::string program = words.empty() ? "" : OnPath(words[0]);
    if (program.empty()) return {};
    words[0] = BehindShim(program, notes);
    return words;
  }
  const std::string program = BehindShim(interpreter, notes);
  if (program == interpreter) return {};
  return argument.empty() ? std::vector{program} : std::vector{program, argument};
}

}  // namespace gyre
