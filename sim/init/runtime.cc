#include "sim/init/runtime.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <string>
#include <utility>
#include <vector>

#include "sim/init/children.h"
#include "sim/init/file_copy.h"
#include "sim/init/runtime_line.h"

namespace gyre {
namespace {

int NumberIn(const std::string& word) { return static_cast<int>(std::strtol(word.c_str(), nullptr, 10)); }

void CloseOnce(int* fd) {
  if (*fd >= 0) close(std::exchange(*fd, -1));
}

// Returns the errno with which execvp would fail, or 0.
int CheckExecutable(const std::string& program, const std::string& directory) {
  const auto check = [&](const std::string& path) {
    const std::string whole = path.starts_with('/') ? path : directory + "/" + path;
    struct stat status{};
    if (stat(whole.c_str(), &status) != 0) return errno;
    return S_ISREG(status.st_mode) && (status.st_mode & 0111) != 0 ? 0 : EACCES;
  };
  if (program.contains('/')) return check(program);
  const char* const variable = std::getenv("PATH");
  const std::string path = variable == nullptr ? "" : variable;
  for (size_t begin = 0, end = 0; end != std::string::npos; begin = end + 1) {
    end = path.find(':', begin);
    if (check(path.substr(begin, end - begin) + "/" + program) == 0) return 0;
  }
  return ENOENT;
}

struct RuntimeProcess {
  std::string id;
  pid_t pid = 0;  // 0 after its exit. Its children may still write to its pipes.
  int input = -1;
  int outputs[2] = {-1, -1};  // stdout and stderr; a terminal has only the first
  std::string unwritten = {};
  bool ends_input = false;
};

// Returns the child's ends. `flags` has t for a terminal, and i for an open stdin.
ChildStreams OpenStreams(const std::string& flags, RuntimeProcess* process) {
  if (flags.contains('t')) {
    const int master = posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC | O_NONBLOCK);
    unlockpt(master);
    const int terminal = ioctl(master, TIOCGPTPEER, O_RDWR | O_NOCTTY | O_CLOEXEC);
    process->outputs[0] = master;
    process->input = fcntl(master, F_DUPFD_CLOEXEC, 0);
    return {.input = terminal, .output = terminal, .errors = terminal, .is_terminal = true};
  }
  const auto open_pipe = [](int own_end, int* own) {
    int ends[2] = {-1, -1};
    if (pipe2(ends, O_CLOEXEC) == 0) fcntl(*own = ends[own_end], F_SETFL, O_NONBLOCK);
    return ends[1 - own_end];
  };
  return {.input = flags.find('i') == std::string::npos ? -1 : open_pipe(1, &process->input),
          .output = open_pipe(0, &process->outputs[0]),
          .errors = open_pipe(0, &process->outputs[1])};
}

void ForwardOutput(RuntimeProcess* process) {
  for (int stream = 0; stream < 2; ++stream) {
    int& fd = process->outputs[stream];
    char bytes[65536];
    const ssize_t got = fd < 0 ? -1 : read(fd, bytes, sizeof bytes);
    if (got > 0 && process->pid != 0) {
      SendToEngine({"out", process->id, stream == 0 ? "1" : "2", std::string(bytes, static_cast<size_t>(got))});
    }
    if (got == 0 || (got < 0 && errno == EIO)) CloseOnce(&fd);  // a terminal reports its end as EIO
  }
}

void ForwardInput(RuntimeProcess* process) {
  if (process->input >= 0 && !process->unwritten.empty()) {
    const ssize_t written = write(process->input, process->unwritten.data(), process->unwritten.size());
    if (written > 0) process->unwritten.erase(0, static_cast<size_t>(written));
    if (written < 0 && errno != EAGAIN) CloseOnce(&process->input);
  }
  if (process->ends_input && process->unwritten.empty()) CloseOnce(&process->input);
}

class Runtime {
 public:
  [[noreturn]] void Run();

 private:
  void ReadRequests();
  void Handle(const Strings& words);
  void Start(const Strings& words);
  void Reap();

