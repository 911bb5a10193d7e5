#include "sim/clients/script.h"

#include <algorithm>
#include <deque>
#include <map>
#include <utility>

#include "sim/base/check.h"

namespace gyre {
namespace {

class ScriptGenerator : public Generator {
 public:
  ScriptGenerator(ScriptPlay* play, std::shared_ptr<Generator> workload)
      : ops_(play->feed->ops), end_(play->feed->end), results_(play->results), workload_(std::move(workload)) {}

  // The alarms depend only on the times in the script. So a run with a Director and its replay have the same events.
  Generated Next(const GeneratorContext& context) override {
    if (!start_.has_value()) {
      start_ = context.now;
      workload_->Next(context);  // lets it set its deadlines
    }
    const Duration now = context.now - *start_;
    while (next_ < ops_.size() && ops_[next_].at <= now && ops_[next_].at < end_) MakeDue(next_++, context);
    if (std::optional<Emit> emit = FirstReady(context)) return *std::move(emit);
    if (now < end_) return Pending{*start_ + (next_ < ops_.size() ? std::min(ops_[next_].at, end_) : end_)};
    return due_.empty() ? Generated(Exhausted{}) : Pending{};
  }

  void Taken(const GeneratorContext& context, const Emit& emit) override {
    taken_ = *std::ranges::find(due_, emit.index, [&](size_t i) { return ops_[i].id; });
    std::erase(due_, taken_);
    workload_->OnScripted(context, emit);
  }

  void Update(const GeneratorContext& context, const Op& op, int32_t thread) override {
    if (op.type == OpType::kInvoke) in_flight_[thread] = taken_;
    if (op.type == OpType::kOk) results_[ops_[in_flight_.at(thread)].id] = op.value;
    if (op.type != OpType::kInvoke) in_flight_.erase(thread);
    workload_->Update(context, op, thread);
  }

  GeneratorPtr Clone(std::string) const override { CHECK_THAT(false, "a script cannot be cloned"); }

 private:
  int32_t ThreadOf(size_t op, const GeneratorContext& context) const {
    return static_cast<int32_t>(ops_[op].client % context.concurrency);
  }

  // A client that hangs in a steady load drops its backlog, as under a generator. Otherwise the run might last hours.
  void MakeDue(size_t op, const GeneratorContext& context) {
    const auto is_replaced = [&](size_t older) {
      return !ops_[older].overlaps.has_value() && ops_[older].at < ops_[op].at &&
             ThreadOf(older, context) == ThreadOf(op, context);
    };
    if (!ops_[op].overlaps.has_value()) std::erase_if(due_, is_replaced);
    due_.push_back(op);
  }

  // The last operation that may begin before `op` is complete.
  size_t BarrierOf(size_t op) const {
    const std::optional<uint64_t>& overlaps = ops_[op].overlaps;
    return overlaps.has_value() ? op + *overlaps : SIZE_MAX;
  }

  bool AwaitsResult(const ScriptedOp& op) const {
    return std::ranges::any_of(op.follows, [&](const ResultLink& link) {
      const auto is_source = [&](size_t other) { return ops_[other].id == link.operation; };
      return std::ranges::any_of(due_, is_source) ||
             std::ranges::any_of(in_flight_, [&](const auto& each) { return is_source(each.second); });
    });
  }

  std::optional<Json> ValueOf(const ScriptedOp& op) const {
    Json value = op.value;
    for (const ResultLink& link : op.follows) {
      const auto source = results_.find(link.operation);
      const Json* now = source == results_.end() ? nullptr : FindByPath(source->second, link.result);
      if (now == nullptr || (link.is_condition && !link.was.is_null() && *now != link.was)) return std::nullopt;
      if (link.is_condition) continue;
      std::optional<Json> argument = FollowedArgument(*FindByPath(value, link.argument), link.was, *now);
      if (!argument.has_value()) return std::nullopt;
      SetByPath(&value, link.argument, *std::move(argument));
    }
    return value;
  }

  std::optional<Emit> FirstReady(const GeneratorContext& context) {
    size_t barrier = SIZE_MAX;
    for (const auto& [thread, op] : in_flight_) barrier = std::min(barrier, BarrierOf(op));
    for (auto each = due_.begin(); each != due_.end() && *each <= barrier;) {
      const ScriptedOp& op = ops_[*each];
      const int32_t thread = ThreadOf(*each, context);
      if (in_flight_.contains(thread) || AwaitsResult(op)) {
        barrier = std::min(barrier, BarrierOf(*each++));
      } else if (std::optional<Json> value = ValueOf(op)) {
        return Emit{context.now, thread, Atom(op.f), *std::move(value), false, kScriptPath, op.id};
      } else {
        each = due_.erase(each);
      }
    }
    return std::nullopt;
  }

