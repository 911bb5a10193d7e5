#include "checkers/commands.h"

#include <map>
#include <string>
#include <utility>

#include "checkers/witness.h"
#include "sim/base/colors.h"

namespace gyre {
namespace {

constexpr size_t kStatus = 1, kPrinted = 2, kFailure = 3;  // indices into a completion's value
constexpr int64_t kNs = Seconds(1).ns();

struct CommandCounts {
  int64_t started = 0;
  int64_t succeeded = 0;
  int64_t failed = 0;
};

}  // namespace

Verdict CheckCommands(const History& history, const CheckOptions& options) {
  Verdict verdict;
  std::map<std::string, CommandCounts> commands;
  std::optional<Anomaly> unfinished;
  std::optional<Anomaly> stopped;
  for (uint32_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    // A history from a file may have other values.
    if (op.process == kNemesis || op.type != OpType::kInvoke || !op.value.is_string()) continue;
    CommandCounts& counts = commands[op.value.AsString()];
    ++counts.started;
    if (history.pair(i) == History::kNone) continue;
    if (const Op& end = history[history.pair(i)]; end.type != OpType::kOk) {
      const Json witness = Json::ObjectOf(
          {{"ops", Positions(history, i)}, {"command", op.value}, {"seconds", (end.time - op.time).ns() / kNs}});
      if (end.error == Json(kCommandUnfinished)) unfinished = {"command-unfinished", witness};
      if (end.error == Json(kCommandStopped)) stopped = {"command-stopped", witness};
      continue;
    }
    const Json& answer = history[history.pair(i)].value;
    const bool has_ended = answer.is_array() && answer.AsArray().size() > kPrinted &&
                           answer.AsArray()[kStatus].is_int() && answer.AsArray()[kPrinted].is_string();
    if (!has_ended) continue;
    ++verdict.answers;
    const Json::Array& ended = answer.AsArray();
    if (ended[kStatus] == Json(0)) {
      ++counts.succeeded;
      continue;
    }
    ++counts.failed;
    verdict.valid = Validity::kInvalid;
    if (verdict.anomalies.size() >= kMaxAnomaliesOfAKind) continue;
    const std::string printed = WithoutColors(ended[kPrinted].AsString());
    verdict.anomalies.push_back({"command-failed", Json::ObjectOf({{"ops", Positions(history, i)},
                                                                   {"command", op.value},
                                                                   {"status", ended[kStatus]},
                                                                   {"printed", printed}})});
    if (ended.size() > kFailure) verdict.anomalies.back().witness.Set("failure", ended[kFailure]);
  }
  if (unfinished.has_value()) {
    verdict.valid = Merge(verdict.valid, Validity::kUnknown);
    verdict.anomalies.push_back(*std::move(unfinished));
  }
  if (verdict.answers == 0) verdict.doubt = std::move(stopped);
  verdict.missing = "no command finished";
  // A simulated run without commands is valid. A history from a file is not, because it may have lost its commands.
  if (commands.empty() && !options.nodes.empty()) verdict.answers = 1;
  Json counts{Json::Object{}};
  for (const auto& [command, count] : commands) {
    counts.Set(command,
               Json::ObjectOf({{"started", count.started}, {"succeeded", count.succeeded}, {"failed", count.failed}}));
  }
  verdict.details = Json::ObjectOf({{"valid?", ToJson(verdict.valid)}, {"commands", std::move(counts)}});
  return verdict;
}

std::optional<CommandRun> ParseCommandRun(const Op& op) {
  if (op.f != Atom("run")) return std::nullopt;
  const Json& value = op.value;
  const bool has_ended = value.is_array() && value.AsArray().size() > kPrinted && value.AsArray()[kStatus].is_int();
  const Json& name = has_ended ? value.AsArray()[0] : value;
  if (!name.is_string()) return std::nullopt;
  const std::string_view text = name.AsString();
  const size_t slash = text.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  return CommandRun{text.substr(0, slash), text.substr(slash + 1), has_ended ? value.AsArray()[kStatus].AsInt() : 0};
}

}  // namespace gyre
