#include "tools/explain/variant_text.h"

#include <algorithm>
#include <utility>

#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/plural.h"
#include "tools/base/program_name.h"
#include "tools/explain/search_text.h"
#include "tools/explain/story/evidence.h"
#include "tools/resolve/printed_command.h"
#include "tools/resolve/run_options.h"

namespace gyre {
namespace {

std::string NameOf(const SavedFailure& saved) { return EscapeForTerminal(NameOf(saved.identity)); }

// A sweep with the scenario's kinds of faults. The shrinker has cut the time limit, which leaves no room for them.
std::string SweepFor(RunConfig config) {
  constexpr Duration kShortestRun = Seconds(20);
  constexpr char kSeeds[] = "1-500";  // a named test may have none of its own
  if (const FoundBy& by = config.found_by; !by.test.empty() && config.pack.empty()) {
    PrintedCommand command(config, by.directory);
    return command.AddGyre("sweep").Add({by.test, "--seeds", kSeeds}).Add(by.words).Text();
  }
  for (const Fault& fault : config.faults) {
    const std::string name = NemesisOf(fault).name;
    const bool is_usual = NemesisOf(fault).needs_operator(fault).empty();
    if (is_usual && std::ranges::count(config.nemesis.faults, name) == 0) config.nemesis.faults.push_back(name);
  }
  config.pace_changes.clear();
  config.time_limit = std::max(Seconds(config.time_limit.ns() / Seconds(1).ns()), kShortestRun);
  return EscapeForTerminal(ShellCommand(config, kSeeds));
}

std::string EvidenceOf(const VariantSearch& search, const RunConfig& config, bool may_be_fix) {
  if (!search.not_exercised.empty()) {
    return Concat("NOT EXERCISED: ", EscapeForTerminal(search.not_exercised), ". So the bug may still be there.\n");
  }
  if (search.doubt.empty() && search.uses_proof)
    return "Still fixed. The search was short, because the file records the fix.\n";
  if (search.doubt.empty()) {
    return Concat(may_be_fix ? "Fixed: the replay" : "The replay passes: it",
                  " exercised the saved failure, and no run failed.\n");
  }
  if (search.uses_proof) return Concat("This pass is weak evidence: ", EscapeForTerminal(search.doubt), ".\n");
  return Concat("This pass is weak evidence: ", EscapeForTerminal(search.doubt), ".\n",
                search.was_short_of_time ? BusyMachineNote() : "", "To strengthen it, sweep: ", SweepFor(config), "\n");
}

Json SearchToJson(const VariantSearch& search, const SavedFailure& saved, const RunConfig& config,
                  const std::string& store) {
  const std::optional<VariantRun>& failed = search.same.has_value() ? search.same : search.different;
  const bool is_weak = !search.same && (search.different || !search.doubt.empty() || !search.not_exercised.empty());
  Json json = Json::ObjectOf({{"result", search.same ? "still-fails"
                                         : failed    ? "fails-differently"
                                                     : "no-failure"},
                              {"evidence", search.same ? Json()
                                           : is_weak   ? "weak"
                                                       : "strong"},
                              {"tried", search.tried},
                              {"passed", search.passed},
                              {"fresh_seeds", search.fresh},
                              {"not_exercised", search.not_exercised.empty() ? Json() : Json(search.not_exercised)},
                              {"moved_pauses", search.pauses.runs},
                              {"other_faults", search.other_faults},
                              {"uses_proof", search.uses_proof},
                              {"failed_in", failed.has_value() && failed->number > 0 ? Json(failed->number) : Json()},
                              {"store", store.empty() ? Json() : Json(store)},
                              {"sweep", is_weak ? Json(SweepFor(config)) : Json()}});
  json.Set("before", saved.variants == 0
                         ? Json()
                         : Json::ObjectOf({{"tried", saved.variants}, {"failed", saved.failing.size()}}));
  return json;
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
                                     function.empty() ? "" : " in ", function, " moved or was not reached",
                                     source.empty() ? "." : ": ", source)) +
            "\n";
  }
  const uint64_t unnamed = missed.others + missed.at_lines.size() - shown;
  if (unnamed == 0) return text;
  return Concat(text, "The replay did not reach ", Counted(unnamed, shown == 0 ? "saved pause" : "more saved pause"),
                ".\n");
}

std::string DescribeOtherFailure(const SavedFailure& saved, const RunSummary& run) {
  if (run.valid != Validity::kInvalid || GateOf(saved).IsIn(run)) return "";
  return Concat("This is a different failure: ", EscapeForTerminal(NameOf(run.failure)),
                ". The saved one: ", NameOf(saved), ".\n");
}

std::string DescribeCalibration(const SavedFailure& saved) {
  if (saved.variants == 0) return "";
  return Concat(saved.failing.size(), " of ", Counted(saved.variants, "variant"),
                saved.variants == 1 ? " fails too.\n" : " fail too.\n");
}

