#include <doctest/doctest.h>

#include <functional>
#include <memory>
#include <string>

#include "tests/e2e/golden/golden.h"
#include "tests/unit/sim/test_nodes.h"
#include "tests/unit/sim/tiny_run.h"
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
      {silent, has_read, "@read-init-wrote-nothing"},
      {silent, sleeps, "@not-answer-still-sleep"},
      {silent, unfinished, "@answered-init-without-newline"},
      {[](const std::string&, const Json&) { return InitOk(""); },
       {}, "@answered-init-no-reply-set"},
      {[](const std::string&, const Json& id) { return InitOk(",\"in_reply_to\":\"" + id.Dump() + "\""); },
       {}, "@answered-init-string-set-reply"},
      {[](const std::string&, const Json&) { return InitOk(",\"in_reply_to\":1"); },
       {}, "@answered-init-another-request"},
      {[](const std::string& node, const Json&) { return "{'src': '" + node + "'}"; },
       {}, "@not-answer-init-wrote"},
  };
  for (const auto& row : kRows) {
    CAPTURE(row.text);
    TinyRun run(3, [&](uint32_t) { return std::make_unique<OddInitNode>(row.line, row.progress); });
    const SimulationResult result = run.Run();
    CHECK(result.reason == EndReason::kSetupFailed);
    CHECK(EndInWords(result.end_facts) == Golden(row.text));
  }
}

// Asks itself something after each echo, if it is to, and says that it has made that progress.
class BusyNode : public EchoNode {
 public:
  explicit BusyNode(NodeProgress progress) : progress_(std::move(progress)) {}
  NodeProgress progress() const override { return progress_; }

 private:
  NodeProgress progress_;
};

std::string FoundAtEnd(NodeProgress progress) {
  progress.last_read = LocalInstant(1'000'000);
  progress.unread_since = LocalInstant(2'000'000);
  TinyRun run(1, [&](uint32_t) { return std::make_unique<BusyNode>(progress); });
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
  CHECK(FoundAtEnd(progress) == "");
  progress.empty_polls = 2'000'000;
  CHECK(FoundAtEnd(progress) == Golden("@busy-loop-asked-times"));
  progress.empty_polls = 0;
  progress.lines_unread = 28;
  CHECK(FoundAtEnd(progress) == Golden("@unread-input-stdin-unread"));
}

}  // namespace
}  // namespace gyre::harness_test
