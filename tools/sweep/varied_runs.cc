#include "tools/sweep/varied_runs.h"

#include <algorithm>
#include <utility>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/run/interpreter.h"
#include "tools/run/node_command.h"
#include "tools/run/run_options.h"
#include "tools/terminal/console.h"

namespace gyre {
namespace {

// The configuration that `words` ask for, with `drawn` as if it had been typed last.
absl::StatusOr<RunConfig> ConfigOf(const Words& words, const Words& drawn) {
  absl::StatusOr<CommandLine<SweepOptions>> line =
      ParseCommandLine<SweepOptions>("sweep", AppendOptions(words, drawn));
  if (!line.ok()) return line.status();
  const absl::Status resolved = ResolveRun(&*line, &line->options.run, line->options.place.store);
  if (!resolved.ok()) return resolved;
  return std::move(line->options.run.config);
}

// The program of --against, with the new one's arguments unless `text` has its own: "java -jar /old/app.jar".
absl::StatusOr<Program> OldProgram(const std::string& text, const RunConfig& config) {
  if (!config.compose.empty()) {
    return absl::InvalidArgumentError("--against takes the place of --bin, which a run with --compose does not have.");
  }
  Words words = {text};
  if (!Exists(text)) {
    const absl::StatusOr<NodeCommand> command = ParseNodeCommand("--against", Concat("=", text));
    if (!command.ok() || !command->variables.empty()) {
      return absl::InvalidArgumentError("--against takes a program, such as ./old or 'java -jar /old/app.jar'.");
    }
    words = command->words;
  }
  const absl::StatusOr<std::string> bin = ResolveBin(words[0], "--against");
  if (!bin.ok() && text.starts_with("HEAD")) {
    return absl::InvalidArgumentError(Concat("--against takes a program, not a commit: `git worktree add /tmp/old ",
                                             ShellWord(text), "`, build it there, and name its program."));
  }
  if (!bin.ok()) return bin.status();
  Program old = config.program;
  std::vector<std::string> notes;  // which --bin has had, too
  old.bin = BehindShim(*bin, &notes);
  old.interpreter = InterpreterOf(old.bin, &notes);
  if (words.size() > 1) old.args.assign(words.begin() + 1, words.end());
  return old;
}

}  // namespace

absl::StatusOr<VariedRuns> VariedRuns::Of(const CommandLine<SweepOptions>& line) {
  const SweepOptions& options = line.options;
  VariedRuns runs;
  runs.words_ = line.typed;
  runs.config_ = options.run.config;
  runs.ranges_ = *ParseRanges(options.vary);
  runs.swarm_ = options.swarm;
  if (!options.fixed) runs.choices_ = UsualChoices(options.run.config, line.given, runs.ranges_);
  if (options.against.has_value()) {
    absl::StatusOr<Program> old = OldProgram(*options.against, options.run.config);
    if (!old.ok()) return old.status();
    runs.old_ = *std::move(old);
  }
  // Whether the options take the ends of all ranges.
  for (const bool high : {false, true}) {
    std::vector<OptionRange> ranges = runs.ranges_;
    for (OptionRange& range : ranges) (high ? range.low : range.high) = high ? range.high : range.low;
    const absl::StatusOr<RunConfig> config = ConfigOf(runs.words_, VaryWords(ranges, 0));
    if (!config.ok()) return config.status();
  }
  return runs;
}

absl::StatusOr<VariedRuns> VariedRuns::Parse(const Words& words) {
  absl::StatusOr<CommandLine<SweepOptions>> line = ParseCommandLine<SweepOptions>("sweep", words);
  if (!line.ok()) return line.status();
  const absl::Status resolved = ResolveRun(&*line, &line->options.run, line->options.place.store);
  if (!resolved.ok()) return resolved;
  return Of(*line);
}

std::string VariedRuns::UnaskedFaults(uint64_t seed) const {
  if (swarm_ && At(seed).network.loss.num == 0) return "";
  const Words drawn = ChosenWords(choices_, seed);
  const auto loss = std::find(drawn.begin(), drawn.end(), "--p-loss");
  return loss == drawn.end() || loss[1] == "0" ? "" : Concat(loss[0], " ", loss[1]);
}

RunConfig VariedRuns::At(uint64_t seed) const {
  RunConfig config = config_;
  Words drawn = ChosenWords(choices_, seed);
  const Words ranged = VaryWords(ranges_, seed);
  drawn.insert(drawn.end(), ranged.begin(), ranged.end());
  if (!drawn.empty()) {
    absl::StatusOr<RunConfig> varied = ConfigOf(words_, drawn);
    CHECK_THAT(varied.ok(), "a range whose ends are fine has a value that is not");
    config = *std::move(varied);
  }
  config.seed = seed;
  if (swarm_) TurnOffSome(seed, &config);
  config.faults = FaultsOf(config);
  return config;
}

std::optional<RunConfig> VariedRuns::OldAt(uint64_t seed) const {
  if (!old_.has_value()) return std::nullopt;
  RunConfig config = At(seed);
  static_cast<Program&>(config.program) = *old_;
  return config;
}

}  // namespace gyre
