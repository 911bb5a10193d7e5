// `gyre pack`: a run with every file that it needs, in one file.
#include <algorithm>
#include <filesystem>

#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "tools/base/interrupt.h"
#include "tools/base/plural.h"
#include "tools/cli/command.h"
#include "tools/workflow/needed_inputs.h"
#include "tools/workflow/pack_run.h"

namespace gyre {
namespace {

struct PackOptions {
  std::vector<std::string> include = Option(&include, {},
                                            {.name = "include",
                                             .takes = "FILE",
                                             .help = "Pack this file or directory as it is (repeatable)",
                                             .form = ListForm::kRepeated});
  bool list = Option(&list, false, {.name = "list", .help = "List all of your files, and not only the first 40"});
  bool json = Option(&json, false, {.name = "json", .help = "Print the result as JSON on the last line"});
};

void PrintContents(const PackedRun& packed, const std::string& path, const PackOptions& options,
                   const Console& console) {
  constexpr size_t kListedFiles = 40;
  constexpr size_t kListedBlanks = 5;
  const auto listed = [&](std::string_view heading, const std::vector<std::string>& names, size_t most) {
    const size_t count = options.list ? names.size() : std::min(names.size(), most);
    std::string text(names.empty() ? "" : heading);
    for (size_t i = 0; i < count; ++i) text += Concat("  ", EscapeForTerminal(names[i]), "\n");
    return count == names.size() ? text : Concat(text, "  and ", names.size() - count, " more, which --list shows\n");
  };
  std::vector<std::string> needed = packed.needed;
  console.PrintLines(
      Concat(listed(kNeededHeading, needed, needed.size()),
             listed("Your files in the pack:\n", packed.own_files, kListedFiles),
             listed("Replaced by blanks, because the run does not need them:\n", packed.blanks, kListedBlanks)));
  for (const std::string& file : packed.secret_files)
    console.PrintLines(Concat("Left out as a secret: ", EscapeForTerminal(file), "\n"));
  std::error_code ignored;
  console.Print(absl::StrFormat("Packed %s: %.1f MB, with %d system files and %s.\n", EscapeForTerminal(path),
                                static_cast<double>(std::filesystem::file_size(path, ignored)) / 1e6,
                                packed.system_files, Counted(packed.images, "image")));
  const RunSummary& result = packed.record.result;
  console.Print(Concat("Its replay has the digest ", result.digest,
                       packed.is_other_run     ? ": with the blanks, it is another run with the same failure"
                       : packed.has_same_calls ? ""
                                               : ", with different system calls",
                       ".\n"));
  for (const Secret& secret : packed.record.config.secrets) {
    console.Print(Concat("A replay needs ", EscapeForTerminal(secret.name), " in its environment.\n"));
    needed.push_back(Concat("$", secret.name));
  }
  if (!packed.has_output)
    console.Print("The pack has no logs, because they may quote a secret. To add them: --include journal\n");
  if (!options.json) return;
  const Json json = Json::ObjectOf({{"shareable", needed.empty()},
                                    {"stores_private", !packed.needed.empty()},
                                    {"needed", Json::Array(needed.begin(), needed.end())},
                                    {"digest", result.digest},
                                    {"failure", NameOf(WithoutOutput(result.failure))}});
  console.PrintLines(Concat(json.Dump(), "\n"));
}

ExitStatus Pack(CommandLine<PackOptions>& line, const Console& console) {
  CatchInterrupts();
  const std::string& path = line.positional[1];
  const absl::StatusOr<PackedRun> packed = PackRun(line.positional[0], path, line.options.include, console);
  if (packed.ok()) PrintContents(*packed, path, line.options, console);
  if (Interrupted()) return ExitStatus::kInterrupted;
  return packed.ok() ? ExitStatus::kValid : Refuse(packed.status(), console);
}

const Subcommand<PackOptions> kPackCommand(
    {.name = "pack",
     .words = "DIR FILE",
     .summary = "Pack a run with all its files, to replay it on any machine",
     .about = "Writes the stored run in DIR, or a seed file, to FILE with every program, library, image and file that "
              "it read. replay, explain, serve, debug, shrink and bisect open FILE on a machine that has only gyre. "
              "Uncommitted files, secrets and unusual environment variables are replaced by blanks, unless a replay "
              "shows that the failure needs them. "
              "Replaying a pack runs its programs, so open only packs that you trust.",
     .example = "gyre pack store/latest failure.pack",
     .least = 2,
     .most = 2,
     .question = "Which run, and into which file? gyre pack store/latest failure.pack",
     .opens_packs = 1},
    Pack);

}  // namespace
}  // namespace gyre