  const std::vector<ScriptedOp>& ops_;
  const Duration& end_;
  std::map<uint64_t, Json>& results_;
  const std::shared_ptr<Generator> workload_;
  std::optional<Instant> start_;
  size_t next_ = 0;         // the first operation that is not due yet
  std::deque<size_t> due_;  // and not invoked yet; ascending
  size_t taken_ = 0;
  std::map<int32_t, size_t> in_flight_;  // by thread
};

class RecordingGenerator : public Generator {
 public:
  RecordingGenerator(GeneratorPtr inner, ScriptFeed* recorded) : inner_(std::move(inner)), recorded_(*recorded) {}

  Generated Next(const GeneratorContext& context) override {
    start_ = std::min(start_, context.now);
    recorded_.end = context.now - start_;
    return inner_->Next(context);
  }

  void Taken(const GeneratorContext& context, const Emit& emit) override {
    index_ = emit.index;
    inner_->Taken(context, emit);
  }

  void Update(const GeneratorContext& context, const Op& op, int32_t thread) override {
    std::vector<ScriptedOp>& ops = recorded_.ops;
    recorded_.end = context.now - start_;
    if (op.type == OpType::kInvoke) {
      in_flight_[thread] = ops.size();
      const uint64_t id = ops.empty() ? index_ : std::max(index_, ops.back().id + 1);
      ops.push_back({id, recorded_.end, static_cast<uint32_t>(thread), std::string(op.f.text()), op.value});
    } else {
      const size_t own = in_flight_.at(thread);
      ops[own].outcome = op.type;
      ops[own].overlaps = ops.size() - own - 1;
    }
    inner_->Update(context, op, thread);
  }

  GeneratorPtr Clone(std::string) const override { CHECK_THAT(false, "a recording cannot be cloned"); }

 private:
  const GeneratorPtr inner_;
  ScriptFeed& recorded_;
  Instant start_ = Instant::Max();
  uint64_t index_ = 0;                   // of the operation that was taken last
  std::map<int32_t, size_t> in_flight_;  // by thread
};

const Json* ChildOf(const Json& json, const Json& step) {
  if (step.is_string()) return json.Find(step.AsString());
  const bool exists = json.is_array() && step.is_int() && step.AsInt() >= 0 && step.AsUint() < json.AsArray().size();
  return exists ? &json.AsArray()[step.AsUint()] : nullptr;
}

std::string TextOfLeaf(const Json& leaf) { return leaf.is_string() ? leaf.AsString() : leaf.Dump(); }

}  // namespace

GeneratorPtr Scripted(ScriptPlay* play, std::shared_ptr<Generator> workload) {
  return std::make_unique<ScriptGenerator>(play, std::move(workload));
}

GeneratorPtr Recording(GeneratorPtr inner, ScriptFeed* recorded) {
  return std::make_unique<RecordingGenerator>(std::move(inner), recorded);
}

const Json* FindByPath(const Json& json, const Json::Array& path) {
  const Json* found = &json;
  for (const Json& step : path) found = found == nullptr ? nullptr : ChildOf(*found, step);
  return found;
}

void SetByPath(Json* json, const Json::Array& path, Json value) {
  CHECK(FindByPath(*json, path) != nullptr);
  for (const Json& step : path) {
    json = step.is_string() ? &std::ranges::find(json->AsObject(), step.AsString(), &Json::Member::first)->second
                            : &json->AsArray()[step.AsUint()];
  }
  *json = std::move(value);
}

std::optional<Json> FollowedArgument(const Json& argument, const Json& was, const Json& now) {
  if (now == was) return argument;
  if (!now.is_int() && !now.is_string()) return std::nullopt;
  if (argument == was) return now;
  if (argument.is_int() && was.is_int() && now.is_int()) {
    const __int128_t sum = __int128_t{argument.AsInt()} + now.AsInt() - was.AsInt();
    return sum < INT64_MIN || sum > INT64_MAX ? std::nullopt : std::optional(Json(static_cast<int64_t>(sum)));
  }
  const std::string old_text = TextOfLeaf(was);
  const size_t at = argument.is_string() ? argument.AsString().rfind(old_text) : std::string::npos;
  if (at == std::string::npos) return std::nullopt;
  return std::string(argument.AsString()).replace(at, old_text.size(), TextOfLeaf(now));
}

}  // namespace gyre
