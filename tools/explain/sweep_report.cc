#include "tools/explain/sweep_report.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/clients/recovery.h"
#include "tools/base/console.h"
#include "tools/base/plural.h"
#include "tools/base/xml.h"
#include "tools/explain/command_hints.h"
#include "tools/explain/story/assumption_words.h"

namespace gyre {
namespace {

constexpr size_t kColumns = 160;
constexpr size_t kListedSeeds = 10;

struct StatusWord {
  ExitStatus status;
  const char* word;
};
// In the order of the summary.
constexpr StatusWord kStatusWords[] = {{ExitStatus::kValid, "valid"},
                                       {ExitStatus::kInvalid, "invalid"},
                                       {ExitStatus::kUnknown, "unknown"},
                                       {ExitStatus::kNotReproduced, "not reproduced"},
                                       {ExitStatus::kBug, "ended by a bug in gyre"}};

const char* Word(ExitStatus status) {
  for (const StatusWord& each : kStatusWords) {
    if (each.status == status) return each.word;
  }
  return "interrupted";
}

// As GitHub reads the data of a workflow command; a property's value has ':' and ',' escaped too.
std::string WorkflowData(std::string_view text, bool property) {
  std::string out = absl::StrReplaceAll(EscapeLines(text), {{"%", "%25"}, {"\r", "%0D"}, {"\n", "%0A"}});
  return property ? absl::StrReplaceAll(out, {{":", "%3A"}, {",", "%2C"}}) : out;
}

// " with --p-loss 0.05 (chosen by the sweep)"
std::string With(const std::string& drawn) {
  return drawn.empty() ? "" : Concat(" with ", drawn, " (chosen by the sweep)");
}

std::string Assuming(const Assumptions& assumes) {
  return assumes.empty() ? "" : Concat(" (the system assumes that ", InWords(assumes), ")");
}

// A short sweep needs more seeds first. If most seeds have pauses, the user has chosen a schedule.
std::string NoteOnPauses(uint64_t paused, uint64_t seeds) {
  constexpr uint64_t kFewSeeds = 20;
  if (paused == 0) return kNoPausesNote;
  if (seeds < kFewSeeds || 2 * paused > seeds) return "";
  return Concat("Threads paused in ", Counted(paused, "seed"), ". For rare races, add --thread-schedule brief.\n");
}

// A crash is named by a whole log line.
std::string ShortName(const std::string& group) {
  constexpr size_t kNameColumns = 100;
  return Shortened(EscapeForTerminal(group), kNameColumns);
}

// The name of a group may end with a source line, such as " (seats.py:30)", which the text need not repeat.
std::string TextAfter(const std::string& group, const std::string& text) {
  const std::string site = group.substr(std::min(group.find(" ("), group.size()));
  return Shortened(EscapeForTerminal(ToStd(absl::StripSuffix(text, site))), kColumns);
}

}  // namespace

void SweepReport::Add(const SweepOutcome& outcome) {
  ++count_;
  ++by_status_[outcome.status];
  if (outcome.against.has_value()) changes_.Add(SeedOf(outcome), *outcome.against, EndOf(outcome));
  coverage_.Add(outcome.seed, outcome.summary.coverage, outcome.settings);
  coverage_.figures().Add(SeedOf(outcome), outcome.summary.coverage.figures);
  unpaused_.insert(outcome.summary.unpaused.begin(), outcome.summary.unpaused.end());
  if (const std::optional<bool> paused = outcome.summary.paused_threads) {
    paused_seeds_ = paused_seeds_.value_or(0) + (*paused ? 1 : 0);
  }
  if (!outcome.summary.doublecheck.empty()) ++doublechecked_;
  const bool failed = IsFailure(outcome);
  const bool is_new = IsNewFailure(outcome);
  if (is_new) {
    ++failures_;
    if (outcome.status == ExitStatus::kUnknown) ++unknown_;
    if (!outcome.assumes.empty()) ++assumed_;
    status_ = Worst(status_, outcome.status);
  }
  for (Obligation each : failed && !is_new ? Obligations() : outcome.summary.obligations) {
    each.evidence = Concat("Seed ", ToString(SeedOf(outcome)), ": ", each.evidence);
    const auto known = std::ranges::find(of_seeds_, each.name, &Obligation::name);
    if (known == of_seeds_.end()) {
      of_seeds_.push_back(std::move(each));
    } else if (VerdictOf({each}) > VerdictOf({*known})) {
      *known = std::move(each);
    }
  }
  if (failed) {
    Group& group = (is_new ? groups_ : old_groups_)[GroupKeyOf(outcome)];
    // Seeds end in any order; the smallest one speaks for its group, so that the summary does not depend on it.
    if (group.count++ == 0 || outcome.seed < group.first_seed.number) {
      group.name = GroupOf(outcome);
      if (is_new) group.assumes = outcome.assumes;
      group.first_seed = SeedOf(outcome);
      group.status = outcome.status;
      group.text = outcome.text;
      group.replay = outcome.replay;
      group.command = outcome.command;
      group.drawn = outcome.drawn;
      group.is_known = !outcome.saved_as.empty();
    }
    if (group.count <= kListedSeeds) group.seeds += Concat(" ", ToString(SeedOf(outcome)));
  }
  if (!keep_all_) return;
  SweepOutcome redacted;
  redacted.status = outcome.status;
  redacted.summary.failure = WithoutOutput(outcome.summary.failure);
  cases_.push_back({SeedOf(outcome), outcome.status, outcome.summary.wall_seconds, EndOf(outcome).group,
                    failed ? outcome.text + Assuming(outcome.assumes) : "", failed ? outcome.command : "", is_new,
                    EndOf(redacted).group});
}

uint64_t SweepReport::GroupSize(const SweepOutcome& outcome) const {
  const auto found = groups_.find(GroupKeyOf(outcome));
  return found == groups_.end() ? 0 : found->second.count;
}

Obligations SweepReport::OfWhole() const {
  if (scope_ == Scope::kSingleRuns) return {};
  Obligations list = coverage_.ObligationsOfSweep();
  if (count_ == 0) list.push_back({"seeds", Obligation::State::kUnchecked, "No seed finished."});
  return list;
}

// A failure has ended its run early, and may have ended the sweep, so little else is worth saying then.
Obligations SweepReport::Unchecked() const {
  Obligations list = bugs() == 0 ? OfWhole() : Obligations();
  std::erase_if(list, [](const Obligation& each) { return each.state == Obligation::State::kMet; });
  return list;
}

Obligations SweepReport::obligations() const {
  Obligations list = of_seeds_;
  std::ranges::move(OfWhole(), std::back_inserter(list));
  return list;
}

ExitStatus SweepReport::status() const {
  const bool is_untested = changes_.SayNothing() || changes_.MayHideRegression() || !Unchecked().empty();
  return is_untested ? Worst(status_, ExitStatus::kUnknown) : status_;
}

std::string SweepReport::UncheckedText() const {
  std::string text;
  for (const Obligation& each : Unchecked()) text += Concat("  ", EscapeForTerminal(each.evidence), "\n");
  if (text.empty()) return text;
  return Concat("\nUNKNOWN: these cases were not tested. Run more seeds, or correct the test.\n", text);
}

std::string SweepReport::Progress() const {
  const std::string covered = coverage_.Text();
  return Concat(Counted(failures_, "failure"), " in ", Counted(groups_.size(), "group"), covered.empty() ? "" : "; ",
                covered);
}

std::string SweepReport::Announce(const SweepOutcome& outcome, bool gets_report) {
  if (std::exchange(groups_.at(GroupKeyOf(outcome)).is_announced, true)) return "";
  if (!gets_report) return FormatFailure(outcome);
  return Concat("seed ", ToString(SeedOf(outcome)), "  invalid  ", ShortName(GroupOf(outcome)), With(outcome.drawn),
                "\n");
}

std::string SweepReport::CoverageText() const {
  const bool has_passed = bugs() == 0;
  // `gyre sweep status` announces nothing, and always has the tables.
  const auto is_announced = [](const auto& each) { return each.second.is_announced; };
  const bool is_brief = !has_passed && std::ranges::any_of(groups_, is_announced);
  std::string out = has_passed ? UnpausedWarning(unpaused_) : "";
  if (has_passed && paused_seeds_.has_value()) out += NoteOnPauses(*paused_seeds_, count_);
  if (const std::string covered = coverage_.Text(); !covered.empty()) out += Concat(covered, "\n");
  if (const std::string unseen = coverage_.Unseen(); !is_brief && count_ > 0 && !unseen.empty()) {
    out += Concat("faults that never took effect: ", unseen, "\n");
  }
  if (const std::string reply = coverage_.exercise().WarningOfKind(kMalformedReply); !has_passed && !reply.empty()) {
    out += Concat("Warning: ", reply, "\n");
  }
  if (is_brief) return out + coverage_.exercise().ErrorLine();
  out += coverage_.exercise().Text() + coverage_.labels().Text() + coverage_.figures().Text();
  if (!has_passed) return out;
  out += coverage_.exercise().PlanText();
  for (const std::string& warning : coverage_.exercise().Warnings()) out += Concat("\nWarning: ", warning, "\n");
  return out;
}

std::string SweepReport::Summary() const {
  std::vector<std::string> parts;
  for (const StatusWord& each : kStatusWords) {
    const auto found = by_status_.find(each.status);
    if (found != by_status_.end()) parts.push_back(Concat(found->second, " ", each.word));
  }
  std::string out = Concat(
      "\n", Counted(count_, "seed"), ": ", parts.empty() ? "none finished" : absl::StrJoin(parts, ", "),
      "; ", doublechecked_, " rerun to check determinism\n");
  out += CoverageText();
  for (const auto& [groups, since] : {std::pair(&groups_, ""), std::pair(&old_groups_, " as before")}) {
    for (const auto& [key, group] : *groups) {
      const std::string& name = group.name;
      if (!group.assumes.empty()) continue;
      if (group.is_announced && (group.count > 1 || groups->size() > 1)) {
        out += Concat("  ", ShortName(name), ", ", Counted(group.count, "seed"), ":", group.seeds,
                      group.count > kListedSeeds ? " ...\n" : "\n");
      }
      if (group.is_announced) continue;
      absl::StrAppendFormat(&out, "\n  %s%s, %s, for example seed %s%s: %s\n    %s\n", ShortName(name),
                            group.is_known ? ", known" : since, Counted(group.count, "seed"),
                            ToString(group.first_seed), With(group.drawn), TextAfter(name, group.text), group.replay);
    }
  }
  return out + changes_.Summary() + (count_ == 0 ? "" : UncheckedText());
}

std::string SweepReport::AssumptionsText(const RunConfig* test) const {
  std::string out;
  Assumptions all;
  for (const auto& [key, group] : groups_) {
    if (group.assumes.empty()) continue;
    all.insert(all.end(), group.assumes.begin(), group.assumes.end());
    absl::StrAppendFormat(&out, "\nThe system assumes that %s.\n  %s, %s, for example seed %s: %s\n    %s\n",
                          InWords(group.assumes), ShortName(group.name), Counted(group.count, "seed"),
                          ToString(group.first_seed), TextAfter(group.name, group.text), group.replay);
  }
  return all.empty() || test == nullptr ? out : Concat(out, "\n", HowToAccept(all, *test));
}

std::string SweepReport::GithubAnnotations(const std::string& workload) const {
  std::string out;
  for (const auto& [key, group] : groups_) {
    const std::string title =
        Concat("gyre ", workload, ": ", group.name, group.count > 1 ? Concat(" in ", group.count, " seeds") : "");
    const std::string text = Concat("seed ", ToString(group.first_seed), ": ", group.text, Assuming(group.assumes),
                                    "\nReplay: ", group.command);
    out += Concat(group.status == ExitStatus::kUnknown ? "::warning" : "::error", " title=", WorkflowData(title, true),
                  "::", WorkflowData(text, false), "\n");
  }
  for (const Obligation& each : Unchecked()) {
    out += Concat("::warning title=", WorkflowData(Concat("gyre ", workload, ": unchecked ", each.name), true),
                  "::", WorkflowData(each.evidence, false), "\n");
  }
  return out;
}

absl::Status SweepReport::WriteForCi(const ReportOptions& options, const std::string& workload, bool is_redacted,
                                     const Console& console) const {
  if (!options.ci.empty()) console.PrintRaw(GithubAnnotations(workload));
  return options.junit.empty() ? absl::OkStatus() : WriteFileAtomically(options.junit, JUnit(workload, is_redacted));
}

std::string SweepReport::JUnit(const std::string& workload, bool is_redacted) const {
  CHECK(keep_all_);
  std::vector<Case> cases = cases_;
  std::sort(cases.begin(), cases.end(), [](const Case& a, const Case& b) { return a.seed.number < b.seed.number; });
  using enum JUnitCase::Result;
  std::vector<JUnitCase> all;
  for (Case& each : cases) {
    if (is_redacted) {
      each.group = each.text = each.redacted;
      each.command = Concat("--seed ", ToString(each.seed));  // the whole command has environment variables
    }
    const JUnitCase::Result result = each.status == ExitStatus::kValid ? kPassed : each.is_new ? kFailed : kSkipped;
    all.push_back({Concat("seed ", ToString(each.seed)), result,
                   Concat(each.is_new ? "" : "fails as before: ", each.text), each.group, each.command,
                   each.wall_seconds});
  }
  for (const Obligation& each : Unchecked()) {
    // A program may have put its data into the message of an assertion.
    const std::string name = Concat(each.name, " ", is_redacted ? ShortChecksumOf(each.subject) : each.subject);
    all.push_back({name, kFailed, is_redacted ? "No seed had it." : each.evidence, "unchecked"});
  }
  return JUnitXml(workload, all);
}

std::string FormatFailure(const SweepOutcome& outcome) {
  const char* const word =
      outcome.against.has_value() ? NameOf(ChangeBetween(*outcome.against, EndOf(outcome))) : Word(outcome.status);
  return absl::StrFormat("seed %s  %s  %s%s: %s%s\n  %s\n", ToString(SeedOf(outcome)), word,
                         ShortName(GroupOf(outcome)), With(outcome.drawn), TextAfter(GroupOf(outcome), outcome.text),
                         Assuming(outcome.assumes), outcome.replay);
}

}  // namespace gyre
