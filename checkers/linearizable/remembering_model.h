// RememberingModel: the base class for models with JSON states and calls. It interns both and memoizes every step.
// Owned by one check. One thread.
#pragma once

#include <utility>
#include <vector>

#include "checkers/linearizable/models.h"
#include "checkers/linearizable/registers.h"
#include "checkers/witness.h"
#include "sim/base/concat.h"

namespace gyre {

class RememberingModel : public LinearModel {
 public:
  explicit RememberingModel(const ModelOptions& options) : options_(options) {}

  uint32_t initial() override { return StateOf(Canonical(options_.initial)); }

  absl::StatusOr<std::optional<uint32_t>> KindOf(Atom f, const Json& value, CallEnd end) override {
    if (end == CallEnd::kFail) return std::nullopt;
    Call call{f, value, end == CallEnd::kOk};
    absl::StatusOr<bool> counts = Accepts(call);
    if (!counts.ok()) return counts.status();
    if (!*counts) return std::nullopt;
    const auto [found, is_new] =
        kinds_.try_emplace(Json(Json::Array{f.text(), value, call.returned}), static_cast<uint32_t>(calls_.size()));
    if (is_new) calls_.push_back(std::move(call));
    return found->second;
  }

  bool IsPure(uint32_t kind) override { return Reads(calls_[kind]); }
  bool Observes(uint32_t kind) override { return Tells(calls_[kind]); }

  uint32_t Step(uint32_t state, uint32_t kind) override {
    const auto [found, is_new] = steps_.try_emplace(uint64_t{state} << 32 | kind, kIllegal);
    if (!is_new) return found->second;
    Json next;
    if (!Apply(states_[state], calls_[kind], &next)) return kIllegal;
    const uint32_t after = StateOf(std::move(next));
    steps_[uint64_t{state} << 32 | kind] = after;
    return after;
  }

  Json Show(uint32_t state) override { return states_[state]; }

 protected:
  struct Call {
    Atom f;
    Json value;
    bool returned;
  };
  // Returns whether the call is relevant to the check, or an error if the model does not support the call.
  virtual absl::StatusOr<bool> Accepts(const Call& call) = 0;
  virtual bool Reads(const Call& call) const = 0;
  // Whether the call is illegal in some states, and so reveals something about the state.
  virtual bool Tells(const Call& call) const { return Reads(call); }
  // Stores the state after the call in `next`. Returns false if the call is illegal in `state`.
  virtual bool Apply(const Json& state, const Call& call, Json* next) const = 0;
  virtual Json Canonical(Json state) const { return state; }
  const Call& KnownCall(uint32_t kind) const { return calls_[kind]; }

  static absl::Status Unreadable(std::string_view model, Atom f, const Json& value, std::string_view expected) {
    return absl::InvalidArgumentError(
        Concat("the ", model, " model does not support ", f.text(), " of ", Quoted(value), "; expected ", expected));
  }

  ModelOptions options_;

 private:
  uint32_t StateOf(Json state) {
    const auto [found, is_new] = state_ids_.try_emplace(state, static_cast<uint32_t>(states_.size()));
    if (is_new) states_.push_back(std::move(state));
    return found->second;
  }

  std::vector<Json> states_;
  std::vector<Call> calls_;
  absl::flat_hash_map<Json, uint32_t, HashJson> state_ids_;  // these three maps are never iterated
  absl::flat_hash_map<Json, uint32_t, HashJson> kinds_;
  absl::flat_hash_map<uint64_t, uint32_t> steps_;
};

}  // namespace gyre
