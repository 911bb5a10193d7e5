// The resource limits of a service. A limit that a run does not apply as Docker does gets a note.

#include <algorithm>
#include <cmath>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/strip.h"
#include "tools/base/console.h"
#include "tools/containers/compose/service_part.h"

namespace gyre::compose {
namespace {

std::string Quoted(const Yaml& value) { return Concat("\"", EscapeForTerminal(Shortened(value.text, 60)), "\""); }

// UINT64_MAX for -1, which is unlimited.
uint64_t ReadLimit(std::string_view name, const Yaml& value, Remarks* remarks) {
  int64_t limit = 0;
  if (!value.is_text() || !absl::SimpleAtoi(value.text, &limit) || limit < -1) {
    remarks->Refuse(value.place, Concat(name, " takes a whole number, or -1 for no limit, not ", Quoted(value), "."));
  }
  return static_cast<uint64_t>(limit);
}

Ulimit ReadUlimit(const Yaml::Member& member, Remarks* remarks) {
  const std::string name = Concat("the ulimit ", EscapeForTerminal(member.name));
  const bool is_pair = member.value.is_map();
  CheckKeys(name, member.value, {"hard", "soft"}, remarks);
  const Yaml* soft = is_pair ? member.value.Find("soft") : &member.value;
  const Yaml* hard = is_pair ? member.value.Find("hard") : &member.value;
  if (soft == nullptr || hard == nullptr) {
    remarks->Refuse(member.place, Concat(name, " needs both soft and hard."));
    return {};
  }
  const Ulimit limit = {ReadLimit(name, *soft, remarks), ReadLimit(name, *hard, remarks)};
  if (limit.soft > limit.hard) remarks->Refuse(member.place, Concat(name, ": soft must not be greater than hard."));
  return limit;
}

}  // namespace

uint64_t ReadBytes(std::string_view name, const Yaml& value, Remarks* remarks) {
  constexpr std::string_view kUnits = "kmgtp";
  const std::string lower = absl::AsciiStrToLower(value.text);
  absl::string_view text = lower;
  if (!absl::ConsumeSuffix(&text, "ib")) absl::ConsumeSuffix(&text, "b");
  const size_t unit = text.empty() ? std::string_view::npos : kUnits.find(text.back());
  if (unit != std::string_view::npos) text.remove_suffix(1);
  double number = -1;
  if (!absl::SimpleAtod(text, &number)) number = -1;
  const double bytes = unit == std::string_view::npos ? number : std::ldexp(number, 10 * static_cast<int>(unit + 1));
  if (bytes >= 0 && bytes < 9e18) return static_cast<uint64_t>(bytes);
  remarks->Refuse(value.place, Concat(name, " takes a size such as 256m or 1.5g, not ", Quoted(value), "."));
  return 0;
}

void ReadCpus(const ServicePart& part) {
  double cpus = 0;
  if (!absl::SimpleAtod(part.value.text, &cpus) || !(cpus >= 0 && cpus <= 1e6)) {
    return part.Refuse(Concat("cpus takes a number such as 2 or 0.5, not ", Quoted(part.value), "."));
  }
  part.service->limits.millicpus = static_cast<uint32_t>(std::lround(cpus * 1000));
}

void ReadMemoryLimit(const ServicePart& part) {
  const uint64_t bytes = part.value.text == "-1" ? 0 : ReadBytes(part.key, part.value, part.remarks);
  part.service->limits.memory_bytes = bytes;
  if (bytes == 0) return;
  part.remarks->Note(part.value.place,
                     "programs can read the memory limit from their cgroup, but gyre does not kill a "
                     "container that exceeds it.");
}

void ReadPidsLimit(const ServicePart& part) {
  const uint64_t pids = ReadLimit(part.key, part.value, part.remarks);
  part.service->limits.pids = pids > UINT32_MAX ? 0 : static_cast<uint32_t>(pids);
}

void ReadReadOnly(const ServicePart& part) {
  part.service->limits.read_only = ReadBool(part.key, part.value, part.remarks);
}

void ReadResources(const ServicePart& part) {
  CheckKeys("resources", part.value, {"limits", "reservations"}, part.remarks);
  const Yaml* reservations = part.value.Find("reservations");
  if (const Yaml* devices = reservations == nullptr ? nullptr : reservations->Find("devices")) {
    part.remarks->Note(devices->place, "gyre ignores reserved devices: a run cannot access this machine's devices.");
  }
  const Yaml* limits = part.value.Find("limits");
  if (limits == nullptr) return;
  CheckKeys("limits", *limits, {"cpus", "memory", "pids"}, part.remarks);
  for (const auto& [name, place, value] : limits->members) {
    if (value.is_null()) continue;
    const ServicePart limit = {.key = name, .value = value, .service = part.service, .remarks = part.remarks};
    if (name == "cpus") ReadCpus(limit);
    if (name == "memory") ReadMemoryLimit(limit);
    if (name == "pids") ReadPidsLimit(limit);
  }
}

void ReadShmSize(const ServicePart& part) {
  part.service->limits.shm_bytes = ReadBytes(part.key, part.value, part.remarks);
}

void ReadSysctls(const ServicePart& part) {
  for (const auto& [name, value] : ReadPairs(part.key, part.value, part.remarks)) {
    uint32_t parsed = 0;
    if (!IsSupportedSysctl(name)) {
      part.remarks->Note(part.value.place, Concat("gyre ignores the sysctl ", EscapeForTerminal(name), "."));
    } else if (absl::SimpleAtoi(value.value_or(""), &parsed) && parsed <= UINT16_MAX) {
      part.service->limits.sysctls[name] = Concat(parsed);
    } else {
      part.Refuse(Concat("the sysctl ", name, " takes a whole number up to 65535."));
    }
  }
}

void ReadUlimits(const ServicePart& part) {
  constexpr std::string_view kApplied[] = {"memlock", "nofile", "nproc", "stack"};
  if (!part.value.is_map()) part.Refuse("ulimits takes a map, such as {nofile: 1024}.");
  for (const Yaml::Member& member : part.value.members) {
    const Ulimit limit = ReadUlimit(member, part.remarks);
    if (std::ranges::find(kApplied, member.name) == std::end(kApplied)) {
      part.remarks->Note(member.place, Concat("gyre ignores the ulimit ", EscapeForTerminal(member.name), "."));
    } else if (member.name == "nofile") {
      // Linux allows no more (fs.nr_open), and programs allocate tables of this size.
      constexpr uint64_t kMaxOpenFiles = 1 << 20;
      part.service->limits.ulimits[member.name] = {std::min(limit.soft, kMaxOpenFiles),
                                                   std::min(limit.hard, kMaxOpenFiles)};
    } else {
      part.service->limits.ulimits[member.name] = limit;
    }
  }
}

}  // namespace gyre::compose
