// Banks, counters, queues and sets read once: what their verdicts say, in full.
#include <doctest/doctest.h>

#include <string>

#include "absl/strings/str_replace.h"
#include "checkers/bank.h"
#include "checkers/counter.h"
#include "checkers/pn_counter.h"
#include "checkers/queue.h"
#include "checkers/set.h"
#include "tests/unit/checkers/notation.h"
#include "tests/e2e/golden/golden.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/verdict.h"

namespace gyre::small_objects_test {
namespace {

using Checker = Verdict (*)(const History& history, const CheckOptions& options);

struct Row {
  const char* history;
  Validity valid;
  const char* text;     // of the anomalies; or, without any, of the error
  const char* details;  // "": not compared
};

// Reads whose process is 9 are of the final phase.
History FinalReads(const char* line) {
  std::vector<Op> ops = Parse(line).ops();
  for (Op& op : ops) op.final = op.process == ProcessId(9);
  return *History::Make(std::move(ops));
}

void Check(Checker checker, const Row& row) {
  CAPTURE(row.history);
  const History history = FinalReads(row.history);
  const Verdict verdict = Settled(checker(history, {}), history, {});
  CHECK(verdict.valid == row.valid);
  std::string text;
  for (const Anomaly& anomaly : verdict.anomalies) text += anomaly.kind + ": " + TextOf(anomaly, history, {}) + "; ";
  if (const Json* error = verdict.details.Find("error"); error != nullptr && text.empty()) text = error->AsString();
  CHECK(text == Golden(row.text));
  if (row.details[0] != '\0') {
    const std::string shown = absl::StrReplaceAll(verdict.details.Dump(), {{"\\\"", "'"}, {"\"", "'"}});
    CHECK(shown == Golden(row.details));
  }
}

TEST_CASE("counters that must be exact at the end") {
  for (const Row& row : {
           Row{"", Validity::kUnknown, "@no-read-succeeded-end", ""},
           Row{"0:add2 0:ok 1:r 1:ok0", Validity::kUnknown, "@no-read-succeeded-end-2", ""},
           Row{"0:add2 0:ok 1:r 1:ok7", Validity::kInvalid, "@impossible-sum", ""},
           Row{"0:add2 0:ok 9:r 9:ok2", Validity::kValid, "",
               "{'valid?':true,'errors':null,'final-reads':[2],'acceptable':[[2,2]]}"},
           Row{"0:add2 0:fail 9:r 9:ok2", Validity::kInvalid, "@wrong-final-something-counted", ""},
           Row{"0:add2 0:ok 1:add5 1:info 2:add1 9:r 9:ok1", Validity::kInvalid, "@wrong-final-those-may-happened", ""},
           Row{"0:add-2 0:ok 9:r 9:ok0", Validity::kInvalid, "@wrong-final-addition-counted", ""},
           Row{"0:add2 0:ok 9:r 9:ok2.5", Validity::kInvalid, "@wrong-final-sum-up", ""},
           Row{"0:add1 0:info 0:add1 0:info 0:add1 0:info 9:r 9:ok3", Validity::kValid, "",
               "{'valid?':true,'errors':null,'final-reads':[3],'acceptable':[[0,3]]}"},
           Row{"0:add7 0:info 0:add7 0:info 0:add7 0:info 9:r 9:ok14", Validity::kValid, "",
               "{'valid?':true,'errors':null,'final-reads':[14],'acceptable':[[0,0],[7,7],[14,14],[21,21]]}"},
           Row{"0:add'x' 0:ok 9:r 9:ok0", Validity::kUnknown, "@adds-no-integer-can", ""},
           Row{"0:add9223372036854775807 0:info 9:r 9:ok0", Validity::kUnknown, "@adds-no-integer-can-2", ""},
       }) {
    Check(CheckPnCounter, row);
  }
}

TEST_CASE("sums beyond 64 bits") {
  constexpr char kSum[] = "@sum-additions-leaves-range";
  Check(CheckCounter, {"0:add9223372036854775807 0:ok 1:add1 1:ok", Validity::kUnknown, kSum, ""});
  Check(CheckPnCounter, {"0:add2305843009213693952 0:info 0:add2305843009213693952 0:info 9:r 9:ok0",
                         Validity::kUnknown, "@too-many-additions-may", ""});
}

TEST_CASE("ten thousand additions that may have happened") {
  std::string line;
  for (int i = 0; i < 10000; ++i) line += "0:add7 0:info 0:add-3 0:info ";
  Check(CheckPnCounter, {(line + "9:r 9:ok123").c_str(), Validity::kValid, "", ""});
}

TEST_CASE("counters read while they grow") {
  for (const Row& row : {
           Row{"", Validity::kUnknown, "@no-read-succeeded-nothing", ""},
           Row{"0:add1 1:r 0:ok 1:ok0", Validity::kValid, "", "{'valid?':true,'reads':[[0,0,1]],'errors':[]}"},
           Row{"0:add1 0:ok 1:r 1:ok0", Validity::kInvalid, "@wrong-read-process-read",
               "{'valid?':false,'reads':[[1,0,1]],'errors':[[1,0,1]]}"},
           Row{"0:add1 0:fail 1:r 1:ok1", Validity::kInvalid, "@wrong-read-process-read-2", ""},
       }) {
    Check(CheckCounter, row);
  }
}

TEST_CASE("queues") {
  for (const Row& row : {
           Row{"0:enqueue1 0:ok", Validity::kUnknown, "@nothing-dequeued-nothing-checked", "@empty-queue-details"},
           Row{"0:enqueue1 0:fail 0:enqueue1 1:dequeue 1:ok1", Validity::kValid, "",
               "{'valid?':true,'final-queue':{'1':1}}"},
           Row{"0:enqueue1 0:ok 1:dequeue 1:ok1 1:dequeue 1:ok1", Validity::kInvalid, "@unexpected-dequeued-process",
               "{'valid?':false,'error':'can't dequeue 1'}"},
       }) {
    Check(CheckQueue, row);
  }
}

TEST_CASE("what goes in comes out") {
  for (const Row& row : {
           Row{"0:enqueue1 0:ok 1:dequeue 1:ok1", Validity::kValid, "", ""},
           Row{"0:enqueue1 0:ok", Validity::kInvalid, "@lost-enqueued-dequeued-times", ""},
           Row{"0:enqueue1 0:ok 0:enqueue1 0:ok 1:dequeue 1:ok1", Validity::kInvalid,
               "@lost-enqueued-times-dequeued", ""},
           Row{"1:dequeue 1:ok1", Validity::kInvalid, "@unexpected-dequeued-process-2", ""},
           Row{"0:enqueue1 0:ok 0:enqueue2 0:ok 1:drain 1:ok[1,2]", Validity::kValid, "", ""},
           Row{"0:enqueue1 0:ok 1:drain 1:info", Validity::kUnknown, "@drain-process-not-say", ""},
       }) {
    Check(CheckTotalQueue, row);
  }
}

TEST_CASE("sets that are read once") {
  for (const Row& row : {
           Row{"0:add1 0:ok", Validity::kUnknown, "@set-never-read", ""},
           Row{"0:add1 0:ok 0:add2 0:info 0:add3 0:ok 0:add'x' 0:ok 1:r 1:ok[1,2,3,'x']", Validity::kValid, "",
               "{'valid?':true,'attempt-count':4,'acknowledged-count':3,'ok-count':4,'ok':'#{1..3 'x'}',"
               "'lost-count':0,'lost':'#{}','recovered-count':1,'recovered':'#{2}','unexpected-count':0,"
               "'unexpected':'#{}'}"},
           Row{"0:add1 0:ok 1:r 1:ok[1] 1:r 1:ok[5,6]", Validity::kInvalid, "@lost-last-read-process", ""},
       }) {
    Check(CheckSet, row);
  }
}

TEST_CASE("a negative balance is an anomaly, unless the options allow it") {
  const History history = Parse("0:r 0:ok[4,6] 1:r 1:ok[-1,11]");
  const Verdict verdict = CheckBank(history, {});
  CHECK(verdict.valid == Validity::kInvalid);
  REQUIRE(verdict.anomalies.size() == 1);
  CHECK(verdict.anomalies[0].kind == "negative-value");
  CHECK(CheckBank(history, {.negative_balances = true}).valid == Validity::kValid);
}

}  // namespace
}  // namespace gyre::small_objects_test
