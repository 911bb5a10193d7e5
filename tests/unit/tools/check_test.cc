// gyre check: notations, options, what is expected, and what is said of files that cannot be judged.
#include <doctest/doctest.h>

#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/history/labelled.h"
#include "tests/e2e/golden/golden.h"
#include "tests/unit/tools/golden.h"
#include "tools/run/expectation.h"
#include "workloads/judges.h"
#include "workloads/registry.h"

namespace gyre::check_test {
namespace {

// What `gyre check WORDS` prints when "FILE" holds `text`, with the file's directory left out.
std::string Checked(const std::string& text, Words words) {
  const TemporaryDirectory directory;
  const std::string path = Concat(directory.path(), "/FILE");
  REQUIRE(WriteFileAtomically(path, text).ok());
  words.insert(words.begin(), "check");
  for (std::string& word : words) {
    if (word == "FILE") word = path;
  }
  std::string shown = Transcript(words);
  shown = absl::StrReplaceAll(shown, {{Concat(directory.path(), "/"), ""}});
  return shown.substr(shown.find('\n') + 1);
}

std::string Json2(const std::string& text) { return absl::StrReplaceAll(text, {{"'", "\""}}); }

TEST_CASE("notations") {
  struct Row {
    const char* text;
    const char* notation;
    const char* entries;  // of each history, or the error
  };
  const Row kRows[] = {
      {"", "edn", "0;"},
      {"{:type :invoke :f :read :process 1}\n{:type :ok :f :read :process 1 :value 3}", "edn", "2;"},
      {"[{:type :ok}]", "edn", "1;"},
      {" ; a comment\n({:type :ok}\n{:type 7})", "edn", "@line-column-entry-type-2"},
      {"[{:type :ok}\n {:a}]", "edn", "@not-edn-map-whose-last-2"},
      {"{'gyre-history':1}\n{'type':'invoke','f':'x'}\n", "gyre", "1;"},
      {"{'gyre-history':1}\n{'type':'ok','index':7}\n", "gyre", "@entry-history-index-indices-2"},
      {"{'type':'ok','index':7}\n\n{'type':'info','time':-1}\n", "json", "2;"},
      {"[{'type':'ok','f':null},\n{'type':'ok','index':-1}]", "json", "2;"},
      {"{'type':'ok'}\n{'type':'never'}\n", "json", "@line-type-must-invoke-2"},
      {"{'type':'ok'", "json", "@line-not-valid-json-2"},
      {"{'history':[{'type':'ok'}]}\n{'history':[]}\n{'history':7}\n{}\n", "cases", "@line-history-must-array"},
      {"{\n 'kind': 'echo',\n 'history': [\n{'type':'ok'}]}\n", "cases", "1;"},
      {"{'history':[{'type':'invoke'},{'type':'invoke'}]}", "cases", "2;"},
      {"{'type':'invoke'}\n{'type':'invoke'}", "json", "@entry-history-while-operation"},
      {"{'history':[{'type':'ok','process':-2}]}", "cases", "@line-entry-history-process"},
      {"INFO  jepsen.util - 4\t:invoke\t:write\t1\nINFO jepsen.core - hello\n"
       "INFO  jepsen.util - 4\t:info\t:write\t:timed-out\n", "log", "2;"},
      {"INFO  jepsen.util - 4\t:invoke\t:write\n", "log", "@line-entry-four-words"},
      {"INFO  jepsen.util - x\t:invoke\t:write 3\n", "log", "@line-process-number-keyword"},
      {"r 1 7\nw 2 0\n-----\nr 2 0\n=====\n\nw 1 7", "awdit", "6;"},
      {"w 1 7\n--\n", "awdit", "@line-not-key-value-ends"},
      {"w(1,7,0,0)\nr(1,7,1,0)\nw(2,3,0,0)\n", "plume", "4;"},
      {"w(1,7,0,0)\nr(1,7)\n", "plume", "@line-not-session-transaction-key"},
  };
  for (const Row& row : kRows) {
    CAPTURE(row.text);
    const std::string text = Json2(row.text);
    CHECK(NotationNames()[static_cast<size_t>(NotationOf(text))] == std::string(row.notation));
    std::string shown;
    ReadHistories(text, Notation::kAuto, [&](const LabelledHistory& labelled) {
      shown += labelled.history.ok() ? Concat(labelled.history->size(), ";")
                                     : Concat(labelled.history.status().message(), ";");
    });
    CHECK(shown == Golden(Json2(row.entries)));
  }
}

TEST_CASE("what is expected and what came") {
  struct Row {
    const char* expected;
    const char* result;
    const char* differences;
  };
  const Row kRows[] = {
      {"{}", "{'valid?':true}", ""},
      {"{'valid?':true}", "{'valid?':true}", ""},
      {"{'valid':true}", "{'valid?':false}", "@valid-should-true-false"},
      {"{'not':['b','a']}", "{'not':['a','b']}", ""},
      {"{'not':['a']}", "{'not':[]}", "@not-should"},
      {"{'anomaly_types':['G0']}", "{'anomaly-types':['G1c']}", "@anomaly-types-should"},
      {"{'anomaly-types':['G0','PL-1-cycle-exists']}", "{'anomaly-types':['G0']}", ""},
      {"{'lost':[1],'lost-count':1}", "{'lost':[2],'lost-count':1}", "@lost-should"},
      {"{'other':1}", "{'other':2}", ""},
  };
  for (const Row& row : kRows) {
    CAPTURE(row.expected);
    std::string shown;
    for (const std::string& each : Differences(*ParseJson(Json2(row.expected)), *ParseJson(Json2(row.result)),
                                               "lost lost-count")) {
      shown += each + ";";
    }
    CHECK(shown == Golden(Json2(row.differences)));
  }
}

TEST_CASE("every workload has a judge, and the judges are in order") {
  for (const WorkloadRow& row : Workloads()) CHECK(FindJudge(row.name()) != nullptr);
  for (size_t i = 1; i < Judges().size(); ++i) CHECK(std::string(Judges()[i - 1].kind) < Judges()[i].kind);
}

constexpr char kStale[] =
    "{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}\n"
    "{:process 1 :type :invoke :f :read :value nil}\n{:process 1 :type :ok :f :read :value nil}\n";
constexpr char kKeyed[] =
    "{:process 0 :type :invoke :f :write :value [7 1]}\n{:process 0 :type :ok :f :write :value [7 1]}\n"
    "{:process 1 :type :invoke :f :read :value [7 nil]}\n{:process 1 :type :ok :f :read :value [7 1]}\n";
constexpr char kWrite[] =
    "{:process 0 :type :invoke :f :txn :value [[:w :x 1]]}\n{:process 0 :type :ok :f :txn :value [[:w :x 1]]}\n";
constexpr char kCases[] =
    "{'id':'a','kind':'register','opts':{'init':0},'history':[{'type':'invoke','f':'read','value':null},"
    "{'type':'ok','f':'read','value':1}],'expected':{'valid?':true}}\n"
    "{'id':'b','kind':'unique-ids','history':[],'expected':{'valid?':true,'attempted-count':0}}\n"
    "{'id':'c','kind':'nothing','history':[]}\n"
    "{'id':'d','kind':'register','opts':{'nil-read':7},'history':[]}\n"
    "{'id':'e',\n";

TEST_CASE("entries whose times go back are put in the order of their times") {
  // Of each entry: process, time, type, value. One that writes is written before one that reads.
  const struct {
    const char* what;
    const char* entries;
    const char* verdict;
  } kRows[] = {
      {"both ends logged at the end", "0 0 invoke 1; 0 100 ok 1; 1 50 invoke null; 1 60 ok 0", "VALID"},
      {"a read that began later", "0 0 invoke 1; 0 40 ok 1; 2 90 invoke 2; 2 95 ok 2; 1 50 invoke null; 1 60 ok 0",
       "INVALID"},
      {"what happened at one time is concurrent", "0 0 invoke 1; 0 50 ok 1; 2 90 invoke 2; 2 95 ok 2; "
       "1 50 invoke null; 1 60 ok 0", "VALID"},
      {"but not of one process", "0 0 invoke 1; 0 50 ok 1; 2 90 invoke 2; 2 95 ok 2; 0 50 invoke null; 0 50 ok 0",
       "INVALID"},
      {"a process whose clock goes back", "0 70 invoke 1; 0 80 ok 1; 1 90 invoke null; 1 20 ok 0", "INVALID"},
  };
  for (const auto& row : kRows) {
    CAPTURE(row.what);
    std::string json, edn;
    std::istringstream entries(absl::StrReplaceAll(row.entries, {{";", ""}}));
    std::map<std::string, std::string> names;
    for (std::string process, time, type, value; entries >> process >> time >> type >> value;) {
      if (type == "invoke") names[process] = value == "null" ? "read" : "write";
      const std::string& f = names[process];
      json += Concat("{\"process\":", process, ",\"time\":", time, ",\"type\":\"", type, "\",\"f\":\"", f,
                     "\",\"value\":", value, "}\n");
      edn += Concat("{:process ", process, " :time ", time, " :type :", type, " :f :", f, " :value ",
                    value == "null" ? "nil" : value, "}\n");
    }
    for (const std::string& text : {json, edn}) {
      const std::string shown = Checked(text, {"-w", "register", "--initial", "0", "FILE"});
      CHECK_MESSAGE(shown.starts_with(row.verdict), shown);
    }
  }
}

TEST_CASE("transcripts") {
  std::string text;
  const auto show = [&](const std::string& heading, const std::string& transcript) {
    text += Concat("--- ", heading, "\n", transcript, "\n");
  };
  show("a nil that says nothing", Checked(kStale, {"-w", "register", "FILE"}));
  show("a nil that says absent", Checked(kStale, {"-w", "register", "--nil-read", "absent", "FILE"}));
  show("as JSON", Checked(kStale, {"-w", "register", "--nil-read", "absent", "--json", "FILE"}));
  show("two files", Checked(kStale, {"-w", "register", "FILE", "FILE"}));
  show("no kind", Checked(kStale, {"FILE"}));
  show("no such kind", Checked(kStale, {"-w", "registr", "FILE"}));
  show("an option of another kind", Checked(kStale, {"-w", "echo", "--initial", "1", "FILE"}));
  show("an initial value that is none", Checked(kStale, {"-w", "register", "--initial", "{", "FILE"}));
  show("opts that are none", Checked(kStale, {"-w", "register", "--opts", "[1]", "FILE"}));
  show("an operation of another model", Checked(kStale, {"-w", "mutex", "FILE"}));
  show("a history of another kind", Checked(kStale, {"-w", "lin-kv", "FILE"}));
  show("a history of keys", Checked(kKeyed, {"-w", "register", "FILE"}));
  show("no key where there should be", Checked(kStale, {"-w", "register", "--keyed", "FILE"}));
  show("an empty history", Checked("", {"-w", "register", "FILE"}));
  show("a write that nobody read", Checked(kWrite, {"-w", "txn-rw-register", "--parity", "maelstrom", "FILE"}));
  show("a write that nobody read, by our rules",
       Checked(kWrite, {"-w", "txn-rw-register", "--parity", "ours", "FILE"}));
  show("a file in another notation", Checked(kStale, {"-w", "register", "--format", "json", "FILE"}));
  show("labelled cases", Checked(Json2(kCases), {"--expect", "FILE"}));
  show("labelled cases as JSON", Checked(Json2(kCases), {"--expect", "--json", "FILE"}));
  show("a cut file", Checked("[{:type :ok :f :x}\n {:type", {"-w", "echo", "FILE"}));
  show("one case not as expected",
       Checked(Json2("{'id':'x','kind':'echo','history':[],'expected':{'valid?':false}}"), {"--expect", "FILE"}));
  CheckGolden("check.txt", text);
}

}  // namespace
}  // namespace gyre::check_test