  std::string input_;
  std::vector<RuntimeProcess> processes_;
  FileReceiver receiver_;
};

void Runtime::Run() {
  sigset_t blocked;
  sigset_t while_waiting;
  sigemptyset(&while_waiting);
  sigaddset(&while_waiting, SIGPIPE);  // a process may close its stdin
  blocked = while_waiting;
  sigaddset(&blocked, SIGCHLD);
  sigprocmask(SIG_BLOCK, &blocked, nullptr);
  struct sigaction action{};
  action.sa_handler = [](int) {};  // only interrupts ppoll
  sigaction(SIGCHLD, &action, nullptr);
  while (true) {
    std::vector<pollfd> polled = {{0, POLLIN, 0}};
    for (const RuntimeProcess& each : processes_) {
      polled.insert(polled.end(), {{each.outputs[0], POLLIN, 0},
                                   {each.outputs[1], POLLIN, 0},
                                   {each.unwritten.empty() ? -1 : each.input, POLLOUT, 0}});
    }
    if (ppoll(polled.data(), polled.size(), nullptr, &while_waiting) < 0) {
      Reap();
      continue;
    }
    for (size_t i = 0; i < processes_.size(); ++i) {
      const pollfd* const own = &polled[1 + 3 * i];
      if (own[0].revents != 0 || own[1].revents != 0) ForwardOutput(&processes_[i]);
      if (own[2].revents != 0) ForwardInput(&processes_[i]);
    }
    if (polled[0].revents != 0) ReadRequests();
    std::erase_if(processes_, [](const RuntimeProcess& each) {
      return each.pid == 0 && each.outputs[0] < 0 && each.outputs[1] < 0;
    });
  }
}

void Runtime::ReadRequests() {
  char bytes[65536];
  const ssize_t got = read(0, bytes, sizeof bytes);
  if (got <= 0) _exit(0);
  size_t searched = input_.size();
  input_.append(bytes, static_cast<size_t>(got));
  size_t begin = 0;
  for (size_t end = 0; (end = input_.find('\n', searched)) != std::string::npos; searched = begin = end + 1) {
    const std::string_view line = std::string_view(input_).substr(begin, end - begin);
    // A fault requests a graceful stop as it does for a compose service: {"type":"stop","signal":15}
    const bool is_stop = line.starts_with('{');
    Handle(is_stop ? Strings{"signal", kMainProcess, std::string(line.substr(line.rfind(':') + 1))}
                   : RuntimeWords(line));
  }
  input_.erase(0, begin);
}

void Runtime::Handle(const Strings& words) {
  const std::string& verb = words[0];
  if (verb == "run") return Start(words);
  if (verb == "sync") return sync();
  if (verb == "get") return SendFiles(words);
  if (verb == "put" || verb == "entry" || verb == "end") return receiver_.Handle(words);
  const auto process = std::ranges::find(processes_, words[1], &RuntimeProcess::id);
  if (process == processes_.end() || process->pid == 0) return;
  if (verb == "signal") kill(process->pid, NumberIn(words[2]));
  // gyre passes a signal for process 1 to the program only if the program handles the signal.
  if (verb == "signal-if-handled") kill(1, NumberIn(words[2]));
  if (verb == "input") process->unwritten += words[2];
  if (verb == "eof") process->ends_input = true;
  if (verb == "resize") {
    const winsize size = {static_cast<uint16_t>(NumberIn(words[2])), static_cast<uint16_t>(NumberIn(words[3])), 0, 0};
    ioctl(process->outputs[0], TIOCSWINSZ, &size);
  }
  ForwardInput(&*process);
}

// run ID FLAGS USER DIRECTORY COUNT VARIABLE... WORD...
void Runtime::Start(const Strings& words) {
  constexpr ptrdiff_t kFirstVariable = 6;
  RuntimeProcess process = {.id = words[1]};
  Orders orders;
  ReadUser(words[3].c_str(), &orders);
  orders.directory = words[4];
  if (process.id != kMainProcess) orders.status_if_missing = 126;  // as with docker exec
  const auto first_word = words.begin() + kFirstVariable + NumberIn(words[5]);
  const Strings command(first_word, words.end());
  if (process.id == kMainProcess) {
    MakeDirectories(orders.directory);
    if (const int error = CheckExecutable(command[0], orders.directory)) {
      return SendToEngine({"failed", process.id, std::to_string(error)});
    }
  }
  const ChildStreams streams = OpenStreams(words[2], &process);
  process.pid = StartChild(orders, command, streams, {words.begin() + kFirstVariable, first_word});
  const int error = errno;
  for (const int fd : {streams.input, streams.output, streams.errors}) close(fd);
  if (process.pid < 0) return SendToEngine({"failed", process.id, std::to_string(error)});
  if (process.id == kMainProcess) LinkProgram(process.pid);
  SendToEngine({"started", process.id, std::to_string(process.pid)});
  processes_.push_back(std::move(process));
}

void Runtime::Reap() {
  int wait_status = 0;
  for (pid_t pid = 0; (pid = waitpid(-1, &wait_status, WNOHANG)) > 0;) {
    const auto process = std::ranges::find(processes_, pid, &RuntimeProcess::pid);
    if (process == processes_.end()) continue;
    // The limit ends the loop if a child of the process keeps writing.
    for (int reads = 0; reads < 32; ++reads) {
      pollfd outputs[] = {{process->outputs[0], POLLIN, 0}, {process->outputs[1], POLLIN, 0}};
      if (poll(outputs, 2, 0) <= 0) break;
      ForwardOutput(&*process);
    }
    if (process->id == kMainProcess) _exit(ShellStatus(wait_status));
    SendToEngine({"exit", process->id, std::to_string(ShellStatus(wait_status))});
    process->pid = 0;
    CloseOnce(&process->input);
  }
}

}  // namespace

void SendToEngine(const Strings& words) {
  const std::string line = RuntimeLine(words) + "\n";
  for (size_t done = 0; done < line.size();) {
    const ssize_t written = write(1, line.data() + done, line.size() - done);
    if (written <= 0) return;
    done += static_cast<size_t>(written);
  }
}

void ServeEngine() { Runtime().Run(); }

}  // namespace gyre
