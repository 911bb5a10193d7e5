#include "sim/nodes/command_node.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_replace.h"
#include "sim/base/check.h"
#include "sim/base/digest.h"
#include "sim/base/file.h"
#include "sim/test_output/test_failure.h"

namespace gyre {
namespace {

constexpr size_t kOutputInAnswer = 2000;       // bytes
constexpr size_t kMaxListedOutput = 32 << 20;  // bytes that are searched for all failed tests
constexpr int kStatusOfSignals = 128;          // as in a shell
constexpr int kStatusesOfNoTests[] = {0, 5};   // pytest and unittest exit with 5
constexpr int kCrashCode = 13;                 // the protocol's code for an unknown outcome

std::string ReplyTo(const Json& request, Json body) {
  body.Set("in_reply_to", *request.Find("body")->Find("msg_id"));
  return Json::ObjectOf({{"src", *request.Find("dest")}, {"dest", *request.Find("src")}, {"body", std::move(body)}})
      .Dump();
}

// The whole lines in the last `bytes` of the text, without the final newlines.
std::string LastLines(std::string text, size_t bytes) {
  if (text.size() > bytes) {
    const size_t first = text.size() - bytes;
    const size_t line_end = text.find('\n', first);
    text.erase(0, line_end < text.size() - 1 ? line_end + 1 : first);
  }
  return text.substr(0, text.find_last_not_of('\n') + 1);
}

class CommandNode : public Node {
 public:
  CommandNode(std::unique_ptr<Node> program, std::string directory, TestsOfCommand* tests)
      : program_(std::move(program)), directory_(std::move(directory)), tests_(*tests) {}

  absl::Status Start(LocalInstant now, uint32_t incarnation, Files files) override {
    has_ended_ = false;
    incarnation_ = incarnation;
    return program_->Start(now, incarnation, files);
  }

  StepResult Step(LocalInstant now, absl::Span<const std::string> inbox, LocalInstant until) override {
    StepResult result;
    result.output_at = now;
    for (const std::string& line : inbox) {
      absl::StatusOr<Json> request = ParseJson(line);
      CHECK_THAT(request.ok(), line);
      if (*request->Find("body")->Find("type") == Json("init")) {
        result.lines.push_back(ReplyTo(*request, Json::ObjectOf({{"type", "init_ok"}})));
      } else {
        run_ = *std::move(request);
        const Json* limit = run_.Find("body")->Find("limit_ms");
        stop_at_ = limit == nullptr ? LocalInstant::Max() : now + Milliseconds(limit->AsInt());
      }
    }
    if (run_.is_null()) return result;
    if (const absl::Status started = has_ended_ ? StartAgain(now) : absl::OkStatus(); !started.ok()) {
      Json error = Json::ObjectOf({{"type", "error"}, {"code", kCrashCode}, {"text", std::string(started.message())}});
      result.lines = {ReplyTo(std::exchange(run_, Json()), std::move(error))};
      return result;
    }
    is_overdue_ = now >= stop_at_;
    result = is_overdue_ ? program_->Kill(now) : program_->Step(now, {}, until);
    if (!result.death.has_value()) result.wake_at = std::min(result.wake_at, std::max(stop_at_, result.output_at));
    KeepOutput(result.log, result.death.has_value());
    if (!result.death.has_value()) return result;
    result.lines = {ReplyTo(std::exchange(run_, Json()), AnswerFor(*result.death, std::move(result.test_reports)))};
    result.death.reset();
    has_ended_ = true;
    return result;
  }

  std::vector<Packet> Receive(LocalInstant now, std::vector<Packet> packets) override {
    return has_ended_ ? Node::Receive(now, std::move(packets)) : program_->Receive(now, std::move(packets));
  }

  StepResult Kill(LocalInstant now) override { return program_->Kill(now); }
  Machine* machine() override { return program_->machine(); }

 private:
  // The command keeps the files of its earlier runs, as in a shell.
  absl::Status StartAgain(LocalInstant now) {
    tail_.clear();
    absl::Status started = program_->Start(now, ++incarnation_, Files::kKept);
    has_ended_ = !started.ok();
    return started;
  }

  // Paths below the command's directory become relative, so that a copy of the project elsewhere has the same digest.
  void MakePathsRelative(std::string* text) const {
    if (directory_.size() > 1) absl::StrReplaceAll({{directory_ + "/", ""}, {directory_, "."}}, text);
  }

