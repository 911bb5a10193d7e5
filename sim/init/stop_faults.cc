#include "sim/init/stop_faults.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace gyre {
namespace {

// In no file system, so that any user of the container finds it.
constexpr char kSocketName[] = "\0gyre-stop-faults";

template <typename Call>
int WithSocket(Call call) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  std::memcpy(address.sun_path, kSocketName, sizeof kSocketName - 1);
  const int socket = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const socklen_t size = offsetof(sockaddr_un, sun_path) + sizeof kSocketName - 1;
  if (call(socket, reinterpret_cast<sockaddr*>(&address), size) == 0) return socket;
  close(socket);
  return -1;
}

}  // namespace

int StopFaults(int argc, char** argv) {
  char* end = nullptr;
  const long seconds = argc == 2 ? std::strtol(argv[1], &end, 10) : 0;
  if (seconds <= 0 || *end != '\0') {
    std::fprintf(stderr, "usage: %s SECONDS\nEnds all faults, and lets none begin for so long.\n", kStopFaultsName);
    return 254;
  }
  const int server = WithSocket(connect);
  char done;
  const StopFaultsRequest request = {seconds, getpgrp()};
  if (write(server, &request, sizeof request) == sizeof request && read(server, &done, 1) == 1) return 0;
  std::fprintf(stderr, "%s: gyre does not answer\n", kStopFaultsName);
  return 1;
}

int OpenStopFaults() {
  const int server = WithSocket(bind);
  if (server >= 0) listen(server, 16);
  return server;
}

int TakeStopFaults(int server, StopFaultsRequest* request) {
  const int command = accept4(server, nullptr, nullptr, SOCK_CLOEXEC);
  if (command >= 0 && read(command, request, sizeof *request) == sizeof *request) return command;
  if (command >= 0) close(command);
  return -1;
}

}  // namespace gyre
