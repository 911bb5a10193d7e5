#include "tools/explain/search_text.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/decimal.h"
#include "tools/base/plural.h"
#include "tools/base/program_name.h"
#include "tools/base/time_words.h"
#include "tools/explain/story/evidence.h"
#include "tools/search/removals.h"
#include "tools/store/store.h"

namespace gyre {

std::string ToString(const RunSize& size) {
  // A run without operations still has requests, which its report shows.
  const std::string load = size.operations > 0   ? Counted(size.operations, "operation")
                           : size.has_own_client ? "only your client's requests"
                                                 : "no operation before the recovery check";
  std::string text = Concat(load, ", ", Counted(size.faults, "fault"), ", ", Counted(size.nodes, "node"));
  if (size.losses > 0) text += Concat(", ", Counted(size.losses, "message"), " lost");
  if (size.duplicates > 0) text += Concat(", ", Counted(size.duplicates, "duplicate"));
  if (size.delays > 0) text += Concat(", ", Counted(size.delays, "delay"));
  if (size.switches > 0) text += Concat(", ", Counted(size.switches, "thread switch", "thread switches"));
  if (size.pauses > 0) text += Concat(", ", Counted(size.pauses, "pause"));
  return Concat(text, ", ", FormatDuration(Milliseconds((size.time.ns() + 999'999) / 1'000'000), Seconds(1)), " s");
}

std::string ToString(const ItemBounds& item) {
  const std::string low = LengthInWords(item.low);
  const std::string high = LengthInWords(item.high);
  const std::string range = item.has_low && item.has_high ? Concat(low, " to ", high)
                            : item.has_low                ? Concat("at least ", low)
                            : item.has_high               ? Concat("at most ", high)
                                                          : Concat("as little as ", low, " or as much as ", high);
  return Concat(ItemName(item.noun, item.at), item.after.empty() ? " lasts " : " comes ", range,
                item.after.empty() ? "" : " after the ", EscapeForTerminal(item.after),
                item.has_low && !item.has_high ? Concat(" (tried up to ", high, ")") : "");
}

std::string CertaintySentence(const TurningPoint& turn) {
  const std::string all = Concat("all ", turn.fail_after.of, " reruns with new random timing");
  if (turn.from == turn.to) return Concat("These operations and faults make the failure certain: ", all, " fail.");
  const int decimals = turn.to - turn.from < Milliseconds(1) ? 6 : 3;
  return Concat("The failure is certain after ", RoundedTime(turn.to.ns(), decimals), ": ", all,
                " from there on fail. From ", RoundedTime(turn.from.ns(), decimals), " on, ", turn.fail_before.count,
                " of ", turn.fail_before.of, " fail.");
}

std::string BusyMachineNote() {
  constexpr double kLeastUsualShare = 0.6;
  const double share = CpuShareOfWorkers();
  if (share >= kLeastUsualShare) return "";
  return absl::StrFormat("The machine was busy: each run got %.0f%% of a core, so fewer runs fit into the time.\n",
                         100 * share);
}

std::string AdviceToContinue(const std::string& run, const std::string& store, const SearchOptions& options) {
  const Duration budget = std::max(options.time_budget * 2, SearchOptions().time_budget);
  return Concat(BusyMachineNote(), "Continue the search:  ", ProgramName(), " shrink ",
                EscapeForTerminal(ShellWord(run)),
                store == DefaultStore() ? "" : Concat(" --store ", EscapeForTerminal(ShellWord(store))),
                " --time-budget ", FormatDuration(budget, Seconds(1)), "\n");
}

}  // namespace gyre