  void KeepOutput(std::string_view bytes, bool is_last) {
    partial_line_ += bytes;
    const bool takes_all = is_last || partial_line_.size() > kMaxSearchedOutput;
    if (!takes_all && bytes.find('\n') == std::string_view::npos) return;
    std::string lines = partial_line_.substr(0, takes_all ? partial_line_.size() : partial_line_.rfind('\n') + 1);
    partial_line_.erase(0, lines.size());
    MakePathsRelative(&lines);
    output_digest_.AddRaw(lines);
    tail_ += lines;
    const size_t kept = tests_.lists_failures ? kMaxListedOutput : kMaxSearchedOutput;
    if (tail_.size() <= 2 * kept) return;
    tail_.erase(0, tail_.size() - kept);
    is_cut_ = true;
  }

  // A repeated client keeps the failures of its earlier runs.
  void AddFailures(const NodeDeath& death, TestResults results) const {
    if (is_cut_ || death.by_signal || death.code > kStatusOfSignals) results.counted.reset();
    TestResults& all = tests_.results;
    if (all.failures.empty()) {
      all = std::move(results);
      return;
    }
    all.failures.insert(all.failures.end(), results.failures.begin(), results.failures.end());
    all.counted = all.counted && results.counted ? std::optional(*all.counted + *results.counted) : std::nullopt;
  }

  // Includes a digest of all output, so that the run's digest covers the output.
  Json AnswerFor(const NodeDeath& death, std::vector<std::string> reports) const {
    for (std::string& report : reports) MakePathsRelative(&report);
    if (death.by_signal || death.code != 0) AddFailures(death, ReadTestResults(tail_, reports));
    const bool may_be_empty = !death.by_signal && std::ranges::count(kStatusesOfNoTests, death.code) > 0;
    const auto is_plain_script = [&](const std::string& path) {
      const absl::StatusOr<std::string> text = ReadFile(path.starts_with('/') ? path : directory_ + "/" + path);
      return text.ok() && text->find("node:test") == std::string::npos;
    };
    if (!is_cut_ && may_be_empty && ReportsNoTests(tail_, reports, is_plain_script)) tests_.ran_no_test = true;
    if (!is_cut_ && !death.by_signal && death.code == 1 && RejectsEmptySelection(tail_, reports))
      tests_.ran_no_test = true;
    if (tests_.lists_failures) tests_.output = tail_;
    // A client may run many times.
    for (std::string& test :
         std::exchange(tests_.list, ListTests(is_cut_ ? std::string_view() : tail_, reports)).tolerated) {
      if (std::ranges::count(tests_.list.tolerated, test) == 0) tests_.list.tolerated.push_back(std::move(test));
    }
    const std::string digest = output_digest_.Get().Hex();
    if (death.by_request && !is_overdue_)
      return Json::ObjectOf({{"type", "error"}, {"code", kCrashCode}, {"digest", digest}});
    const int status = death.by_signal ? kStatusOfSignals + death.code : death.code;
    Json answer = Json::ObjectOf(
        {{"type", "run_ok"}, {"status", status}, {"output", LastLines(tail_, kOutputInAnswer)}, {"digest", digest}});
    if (status != 0 && tail_.size() > kOutputInAnswer) answer.Set("long_output", LastLines(tail_, kMaxSearchedOutput));
    if (status != 0 && !reports.empty()) {
      answer.Set("failure", ToJson(FindTestFailure(LastLines(tail_, kMaxSearchedOutput), reports)));
    }
    if (is_overdue_) answer.Set("stopped", true);
    return answer;
  }

  const std::unique_ptr<Node> program_;
  const std::string directory_;
  TestsOfCommand& tests_;
  bool is_cut_ = false;  // tail_ lacks the beginning of the output
  Json run_;             // the request, while the program runs
  bool has_ended_ = false;
  uint32_t incarnation_ = 0;
  LocalInstant stop_at_ = LocalInstant::Max();
  bool is_overdue_ = false;
  std::string partial_line_;
  std::string tail_;
  DigestStream output_digest_;
};

}  // namespace

std::unique_ptr<Node> MakeCommandNode(std::unique_ptr<Node> program, std::string directory, TestsOfCommand* tests) {
  return std::make_unique<CommandNode>(std::move(program), std::move(directory), tests);
}

}  // namespace gyre
