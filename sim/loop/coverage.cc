#include "sim/loop/coverage.h"

#include <algorithm>
#include <cmath>

#include "absl/types/span.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

// nullptr: there are none.
bool ReadCommands(const Json* rows, std::vector<CommandSeen>* commands) {
  if (rows == nullptr) return true;
  if (!rows->is_array()) return false;
  for (const Json& row : rows->AsArray()) {
    if (!row.is_array() || row.AsArray().size() != 3) return false;
    const Json::Array& parts = row.AsArray();
    if (!parts[0].is_string() || !parts[1].is_bool() || !parts[2].is_bool()) return false;
    commands->push_back({parts[0].AsString(), parts[1].AsBool(), parts[2].AsBool()});
  }
  return true;
}

constexpr std::string_view kReactions[] = {"none", "traffic", "log-line", "recovery", "failover"};

double InSeconds(Duration time) { return static_cast<double>(time.ns() / 1'000'000) / 1000; }

uint64_t CountIn(const Json& json, std::string_view name) {
  return static_cast<uint64_t>(std::max<int64_t>(json.IntField(name), 0));
}
Duration TimeIn(const Json& json, std::string_view name) {
  const Json& seconds = json.Field(name);
  if (!seconds.is_number() || seconds.kind() == Json::Kind::kBigInteger) return {};
  return Milliseconds(std::llround(std::clamp(seconds.AsDouble(), 0.0, 1e9) * 1000));
}

ServiceSeen ServiceFromJson(const Json& json) {
  ServiceSeen service;
  service.name = json.StringField("name");
  service.replicas = CountIn(json, "replicas");
  for (const Json& fault : json.ArrayField("faults")) {
    if (fault.is_string()) service.faults.insert(fault.AsString());
  }
  service.longest_outage = TimeIn(json, "longest_outage_s");
  service.has_leader = json.Field("has_leader") == Json(true);
  const auto* const reaction = std::ranges::find(kReactions, json.StringField("reaction"));
  if (reaction != std::end(kReactions)) service.reaction = static_cast<Reaction>(reaction - kReactions);
  service.reacted_after = TimeIn(json, "reacted_after_s");
  service.evidence = json.StringField("evidence");
  return service;
}

void WriteExercise(const Coverage& coverage, Json* json) {
  Json::Array outcomes;
  for (const OutcomesSeen& seen : coverage.outcomes) {
    outcomes.push_back(
        Json::ObjectOf({{"name", seen.name}, {"ok", seen.ok}, {"failed", seen.failed}, {"unknown", seen.unknown}}));
    if (seen.is_excused) outcomes.back().Set("excused", true);
    if (seen.unserved > 0) outcomes.back().Set("unserved", seen.unserved);
  }
  if (!outcomes.empty()) json->Set("outcomes", std::move(outcomes));
  Json::Array services;
  for (const ServiceSeen& service : coverage.services) services.push_back(ToJson(service));
  if (!services.empty()) json->Set("services", std::move(services));
  const std::map<std::string, bool>& lines = coverage.model_lines;
  if (!lines.empty()) json->Set("model_lines", Json::Object(lines.begin(), lines.end()));
  if (!coverage.outages.empty()) json->Set("outages", Json::Object(coverage.outages.begin(), coverage.outages.end()));
  if (!coverage.figures.empty()) json->Set("figures", Json::Object(coverage.figures.begin(), coverage.figures.end()));
  if (coverage.planned_seeds > 0) json->Set("planned_seeds", coverage.planned_seeds);
  if (coverage.most_in_flight > 0) json->Set("most_in_flight", coverage.most_in_flight);
  if (coverage.errors.count > 0) json->Set("errors_without_faults", ToJson(coverage.errors));
  if (!coverage.error_counts.empty()) json->Set("errors", ToJson(coverage.error_counts));
  coverage.trials.AddTo(json);
  if (coverage.longest_wait > Duration()) json->Set("longest_wait_s", InSeconds(coverage.longest_wait));
  Json::Array failovers;
  for (const auto& [node, seen] : coverage.failovers) {
    failovers.push_back(Json::ObjectOf({{"node", node},
                                        {"while_dead", seen.dead.attempts},
                                        {"served_while_dead", seen.dead.served},
                                        {"while_silent", seen.silent.attempts},
                                        {"served_while_silent", seen.silent.served}}));
  }
  if (!failovers.empty()) json->Set("failovers", std::move(failovers));
  if (!coverage.warnings.empty())
    json->Set("warnings", Json::Object(coverage.warnings.begin(), coverage.warnings.end()));
}

