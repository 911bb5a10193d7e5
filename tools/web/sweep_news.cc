#include "tools/web/sweep_news.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/json.h"

namespace gyre {
namespace {

constexpr size_t kRows = 6;         // sweeps of a program that are drawn
constexpr size_t kSeedColumns = 400;
constexpr size_t kShownBugs = 30;   // a column says which of them it has by the bits of a number

bool Fails(const SweptSeed& seed) { return seed.state == SeedState::kInvalid || seed.state == SeedState::kBroken; }

bool IsValid(const SweptSeed& seed) { return seed.state == SeedState::kValid; }
bool IsUnknown(const SweptSeed& seed) { return seed.state == SeedState::kUnknown; }

uint64_t FailuresOf(const SweepFacts& sweep) {
  return static_cast<uint64_t>(std::ranges::count_if(sweep.seeds, Fails));
}

uint64_t UnknownsOf(const SweepFacts& sweep) {
  return static_cast<uint64_t>(std::ranges::count_if(sweep.seeds, IsUnknown));
}

Validity VerdictOfSweep(const SweepFacts& sweep) {
  using enum Obligation::State;
  Obligations all = sweep.obligations;
  all.push_back({"seeds", FailuresOf(sweep) > 0 ? kViolated : UnknownsOf(sweep) > 0 ? kUnchecked : kMet});
  return VerdictOf(all);
}

// How the seeds ended that two sweeps both tried.
struct SweepComparison {
  uint64_t common = 0;
  uint64_t now = 0;     // of them fail in the newer
  uint64_t before = 0;  // and in the older
  uint64_t broke = 0;   // were valid, and fail
  uint64_t fixed = 0;   // failed, and are valid
};

SweepComparison Compare(const SweepFacts& now, const SweepFacts& before) {
  SweepComparison result;
  auto seed = now.seeds.begin();
  for (const SweptSeed& old : before.seeds) {
    seed = std::ranges::lower_bound(seed, now.seeds.end(), old.seed, {}, &SweptSeed::seed);
    if (seed == now.seeds.end()) break;
    if (old.seed != seed->seed) continue;
    ++result.common;
    result.now += Fails(*seed);
    result.before += Fails(old);
    result.broke += IsValid(old) && Fails(*seed);
    result.fixed += Fails(old) && IsValid(*seed);
  }
  return result;
}

// Adds the seeds of `older` that `all` lacks, with their bugs.
void AddMissingSeeds(const SweepFacts& older, SweepFacts* all) {
  std::vector<SweptSeed> missing;
  std::ranges::set_difference(older.seeds, all->seeds, std::back_inserter(missing), {}, &SweptSeed::seed,
                              &SweptSeed::seed);
  for (SweptSeed& seed : missing) {
    if (IsValid(seed)) continue;
    SweptBug bug = older.bugs[seed.bug];
    seed.bug = static_cast<uint32_t>(std::ranges::find(all->bugs, bug.kind, &SweptBug::kind) - all->bugs.begin());
    bug.count = 0;
    bug.sweep = older.name;
    if (seed.bug == all->bugs.size()) all->bugs.push_back(std::move(bug));
    ++all->bugs[seed.bug].count;
  }
  const auto added = all->seeds.insert(all->seeds.end(), missing.begin(), missing.end());
  std::ranges::inplace_merge(all->seeds, added, {}, &SweptSeed::seed);
}

// Sweep `first`, with the other seeds of the older sweeps of its version. A version does not cover the files that the
// program imports. But runs are deterministic, so a seed with another result also shows that the program has changed.
SweepFacts ResultsOfVersion(const std::vector<const SweepFacts*>& sweeps, size_t first) {
  SweepFacts all = *sweeps[first];
  for (size_t i = first + 1; i < sweeps.size(); ++i) {
    if (sweeps[i]->settings != all.settings || sweeps[i]->version != all.version) continue;
    const SweepComparison compared = Compare(all, *sweeps[i]);
    if (compared.broke + compared.fixed > 0) break;
    AddMissingSeeds(*sweeps[i], &all);
  }
  return all;
}

struct SweepNews {
  int rank;  // the worst is 0
  const char* text;
  bool wrong;
  bool same = false;  // as in the sweep before
};

// `earlier` is the verdict of the sweep before, if there is one.
SweepNews NewsOf(Validity verdict, std::optional<Validity> earlier, const SweepComparison& compared) {
  const auto& [common, now, before, broke, fixed] = compared;
  if (verdict == Validity::kUnknown) return {4, "is unknown", true, earlier == verdict};
  if (verdict == Validity::kValid) {
    if (fixed > 0) return {6, "is fixed", false};
    return earlier == verdict ? SweepNews{7, "still passes", false, true} : SweepNews{7, "passes", false};
  }
  if (broke > 0 && before == 0) return {0, "broke", true};
  if (before == 0) return {3, "fails", true};  // on seeds that had not been tried, or were unknown
  if (now > before) return {1, "got worse", true};
  return now < before && fixed > broke ? SweepNews{5, "got better", false} : SweepNews{2, "still fails", true, true};
}

// 1, 2, 5, 10, ... seeds to a column.
uint64_t StrideFor(size_t seeds) {
  for (uint64_t ten = 1;; ten *= 10) {
    for (const uint64_t stride : {ten, 2 * ten, 5 * ten}) {
      if (seeds <= stride * kSeedColumns) return stride;
    }
  }
}

// All seeds that any of `sweeps` tried, ascending: a seed's place among them is its column, whatever gaps there are.
std::vector<uint64_t> SeedsOfAll(const std::vector<const SweepFacts*>& sweeps) {
  std::vector<uint64_t> all;
  for (const SweepFacts* sweep : sweeps) {
    std::vector<uint64_t> both;
    std::vector<uint64_t> own;
    for (const SweptSeed& seed : sweep->seeds) own.push_back(seed.seed);
    std::set_union(all.begin(), all.end(), own.begin(), own.end(), std::back_inserter(both));
    all = std::move(both);
  }
  return all;
}

using BugNumbers = std::map<std::string, size_t>;  // by kind

// [tried, failing, unknown, bugs, first seed] of each column, flat.
std::string ColumnsJson(const SweepFacts& sweep, const std::vector<uint64_t>& all, uint64_t stride,
                        const BugNumbers& numbers) {
  struct Column {
    uint64_t tried = 0, failing = 0, unknown = 0, bugs = 0, first = 0;
  };
  std::vector<Column> columns((all.size() + stride - 1) / stride);
  size_t place = 0;
  for (const SweptSeed& seed : sweep.seeds) {
    while (all[place] != seed.seed) ++place;
    Column& column = columns[place / stride];
    // The first that fails is the one to look at.
    if (column.tried++ == 0 || (Fails(seed) && column.failing == 0)) column.first = seed.seed;
    column.failing += Fails(seed);
    column.unknown += seed.state == SeedState::kUnknown;
    if (seed.state == SeedState::kValid) continue;
    const auto number = numbers.find(sweep.bugs[seed.bug].kind);
    if (number != numbers.end()) column.bugs |= uint64_t{1} << number->second;
  }
  std::string out;
  for (const Column& column : columns) {
    out += Concat(out.empty() ? "" : ",", column.tried, ",", column.failing, ",", column.unknown, ",", column.bugs, ",",
                  column.first);
  }
  return Concat("[", out, "]");
}

std::string BugsJson(const std::vector<SweptBug>& bugs, const std::optional<SweepFacts>& before) {
  std::string out;
  for (const SweptBug& bug : bugs) {
    Json json = Json::ObjectOf({{"kind", bug.kind}, {"count", bug.count}, {"seed", bug.seed}, {"text", bug.text}});
    if (!bug.run.empty()) json.Set("run", bug.run);
    if (!bug.sweep.empty()) json.Set("sweep", bug.sweep);
    const auto same = [&](const SweptBug& other) { return other.kind == bug.kind; };
    json.Set("new", before.has_value() && std::none_of(before->bugs.begin(), before->bugs.end(), same));
    out += Concat(out.empty() ? "" : ",", json.Dump());
  }
  return Concat("[", out, "]");
}

// The news of one program, from its sweeps; and how bad they are.
std::pair<int, std::string> ProgramNews(const std::vector<const SweepFacts*>& sweeps) {
  const SweepFacts now = ResultsOfVersion(sweeps, 0);
  std::optional<SweepFacts> before;
  for (size_t i = 1; i < sweeps.size() && !before.has_value(); ++i) {
    if (sweeps[i]->settings == now.settings && Compare(now, *sweeps[i]).common > 0)
      before = ResultsOfVersion(sweeps, i);
  }
  const SweepComparison compared = before ? Compare(now, *before) : SweepComparison();
  const Validity verdict = VerdictOfSweep(now);
  const SweepNews news = NewsOf(verdict, before ? std::optional(VerdictOfSweep(*before)) : std::nullopt, compared);
  Obligations unmet = now.obligations;
  std::erase_if(unmet, [](const Obligation& each) { return each.state == Obligation::State::kMet; });

  std::vector<SweptBug> bugs = now.bugs;
  std::stable_sort(bugs.begin(), bugs.end(), [](const SweptBug& a, const SweptBug& b) { return a.count > b.count; });
  const size_t kinds = bugs.size();
  if (kinds > kShownBugs) bugs.resize(kShownBugs);
  BugNumbers numbers;
  for (const SweptBug& bug : bugs) numbers.emplace(bug.kind, numbers.size());

  const std::vector<const SweepFacts*> drawn(sweeps.begin(), sweeps.begin() + std::min(sweeps.size(), kRows));
  const std::vector<uint64_t> all = SeedsOfAll(drawn);
  const uint64_t stride = StrideFor(all.size());
  std::string rows;
  for (const SweepFacts* sweep : drawn) {
    rows += Concat(rows.empty() ? "" : ",", "{\"name\":", Json(sweep->name).Dump(), ",\"command\":",
                   Json(sweep->command).Dump(), ",\"comparable\":", sweep->settings == now.settings ? "true" : "false",
                   ",\"varied\":", sweep->varied ? "true" : "false", ",\"tried\":", sweep->seeds.size(),
                   ",\"failing\":", FailuresOf(*sweep), ",\"unknown\":", UnknownsOf(*sweep), ",\"columns\":",
                   ColumnsJson(*sweep, all, stride, numbers), "}");
  }
  Json json = Json::ObjectOf({{"program", now.program},
                              {"workload", now.workload},
                              {"change", news.text},
                              {"wrong", news.wrong},
                              {"verdict", verdict == Validity::kValid     ? "valid"
                                          : verdict == Validity::kInvalid ? "invalid"
                                                                          : "unknown"},
                              {"same", news.same},
                              {"tried", uint64_t{now.seeds.size()}},
                              {"failing", FailuresOf(now)},
                              {"unknown", UnknownsOf(now)},
                              {"obligations", ToJson(unmet)},
                              {"compared", compared.common},
                              {"failed", compared.before},
                              {"before", before ? Json(before->name) : Json()},
                              {"stride", stride},
                              {"kinds", uint64_t{kinds}},
                              {"older", uint64_t{sweeps.size() - drawn.size()}}});
  std::string text = json.Dump();
  text.pop_back();
  return {news.rank, Concat(text, ",\"bugs\":", BugsJson(bugs, before), ",\"sweeps\":[", rows, "]}")};
}

}  // namespace

std::string SweepNewsJson(const std::vector<const SweepFacts*>& sweeps) {
  std::map<std::pair<std::string, std::string>, size_t> places;
  std::vector<std::vector<const SweepFacts*>> programs;  // that with the newest sweep first
  for (const SweepFacts* sweep : sweeps) {
    if (sweep->seeds.empty()) continue;  // it has only begun
    const auto [place, added] = places.try_emplace({sweep->workload, sweep->program}, programs.size());
    if (added) programs.emplace_back();
    programs[place->second].push_back(sweep);
  }
  std::vector<std::pair<int, std::string>> news;
  for (const std::vector<const SweepFacts*>& program : programs) news.push_back(ProgramNews(program));
  std::stable_sort(news.begin(), news.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  std::string out;
  for (const auto& [rank, text] : news) out += Concat(out.empty() ? "" : ",", text);
  return Concat("[", out, "]");
}

}  // namespace gyre
