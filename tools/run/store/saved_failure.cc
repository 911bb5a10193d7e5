#include "tools/run/store/saved_failure.h"

#include <algorithm>
#include <utility>

#include "sim/net/decisions.h"

namespace gyre {
namespace {

constexpr const char* kCueKinds[] = {"sends", "replies", "logs"};  // in the order of Cue::Kind

// Reads fields, and remembers whether all were valid.
class SavedFields {
 public:
  std::string Text(const Json& json, std::string_view name) {
    const Json* value = json.Find(name);
    return Require(value != nullptr && value->is_string()) ? value->AsString() : "";
  }
  int64_t Count(const Json* value) {
    const bool is_count = value != nullptr && value->is_int() && value->AsInt() >= 0 && value->AsInt() < INT64_MAX / 8;
    return Require(is_count) ? value->AsInt() : 0;
  }
  Json::Array List(const Json& json, std::string_view name) {
    const Json* value = json.Find(name);
    return value != nullptr && Require(value->is_array()) ? value->AsArray() : Json::Array();
  }
  bool Require(bool condition) {
    is_valid_ = is_valid_ && condition;
    return condition;
  }
  bool is_valid() const { return is_valid_; }

 private:
  bool is_valid_ = true;
};

}  // namespace

Json ToJson(const SavedFailure& failure) {
  Json json = Json::ObjectOf({{"anomaly", failure.anomaly}, {"site", failure.site}, {"variants", failure.variants}});
  json.Set("failing", Json::Array(failure.failing.begin(), failure.failing.end()));
  Json::Array cues;
  for (const auto& [at, node, kind, text] : failure.cues) {
    cues.push_back(Json::ObjectOf({{"at", at.ns()}, {"node", node}, {kCueKinds[static_cast<size_t>(kind)], text}}));
  }
  if (!cues.empty()) json.Set("cues", std::move(cues));
  Json::Array messages;
  for (const auto& [from, to, type, number, decision, value] : failure.messages) {
    messages.push_back(Json::ObjectOf(
        {{"from", from}, {"to", to}, {"type", type}, {"number", number}, {"decision", decision}, {"value", value}}));
  }
  if (!messages.empty()) json.Set("messages", std::move(messages));
  return json;
}

std::optional<SavedFailure> SavedFailureFromJson(const Json& json) {
  SavedFields read;
  SavedFailure failure = {read.Text(json, "anomaly"), read.Text(json, "site")};
  failure.variants = read.Count(json.Find("variants"));
  for (const Json& each : read.List(json, "failing")) {
    const uint64_t previous = failure.failing.empty() ? 0 : failure.failing.back();
    failure.failing.push_back(read.Count(&each));
    read.Require(failure.failing.back() > previous && failure.failing.back() <= failure.variants);
  }
  for (const Json& each : read.List(json, "cues")) {
    const auto* kind = std::ranges::find_if(kCueKinds, [&](const char* name) { return each.Find(name) != nullptr; });
    if (!read.Require(kind != std::end(kCueKinds))) break;
    failure.cues.push_back({Duration(read.Count(each.Find("at"))), read.Text(each, "node"),
                            static_cast<Cue::Kind>(kind - kCueKinds), read.Text(each, *kind)});
  }
  read.Require(std::ranges::is_sorted(failure.cues, {}, &Cue::at));
  for (const Json& each : read.List(json, "messages")) {
    failure.messages.push_back({read.Text(each, "from"), read.Text(each, "to"), read.Text(each, "type"),
                                static_cast<uint64_t>(read.Count(each.Find("number"))), read.Text(each, "decision"),
                                read.Count(each.Find("value"))});
    read.Require(IsOfMessage({failure.messages.back().decision, ""}));
  }
  return read.is_valid() ? std::optional(std::move(failure)) : std::nullopt;
}

}  // namespace gyre
