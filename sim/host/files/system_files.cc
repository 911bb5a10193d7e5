#include "sim/host/files/system_files.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "sim/base/rng.h"
#include "sim/host/arch/cpu_model.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/tracee/processors.h"

namespace gyre {
namespace {

constexpr uint64_t kMemoryKiB = 4 << 20;

std::string ProcStat(const NodeState& node, const Process&) {
  constexpr char kNoTime[] = " 0 0 0 0 0 0 0 0 0 0\n";
  std::string stat = absl::StrCat("cpu ", kNoTime);
  for (uint32_t i = 0; i < node.spec->limits.cpus; ++i) absl::StrAppend(&stat, "cpu", i, kNoTime);
  absl::StrAppend(&stat, "intr 0\nctxt 0\nbtime ",
                  (node.clock.Value(CLOCK_REALTIME) - node.clock.Value(CLOCK_BOOTTIME)) / kSecond,
                  "\nprocesses 1\nprocs_running 1\nprocs_blocked 0\n");
  return stat;
}

std::string MemoryInfo(const NodeState&, const Process&) {
  return absl::StrFormat(
      "MemTotal:       %8u kB\nMemFree:        %8u kB\nMemAvailable:   %8u kB\nBuffers:               0 kB\n"
      "Cached:                0 kB\nSwapCached:            0 kB\nSwapTotal:             0 kB\n"
      "SwapFree:              0 kB\n",
      kMemoryKiB, kMemoryKiB / 2, kMemoryKiB / 2);
}

std::string NoPaging(const NodeState&, const Process&) {
  return absl::StrCat("nr_free_pages ", kMemoryKiB / 8, "\npgpgin 0\npgpgout 0\npswpin 0\npswpout 0\n");
}

std::string MemoryInfoOfNode(const NodeState& node, const Process& reader) {
  std::string info;
  for (absl::string_view line : absl::StrSplit(MemoryInfo(node, reader), '\n', absl::SkipEmpty())) {
    absl::StrAppend(&info, "Node 0 ", line, "\n");
  }
  return info;
}

std::string Uptime(const NodeState& node, const Process&) {
  const int64_t centis = node.clock.Value(CLOCK_MONOTONIC) / (kSecond / 100);
  return absl::StrFormat("%d.%02d 0.00\n", centis / 100, centis % 100);
}

std::string ProcCpuInfo(const NodeState& node, const Process&) { return CpuInfo(node.spec->limits.cpus); }

std::string CpuList(const NodeState& node, const Process&) {
  return ProcessorList(AllProcessors(node.spec->limits.cpus)) + "\n";
}
std::string CpuMask(const NodeState& node, const Process&) {
  return ProcessorMask(AllProcessors(node.spec->limits.cpus), node.spec->limits.cpus) + "\n";
}

std::string RandomUuid(uint64_t seed, uint64_t key) {
  uint64_t bits[2];
  FillRandomBytes(seed, "uuid", key, 0, bits, sizeof bits);
  return absl::StrFormat("%08x-%04x-4%03x-%04x-%012x\n", bits[0] & 0xffffffff, (bits[0] >> 32) & 0xffff,
                         (bits[0] >> 48) & 0xfff, 0x8000 | (bits[1] & 0x3fff), bits[1] >> 16);
}

std::string Uuid(const NodeState& node, const Process& reader) {
  RandomStream& stream = *reader.random;
  return RandomUuid(node.config->seed, Key("uuid").Add(stream.key).Add(stream.files_opened++).hash());
}

// Some databases trust their unsynced data while the boot id stays the same. The id ignores the seed, which changes
// after a shared start.
std::string BootUuid(const NodeState& node, const Process&) {
  return RandomUuid(0, Key("boot").Add(node.index).Add(node.power_failures).hash());
}

// Sorted by path.
constexpr struct {
  std::string_view path;
  std::string (*content)(const NodeState& node, const Process& reader);
} kSystemFiles[] = {
    {"/proc/cpuinfo", ProcCpuInfo},
    {"/proc/meminfo", MemoryInfo},
    {"/proc/stat", ProcStat},
    {"/proc/sys/kernel/random/boot_id", BootUuid},
    {"/proc/sys/kernel/random/uuid", Uuid},
    {"/proc/uptime", Uptime},
    {"/proc/vmstat", NoPaging},
    {"/sys/devices/system/cpu/online", CpuList},
    {"/sys/devices/system/cpu/possible", CpuList},
    {"/sys/devices/system/cpu/present", CpuList},
    {"/sys/devices/system/node/node0/cpulist", CpuList},
    {"/sys/devices/system/node/node0/cpumap", CpuMask},
    {"/sys/devices/system/node/node0/meminfo", MemoryInfoOfNode},
};

}  // namespace

std::optional<std::string> SystemFile(const NodeState& node, const Process& reader, std::string_view path) {
  for (const auto& file : kSystemFiles) {
    if (file.path == path) return file.content(node, reader);
  }
  return std::nullopt;
}

}  // namespace gyre
