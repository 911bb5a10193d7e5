#include "tools/explain/words/missed.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <initializer_list>
#include <system_error>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/host/host.h"
#include "sim/test_output/error_line.h"
#include "tools/base/console.h"

namespace gyre {
namespace {

bool MentionsAny(std::string_view text, std::initializer_list<std::string_view> phrases) {
  const std::string lower = absl::AsciiStrToLower(ToAbsl(text));
  return std::any_of(phrases.begin(), phrases.end(), [&](std::string_view phrase) { return lower.contains(phrase); });
}

// Returns candidate names: first the quoted strings, which may contain spaces, then all words from last to first.
std::vector<std::string> NamesInLine(std::string_view line) {
  const std::vector<std::string> parts = absl::StrSplit(ToAbsl(line), absl::ByAnyChar("'\""));
  std::vector<std::string> names;
  for (size_t i = 1; i + 1 < parts.size(); i += 2) {
    if (!parts[i].empty()) names.push_back(parts[i]);
  }
  const std::vector<std::string> words =
      absl::StrSplit(ToAbsl(line), absl::ByAnyChar(" \t'\"`:,;()[]$"), absl::SkipEmpty());
  names.insert(names.end(), words.rbegin(), words.rend());
  return names;
}

std::string MissedFile(const NodeSpec& node, std::string_view error) {
  namespace fs = std::filesystem;
  if (!MentionsAny(error, {"no such file", "nosuchfile", "not found", "cannot open", "cannot find", "no module"})) {
    return "";
  }
  const fs::path beside = fs::path(node.program.bin).parent_path();
  if (beside == "/tmp") {
    return "each node has a private /tmp, so it cannot see the files next to this program. Move the program and its "
           "files into a directory.";
  }
  for (const std::string& name : NamesInLine(error)) {
    const std::string inner(absl::StripPrefix(name, Concat(kNodeDirectory, "/")));
    const fs::path path = fs::path(inner).lexically_normal();
    if (path.empty() || path.is_absolute() || *path.begin() == "." || *path.begin() == "..") continue;
    const auto is_it = [&](const std::string& given) { return fs::path(given).filename() == *path.begin(); };
    if (std::any_of(node.files.begin(), node.files.end(), is_it)) continue;
    std::error_code ignored;
    const fs::path here = fs::current_path(ignored);
    for (const fs::path& directory : {beside, here}) {
      // In a bin directory, many ordinary words are also file names: "file", "open".
      if (directory.filename() == "bin" || !Exists(directory / path) || directory / path == node.program.bin) continue;
      return Concat(ShellWord(path.string()), directory == beside ? " is next to the program" : " exists here",
                    ", but each node starts in its own directory. Use --files ",
                    ShellWord((directory / *path.begin()).lexically_proximate(here).string()),
                    " to copy it there, or `--files .` for all files.");
    }
  }
  return "";
}

std::string MissedVariable(const Program& program, std::string_view log, std::string_view error) {
  const bool is_about_variable = MentionsAny(log, {"environ", "getenv", "process.env", "unbound variable"}) ||
                                 MentionsAny(error, {"not set", "must be set", "is required", "key not found"});
  for (const std::string& name : NamesInLine(error)) {
    const bool is_capitals = name.size() > 2 && absl::ascii_isupper(static_cast<unsigned char>(name[0])) &&
                             name.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") == std::string::npos;
    const auto is_it = [&](const auto& variable) { return variable.first == name; };
    if (!is_capitals || name == "ERROR" || name == "FATAL") continue;
    if (std::any_of(program.env.begin(), program.env.end(), is_it)) continue;
    if (name == "GYRE_FAULT") return "only containers, --client commands and workload programs have GYRE_FAULT.";
    if (std::getenv(name.c_str()) != nullptr) {
      return Concat("nodes do not inherit your environment variables. Use --env ", name, " to pass this one.");
    }
    if (is_about_variable) {
      return Concat("nodes do not inherit your environment variables. Use --env ", name, "=VALUE to set this one.");
    }
  }
  return "";
}

std::string MissedProgram(const Program& program, std::string_view error) {
  const char* const callers = std::getenv("PATH");
  const auto own = std::ranges::find(program.env, "PATH", [](const auto& variable) { return variable.first; });
  if (callers == nullptr || own == program.env.end() || !MentionsAny(error, {"no such file", "not found"})) return "";
  for (const std::string& name : NamesInLine(error)) {
    if (name.contains('/') || ResolveProgram(name, own->second, "/").ok()) continue;
    if (!ResolveProgram(name, callers, "/").ok()) continue;
    return Concat(ShellWord(name), " is on your PATH, but nodes have their own. Use --env PATH to pass yours.");
  }
  return "";
}

std::string MissedServer(std::string_view error) {
  if (!MentionsAny(error, {"connection refused", "connectionrefused", "econnrefused", "network is unreachable",
                           "name resolution", "name or service not known", "no such host", "unknownhost"})) {
    return "";
  }
  return "each node has its own network, so localhost is the node, not this machine. A node can only reach other "
         "nodes, by name, once they are listening. Start the server in a node (`gyre help servers`).";
}

}  // namespace

std::string WhatIsMissed(const NodeSpec& node, std::string_view log) {
  // When a server exits, its adapter logs one more line, and perhaps a last attempt to connect. Skip those lines.
  if (const std::string_view last = LastLineOf(log); MentionsAny(last, {" exited with status "})) {
    log = log.substr(0, log.rfind(last));
    if (LastLineOf(log).starts_with("Waiting for ")) log = log.substr(0, log.rfind("Waiting for "));
  }
  const std::string_view error = ErrorLineOf(log);
  std::string missed = node.project.directory.empty() ? MissedFile(node, error) : "";
  if (missed.empty()) missed = MissedProgram(node.program, error);
  if (missed.empty()) missed = MissedServer(error);
  if (missed.empty()) missed = MissedVariable(node.program, log, error);
  return missed;
}

std::string WhyPeersRefuse(std::string_view refusal) {
  if (!MentionsAny(refusal, {"connection refused", "connectionrefused", "econnrefused"})) return "";
  return "nodes reach each other by name, so a server must listen on 0.0.0.0, not on 127.0.0.1.";
}

std::string WhatAdapterAwaits(std::string_view refusal, std::string_view log) {
  // Both strings come from adapter.py.
  const size_t line = log.rfind("Waiting for ");
  if (!refusal.ends_with(" is not up yet") || line == std::string_view::npos) return "";
  log.remove_prefix(line);
  return Concat(
      "the adapter's prepare() never succeeded. Check that its port and request match the server. It "
      "logged: ",
      Shortened(log.substr(0, log.find('\n')), 160));
}

bool MentionsExpiredCertificate(std::string_view log) {
  return MentionsAny(log, {"certificate has expired", "certificate expired", "expired certificate", "CERT_HAS_EXPIRED",
                           "CertificateExpiredException", "certificate: Expired"});
}

}  // namespace gyre
