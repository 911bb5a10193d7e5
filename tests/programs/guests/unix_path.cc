// A Unix socket can be made and reached wherever the node can make files: in its directory, in /tmp, beside the
// program; by absolute and relative names.
#include <sys/socket.h>
#include <sys/un.h>

#include <string>

#include "guest.h"

static sockaddr_un Named(const std::string& path) {
  sockaddr_un address = {};
  address.sun_family = AF_UNIX;
  CHECK_LT(path.size(), sizeof address.sun_path);
  std::strcpy(address.sun_path, path.c_str());
  return address;
}

static void Reach(const char* where, const std::string& made, const std::string& reached) {
  const int listener = MUST(socket(AF_UNIX, SOCK_STREAM, 0)), client = MUST(socket(AF_UNIX, SOCK_STREAM, 0));
  const sockaddr_un own = Named(made), other = Named(reached);
  MUST(bind(listener, reinterpret_cast<const sockaddr*>(&own), sizeof own));
  MUST(listen(listener, 1));
  MUST(connect(client, reinterpret_cast<const sockaddr*>(&other), sizeof other));
  MUST(close(MUST(accept(listener, nullptr, nullptr))));
  MUST(unlink(made.c_str()));
  MUST(close(listener));
  say("%s", where);
}

int main() {
  char program[4096] = {};
  MUST(readlink("/proc/self/exe", program, sizeof program - 1));
  std::string beside = program;
  beside.resize(beside.rfind('/'));
  Reach("in its directory", "socket", "./socket");
  Reach("in /tmp", "/tmp/socket", "/tmp/../tmp//socket");
  MUST(chdir(beside.c_str()));
  Reach("beside the program", "socket", beside + "/socket");
  const sockaddr_un refused = Named("/etc/socket"), nothing = Named("nothing");
  const int fd = MUST(socket(AF_UNIX, SOCK_STREAM, 0));
  if (!Native()) CHECK_ERRNO(bind(fd, reinterpret_cast<const sockaddr*>(&refused), sizeof refused), EROFS);
  CHECK_ERRNO(connect(fd, reinterpret_cast<const sockaddr*>(&nothing), sizeof nothing), ENOENT);
}
