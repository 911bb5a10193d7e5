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
  ServerNode(std::unique_ptr<Node> program, bool waits) : program_(std::move(program)), waits_(waits) {}

  absl::Status Start(LocalInstant now, uint32_t incarnation, Files files) override {
    is_restarted_ = incarnation > 0;
    return program_->Start(now, incarnation, files);
  }

  StepResult Step(LocalInstant now, absl::Span<const std::string> inbox, LocalInstant until) override {
    StepResult result;
    result.output_at = result.reached = now;
    if (!waits_) result = WithoutProtocol(program_->Step(now, {}, until));
    for (const std::string& line : inbox) {
      absl::StatusOr<Json> request = ParseJson(line);
      CHECK_THAT(request.ok(), line);
      if (*request->Find("src") != Json("c0")) continue;
      const Json& type = *request->Find("body")->Find("type");
      if (type == Json("listen")) {
        const Json* patience = request->Find("body")->Find("patience");
        deadline_ = patience == nullptr ? LocalInstant::Max() : now + Duration(patience->AsInt());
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
  LocalInstant deadline_ = LocalInstant::Max();
  Json listen_;  // the request, until it is answered
  bool is_restarted_ = false;
};

}  // namespace

std::unique_ptr<Node> MakeServerNode(std::unique_ptr<Node> program, bool waits) {
  return std::make_unique<ServerNode>(std::move(program), waits);
}

}  // namespace gyre