void ReadExercise(const Json& json, Coverage* coverage) {
  for (const Json& row : json.ArrayField("outcomes")) {
    coverage->outcomes.push_back({row.StringField("name"), CountIn(row, "ok"), CountIn(row, "failed"),
                                  CountIn(row, "unknown"), row.Field("excused") == Json(true),
                                  CountIn(row, "unserved")});
  }
  for (const Json& row : json.ArrayField("services")) coverage->services.push_back(ServiceFromJson(row));
  coverage->model_lines = ModelLinesFromJson(json.Field("model_lines"));
  coverage->outages = ModelLinesFromJson(json.Field("outages"));
  coverage->errors = ErrorsIn(json);
  for (const Json& row : json.ArrayField("errors"))
    coverage->error_counts[{row.StringField("node"), row.StringField("error")}] = CountIn(row, "count");
  coverage->trials = TrialsIn(json);
  coverage->planned_seeds = CountIn(json, "planned_seeds");
  coverage->most_in_flight = CountIn(json, "most_in_flight");
  coverage->longest_wait = TimeIn(json, "longest_wait_s");
  for (const Json& row : json.ArrayField("failovers")) {
    coverage->failovers[row.StringField("node")] = {{CountIn(row, "while_dead"), CountIn(row, "served_while_dead")},
                                                {CountIn(row, "while_silent"), CountIn(row, "served_while_silent")}};
  }
  if (const Json& figures = json.Field("figures"); figures.is_object()) {
    for (const auto& [name, value] : figures.AsObject()) {
      if (value.is_number() && value.kind() != Json::Kind::kBigInteger) coverage->figures[name] = value.AsDouble();
    }
  }
  const Json& warnings = json.Field("warnings");
  if (!warnings.is_object()) return;
  for (const auto& [name, text] : warnings.AsObject()) coverage->warnings[name] = warnings.StringField(name);
}

constexpr std::pair<const char*, std::set<std::string> TrialsSeen::*> kListsOfTrials[] = {
    {"masked", &TrialsSeen::masked}, {"ignored", &TrialsSeen::ignored},
    {"unstable", &TrialsSeen::unstable}, {"retried", &TrialsSeen::retried}};

}  // namespace

void TrialsSeen::Merge(const TrialsSeen& other) {
  for (const auto& [f, count] : other.overlaps) overlaps[f] += count;
  for (const auto& [name, list] : kListsOfTrials) (this->*list).insert((other.*list).begin(), (other.*list).end());
}

void TrialsSeen::AddTo(Json* object) const {
  if (!overlaps.empty()) object->Set("overlaps", Json::Object(overlaps.begin(), overlaps.end()));
  for (const auto& [name, list] : kListsOfTrials) {
    if (!(this->*list).empty()) object->Set(name, Json::Array((this->*list).begin(), (this->*list).end()));
  }
}

TrialsSeen TrialsIn(const Json& object) {
  TrialsSeen seen;
  if (const Json& overlaps = object.Field("overlaps"); overlaps.is_object()) {
    for (const auto& each : overlaps.AsObject()) seen.overlaps[each.first] = CountIn(overlaps, each.first);
  }
  for (const auto& [name, list] : kListsOfTrials) {
    for (const Json& item : object.ArrayField(name)) (seen.*list).insert(item.is_string() ? item.AsString() : "");
  }
  return seen;
}

