#include "sim/init/children.h"

#include <fcntl.h>
#include <grp.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "sim/base/utf8.h"

namespace gyre {
namespace {

[[noreturn]] void RunChild(const Orders& orders, const Strings& command, const ChildStreams& streams,
                           const Strings& variables) {
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  if (!streams.is_terminal) setpgid(0, 0);
  if (streams.is_terminal && setsid() > 0) ioctl(streams.input, TIOCSCTTY, 0);
  dup2(streams.input < 0 ? open("/dev/null", O_RDONLY) : streams.input, 0);
  dup2(streams.output, 1);
  dup2(streams.errors, 2);
  close_range(3, ~0u, 0);
  const char* const program = command[0].c_str();
  const bool is_other = orders.user != 0 || orders.group != 0;
  // The owner of a pipe can open it again, as /dev/stdout.
  for (int fd = 1; is_other && fd <= (streams.errors == streams.output ? 1 : 2); ++fd) {
    if (fchown(fd, orders.user, static_cast<gid_t>(-1)) != 0) {
      // The user namespace lacks the id, which the next lines report.
    }
  }
  // Docker also makes the primary group a supplementary group. Root can do without its groups.
  std::vector<gid_t> groups = orders.groups;
  if (std::ranges::count(groups, orders.group) == 0) groups.push_back(orders.group);
  const bool has_groups = (!is_other && groups.size() == 1) || setgroups(groups.size(), groups.data()) == 0;
  if (is_other && (!has_groups || setgid(orders.group) != 0 || setuid(orders.user) != 0)) {
    std::fprintf(stderr, "gyre: cannot run %s as user %u: %s\n", program, orders.user, std::strerror(errno));
    _exit(126);
  }
  if (chdir(orders.directory.c_str()) != 0) {
    std::fprintf(stderr, "gyre: cannot enter %s: %s\n", orders.directory.c_str(), std::strerror(errno));
    _exit(126);
  }
  for (const std::string& variable : variables) putenv(const_cast<char*>(variable.c_str()));
  std::vector<char*> words;
  for (const std::string& word : command) words.push_back(const_cast<char*>(word.c_str()));
  words.push_back(nullptr);
  execvp(program, words.data());
  std::fprintf(stderr, "gyre: cannot run %s: %s\n", program, std::strerror(errno));
  _exit(errno == ENOENT ? orders.status_if_missing : 126);
}

}  // namespace

pid_t StartChild(const Orders& orders, const Strings& command, const ChildStreams& streams, const Strings& variables) {
  const pid_t pid = fork();
  if (pid == 0) RunChild(orders, command, streams, variables);
  if (pid > 0 && !streams.is_terminal) setpgid(pid, pid);
  return pid;
}

void MakeDirectories(const std::string& path) {
  for (size_t end = 1; end < path.size(); ++end) {
    end = std::min(path.find('/', end), path.size());
    mkdir(path.substr(0, end).c_str(), 0755);
  }
}

void LinkProgram(pid_t pid) {
  constexpr char kLink[] = "/dev/.gyre-program";
  unlink(kLink);
  if (symlink(("/proc/" + std::to_string(pid)).c_str(), kLink) != 0) std::perror("gyre: cannot link to the program");
}

int ShellStatus(int wait_status) {
  return WIFEXITED(wait_status) ? WEXITSTATUS(wait_status) : 128 + WTERMSIG(wait_status);
}

Command::Command(const Orders& orders, const Strings& command, Output output, const Strings& variables)
    : is_logged_(output == Output::kLogged) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) {
    std::perror("gyre: no pipe for a command");
    _exit(126);
  }
  fcntl(ends[0], F_SETFL, O_NONBLOCK);
  output_ = ends[0];
  pid_ = StartChild(orders, command, {.output = ends[1], .errors = ends[1]}, variables);
  close(ends[1]);
}

Command::~Command() {
  if (output_ >= 0) close(output_);
}

Command::Command(Command&& other) noexcept
    : is_logged_(other.is_logged_),
      pid_(other.pid_),
      output_(std::exchange(other.output_, -1)),
      printed_(std::move(other.printed_)) {}

void Command::Read() {
  char bytes[4096];
  ssize_t got = -1;
  while (output_ >= 0 && (got = read(output_, bytes, sizeof bytes)) > 0) {
    const size_t size = static_cast<size_t>(got);
    for (size_t written = 0; is_logged_ && written < size;) {
      const ssize_t more = write(2, bytes + written, size - written);
      if (more <= 0) break;
      written += static_cast<size_t>(more);
    }
    printed_.append(bytes, size);
    if (printed_.size() > 2 * kLongOutput) printed_.erase(0, printed_.size() - kLongOutput);
  }
  // A command may close its output and keep running. poll would then report the pipe without end.
  if (got == 0) close(std::exchange(output_, -1));
}

std::string Command::Printed(size_t bytes) const {
  size_t begin = printed_.size() > bytes ? printed_.find('\n', printed_.size() - bytes) : 0;
  if (begin == std::string::npos) begin = printed_.size() - bytes;
  size_t end = printed_.size();
  while (end > begin && printed_[end - 1] == '\n') --end;
  std::string text;
  for (size_t at = begin; at < end;) {
    const size_t length = Utf8SequenceLength(std::string_view(printed_).substr(at));
    const char byte = printed_[at];
    if (length == 0) {
      text += "\\ufffd";
    } else if (byte == '"' || byte == '\\') {
      text += {'\\', byte};
    } else if (byte == '\n') {
      text += "\\n";
    } else if (byte == '\x1b') {
      text += "\\u001b";
    } else if (static_cast<unsigned char>(byte) < ' ') {
      text += ' ';
    } else {
      text.append(printed_, at, length);
    }
    at += length == 0 ? 1 : length;
  }
  return text;
}

}  // namespace gyre
