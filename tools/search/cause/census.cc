#include "tools/search/cause/census.h"

#include <algorithm>
#include <utility>

#include "sim/base/digest.h"
#include "tools/trace/recorder.h"

namespace gyre {
namespace {

// Increment this when a pattern is added or changes what it counts.
constexpr int kCensusFormat = 1;
constexpr size_t kNumbersOfTrait = 4;  // its id and its tally

bool ReadCensus(const Json& json, Census* census) {
  const auto is_text = [&](const char* name) { return json.Find(name) != nullptr && json.Find(name)->is_string(); };
  const Json* seed = json.Find("seed");
  const Json* passes = json.Find("passes");
  const Json* numbers = json.Find("tallies");
  const std::optional<Failure> failure = FailureFromJson(json);
  if (!is_text("options") || !failure.has_value()) return false;
  if (seed == nullptr || !seed->is_int() || passes == nullptr || !passes->is_bool()) return false;
  if (numbers == nullptr || !numbers->is_array() || numbers->AsArray().size() % kNumbersOfTrait != 0) return false;
  const Json::Array& list = numbers->AsArray();
  if (!std::all_of(list.begin(), list.end(), [](const Json& each) { return each.is_int(); })) return false;
  const auto number = [&](size_t i) { return static_cast<uint64_t>(list[i].AsInt()); };
  *census = {static_cast<uint64_t>(seed->AsInt()), json.Find("options")->AsString(), passes->AsBool(), *failure, {}};
  for (size_t i = 0; i < list.size(); i += kNumbersOfTrait) {
    census->tallies[number(i)] = {number(i + 1), number(i + 2), number(i + 3)};
  }
  return true;
}

}  // namespace

std::string OptionsOf(RunConfig config) {
  config.seed = 0;
  config.found_by = {};
  config.faults.clear();  // drawn from the seed
  return DigestOf(ConfigToJson(config).Dump()).Hex();
}

Census CensusOf(const RunConfig& config, const RunSummary& summary, Trace recorded) {
  Census census{config.seed, OptionsOf(config), summary.valid == Validity::kValid, summary.failure, {}};
  const Trace trace = Linked(std::move(recorded));
  const Symptom none;
  const RunFacts facts(trace, none);
  for (const auto& [id, trait] : facts.traits()) census.tallies[id] = trait.tally;
  return census;
}

Json ToJson(const std::vector<Census>& censuses) {
  Json::Array runs;
  for (const Census& census : censuses) {
    Json::Array numbers;
    for (const auto& [id, tally] : census.tallies) {
      numbers.insert(numbers.end(), {static_cast<int64_t>(id), tally.tests, tally.level, tally.hits});
    }
    runs.push_back(Json::ObjectOf({{"seed", static_cast<int64_t>(census.seed)},
                                   {"options", census.options},
                                   {"passes", census.passes},
                                   {"tallies", std::move(numbers)}}));
    AddToJson(census.failure, &runs.back());
  }
  return Json::ObjectOf({{"format", kCensusFormat}, {"runs", std::move(runs)}});
}

std::vector<Census> CensusesFromJson(const Json& json) {
  const Json* format = json.Find("format");
  const Json* runs = json.Find("runs");
  if (format == nullptr || *format != kCensusFormat || runs == nullptr || !runs->is_array()) return {};
  std::vector<Census> censuses;
  for (const Json& run : runs->AsArray()) {
    if (!ReadCensus(run, &censuses.emplace_back())) return {};
  }
  return censuses;
}

}  // namespace gyre
