// `gyre plot`: the pictures of a stored run.
#include <optional>

#include "sim/base/concat.h"
#include "sim/history/history_files.h"
#include "tools/cli/command.h"
#include "tools/run/config.h"
#include "tools/store/run_record.h"
#include "tools/web/plot/plots.h"

namespace gyre {
namespace {

struct PlotCommandOptions {
  Duration from = Option(&from, {}, {.name = "from",
                                     .takes = "SECONDS",
                                     .help = "Draw messages from this virtual time on"});
  uint64_t messages = Option(&messages, 2000, {.name = "messages",
                                               .takes = "N",
                                               .help = "Maximum number of messages in messages.svg",
                                               .min = 1,
                                               .max = kBillion});
  std::optional<Duration> to = Option(&to, {}, {.name = "to",
                                                .takes = "SECONDS",
                                                .help = "Draw messages up to this virtual time"});
};

ExitStatus Plot(CommandLine<PlotCommandOptions>& line, const Console& console) {
  const std::string& directory = line.positional[0];
  const absl::StatusOr<RunRecord> record = ReadRecord(directory);
  absl::Status status = record.status();
  absl::StatusOr<History> history = History();
  if (status.ok()) {
    history = ReadHistory(Concat(directory, "/history.jsonl"));
    status = history.status();
  }
  if (status.ok()) {
    PlotOptions options;
    options.messages.from = Instant() + line.options.from;
    if (line.options.to.has_value()) options.messages.to = Instant() + *line.options.to;
    options.messages.messages = line.options.messages;
    options.messages.wording = WordingOf(record->config);
    const absl::StatusOr<std::vector<std::string>> paths = DrawPlots(directory, *history, options);
    status = paths.status();
    if (paths.ok()) {
      for (const std::string& path : *paths) console.PrintLines(Concat(EscapeForTerminal(path), "\n"));
    }
  }
  if (status.ok()) return ExitStatus::kValid;
  console.Complain(EscapeForTerminal(ToStd(status.message())));
  return ExitStatus::kUsage;
}

const Subcommand<PlotCommandOptions> kPlotCommand(
    {.name = "plot",
     .words = "[DIR]",
     .summary = "Draw the messages, operations and latencies of a stored run",
     .about = "Draws the stored run in DIR (default: store/latest) and writes the plots to DIR: the messages between "
              "nodes and clients (messages.svg), the operations of each client (timeline.html), latencies and rates "
              "(latency-raw.svg, latency-quantiles.svg, rate.svg).",
     .example = "gyre plot --from 12.5 --messages 500",
     .takes_run = true,
     .most = 1,
     .question = "Which run? Give one run directory: gyre plot store/latest"},
    Plot);

}  // namespace
}  // namespace gyre
