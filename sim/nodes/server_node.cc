#include "sim/nodes/server_node.h"

#include <algorithm>
#include <string>
#include <utility>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/history/errors.h"

namespace gyre {
namespace {

class ServerNode : public Node {
 public:
  ServerNode(std::unique_ptr<Node> program, bool waits, Crash start_crash)
      : program_(std::move(program)), waits_(waits), start_crash_(std::move(start_crash)) {}

  absl::Status Start(LocalInstant now, uint32_t incarnation, Files files) override {
    is_restarted_ = incarnation > 0 && !has_unfinished_start_;
    has_unfinished_start_ = !is_restarted_;
    listen_ = Json();
    absl::Status status = program_->Start(now, incarnation + hidden_starts_, files);
    if (status.ok() && start_crash_.changes > 0) machine()->CrashAt(start_crash_);
    return status;
  }

  StepResult Step(LocalInstant now, absl::Span<const std::string> inbox, LocalInstant until) override {
    StepResult result;
    result.output_at = result.reached = now;
    if (!waits_) result = WithoutProtocol(program_->Step(now, {}, until));
    if (start_crash_.changes > 0 && result.death.has_value() && result.death->by_fault) StartAgain(&result);
    for (const std::string& line : inbox) {
      absl::StatusOr<Json> request = ParseJson(line);
      CHECK_THAT(request.ok(), line);
      if (*request->Find("src") != Json("c0")) continue;
      const Json& type = *request->Find("body")->Find("type");
      if (type == Json("listen")) {
        const Json* patience = request->Find("body")->Find("patience");
        patience_ = patience == nullptr ? Duration() : Duration(patience->AsInt());
        deadline_ = patience == nullptr ? LocalInstant::Max() : now + patience_;
        if (std::exchange(waits_, false)) result.wake_at = now;
        // After a restart, the harness sends all requests at once.
        if (!listen_.is_null()) result.lines.push_back(Response(listen_, Json::ObjectOf({{"type", "listen_ok"}})));
        listen_ = *std::move(request);
      } else if (type == Json("init")) {
        result.lines.push_back(Response(*request, Json::ObjectOf({{"type", "init_ok"}})));
      } else {
        result.lines.push_back(Response(*request, Json::ObjectOf({{"type", "error"}, {"code", kNotSupported}})));
      }
    }
    if (!listen_.is_null() && (is_restarted_ || program_->progress().listens || now >= deadline_)) {
      has_unfinished_start_ = false;
      if (std::exchange(start_crash_, {}).changes > 0) machine()->CrashAt({});
      result.lines.push_back(Response(std::exchange(listen_, Json()), Json::ObjectOf({{"type", "listen_ok"}})));
    }
    if (!listen_.is_null() && !result.death.has_value()) result.wake_at = std::min(result.wake_at, deadline_);
    return result;
  }

  std::vector<Packet> Receive(LocalInstant now, std::vector<Packet> packets) override {
    return program_->Receive(now, std::move(packets));
  }
  // The other facts are about standard input, which a server does not read.
  NodeProgress progress() const override {
    NodeProgress progress;
    progress.spinning_thread = program_->progress().spinning_thread;
    return progress;
  }

  StepResult Kill(LocalInstant now) override { return WithoutProtocol(program_->Kill(now)); }
  Machine* machine() override { return program_->machine(); }

 private:
  void StartAgain(StepResult* result) {
    const Crash crash = std::exchange(start_crash_, {});
    const LocalInstant now = std::max(result->output_at, result->reached);
    std::erase_if(result->findings, [](const NodeFinding& finding) { return finding.kind == "crash"; });
    const char* const fault = crash.loses_power ? "lost power" : "was killed";
    result->findings.push_back(
        {"crash", Json::ObjectOf({{"what", "start-crash"}, {"fault", fault}, {"change", crash.changes}})});
    result->log += Concat("gyre: the node ", fault, " before file change ", crash.changes, " of the first start\n");
    const absl::Status started = program_->Start(now, ++hidden_starts_, Files::kKept);
    CHECK_THAT(started.ok(), started.ToString());
    result->death.reset();
    result->wake_at = now;
    if (patience_ > Duration()) deadline_ = now + patience_;
  }

  static std::string Response(const Json& request, Json body) {
    body.Set("in_reply_to", *request.Find("body")->Find("msg_id"));
    return Json::ObjectOf({{"src", *request.Find("dest")}, {"dest", "c0"}, {"body", std::move(body)}}).Dump();
  }

  // Stdout comes first in the log, since an error on stderr is usually the last thing that a program prints.
  static StepResult WithoutProtocol(StepResult result) {
    std::string printed;
    for (const std::string& line : std::exchange(result.lines, {})) printed += Concat(line, "\n");
    result.log.insert(0, printed);
    std::erase_if(result.findings, [](const NodeFinding& finding) { return finding.kind == "partial-line"; });
    return result;
  }

  const std::unique_ptr<Node> program_;
  bool waits_;
  Crash start_crash_;  // until it has happened, or the start is complete
  uint32_t hidden_starts_ = 0;
  Duration patience_;
  LocalInstant deadline_ = LocalInstant::Max();
  Json listen_;  // the request, until it is answered
  bool is_restarted_ = false;
  bool has_unfinished_start_ = false;  // it has not been ready yet, so a restart is a first start again
};

}  // namespace

std::unique_ptr<Node> MakeServerNode(std::unique_ptr<Node> program, bool waits, Crash start_crash) {
  return std::make_unique<ServerNode>(std::move(program), waits, std::move(start_crash));
}

}  // namespace gyre
