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

SweepSubject SubjectOf(const ResolvedTest& test, const SeedRange& seeds, std::string program) {
  RunConfig other = test.config();  // all but the program
  other.seed = 0;
  other.project.clear();
  other.program.bin.clear();
  other.program.args.clear();
  other.program.interpreter.clear();
  for (NodeConfig& node : other.nodes) {
    if (node.container.has_value()) node.container->digest.clear();
  }
  const auto& [vary, fixed, swarm] = test.variation();
  const std::string drawn = Concat(absl::StrJoin(vary, ","), swarm ? " swarm" : "", fixed ? "" : " varied");
  return {.workload = other.workload,
          .program = std::move(program),
          .settings = DigestOf(Concat(ConfigToJson(other).Dump(), drawn, " ", kRules)).Hex(),
          .command = PrintedCommand(test.config()).AddGyre("sweep").Add(test.spec().ToWords()).Text(),
          .seeds = seeds,
          .varies = test.varies() ? SettingsDigest(test.config()) : ""};
}

}  // namespace gyre
