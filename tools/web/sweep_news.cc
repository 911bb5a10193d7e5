#include "tools/web/sweep_news.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/json.h"

namespace gyre {
namespace {

constexpr size_t kRows = 6;         // sweeps of a program that are drawn
constexpr size_t kSeedColumns = 400;
constexpr size_t kShownBugs = 30;   // a column says which of them it has by the bits of a number

bool Fails(const SweptSeed& seed) { return seed.state == SeedState::kInvalid || seed.state == SeedState::kBroken; }

uint64_t FailuresOf(const SweepFacts& sweep) {
  return static_cast<uint64_t>(std::count_if(sweep.seeds.begin(), sweep.seeds.end(), Fails));
}

// How the seeds ended that two sweeps both tried.
struct SweepComparison {
  uint64_t common = 0;
  uint64_t now = 0;     // of them fail in the newer
  uint64_t before = 0;  // and in the older
};

SweepComparison Compare(const SweepFacts& now, const SweepFacts& before) {
  SweepComparison result;
  auto old = before.seeds.begin();
  for (const SweptSeed& seed : now.seeds) {
    while (old != before.seeds.end() && old->seed < seed.seed) ++old;
    if (old == before.seeds.end()) break;
    if (old->seed != seed.seed) continue;
    ++result.common;
    result.now += Fails(seed);
    result.before += Fails(*old);
  }
  return result;
}

struct SweepNews {
  int rank;  // the worst is 0
  const char* text;
  bool wrong;
  bool same = false;  // as in the sweep before
};

SweepNews NewsOf(uint64_t failures, const SweepComparison& compared) {
  const auto& [common, now, before] = compared;
  if (common == 0) return failures > 0 ? SweepNews{3, "fails", true} : SweepNews{6, "passes", false};
  if (now > 0 && before == 0) return {0, "broke", true};
  if (now > before) return {1, "got worse", true};
  if (failures == 0) return before > 0 ? SweepNews{5, "is fixed", false} : SweepNews{6, "still passes", false, true};
  if (now == 0 && before == 0) return {3, "fails", true};  // on seeds that had not been tried
  return now < before ? SweepNews{4, "got better", false} : SweepNews{2, "still fails", true, true};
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

std::string BugsJson(const std::vector<SweptBug>& bugs, const SweepFacts* before) {
  std::string out;
  for (const SweptBug& bug : bugs) {
    Json json = Json::ObjectOf({{"kind", bug.kind}, {"count", bug.count}, {"seed", bug.seed}, {"text", bug.text}});
    if (!bug.run.empty()) json.Set("run", bug.run);
    const auto same = [&](const SweptBug& other) { return other.kind == bug.kind; };
    json.Set("new", before != nullptr && std::none_of(before->bugs.begin(), before->bugs.end(), same));
    out += Concat(out.empty() ? "" : ",", json.Dump());
  }
  return Concat("[", out, "]");
}

// The news of one program, from its sweeps; and how bad they are.
std::pair<int, std::string> ProgramNews(const std::vector<const SweepFacts*>& sweeps) {
  const SweepFacts& now = *sweeps[0];
  const SweepFacts* before = nullptr;
  SweepComparison compared;
  for (size_t i = 1; i < sweeps.size() && before == nullptr; ++i) {
    if (sweeps[i]->settings != now.settings) continue;
    compared = Compare(now, *sweeps[i]);
    if (compared.common > 0) before = sweeps[i];
  }
  const uint64_t failing = FailuresOf(now);
  const SweepNews news = NewsOf(failing, compared);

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
                   ",\"failing\":", FailuresOf(*sweep), ",\"columns\":",
                   ColumnsJson(*sweep, all, stride, numbers), "}");
  }
  Json json = Json::ObjectOf({{"program", now.program},
                              {"workload", now.workload},
                              {"change", news.text},
                              {"wrong", news.wrong},
                              {"same", news.same},
                              {"tried", uint64_t{now.seeds.size()}},
                              {"failing", failing},
                              {"compared", compared.common},
                              {"failed", compared.before},
                              {"before", before == nullptr ? Json() : Json(before->name)},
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
