#include "tools/workflow/sweep_subject.h"

#include <utility>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/rules.h"
#include "tools/base/console.h"
#include "tools/base/program_name.h"
#include "tools/resolve/printed_command.h"

namespace gyre {

SweepSubject SubjectOf(const SweepOptions& options, const std::vector<std::string>& words, std::string program,
                       bool varies) {
  RunConfig other = options.run.config;  // all but the program
  other.seed = 0;
  other.project.clear();
  other.program.bin.clear();
  other.program.args.clear();
  other.program.interpreter.clear();
  for (NodeConfig& node : other.nodes) {
    if (node.container.has_value()) node.container->digest.clear();
  }
  const auto& [vary, fixed, swarm] = options.variation;
  const std::string drawn = Concat(absl::StrJoin(vary, ","), swarm ? " swarm" : "", fixed ? "" : " varied");
  return {.workload = other.workload,
          .program = std::move(program),
          .settings = DigestOf(Concat(ConfigToJson(other).Dump(), drawn, " ", kRules)).Hex(),
          .command = PrintedCommand(options.run.config).AddGyre("sweep").Add(words).Text(),
          .seeds = *options.seeds,
          .varies = varies ? SettingsDigest(options.run.config) : ""};
}

}  // namespace gyre
