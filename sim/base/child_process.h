// Ordinary child processes, such as git or a debugger. Nodes start in sim/host/start instead. Any thread.
#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace gyre {

inline constexpr int kInheritedFd = -1;
inline constexpr int kNullFd = -2;      // /dev/null
inline constexpr int kCannotRun = 127;  // the exit status if the program did not start, as in a shell

struct ChildOptions {
  std::vector<int> fds = {};   // the caller's file descriptors that become the child's 0, 1, 2, ...
  std::string directory = {};  // empty: the caller's
  std::optional<std::vector<std::string>> environment = {};  // if it is given, PATH is not searched for the program
  bool has_own_group = false;                                // so that Ctrl-C does not reach the child
  int orphan_signal = 0;                                     // sent to the child when the calling thread ends
  std::function<void()> before_exec = {};                    // runs first in the child
};

// Returns the pid, or -1 and errno. A child that cannot run words[0] prints the reason to its stderr.
pid_t StartChild(std::vector<std::string> words, ChildOptions options = {});
// Returns the exit status, or -1 if the child was killed or `child` is -1.
int WaitForChild(pid_t child);

struct ChildResult {
  int status = -1;  // as of WaitForChild
  std::string out = {};
};
// Runs the child to its end, and collects its stdout. With `is_cancelled`, the child has its own process group, which
// gets SIGTERM once that function returns true.
ChildResult RunChild(std::vector<std::string> words, int stderr_fd, bool (*is_cancelled)() = nullptr);

}  // namespace gyre
