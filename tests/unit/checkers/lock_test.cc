#include "checkers/lock.h"

#include <doctest/doctest.h>

#include <map>
#include <string>
#include <vector>

#include "sim/base/rng.h"
#include "tests/unit/checkers/notation.h"
#include "tests/e2e/golden/golden.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/verdict.h"

namespace gyre::lock_test {
namespace {

TEST_CASE("a lock: histories and what is wrong with them") {
  const struct {
    const char* what;
    const char* history;
    const char* anomalies;
  } kCases[] = {
      {"one after the other",
       R"(0:acquire 0:ok["a",1] 0:write[1,7] 0:ok 0:release["a",1] 1:acquire 1:ok["b",2] 0:ok)", ""},
      {"two at once", R"(0:acquire 0:ok["a",1] 1:acquire 1:ok["b",2])", "two-holders "},
      {"the first had asked to release it", R"(0:acquire 0:ok["a",1] 0:release["a",1] 1:acquire 1:ok["b",2])", ""},
      {"the first was gone", R"(0:acquire 0:ok["a",1] 0:write[1,7] 0:info 1:acquire 1:ok["b",2])", ""},
      {"the first was refused", R"(0:acquire 0:ok["a",1] 0:write[1,7] 0:fail 1:acquire 1:ok["b",2])", "two-holders "},
      {"an acquire that timed out", R"(0:acquire 0:info 1:acquire 1:ok["b",2])", ""},
      {"an older token", R"(0:acquire 0:ok["a",5] 0:release["a",5] 0:ok 1:acquire 1:ok["b",4])", "old-token "},
      {"acquired together, answered in another order",
       R"(0:acquire 1:acquire 1:ok["b",5] 1:release["b",5] 0:ok["a",4])", ""},
      {"the same token", R"(0:acquire 1:acquire 1:ok["b",5] 1:release["b",5] 0:ok["a",5])", "old-token "},
      {"a write with an old token", R"(0:acquire 0:ok["a",1] 0:write[1,7] 1:write[2,8] 0:info 1:ok 2:write[1,9] 2:ok)",
       "stale-write "},
      {"writes together", R"(0:acquire 0:ok["a",1] 0:write[1,7] 1:write[2,8] 1:ok 0:ok)", ""},
  };
  for (const auto& each : kCases) {
    INFO(each.what);
    std::string anomalies;
    for (const Anomaly& anomaly : CheckLock(Parse(each.history), {}).anomalies) anomalies += anomaly.kind + " ";
    CHECK(anomalies == each.anomalies);
  }
  CHECK(Settled(CheckLock(Parse("0:acquire 0:fail"), {}), {}, {}).valid == Validity::kUnknown);
}

TEST_CASE("a lock's anomalies are told in words; two holders do not count if only fencing is promised") {
  const History history = Parse(R"(0:acquire 0:ok["a",1] 1:acquire 1:ok["b",2])");
  const Verdict verdict = CheckLock(history, {});
  REQUIRE(verdict.anomalies.size() == 1);
  CHECK(TextOf(verdict.anomalies[0], history, {}) == Golden("@process-got-lock-token"));
  CheckOptions fencing;
  fencing.exclusive_lock = false;
  const Verdict fenced = CheckLock(history, fencing);
  CHECK(fenced.valid == Validity::kValid);
  CHECK(fenced.details.Find("two-holders-count")->AsInt() == 1);
}

// What the checker's header says, by comparing all operations with all others.
std::map<std::string, bool> Naive(const History& history) {
  std::map<std::string, bool> found;
  const Atom acquire("acquire"), write("write");
  const auto invocation = [&](uint32_t i) { return history.pair(i); };
  const auto end_of_hold = [&](uint32_t i) {
    for (uint32_t k = i + 1; k < history.size(); ++k) {
      if (history[k].process != history[i].process) continue;
      if (history[k].type == OpType::kInfo || (history[k].type == OpType::kInvoke && history[k].f != write)) return k;
    }
    return static_cast<uint32_t>(history.size());
  };
  const auto token = [&](uint32_t i, size_t place) { return history[i].value.AsArray()[place].AsInt(); };
  for (uint32_t a = 0; a < history.size(); ++a) {
    for (uint32_t b = a + 1; b < history.size(); ++b) {
      if (history[a].type != OpType::kOk || history[b].type != OpType::kOk || history[a].f != history[b].f) continue;
      const bool before = a < invocation(b);
      if (history[a].f == acquire) {
        if (end_of_hold(a) > b) found["two-holders"] = true;
        if (token(a, 1) == token(b, 1) || (before && token(a, 1) > token(b, 1))) found["old-token"] = true;
      }
      if (history[a].f == write && before && token(a, 0) > token(b, 0)) found["stale-write"] = true;
    }
  }
  return found;
}

History RandomHistory(uint64_t seed) {
  Draw draw(seed, "history", 0);
  std::vector<Op> ops;
  std::vector<Op> open(3);
  std::vector<bool> busy(3, false);
  std::vector<int32_t> names{0, 1, 2};
  int64_t next = 1;
  for (uint64_t n = 4 + draw.Below(16); n > 0; --n) {
    const size_t i = draw.Below(3);
    Op& op = open[i];
    const Json token = draw.Below(6) == 0 ? Json(static_cast<int64_t>(draw.Below(8))) : Json(next);
    if (!busy[i]) {
      const char* const kNames[] = {"acquire", "write", "release"};
      op = Op();
      op.process = ProcessId(names[i]);
      op.type = OpType::kInvoke;
      op.f = Atom(kNames[draw.Below(3)]);
      if (op.f == Atom("write")) op.value = Json::Array{token, 0};
      if (op.f == Atom("release")) op.value = Json::Array{"x", token};
    } else {
      op.type = draw.Below(5) == 0 ? OpType::kInfo : draw.Below(5) == 0 ? OpType::kFail : OpType::kOk;
      if (op.type == OpType::kOk && op.f == Atom("acquire")) {
        op.value = Json::Array{"x", token};
        ++next;
      }
      if (op.type == OpType::kInfo) names[i] += 3;
    }
    busy[i] = !busy[i];
    op.index = OpIndex(static_cast<uint32_t>(ops.size()));
    ops.push_back(op);
  }
  return History::Make(std::move(ops)).value();
}

TEST_CASE("a lock: random histories agree with comparing all operations with all others") {
  std::map<std::string, int> seen;
  for (uint64_t seed = 0; seed < 20'000; ++seed) {
    const History history = RandomHistory(seed);
    std::map<std::string, bool> found;
    for (const Anomaly& anomaly : CheckLock(history, {}).anomalies) found[anomaly.kind] = true;
    REQUIRE_MESSAGE(found == Naive(history), seed);
    for (const auto& [kind, unused] : found) ++seen[kind];
  }
  for (const char* kind : {"old-token", "stale-write", "two-holders"}) CHECK(seen[kind] > 500);
}

}  // namespace
}  // namespace gyre::lock_test
