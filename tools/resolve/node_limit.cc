#include "tools/resolve/node_limit.h"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "absl/strings/numbers.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"

namespace gyre {

absl::Status CheckNodesFit(uint64_t count) {
  constexpr uint64_t kFilesPerNode = 6;      // at least: three pipes, its volume, its root and its process
  constexpr uint64_t kProcessesPerNode = 2;  // the program and its parent
  const auto limit = [](auto resource) {
    rlimit value = {};
    getrlimit(resource, &value);
    return uint64_t{value.rlim_max};
  };
  const auto kernel_limit = [](const char* name) {
    uint64_t value = 0;
    return absl::SimpleAtoi(ReadFile(Concat("/proc/sys/", name)).value_or(""), &value) && value > 0 ? value
                                                                                                    : UINT64_MAX;
  };
  const std::pair<uint64_t, const char*> limits[] = {
      {limit(RLIMIT_NOFILE) / kFilesPerNode, "open files (ulimit -Hn)"},
      {geteuid() == 0 ? UINT64_MAX : limit(RLIMIT_NPROC) / kProcessesPerNode, "processes (ulimit -u)"},
      {kernel_limit("kernel/threads-max") / kProcessesPerNode, "threads (sysctl kernel.threads-max)"},
      {kernel_limit("kernel/pid_max") / kProcessesPerNode, "process ids (sysctl kernel.pid_max)"},
      // 1 MiB for each node. The smallest one takes about 2 MiB, with its namespaces.
      {static_cast<uint64_t>(sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE)) >> 20, "memory"}};
  const auto& [most, resource] = *std::ranges::min_element(limits, {}, [](const auto& each) { return each.first; });
  if (count <= most) return absl::OkStatus();
  return absl::ResourceExhaustedError(Concat("Cannot start ", count, " nodes: this machine's limit on ", resource,
                                             " allows at most ", most, ". Run fewer nodes, or raise that limit."));
}

}  // namespace gyre
