// Every kind of `gyre check` with histories of every kind, in every notation, by both rules: what has judged nothing
// says so, and names the kind that fits.
#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/history/history_files.h"
#include "tests/unit/checkers/notation.h"
#include "tests/unit/tools/golden.h"
#include "workloads/judges.h"

namespace gyre::kinds_test {
namespace {

struct Row {
  const char* name;
  const char* history;  // entries of process 9 are of the final phase
  const char* valid;    // the kinds that call it valid, separated by spaces
  const char* invalid;  // the kinds that call it invalid; for all others it is unknown
  const char* fits;     // the kind that is named to those others; "": none fits, or nothing can be judged
};

constexpr char kRegisters[] = "cas-register register";
constexpr char kSets[] = "g-set linear-set set set-full";

const Row kRows[] = {
    {"registers", "0:write1 0:ok 1:r 1:ok1", "cas-register register stats", "", "cas-register"},
    {"registers-wrong", "0:write1 0:ok 0:write2 0:ok 1:r 1:ok1", "stats", kRegisters, "cas-register"},
    {"registers-failed", "0:write1 0:fail 1:r 1:fail", "", "", "cas-register"},
    {"keyed", "0:write[7,1] 0:ok 0:write[8,2] 0:ok 1:r[7,null] 1:ok[7,1]", "lin-kv stats", "", "cas-register --keyed"},
    {"keyed-wrong", "0:write[7,1] 0:ok 0:write[7,2] 0:ok 1:r[7,null] 1:ok[7,1]", "stats", "lin-kv",
     "cas-register --keyed"},
    {"texts", "0:put['a','x'] 0:ok 1:get['a',null] 1:ok['a','x']", "kv stats", "", "kv"},
    {"texts-wrong", "0:put['a','x'] 0:ok 1:get['a',null] 1:ok['a','']", "stats", "kv", "kv"},
    {"locks", "0:acquire 0:ok 0:release 0:ok 1:acquire 1:ok", "mutex stats", "", "mutex"},
    {"locks-wrong", "0:acquire 0:ok 1:acquire 1:ok", "stats", "mutex", "mutex"},
    {"tokens", "0:acquire 0:ok['a',1] 0:write[1,7] 0:ok 0:release['a',1] 0:ok", "lock stats", "", "lock"},
    {"tokens-wrong", "0:acquire 0:ok['a',1] 0:write[1,7] 0:ok 1:acquire 1:ok['b',2]", "stats", "lock", "lock"},
    {"queues", "0:enqueue1 0:ok 1:dequeue 1:ok1", "fifo-queue queue stats total-queue unordered-queue", "",
     "fifo-queue"},
    {"queues-wrong", "0:enqueue1 0:ok 1:dequeue 1:ok2", "stats", "fifo-queue queue total-queue unordered-queue",
     "fifo-queue"},
    {"drains", "0:enqueue1 0:ok 1:drain 1:ok[1]", "queue stats total-queue", "", "total-queue"},
    {"drains-wrong", "0:enqueue1 0:ok 1:drain 1:ok[]", "stats", "queue total-queue", "total-queue"},
    {"sets", "0:add1 0:ok 1:r 1:ok[1]", "g-set linear-set set set-full stats", "", "set-full"},
    {"sets-wrong", "0:add1 0:ok 1:r 1:ok[1] 1:r 1:ok[]", "stats", kSets, "set-full"},
    {"messages", "0:broadcast1 0:ok 1:r 1:ok[1]", "broadcast stats", "", "broadcast"},
    {"messages-wrong", "0:broadcast1 0:ok 1:r 1:ok[1] 1:r 1:ok[]", "stats", "broadcast", "broadcast"},
    {"counters", "0:add1 0:ok 1:r 1:ok1", "counter stats", "", "counter"},
    {"counters-wrong", "0:add1 0:ok 1:r 1:ok7", "stats", "counter", "counter"},
    {"final-counters", "0:add1 0:ok 9:r 9:ok1", "counter g-counter pn-counter stats", "", "pn-counter"},
    {"final-counters-wrong", "0:add1 0:ok 9:r 9:ok7", "stats", "counter g-counter pn-counter", "pn-counter"},
    {"echoes", "0:echo1 0:ok{'echo':1}", "echo stats", "", "echo"},
    {"echoes-wrong", "0:echo1 0:ok{'echo':2}", "stats", "echo", "echo"},
    {"ids", "0:gen 0:ok1 0:gen 0:ok2", "stats unique-ids", "", "unique-ids"},
    {"ids-wrong", "0:gen 0:ok1 0:gen 0:ok1", "stats", "unique-ids", "unique-ids"},
    {"ids-failed", "0:gen 0:fail", "", "", "unique-ids"},
    {"appends", "0:txn[['append','x',1]] 0:ok 1:txn[['r','x',null]] 1:ok[['r','x',[1]]]",
     "list-append stats txn-list-append", "", "list-append"},
    {"appends-wrong", "0:txn[['append','x',1]] 0:ok 1:txn[['r','x',null]] 1:ok[['r','x',[1]]] 1:txn[['r','x',null]] "
                      "1:ok[['r','x',[]]]", "stats", "list-append txn-list-append", "list-append"},
    {"transactions", "0:txn[['w','x',1]] 0:ok 1:txn[['r','x',null]] 1:ok[['r','x',1]]",
     "multi-register rw-register stats txn-rw-register", "", "rw-register"},
    {"transactions-wrong", "0:txn[['w','x',1]] 0:fail 1:txn[['r','x',null]] 1:ok[['r','x',1]]", "stats",
     "multi-register rw-register txn-rw-register", "rw-register"},
    {"logs", "0:send[['send','x',1]] 0:ok[['send','x',[0,1]]] 1:poll[['poll']] 1:ok[['poll',{'x':[[0,1]]}]]",
     "kafka stats", "", "kafka"},
    {"logs-wrong", "0:send[['send','x',1]] 0:ok[['send','x',[0,1]]] 1:poll[['poll']] "
                   "1:ok[['poll',{'x':[[0,1],[1,1]]}]]", "stats", "kafka", "kafka"},
    {"transfers", "0:transfer7 0:ok 1:r 1:ok[3,4] 1:r 1:ok[2,5]", "bank stats", "", "bank"},
    {"transfers-wrong", "0:transfer7 0:ok 1:r 1:ok[3,4] 1:r 1:ok[3,5]", "stats", "bank", "bank"},
    {"comments", "0:write1 0:ok 0:write2 0:ok 1:r 1:ok[1,2]", "comments stats", "", "comments"},
    {"parts", "0:write1 0:ok 1:r1 1:ok[1,['b','a']]", "sequential stats", "", "sequential"},
    {"versions", "0:write[null,7] 0:ok[1,7] 1:r[null,null] 1:ok[1,7]", "stats versioned-register", "",
     "versioned-register"},
    {"strangers", "0:launch7 0:ok 1:r 1:ok[3,4]", "stats", "", ""},
    {"nothing", "", "", "", ""},
};

History HistoryOf(const Row& row) {
  std::string line = row.history;
  std::replace(line.begin(), line.end(), '\'', '"');
  std::vector<Op> ops = Parse(line).ops();
  for (Op& op : ops) op.final = op.process == ProcessId(9);
  return *History::Make(std::move(ops));
}

// The history in each notation that has a place for it.
std::map<std::string, std::string> InNotations(const Row& row) {
  const History history = HistoryOf(row);
  std::map<std::string, std::string> texts{{"edn", PrintHistory(history, HistoryFormat::kEdn)},
                                           {"gyre", PrintHistory(history, HistoryFormat::kJsonLines)}};
  const std::string& gyre = texts["gyre"];
  texts["json"] = gyre.substr(gyre.find('\n') + 1);
  std::string entries = texts["json"];
  if (!entries.empty()) entries.pop_back();
  std::replace(entries.begin(), entries.end(), '\n', ',');
  texts["cases"] = Concat("{\"id\":\"case\",\"history\":[", entries, "]}\n");
  // A log does not say which reads are final.
  const bool is_final = std::string_view(row.name).starts_with("final");
  std::istringstream lines(is_final ? "" : PrintHistory(history, HistoryFormat::kText));
  for (std::string line; std::getline(lines, line);) texts["log"] += Concat("INFO  jepsen.util - ", line, "\n");
  if (row.name == std::string_view("transactions")) {
    texts["awdit"] = "w 1 7\n-----\n=====\nr 1 7\n";
    texts["plume"] = "w(1,7,0,0)\nr(1,7,1,0)\n";
  }
  return texts;
}

bool Names(const char* kinds, std::string_view kind) {
  const std::vector<std::string> all = absl::StrSplit(kinds, ' ');
  return std::find(all.begin(), all.end(), kind) != all.end();
}

// What `--json` says of one history against its row.
std::string Problem(const Row& row, const std::string& kind, const std::string& parity, const Json& told) {
  const Json& valid = *told.Find("valid");
  const Json* error = told.Find("error");
  const std::string why = error != nullptr && error->is_string() ? error->AsString() : "";
  Json expected =
      Names(row.valid, kind) ? Json(true) : Names(row.invalid, kind) ? Json(false) : Json("unknown");
  // To Maelstrom it is invalid that nothing succeeded, and that no transaction depends on another.
  const bool failed = std::string_view(row.name).ends_with("-failed");
  const bool is_empty = row.history[0] == '\0';
  const bool is_failure = (kind == "stats" && failed) || (kind == "txn-rw-register" && is_empty);
  if (parity == "maelstrom" && is_failure) expected = false;
  if (valid != expected) return Concat("should be ", expected.Dump(), ", but is ", told.Dump());
  if (valid != Json("unknown")) return "";
  if (why.empty() && told.Find("anomaly-types")->AsArray().empty()) return Concat("gives no reason: ", told.Dump());
  if (row.fits[0] == '\0' || Names(row.fits, kind) || kind == "exceptions" || kind == "stats") return "";
  const std::string named = Concat("-w ", row.fits);
  const bool is_named = why.find(named) != why.npos || why.find("--keyed") != why.npos;
  // Nothing that succeeded: a kind that fits as well says that.
  const bool is_missing = failed && why.find("nothing was checked") != why.npos;
  return is_named || is_missing ? "" : Concat("should name ", named, ", but says: ", why);
}

TEST_CASE("no kind calls valid what it has not judged") {
  const TemporaryDirectory directory;
  Words files;
  std::vector<std::pair<const Row*, std::string>> rows;  // with the notation, as files are
  for (const Row& row : kRows) {
    for (const auto& [notation, text] : InNotations(row)) {
      files.push_back(Concat(directory.path(), "/", row.name, ".", notation));
      rows.emplace_back(&row, notation);
      REQUIRE(WriteFileAtomically(files.back(), text).ok());
    }
  }
  size_t judged = 0;
  for (const Judge& judge : Judges()) {
    for (const std::string parity : {"maelstrom", "ours"}) {
      Words words{"check", "--json", "-w", judge.kind, "--parity", parity};
      words.insert(words.end(), files.begin(), files.end());
      std::istringstream lines(Transcript(words));
      size_t next = 0;
      for (std::string line; std::getline(lines, line);) {
        if (!line.starts_with("{")) continue;
        REQUIRE(next < rows.size());
        const auto& [row, notation] = rows[next++];
        const absl::StatusOr<Json> told = ParseJson(line);
        REQUIRE(told.ok());
        const std::string problem = Problem(*row, judge.kind, parity, *told);
        if (!problem.empty()) {
          FAIL_CHECK(Concat("-w ", judge.kind, " --parity ", parity, " ", row->name, ".", notation, " ", problem));
        }
        ++judged;
      }
      CHECK(next == rows.size());
    }
  }
  CHECK(judged == Judges().size() * 2 * rows.size());
}

}  // namespace
}  // namespace gyre::kinds_test
