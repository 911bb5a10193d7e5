#include "sim/host/network/tap.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <sched.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>
#include <ctime>
#include <deque>
#include <string>
#include <thread>

#include "absl/strings/str_cat.h"
#include "doctest/doctest.h"
#include "sim/host/network/loopback.h"
#include "sim/host/tracee/node_addresses.h"

namespace gyre {
namespace {

// A process that does nothing, in a network namespace of its own.
class Stub {
 public:
  Stub() {
    int ready[2];
    REQUIRE(pipe(ready) == 0);
    pid_ = fork();
    if (pid_ == 0) {
      const bool separate = unshare(CLONE_NEWNET) == 0 || unshare(CLONE_NEWUSER | CLONE_NEWNET) == 0;
      const char made = separate && RaiseLoopback();
      (void)!write(ready[1], &made, 1);
      for (;;) pause();
    }
    char made = 0;
    CHECK(read(ready[0], &made, 1) == 1);
    made_ = made != 0;
    close(ready[0]);
    close(ready[1]);
  }
  ~Stub() {
    kill(pid_, SIGKILL);
    waitpid(pid_, nullptr, 0);
  }
  Stub(const Stub&) = delete;
  Stub& operator=(const Stub&) = delete;
  pid_t pid() const { return pid_; }
  bool made() const { return made_; }

 private:
  pid_t pid_ = -1;
  bool made_ = false;
};

// The address from which the kernel would send to that of IPv6, in the network namespace of the caller.
SixAddress SourceTowards(uint32_t peer) {
  const ScopedFd udp(socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  sockaddr_in6 address{};
  address.sin6_family = AF_INET6;
  address.sin6_port = htons(1);
  std::memcpy(&address.sin6_addr, SixOf(peer).data(), sizeof address.sin6_addr);
  socklen_t size = sizeof address;
  SixAddress source{};
  if (connect(udp.get(), reinterpret_cast<sockaddr*>(&address), size) != 0) return source;
  getsockname(udp.get(), reinterpret_cast<sockaddr*>(&address), &size);
  std::memcpy(source.data(), &address.sin6_addr, source.size());
  return source;
}

// Keeps threads of the kernel from a core while it lives, but no longer than a moment. Only root can.
class Hog {
 public:
  explicit Hog(size_t core) : pid_(fork()) {
    if (pid_ != 0) return;
    StandFirst(core);
    constexpr clock_t kMoment = CLOCKS_PER_SEC / 20;
    while (clock() < kMoment) {
    }
    _exit(0);
  }
  ~Hog() {
    kill(pid_, SIGKILL);
    waitpid(pid_, nullptr, 0);
  }
  Hog(const Hog&) = delete;
  Hog& operator=(const Hog&) = delete;

  static void StandFirst(size_t core) {
    cpu_set_t only;
    CPU_ZERO(&only);
    CPU_SET(core, &only);
    sched_setaffinity(0, sizeof only, &only);
    const sched_param priority{1};
    sched_setscheduler(0, SCHED_FIFO, &priority);
  }

 private:
  const pid_t pid_;
};

// Whether a node that has just been given its interface sends from its own address. 2: there can be none.
int TryOnBusyMachine(const Stub& stub) {
  const size_t cores = std::thread::hardware_concurrency();
  std::deque<Hog> hogs;
  for (size_t core = 1; core < cores; ++core) hogs.emplace_back(core);
  const pid_t child = fork();
  if (child == 0) {
    Hog::StandFirst(0);
    const uint32_t own = AddressOfNode(2);
    const auto tap = OpenTap(stub.pid(), own);
    const ScopedFd network(open(absl::StrCat("/proc/", stub.pid(), "/ns/net").c_str(), O_RDONLY | O_CLOEXEC));
    if (!tap.ok() || setns(network.get(), CLONE_NEWNET) != 0) _exit(2);
    _exit(SourceTowards(AddressOfNode(0)) == SixOf(own) ? 0 : 1);
  }
  int status = 0;
  waitpid(child, &status, 0);
  return WEXITSTATUS(status);
}

}  // namespace

// A thread of the kernel completes an address of IPv6, and on a busy machine it comes late.
TEST_CASE("a node can send from its addresses as soon as it has them") {
  if (access("/proc/net/if_inet6", F_OK) != 0) {
    MESSAGE("SKIPPED: this machine has no IPv6");
    return;
  }
  for (int i = 0; i < 20; ++i) {
    const Stub stub;
    const int result = stub.made() ? TryOnBusyMachine(stub) : 2;
    if (result == 2) {
      MESSAGE("SKIPPED: this user cannot enter a network namespace with a tap device");
      return;
    }
    CHECK(result == 0);
  }
}

}  // namespace gyre
