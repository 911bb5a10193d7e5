#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/cli/all_options.h"
#include "tools/cli/command.h"
#include "tools/run/version.h"

namespace gyre {
namespace {

// Text as man prints it: with backslashes, with dashes that can be copied, and not taken for requests.
std::string ManText(std::string_view text) {
  const std::string escaped = absl::StrReplaceAll(ToAbsl(text), {{"\\", "\\e"}, {"-", "\\-"}, {"\n", "\n\\&"}});
  return Concat("\\&", escaped);
}

std::string CommandText(const AnyCommand& command) {
  const CommandForm& form = command.form();
  std::string text = Concat(".SS gyre ", ManText(form.name), form.words[0] == '\0' ? "" : " ", ManText(form.words),
                            "\n", ManText(form.about), "\n");
  if (form.example[0] != '\0') text += Concat(".PP\n.nf\n", ManText(form.example), "\n.fi\n");
  return text;
}

std::string OptionText(const CommandOption& row) {
  const std::string letter = row.letter == 0 ? "" : Concat(", \\fB\\-", std::string(1, row.letter), "\\fR");
  return Concat(".TP\n\\fB\\-\\-", ManText(row.name), "\\fR", letter, row.takes.empty() ? "" : " ",
                ManText(row.takes), "\n", ManText(row.meaning),
                row.otherwise.empty() ? "" : Concat("; by default ", ManText(row.otherwise)), ". (",
                absl::StrJoin(row.commands, ", "), ")\n");
}

}  // namespace

std::string ManPage() {
  constexpr char kDescription[] =
      "gyre runs unmodified programs in a deterministic simulation, injects faults, and replays any failure from its "
      "seed. Start with `gyre run -- COMMAND` for a flaky test, `gyre test --compose FILE` for containers, or "
      "`gyre new python workload` for a service.";
  std::string page = Concat(".TH GYRE 1 \"\" \"gyre ", kVersion, "\" \"User Commands\"\n.SH NAME\ngyre \\- ",
                            "deterministic simulation testing for distributed systems\n.SH SYNOPSIS\n",
                            "\\fBgyre\\fR COMMAND [options] [\\-\\- ARGS]\n.SH DESCRIPTION\n",
                            ManText(kDescription), "\n.SH COMMANDS\n");
  for (const AnyCommand* command : Commands()) page += CommandText(*command);
  page += ".SH OPTIONS\nThe commands that accept an option are in parentheses.\n";
  for (const CommandOption& row : AllOptions()) page += OptionText(row);
  return Concat(page, ".SH EXIT STATUS\n", kExitStatuses, ".\n");
}

}  // namespace gyre
