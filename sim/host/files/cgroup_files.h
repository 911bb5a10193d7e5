// The files in which programs look up their limits: a container's cgroup, its sysctls, and /proc/PID/limits. No real
// cgroup is made. Runtimes such as the JVM and Go size their heaps and thread pools by these files.
// Functions of values; any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/host/tracee/processors.h"
#include "sim/host/tracee/resource_limits.h"
#include "sim/nodes/container.h"

namespace gyre {

inline constexpr char kCgroupDirectory[] = "/sys/fs/cgroup";
// The inode limit of the tmpfs there. statfs recognizes the file system by it, and reports cgroup2.
inline constexpr uint64_t kCgroupInodes = 97;

// Whether the container has a limit that Docker would set in a cgroup. Other containers have no cgroup files.
bool HasCgroup(const std::optional<Container>& container);
// The files of kCgroupDirectory, in the format of cgroup v2. `cpus`: the number of CPUs that the node sees.
std::vector<ProcessorFile> CgroupFiles(const ContainerLimits& limits, uint32_t cpus);
// The content of a file of /proc that shows the container's cgroup or one of its sysctls; nullopt for other files.
// `name` has "/proc/#/" for the directory of a process.
std::optional<std::string> ContainerProcFile(const std::optional<Container>& container, const std::string& name);
// Whether the kernel gets the value of one of a container's sysctls. gyre keeps the others itself, in virtual time.
inline bool IsKernelSysctl(const std::string& name) { return name != kKeepaliveTimeSysctl; }
// "/proc/sys/net/ipv4/ip_forward" for "net.ipv4.ip_forward".
std::string PathOfSysctl(std::string name);
// The kernel's text of /proc/PID/limits, with the limits that the process sees.
std::string LimitsTable(const std::string& real, const ResourceLimits& limits);

}  // namespace gyre
