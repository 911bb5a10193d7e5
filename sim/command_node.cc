#include "sim/command_node.h"

#include <string>
#include <string_view>
#include <utility>

#include "sim/base/check.h"
#include "sim/base/digest.h"

namespace gyre {
namespace {

constexpr size_t kOutputInAnswer = 2000;  // bytes
constexpr int kStatusOfSignals = 128;     // as a shell has it
constexpr int kCrashCode = 13;            // the protocol's code for an unknown outcome

std::string ReplyTo(const Json& request, Json body) {
  body.Set("in_reply_to", *request.Find("body")->Find("msg_id"));
  return Json::ObjectOf({{"src", *request.Find("dest")}, {"dest", *request.Find("src")}, {"body", std::move(body)}})
      .Dump();
}

class CommandNode : public Node {
 public:
  explicit CommandNode(std::unique_ptr<Node> program) : program_(std::move(program)) {}

  absl::Status Start(LocalInstant now, uint32_t incarnation, Files files) override {
    has_ended_ = false;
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
      }
    }
    if (run_.is_null()) return result;
    result = program_->Step(now, {}, until);
    KeepOutput(result.log);
    if (!result.death.has_value()) return result;
    result.lines = {ReplyTo(std::exchange(run_, Json()), AnswerFor(*result.death))};
    result.death.reset();
    has_ended_ = true;
    return result;
  }

  std::vector<Packet> Receive(LocalInstant now, std::vector<Packet> packets) override {
    return has_ended_ ? Node::Receive(now, std::move(packets)) : program_->Receive(now, std::move(packets));
  }

  StepResult Kill(LocalInstant now) override { return program_->Kill(now); }

 private:
  void KeepOutput(std::string_view bytes) {
    if (bytes.empty()) return;
    output_digest_.AddRaw(bytes);
    tail_.append(bytes.substr(bytes.size() - std::min(bytes.size(), 2 * kOutputInAnswer)));
    if (tail_.size() <= kOutputInAnswer) return;
    const size_t first = tail_.size() - kOutputInAnswer;
    const size_t line_end = tail_.find('\n', first);
    tail_.erase(0, line_end < tail_.size() - 1 ? line_end + 1 : first);
  }

  // With a digest of all the output, so that the run's digest covers it.
  Json AnswerFor(const NodeDeath& death) const {
    const std::string digest = output_digest_.Get().Hex();
    if (death.by_request) return Json::ObjectOf({{"type", "error"}, {"code", kCrashCode}, {"digest", digest}});
    return Json::ObjectOf({{"type", "run_ok"},
                           {"status", death.by_signal ? kStatusOfSignals + death.code : death.code},
                           {"output", tail_.substr(0, tail_.find_last_not_of('\n') + 1)},
                           {"digest", digest}});
  }

  const std::unique_ptr<Node> program_;
  Json run_;  // the request, while the program runs
  bool has_ended_ = false;
  std::string tail_;
  DigestStream output_digest_;
};

}  // namespace

std::unique_ptr<Node> MakeCommandNode(std::unique_ptr<Node> program) {
  return std::make_unique<CommandNode>(std::move(program));
}

}  // namespace gyre
