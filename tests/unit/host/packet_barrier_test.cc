// Packets that are late on purpose: the interface hands them to another core (receive packet steering, RPS), so that
// the call that sends one returns before it has arrived, as on the kernels for which the barrier is there.

#include <doctest/doctest.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>

#include "sim/host/network/loopback.h"
#include "sim/host/network/packet_barrier.h"
#include "sim/host/tracee/remote.h"

namespace gyre::packet_barrier_test {
namespace {

TEST_CASE("kernels that leave packets to a thread, by release") {
  CHECK_FALSE(DefersPackets("4.8.17"));
  CHECK(DefersPackets("4.9.0"));
  CHECK(DefersPackets("5.10.0-28-amd64"));
  CHECK(DefersPackets("6.1.0-41-amd64"));
  CHECK(DefersPackets("6.4.16"));
  CHECK_FALSE(DefersPackets("6.5.0"));
  CHECK_FALSE(DefersPackets("6.18.44-fc-v2836"));
  CHECK_FALSE(DefersPackets("10.0.1"));
}

constexpr int kTries = 1000;
constexpr int kNoNamespaces = 77;

// This process runs on core 0 of a network of its own, in which core 1 receives. False if the machine cannot do that.
bool SteerPackets() {
  cpu_set_t first;
  CPU_ZERO(&first);
  CPU_SET(0, &first);
  if (sysconf(_SC_NPROCESSORS_ONLN) < 2 || sched_setaffinity(0, sizeof first, &first) != 0) return false;
  if (unshare(CLONE_NEWNET | CLONE_NEWNS) != 0 || !RaiseLoopback()) return false;
  if (mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) return false;
  if (mount("sysfs", "/sys", "sysfs", 0, nullptr) != 0) return false;
  const ScopedFd cores(open("/sys/class/net/lo/queues/rx-0/rps_cpus", O_WRONLY | O_CLOEXEC));
  return cores.valid() && write(cores.get(), "2", 1) == 1;
}

// How many of the datagrams were not there when they were asked for.
int CountLate(bool await) {
  const ScopedFd receiver(socket(AF_INET, SOCK_DGRAM, 0)), sender(socket(AF_INET, SOCK_DGRAM, 0));
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  auto* name = reinterpret_cast<sockaddr*>(&address);
  bind(receiver.get(), name, size);
  getsockname(receiver.get(), name, &size);
  int late = 0;
  for (int i = 0; i < kTries; ++i) {
    char byte = 0;
    sendto(sender.get(), &byte, 1, 0, name, size);
    if (await && !AwaitPackets()) return kTries;
    if (recv(receiver.get(), &byte, 1, MSG_DONTWAIT) == 1) continue;
    ++late;
    recv(receiver.get(), &byte, 1, 0);
  }
  return late;
}

TEST_CASE("what was sent has arrived when the barrier returns") {
  int counts[2];
  REQUIRE(pipe2(counts, O_CLOEXEC) == 0);
  const pid_t child = fork();
  if (child == 0) {
    if (!SteerPackets()) _exit(kNoNamespaces);
    const int late[2] = {CountLate(false), CountLate(true)};
    _exit(write(counts[1], late, sizeof late) == sizeof late ? 0 : 1);
  }
  int status = 0, late[2] = {};
  REQUIRE(waitpid(child, &status, 0) == child);
  if (WIFEXITED(status) && WEXITSTATUS(status) == kNoNamespaces) {
    MESSAGE("SKIPPED: packets can be handed to another core only by root on a machine that has one");
    return;
  }
  REQUIRE(status == 0);
  REQUIRE(read(counts[0], late, sizeof late) == sizeof late);
  CHECK(late[0] > 0);
  CHECK(late[1] == 0);
  close(counts[0]);
  close(counts[1]);
}

}  // namespace
}  // namespace gyre::packet_barrier_test
