#include "sim/faults/nemesis.h"

#include "sim/base/check.h"

namespace gyre {

// Each in its file.
extern const Nemesis kClockNemesis, kDiskNemesis, kKillNemesis, kLagNemesis, kMemberNemesis, kPartitionNemesis,
    kPauseNemesis, kPowerNemesis, kReplaceNemesis, kResetNemesis, kRestartNemesis, kSlowNemesis, kUpgradeNemesis;

absl::Span<const Nemesis> Nemeses() {
  static const Nemesis kNemeses[] = {kClockNemesis,  kDiskNemesis,      kKillNemesis,  kLagNemesis,
                                     kMemberNemesis, kPartitionNemesis, kPauseNemesis, kPowerNemesis,
                                     kReplaceNemesis, kResetNemesis,    kRestartNemesis, kSlowNemesis,
                                     kUpgradeNemesis};
  return kNemeses;
}

const NemesisAct* FindNemesisAct(std::string_view f) {
  for (const Nemesis& nemesis : Nemeses()) {
    for (const NemesisAct* act : {&nemesis.begin, &nemesis.end}) {
      if (act->f == f) return act;
    }
  }
  return nullptr;
}

const Nemesis& NemesisOf(const NemesisAct& act) {
  for (const Nemesis& nemesis : Nemeses()) {
    if (&nemesis.begin == &act || &nemesis.end == &act) return nemesis;
  }
  CHECK_THAT(false, act.f);
}

}  // namespace gyre
