// Every anomaly that a judge can report has a picture if it is about operations, and the picture names each operation
// that the words name. Its story has the write of the element that was damaged.
#include <doctest/doctest.h>

#include <algorithm>
#include <cctype>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/base/concat.h"
#include "tests/unit/checkers/notation.h"
#include "tests/unit/checkers/txn_notation.h"
#include "tools/explain/story/damage.h"
#include "tools/explain/words/anomaly.h"
#include "tools/web/plot/cycle_picture.h"
#include "tools/web/plot/witness_picture.h"
#include "workloads/judges.h"
#include "workloads/registry.h"

namespace gyre::anomaly_pictures_test {
namespace {

struct Row {
  std::string judge;
  std::string history;  // in the notation of the judge's tests, with ' for "; process 9 reads at the end
  std::string kinds;    // of anomalies, in their order
};

const Row kRows[] = {
    {"broadcast", "0:broadcast1 0:ok 1:r 1:ok[1] 1:r 1:ok[]", "lost"},
    {"broadcast", "0:broadcast1 1:r 1:ok[1] 0:ok 2:r 2:ok[]", "lost"},
    {"cas-register", "0:write1 0:ok 0:write2 0:ok 1:r 1:ok1", "nonlinearizable"},
    {"comments", "0:r 1:write1 1:ok 1:write2 1:ok 0:ok[2]", "causal-reverse"},
    {"counter", "0:add1 0:ok 1:r 1:ok0", "wrong-read"},
    {"echo", "0:echo'a' 0:ok{'echo':'b'}", "wrong-echo"},
    {"etcd", "0:etcd{'request':{'Type':'range'}} 0:ok{'request':{'Type':'range'},'response':{'Revision':1}} "
             "1:etcd{'request':{'Type':'range'}} 1:ok{'request':{'Type':'range'},'response':{'Revision':2}}",
     "nonlinearizable"},
    {"fifo-queue", "0:enqueue1 0:ok 0:enqueue2 0:ok 1:dequeue 1:ok2", "nonlinearizable"},
    {"g-counter", "0:add1 0:ok 9:r 9:ok5", "wrong-final-read"},
    {"g-set", "0:add1 0:ok 1:r 1:ok[1,1,7]", "duplicated unexpected"},
    {"kafka", "0:send[['send','x',1]] 0:ok[['send','x',[0,1]]] 1:poll[['poll']] 1:ok[['poll',{'x':[[0,1],[1,1]]}]]",
     "duplicate int-nonmonotonic-poll"},
    {"kafka",
     "0:send[['send','x',1]] 0:info 1:poll[['poll']] 1:ok[['poll',{'x':[[0,1]]}]] 2:poll[['poll']] "
     "2:ok[['poll',{'x':[[1,1]]}]]",
     "duplicate"},
    {"kafka", "0:send[['send','x',1]] 0:fail 1:poll[['poll']] 1:ok[['poll',{'x':[[0,1]]}]]", "G1a"},
    {"kafka",
     "0:send[['send','x',1]] 0:ok[['send','x',[0,1]]] 1:poll[['poll']] 1:ok[['poll',{'x':[[0,1]]}]] "
     "0:send[['send','x',2]] 0:ok[['send','x',[0,2]]] 1:poll[['poll']] 1:ok[['poll',{'x':[]}]]",
     "inconsistent-offsets lost-write unseen"},
    {"kafka",
     "0:send[['send','x',1],['send','x',2]] 0:ok[['send','x',[5,1]],['send','x',[4,2]]] 1:poll[['poll']] "
     "1:ok[['poll',{'x':[[4,2],[5,1]]}]]",
     "int-nonmonotonic-send"},
    {"kafka",
     "0:send[['send','x',1]] 0:ok[['send','x',[0,1]]] 0:send[['send','x',2]] 0:ok[['send','x',[1,2]]] "
     "0:send[['send','x',3]] 0:ok[['send','x',[2,3]]] 1:poll[['poll']] 1:ok[['poll',{'x':[[0,1],[2,3]]}]] "
     "2:poll[['poll']] 2:ok[['poll',{'x':[[1,2]]}]]",
     "int-poll-skip"},
    {"kafka", "0:poll[['poll']] 0:ok[['poll',{'x':[[3,7]]}]] 0:poll[['poll']] 0:ok[['poll',{'x':[]}]]", "never-sent"},
    {"kafka",
     "0:send[['send','x',1]] 0:ok[['send','x',[0,1]]] 1:poll[['poll']] 1:ok[['poll',{'x':[[0,1]]}]] "
     "1:poll[['poll']] 1:ok[['poll',{'x':[[0,1]]}]]",
     "nonmonotonic-poll"},
    {"kafka",
     "0:send[['send','x',1]] 0:ok[['send','x',[5,1]]] 0:send[['send','x',2]] 0:ok[['send','x',[3,2]]] "
     "1:poll[['poll']] 1:ok[['poll',{'x':[[3,2],[5,1]]}]]",
     "nonmonotonic-send"},
    {"kafka",
     "0:send[['send','x',1],['send','x',2],['send','x',3]] "
     "0:ok[['send','x',[0,1]],['send','x',[1,2]],['send','x',[2,3]]] 1:poll[['poll']] 1:ok[['poll',{'x':[[0,1]]}]] "
     "1:poll[['poll']] 1:ok[['poll',{'x':[]}]] 1:poll[['poll']] 1:ok[['poll',{'x':[[2,3]]}]] 2:poll[['poll']] "
     "2:ok[['poll',{'x':[[0,1],[1,2],[2,3]]}]]",
     "poll-skip"},
    {"kafka",
     "0:txn[['send','x',1],['poll']] 0:ok[['send','x',[0,1]],['poll',{'x':[[0,1]]}]] 1:poll[['poll']] "
     "1:ok[['poll',{'x':[[0,1]]}]]",
     "precommitted-read"},
    {"kafka",
     "0:poll[['poll']] 0:ok[['poll',{'x':[[0,1]]}]] 1:send[['send','x',1]] 1:ok[['send','x',[0,1]]] 0:poll[['poll']] "
     "0:ok[['poll',{}]]",
     "G1c-realtime"},
    {"kv", "0:append['a','x'] 0:ok 0:get['a',null] 0:ok['a','y']", "nonlinearizable"},
    {"lin-kv", "0:write[0,1] 0:ok 0:write[0,2] 0:ok 1:r[0,null] 1:ok[0,1]", "nonlinearizable"},
    {"linear-set", "0:add1 0:ok 2:r 2:ok[]", "nonlinearizable"},
    {"list-append", "0+ax1 0- 1=ax2 2=rx12", "G1a dirty-update"},
    {"list-append", "0=ax1,ax2 1=rx1", "G-single-item G1b"},
    {"list-append", "0=ax1,rx_", "internal"},
    {"list-append", "0=rx1,ax1", "future-read"},
    {"list-append", "0=ax1 1=rx11", "duplicate-elements"},
    {"list-append", "0=ax1 0=ax2 1=rx12 2=rx21", "G-single-item-realtime incompatible-order"},
    {"list-append", "0+rx_,ax1 1+rx_,ax2 0. 1. 2=rx12", "G-single-item lost-update"},
    {"list-append", "0+ax1,ay2 1+ax2,ay1 0. 1. 2=rx12,ry12", "G0"},
    {"list-append", "0=ax1 1=rx13", "unwritten-read"},
    {"lock", "0:acquire 0:ok['a',2] 1:acquire 1:ok['b',1]", "old-token two-holders"},
    {"lock", "0:write[2,7] 0:ok 1:write[1,8] 1:ok", "stale-write"},
    {"multi-register", "0:txn[['w','x',1]] 0:ok 0:txn[['r','x',null]] 0:ok[['r','x',5]]", "nonlinearizable"},
    {"mutex", "0:acquire 0:ok 1:acquire 1:ok 0:release 0:ok", "nonlinearizable"},
    {"pn-counter", "0:add1 0:ok 9:r 9:ok5", "wrong-final-read"},
    {"queue", "0:enqueue1 0:ok 1:dequeue 1:ok1 1:dequeue 1:ok1", "duplicated"},
    {"queue", "0:enqueue1 0:ok 1:dequeue 1:ok", "lost"},
    {"queue", "0:enqueue1 0:ok 0:enqueue2 0:ok 1:dequeue 1:ok2", "lost"},
    {"queue", "0:enqueue1 0:ok 1:dequeue 1:ok 1:dequeue 1:ok1", "not-empty"},
    {"queue", "0:enqueue1 0:ok 0:enqueue2 0:ok 1:dequeue 1:ok2 1:dequeue 1:ok1", "reordered"},
    {"queue", "1:dequeue 1:ok1 0:enqueue1 0:ok", "unexpected"},
    {"register", "0:write1 1:write2 0:ok 1:ok 0:r 1:r 0:ok1 1:ok2", "nonlinearizable"},
    {"rw-register", "0+wx1 0- 1=rx1 2=rx_", "G1a"},
    {"rw-register", "0=wx1,wx2 1=rx1", "G1b"},
    {"rw-register", "0=wx1,rx2 1+wx2 1.", "internal"},
    {"rw-register", "0+rx_,wx1 1+rx_,wx2 0. 1.", "G2-item lost-update"},
    {"rw-register", "0=wx1 1=rx7", "unwritten-read"},
    {"rw-register", "0=rx1,wx1 1=wy1", "future-read"},
    {"rw-register", "0=wx1 0=wx2 1=rx1", "serializable-cycle-realtime"},
    {"rw-register", "0+wx1,wy1 1+wx2 2+wy2 3+rx1,ry2 4+rx2,ry1 5+rx1,ry1 0. 1. 2. 3. 4. 5.", "serializable-cycle"},
    {"sequential", "0:write1 1:r1 1:ok[1,['b',null]] 0:ok", "trailing-nil"},
    {"set", "0:add1 0:ok 1:r 1:ok[1] 1:r 1:ok[5,6]", "lost unexpected"},
    {"set-full", "0:add1 0:ok 1:r 1:ok[] @9 1:r 1:ok[1]", "stale"},
    {"stats", "0:r 0:fail 0:r 0:info", "no-success"},
    {"total-queue", "0:enqueue1 0:ok 1:dequeue 1:ok7", "lost unexpected"},
    {"txn-list-append", "0+rx_,ay1 1+ry_,ax1 0. 1. 2=rx1,ry1", "G2-item"},
    {"txn-rw-register", "0=wx1 1=rx1,wx2 2=rx2 2=rx1", "G-single-item-realtime causal-cycle-process"},
    {"txn-rw-register", "0+rx1,wx2 1+rx2,wx1 0. 1.", "G1c cyclic-versions"},
    {"unique-ids", "0:gen 0:ok7 1:gen 1:ok7", "duplicated"},
    {"unordered-queue", "0:enqueue1 0:ok 1:dequeue 1:ok1 1:dequeue 1:ok1", "nonlinearizable"},
    {"versioned-register", "0:write[null,1] 0:ok[1,1] 1:cas[null,[1,2]] 1:info 2:r[null,null] 2:ok[2,1]",
     "nonlinearizable"},
};

History HistoryOf(const Row& row) {
  if (row.judge.ends_with("list-append")) return ParseTxns(row.history);
  if (row.judge.ends_with("rw-register")) return ParseTxns(row.history, Notes::kRegisters);
  std::string line = row.history;
  std::replace(line.begin(), line.end(), '\'', '"');
  std::vector<Op> ops = Parse(line).ops();
  for (Op& op : ops) op.final = op.process == ProcessId(9);
  return *History::Make(std::move(ops));
}

// The operations that a text names: "op 4", "ops 4 to 9".
std::set<std::string> OperationsNamed(const std::string& text) {
  std::set<std::string> names;
  const auto number_end = [&](size_t at) {
    while (at < text.size() && std::isdigit(static_cast<unsigned char>(text[at])) != 0) ++at;
    return at;
  };
  for (size_t at = text.find("op"); at != std::string::npos; at = text.find("op", at + 1)) {
    const size_t number = at + (text.compare(at, 4, "ops ") == 0 ? 4 : 3);
    if (text.compare(at, 3, "op ") != 0 && text.compare(at, 4, "ops ") != 0) continue;
    size_t end = number_end(number);
    if (end == number) continue;
    if (text.compare(end, 4, " to ") == 0 && number_end(end + 4) > end + 4) end = number_end(end + 4);
    names.insert(text.substr(at, end - at));
  }
  return names;
}

std::string PictureOf(const History& history, const Anomaly& anomaly) {
  if (HasPicture(anomaly)) return CyclePicture(history, anomaly);
  return NamesOperations(anomaly) ? WitnessPicture(history, anomaly) : "";
}

TEST_CASE("the picture of each kind of anomaly names the operations that its words name") {
  std::set<std::string> judges;
  for (const Row& row : kRows) {
    CAPTURE(row.judge);
    CAPTURE(row.history);
    judges.insert(row.judge);
    const Judge* judge = FindJudge(row.judge);
    REQUIRE(judge != nullptr);
    const History history = HistoryOf(row);
    const Json opts = row.kinds == "stale" ? Json::ObjectOf({{"linearizable?", true}}) : Json();
    const absl::StatusOr<Verdict> verdict = judge->judge(*judge, history, {}, opts);
    REQUIRE_MESSAGE(verdict.ok(), std::string(verdict.status().message()));
    std::string kinds;
    for (const Anomaly& anomaly : verdict->anomalies) {
      const std::string text = TextOf(anomaly, history, {});
      CAPTURE(text);
      CAPTURE(anomaly.witness.Dump());
      kinds += Concat(kinds.empty() ? "" : " ", anomaly.kind);
      const std::string picture = PictureOf(history, anomaly);
      const std::set<std::string> drawn = OperationsNamed(picture);
      for (const std::string& name : OperationsNamed(text)) CHECK_MESSAGE(drawn.contains(name), name);
    }
    CHECK(kinds == row.kinds);
  }
  for (const Judge& judge : Judges()) {
    // Exceptions are reported and never wrong. A workload brings a history of its own.
    const bool has_own = std::string_view(judge.kind) == "exceptions" || FindWorkload(judge.kind) != nullptr;
    CHECK_MESSAGE((has_own || judges.contains(judge.kind)), judge.kind);
  }
}

TEST_CASE("the story of each kind of anomaly has the write of its damaged element") {
  // These are about a sum, a state or a whole operation. Their stories have the operations of the witness.
  const std::set<std::string> without_element = {
      "lost-update", "negative-value", "nil-balance", "no-success", "nonlinearizable", "not-empty", "old-token",
      "stale-write", "trailing-nil",   "two-holders", "wrong-echo", "wrong-final-read", "wrong-read", "wrong-total"};
  const std::set<std::string> never_written = {"never-sent", "unexpected", "unwritten-read"};
  for (const Row& row : kRows) {
    CAPTURE(row.history);
    const Judge* judge = FindJudge(row.judge);
    const History history = HistoryOf(row);
    const Json opts = row.kinds == "stale" ? Json::ObjectOf({{"linearizable?", true}}) : Json();
    RunConfig config;
    config.workload = row.judge;
    config.nodes = ServersNamed({"n1", "n2"});
    config.concurrency = 10;
    const Evidence evidence(config, history, nullptr, "");
    const absl::StatusOr<Verdict> verdict = judge->judge(*judge, history, {}, opts);
    for (const Anomaly& anomaly : verdict->anomalies) {
      CAPTURE(anomaly.kind);
      const std::string witness = anomaly.witness.Dump();
      CAPTURE(witness);
      Story story = TellAnomaly(anomaly, "", evidence);
      AddDamage(evidence, &story);
      if (without_element.contains(anomaly.kind) || anomaly.kind.ends_with("-cycle-exists")) continue;
      const std::vector<DamagedValue> values = DamagedValuesOf(anomaly.witness);
      CHECK(!values.empty());
      if (values.empty() || never_written.contains(anomaly.kind) || row.judge == "unique-ids") continue;
      CHECK(!story.moments.empty());
      if (story.moments.empty()) continue;
      const std::optional<uint32_t> writer = WriterOf(values[0].tokens, story, evidence);
      CHECK((writer.has_value() && std::count(story.operations.begin(), story.operations.end(), *writer) == 1));
    }
  }
}

TEST_CASE("the damaged element is the one that is missing, repeated or out of place") {
  const struct {
    const char* witness;
    const char* element;
  } kWitnesses[] = {
      {"{'key':8,'values':[[1,2,4],[1,2,3,4]]}", "3"},
      {"{'key':8,'values':[[1,2,3,4],[1,2,4]]}", "3"},
      {"{'mop':['r',8,[1,2,2]],'repeated':[[2,2]]}", "2"},
      {"{'mop':['r',8,[1]],'expected':[1,5]}", "5"},
      {"{'steps':[{'type':'wr','key':1,'value':6},{'type':'rw','key':2,'value':4,'value\\u0027':7}]}", "7"},
      {"{'key':'x','value':1,'value2':3,'skipped':2}", "2"},
  };
  for (const auto& row : kWitnesses) {
    CAPTURE(row.witness);
    CHECK(DamagedValuesOf(FromJson(row.witness)).at(0).words == row.element);
  }
}

}  // namespace
}  // namespace gyre::anomaly_pictures_test
