#include "sim/host/snapshot/proc_text.h"

#include <unistd.h>

#include <climits>
#include <cstdlib>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"

namespace gyre::snapshot {

std::string ProcPath(pid_t pid, std::string_view name) { return Concat("/proc/", pid, "/", name); }

std::string ReadProc(pid_t pid, std::string_view name) { return ReadFile(ProcPath(pid, name)).value_or(""); }

std::string Field(const std::string& text, std::string_view name) {
  const size_t line = Concat("\n", text).find(Concat("\n", name, ":"));
  if (line == std::string::npos) return "";
  const size_t begin = text.find_first_not_of(" \t", line + name.size() + 1);
  return begin == std::string::npos ? "" : text.substr(begin, text.find('\n', begin) - begin);
}

uint64_t ToNumber(const std::string& text, int base) { return std::strtoull(text.c_str(), nullptr, base); }

int InnerId(const std::string& status, std::string_view name) {
  const std::vector<std::string> ids = SplitWords(Field(status, name));
  return ids.empty() ? 0 : static_cast<int>(ToNumber(ids.back()));
}

std::vector<std::string> SplitLines(const std::string& text) { return absl::StrSplit(text, '\n', absl::SkipEmpty()); }

std::vector<std::string> SplitWords(const std::string& text) {
  return absl::StrSplit(text, absl::ByAnyChar(" \t\n"), absl::SkipEmpty());
}

std::vector<uint64_t> StatNumbers(pid_t pid) {
  constexpr size_t kAfterName = 3;
  constexpr size_t kLastField = 52;
  const std::string text = ReadProc(pid, "stat");
  std::vector<uint64_t> numbers(kAfterName);
  for (const std::string& word : SplitWords(text.substr(text.rfind(')') + 1))) numbers.push_back(ToNumber(word));
  numbers.resize(kLastField + 1);
  return numbers;
}

}  // namespace gyre::snapshot
