#include "tools/explain/request_table.h"

#include "absl/strings/str_format.h"
#include "tools/base/console.h"
#include "tools/base/program_name.h"
#include "tools/base/time_words.h"
#include "tools/explain/story/call_words.h"
#include "tools/run/run_files.h"
#include "tools/store/store.h"

namespace gyre {

absl::Status PrintRequests(const std::string& directory, const JournalFilter& filter,
                           absl::FunctionRef<void(std::string_view line)> print) {
  const absl::StatusOr<std::unique_ptr<Trace>> read = ReadTrace(Concat(directory, "/", kJournalFile));
  if (!read.ok()) return read.status();
  const Trace& trace = **read;
  const uint32_t node = trace.EndpointOf(filter.node);
  if (!filter.node.empty() && node == kNoEndpoint) {
    return absl::NotFoundError(Concat("There is no node '", EscapeForTerminal(filter.node), "' in this run."));
  }
  if (!trace.has_packets) return absl::OkStatus();
  const absl::StatusOr<std::vector<ServiceCall>> calls = ReadServiceCalls(Concat(directory, "/", kRequestsFile), trace);
  if (absl::IsNotFound(calls.status())) {
    return absl::NotFoundError(Concat("This run was stored without its requests. To decode them, run `", ProgramName(),
                                      " replay ", ShellWord(directory), " --store ", DefaultStore(), "` first."));
  }
  if (!calls.ok()) return calls.status();
  for (const ServiceCall& call : *calls) {
    if (call.sent < filter.from.ns() || call.sent > filter.to.ns()) continue;
    if (node != kNoEndpoint && call.from != node && call.to != node) continue;
    if (!filter.type.empty() && filter.type != call.protocol) continue;
    print(filter.json ? ToJson(call, trace).Dump()
                      : absl::StrFormat("%11s  %s -> %s:%d  %s  => %s", TimeInList(Instant(call.sent)),
                                        trace.endpoints[call.from].name, trace.endpoints[call.to].name, call.port,
                                        RequestInWords(call), ResponseInWords(call)));
  }
  return absl::OkStatus();
}

}  // namespace gyre
