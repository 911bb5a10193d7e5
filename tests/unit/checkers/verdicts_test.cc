// The small checkers, as tables of histories in the notation of notation.h.
#include <doctest/doctest.h>

#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "checkers/availability.h"
#include "checkers/compose.h"
#include "checkers/echo.h"
#include "checkers/exceptions.h"
#include "checkers/fraction.h"
#include "checkers/net.h"
#include "checkers/stats.h"
#include "checkers/unique_ids.h"
#include "checkers/witness.h"
#include "sim/base/float64.h"
#include "tests/unit/checkers/notation.h"
#include "tests/e2e/golden/golden.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/sentence.h"
#include "tools/explain/words/verdict.h"

namespace gyre::verdicts_test {
namespace {

CheckOptions At(std::vector<std::string> nodes, uint32_t concurrency) {
  CheckOptions options;
  options.nodes = std::move(nodes);
  options.concurrency = concurrency;
  return options;
}

CheckOptions Maelstrom() {
  CheckOptions options;
  options.parity = Parity::kMaelstrom;
  return options;
}

TEST_CASE("verdicts merge to the worst") {
  CHECK(Merge(Validity::kValid, Validity::kUnknown) == Validity::kUnknown);
  CHECK(Merge(Validity::kInvalid, Validity::kUnknown) == Validity::kInvalid);
  Verdict good, bad;
  good.details = FromJson("{'valid?':true}");
  bad.valid = Validity::kInvalid;
  bad.details = FromJson("{'valid?':false}");
  bad.anomalies.push_back({"odd", Json()});
  const Verdict all = Compose({{"stats", good}, {"workload", bad}});
  CHECK(all.valid == Validity::kInvalid);
  CHECK(all.anomalies.size() == 1);
  CHECK(all.details.Dump() == R"({"stats":{"valid?":true},"workload":{"valid?":false},"valid?":false})");
}

TEST_CASE("a valid verdict that rests on no answer is unknown, and an unknown one has a reason") {
  Verdict verdict;
  verdict.details = FromJson("{'valid?':true}");
  verdict.missing = "no read succeeded";
  CHECK(Settled(verdict, {}, {}).valid == Validity::kUnknown);
  const std::string why = R"({"valid?":"unknown","error":"no read succeeded, so nothing was checked"})";
  CHECK(Settled(verdict, {}, {}).details.Dump() == why);
  verdict.answers = 1;
  CHECK(Settled(verdict, {}, {}).details.Dump() == R"({"valid?":true})");
  verdict.valid = Validity::kUnknown;
  CHECK(Settled(verdict, {}, {}).details.Dump() == why);
  verdict.anomalies.push_back({"no-success", Json()});
  CHECK(Settled(verdict, {}, {}).details.Dump() == R"({"valid?":"unknown"})");
}

TEST_CASE("fractions print as single-precision floats") {
  struct Row {
    uint64_t num, den;
    double printed;
  };
  // The figures of real Maelstrom runs.
  for (const Row& row : {Row{16202, 8098, 2.000741}, Row{9920, 1956, 5.0715747}, Row{5988, 1956, 3.0613496},
                         Row{238, 104, 2.2884614}, Row{24, 104, 0.23076923}, Row{10, 10, 1.0}, Row{0, 7, 0.0}}) {
    CHECK(SinglePrecision(row.num, row.den) == row.printed);
  }
}

TEST_CASE("stats") {
  struct Row {
    const char* history;
    const char* details;
  };
  for (const Row& row : {
           Row{"", "{'valid?':true,'count':0,'ok-count':0,'fail-count':0,'info-count':0,'by-f':{}}"},
           Row{"0:r", "{'valid?':true,'count':0,'ok-count':0,'fail-count':0,'info-count':0,'by-f':{}}"},
           Row{"0:r 0:ok n:start", "{'valid?':true,'count':1,'ok-count':1,'fail-count':0,'info-count':0,'by-f':{"
                                   "'read':{'valid?':true,'count':1,'ok-count':1,'fail-count':0,'info-count':0}}}"},
           Row{"0:r 0:fail 0:crash 0:info 1:add1 1:ok",
               "{'valid?':'unknown','count':3,'ok-count':1,'fail-count':1,'info-count':1,'by-f':{"
               "'add':{'valid?':true,'count':1,'ok-count':1,'fail-count':0,'info-count':0},"
               "'crash':{'valid?':'unknown','count':1,'ok-count':0,'fail-count':0,'info-count':1},"
               "'read':{'valid?':'unknown','count':1,'ok-count':0,'fail-count':1,'info-count':0}}}"},
           Row{"0:crash 0:info", "{'valid?':true,'count':1,'ok-count':0,'fail-count':0,'info-count':1,'by-f':{"
                                 "'crash':{'valid?':'unknown','count':1,'ok-count':0,'fail-count':0,'info-count':1}}}"},
       }) {
    CAPTURE(row.history);
    CHECK(CheckStats(Parse(row.history), {}).details.Dump() == FromJson(row.details).Dump());
  }
}

// An operation, "read", "write" or "cas", how it ended, and its value or error.
using End = std::tuple<const char*, OpType, Json>;

History Ended(const std::vector<End>& ends) {
  std::vector<Op> ops;
  for (const auto& [f, type, answer] : ends) {
    Op op;
    op.f = Atom(f);
    op.index = OpIndex(static_cast<uint32_t>(ops.size()));
    ops.push_back(op);
    op.type = type;
    (type == OpType::kOk ? op.value : op.error) = answer;
    op.index = OpIndex(static_cast<uint32_t>(ops.size()));
    ops.push_back(op);
  }
  return History::Make(std::move(ops)).value();
}

TEST_CASE("stats: that nothing succeeded is unknown, with the commonest error; invalid for who wants availability") {
  const Json no_leader = Json::Array{"temporarily-unavailable", "no leader"};
  const Json no_text = Json::Array{"temporarily-unavailable", Json()};
  const struct {
    History history;
    const char* text;
  } kRows[] = {
      {Ended({{"read", OpType::kFail, no_leader},
              {"write", OpType::kFail, no_leader},
              {"cas", OpType::kFail, no_leader}}), "@no-operation-succeeded-failed"},
      {Ended({{"read", OpType::kFail, no_leader},
              {"write", OpType::kInfo, "net-timeout"},
              {"cas", OpType::kFail, no_leader}}), "@no-operation-succeeded-failed-2"},
      {Ended({{"read", OpType::kOk, {}}, {"write", OpType::kFail, no_text}}), "@no-write-operation-succeeded"},
      {Ended({{"echo", OpType::kInfo, "net-timeout"}, {"echo", OpType::kInfo, "net-timeout"}}),
       "@no-echo-ended-without-known"},
      {Ended({{"echo", OpType::kFail, Json::Array{99, Json()}}}), "@no-echo-succeeded-failed"},
  };
  CheckOptions available;
  available.availability_asked = true;
  for (const auto& row : kRows) {
    const Verdict verdict = CheckStats(row.history, {});
    REQUIRE(verdict.anomalies.size() == 1);
    CHECK(verdict.anomalies[0].kind == "no-success");
    CHECK(TextOf(verdict.anomalies[0], row.history, {}) == Golden(row.text));
    CHECK(verdict.valid == Validity::kUnknown);
    CHECK(CheckStats(row.history, Maelstrom()).valid == Validity::kInvalid);
    CHECK(CheckStats(row.history, available).valid == Validity::kInvalid);
  }
}

TEST_CASE("stats: a valid run of which hardly anything succeeded, or no read returned anything, means little") {
  const auto many = [](int count, const char* f, OpType type, const Json& value) {
    std::vector<End> ends(static_cast<size_t>(count), End{f, type, value});
    return ends;
  };
  const auto both = [](std::vector<End> a, const std::vector<End>& b) {
    a.insert(a.end(), b.begin(), b.end());
    return Ended(a);
  };
  const Json no_leader = Json::Array{"temporarily-unavailable", "no leader"};
  const std::vector<End> refused = many(19, "write", OpType::kFail, no_leader);
  const auto reads = [&](const char* value) { return many(10, "read", OpType::kOk, FromJson(value)); };
  const auto txns = [&](const char* value) { return many(10, "txn", OpType::kOk, FromJson(value)); };
  const std::string nothing = "@none-reads-returned-anything";
  const std::pair<History, std::string> kRows[] = {
      {both(refused, many(1, "write", OpType::kOk, 1)), "@hardly-any-operation-succeeded"},
      {both(refused, many(3, "write", OpType::kOk, 1)), ""},
      {Ended(reads("null")), nothing},
      {Ended(reads("[]")), nothing},
      {Ended(reads("[0,null]")), nothing},
      {Ended(reads("[0,1]")), ""},
      {both(reads("[]"), many(1, "read", OpType::kOk, Json::Array{1})), ""},
      {Ended(txns("[['r',1,null],['append',1,2]]")), nothing},
      {Ended(txns("[['r',1,[3]]]")), ""},
      {Ended(txns("[['w',1,3]]")), ""},
      {Ended(many(10, "poll", OpType::kOk, FromJson("[['poll',{}]]"))), nothing},
      {Ended(many(9, "read", OpType::kOk, Json())), ""},
  };
  for (const auto& [history, text] : kRows) {
    const std::optional<Anomaly> doubt = WhyValidMeansLittle(history);
    CHECK((doubt.has_value() ? TextOf(*doubt, history, {}) : "") == Golden(text));
  }
}

// `reads` of which `ok` succeed, and `cas` of which none does: `mismatches` say that there was another value, the
// others that nobody was there.
History AllCasFail(int reads, int ok, int cas, int mismatches) {
  std::string line;
  for (int i = 0; i < reads; ++i) line += i < ok ? "0:r 0:ok " : "0:r 0:fail ";
  History plain = Parse(line);
  std::vector<Op> ops = plain.ops();
  for (int i = 0; i < cas; ++i) {
    Op op = ops[0];
    op.f = Atom("cas");
    op.index = OpIndex(static_cast<uint32_t>(ops.size()));
    op.time = ops.back().time;
    ops.push_back(op);
    op.type = OpType::kFail;
    op.error = Json::Array{i < mismatches ? "precondition-failed" : "temporarily-unavailable", "text"};
    op.index = OpIndex(static_cast<uint32_t>(ops.size()));
    ops.push_back(op);
  }
  return History::Make(std::move(ops)).value();
}

TEST_CASE("stats: a system that reads but can change nothing is not convicted by its cas") {
  const auto judged = [](OpType write) {
    std::vector<End> ends(100, End{"read", OpType::kOk, 1});
    ends.resize(120, End{"write", write, "net-timeout"});
    ends.resize(200, End{"cas", OpType::kInfo, "net-timeout"});
    return CheckStats(Ended(ends), {}).valid;
  };
  CHECK(judged(OpType::kInfo) == Validity::kUnknown);
  CHECK(judged(OpType::kOk) == Validity::kInvalid);
}

TEST_CASE("stats: where every cas may have failed by chance, it takes more operations to tell") {
  struct Row {
    int reads, ok, cas, mismatches;
    Validity ours;
  };
  for (const Row& row : {
           Row{20, 20, 20, 20, Validity::kUnknown},   // 0.8^20: one run in 90
           Row{20, 20, 69, 69, Validity::kUnknown},
           Row{20, 20, 70, 70, Validity::kInvalid},
           Row{20, 20, 70, 1, Validity::kInvalid},
           Row{20, 20, 6, 0, Validity::kUnknown},     // it may have been a fault
           Row{20, 20, 7, 0, Validity::kInvalid},     // never even compared, where all else works
           Row{20, 18, 7, 0, Validity::kInvalid},
           Row{20, 17, 7, 0, Validity::kUnknown},
           Row{20, 10, 139, 50, Validity::kUnknown},  // half of them found nobody
           Row{20, 10, 140, 50, Validity::kInvalid},
           Row{20, 0, 500, 0, Validity::kUnknown},    // nothing succeeds: it may have been a fault
       }) {
    CAPTURE(row.cas);
    const History history = AllCasFail(row.reads, row.ok, row.cas, row.mismatches);
    CHECK(CheckStats(history, {}).valid == row.ours);
    CheckOptions maelstrom;
    maelstrom.parity = Parity::kMaelstrom;
    CHECK(CheckStats(history, maelstrom).valid == Validity::kInvalid);
  }
  const History history = AllCasFail(20, 19, 18, 18);
  const Verdict verdict = CheckStats(history, {});
  REQUIRE(verdict.anomalies.size() == 1);
  CHECK(verdict.anomalies[0].kind == "no-success");
  CHECK(TextOf(verdict.anomalies[0], history, {}) == Golden("@no-cas-operation-succeeded"));
  CHECK(verdict.details.Find("valid?")->AsString() == "unknown");
  CHECK(verdict.details.Find("by-f")->Find("cas")->Find("valid?")->AsString() == "unknown");
  CHECK(*verdict.details.Find("by-f")->Find("read")->Find("valid?") == Json(true));
}

TEST_CASE("stats: no cas succeeds where they were all sent to a node that is cut off") {
  // Process 0 writes at n0; process 1 writes and compares at n1, which knows no leader for most of the time.
  std::vector<Op> ops;
  const auto add = [&ops](uint32_t process, const char* f, OpType type, const char* error) {
    Op op;
    op.process = ProcessId(process);
    op.f = Atom(f);
    for (OpType half : {OpType::kInvoke, type}) {
      op.index = OpIndex(static_cast<uint32_t>(ops.size()));
      op.type = half;
      if (half != OpType::kInvoke && error != nullptr) op.error = Json::Array{error, "text"};
      ops.push_back(op);
    }
  };
  for (int i = 0; i < 200; ++i) {
    const bool there = i < 30;
    add(0, "write", OpType::kOk, nullptr);
    add(1, "write", there ? OpType::kOk : OpType::kFail, there ? nullptr : "temporarily-unavailable");
    add(1, "cas", OpType::kFail, there ? "precondition-failed" : "temporarily-unavailable");
  }
  const History history = History::Make(std::move(ops)).value();
  CheckOptions options;
  CHECK(CheckStats(history, options).valid == Validity::kInvalid);  // as one system that is mostly there
  options.nodes = {"n0", "n1"};
  options.concurrency = 2;
  CHECK(CheckStats(history, options).valid == Validity::kUnknown);
}

// A register of five values whose server is there for a part of the time, in stretches.
TEST_CASE("stats: of right registers none is convicted, of those whose cas never works all are, given 200") {
  for (uint64_t seed = 0; seed < 3000; ++seed) {
    Draw draw(seed, "stats", 0);
    const uint64_t there = 3 + draw.Below(8);  // of ten
    int reads = 0, ok = 0, cas = 0, mismatches = 0;
    bool succeeded = false, is_there = true;
    const uint64_t count = 5 + draw.Below(400);
    for (uint64_t i = 0; i < count; ++i) {
      if (draw.Below(8) == 0) is_there = draw.Below(10) < there;
      if (draw.Below(2) == 0) {
        ++reads;
        ok += is_there ? 1 : 0;
      } else {
        ++cas;
        const bool mismatch = draw.Below(5) != 0;
        if (is_there && mismatch) ++mismatches;
        if (is_there && !mismatch) succeeded = true;
      }
    }
    if (cas == 0 || ok == 0) continue;
    if (!succeeded) CHECK(CheckStats(AllCasFail(reads, ok, cas, mismatches), {}).valid == Validity::kUnknown);
    // The same requests, to a server that never says yes.
    if (is_there && cas >= 200 && ok * 2 >= reads) {
      CHECK(CheckStats(AllCasFail(reads, ok, cas, cas), {}).valid == Validity::kInvalid);
    }
  }
}

TEST_CASE("availability") {
  struct Row {
    const char* goal;
    const char* history;
    Validity valid;
    const char* fraction;
  };
  std::string nine_of_ten = "0:r 0:fail";
  for (int i = 0; i < 9; ++i) nine_of_ten += " 0:r 0:ok";
  for (const Row& row : {
           Row{"", "0:r 0:fail", Validity::kValid, "0.0"},
           Row{"total", "", Validity::kValid, "1.0"},
           Row{"total", "0:r 0:ok", Validity::kValid, "1.0"},
           Row{"total", "0:r 0:ok 1:r", Validity::kInvalid, "0.5"},
           Row{"0.5", "0:r 0:ok 1:r", Validity::kValid, "0.5"},
           Row{"0.51", "0:r 0:ok 1:r", Validity::kInvalid, "0.5"},
           Row{"0.9", nine_of_ten.c_str(), Validity::kValid, "0.9"},
           Row{"0", "0:r n:start", Validity::kValid, "0.0"},
       }) {
    CAPTURE(row.goal);
    CAPTURE(row.history);
    const absl::StatusOr<AvailabilityGoal> goal = ParseAvailability(row.goal);
    REQUIRE(goal.ok());
    const Verdict verdict = CheckAvailability(Parse(row.history), *goal);
    CHECK(verdict.valid == row.valid);
    CHECK(*verdict.details.Find("ok-fraction") == FromJson(row.fraction));
  }
  const AvailabilityGoal nine_tenths = *ParseAvailability("0.9");
  CHECK(CheckAvailability(Parse(nine_of_ten), nine_tenths, Parity::kMaelstrom).valid == Validity::kInvalid);
  const History history = Parse("0:r 0:fail 0:r 0:ok");
  const Verdict verdict = CheckAvailability(history, nine_tenths);
  REQUIRE(verdict.anomalies.size() == 1);
  CHECK(TextOf(verdict.anomalies[0], history, {}) == Golden("@only-operations-succeeded"));
  for (const char* bad : {"1.1", "-1", "half", ".", "0.1.2", "0.12345678901", "99999999999999999999"}) {
    CAPTURE(bad);
    CHECK(ParseAvailability(bad).status().message() == Golden("@availability-must-total-fraction", {{"bad", bad}}));
  }
}

TEST_CASE("exceptions are told, most frequent first") {
  CHECK(CheckExceptions(Parse("0:r 0:ok")).details.Dump() == R"({"valid?":true})");
  const Verdict verdict = CheckExceptions(Parse("0:r 0:info!Rare 1:r 1:info!Often 2:r 2:info!Often 3:r 3:info"));
  CHECK(verdict.valid == Validity::kValid);
  CHECK(verdict.details ==
        FromJson("{'valid?':true,'exceptions':["
                 "{'count':2,'class':'Often','example':{'index':3,'time':3000000,'type':':info','process':1,"
                 "'f':':read','value':null,'exception':{'class':'Often','message':'it went wrong'}}},"
                 "{'count':1,'class':'Rare','example':{'index':1,'time':1000000,'type':':info','process':0,'f':':read',"
                 "'value':null,'exception':{'class':'Rare','message':'it went wrong'}}}]}"));
}

TEST_CASE("net") {
  const NetTraffic traffic{{22, 21, 22}, {20, 20, 20}, {2, 1, 2}};
  CHECK(CheckNet(Parse("0:r 0:ok 0:r n:start"), traffic).details ==
        FromJson("{'all':{'send-count':22,'recv-count':21,'msg-count':22,'msgs-per-op':11},"
                 "'clients':{'send-count':20,'recv-count':20,'msg-count':20},"
                 "'servers':{'send-count':2,'recv-count':1,'msg-count':2,'msgs-per-op':1},'valid?':true}"));
  CHECK(CheckNet(History(), traffic).details.Find("all")->Find("msgs-per-op") == nullptr);
}

TEST_CASE("echo") {
  struct Row {
    const char* history;
    Validity valid;
    const char* errors;
  };
  for (const Row& row : {
           Row{"", Validity::kUnknown, "[]"},
           Row{"0:echo1 0:info", Validity::kUnknown, "[]"},
           Row{"0:echo1", Validity::kUnknown, "[]"},
           Row{"0:echo1 0:ok{'echo':1}", Validity::kValid, "[]"},
           Row{"0:echo1 0:ok{'echo':1,'type':'echo_ok'} 0:echo2 0:info", Validity::kValid, "[]"},
           Row{"0:echo1 0:ok{'echo':2}", Validity::kInvalid,
               "[['Expected a message with :echo',1,'But received',{'echo':2}]]"},
           Row{"0:echo1 0:ok{}", Validity::kInvalid, "[['Expected a message with :echo',1,'But received',{}]]"},
           Row{"0:echo1 0:fail", Validity::kInvalid, "[['Expected a message with :echo',1,'But received',1]]"},
       }) {
    CAPTURE(row.history);
    const Verdict verdict = Settled(CheckEcho(Parse(row.history), {}), {}, {});
    CHECK(verdict.valid == row.valid);
    CHECK(*verdict.details.Find("errors") == FromJson(row.errors));
    const Validity parity = row.valid == Validity::kUnknown ? Validity::kValid : row.valid;
    CHECK(CheckEcho(Parse(row.history), Maelstrom()).valid == parity);
  }
}

TEST_CASE("echo in words") {
  struct Row {
    const char* history;
    const char* text;
  };
  for (const Row& row : {
           Row{"0:echo'hi' 5:echo'hi' 5:ok{'echo':'ho'}", "@process-asked-got-ho"},
           Row{"0:echo'hi' 0:ok{'ohce':1}", "@process-asked-reply-no-echo"},
           Row{"0:echo'hi' 0:fail", "@process-asked-refused-null"},
           Row{"0:echo9007199254740993 0:ok{'echo':9007199254740992}", "@process-asked-echo-got"},
       }) {
    CAPTURE(row.history);
    const History history = Parse(row.history);
    const CheckOptions options = At({"n1", "n2"}, 4);
    const Verdict verdict = CheckEcho(history, options);
    REQUIRE(verdict.anomalies.size() == 1);
    CHECK(TextOf(verdict.anomalies[0], history, options) == Golden(row.text));
  }
}

TEST_CASE("integers that float64 changed") {
  struct Row {
    const char* sent;
    const char* received;
    bool changed;
  };
  for (const Row& row : {
           Row{"9007199254740993", "9007199254740992", true},
           Row{"9007199254740993", "9007199254740992.0", true},
           Row{"9007199254740993", "9007199254740993", false},
           Row{"9223372036854775807", "9223372036854775808", true},
           Row{"9223372036854775807", "9223372036854776000", true},  // as JavaScript prints it
           Row{"18446744073709551617", "1.8446744073709552e19", true},
           Row{"7", "8", false},
           Row{"7", "'7'", false},
           Row{"9007199254740993", "9007199254740996", false},
       }) {
    CAPTURE(row.sent);
    CAPTURE(row.received);
    CHECK(ChangedByFloat64(FromJson(row.sent), FromJson(row.received)) == row.changed);
  }
}

TEST_CASE("values that came back changed") {
  struct Row {
    const char* sent;
    const char* received;
    const char* text;
  };
  for (const Row& row : {
           Row{"0", "'0'", "@sent-came-back-string"},
           Row{"'0'", "0", "@sent-came-back-no"},
           Row{"0", "'1'", ""},
           Row{"0", "1", ""},
           Row{"'0'", "'0'", ""},
       }) {
    CAPTURE(row.sent);
    CHECK(HowItChanged(FromJson(row.sent), FromJson(row.received)) == Golden(row.text));
  }
}

TEST_CASE("unique ids") {
  struct Row {
    const char* history;
    Validity valid;
    const char* details;  // but valid?
  };
  for (const Row& row : {
           Row{"", Validity::kUnknown,
               "{'attempted-count':0,'acknowledged-count':0,'duplicated-count':0,'duplicated':{},'range':[null,null]}"},
           Row{"0:gen 0:info", Validity::kUnknown,
               "{'attempted-count':1,'acknowledged-count':0,'duplicated-count':0,'duplicated':{},'range':[null,null]}"},
           Row{"0:gen 0:ok7 1:gen 1:ok3", Validity::kValid,
               "{'attempted-count':2,'acknowledged-count':2,'duplicated-count':0,'duplicated':{},'range':[3,7]}"},
           Row{"0:gen 0:ok1 1:gen 1:ok'1' 0:gen 0:ok[1]", Validity::kValid,
               "{'attempted-count':3,'acknowledged-count':3,'duplicated-count':0,'duplicated':{},'range':[1,[1]]}"},
           Row{"0:gen 0:ok{'a':1,'b':2} 1:gen 1:ok{'b':2,'a':1}", Validity::kInvalid,
               "{'attempted-count':2,'acknowledged-count':2,'duplicated-count':1,"
               "'duplicated':{'{\\'a\\':1,\\'b\\':2}':2},'range':[{'a':1,'b':2},{'a':1,'b':2}]}"},
           Row{"0:gen 0:ok7 1:gen 1:ok7 1:gen 1:fail7", Validity::kInvalid,
               "{'attempted-count':3,'acknowledged-count':2,'duplicated-count':1,'duplicated':{'7':2},'range':[7,7]}"},
       }) {
    CAPTURE(row.history);
    const Verdict verdict = Settled(CheckUniqueIds(Parse(row.history), {}), {}, {});
    CHECK(verdict.valid == row.valid);
    Json expected = FromJson(row.details);
    for (const Json::Member& member : expected.AsObject()) {
      CAPTURE(member.first);
      CHECK(*verdict.details.Find(member.first) == member.second);
    }
  }
  CHECK(CheckUniqueIds(History(), Maelstrom()).valid == Validity::kValid);
}

TEST_CASE("unique ids in words") {
  History history = Parse("0:gen 1:gen 0:ok7 1:ok7");
  Verdict verdict = CheckUniqueIds(history, {});
  REQUIRE(verdict.anomalies.size() == 1);
  CHECK(TextOf(verdict.anomalies[0], history, At({"n1", "n2"}, 2)) == Golden("@id-given-process-process"));
  CHECK(verdict.anomalies[0].witness.Dump() == R"({"id":7,"count":2,"ops":[[0,2],[1,3]]})");
  history = Parse("0:gen 0:ok1e300 0:gen 0:ok1e300 0:gen 0:ok1e300 0:gen 0:ok1e300");
  verdict = CheckUniqueIds(history, {});
  REQUIRE(verdict.anomalies.size() == 1);
  CHECK(TextOf(verdict.anomalies[0], history, {}) == Golden("@id-given-process-others-id"));
}

}  // namespace
}  // namespace gyre::verdicts_test
