// `gyre version`.
#include "sim/base/concat.h"
#include "sim/rules.h"
#include "tools/cli/command.h"
#include "tools/run/version.h"

namespace gyre {

extern const char kCommit[];  // commit.cc.in

namespace {

ExitStatus Version(CommandLine<NoOptions>&, const Console& console) {
  console.Print(Concat("gyre ", kVersion, "\ncommit ", kCommit, "\nrules ", kRules, "\n"));
  return ExitStatus::kValid;
}

const Subcommand<NoOptions> kVersionCommand(
    {.name = "version",
     .summary = "Print the version",
     .about = "Prints the version of gyre, the commit that it was built from, and the number of its simulation rules. "
              "A seed gives the same run as long as the rules number is the same."},
    Version);

}  // namespace
}  // namespace gyre
