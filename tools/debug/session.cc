#include "tools/debug/session.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "absl/strings/str_replace.h"
#include "sim/base/child_process.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/owned_directory.h"
#include "tools/base/interrupt.h"
#include "tools/debug/gdb_stub.h"

namespace gyre::debug {
namespace {

// Most stops are in a system call of the C library, but users want to see their own code.
constexpr char kFindOwnFrame[] = R"(def _gyre_find_own_frame():
    import os
    frame = gdb.newest_frame()
    for level in range(100):
        symtab = frame.find_sal().symtab
        if symtab and os.path.exists(symtab.fullname()) and not symtab.fullname().startswith("/usr/"):
            return gdb.set_convenience_variable("_gyre_frame", level)
        frame = frame.older()
        if frame is None:
            return
_gyre_find_own_frame()
)";

struct Listener {
  ScopedFd socket;
  std::string address;  // as gdb's `target remote` takes it
};

absl::StatusOr<Listener> ListenAtPort(uint16_t port) {
  ScopedFd socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int on = 1;
  setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  sockaddr_in address = {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
  socklen_t size = sizeof address;
  auto* const any = reinterpret_cast<sockaddr*>(&address);
  if (bind(socket.get(), any, size) != 0 || listen(socket.get(), 1) != 0 ||
      getsockname(socket.get(), any, &size) != 0) {
    return absl::UnavailableError(
        Concat("Cannot listen on port ", port, ": ", std::strerror(errno), ". --port 0 picks a free port."));
  }
  return Listener{std::move(socket), Concat("127.0.0.1:", ntohs(address.sin_port))};
}

absl::StatusOr<Listener> ListenAtPath(const std::string& path) {
  ScopedFd socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_un address = {AF_UNIX, {}};
  errno = ENAMETOOLONG;
  if (path.copy(address.sun_path, sizeof address.sun_path) == sizeof address.sun_path ||
      bind(socket.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 || listen(socket.get(), 1) != 0) {
    return FileError("listen at", path, errno);
  }
  return Listener{std::move(socket), path};
}

// A path comes from the run, and must not end the command that it is an argument of.
std::string GdbWord(const std::string& path) {
  return Concat("\"", absl::StrReplaceAll(path, {{"\\", "\\\\"}, {"\"", "\\\""}, {"\n", "?"}, {"\r", "?"}}), "\"");
}

class Session {
 public:
  Session(const SessionOptions& options, std::string directory, Listener listener, GdbStub* stub)
      : options_(options), directory_(std::move(directory)), listener_(std::move(listener)), stub_(*stub) {}

  std::string script() const { return directory_ + "/connect.gdb"; }

  // A monitor command cannot tell gdb that the process has changed. So a hook runs a file that the stub rewrites.
  absl::Status WriteScript() {
    std::string text =
        "set sysroot /\nset remotetimeout unlimited\nset print thread-events off\nset print inferior-events off\n"
        "set breakpoint pending on\nset confirm off\nset remote hardware-watchpoint-limit 3\n";
    for (const MovedDirectory& each : options_.sources) {
      text += Concat("set substitute-path ", GdbWord(each.shown), " ", GdbWord(each.real), "\n");
    }
    text += Concat("define hookpost-monitor\n  source ", hook(), "\nend\n", ConnectCommands());
    const absl::Status written = WriteFileAtomically(frame_script(), kFindOwnFrame);
    return written.ok() ? WriteFileAtomically(script(), text) : written;
  }

  // Serves connections until gdb has ended. `gdb` is its process, or 0 if the user starts it.
  int Serve(pid_t gdb) {
    constexpr int kPollMilliseconds = 50;
    const std::function<void(bool)> after_monitor = [this](bool has_moved) {
      WriteFileAtomically(hook(), has_moved ? Concat("disconnect\n", ConnectCommands()) : "").IgnoreError();
    };
    int status = 0;
    while (!Interrupted() && (gdb == 0 || waitpid(gdb, &status, WNOHANG) == 0)) {
      pollfd entry = {listener_.socket.get(), POLLIN, 0};
      if (poll(&entry, 1, kPollMilliseconds) <= 0) continue;
      GdbConnection connection(ScopedFd(accept4(entry.fd, nullptr, nullptr, SOCK_CLOEXEC)));
      if (!stub_.Serve(&connection, after_monitor) && gdb == 0) break;
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : 1;
  }

 private:
  std::string frame_script() const { return directory_ + "/own_frame.py"; }
  std::string hook() const { return directory_ + "/after-monitor.gdb"; }

  std::string ConnectCommands() {
    const bool is_loaded = std::exchange(loaded_, stub_.executable()) == stub_.executable();
    // `frame apply -s` ignores the error of a gdb without Python.
    return Concat(is_loaded ? "" : Concat("file ", GdbWord(loaded_), "\n"), "pipe target remote ", listener_.address,
                  " | cat >/dev/null\nset $_gyre_frame = 0\nframe apply 1 -q -s source ", frame_script(),
                  "\nframe level $_gyre_frame\n");
  }

  const SessionOptions& options_;
  const std::string directory_;
  const Listener listener_;
  GdbStub& stub_;
  std::string loaded_;
};

// Delve has no option for a remote stub. It starts `rr replay`, and reads the address and the program from its stderr.
absl::Status ImitateRr(const std::string& directory, const std::string& address, const std::string& executable) {
  const std::string line = Concat("  gdb '-ex' 'target extended-remote ", address, "' '", executable, "'");
  const std::string script =
      Concat("#!/bin/sh\n[ \"$1\" = replay ] || exec echo rr version 5.6.0\n", "printf '%s\\n' 'Launch gdb with' ",
             ShellWord(line), " >&2\n", "while kill -0 $PPID 2>/dev/null; do sleep 1; done\n");
  const std::string path = directory + "/rr";
  if (absl::Status written = WriteFileAtomically(path, script); !written.ok()) return written;
  const char* const search_path = std::getenv("PATH");
  setenv("PATH", Concat(directory, ":", search_path == nullptr ? "/usr/bin:/bin" : search_path).c_str(), 1);
  return chmod(path.c_str(), S_IRWXU) == 0 ? absl::OkStatus() : FileError("write", path, errno);
}

pid_t StartDebugger(std::vector<std::string> words, const std::vector<std::string>& first_arguments) {
  words.insert(words.begin() + 1, first_arguments.begin(), first_arguments.end());
  (void)std::fflush(nullptr);
  return StartChild(std::move(words), {.orphan_signal = SIGTERM});
}

}  // namespace

absl::StatusOr<int> RunSession(const RunConfig& config, const SessionOptions& options, const Console& console) {
  if (TargetDescription().empty()) return absl::UnimplementedError("gyre debug needs an x86-64 machine.");
  const absl::StatusOr<RunMap> map = MakeRunMap(config);
  if (!map.ok()) return map.status();
  if (map->digest != options.digest) {
    console.Print("This replay differs from the recorded run. `gyre replay` names the files that have changed.\n");
  }
  const absl::StatusOr<OwnedDirectory> directory = OwnedDirectory::CreateTemporary("gyre-debug-");
  if (!directory.ok()) return directory.status();
  absl::StatusOr<Listener> listener = options.port.has_value() || options.is_delve
                                          ? ListenAtPort(options.port.value_or(0))
                                          : ListenAtPath(directory->path() + "/socket");
  if (!listener.ok()) return listener.status();
  const std::string address = listener->address;
  GdbStub stub(&config, &*map, options.digest, directory->path());
  const absl::StatusOr<std::string> where = stub.Start();
  if (!where.ok()) return where.status();
  Session session(options, directory->path(), *std::move(listener), &stub);
  if (const absl::Status written = session.WriteScript(); !written.ok()) return written;
  console.Print(Concat(*where, options.is_delve ? "" : "`monitor help` lists gyre's commands.\n"));
  CatchInterrupts();
  if (options.port.has_value()) {
    console.PrintLines(Concat("Listening on ", address, ". Connect with: gdb -x ", ShellWord(session.script()), "\n"));
    (void)std::fflush(nullptr);
    return session.Serve(0);
  }
  std::vector<std::string> arguments = {"-q", "-x", session.script()};
  if (options.is_delve) {
    if (const absl::Status status = ImitateRr(directory->path(), address, stub.executable()); !status.ok())
      return status;
    arguments = {"replay", directory->path()};
  }
  const pid_t debugger = StartDebugger(options.debugger, arguments);
  if (debugger < 0) return FileError("start", options.debugger[0], errno);
  (void)std::signal(SIGINT, SIG_IGN);  // Ctrl-C is for the debugger
  return session.Serve(debugger);
}

}  // namespace gyre::debug
