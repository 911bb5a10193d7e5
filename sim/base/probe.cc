// The file is created at the first hit, because workers end with _exit or are killed. Processes and users that reach
// the same probe create the same name, so they need no lock, and a long sweep takes no more room than one run.
#include "sim/base/probe.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <string>

#include "sim/base/concat.h"

namespace gyre {

void RecordProbe(const char* name) {
  const char* const directory = std::getenv("GYRE_PROBES");
  if (directory == nullptr || *directory == '\0') return;
  const int error = errno;
  const char* const label = std::getenv("GYRE_PROBES_LABEL");
  std::string file = Concat(name, "@", label == nullptr ? "unlabelled" : label).substr(0, NAME_MAX);
  std::ranges::replace(file, '/', ' ');
  mknod(Concat(directory, "/", file).c_str(), S_IFREG | 0644, 0);
  errno = error;
}

}  // namespace gyre
