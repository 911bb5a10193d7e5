#include "sim/host/tracee/start_arguments.h"

#include "sim/host/arch/breakpoint.h"

namespace gyre {
namespace {

// argc, argv, envp and the auxiliary vector, which are all below the first argument's text.
std::vector<uint64_t> StartVectors(pid_t pid, uint64_t stack) {
  uint64_t text = 0;
  if (!ReadValue(pid, stack + 8, &text) || text < stack) return {};
  std::vector<uint64_t> words((text - stack) / 8);
  if (!ReadMemory(pid, stack, words.data(), words.size() * 8)) return {};
  size_t end = words[0] + 2;
  while (end < words.size() && words[end] != 0) ++end;
  for (++end; end < words.size() && words[end] != 0;) end += 2;
  words.resize(end + 2);
  return words;
}

// The vectors move down, and `strings` takes the place of their end.
bool WriteStartVectors(Thread& thread, const std::vector<uint64_t>& words, uint64_t text, const std::string& strings) {
  const uint64_t stack = (text - words.size() * 8) & ~uint64_t{15};
  if (!WriteMemory(thread.process->pid, stack, words.data(), words.size() * 8)) return false;
  WriteMemory(thread.process->pid, text, strings.c_str(), strings.size() + 1);
  SetStack(stack, &thread.regs);
  return thread.regs.WriteChanges(thread.tid);
}

}  // namespace

std::vector<std::string> ReadStartArguments(const Thread& thread) {
  constexpr size_t kMaxArgumentBytes = 4096;
  const std::vector<uint64_t> words = StartVectors(thread.process->pid, thread.regs.stack());
  std::vector<std::string> arguments(words.empty() ? 0 : words[0]);
  for (size_t i = 0; i < arguments.size(); ++i) {
    if (!ReadString(thread.process->pid, words[i + 1], kMaxArgumentBytes, &arguments[i])) arguments[i].clear();
  }
  return arguments;
}

bool InsertStartArgument(Thread& thread, size_t position, const std::string& argument) {
  const pid_t pid = thread.process->pid;
  std::vector<uint64_t> words = StartVectors(pid, thread.regs.stack());
  if (words.empty() || position > words[0]) return false;
  // To set the process title, libuv overwrites the memory from the first argument to the last. So a new last argument
  // comes right after a copy of the first.
  const std::string first = position > 0 && position == words[0] ? ReadStartArguments(thread)[0] + '\0' : "";
  const std::string strings = first + argument;
  const uint64_t text = thread.regs.stack() + words.size() * 8 - strings.size() - 1;
  if (!first.empty()) words[1] = text;
  words.insert(words.begin() + static_cast<ptrdiff_t>(position) + 1, text + first.size());
  ++words[0];
  return WriteStartVectors(thread, words, text, strings);
}

void StripStartArguments(const Thread& thread, const std::string& prefix) {
  const std::vector<std::string> arguments = ReadStartArguments(thread);
  for (size_t i = 0; i < arguments.size(); ++i) {
    const uint64_t slot = thread.regs.stack() + 8 * (i + 1);
    if (uint64_t text = 0; arguments[i].starts_with(prefix) && ReadValue(thread.process->pid, slot, &text))
      WriteValue(thread.process->pid, slot, text + prefix.size());
  }
}

bool PrependToStartVariable(Thread& thread, const std::string& name, const std::string& entry, char separator) {
  constexpr size_t kMaxVariableBytes = 128 << 10;  // the kernel's limit
  std::vector<uint64_t> words = StartVectors(thread.process->pid, thread.regs.stack());
  if (words.empty()) return false;
  const std::string start = name + '=';
  std::string variable = start + entry;
  auto slot = words.begin() + static_cast<ptrdiff_t>(words[0]) + 2;
  for (std::string old; *slot != 0; ++slot) {
    if (!ReadString(thread.process->pid, *slot, kMaxVariableBytes, &old) || !old.starts_with(start)) continue;
    if (old != start) variable += separator + old.substr(start.size());
    break;
  }
  const uint64_t text = thread.regs.stack() + words.size() * 8 - variable.size() - 1;
  *(*slot == 0 ? words.insert(slot, 0) : slot) = text;
  return WriteStartVectors(thread, words, text, variable);
}

}  // namespace gyre
