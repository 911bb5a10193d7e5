#include "sim/host/files/cgroup_files.h"

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"

namespace gyre {
namespace {

constexpr uint64_t kCpuPeriodMicroseconds = 100'000;

// With a hierarchy of 0, a controller belongs to cgroup v2.
constexpr char kControllers[] =
    "#subsys_name\thierarchy\tnum_cgroups\tenabled\ncpuset\t0\t1\t1\ncpu\t0\t1\t1\ncpuacct\t0\t1\t1\n"
    "blkio\t0\t1\t1\nmemory\t0\t1\t1\npids\t0\t1\t1\n";

std::string OrMax(uint64_t limit) { return limit == 0 ? "max" : absl::StrCat(limit); }
std::string OrUnlimited(rlim_t limit) { return limit == RLIM_INFINITY ? "unlimited" : absl::StrCat(limit); }

}  // namespace

bool HasCgroup(const std::optional<Container>& container) {
  if (!container.has_value()) return false;
  const ContainerLimits& limits = container->limits;
  return limits.memory_bytes != 0 || limits.millicpus != 0 || limits.pids != 0;
}

std::vector<ProcessorFile> CgroupFiles(const ContainerLimits& limits, uint32_t cpus) {
  const uint64_t quota = limits.millicpus * kCpuPeriodMicroseconds / 1000;
  return {
      {"cgroup.controllers", "cpuset cpu io memory pids\n"},
      {"cpu.max", absl::StrCat(OrMax(quota), " ", kCpuPeriodMicroseconds, "\n")},
      {"cpu.stat", "usage_usec 0\nuser_usec 0\nsystem_usec 0\nnr_periods 0\nnr_throttled 0\nthrottled_usec 0\n"},
      {"cpu.weight", "100\n"},
      {"cpuset.cpus", "\n"},
      {"cpuset.cpus.effective", ProcessorList(AllProcessors(cpus)) + "\n"},
      {"cpuset.mems", "\n"},
      {"cpuset.mems.effective", "0\n"},
      {"memory.current", "10240000\n"},  // as VmRSS in /proc/PID/status
      {"memory.high", "max\n"},
      {"memory.low", "0\n"},
      {"memory.max", OrMax(limits.memory_bytes) + "\n"},
      {"memory.stat", "anon 10240000\nfile 0\nshmem 0\ninactive_file 0\nactive_file 0\n"},
      {"memory.swap.current", "0\n"},
      {"memory.swap.max", "0\n"},
      {"pids.current", "1\n"},
      {"pids.max", OrMax(limits.pids) + "\n"},
  };
}

std::optional<std::string> ContainerProcFile(const std::optional<Container>& container, const std::string& name) {
  if (!container.has_value()) return std::nullopt;
  for (const auto& [sysctl, value] : container->limits.sysctls) {
    if (name == PathOfSysctl(sysctl)) return value + "\n";
  }
  if (HasCgroup(container) && name == "/proc/cgroups") return kControllers;
  return std::nullopt;
}

std::string PathOfSysctl(std::string name) {
  std::replace(name.begin(), name.end(), '.', '/');
  return "/proc/sys/" + name;
}

std::string LimitsTable(const std::string& real, const ResourceLimits& limits) {
  constexpr size_t kUnitColumn = 68;
  const std::pair<const char*, rlimit> rows[] = {{"Max locked memory", limits.locked_memory},
                                                 {"Max open files", limits.open_files},
                                                 {"Max processes", limits.processes}};
  std::string table;
  for (const absl::string_view line : absl::StrSplit(real, '\n', absl::SkipEmpty())) {
    const auto* row = std::ranges::find_if(rows, [&](const auto& each) { return absl::StartsWith(line, each.first); });
    if (row == std::end(rows) || line.size() < kUnitColumn) {
      absl::StrAppend(&table, line, "\n");
    } else {
      absl::StrAppendFormat(&table, "%-25s %-20s %-20s %s\n", row->first, OrUnlimited(row->second.rlim_cur),
                            OrUnlimited(row->second.rlim_max), line.substr(kUnitColumn));
    }
  }
  return table;
}

}  // namespace gyre
