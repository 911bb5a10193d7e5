#include "tools/search/cause/cause.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tests/e2e/golden/golden.h"
#include "tests/unit/tools/golden.h"
#include "tools/explain/story/cause_words.h"
#include "tools/search/cause/blame.h"
#include "tools/trace/log_line.h"
#include "tools/trace/recorder.h"

namespace gyre::cause_test {
namespace {

// Events between "; ", each with its time in ms: "1 send n0 n1 {...}", "5 get 0" and "5 drop 0" of the first message,
// "5 miss 0" if its receiver is down, "6 log n1 text", "7 start n1", "7 death n1", "8 fault {...}",
// "9 find n1 {...}". Bodies have ' for ".
Trace TraceOf(std::string script) {
  using Kind = TraceEvent::Kind;
  std::replace(script.begin(), script.end(), '\'', '"');
  Trace trace;
  trace.endpoints = {{"n0"}, {"n1"}, {"n2"}, {"c1", NodeRole::kClient}};
  std::vector<TraceEvent> sends;
  for (const absl::string_view line : absl::StrSplit(script, "; ")) {
    const std::vector<std::string> words = absl::StrSplit(line, absl::MaxSplits(' ', 3));
    const Instant time = Instant() + Milliseconds(std::stoi(words[0]));
    const uint32_t node = trace.EndpointOf(words[2]);
    if (words[1] == "send") {
      if (trace.IsClient(node)) trace.events.push_back({Kind::kDecision, time, 0, 0, 0, "operation", words[0], 1});
      const uint32_t peer = trace.EndpointOf(words[3].substr(0, 2));
      sends.push_back({Kind::kSend, time, node, peer, sends.size(), words[3].substr(3)});
      trace.events.push_back(sends.back());
    } else if (words[1] == "get" || words[1] == "drop" || words[1] == "miss") {
      const TraceEvent& send = sends.at(std::stoul(words[2]));
      const bool is_lost = words[1] != "get";
      const char* reason = words[1] == "drop" ? "loss" : "node-down";
      trace.events.push_back({Kind::kDecision, time, 0, 0, send.message, "delay", words[2], (time - send.time).ns()});
      trace.events.push_back(
          {is_lost ? Kind::kDrop : Kind::kReceive, time, send.peer, send.node, send.message, is_lost ? reason : ""});
    } else if (words[1] == "fault") {
      trace.events.push_back({Kind::kFault, time, 0, 0, 0, words[2]});
    } else if (words[1] == "find") {
      trace.events.push_back({.kind = Kind::kFinding, .time = time, .node = node, .facts = words[3]});
    } else {
      const Kind kind = words[1] == "log" ? Kind::kLog : words[1] == "start" ? Kind::kStart : Kind::kDeath;
      trace.events.push_back({kind, time, node, 0, 0, words.size() > 3 ? words[3] : ""});
    }
  }
  return Linked(TraceFromJson(ToJson(trace)));
}

// The sentence about the first fact of that pattern, after a way through cause.json; empty if there is none.
// The failure is about the operation of the last event, or else the first operation.
std::string SentenceOf(const char* script, std::string_view pattern) {
  const Trace trace = TraceOf(script);
  Symptom symptom{{}, trace.size() - 1};
  const EventId root = trace.events.back().root != kNoEvent ? trace.events.back().root : trace[0].root;
  if (root != kNoEvent) symptom.requests = {root};
  const RunFacts facts(trace, symptom);
  for (const auto& [id, trait] : facts.traits()) {
    if (trait.pattern->name != pattern || trait.facts.empty()) continue;
    Cause cause;
    cause.blame = BlameOf({trait.pattern, trait.facts[0], 0, {}, {}}, {"newest", 0}, facts, trace);
    const Cause read = CauseFromJson(ToJson(cause)).value();
    CHECK(ToJson(read) == ToJson(cause));
    return InWords(read).why;
  }
  return "";
}

TEST_CASE("facts of a run, in words") {
  const struct {
    const char* pattern;
    const char* script;
    const char* sentence;
  } kRows[] = {
      {"overtaken", "1 send n0 n1 {'type':'sum','n':1}; 2 send n0 n1 {'type':'sum','n':2}; 3 get 1; 9 get 0",
       "@got-sum-sent-after"},
      {"overtaken", "1 send n0 n1 {'type':'sum'}; 2 send n0 n1 {'type':'sum'}; 3 get 0; 9 get 1", ""},
      {"twice", "1 send n0 n1 {'type':'add'}; 3 get 0; 9 get 0", "@got-add-twice-network"},
      {"lost-for-good", "1 send n0 n1 {'type':'\\u001b[2J{e}'}; 1 drop 0", "@sent-lost-never-sent"},
      {"lost-for-good", "1 send n0 n1 {'type':'a','msg_id':1}; 1 drop 0; 5 send n0 n1 {'type':'a','msg_id':2}", ""},
      {"asked-again",
       "1 send n0 n1 {'type':'add'}; 2 get 0; 2 send n1 n0 {'type':'ok'}; 2 drop 1; 8 send n0 n1 {'type':'add'}; "
       "9 get 2",
       "@got-add-twice-sent"},
      {"asked-again",
       "1 send n0 n1 {'type':'hi'}; 2 get 0; 2 send n1 n0 {'type':'ok'}; 3 get 1; 8 send n0 n1 {'type':'hi'}; 9 get 2",
       ""},
      {"answered-early",
       "1 send c1 n0 {'type':'put'}; 2 get 0; 2 send n0 n1 {'type':'copy'}; 2 send n0 c1 {'type':'ok'}; 9 get 1",
       "@answered-ok-before-copy"},
      {"answered-early",  // with a majority
       "1 send c1 n0 {'type':'put'}; 2 get 0; 2 send n0 n1 {'type':'copy'}; 2 send n0 n2 {'type':'copy'}; 3 get 2; "
       "3 send n2 n0 {'type':'ok'}; 4 get 3; 4 send n0 c1 {'type':'ok'}; 9 get 1",
       ""},
      {"unanswered",
       "1 send c1 n0 {'type':'put','msg_id':1}; 2 get 0; 2 send n0 n1 {'type':'copy','msg_id':1}; 2 drop 1; "
       "502 send n0 c1 {'type':'ok','in_reply_to':1}",
       "@sent-copy-got-no"},
      {"unanswered",  // the second attempt is answered
       "1 send c1 n0 {'type':'put','msg_id':1}; 2 get 0; 2 send n0 n1 {'type':'copy','msg_id':1}; 2 drop 1; "
       "300 send n0 n1 {'type':'copy','msg_id':2}; 301 get 2; 301 send n1 n0 {'in_reply_to':2}; 302 get 3; "
       "502 send n0 c1 {'type':'ok','in_reply_to':1}",
       ""},
      {"unanswered",  // and says so
       "1 send c1 n0 {'type':'put','msg_id':1}; 2 get 0; 2 send n0 n1 {'type':'copy','msg_id':1}; 2 drop 1; "
       "502 send n0 c1 {'type':'error','code':0,'in_reply_to':1}",
       ""},
      {"forgets", "0 start n0; 1 log n0 in term 8; 2 death n0; 3 start n0; 4 log n0 in term 2",
       "@after-restart-logged-term"},
      {"falls", "1 send n0 n1 {'type':'a','key':1,'v':5}; 2 send n0 n1 {'type':'a','key':2,'v':1}", ""},
      {"two-nodes", "1 log n0 leads term 3; 5 log n1 leads term 3", "@two-nodes-claimed-same"},
  };
  for (const auto& row : kRows) {
    CAPTURE(std::string(row.script));
    CHECK(SentenceOf(row.script, row.pattern) == Golden(row.sentence));
  }
}

TEST_CASE("a stored cause keeps its sentence, although no search finds its pattern") {
  const char* const kSentences[] = {"@got-add-twice-no",         "@got-add-twice-after", "@got-before-earlier-lost",
                                    "@other-lost-messages-like", "@sent-do-got-no",      "@answered-put-error-code"};
  const std::vector<std::string> lines =
      absl::StrSplit(ReadFile(SourceRoot() + "/tests/e2e/golden/old-causes.jsonl").value(), '\n', absl::SkipEmpty());
  REQUIRE(lines.size() == std::size(kSentences));
  for (size_t i = 0; i < lines.size(); ++i) {
    CHECK(InWords(CauseFromJson(ParseJson(lines[i]).value()).value()).why == Golden(kSentences[i]));
  }
}

TEST_CASE("a message that is put in order arrives just before the one that overtook it") {
  const Trace trace = TraceOf("1 send n0 n1 {}; 2 send n0 n1 {}; 5 get 1; 9 get 0");
  const RunConfig config;
  Remedies remedies(config, trace);
  remedies.InOrder(3, OvertakerOf(trace, 3));
  REQUIRE(remedies.all().size() == 1);
  CHECK(remedies.all()[0].overrides.back().key == "0");
  CHECK(remedies.all()[0].overrides.back().value == Microseconds(3999).ns());
}

// The cross-check of the first fact of that pattern, as "+delay 1=8001" for each override of a run that must pass and
// "-..." of one that must fail; times in us.
std::string CrossCheckOf(const char* script, std::string_view pattern) {
  const Trace trace = TraceOf(script);
  const Symptom symptom{{}, trace.size() - 1};
  const RunFacts facts(trace, symptom);
  const RunConfig config;
  std::string text;
  for (const auto& [id, trait] : facts.traits()) {
    if (trait.pattern->name != pattern || trait.facts.empty()) continue;
    CrossCheck check{facts, {config, trace}, {config, trace}};
    trait.pattern->cross_check(trait.facts[0], &check);
    for (const auto& [sign, remedies] : {std::pair("+", &check.alike), std::pair("-", &check.shams)}) {
      for (const Remedy& remedy : remedies->all()) {
        for (const Decision& each : remedy.overrides) {
          if (each.value == 0) continue;
          text += Concat(sign, each.kind, " ", each.key, "=", each.kind == "delay" ? each.value / 1000 : each.value);
        }
      }
    }
  }
  return text;
}

TEST_CASE("a cross-check undoes a fact in another way, and stirs the run without undoing it") {
  CHECK(CrossCheckOf("1 send n0 n1 {}; 2 send n0 n1 {}; 5 get 1; 9 get 0", "overtaken") ==
        "+delay 1=7001-delay 0=4001");
  CHECK(CrossCheckOf("1 send n0 n1 {}; 3 get 0; 9 get 0", "twice") == "+delay 0=8000");
  CHECK(CrossCheckOf("1 send n0 n1 {'type':'add'}; 2 get 0; 2 send n1 n0 {'type':'ok'}; 2 drop 1; "
                     "8 send n0 n1 {'type':'add'}; 9 get 2; 20 send n0 n1 {'type':'add'}; 21 drop 3",
                     "asked-again") == "+loss 3=1+loss 0=1");
}

TEST_CASE("conduct is suspect only if runs that fail share it and runs that pass do not") {
  const Trace wrong = TraceOf("1 log n0 leads term 3; 5 log n1 leads term 3");
  const Trace right = TraceOf("1 log n0 leads term 3; 5 log n1 leads term 4");
  const Symptom symptom{{}, 1};
  const RunFacts facts(wrong, symptom);
  const auto suspects = [&](size_t failing, const Trace& passing) {
    std::vector<Peer> peers(failing, {Peer::Group::kOtherSeed, Instant(), true, TalliesFor(facts, facts)});
    peers.resize(20, {Peer::Group::kOtherSeed, Instant(), false, TalliesFor(facts, RunFacts(passing, symptom))});
    return Suspects(facts, peers).size();
  };
  CHECK(suspects(6, right) == 1);
  CHECK(suspects(6, wrong) == 0);
  CHECK(suspects(0, right) == 0);
}

TEST_CASE("a node that is paused instead of killed misses the same messages, and no later kill finds it") {
  const Trace trace = TraceOf(
      "1 fault {'f':'kill','nodes':['n0','n1']}; 1 death n0; 1 death n1; 2 send n2 n0 {}; "
      "3 miss 0; 5 start n0; 6 start n1");
  const auto on = [](const Json::Array& nodes) { return Json::ObjectOf({{"nodes", nodes}}); };
  RunConfig config;
  config.faults = {{Milliseconds(1), "kill", "one", on({"n0", "n1"})}, {Milliseconds(4), "kill", "one", on({"n0"})}};
  Remedies remedies(config, trace);
  remedies.Paused(1, 0);
  REQUIRE(remedies.all().size() == 1);
  const RunConfig paused = remedies.all()[0].AppliedTo(config);
  CHECK(paused.faults == std::vector<Fault>{{Milliseconds(1), "kill", "one", on({"n1"})},
                                            {Milliseconds(1), "pause", "one", on({"n0"})},
                                            {Milliseconds(5), "resume", ""}});
  REQUIRE(paused.overrides.size() == 1);
  CHECK(paused.overrides[0].kind == "loss");
}

TEST_CASE("the turning point is a step from passing to failing") {
  const auto words = [](std::string_view fails) {
    std::vector<Peer> peers;
    for (const char each : fails) {
      peers.push_back({Peer::Group::kNearest, Instant() + Seconds(std::ssize(peers)), each == 'x', {}});
    }
    Cause cause;
    cause.turning_point = TurningPointOf(peers);
    return InWords(cause).evidence;
  };
  CHECK(words(".x....xxxx") == Golden("@other-chances-earlier-runs"));
  for (const char* none : {"xxxxxxxx", "........", "xxxx....", ".x.x.x.x.x."}) CHECK(words(none).empty());
}

TEST_CASE("numbers of a log line are named by the word before them") {
  const Utterance line = UtteranceOfLine("2030-01-01 00:00:02 leads term 3; last=17 of term 1.");
  CHECK(line.type == "# leads term # last # of term # ");
  CHECK(line.Find("term")->value == Json(3));
  CHECK(line.Find("last")->value == Json(17));
  CHECK(line.Find("term 2")->value == Json(1));
  CHECK(MeaningOfLogLine("2af2725a469ab74d became leader at term 31") == Golden("@becomes-leader-term"));
  CHECK(MeaningOfLogLine("leads term 3").empty());
}

}  // namespace
}  // namespace gyre::cause_test
