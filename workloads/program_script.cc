#include "workloads/program_script.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "checkers/serial/trial.h"
#include "checkers/user_call.h"
#include "checkers/witness.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

constexpr size_t kMaxLeaves = 32;  // of one value
constexpr uint64_t kMaxSamples = 5000;

// Adds the paths of the integers and the nonempty strings in `json`.
void AddLeaves(const Json& json, Json::Array path, std::vector<Json::Array>* leaves) {
  const auto add_child = [&](Json step, const Json& child) {
    path.push_back(std::move(step));
    AddLeaves(child, path, leaves);
    path.pop_back();
  };
  if (json.is_object()) {
    for (const auto& [name, field] : json.AsObject()) add_child(name, field);
  }
  for (size_t i = 0; json.is_array() && i < json.AsArray().size(); ++i) add_child(uint64_t{i}, json.AsArray()[i]);
  if (json.is_int() || (json.is_string() && !json.AsString().empty())) leaves->push_back(path);
}

std::vector<Json::Array> LeavesOf(const Json& json) {
  std::vector<Json::Array> leaves;
  AddLeaves(json, {}, &leaves);
  return leaves;
}

// A similar value, which is still a number, a UUID or a name.
Json ChangedLeaf(const Json& leaf) {
  if (leaf.is_int()) return leaf.AsInt() == INT64_MAX ? leaf.AsInt() - 1 : leaf.AsInt() + 1;
  std::string text = leaf.AsString();
  const auto last = std::find_if(text.rbegin(), text.rend(), absl::ascii_isalnum);
  if (last == text.rend()) return text + "0";
  const char first = absl::ascii_isdigit(*last) ? '1' : absl::ascii_isupper(*last) ? 'A' : 'a';
  *last = *last == first ? static_cast<char>(first + 1) : first;
  return text;
}

class ResultLinker {
 public:
  explicit ResultLinker(WorkloadProgram* program) : program_(*program) {}

  void Link(const DerivedOp& derived, ScriptedOp* op) {
    for (const auto& [position, source] : derived.sources) {
      const size_t before = op->follows.size();
      const Json& earlier = derived.answers[position];
      std::vector<Json::Array> paths = LeavesOf(earlier);
      // Each value costs a call, so a large result contributes only the values that resemble an argument.
      const bool is_large = paths.size() > kMaxLeaves;
      std::erase_if(paths, [&](const Json::Array& path) {
        const bool is_kept = has_arguments() ? path[0] != Json("f") : path[0] == Json("result");
        return !is_kept || (is_large && !MayFollow(*op, *FindByPath(earlier, path)));
      });
      paths.resize(std::min(paths.size(), kMaxLeaves));
      for (const Json::Array& path : paths) LinkValue(derived, position, source, path, op);
      if (op->follows.size() > before) continue;
      DerivedOp without = derived;
      without.answers[position] = Json();
      if (Generate(without, op->f, {}) != op->value) op->follows.push_back({{}, source, {}, Json(), true});
    }
  }

 private:
  // With a built-in checker, the value of a completion is only the result.
  bool has_arguments() const { return program_.description().checker.empty(); }

  static bool MayFollow(const ScriptedOp& op, const Json& was) {
    return std::ranges::any_of(LeavesOf(op.value), [&](const Json::Array& argument) {
      return FollowedArgument(*FindByPath(op.value, argument), was, ChangedLeaf(was)).has_value();
    });
  }

  void LinkValue(DerivedOp derived, size_t position, uint64_t source, const Json::Array& path, ScriptedOp* op) {
    const Json was = *FindByPath(derived.answers[position], path);
    SetByPath(&derived.answers[position], path, ChangedLeaf(was));
    const std::optional<Json> value = Generate(derived, op->f, path);
    const Json::Array result(path.begin() + (has_arguments() ? 0 : 1), path.end());
    const size_t before = op->follows.size();
    for (const Json::Array& argument : LeavesOf(op->value)) {
      if (Follows(*op, argument, was, value)) op->follows.push_back({argument, source, result, was});
    }
    // The operation depends on the value in a way that a script cannot repeat, such as a hash.
    if (op->follows.size() == before && value != op->value) op->follows.push_back({{}, source, result, was, true});
  }

  // Without a `changed` value, equal values are the only evidence.
  static bool Follows(const ScriptedOp& op, const Json::Array& argument, const Json& was,
                      const std::optional<Json>& changed) {
    const Json& before = *FindByPath(op.value, argument);
    if (!changed.has_value()) {
      return before == was && std::ranges::count(op.follows, argument, &ResultLink::argument) == 0;
    }
    const Json* after = FindByPath(*changed, argument);
    return after != nullptr && FollowedArgument(before, was, ChangedLeaf(was)) == *after;
  }