std::string DescribeSearch(const VariantSearch& search, const SavedFailure& saved) {
  if (search.pauses.failing.has_value()) {
    const Duration delay = search.pauses.delay;
    return Concat("Still fails, with a pause at ", EscapeForTerminal(search.pauses.place), ".",
                  delay < Milliseconds(1) ? "" : Concat(" It now needs a delay of ", LengthInWords(delay), "."));
  }
  if (search.same.has_value()) {
    const std::string waits =
        Concat(" Its clients wait ", ToString(search.wait), " longer, because a saved operation came too early.");
    return Concat("Still fails, in ", search.same->name, ".",
                  search.wait > Duration() && !search.has_original ? waits : "");
  }
  if (search.tried + search.pauses.runs == 0 && !search.has_original) return "No variant was tried.";
  std::string text = Concat("The saved failure is not in ", Counted(search.tried, "variant"));
  if (saved.variants > 0)
    text += Concat(" (", saved.failing.size(), " of ", saved.variants, " failed before the change)");
  if (search.pauses.runs > 0) text += Concat(", ", Counted(search.pauses.runs, "run"), " with moved pauses");
  if (search.other_faults > 0) text += Concat(", ", Counted(search.other_faults, "run"), " with other faults");
  if (search.fresh > 0) text += Concat(search.has_original ? ", " : " or ", Counted(search.fresh, "fresh seed"));
  if (search.has_original) text += " or the run before shrinking";
  if (!search.different.has_value()) return text + ".";
  return Concat(text, ". But ", search.different->name,
                " fails differently: ", EscapeForTerminal(NameOf(search.different->summary.failure)), ".");
}

std::string DescribeVerdict(const ReplayVerdict& verdict, const SavedFailure& saved, const RunConfig& config,
                            const std::string& store, bool may_be_fix) {
  if (!verdict.search.has_value()) return "";
  std::string text = Concat(DescribeSearch(*verdict.search, saved), "\n");
  if (!store.empty()) text += Concat("That run: ", ProgramName(), " explain ", ShellWord(store), "\n");
  if (verdict.search->is_new && !verdict.search->same) {
    text += Concat(verdict.search->is_gone() ? "The saved failure is gone." : "The saved failure may only be hidden.",
                   "\nNo seed file has the new failure. Fix it, or make it a known failure with `gyre save`.\n");
  }
  const bool has_reason = verdict.answer == ReplayAnswer::kNotExercised && !verdict.search->not_exercised.empty();
  if (verdict.answer == ReplayAnswer::kPasses || has_reason) text += EvidenceOf(*verdict.search, config, may_be_fix);
  return text;
}

std::string AdviceToRecordFix(const ReplayVerdict& verdict, const Recorded& recorded, const std::string& path) {
  if (verdict.answer != ReplayAnswer::kPasses || !verdict.search || !recorded.expect) return "";
  const std::string command = Concat(ProgramName(), " save --update ", EscapeForTerminal(ShellWord(path)), "\n");
  if (recorded.expect->valid != Validity::kValid)
    return Concat("If the bug is fixed, keep this file as a test: ", command);
  if (verdict.search->different.has_value()) return "";
  if (!recorded.failure->fixed) return Concat("To make later replays cheap, record the fix: ", command);
  return recorded.failure->fixed->is_weak ? Concat("To prove the fix again: ", command) : "";
}

void AddToJson(const ReplayVerdict& verdict, const Recorded& recorded, const RunConfig& config,
               const std::string& store, Json* json) {
  constexpr const char* kAnswers[] = {"still-fails", "fails-differently", "not-exercised", "passes"};
  json->Set("answer", recorded.failure.has_value() ? Json(kAnswers[static_cast<size_t>(verdict.answer)]) : Json());
  json->Set("variants", verdict.search ? SearchToJson(*verdict.search, *recorded.failure, config, store) : Json());
}

Obligation FixObligationOf(const ReplayVerdict& verdict, const SavedFailure& saved, const RunSummary& shown) {
  const std::optional<VariantSearch>& search = verdict.search;
  Obligation fix = {"fix", StateOfFix(verdict.answer)};
  if (verdict.answer == ReplayAnswer::kNotExercised) {
    fix.evidence = search && !search->not_exercised.empty()
                       ? Concat("The fix is unchecked, because ", search->not_exercised, ".")
                       : Concat("The saved run is unknown (", NameOf(shown.failure), ").");
  } else if (search && (search->same || search->different || shown.valid == Validity::kValid)) {
    fix.evidence = DescribeSearch(*search, saved);
  } else {
    fix.evidence = shown.valid == Validity::kValid ? "The saved run passes."
                                                   : Concat("The saved run fails: ", NameOf(shown.failure), ".");
  }
  return fix;
}

void AddToJson(const Obligation& fix, Json* json) {
  Obligations all = ObligationsFromJson(json->Field("obligations")).value_or(Obligations());
  all.push_back(fix);
  json->Set("obligations", ToJson(all));
}

}  // namespace gyre
