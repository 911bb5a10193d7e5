#include "sim/faults/crash_point.h"

#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

constexpr char kChanges[] = "changes";
constexpr char kSite[] = "site";

}  // namespace

void DrawCrashPoint(const NemesisOptions& options, Draw& draw, Fault* fault) {
  constexpr uint64_t kDoublings = 6;  // up to 32 changes, small numbers being the likeliest: a step makes few
  if (options.crash_at == "call") {
    fault->details.Set(kChanges, static_cast<int64_t>(1 + draw.Below(uint64_t{1} << draw.Below(kDoublings))));
  }
}

void SetCrashSite(const std::string& site, Fault* fault) { fault->details.Set(kSite, site); }

uint64_t CrashPointOf(const Fault& fault) {
  const Json* changes = fault.details.Find(kChanges);
  if (changes != nullptr) return static_cast<uint64_t>(changes->AsInt());
  return fault.details.Find(kSite) == nullptr ? 0 : 1;
}

Crash CrashOf(const Fault& fault) {
  const Json* site = fault.details.Find(kSite);
  return {fault.f == act_name::kPowerOff, CrashPointOf(fault), site == nullptr ? "" : site->AsString()};
}

std::string ProblemWithCrashPoint(const Fault& fault) {
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~'; };
  if (const Json* site = fault.details.Find(kSite);
      site != nullptr && !(site->is_string() && std::ranges::all_of(site->AsString(), is_plain))) {
    return "needs two system calls in \"site\", such as \"write .db after fsync .log\"";
  }
  const Json* changes = fault.details.Find(kChanges);
  const bool fine = changes == nullptr || (changes->is_int() && changes->AsInt() > 0);
  return fine ? "" : "needs an integer of 1 or more in \"changes\"";
}

std::string CrashInWords(const Fault& fault) {
  const uint64_t changes = CrashPointOf(fault);
  if (const std::string site = CrashOf(fault).site; !site.empty()) {
    const std::string which = changes == 1 ? "its next " : Concat("visit ", changes, " of ");
    return Concat(NodesInWords(fault), ", just before ", which, site);
  }
  return changes == 0 ? NodesInWords(fault)
                      : Concat(NodesInWords(fault), ", just before file change ", changes, " from now");
}

DiskUse DiskUseOf(const std::vector<Fault>& faults) {
  DiskUse use;
  for (const Fault& fault : faults) {
    const DiskUse own = IsBeginning(fault) ? NemesisOf(fault).disk_use : DiskUse();
    use.changes = use.changes || own.changes || CrashPointOf(fault) > 0;
    use.reads = use.reads || own.reads;
  }
  return use;
}

}  // namespace gyre