std::map<std::string, bool> ModelLinesFromJson(const Json& json) {
  std::map<std::string, bool> lines;
  if (!json.is_object()) return lines;
  for (const auto& [place, ran] : json.AsObject()) lines[place] = ran == Json(true);
  return lines;
}

Json ToJson(const ErrorsSeen& errors) {
  return Json::ObjectOf({{"count", errors.count}, {"first", errors.first}, {"logged", errors.logged}});
}

Json ToJson(const ErrorCounts& counts) {
  Json::Array rows;
  for (const auto& [kind, count] : counts)
    rows.push_back(Json::ObjectOf({{"node", kind.first}, {"error", kind.second}, {"count", count}}));
  return rows;
}

ErrorsSeen ErrorsIn(const Json& object) {
  const Json& json = object.Field("errors_without_faults");
  return {CountIn(json, "count"), json.StringField("first"), json.StringField("logged")};
}

std::string_view ToString(Reaction reaction) { return kReactions[static_cast<size_t>(reaction)]; }

void ServiceSeen::Merge(const ServiceSeen& other) {
  replicas = std::max(replicas, other.replicas);
  faults.insert(other.faults.begin(), other.faults.end());
  longest_outage = std::max(longest_outage, other.longest_outage);
  has_leader = has_leader || other.has_leader;
  if (other.reaction <= reaction) return;
  reaction = other.reaction;
  reacted_after = other.reacted_after;
  evidence = other.evidence;
}

Json ToJson(const ServiceSeen& service) {
  Json json = Json::ObjectOf({{"name", service.name},
                              {"replicas", service.replicas},
                              {"faults", Json::Array(service.faults.begin(), service.faults.end())},
                              {"longest_outage_s", InSeconds(service.longest_outage)},
                              {"has_leader", service.has_leader},
                              {"reaction", ToString(service.reaction)}});
  if (service.reaction == Reaction::kNone) return json;
  json.Set("reacted_after_s", InSeconds(service.reacted_after));
  json.Set("evidence", service.evidence);
  return json;
}

bool MustBeMet(const AssertionSeen& assertion) {
  return assertion.kind == "always" || assertion.kind == "sometimes" || assertion.kind == "reachable" ||
         assertion.kind == kRequiredLabel;
}

std::string NameOf(const AssertionSeen& assertion) {
  const std::string place = assertion.place.empty() ? "" : Concat(" (", assertion.place, ")");
  return Concat(assertion.kind, " \"", assertion.message, "\"", place);
}

Json ToJson(const Coverage& coverage) {
  std::vector<std::string> types;
  for (const auto& [first, second] : coverage.pairs) types.insert(types.end(), {first, second});
  std::sort(types.begin(), types.end());
  types.erase(std::unique(types.begin(), types.end()), types.end());
  std::vector<Json::Array> next(types.size());
  const auto place = [&](const std::string& type) {
    return static_cast<size_t>(std::lower_bound(types.begin(), types.end(), type) - types.begin());
  };
  for (const auto& [first, second] : coverage.pairs) next[place(first)].emplace_back(uint64_t{place(second)});
  Json::Array names, rows, faults;
  for (const std::string& type : types) names.emplace_back(type);
  for (Json::Array& row : next) rows.emplace_back(std::move(row));
  for (const std::string& fault : coverage.faults) faults.emplace_back(fault);
  Json json = Json::ObjectOf({{"types", std::move(names)}, {"next", std::move(rows)}, {"faults", std::move(faults)}});
  Json::Array assertions;
  for (const AssertionSeen& seen : coverage.assertions) {
    assertions.emplace_back(Json::Array{seen.kind, seen.message, seen.place, seen.met});
    if (seen.count > 0) assertions.back().AsArray().emplace_back(seen.count);
  }
  if (!assertions.empty()) json.Set("assertions", std::move(assertions));
  for (const auto& [name, list] : {std::pair("commands", &coverage.commands), {"operations", &coverage.operations}}) {
    Json::Array rows;
    for (const CommandSeen& seen : *list) rows.emplace_back(Json::Array{seen.name, seen.ran, seen.succeeded});
    if (!rows.empty()) json.Set(name, std::move(rows));
  }
  WriteExercise(coverage, &json);
  return json;
}

