#include "checkers/serial/trial.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "checkers/user_call.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

constexpr size_t kPlaceOfMode = 8;
constexpr size_t kTrialKeyLength = 11;

SerialTrial TrialOfMarker(const Op& op, uint32_t position) {
  return {.kind = std::string(op.f.text()),
          .marker = position,
          .prefix = op.value.ArrayField("prefix").size(),
          .is_symmetric = op.value.Find("b") == nullptr};
}

}  // namespace

std::string TrialKey(size_t trial, size_t run, RunMode mode, std::string_view order) {
  std::string key = absl::StrFormat("t%03dr%03d%c%s", trial, run, static_cast<char>(mode), std::string(order));
  key.resize(kTrialKeyLength, 'x');
  return key;
}

bool IsComplete(const KeyRun& run) {
  return !run.observations.empty() && std::ranges::none_of(run.observations.back().calls, IsError) &&
         std::ranges::all_of(run.steps, [](const TrialCall& step) { return step.outcome == OpType::kOk; });
}

std::optional<KeyRun> RunOfKey(const Json* key) {
  if (key == nullptr || !key->is_string() || key->AsString().size() != kTrialKeyLength) return std::nullopt;
  const std::string& text = key->AsString();
  std::string order = text.substr(kPlaceOfMode + 1);
  std::erase(order, 'x');
  if (std::string_view("aba").find(order) == std::string_view::npos) return std::nullopt;
  return KeyRun{text, static_cast<RunMode>(text[kPlaceOfMode]), order};
}

std::string AcceptedOrderOf(const KeyRun& run, const SerialTrial& trial) {
  std::string order;
  for (size_t i = 0; i < run.order.size(); ++i) {
    if (run.steps[trial.prefix + i].outcome != OpType::kFail) order += run.order[i];
  }
  return trial.is_symmetric && order.size() == 1 ? "a" : order;
}

// Three digits may be an HTTP status.
std::string KindOfRefusal(const Json& refusal) {
  std::string kind;
  for (const absl::string_view word : absl::StrSplit(refusal.Dump(), absl::ByAnyChar(" \\\"',.:/=[]{}()"))) {
    const auto digits = std::ranges::count_if(word, absl::ascii_isdigit);
    if (digits == 0 || (digits == 3 && word.size() == 3)) kind += Concat(" ", ToStd(word));
  }
  return kind;
}

void TrialLog::Add(const Op& op, uint32_t position) {
  if (op.type == OpType::kInvoke && BeginsTrial(op.f.text())) {
    trials_.push_back(TrialOfMarker(op, position));
    in_flight_.clear();
    last_calls_ = nullptr;
  }
  if (trials_.empty() || trials_.back().has_ended || op.process == kNemesis) return;
  trials_.back().has_ended = op.f.text() == kEndOfTrial;
  if (op.type == OpType::kInvoke) return AddInvocation(op, position);
  const auto invoked = in_flight_.extract(op.process);
  if (invoked.empty()) return;
  const Place& place = invoked.mapped();
  KeyRun& run = trials_.back().runs[place.run];
  TrialCall& call = (place.observation ? run.observations[*place.observation].calls : run.steps)[place.call];
  call.to = op.time;
  call.outcome = op.type;
  call.value = op.type == OpType::kOk ? UserResultOf(call.arguments, op.value) : op.error;
}

void TrialLog::AddInvocation(const Op& op, uint32_t position) {
  if (op.f.text() == kRetryOfTrial && last_calls_ != nullptr && in_flight_.empty()) {
    refusal_ = last_calls_->back().value;
    std::exchange(last_calls_, nullptr)->pop_back();
  }
  const std::optional<KeyRun> named = RunOfKey(op.value.Find("key"));
  if (!named.has_value()) return;
  SerialTrial& trial = trials_.back();
  auto run = std::ranges::find(trial.runs, named->key, &KeyRun::key);
  if (run == trial.runs.end()) run = trial.runs.insert(run, *named);
  Place place = {static_cast<size_t>(run - trial.runs.begin())};
  std::vector<TrialCall>* calls = &run->steps;
  if (run->mode != RunMode::kUnchecked && run->steps.size() == trial.prefix + run->order.size()) {
    if (run->observations.empty() || run->observations.back().calls.size() == calls_per_observation_)
      run->observations.push_back({{}, steps_});
    place.observation = run->observations.size() - 1;
    calls = &run->observations.back().calls;
  }
  place.call = calls->size();
  calls->push_back({std::string(op.f.text()), op.value, position, op.time});
  calls->back().refusal = std::exchange(refusal_, Json());
  last_calls_ = calls;
  ++calls_;
  if (!place.observation.has_value()) ++steps_;
  in_flight_[op.process] = place;
}

}  // namespace gyre
