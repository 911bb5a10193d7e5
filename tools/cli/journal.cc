// `gyre journal`: the messages and events of a stored run, as text.
#include <optional>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/cli/command.h"
#include "tools/explain/connection_table.h"
#include "tools/explain/journal_text.h"
#include "tools/explain/request_table.h"
#include "tools/explain/words/findings.h"
#include "tools/run/run_files.h"
#include "tools/store/run_record.h"

namespace gyre {
namespace {

struct JournalOptions {
  bool connections = Option(&connections, false, {.name = "connections",
                                                  .help = "Print a table of connections instead"});
  Duration from = Option(&from, {}, {.name = "from",
                                     .takes = "SECONDS",
                                     .help = "Print records from this virtual time on"});
  bool json = Option(&json, false, {.name = "json", .help = "Print one JSON object per line"});
  std::string node = Option(&node, "", {.name = "node",
                                        .takes = "NAME",
                                        .help = "Print only records of this node or client"});
  bool requests = Option(&requests, false, {.name = "requests",
                                            .help = "Print decoded requests and responses instead"});
  std::optional<Duration> to = Option(&to, {}, {.name = "to",
                                                .takes = "SECONDS",
                                                .help = "Print records up to this virtual time"});
  std::string type = Option(&type, "", {.name = "type",
                                        .takes = "TYPE",
                                        .help = "Print only one type, such as read_ok or drop"});
};

ExitStatus Journal(CommandLine<JournalOptions>& line, const Console& console) {
  const JournalOptions& options = line.options;
  const std::string path = Concat(line.positional[0], "/", kJournalFile);
  const Instant from = Instant() + options.from;
  const Instant to = options.to.has_value() ? Instant() + *options.to : Instant::Max();
  const auto print = [&](std::string_view text) {
    std::fwrite(text.data(), 1, text.size(), console.out);
    std::fputc('\n', console.out);
  };
  if (options.connections && !options.type.empty()) {
    return Refuse(absl::InvalidArgumentError("--type filters records, so it cannot be combined with --connections"),
                  console);
  }
  if (options.connections && options.requests) {
    return Refuse(absl::InvalidArgumentError("Give --connections or --requests, not both."), console);
  }
  JournalFilter filter{options.node, options.type, from, to};
  filter.json = options.json;
  if (const absl::StatusOr<RunRecord> record = ReadRecord(line.positional[0]); record.ok()) {
    filter.wording = WordingOf(record->config);
  } else if (!Exists(path)) {
    return Refuse(record.status(), console);
  }
  const ConnectionFilter connections{options.node, from, to, options.json};
  const absl::Status status = options.connections ? PrintConnections(path, connections, print)
                              : options.requests  ? PrintRequests(line.positional[0], filter, print)
                                                  : PrintJournal(path, filter, print);
  std::fflush(console.out);
  return status.ok() ? ExitStatus::kValid : Refuse(status, console);
}

const Subcommand<JournalOptions> kJournalCommand(
    {.name = "journal",
     .words = "[DIR]",
     .summary = "Print the messages and events of a stored run",
     .about = "Prints the journal of the stored run in DIR (default: store/latest), one record per line, in order of "
              "virtual time. With --connections, prints a table of TCP connections and UDP exchanges instead: their "
              "endpoints, when and how they ended, and how many bytes were sent. With --requests, prints the HTTP, "
              "gRPC, PostgreSQL, MySQL and Redis requests between nodes.",
     .example = "gyre journal --node n1 --from 2 --to 2.5",
     .takes_run = true,
     .most = 1,
     .question = "Which run? Give one run directory: gyre journal store/latest"},
    Journal);

}  // namespace
}  // namespace gyre
