#include "checkers/serial/tokens.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

// None of these occurs in a UUID, in base64 before its padding, or in a timestamp without spaces.
constexpr char kWordSeparators[] = " \t\r\n\"',;<>()[]{}&?=";

std::string WithoutKey(const std::string& text, const KeyRun& run) {
  return absl::StrReplaceAll(text, {{run.key, "$key"}});
}

}  // namespace

TrialCalls WithCalls(TrialCalls calls, const std::vector<TrialCall>& more) {
  for (const TrialCall& call : more) calls.push_back(&call);
  return calls;
}

TrialCalls AllCallsOf(const KeyRun& run) {
  TrialCalls calls = WithCalls({}, run.steps);
  for (const Observation& each : run.observations) calls = WithCalls(std::move(calls), each.calls);
  return calls;
}

TrialTokens::TrialTokens(const SerialTrial& trial, const SerialOptions* options) : options_(*options) {
  for (const KeyRun& run : trial.runs) {
    for (const TrialCall* call : AllCallsOf(run)) CountNames(call->value, run);
  }
}

void TrialTokens::CountNames(const Json& value, const KeyRun& run) {
  for (size_t i = 0; value.is_array() && i < value.AsArray().size(); ++i) CountNames(value.AsArray()[i], run);
  if (!value.is_object()) return;
  for (const auto& [name, field] : value.AsObject()) {
    const KeyRun*& owner = names_.try_emplace(WithoutKey(name, run), &run).first->second;
    if (owner != &run) owner = nullptr;
    CountNames(field, run);
  }
}

Json TrialTokens::Mapped(const TrialCall& call, const KeyRun& run, Replace replace) const {
  if (IsError(call)) return kErrorMask;
  if (std::ranges::count(options_.ignore, call.f) > 0) {
    ignored_.insert(call.f);
    return "<ignored>";
  }
  return call.outcome == OpType::kOk ? MappedValue(call.value, {call.f}, run, replace) : "<refused>";
}

std::vector<ResultToken> TrialTokens::Of(const TrialCall& call, const KeyRun& run) const {
  std::vector<ResultToken> tokens;
  Mapped(call, run, [&](const ResultToken& token) { return tokens.emplace_back(token).value; });
  return tokens;
}

Json TrialTokens::MappedValue(const Json& value, TokenPlace place, const KeyRun& run, Replace replace) const {
  if (value.is_number()) return replace({std::move(place), value});
  if (value.is_object()) return MappedObject(value, place.field, run, replace);
  if (value.is_array()) {
    Json::Array items;
    for (const Json& item : value.AsArray())
      items.push_back(MappedValue(item, {place.field, items.size() * kWordsPerItem}, run, replace));
    std::ranges::sort(items, JsonLess());
    return items;
  }
  if (!value.is_string()) return value;
  const std::string text = WithoutKey(value.AsString(), run);
  std::string mapped;
  for (size_t at = 0; at < text.size();) {
    const size_t end = std::min(text.find_first_of(kWordSeparators, at), text.size());
    if (end > at) mapped += replace({{place.field, place.position++}, text.substr(at, end - at)}).AsString();
    mapped += text.substr(end, 1);
    at = end + 1;
  }
  return mapped;
}

// The names of an object may be ids too.
Json TrialTokens::MappedObject(const Json& object, const std::string& field, const KeyRun& run, Replace replace) const {
  Json::Array members;
  for (const auto& [given, value] : object.AsObject()) {
    const std::string name = WithoutKey(given, run);
    const std::string own = Concat(field, ".", name);
    const auto is_ignored = [&](const std::string& each) { return own == each || own.ends_with(Concat(".", each)); };
    if (std::ranges::any_of(options_.ignore, is_ignored)) {
      ignored_.insert(own);
      continue;
    }
    const bool may_be_id = names_.at(name) != nullptr || std::ranges::all_of(name, absl::ascii_isdigit);
    members.emplace_back(Json::Array{may_be_id ? MappedValue(name, {field + ".(name)"}, run, replace) : name,
                                     MappedValue(value, {may_be_id ? field + ".*" : own}, run, replace)});
  }
  std::ranges::sort(members, JsonLess());
  Json::Object mapped;
  std::map<std::string, size_t> uses;
  for (Json& member : members) {
    const std::string& name = member.AsArray()[0].AsString();
    const size_t use = ++uses[name];
    mapped.emplace_back(use == 1 ? name : Concat(name, " ", use), std::move(member.AsArray()[1]));
  }
  return mapped;
}

}  // namespace gyre
