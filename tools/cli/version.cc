// `gyre version`.
#include "sim/base/concat.h"
#include "tools/cli/command.h"
#include "tools/run/version.h"

namespace gyre {
namespace {

ExitStatus Version(CommandLine<NoOptions>&, const Console& console) {
  console.Print(Concat("gyre ", kVersion, "\n"));
  return ExitStatus::kValid;
}

const Subcommand<NoOptions> kVersionCommand(
    {.name = "version", .summary = "Print the version", .about = "Prints the version of gyre."}, Version);

}  // namespace
}  // namespace gyre
