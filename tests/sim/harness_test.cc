#include <doctest/doctest.h>

#include <functional>
#include <memory>
#include <string>

#include "tests/sim/test_nodes.h"
#include "tests/sim/tiny_run.h"
#include "tools/explain/words/findings.h"

namespace gyre::harness_test {
namespace {

// Writes a line of its own instead of the reply to init, and says that it has made that progress.
class OddInitNode : public EchoNode {
 public:
  using Line = std::function<std::string(const std::string& node, const Json& msg_id)>;
  OddInitNode(Line line, NodeProgress progress) : line_(std::move(line)), progress_(std::move(progress)) {}
  NodeProgress progress() const override { return progress_; }

 protected:
  void OnInit(const std::string&, const Json& body) override {
    const std::string line = line_(name_, *body.Find("msg_id"));
    if (!line.empty()) Write(line);
  }

 private:
  Line line_;
  NodeProgress progress_;
};

std::string InitOk(const std::string& in_reply_to) {
  return R"({"dest":"c0","body":{"type":"init_ok")" + in_reply_to + "}}";
}

TEST_CASE("why init failed is said once for all nodes, with what to mend") {
  const auto silent = [](const std::string&, const Json&) { return std::string(); };
  NodeProgress has_read;
  has_read.lines_read = 1;
  NodeProgress sleeps = has_read;
  sleeps.sleeps = true;
  NodeProgress unfinished = has_read;
  unfinished.unfinished_line = "{\"dest\"";
  const struct {
    OddInitNode::Line line;
    NodeProgress progress;
    std::string text;
  } kRows[] = {
      {silent, has_read,
       "n1 to n3 read init and wrote nothing. Is the reply still in a buffer?\n"
       "Flush stdout after each line: in Python print(..., flush=True)."},
      {silent, sleeps, "n1 to n3 did not answer init within 10.000s of virtual time, still in sleep."},
      {silent, unfinished,
       "n1 answered init without a newline at the end, which was not sent: {\"dest\"\n"
       "End each message with a newline, and flush stdout.\nSo did n2 and n3."},
      {[](const std::string&, const Json&) { return InitOk(""); },
       {},
       "n1 answered init with {\"type\":\"init_ok\"}, which has no in_reply_to.\n"
       "Set in_reply_to to the msg_id of the request, here 1.\nSo did n2 and n3."},
      {[](const std::string&, const Json& id) { return InitOk(",\"in_reply_to\":\"" + id.Dump() + "\""); },
       {},
       "n1 answered init with {\"type\":\"init_ok\",\"in_reply_to\":\"1\"}, whose in_reply_to is a string.\n"
       "Set in_reply_to to the msg_id of the request, here 1.\nSo did n2 and n3."},
      {[](const std::string&, const Json&) { return InitOk(",\"in_reply_to\":1"); },
       {},
       "n2 answered init with {\"type\":\"init_ok\",\"in_reply_to\":1}, whose in_reply_to is that of another request.\n"
       "Set in_reply_to to the msg_id of the request, here 2.\nSo did n3."},
      {[](const std::string& node, const Json&) { return "{'src': '" + node + "'}"; },
       {},
       "n1 did not answer init. It wrote a line that is an object, but not JSON: {'src': 'n1'}\n"
       "Encode it: json.dumps(message) in Python, JSON.stringify(message) in JavaScript.\nSo did n2 and n3."},
  };
  for (const auto& row : kRows) {
    CAPTURE(row.text);
    TinyRun run(3, [&](uint32_t) { return std::make_unique<OddInitNode>(row.line, row.progress); });
    const SimulationResult result = run.Run();
    CHECK(result.reason == EndReason::kSetupFailed);
    CHECK(EndInWords(result.end_facts) == row.text);
  }
}

// Asks itself something after each echo, if it is to, and says that it has made that progress.
class BusyNode : public EchoNode {
 public:
  BusyNode(NodeProgress progress, bool asks) : progress_(std::move(progress)), asks_(asks) {}
  NodeProgress progress() const override { return progress_; }

 protected:
  void OnMessage(const std::string& src, const Json& body) override {
    if (body.Find("echo") == nullptr) return;
    EchoNode::OnMessage(src, body);
    if (asks_) Send(name_, Json::ObjectOf({{"type", "question"}, {"msg_id", 7}}));
  }

 private:
  NodeProgress progress_;
  bool asks_;
};

std::string FoundAtEnd(NodeProgress progress, bool asks) {
  progress.last_read = LocalInstant(1'000'000);
  progress.unread_since = LocalInstant(2'000'000);
  TinyRun run(1, [&](uint32_t) { return std::make_unique<BusyNode>(progress, asks); });
  run.load.generator = Some("echo", 30);
  std::string found;
  for (const RunFinding& finding : run.Run().findings) {
    CHECK(!finding.invalidates);
    found += finding.kind + ": " + InWords(finding) + "\n";
  }
  return found;
}

TEST_CASE("what a node was doing at the end is a finding where it explains a bad run") {
  NodeProgress progress;
  CHECK(FoundAtEnd(progress, false) == "");
  progress.empty_polls = 2'000'000;
  CHECK(FoundAtEnd(progress, false) ==
        "busy-loop: n1 asked 2000000 times whether there is input, which makes the run slow.\n"
        "Let it wait: read without O_NONBLOCK, or poll with a time-out.\n");
  progress.empty_polls = 0;
  progress.lines_unread = 28;
  CHECK(FoundAtEnd(progress, false) ==
        "unread-input: n1 has read nothing since 0.001s; 28 lines of its stdin are unread\n");
  CHECK(FoundAtEnd(progress, true) ==
        "unread-input: n1 has read nothing since 0.001s; 28 lines of its stdin are unread; it seems to wait for "
        "n1's answer.\nThe answer comes on stdin, too: the loop that reads it must go on while a handler waits, in a "
        "thread of its own.\n");
  progress.lines_unread = 1;
  progress.sleeps = true;
  CHECK(FoundAtEnd(progress, false) ==
        "unread-input: n1 has read nothing since 0.001s; 1 line of its stdin is unread; it was in sleep.\n"
        "While a handler sleeps, the node reads nothing: let another thread wait.\n");
  progress.sleeps = false;
  progress.loops = true;
  CHECK(FoundAtEnd(progress, false) ==
        "unread-input: n1 has read nothing since 0.001s; 1 line of its stdin is unread; one of its threads is in a "
        "loop until another thread changes a variable.\nIf that other thread waits, too, neither ever goes on.\n");
}

}  // namespace
}  // namespace gyre::harness_test
