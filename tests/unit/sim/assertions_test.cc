#include "sim/loop/assertions.h"

#include <doctest/doctest.h>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "tests/e2e/golden/golden.h"
#include "tools/explain/words/findings.h"

namespace gyre::assertions_test {
namespace {

// A run of two nodes, whose second has written `pieces`: each assertion, with a + if it was met, and each finding.
std::string Told(const std::vector<std::string>& pieces) {
  JournalWriter journal;
  Findings findings(&journal);
  const std::vector<std::string> names = {"n1", "n2"};
  Assertions assertions(&names, &findings);
  for (const std::string& piece : pieces) {
    const std::string whole = absl::StrReplaceAll(piece, {{"AA", "\"antithesis_assert\""}});
    assertions.Read(1, Assertions::Stream::kLog, whole, Instant(5));
  }
  assertions.End(1, Instant(5));
  std::vector<std::string> told;
  for (const AssertionSeen& seen : assertions.Seen()) told.push_back(Concat(seen.met ? "+" : "-", NameOf(seen)));
  for (const RunFinding& finding : findings.Take(Instant(5))) {
    const std::string_view counts = finding.invalidates ? "WRONG " : finding.casts_doubt ? "DOUBTFUL " : "";
    told.push_back(Concat(counts, finding.kind, ": ", InWords(finding)));
  }
  return absl::StrJoin(told, "; ");
}

TEST_CASE("what becomes of a line") {
  const std::pair<const char*, const char*> kRows[] = {
      {"", ""},
      {"just a log\nand another line", ""},
      // As the SDK of Python writes it: first the catalog, then what happens.
      {R"({"antithesis_sdk": {"sdk_version": "0.1"}})"
       "\n"
       R"({AA: {"hit": false, "must_hit": true, "assert_type": "sometimes", "display_type": "Sometimes", )"
       R"("message": "m", "condition": false, "id": "m", "location": {"class": "", "function": "f", )"
       R"("file": "/a/b.py", "begin_line": 7, "begin_column": 0}, "details": null}})"
       "\n",
       "-sometimes \"m\" (b.py:7)"},
      {"{AA: {\"assert_type\": \"sometimes\", \"condition\": true, \"message\": \"m\"}}\n", "+sometimes \"m\""},
      {"{AA: {\"assert_type\": \"sometimes\", \"condition\": false, \"message\": \"m\"}}\n", "-sometimes \"m\""},
      {"{AA: {\"assert_type\": \"always\", \"condition\": true, \"message\": \"m\"}}\n", "+always \"m\""},
      {"{AA: {\"assert_type\": \"always\", \"condition\": false, \"message\": \"m\", \"hit\": false}}\n",
       "-always \"m\""},
      {"{AA: {\"assert_type\": \"always\", \"condition\": false, \"message\": \"m\", \"details\": {\"term\": 3}}}\n",
       "@always-wrong-false-term"},
      {"{AA: {\"assert_type\": \"always\", \"must_hit\": false, \"condition\": false, \"message\": \"m\","
       " \"location\": {\"file\": \"b.go\", \"begin_line\": 9}}}\n", "@always-unreachable-go-wrong"},
      {"{AA: {\"assert_type\": \"reachability\", \"message\": \"m\"}}\n", "+reachable \"m\""},
      {"{AA: {\"assert_type\": \"reachability\", \"must_hit\": false, \"hit\": false, \"message\": \"m\"}}\n",
       "-unreachable \"m\""},
      {"{AA: {\"assert_type\": \"reachability\", \"must_hit\": false, \"message\": \"m\"}}\n",
       "@unreachable-wrong-assertion"},
      // A logger's own words may stand before it.
      {"12:00 INFO  { AA: {\"assert_type\": \"always\", \"message\": \"m\"}}\n", "+always \"m\""},
      {"INFO AA is the member that matters\n", ""},
      // Nothing is known of it, and the program's author should hear that.
      {"{AA: {\"assert_type\": \"never\", \"message\": \"m\"}}\n", "@doubtful-bad-assert-type-never"},
      {"{AA: {\"assert_type\": \"never\", \"message\": \"m\", \"hit\": false}}\n", "@bad-assertion-wrote-assertion"},
      {"{AA: 7}\n", "@doubtful-bad-antithesis-assert"},
      {"{AA: {\"assert_type\": \"always\", \"condition\": 0, \"message\": \"m\"}}\n",
       "@doubtful-bad-assert-type-always"},
      // JavaScript leaves out what is undefined.
      {"{AA: {\"hit\": true, \"assert_type\": \"always\", \"message\": \"m\"}}\n", "@doubtful-bad-hit-true-assert"},
      {"{AA: {\"assert_type\": \"always\", \"condition\": false, \"message\n", "@doubtful-bad-not-valid-json"},
      {"{AA: {\"assert_type\": \"always\", \"condition\": false, \"message\": \"\", \"id\": \"i\"}}\n",
       "@always-wrong-asserts-false"},
  };
  for (const auto& [text, expected] : kRows) {
    CAPTURE(text);
    CHECK(Told({text}) == Golden(expected));
  }
}

TEST_CASE("what SDKs write that is no JSON") {
  const std::pair<const char*, const char*> kDetails[] = {
      {"{\"a\": NaN, \"b\": [-Infinity, Infinity]}", "{\"a\":\"NaN\",\"b\":[\"-Infinity\",\"Infinity\"]}"},  // Python
      {"{\"a\":nan,\"b\":-nan,\"c\":inf,\"d\":-1.5e-07}",
       "{\"a\":\"nan\",\"b\":\"-nan\",\"c\":\"inf\",\"d\":-1.5e-07}"},  // C++
      {"{\"a\": \"b\\ud800c\\ud83d\\ude00\", \"n\": NaN}",
       "{\"a\":\"b\xef\xbf\xbd" "c\xf0\x9f\x98\x80\",\"n\":\"NaN\"}"},  // Python: half of a pair
      {"{\"a\": \"\xff\t\\\"NaN\"}", "{\"a\":\"\xef\xbf\xbd\\t\\\"NaN\"}"},  // C++: bytes that are not UTF-8
  };
  for (const auto& [details, told] : kDetails) {
    const std::string line = Concat("{AA: {\"assert_type\": \"always\", \"condition\": false, \"message\": \"m\", "
                                    "\"details\": ", details, "}}\n");
    CHECK(Told({line}) == Golden("@always-wrong-asserts-false-2", {{"told", told}}));
  }
}

TEST_CASE("what a logger writes around an assertion") {
  const std::string assertion = "AA: {\"assert_type\": \"always\", \"condition\": false, \"message\": \"m\"}";
  const std::string failed = "@assertion-false-without-details";
  CHECK(Told({"INFO {" + assertion + "} logger=x\n"}) == Golden(failed));
  CHECK(Told({"{\"time\": {\"s\": 1}, \"level\": \"INFO\", " + assertion + "}\n"}) == Golden(failed));
  CHECK(Told({"{\"record\": {" + assertion + "}}\n"}) == Golden(failed));
}

TEST_CASE("a line of any length, and one without an end") {
  const std::string begin = "{AA: {\"assert_type\": \"always\", \"condition\": false, \"message\": \"m\", \"x\": \"";
  const std::string long_text(700'000, 'x');
  const std::string failed = "@assertion-false-without-details";
  CHECK(Told({begin, long_text, long_text, "\"}}\n"}) == Golden(failed));
  CHECK(Told({long_text, long_text, begin, "\"}}\n"}) == Golden(failed));
  CHECK(Told({begin + "\"}}"}) == Golden(failed));
  CHECK(Told({begin}) == "");
}

TEST_CASE("a line may come in pieces, cut anywhere") {
  const std::string text = absl::StrReplaceAll(
      "a\n{AA: {\"assert_type\": \"always\", \"message\": \"m\"}}\nb\n{AA: {\"assert_type\": \"sometimes\", "
      "\"message\": \"n\"}}\n",
      {{"AA", "\"antithesis_assert\""}});
  for (size_t first = 0; first <= text.size(); ++first) {
    const size_t second = (first + text.size()) / 2;
    const std::vector<std::string> pieces = {text.substr(0, first), text.substr(first, second - first),
                                             text.substr(second)};
    REQUIRE(Told(pieces) == "+always \"m\"; +sometimes \"n\"");
  }
}

TEST_CASE("an assertion that is false again and again is one finding of each node") {
  const std::string line = "{AA: {\"assert_type\": \"always\", \"condition\": false, \"message\": \"m\"}}\n";
  CHECK(Told({line, line + line}) == Golden("@always-wrong-asserts-false-3"));
}

}  // namespace
}  // namespace gyre::assertions_test
