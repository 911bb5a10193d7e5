#include "sim/host/tracee/relocation.h"

#include <unistd.h>

#include <string_view>
#include <utility>

namespace gyre {
namespace {

using PathMember = std::string MovedDirectory::*;

bool IsSeparator(char c) { return std::string_view(":=,; \t\n'\"").contains(c); }

bool NamesAt(const std::string& text, size_t at, const std::string& directory) {
  if ((at > 0 && !IsSeparator(text[at - 1])) || text.compare(at, directory.size(), directory) != 0) return false;
  const size_t end = at + directory.size();
  return end == text.size() || text[end] == '/' || IsSeparator(text[end]);
}

// The longest match wins, because a checkout is often inside the home directory.
std::string ReplaceDirectories(const std::string& text, const std::vector<MovedDirectory>& all, PathMember from,
                               PathMember to) {
  if (all.empty()) return text;
  std::string replaced;
  for (size_t at = 0; at < text.size();) {
    const MovedDirectory* found = nullptr;
    for (const MovedDirectory& each : all) {
      const bool is_longer = (each.*from).size() > (found == nullptr ? 0 : (found->*from).size());
      if (is_longer && NamesAt(text, at, each.*from)) found = &each;
    }
    replaced += found == nullptr ? text.substr(at, 1) : found->*to;
    at += found == nullptr ? 1 : (found->*from).size();
  }
  return replaced;
}

}  // namespace

std::string Relocation::ToReal(const std::string& text) const {
  return ReplaceDirectories(text, directories, &MovedDirectory::shown, &MovedDirectory::real);
}

std::string Relocation::ToShown(const std::string& text) const {
  return ReplaceDirectories(text, directories, &MovedDirectory::real, &MovedDirectory::shown);
}

Program Relocation::ToReal(Program program) const {
  program.bin = ToReal(program.bin);
  for (std::string& word : program.interpreter) word = ToReal(word);
  return WithRealArguments(std::move(program));
}

Program Relocation::WithRealArguments(Program program) const {
  for (std::string& word : program.args) word = ToReal(word);
  for (auto& [name, value] : program.env) value = ToReal(value);
  return program;
}

uint32_t Relocation::ShownUser() const { return user.has_value() ? *user : geteuid(); }
uint32_t Relocation::ShownGroup() const { return group.has_value() ? *group : getegid(); }

}  // namespace gyre
