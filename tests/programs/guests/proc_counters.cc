// Counters and settings of the machine that servers read at their start or each second say the same in each run, and
// leave it exact: MongoDB reads most of these.
#include "proc.h"

int main() {
  for (const char* path :
       {"/proc/net/netstat", "/proc/net/snmp", "/proc/self/numa_maps", "/proc/self/oom_score", "/proc/sys/fs/aio-nr",
        "/proc/sys/fs/dentry-state", "/proc/sys/fs/file-max", "/proc/sys/fs/file-nr", "/proc/sys/fs/inode-nr",
        "/proc/sys/kernel/pty/nr", "/proc/zoneinfo", "/sys/kernel/mm/transparent_hugepage/khugepaged/max_ptes_none",
        "/sys/kernel/mm/transparent_hugepage/khugepaged/pages_collapsed"}) {
    if (access(path, R_OK) != 0) continue;  // not each kernel has all
    const std::string text = ReadAll(path);
    CHECK_GT(text.size(), 0u);
    if (Native()) continue;
    for (const std::string& line : Lines(text)) say("%s: %s", path, line.c_str());
  }
  // No packet has come or gone.
  const std::vector<std::string> protocols = Lines(ReadAll("/proc/net/snmp"));
  if (!Native()) CHECK(protocols.at(1).starts_with("Ip: 0 0 0 "));
  for (const char* directory : {"/sys/class/thermal", "/sys/devices/system/cpu/cpu0/cpufreq", "/sys/fs/cgroup"}) {
    if (!Native()) CHECK_ERRNO(open(directory, O_RDONLY), ENOENT);
  }
  say("done");
}