  // Returns nullopt if the program fails, or makes an operation other than `f`. `path` leads to the changed value.
  std::optional<Json> Generate(const DerivedOp& derived, const std::string& f, const Json::Array& path) {
    constexpr size_t kMaxRestarts = 8;
    const std::string change = Concat(f, Json(path).Dump());
    if (fatal_changes_.contains(change) || fatal_changes_.size() > kMaxRestarts || is_gone_) return std::nullopt;
    size_t next = 0;
    const Json request = Json::ObjectOf({{"type", "generate"}, {"index", derived.index}});
    absl::StatusOr<Json> op = program_.Ask(request, "op", [&](const Json& question) -> absl::StatusOr<Json> {
      const Json answer = next < derived.answers.size() ? derived.answers[next++] : Json();
      const absl::StatusOr<uint64_t> bound = BoundOfDraw(question);
      if (!bound.ok()) return answer.is_object() ? answer : Json();
      return Json(answer.is_int() ? std::min(answer.AsUint(), *bound - 1) : 0);
    });
    if (!op.ok() || !CheckUserOp(*op, program_.description(), "generate").ok()) {
      fatal_changes_.insert(change);
      is_gone_ = !program_.Restart().ok();
      return std::nullopt;
    }
    if (*op->Find("f") != Json(f)) return std::nullopt;
    return InvocationOf(*std::move(op), program_.description()).second;
  }

  WorkloadProgram& program_;
  std::set<std::string> fatal_changes_;
  bool is_gone_ = false;
};

}  // namespace

std::pair<Atom, Json> InvocationOf(Json op, const WorkloadDescription& description) {
  const Atom f(op.Find("f")->AsString());
  if (!description.checker.empty()) return {f, op.Find("value") == nullptr ? Json() : op.Take("value")};
  std::erase_if(op.AsObject(), [](const Json::Member& member) { return member.first == "f"; });
  return {f, std::move(op)};
}

void LinkResults(WorkloadProgram& program, const std::vector<DerivedOp>& derived, Script* script) {
  ResultLinker linker(&program);
  for (const DerivedOp& each : derived) {
    const auto op = std::ranges::lower_bound(script->main, each.index, {}, &ScriptedOp::id);
    if (op != script->main.end() && op->id == each.index) linker.Link(each, &*op);
  }
}

absl::Status CheckStillGenerated(WorkloadProgram& program, const Script& script, const History& history) {
  std::set<std::string> missing;
  std::map<std::string, Json::Array> succeeded;
  for (UserCall& call : UserCallsIn(history)) {
    const std::string f(history[call.invoke].f.text());
    if (history[call.invoke].final || history[call.invoke].recovery || IsTrialMarker(f)) continue;
    missing.insert(f);
    if (call.outcome == OpType::kOk) succeeded[f].push_back(std::move(call.op));
  }
  if (const std::optional<SerialOptions>& serial = program.description().serial) {
    for (const Json& op : serial->observe) missing.erase(op.Find("f")->AsString());
  }
  std::set<std::string> generated;
  for (uint64_t i = 0; i < kMaxSamples && !missing.empty(); ++i) {
    Draw draw(0, "sample", i);
    // `generate` may depend on the index, so half of the samples have the index of a saved operation.
    const uint64_t index = i % 2 == 0 ? script.main[i / 2 % script.main.size()].id : i / 2;
    const Json request = Json::ObjectOf({{"type", "generate"}, {"index", index}});
    const absl::StatusOr<Json> op = program.Ask(request, "op", [&](const Json& question) -> absl::StatusOr<Json> {
      const Json* f = question.Find("earlier");
      const absl::StatusOr<uint64_t> bound = BoundOfDraw(question);
      if (f == nullptr || !f->is_string()) {
        return bound.ok() ? absl::StatusOr<Json>(draw.Below(*bound)) : bound.status();
      }
      const Json::Array& earlier = succeeded[f->AsString()];
      const auto had_succeeded = [&](const ScriptedOp& each) {
        return Json(each.f) == *f && each.outcome == OpType::kOk;
      };
      // The samples cannot show the operations that need a result which this run lacks.
      if (earlier.empty() && std::ranges::any_of(script.main, had_succeeded)) missing.clear();
      const uint64_t pick = draw.Below(earlier.size() + 1);
      return pick < earlier.size() ? earlier[pick] : Json();
    });
    if (!op.ok()) return op.status();
    if (absl::Status status = CheckUserOp(*op, program.description(), "generate"); !status.ok()) return status;
    generated.insert(op->Find("f")->AsString());
    missing.erase(op->Find("f")->AsString());
  }
  if (missing.empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(Concat("The workload no longer generates the saved operation ",
                                           Quoted(Json(*missing.begin())), ", only ", absl::StrJoin(generated, ", "),
                                           ". Rename the operation in the seed file, or find the failure again."));
}

}  // namespace gyre
