#include "tools/run/expected_exits.h"

#include <csignal>
#include <cstring>
#include <optional>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"

namespace gyre {
namespace {

constexpr int kStatusOfSignals = 128;  // as a shell and Docker report them
constexpr int kMaxStatus = 255;

struct ExpectedExit {
  std::vector<std::string> nodes;
  std::optional<int> status;
};

ExpectedExit ParseExpectedExit(const std::string& text) {
  const std::pair<std::string, std::string> parts = absl::StrSplit(text, absl::MaxSplits('=', 1));
  ExpectedExit parsed = {absl::StrSplit(parts.first, ','), std::nullopt};
  if (int status = 0; absl::SimpleAtoi(parts.second, &status) && status >= 0 && status <= kMaxStatus) {
    parsed.status = status;
  }
  for (int signal = 1; signal <= SIGSYS; ++signal) {
    if (parts.second == Concat("SIG", sigabbrev_np(signal))) parsed.status = kStatusOfSignals + signal;
  }
  return parsed;
}

}  // namespace

std::set<std::pair<std::string, int64_t>> ExpectedExitsOf(const RunConfig& config) {
  std::set<std::pair<std::string, int64_t>> exits;
  for (const std::string& text : config.expected_exits) {
    const auto [nodes, status] = ParseExpectedExit(text);
    for (const std::string& node : nodes) {
      if (status.has_value()) exits.emplace(node, *status);
    }
  }
  return exits;
}

absl::Status CheckExpectedExits(const RunConfig& config) {
  for (const std::string& text : config.expected_exits) {
    const auto [nodes, status] = ParseExpectedExit(text);
    if (!status.has_value()) {
      return absl::InvalidArgumentError(
          Concat("--expected-exit: '", EscapeForTerminal(text),
                 "' needs a service and a status or a signal, as in db=3 or db=SIGABRT."));
    }
    for (const std::string& name : nodes) {
      if (absl::Status known = CheckIsNode("--expected-exit", name, NodeNames(config.nodes)); !known.ok()) return known;
      if (RestartsAfterExit(*FindNode(config.nodes, name))) continue;
      return absl::InvalidArgumentError(
          Concat("--expected-exit: nothing restarts ", name, ". Add --supervise ", name, ", or a restart policy."));
    }
  }
  return absl::OkStatus();
}

}  // namespace gyre
