// Programs that a container's first one starts.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

#include "sim/init/orders.h"

namespace gyre {

struct ChildStreams {
  int input = -1;  // -1: /dev/null
  int output = 2;
  int errors = 2;
  bool is_terminal = false;  // it becomes the controlling terminal
};

// Starts the command in its own process group, as the container's user and in its directory. `variables` ("A=1") are
// added to its environment.
pid_t StartChild(const Orders& orders, const Strings& command, const ChildStreams& streams,
                 const Strings& variables = {});

// Makes the directory and its parents, as Docker does where the image has none.
void MakeDirectories(const std::string& path);
// gyre redirects /proc/1/fd through this link (kProgramLink).
void LinkProgram(pid_t pid);

// Its status as a shell has it: 128 and the signal for one that was killed.
int ShellStatus(int wait_status);

// Bytes at the end of a command's output: those that gyre shows, and those that it searches for a failed test.
inline constexpr size_t kShortOutput = 2000;
inline constexpr size_t kLongOutput = 256 << 10;

// A command, and the end of its output.
class Command {
 public:
  enum class Output : uint8_t { kLogged, kNotLogged };  // whether all of it is copied to stderr

  Command(const Orders& orders, const Strings& command, Output output, const Strings& variables = {});
  ~Command();
  Command(Command&& other) noexcept;
  Command& operator=(Command&&) = delete;

  pid_t pid() const { return pid_; }
  int output() const { return output_; }  // to be polled; -1 once the command has closed it
  void Read();
  // The last lines that it printed, as the inside of a JSON string.
  std::string Printed(size_t bytes = kShortOutput) const;
  bool printed_much() const { return printed_.size() > kShortOutput; }

 private:
  bool is_logged_;
  pid_t pid_;
  int output_;
  std::string printed_;
};

}  // namespace gyre
