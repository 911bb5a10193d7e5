#include "tools/debug/monitor.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/time_words.h"

namespace gyre::debug {
namespace {

constexpr char kMonitorHelp[] =
    R"(monitor when                  the virtual time, and the message that the node got last
monitor sender [ID]           go to the write of that message, or of message ID
monitor goto SECONDS [NODE]   go to a virtual time
monitor op N                  go to entry N of the history
monitor failure               go to the failure
monitor processes             list the processes of all nodes
monitor node NODE [PROCESS]   show another node, or a process by id or name
monitor stacks                the stacks of all threads, with Python and JavaScript frames
)";

std::string FileNameOf(const std::string& program) { return program.substr(program.rfind('/') + 1); }

}  // namespace

absl::StatusOr<MonitorResult> Monitor::Execute(const std::string& command, const ThreadId& current) {
  std::vector<std::string> words = absl::StrSplit(command, ' ', absl::SkipEmpty());
  const size_t count = words.size();
  words.resize(3);
  const std::string& name = words[0];
  if (name == "when" && count == 1) return MonitorResult{When(current)};
  if (name == "sender" && count <= 2) return GoToSender(words[1], current);
  if (name == "goto" && count >= 2 && count <= 3) return GoToTime(words, current);
  if (name == "op" && count == 2) return GoToOperation(words[1]);
  if (name == "failure" && count == 1) return GoToFailure();
  if (name == "processes" && count == 1) return MonitorResult{Processes()};
  if (name == "node" && count >= 2 && count <= 3) return Select(words[1], words[2], {});
  if (name == "stacks" && count == 1) {
    return MonitorResult{EscapeLines(timeline_.Inspect({.kind = Request::Kind::kStacksAsText}).bytes)};
  }
  return MonitorResult{kMonitorHelp};
}

absl::StatusOr<MonitorResult> Monitor::GoTo(const Place& place, const std::string& text) {
  if (const absl::Status status = timeline_.GoTo(place.position); !status.ok()) return status;
  return MonitorResult{Concat("Stopped at ", ReportTime(place.time), ", ", EscapeForTerminal(text), ".\n"),
                       place.thread};
}

absl::StatusOr<MonitorResult> Monitor::GoToFailure() {
  if (map_.failure.exists()) return GoTo(map_.failure, map_.failure_text);
  if (const absl::Status status = timeline_.GoToStart(""); !status.ok()) return status;
  return MonitorResult{"This run has no failure. Stopped at its start.\n", timeline_.stop().thread};
}

absl::StatusOr<MonitorResult> Monitor::GoToTime(const std::vector<std::string>& words, const ThreadId& current) {
  constexpr double kMaxSeconds = 1e9;
  double seconds = 0;
  if (!absl::SimpleAtod(absl::StripSuffix(words[1], "s"), &seconds) || !(seconds >= 0 && seconds < kMaxSeconds)) {
    return absl::InvalidArgumentError("Give the time in seconds. For example: monitor goto 2.5");
  }
  const int64_t time = std::llround(seconds * 1e9);
  const std::vector<std::string>& names = map_.index.endpoints;
  const std::string& name = words[2].empty() ? names[current.node] : words[2];
  const Place own = map_.PlaceAt(time, static_cast<uint32_t>(std::ranges::find(names, name) - names.begin()));
  if (!own.exists()) {
    return absl::NotFoundError(
        Concat("No node named ", EscapeForTerminal(name), " has run by ", ReportTime(time), "."));
  }
  const Position before = timeline_.stop().position;
  if (const absl::Status status = timeline_.GoTo(map_.PlaceAt(time, std::nullopt).position); !status.ok())
    return status;
  absl::StatusOr<MonitorResult> shown = Select(name, "", words[2].empty() ? current : own.thread);
  if (!shown.ok()) timeline_.GoTo(before).IgnoreError();
  return shown;
}

