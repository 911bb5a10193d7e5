#include "tools/explain/sweep_exercise.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/long_outage.h"
#include "sim/faults/outage_plan.h"
#include "tools/base/console.h"
#include "tools/base/plural.h"
#include "tools/base/program_name.h"
#include "tools/explain/trials_text.h"
#include "tools/run/fault_schedule.h"
#include "tools/run/standard_faults.h"

namespace gyre {
namespace {

constexpr size_t kMaxServiceRows = 5;
constexpr size_t kMaxOperationRows = 8;
constexpr size_t kNameColumns = 32;
constexpr size_t kModelLineColumns = 160;
constexpr Duration kLongWait = Seconds(30);
// A few seeds are a trial of the setup, and say nothing about the options.
constexpr uint64_t kMinSeedsToWarn = 4;

std::string Seeds(uint64_t count) { return Counted(count, "seed"); }

std::string NameCell(const std::string& name) { return Shortened(EscapeForTerminal(name), kNameColumns); }

// Pads all cells but the last of each row. The first row is the header.
std::string Aligned(std::vector<std::vector<std::string>> rows, size_t max_rows) {
  if (rows.size() == 1) return "";
  const size_t left_out = rows.size() > max_rows + 2 ? rows.size() - max_rows - 1 : 0;
  rows.resize(rows.size() - left_out);
  std::vector<size_t> widths(rows[0].size());
  for (const std::vector<std::string>& row : rows) {
    for (size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string text = "\n";
  for (const std::vector<std::string>& row : rows) {
    for (size_t i = 0; i + 1 < row.size(); ++i) text += row[i] + std::string(widths[i] - row[i].size() + 2, ' ');
    text += Concat(row.back(), "\n");
  }
  return left_out == 0 ? text : Concat(text, "and ", left_out, " more; --exercised FILE has all\n");
}

// Only the option, unless gyre.toml has all others.
std::string CommandWithAllFaults(const RunConfig& config) {
  std::vector<std::string> kinds = FaultsLeftOut(config);
  kinds.insert(kinds.end(), config.nemesis.faults.begin(), config.nemesis.faults.end());
  std::erase_if(kinds, [](const std::string& name) { return NemesisOf(name).is_standard; });
  std::ranges::sort(kinds);
  kinds.insert(kinds.begin(), kStandardFaults);
  const FoundBy& by = config.found_by;
  const bool is_named = !by.test.empty() && by.words.empty();
  return Concat(is_named ? Concat(ProgramName(), " sweep ", EscapeForTerminal(ShellWord(by.test)), " ") : "",
                "--nemesis ", absl::StrJoin(kinds, ","));
}

}  // namespace

bool IsLongWait(Duration wait) { return wait > kLongWait; }

bool ReplacesClients(const RunConfig& config) {
  return HasRealServers(config) && HasNode(config, &NodeTraits::defines_operations) && !config.keeps_clients &&
         !config.has_trials;
}

std::string ReplacedClientsText(uint64_t count) {
  if (count == 0) return "";
  return Concat(
      count, count == 1 ? " client was" : " clients were",
      " replaced after an unknown outcome. To test how a client reconnects, set keep_clients in the workload.");
}

std::string ErrorsText(const ErrorsSeen& errors) {
  if (errors.count == 0) return "";
  return EscapeForTerminal(Concat(Counted(errors.count, "operation"), " got an error without any fault. The first was ",
                                  errors.first, errors.logged.empty() ? "" : ". ", errors.logged));
}

void SweepExercise::Expect(const RunConfig& config) {
  const std::vector<std::string>& faults = config.nemesis.faults;
  EpisodeConfig episodes;
  episodes.time_limit = config.time_limit;
  episodes.longest_outage = config.longest_outage;
  options_ = {
      .has_faults = !faults.empty(),
      .has_real_servers = HasRealServers(config),
      .has_several_servers = ServerNames(config.nodes).size() > 1,
      .has_interval = config.nemesis.interval.has_value() && config.parity.empty(),
      .allows_long_outages = config.longest_outage > kLongestOrdinaryHold,
      .replaces_clients = ReplacesClients(config),
      .has_trials = config.has_trials,
      .asks_for_surges = std::ranges::contains(faults, nemesis_name::kSurge),
      .planned_outage = PlannedOutageOf(episodes),
      .left_out = config.parity.empty() && config.at_most.empty() ? FaultsLeftOut(config) : std::vector<std::string>(),
      .command_with_all = CommandWithAllFaults(config)};
}

void SweepExercise::Add(uint64_t seed, const Coverage& coverage) {
  ++seeds_;
  for (const ServiceSeen& seen : coverage.services) {
    Service& service = services_[seen.name];
    if (seen.reaction > service.seen.reaction) service.example = seed;
    service.seen.name = seen.name;
    service.seen.Merge(seen);
    ++service.seeds[seen.reaction];
  }
  for (const OutcomesSeen& seen : coverage.outcomes) {
    OutcomesSeen& sum = outcomes_[seen.name];
    sum = {seen.name,
           sum.ok + seen.ok,
           sum.failed + seen.failed,
           sum.unknown + seen.unknown,
           sum.is_excused || seen.is_excused,
           sum.unserved + seen.unserved};
  }
  for (const auto& [place, ran] : coverage.model_lines) model_lines_[place] |= ran;
  for (const auto& [name, is_tried] : coverage.outages) outages_[name] |= is_tried;
  trials_.Merge(coverage.trials);
  planned_seeds_ = std::max(planned_seeds_, coverage.planned_seeds);
  most_in_flight_ = std::max(most_in_flight_, coverage.most_in_flight);
  if (errors_.count == 0) {
    errors_ = {0, coverage.errors.first, coverage.errors.logged};
    seed_of_error_ = seed;
  }
  errors_.count += coverage.errors.count;
  if (IsLongWait(coverage.longest_wait)) ++waiting_seeds_;
  for (const auto& [node, seen] : coverage.failovers) {
    FailoversSeen& sum = failovers_[node];
    sum = {{sum.dead.attempts + seen.dead.attempts, sum.dead.served + seen.dead.served},
           {sum.silent.attempts + seen.silent.attempts, sum.silent.served + seen.silent.served}};
  }
  for (const auto& [kind, line] : coverage.warnings) {
    ++warnings_.try_emplace(kind, WarnedSeeds{seed, line}).first->second.count;
  }
}

std::string SweepExercise::ReactionText(const Service& service) {
  const ServiceSeen& seen = service.seen;
  if (seen.reaction == Reaction::kNone) return seen.longest_outage > Duration() ? "none seen" : "-";
  const char* const noun = seen.reaction == Reaction::kFailover   ? "failover"
                           : seen.reaction == Reaction::kRecovery ? "recovery"
                           : seen.reaction == Reaction::kLogLine  ? "new log lines"
                                                                  : "new traffic";
  std::string text = Concat(noun, " in ", Seeds(service.seeds.at(seen.reaction)));
  if (seen.reaction < Reaction::kRecovery) return text;
  return Concat(text, "\n  seed ", service.example, ", after ", RoughTime(seen.reacted_after), ": ",
                EscapeForTerminal(seen.evidence));
}

std::string SweepExercise::ErrorLine() const {
  return errors_.count == 0 ? "" : Concat(ErrorsText(errors_), " (seed ", seed_of_error_, ")\n");
}

std::string SweepExercise::Text() const {
  std::vector<std::vector<std::string>> services = {{"service", "faults", "longest outage", "reaction"}};
  for (const auto& [name, service] : services_) {
    const ServiceSeen& seen = service.seen;
    services.push_back({NameCell(name == "nodes" ? "(all)" : name),
                        seen.faults.empty() ? "none" : EscapeForTerminal(absl::StrJoin(seen.faults, ",")),
                        seen.longest_outage > Duration() ? RoughTime(seen.longest_outage) : "-",
                        ReactionText(service)});
  }
  // The operations that succeeded least come first, because they say the most about a pass.
  std::vector<const OutcomesSeen*> sorted;
  for (const auto& [name, seen] : outcomes_) sorted.push_back(&seen);
  std::ranges::stable_sort(sorted, {}, &OutcomesSeen::ok);
  std::vector<std::vector<std::string>> operations = {{"operation", "ok", "failed", "unknown"}};
  for (const OutcomesSeen* seen : sorted) {
    operations.push_back({NameCell(seen->name), Concat(seen->ok), Concat(seen->failed), Concat(seen->unknown)});
  }
  std::string text = Aligned(std::move(services), kMaxServiceRows) + Aligned(std::move(operations), kMaxOperationRows);
  text += ErrorLine();
  for (const auto& [label, line] : {std::pair("Overlaps: ", OverlapsText(trials_)),
                                    {"Masked as ids or times: ", ListInSummary(trials_.masked)},
                                    {"Ignored: ", ListInSummary(trials_.ignored)},
                                    {"Refused, and accepted after a wait: ", RetriedText(trials_)}}) {
    if (!line.empty()) text += Concat(label, line, "\n");
  }
  if (ReplacedClients() > 0) text += Concat(ReplacedClientsText(ReplacedClients()), "\n");
  if (const std::vector<std::string> lines = UnreachedModelLines(); !lines.empty()) {
    text += Concat("\nlines of the model that no seed reached: ",
                   Shortened(EscapeForTerminal(absl::StrJoin(lines, ", ")), kModelLineColumns), "\n");
  }
  return text;
}

uint64_t SweepExercise::ReplacedClients() const {
  uint64_t count = 0;
  for (const auto& [name, seen] : outcomes_) count += seen.unknown;
  return options_.has_value() && options_->replaces_clients ? count : 0;
}

std::vector<std::string> SweepExercise::UntriedOutages() const {
  std::vector<std::string> names;
  for (const auto& [name, is_tried] : outages_) {
    if (!is_tried) names.push_back(name);
  }
  return names;
}

size_t SweepExercise::TriedPairs() const {
  const auto is_pair = [](const auto& entry) { return entry.first.contains(kPairSeparator); };
  return static_cast<size_t>(std::ranges::count_if(outages_, is_pair));
}

std::string SweepExercise::PlanText() const {
  constexpr size_t kMaxNames = 3;
  std::string text;
  if (most_in_flight_ > 1) text = Concat("At most ", most_in_flight_, " operations were in flight at once.\n");
  if (options_.has_value() && options_->asks_for_surges && !outages_.empty() && !outages_.contains(kSurgeEntry))
    text += "The plan has no surges, because the test sets --rate, --concurrency or --availability.\n";
  std::vector<std::string> untried = UntriedOutages();
  if (const size_t planned = outages_.size() - TriedPairs(); planned > 0) {
    const bool has_long = std::ranges::any_of(outages_, [](const auto& each) { return each.first.ends_with(" long"); });
    text += Concat("Tried ", planned - untried.size(), " of ", Counted(planned, "planned fault"),
                   TriedPairs() == 0 ? "" : Concat(", and ", Counted(TriedPairs(), "pair")), ".",
                   has_long && options_ ? Concat(" A long one lasts ", RoughTime(options_->planned_outage), ".") : "",
                   "\n");
  }
  if (untried.size() > kMaxNames) {
    untried.resize(kMaxNames);
    untried.emplace_back("...");
  }
  if (!untried.empty()) text += Concat("Not yet: ", EscapeForTerminal(absl::StrJoin(untried, ", ")), "\n");
  if (!untried.empty() && planned_seeds_ > seeds_) {
    const double times = static_cast<double>(planned_seeds_) / static_cast<double>(seeds_);
    text +=
        absl::StrFormat("All of them take %d seeds, about %.1f times as long as this sweep.\n", planned_seeds_, times);
  }
  if (seeds_ > 0 && options_.has_value() && !options_->left_out.empty()) {
    text +=
        Concat("Faults left out: ", options_->has_faults ? absl::StrJoin(options_->left_out, ", ") : "all random ones",
               ". To add them:\n  ", options_->command_with_all, "\n");
    if (!options_->has_real_servers && std::ranges::count(options_->left_out, "kill") > 0)
      text += "A node that keeps its state only in memory loses it with kill, power or restart.\n";
  }
  return text.empty() ? "" : "\n" + text;
}

std::vector<std::string> SweepExercise::UnreachedModelLines() const {
  std::vector<std::string> places;
  for (const auto& [place, ran] : model_lines_) {
    if (!ran) places.push_back(place);
  }
  // All places are in one file, so this puts line 9 before line 10.
  std::ranges::stable_sort(places, {}, [](const std::string& place) { return place.size(); });
  return places;
}

std::string SweepExercise::WarningOfOutages() const {
  Duration longest;
  bool expects_failover = false;
  bool has_failover = false;
  for (const auto& [name, service] : services_) {
    const ServiceSeen& seen = service.seen;
    longest = std::max(longest, seen.longest_outage);
    has_failover = has_failover || seen.reaction >= Reaction::kRecovery;
    expects_failover = expects_failover || (seen.replicas > 1 && (seen.has_leader || options_->has_real_servers));
  }
  // A system that has served throughout a node's death needed no failover, or made one that gyre cannot see.
  const auto has_served = [](const auto& each) { return each.second.dead.served * 2 > each.second.dead.attempts; };
  if (longest == Duration() || has_failover) return "";
  if (longest > kLongestOrdinaryHold && !failovers_.empty() && std::ranges::all_of(failovers_, has_served)) return "";
  const char* const advice =
      options_->allows_long_outages ? "Run more seeds." : "Allow longer outages with --longest-outage 600.";
  if (expects_failover) {
    return Concat("No fault caused a failover that gyre could see; the longest outage was ", RoughTime(longest), ". ",
                  advice);
  }
  if (!options_->has_real_servers || longest > kLongestOrdinaryHold) return "";
  return Concat("The longest outage was ", RoughTime(longest), ", which is shorter than many timeouts. ", advice);
}

// gyre cannot tell which operations change state, so the warning names the kind that was served least.
std::string SweepExercise::WarningOfFailures() const {
  constexpr uint64_t kMinOperations = 50;
  // JSON-lines followers often reject requests by design.
  if (options_->has_several_servers && !options_->has_real_servers) return "";
  uint64_t percent = 50;
  std::string worst;
  for (const auto& [name, seen] : outcomes_) {
    const uint64_t count = seen.ok + seen.failed + seen.unknown;
    if (count < kMinOperations || seen.unserved * 100 / count <= percent) continue;
    percent = seen.unserved * 100 / count;
    worst = name;
  }
  if (worst.empty()) return "";
  const char* advice = "Raise --time-limit, so that the server has time to recover.";
  // With an interval, each fault is active for half of the time, however long the run is.
  if (options_->has_interval) advice = "Remove --nemesis-interval, so that the server has time to recover.";
  if (options_->has_several_servers) {
    advice = "Send requests to a node that can serve them, or use --fault-targets minority.";
  }
  return Concat(percent, "% of the ", NameCell(worst), " operations failed or timed out, so the checks saw little. ",
                advice);
}

std::string SweepExercise::Warning() const {
  if (!options_.has_value() || !options_->has_faults || options_->has_trials || seeds_ < kMinSeedsToWarn) return "";
  if (std::string warning = WarningOfFailures(); !warning.empty()) return warning;
  if (waiting_seeds_ * 4 > seeds_) {
    return Concat("In ", Seeds(waiting_seeds_), ", faults stopped for over ", RoughTime(kLongWait),
                  " because the system did not work again. Fix that, or use --nemesis-schedule timetable.");
  }
  return WarningOfOutages();
}

std::string SweepExercise::WarningOfKind(const std::string& kind) const {
  if (!warnings_.contains(kind)) return "";
  const WarnedSeeds& seeds = warnings_.at(kind);
  return Concat("In seed ", seeds.first, seeds.count > 1 ? Concat(" and ", seeds.count - 1, " more") : "", ", ",
                EscapeForTerminal(seeds.line), ".");
}

std::vector<std::string> SweepExercise::Warnings() const {
  constexpr uint64_t kMinAttempts = 10;
  std::vector<std::string> warnings = WarningsOfTrials(trials_);
  for (const auto& [kind, seeds] : warnings_) warnings.push_back(WarningOfKind(kind));
  for (const auto& [node, seen] : failovers_) {
    if (seen.dead.attempts < kMinAttempts || seen.silent.attempts < kMinAttempts) continue;
    const uint64_t dead = seen.dead.served * 100 / seen.dead.attempts;
    const uint64_t silent = seen.silent.served * 100 / seen.silent.attempts;
    if (dead < 50 || silent * 4 > dead) continue;
    warnings.push_back(Concat("The system served ", dead, "% of the operations while ", NameCell(node),
                              " was dead, but ", silent,
                              "% while it was paused, cut off or without power. Does it fail over only when a "
                              "connection is refused?"));
  }
  if (std::string weak = Warning(); !weak.empty()) warnings.push_back(std::move(weak));
  return warnings;
}

std::vector<std::string> SweepExercise::UntestedOperations() const {
  std::vector<std::string> names;
  for (const auto& [name, seen] : outcomes_) {
    if (seen.ok == 0 && seen.is_excused) names.push_back(name);
  }
  return names;
}

Json SweepExercise::ToJson() const {
  Json::Array services;
  for (const auto& [name, service] : services_) {
    Json json = gyre::ToJson(service.seen);
    Json::Object seeds;
    for (const auto& [reaction, count] : service.seeds) seeds.emplace_back(ToString(reaction), count);
    if (service.seen.reaction != Reaction::kNone) json.Set("example_seed", service.example);
    json.Set("seeds_by_reaction", std::move(seeds));
    services.push_back(std::move(json));
  }
  Json::Array operations;
  for (const auto& [name, seen] : outcomes_) {
    operations.push_back(
        Json::ObjectOf({{"name", name}, {"ok", seen.ok}, {"failed", seen.failed}, {"unknown", seen.unknown}}));
  }
  const std::vector<std::string> warnings = Warnings();
  const std::vector<std::string> lines = UnreachedModelLines();
  const std::vector<std::string> untried = UntriedOutages();
  const std::vector<std::string> left_out = options_.has_value() ? options_->left_out : std::vector<std::string>();
  Json json = Json::ObjectOf({{"seeds", seeds_},
                              {"services", std::move(services)},
                              {"operations", std::move(operations)},
                              {"unreached_model_lines", Json::Array(lines.begin(), lines.end())},
                              {"untried_outages", Json::Array(untried.begin(), untried.end())},
                              {"planned_outages", outages_.size() - TriedPairs()},
                              {"planned_seeds", planned_seeds_},
                              {"most_in_flight", most_in_flight_},
                              {"tried_pairs", TriedPairs()},
                              {"faults_left_out", Json::Array(left_out.begin(), left_out.end())},
                              {"errors_without_faults", errors_.count == 0 ? Json() : gyre::ToJson(errors_)},
                              {"masked", Json::Array(trials_.masked.begin(), trials_.masked.end())},
                              {"replaced_clients", ReplacedClients()},
                              {"warning", warnings.empty() ? Json() : Json(absl::StrJoin(warnings, " "))}});
  trials_.AddTo(&json);
  return json;
}

}  // namespace gyre
