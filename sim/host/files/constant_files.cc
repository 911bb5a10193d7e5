#include "sim/host/files/constant_files.h"

#include <fnmatch.h>

namespace gyre {
namespace {

constexpr char kNoTransfers[] =
    "        0        0        0        0        0        0        0        0        0        0"
    "        0        0        0        0        0        0        0\n";
// As much as meminfo has, half of it free.
constexpr char kZones[] =
    "Node 0, zone   Normal\n  per-node stats\n      nr_inactive_anon 0\n      nr_active_anon 0\n"
    "      nr_inactive_file 0\n      nr_active_file 0\n  pages free     524288\n        boost    0\n"
    "        min      4096\n        low      5120\n        high     6144\n        spanned  1048576\n"
    "        present  1048576\n        managed  1048576\n";

// Sorted by path, a pattern as of fnmatch(3).
constexpr struct {
  const char* path;
  const char* content;
} kConstantFiles[] = {
    {"/proc/#/cgroup", "0::/\n"},
    {"/proc/#/io", "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\ncancelled_write_bytes: 0\n"},
    {"/proc/#/net/sockstat", "sockets: used 0\nTCP: inuse 0 orphan 0 tw 0 alloc 0\n"},
    {"/proc/#/net/sockstat6", ""},
    {"/proc/#/net/softnet_stat", ""},
    {"/proc/#/oom_score", "666\n"},
    {"/proc/#/schedstat", "0 0 0\n"},
    {"/proc/#/statm", "10000 2500 1000 100 0 5000 0\n"},
    {"/proc/#/wchan", "0"},
    {"/proc/bus/pci/devices", ""},
    {"/proc/cgroups", "#subsys_name\thierarchy\tnum_cgroups\tenabled\n"},
    {"/proc/cmdline", "root=/dev/root ro\n"},
    {"/proc/diskstats", ""},
    {"/proc/filesystems", "nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\nnodev\tdevpts\n\text4\nnodev\toverlay\n"},
    {"/proc/interrupts", ""},
    {"/proc/loadavg", "0.00 0.00 0.00 1/1 2\n"},
    {"/proc/locks", ""},
    {"/proc/mdstat", "Personalities : \nunused devices: <none>\n"},
    {"/proc/modules", ""},
    {"/proc/pressure/cpu", ""},
    {"/proc/pressure/io", ""},
    {"/proc/pressure/memory", ""},
    {"/proc/schedstat", ""},
    {"/proc/softirqs", ""},
    {"/proc/swaps", "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n"},
    {"/proc/sys/fs/aio-nr", "0\n"},
    {"/proc/sys/fs/dentry-state", "1000\t500\t45\t0\t0\t0\n"},
    {"/proc/sys/fs/file-max", "9223372036854775807\n"},
    {"/proc/sys/fs/file-nr", "1000\t0\t9223372036854775807\n"},
    {"/proc/sys/fs/inode-nr", "1000\t0\n"},
    {"/proc/sys/fs/inode-state", "1000\t0\t0\t0\t0\t0\t0\n"},
    {"/proc/sys/fs/nr_open", "1048576\n"},
    {"/proc/sys/kernel/cap_last_cap", "40\n"},
    {"/proc/sys/kernel/core_pattern", "core\n"},
    {"/proc/sys/kernel/osrelease", GYRE_KERNEL_RELEASE "\n"},
    {"/proc/sys/kernel/pid_max", "4194304\n"},
    {"/proc/sys/kernel/pty/nr", "0\n"},
    {"/proc/sys/kernel/random/entropy_avail", "256\n"},
    {"/proc/sys/kernel/threads-max", "30000\n"},
    {"/proc/sys/kernel/version", GYRE_KERNEL_VERSION "\n"},
    {"/proc/sys/net/netfilter/nf_conntrack_count", "0\n"},
    {"/proc/sys/vm/max_map_count", "1048576\n"},
    {"/proc/sys/vm/mmap_min_addr", "65536\n"},
    {"/proc/sys/vm/overcommit_memory", "0\n"},
    {"/proc/sys/vm/swappiness", "60\n"},
    {"/proc/version", "Linux version " GYRE_KERNEL_RELEASE " " GYRE_KERNEL_VERSION "\n"},
    {"/proc/zoneinfo", kZones},
    {"/sys/block/*/*/inflight", "       0        0\n"},  // of a partition
    {"/sys/block/*/*/stat", kNoTransfers},
    {"/sys/block/*/inflight", "       0        0\n"},
    {"/sys/block/*/stat", kNoTransfers},
    {"/sys/devices/system/clocksource/clocksource0/available_clocksource", "tsc\n"},
    {"/sys/devices/system/clocksource/clocksource0/current_clocksource", "tsc\n"},
    {"/sys/devices/system/node/node*/numastat",
     "numa_hit 0\nnuma_miss 0\nnuma_foreign 0\ninterleave_hit 0\nlocal_node 0\nother_node 0\n"},
    {"/sys/kernel/mm/transparent_hugepage/defrag", "always defer defer+madvise [madvise] never\n"},
    {"/sys/kernel/mm/transparent_hugepage/enabled", "always [madvise] never\n"},
    {"/sys/kernel/mm/transparent_hugepage/hpage_pmd_size", "2097152\n"},
    {"/sys/kernel/mm/transparent_hugepage/khugepaged/full_scans", "0\n"},
    {"/sys/kernel/mm/transparent_hugepage/khugepaged/pages_collapsed", "0\n"},
};

constexpr const char* kAbsent[] = {
    "/proc/version_signature",
    "/sys/class/hwmon",
    "/sys/class/power_supply",
    "/sys/class/thermal",
    "/sys/devices/system/cpu/cpu*/cpufreq",
    "/sys/devices/system/cpu/cpu*/cpuidle",
    "/sys/devices/system/cpu/cpu*/thermal_throttle",
    "/sys/devices/system/cpu/cpufreq",
    "/sys/devices/system/cpu/cpuidle",
    "/sys/fs/cgroup",
    "/sys/kernel/mm/hugepages",
};

}  // namespace

const char* ConstantFile(const std::string& name) {
  for (const auto& file : kConstantFiles) {
    if (fnmatch(file.path, name.c_str(), FNM_PATHNAME) == 0) return file.content;
  }
  return nullptr;
}

bool IsAbsent(const std::string& path) {
  for (const char* pattern : kAbsent) {
    if (fnmatch(pattern, path.c_str(), FNM_PATHNAME | FNM_LEADING_DIR) == 0) return true;
  }
  return false;
}

}  // namespace gyre
