// Script: the operations of a run as data. A scripted run invokes them, whatever the workload would generate.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/clients/generator.h"

namespace gyre {

inline constexpr char kScriptPath[] = "script";  // Emit::path

// An argument that came from the result of an earlier operation. Paths are lists of field names and list indexes.
struct ResultLink {
  Json::Array argument;    // in the value of the invocation
  uint64_t operation = 0;  // the id of the earlier operation
  Json::Array result;      // in the value of its completion
  Json was;                // the integer or string at that path, when the script was recorded
  // No argument follows. The operation needs the same value at that path, or only a success if `was` is null.
  bool is_condition = false;

  bool operator==(const ResultLink& other) const = default;
};

struct ScriptedOp {
  uint64_t id = 0;  // ascending; the Emit::index that the generator gave it, if those are ascending
  Duration at;      // after the main phase began
  uint32_t client = 0;
  std::string f;
  Json value;
  OpType outcome = OpType::kInfo;  // when the script was recorded
  // This many of the next operations may begin before it completes, and the others wait. nullopt: none waits.
  std::optional<uint64_t> overlaps = {};
  std::vector<ResultLink> follows = {};

  bool operator==(const ScriptedOp& other) const = default;
};

struct Script {
  std::vector<ScriptedOp> main;  // by time
  // The different operations before and after the main phase. Only `f` and `value` are set. The workload schedules
  // them.
  std::vector<ScriptedOp> first = {};
  std::vector<ScriptedOp> last = {};

  bool operator==(const Script& other) const = default;
};

// The main phase of a script. A Director may append operations and move the end during the run.
struct ScriptFeed {
  std::vector<ScriptedOp> ops;
  Duration end;  // later operations are not invoked
};

// A script in one run.
struct ScriptPlay {
  const ScriptFeed* feed = nullptr;       // borrowed
  std::map<uint64_t, Json> results = {};  // of the successful operations, by id
};

// Invokes each operation at its time, or as soon as its client is free and the operations that it waits for are
// complete. An operation is skipped if it follows a result that is missing. `workload` is notified of all operations,
// because its final phase depends on them. `play` is borrowed.
GeneratorPtr Scripted(ScriptPlay* play, std::shared_ptr<Generator> workload);

// Copies the invocations of `inner`, and the end of the main phase, to `recorded`, which is borrowed.
GeneratorPtr Recording(GeneratorPtr inner, ScriptFeed* recorded);

// Returns nullptr if `json` has nothing at that path.
const Json* FindByPath(const Json& json, const Json::Array& path);
// Replaces the integer or string at that path. REQUIRES: FindByPath finds it.
void SetByPath(Json* json, const Json::Array& path, Json value);
// The new value of an argument, if the result that it came from is `now` instead of `was`. An integer keeps its
// difference, and a string keeps its surrounding text. Returns nullopt if the types do not fit.
std::optional<Json> FollowedArgument(const Json& argument, const Json& was, const Json& now);

}  // namespace gyre
