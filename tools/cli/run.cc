// `gyre run`: checks its options, and starts the search.
#include "tools/base/interrupt.h"
#include "tools/cli/command.h"
#include "tools/explain/suite_report.h"
#include "tools/resolve/run_options.h"
#include "tools/workflow/command_search.h"
#include "tools/workflow/coverage_file.h"

namespace gyre {
namespace {

absl::Status CheckRunWords(const CommandLine<RunCommandOptions>& line) {
  const auto is_given = [&](const char* name) { return std::count(line.given.begin(), line.given.end(), name) > 0; };
  if (line.program_arguments.empty()) {
    return absl::InvalidArgumentError("Which command? It comes last, after --: gyre run -- go test ./cluster");
  }
  if (is_given("seed") && is_given("seeds")) return absl::InvalidArgumentError("Give --seed or --seeds, not both.");
  if (line.options.doublecheck && !is_given("seed")) {
    return absl::InvalidArgumentError("--doublecheck needs --seed N; a failing seed is always run twice.");
  }
  if (is_given("seed") && (is_given("keep-going") || is_given("ignore"))) {
    return absl::InvalidArgumentError("--keep-going and --ignore apply to a search; use --seeds instead of --seed.");
  }
  if (is_given("match") && (is_given("seed") || HasText("", line.options.match))) {
    return absl::InvalidArgumentError("--match needs a text from the failure, and a search instead of --seed.");
  }
  if (std::count(line.options.ignore.begin(), line.options.ignore.end(), "") > 0) {
    return absl::InvalidArgumentError("--ignore needs a part of a test's name.");
  }
  return CheckCoveragePath(line.options.coverage);
}

ExitStatus RunUserCommand(CommandLine<RunCommandOptions>& line, const Console& console) {
  const RunCommandOptions& options = line.options;
  absl::Status status = CheckRunWords(line);
  // Runs before the first seed, so that all seeds see the same directory.
  if (status.ok()) status = StoreEntry::Create(options.place.store, kCommandsWorkload).status();
  if (status.ok()) status = Prepare(options.command);
  if (!status.ok()) return Refuse(status, console);
  absl::StatusOr<RunConfig> config = ResolveUserCommand(options.command, line.program_arguments, options.place.store);
  if (!config.ok()) return Refuse(config.status(), console);
  CatchInterrupts();
  if (!options.seed.has_value()) config->found_by.first_seed = options.seeds.first;
  line.options.has_seeds = std::ranges::count(line.given, "seeds") > 0;
  if (!options.match.empty() && !options.has_seeds) line.options.seeds.last = kBillion;
  const absl::StatusOr<ExitStatus> ended = SearchCommand(*std::move(config), options, console);
  return ended.ok() ? *ended : Refuse(ended.status(), console);
}

const Subcommand<RunCommandOptions> kRunUserCommand(
    {.name = "run",
     .words = "[options] -- COMMAND",
     .summary = "Reproduce a flaky test and find out why it fails",
     .about =
         "Runs COMMAND in virtual time with one seed after another, using your working directory and environment "
         "variables. Each seed pauses threads at different lines, and varies the clock, addresses and the order of "
         "files. At the first failure, gyre prints the output, a command that reproduces the failure, "
         "and its cause. Files that COMMAND writes are "
         "discarded. On x86-64, CPython threads also switch between bytecodes. Exits with 0 if all seeds pass, "
         "with 1 if a seed fails, and with 2 if there is no verdict.",
     .example = "gyre run -- go test ./cluster\n"
                "gyre run -- pytest -x tests/test_pool.py\n"
                "gyre run --docker -- npm test",
     .takes_command = true,
     .checks_words = false,
     .main_options = "seeds seed time-budget keep-going match ignore docker late json"},
    RunUserCommand);

}  // namespace
}  // namespace gyre
