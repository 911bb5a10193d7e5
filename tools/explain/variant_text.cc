#include "tools/explain/variant_text.h"

#include <algorithm>
#include <utility>

#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/program_name.h"
#include "tools/resolve/run_options.h"

namespace gyre {
namespace {

std::string WithPlural(uint64_t count, const char* noun) { return Concat(count, " ", noun, count == 1 ? "" : "s"); }

std::string NameOf(const SavedFailure& saved) {
  return EscapeForTerminal(NameOf(saved.identity));
}

// A sweep with the scenario's kinds of faults. The shrinker has cut the time limit, which leaves no room for them.
std::string SweepFor(RunConfig config) {
  constexpr Duration kShortestRun = Seconds(20);
  for (const Fault& fault : config.faults) {
    const std::string name = NemesisOf(fault).name;
    const bool is_usual = NemesisOf(fault).needs_operator(fault).empty();
    if (is_usual && std::ranges::count(config.nemesis.faults, name) == 0) config.nemesis.faults.push_back(name);
  }
  config.pace_changes.clear();
  config.time_limit = std::max(Seconds(config.time_limit.ns() / Seconds(1).ns()), kShortestRun);
  return EscapeForTerminal(RelativeShellCommand(std::move(config), "1-500"));
}

std::string WhyWeak(const VariantSearch& search, const Recorded& recorded) {
  const SavedFailure& saved = *recorded.failure;
  if (search.tried == 0 && !search.is_cut_short) return "one run can pass although the bug is still there";
  if (search.different.has_value()) return "the other failure may hide the saved one";
  if (search.unrepeated > 0) return "a variant failed, but its replay did not";
  if (!search.error.ok()) return Concat("a variant could not run (", search.error.message(), ")");
  if (!search.unreached.empty() && 2 * search.passed < search.tried) {
    return Concat(EscapeForTerminal(search.unreached),
                  " refused every connection after its restart, so the test did not check the restarted node");
  }
  if (saved.variants == 0) {
    return Concat("nobody has measured how often variants fail with the bug. `", ProgramName(),
                  recorded.expect.has_value() ? " save --update FILE" : " save", "` does that, before the fix");
  }
  if (saved.failing.empty()) return "the variants do not show this bug";
  const std::string needed = Concat(*PassesNeeded(saved), " must pass");
  if (search.is_cut_short) return Concat("time ran out, and ", needed);
  if (search.passed == search.tried) return Concat(needed, " (--nearby ", *PassesNeeded(saved) + 1, ")");
  return Concat(search.tried - search.passed, " of them checked nothing, or none of their saved operations succeeded");
}

}  // namespace

std::string DescribeMissedPauses(const MissedPauses& missed) {
  constexpr size_t kMissedShown = 3;
  const size_t shown = std::min(missed.at_lines.size(), kMissedShown);
  std::string text;
  for (size_t i = 0; i < shown; ++i) {
    const auto& [file, number, function] = missed.at_lines[i].line;
    const std::string& source = missed.at_lines[i].text;
    text += EscapeForTerminal(Concat("The saved pause at ", file.substr(file.rfind('/') + 1), ":", number,
                                     function.empty() ? "" : " in ", function, " was not reached",
                                     source.empty() ? "." : ": ", source)) +
            "\n";
  }
  const uint64_t unnamed = missed.others + missed.at_lines.size() - shown;
  if (unnamed == 0) return text;
  return Concat(text, "The replay did not reach ", WithPlural(unnamed, shown == 0 ? "saved pause" : "more saved pause"),
                ".\n");
}

std::string DescribeOtherFailure(const SavedFailure& saved, const RunSummary& run) {
  if (run.valid != Validity::kInvalid || GateOf(saved).IsIn(run)) return "";
  return Concat("This is a different failure: ", EscapeForTerminal(NameOf(run.failure)), ". The saved one is ",
                NameOf(saved), ".\n");
}

std::string HeadlineOf(const VariantSearch& search, const SavedFailure& saved) {
  if (search.pauses.failing.has_value()) {
    return Concat("Still fails, with a pause at ", EscapeForTerminal(search.pauses.place), ".");
  }
  if (search.same.has_value()) {
    const std::string waits =
        Concat(" Its clients wait ", ToString(search.wait), " longer, because a saved operation came too early.");
    return Concat("Still fails, in variant ", search.same->number, ".", search.wait > Duration() ? waits : "");
  }
  if (search.tried + search.pauses.runs == 0) return "No variant was tried.";
  if (search.passed + search.pauses.runs + search.unrepeated == 0 && !search.different.has_value()) {
    return Concat("No variant tested the saved failure (", search.tried, " tried).");
  }
  std::string text =
      Concat("0 of ", WithPlural(search.tried, "variant"), search.different ? " have the saved failure" : " fail");
  if (search.pauses.runs > 0) text += Concat(", nor do ", WithPlural(search.pauses.runs, "run"), " with moved pauses");
  if (saved.variants > 0) text += Concat("; before the change, ", saved.failing.size(), " of ", saved.variants, " did");
  if (!search.different.has_value()) return text + ".";
  return Concat(text, ". Variant ", search.different->number,
                " fails differently: ", EscapeForTerminal(NameOf(search.different->summary.failure)), ".");
}

std::string EvidenceOf(const VariantSearch& search, const Recorded& recorded, const RunConfig& config) {
  if (search.is_strong) return "That is strong evidence that this failure is gone.\n";
  std::string text = Concat("This pass is weak evidence: ", WhyWeak(search, recorded), ".\n");
  if (HasNode(config, &NodeTraits::defines_operations) && !config.script.has_value()) {
    text += "The recording does not list its operations, so an edit of the workload has changed them.\n";
  }
  return Concat(text, "To strengthen it, sweep: ", SweepFor(config), "\n");
}

std::string DescribeCalibration(const SavedFailure& saved) {
  if (saved.variants == 0) return "";
  const std::optional<uint64_t> needed = PassesNeeded(saved);
  const std::string measured = Concat(saved.failing.size(), " of ", WithPlural(saved.variants, "variant"), " fail too");
  if (needed.has_value() && *needed <= kMaxDefaultVariants) {
    return Concat(measured, ". After a change, a replay must pass ", WithPlural(*needed, "variant"), ".\n");
  }
  return Concat(measured, ". After a change, a replay that passes will be only weak evidence of a fix.\n");
}

Json ToJson(const VariantSearch& search, const SavedFailure& saved, const RunConfig& config, const std::string& store) {
  const std::optional<VariantRun>& failed = search.same.has_value() ? search.same : search.different;
  const bool is_weak = !search.same.has_value() && !search.is_strong;
  Json json = Json::ObjectOf({{"result", search.same ? "still-fails"
                                         : failed    ? "fails-differently"
                                                     : "no-failure"},
                              {"evidence", search.same ? Json()
                                           : is_weak   ? "weak"
                                                       : "strong"},
                              {"tried", search.tried},
                              {"passed", search.passed},
                              {"moved_pauses", search.pauses.runs},
                              {"failed_in", failed.has_value() && failed->number > 0 ? Json(failed->number) : Json()},
                              {"store", store.empty() ? Json() : Json(store)},
                              {"sweep", is_weak ? Json(SweepFor(config)) : Json()}});
  json.Set("before", saved.variants == 0
                         ? Json()
                         : Json::ObjectOf({{"tried", saved.variants}, {"failed", saved.failing.size()}}));
  return json;
}

}  // namespace gyre
