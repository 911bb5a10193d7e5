// The option -javaagent is inserted into the argument vector on the new program's stack. JAVA_TOOL_OPTIONS would be
// simpler, but it makes every JVM print a line, and a test that starts a JVM may check that output.
//
// A request is a stat of a path that does not exist: "/.gyre-agent;KIND;SITE;LINE;METHOD;FILE". That needs no native
// library, and the garbage collector does not wait for a thread that is paused inside a system call.
#include "sim/host/pauses/java_agent.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "sim/base/file.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/tracee/copy_paths.h"
#include "sim/host/tracee/start_arguments.h"

namespace gyre {
namespace {

constexpr size_t kMaxAgentText = 4096;

// A runtime that jlink has reduced may lack the library that loads agents, and would not start.
bool IsJavaWithAgents(pid_t pid) {
  const std::filesystem::path program = LinkTarget(absl::StrCat("/proc/", pid, "/exe"));
  const std::string home = program.parent_path().parent_path();
  return program.filename() == "java" && Exists(absl::StrCat("/proc/", pid, "/root", home, "/lib/libinstrument.so"));
}

// The file is written again for each JVM, because a power failure may have damaged it.
bool WriteAgentJar(const std::string& path) {
  unlink(path.c_str());
  const ScopedFd file(open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0444));
  const std::string_view jar = JavaAgentJar();
  return file.valid() && fchmod(file.get(), 0444) == 0 && write(file.get(), jar.data(), jar.size()) == std::ssize(jar);
}

}  // namespace

bool AddJavaAgent(const NodeState& node, Thread& thread) {
  const pid_t pid = thread.process->pid;
  if (JavaAgentJar().empty() || !IsJavaWithAgents(pid)) return false;
  const std::string jar = absl::StrCat(node.stand_in, kAgentSuffix);
  const std::string option = absl::StrCat("-javaagent:", jar, node.config->brief == nullptr ? "" : "=brief");
  if (!WriteAgentJar(absl::StrCat("/proc/", pid, "/root", jar))) return false;
  // The launcher may execute itself again, and a program may pass its own options to a child.
  return std::ranges::count(ReadStartArguments(thread), option) > 0 || InsertStartArgument(thread, 1, option);
}

std::optional<AgentRequest> ReadAgentRequest(const Thread& thread) {
  const uint64_t call = thread.regs.call();
  if (call != SYS_newfstatat && call != SYS_stat && call != SYS_statx) return std::nullopt;
  std::string path;
  const uint64_t address = thread.regs.arguments()[call == SYS_stat ? 0 : 1];
  if (!ReadString(thread.tid, address, kMaxAgentText, &path) || !path.starts_with("/.gyre-agent;")) return std::nullopt;
  const std::vector<std::string> parts = absl::StrSplit(path, absl::MaxSplits(';', 5));
  int64_t line = 0;
  if (parts.size() != 6 || !absl::SimpleAtoi(parts[3], &line)) return std::nullopt;
  return AgentRequest{static_cast<AgentRequest::Kind>(parts[1][0]), Key(path).hash(), {parts[5], line, parts[4]}};
}

}  // namespace gyre
