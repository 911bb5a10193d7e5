#include "sim/host/tracee/resource_limits.h"

#include <algorithm>

namespace gyre {

ResourceLimits InitialLimits(const std::optional<Container>& container) {
  const ResourceLimits usual;
  return {.locked_memory = UlimitOf(container, "memlock", usual.locked_memory),
          .open_files = UlimitOf(container, "nofile", usual.open_files),
          .processes = UlimitOf(container, "nproc", usual.processes)};
}

rlimit UlimitOf(const std::optional<Container>& container, const char* name, rlimit otherwise) {
  if (!container.has_value()) return otherwise;
  const auto found = container->limits.ulimits.find(name);
  return found == container->limits.ulimits.end() ? otherwise : rlimit{found->second.soft, found->second.hard};
}

rlimit WithinHardLimit(int resource, rlimit wanted) {
  rlimit own{};
  getrlimit(static_cast<__rlimit_resource>(resource), &own);
  return {std::min(wanted.rlim_cur, own.rlim_max), std::min(wanted.rlim_max, own.rlim_max)};
}

}  // namespace gyre
