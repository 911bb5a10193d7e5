#include "sim/init/fault_command.h"

#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <string>

namespace gyre {

int RunFaultCommand(int argc, char** argv) {
  constexpr int kUsageError = 254;
  constexpr useconds_t kPollInterval = 1000;
  std::string text;
  for (int i = 1; i < argc; ++i) text.append(i == 1 ? "" : " ").append(argv[i]);
  const long number = syscall(SYS_getrandom, text.data(), text.size(), kRequestFaultFlags);
  char error[kMaxFaultTextBytes];
  long size = -1;
  while (number >= 0 && (size = syscall(SYS_getrandom, error, number, kFaultResponseFlags)) < 0 && errno == EAGAIN) {
    usleep(kPollInterval);
  }
  if (size < 0) std::perror(kFaultCommandName);
  if (size > 0) std::fprintf(stderr, "%s: %.*s\n", kFaultCommandName, static_cast<int>(size), error);
  return size == 0 ? 0 : kUsageError;
}

}  // namespace gyre