absl::StatusOr<Coverage> CoverageFromJson(const Json& json) {
  const absl::Status wrong = absl::InvalidArgumentError("its \"coverage\" field is not valid");
  const auto is_array = [](const Json* member) { return member != nullptr && member->is_array(); };
  const auto is_text = [](const Json& element) { return element.is_string(); };
  const Json* types = json.Find("types");
  const Json* next = json.Find("next");
  const Json* faults = json.Find("faults");
  if (!is_array(types) || !is_array(next) || !is_array(faults)) return wrong;
  const Json::Array& names = types->AsArray();
  if (!std::all_of(names.begin(), names.end(), is_text) || next->AsArray().size() != names.size()) return wrong;
  Coverage coverage;
  for (size_t i = 0; i < names.size(); ++i) {
    if (!next->AsArray()[i].is_array()) return wrong;
    for (const Json& place : next->AsArray()[i].AsArray()) {
      if (!place.is_int() || place.AsInt() < 0 || static_cast<size_t>(place.AsInt()) >= names.size()) return wrong;
      coverage.pairs.emplace_back(names[i].AsString(), names[static_cast<size_t>(place.AsInt())].AsString());
    }
  }
  for (const Json& fault : faults->AsArray()) {
    if (!fault.is_string()) return wrong;
    coverage.faults.push_back(fault.AsString());
  }
  if (!ReadCommands(json.Find("commands"), &coverage.commands)) return wrong;
  if (!ReadCommands(json.Find("operations"), &coverage.operations)) return wrong;
  ReadExercise(json, &coverage);
  const Json* assertions = json.Find("assertions");
  if (assertions == nullptr) return coverage;
  if (!assertions->is_array()) return wrong;
  for (const Json& row : assertions->AsArray()) {
    const bool whole = row.is_array() && row.AsArray().size() >= 4 && row.AsArray()[3].is_bool() &&
                       std::all_of(row.AsArray().begin(), row.AsArray().begin() + 3, is_text);
    if (!whole) return wrong;
    const Json::Array& parts = row.AsArray();
    coverage.assertions.push_back(
        {parts[0].AsString(), parts[1].AsString(), parts[2].AsString(), parts[3].AsBool()});
    if (parts.back().is_int() && parts.back().AsInt() > 0) coverage.assertions.back().count = parts.back().AsUint();
  }
  return coverage;
}

uint32_t DeliveryPairs::NumberOf(std::string_view type) {
  if (type.empty()) return 0;
  const size_t ends = static_cast<unsigned char>(type.front()) * 7u + static_cast<unsigned char>(type.back());
  uint32_t& recent = recent_[(type.size() * 31 + ends) % recent_.size()];
  if (types_[recent] == type) return recent;
  const auto found = numbers_.find(ToAbsl(type));
  if (found != numbers_.end()) return recent = found->second;
  if (types_.size() == kMaxTypes) return 0;
  const uint32_t number = static_cast<uint32_t>(types_.size());
  types_.emplace_back(type);
  numbers_.emplace(types_.back(), number);
  return recent = number;
}

void DeliveryPairs::Take(size_t node, std::string_view type) {
  const uint32_t number = NumberOf(type);
  if (last_[node] != kNothing) seen_[last_[node] * kMaxTypes + number] = true;
  last_[node] = number;
}

std::vector<std::pair<std::string, std::string>> DeliveryPairs::Sorted() const {
  std::vector<std::pair<std::string, std::string>> pairs;
  for (uint32_t first = 0; first < types_.size(); ++first) {
    for (uint32_t second = 0; second < types_.size(); ++second) {
      if (seen_[first * kMaxTypes + second]) pairs.emplace_back(types_[first], types_[second]);
    }
  }
  std::sort(pairs.begin(), pairs.end());
  // A program may name a type as we name the rest.
  pairs.erase(std::unique(pairs.begin(), pairs.end()), pairs.end());
  return pairs;
}

}  // namespace gyre