absl::StatusOr<MonitorResult> Monitor::GoToOperation(const std::string& number) {
  size_t index = 0;
  if (!absl::SimpleAtoi(number, &index) || index >= map_.history.size()) {
    return absl::InvalidArgumentError(
        Concat("The history has ", map_.history.size(), " entries. Give the \"index\" of one in history.jsonl."));
  }
  const HistoryPlace& entry = map_.history[index];
  if (entry.place.exists()) return GoTo(entry.place, entry.text);
  return absl::NotFoundError(Concat("No node received or sent a message for entry ", index, " of the history."));
}

absl::StatusOr<MonitorResult> Monitor::GoToSender(const std::string& id, const ThreadId& current) {
  const std::vector<const Delivery*> last = map_.LastDeliveries(current.node, timeline_.stop().position.segment);
  const Delivery* delivery = last.empty() || !id.empty() ? nullptr : last.back();
  uint64_t number = 0;
  if (absl::SimpleAtoi(absl::StripPrefix(id, "#"), &number)) {
    const auto found = std::ranges::find(map_.index.deliveries, number, &Delivery::id);
    if (found != map_.index.deliveries.end()) delivery = &*found;
  }
  if (delivery == nullptr) {
    return absl::NotFoundError(id.empty() ? "This node has not received a message yet."
                                          : "No such message was delivered.");
  }
  const std::string& sender = map_.index.endpoints[delivery->from];
  if (!delivery->sent.exists()) {
    return absl::NotFoundError(
        Concat(Describe(*delivery), EscapeForTerminal(sender), " is simulated by gyre, so it has no code to stop in."));
  }
  absl::StatusOr<MonitorResult> result = GoTo(delivery->sent, Concat("where ", sender, " writes this message"));
  if (!result.ok()) return result;
  result->text += Describe(*delivery);
  if (!id.empty() || last.size() == 1) return result;
  result->text += "These arrived at the same time. To go to one, use monitor sender ID:\n";
  for (size_t i = 0; i + 1 < last.size(); ++i) result->text += Describe(*last[i]);
  return result;
}

absl::StatusOr<MonitorResult> Monitor::Select(const std::string& node, const std::string& process,
                                              const ThreadId& preferred) {
  std::optional<ThreadId> found;
  for (const ThreadInfo& thread : timeline_.Inspect({.kind = Request::Kind::kThreads}).threads) {
    const bool is_named = process == Concat(thread.pid) || process == FileNameOf(thread.program);
    if (thread.node != node || (process.empty() ? thread.is_gyres : !is_named)) continue;
    if (!found.has_value() || thread.id == preferred) found = thread.id;
  }
  if (found.has_value()) return MonitorResult{When(*found), found};
  return absl::NotFoundError(Concat(EscapeForTerminal(node), " has no such process at ",
                                    ReportTime(timeline_.stop().time), ". See monitor processes."));
}

std::string Monitor::Describe(const Delivery& delivery) const {
  const std::vector<std::string>& names = map_.index.endpoints;
  return Concat(EscapeForTerminal(Concat("  #", delivery.id, " ", names[delivery.from], " -> ", names[delivery.to],
                                         "  ", delivery.text)),
                "\n");
}

std::string Monitor::When(const ThreadId& thread) {
  const Stop& stop = timeline_.stop();
  std::string text = Concat(ReportTime(stop.time), ", in ", EscapeForTerminal(map_.index.endpoints[thread.node]), ".");
  const std::vector<const Delivery*> last = map_.LastDeliveries(thread.node, stop.position.segment);
  text += last.empty() ? "\n" : Concat(" Last received, at ", ReportTime(last[0]->time), ":\n");
  for (const Delivery* delivery : last) text += Describe(*delivery);
  return text;
}

std::string Monitor::Processes() {
  std::string text;
  std::set<std::pair<std::string, int>> listed;
  for (const ThreadInfo& thread : timeline_.Inspect({.kind = Request::Kind::kThreads}).threads) {
    if (thread.is_gyres || !listed.emplace(thread.node, thread.pid).second) continue;
    text += Concat(EscapeForTerminal(Concat(thread.node, "  ", thread.pid, "  ", FileNameOf(thread.program))), "\n");
  }
  return text;
}

}  // namespace gyre::debug
