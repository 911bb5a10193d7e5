#include "tests/e2e/golden/golden.h"
#include "tools/run/fault_file.h"

#include <doctest/doctest.h>

#include <string>
#include <utility>

namespace gyre::fault_file_test {
namespace {

const std::vector<std::string> kNodes = {"n1", "n2", "n3"};

// The plan in words, or what is wrong with the file.
std::string Told(std::string_view text) {
  const absl::StatusOr<std::vector<Fault>> plan = ParseFaults(text, "f.jsonl", kNodes);
  if (!plan.ok()) return std::string(plan.status().message());
  std::string told;
  for (const Fault& fault : *plan) told += ToString(fault.at) + " " + InWords(fault) + "\n";
  return told;
}

TEST_CASE("a fault a line, in any order") {
  CHECK(Told("") == "");
  CHECK(Told(R"({"at": 5000000000, "f": "stop-lag"})"
             "\n\n"
             R"(  {"at": 3000000000, "f": "kill", "kind": "mine", "nodes": ["n1"]})"
             "\r\n") == "3.000s kill (mine): n1\n5.000s stop-lag\n");
}

TEST_CASE("times have a unit, or are nanoseconds") {
  const std::pair<const char*, const char*> kRows[] = {
      {R"({"at": "2s", "f": "pause", "nodes": ["n1"]})", "@pause-hand"},
      {R"({"at": "2.5s", "f": "start", "files": "kept", "after": {"n1": "250ms"}})", "@start-after-2"},
      {R"({"at": 0, "f": "start-lag", "nodes": ["n1"], "way": "into", "by": "1s", "over": 3000000000})",
       "@start-lag-hand-into"},
      {R"({"at": 0, "f": "skew-clock", "clocks": {"n1": {"jump": "-2s"}, "n2": {"strobe": "1s", "every": "20ms"}}})",
       "@skew-clock-hand-jumps"},
      {R"({"at": 2, "f": "pause", "nodes": ["n1"]})", "@line-no-unit-would"},
      {R"({"at": 2.5, "f": "resume"})", "@line-no-unit-would-2"},
      {R"({"at": "2s", "f": "start", "files": "kept", "after": {"n1": 3}})", "@line-after-no-unit"},
      {R"({"at": "2 seconds", "f": "resume"})", "@line-seconds-no-time"},
      {R"({"at": "2", "f": "resume"})", "@line-no-time-such"},
      {"{\"at\": 1500, \"f\": \"pause\", \"nodes\": [\"n1\"]}\n{\"at\": 2500, \"f\": \"resume\"}",
       "@faults-first-ns-whole"},
  };
  for (const auto& [text, told] : kRows) CHECK(Told(text) == Golden(told));
}

TEST_CASE("what is wrong is named with its line") {
  const std::pair<const char*, const char*> kRows[] = {
      {R"({"at": "1s", "f": "kill", "nodes": ["n1"], "fils": "wiped"})", "@line-kill-fils-nearest-files"},
      {R"({"at": "1s", "f": "kill", "nodes": ["n1"], "files": "wiped"})", "@line-kill-files-belongs-start"},
      {"\n{\"at\": \"1s\", \"f\": \"kill\", \"node\": [\"n1\"]}", "@line-kill-node-nearest-nodes"},
      {R"({"at": "1s", "f": "kil", "nodes": ["n1"]})", "@line-no-fault-kil"},
      {R"({"at": "1s", "f": "pause", "nodes": ["n1"], "duration": 5})", "@line-pause-no-member"},
      {R"({"at": "1s", "f": "pause", "nodes": ["n1"], "duration": "5s"})", "@line-pause-no-member-2"},
      // Remarks are not.
      {R"({"at": "1s", "f": "resume", "why": "as on that day", "by-whom": "me"})", "1.000s resume\n"},
  };
  for (const auto& [text, told] : kRows) CHECK(Told(text) == Golden(told));
  const std::pair<const char*, const char*> kBegin[] = {
      {"\n7\n", "@line-fault-no-knows"},
      {"{\n", "@line"},
      {R"({"at": "1s", "f": "kill", "kind": "one", "nodes": ["n9"]})", "@line-fault-no-nodes"},
  };
  for (const auto& [text, begin] : kBegin) CHECK(Told(text) == GoldenExcerpt(begin));
}

}  // namespace
}  // namespace gyre::fault_file_test
