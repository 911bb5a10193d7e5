#include "workloads/program_script.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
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
    // With a built-in checker, the value of a completion is only the result.
    const bool has_arguments = program_.description().checker.empty();
    const std::vector<Json::Array> arguments = LeavesOf(op->value);
    for (const auto& [position, source] : derived.sources) {
      const Json& earlier = derived.answers[position];
      size_t tried = 0;
      for (const Json::Array& path : LeavesOf(earlier)) {
        const Json& was = *FindByPath(earlier, path);
        const auto may_follow = [&](const Json::Array& argument) {
          return FollowedArgument(*FindByPath(op->value, argument), was, ChangedLeaf(was)).has_value();
        };
        const bool is_kept = has_arguments ? path[0] != Json("f") : path[0] == Json("result");
        if (!is_kept || std::ranges::none_of(arguments, may_follow) || ++tried > kMaxLeaves) continue;
        DerivedOp changed = derived;
        SetByPath(&changed.answers[position], path, ChangedLeaf(was));
        const std::optional<Json> value = Generate(changed);
        for (const Json::Array& argument : arguments) {
          if (!Follows(*op, argument, was, value)) continue;
          op->follows.push_back(
              {argument, source, Json::Array(path.begin() + (has_arguments ? 0 : 1), path.end()), was});
        }
      }
    }
  }

 private:
  // Without a `changed` value, the program has failed. Equal values are then the only evidence.
  static bool Follows(const ScriptedOp& op, const Json::Array& argument, const Json& was,
                      const std::optional<Json>& changed) {
    const Json& before = *FindByPath(op.value, argument);
    if (!changed.has_value()) {
      return before == was && std::ranges::count(op.follows, argument, &ResultLink::argument) == 0;
    }
    const Json* after = FindByPath(*changed, argument);
    return after != nullptr && FollowedArgument(before, was, ChangedLeaf(was)) == *after;
  }

  std::optional<Json> Generate(const DerivedOp& derived) {
    if (has_failed_) return std::nullopt;
    size_t next = 0;
    const Json request = Json::ObjectOf({{"type", "generate"}, {"index", derived.index}});
    absl::StatusOr<Json> op = program_.Ask(request, "op", [&](const Json& question) -> absl::StatusOr<Json> {
      const Json answer = next < derived.answers.size() ? derived.answers[next++] : Json();
      const absl::StatusOr<uint64_t> bound = BoundOfDraw(question);
      if (!bound.ok()) return answer.is_object() ? answer : Json();
      return Json(answer.is_int() ? std::min(answer.AsUint(), *bound - 1) : 0);
    });
    has_failed_ = !op.ok() || !CheckUserOp(*op, program_.description(), "generate").ok();
    if (has_failed_) return std::nullopt;
    return InvocationOf(*std::move(op), program_.description()).second;
  }

  WorkloadProgram& program_;
  bool has_failed_ = false;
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
    if (history[call.invoke].final || history[call.invoke].recovery) continue;
    missing.insert(f);
    if (call.outcome == OpType::kOk) succeeded[f].push_back(std::move(call.op));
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
