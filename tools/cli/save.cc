// `gyre save`: a stored run becomes a seed file.
#include <algorithm>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/interrupt.h"
#include "tools/cli/command.h"
#include "tools/store/seed_file.h"
#include "tools/workflow/record_fix.h"
#include "tools/workflow/save.h"

namespace gyre {
namespace {

constexpr char kQuestion[] = "Which run, and into which file? gyre save store/latest seeds/a-name.json";

ExitStatus SaveRun(const std::string& place, const std::string& path, const SaveOptions& options,
                   const Console& console) {
  const absl::StatusOr<SavedSeed> saved = SaveFailure(place, path, options, console);
  if (!saved.ok()) return Fail(saved.status(), console);
  console.Print(ToString(*saved));
  return ExitStatus::kValid;
}

// --update without another run. The file keeps a new name only if the update succeeds.
ExitStatus UpdateFile(const CommandLine<SaveOptions>& line, const std::string& path, const Console& console) {
  const SaveOptions& options = line.options;
  if (const absl::Status read = ReadSeedFile(path).status(); !read.ok()) return Refuse(read, console);
  const absl::StatusOr<std::string> text = ReadFile(path);
  const absl::Status renamed = options.rename.empty() || !text.ok() ? text.status() : RenameTest(path, options.rename);
  const auto nearby = std::ranges::count(line.given, "nearby") > 0 ? std::optional(options.nearby) : std::nullopt;
  const FixResult fix =
      renamed.ok() ? RecordFix(path, options.story, {options.pool, nearby}, console) : FixResult{.error = renamed};
  console.Print(fix.evidence);
  if (fix.is_recorded) {
    console.Print(
        Concat("Recorded the fix in ", EscapeForTerminal(path), ". Later replays make only a short search.\n"));
    return ExitStatus::kValid;
  }
  const ExitStatus status = fix.error.ok() ? SaveRun(path, path, options, console) : Fail(fix.error, console);
  if (status == ExitStatus::kValid || options.rename.empty() || !text.ok()) return status;
  const absl::Status restored = WriteFileAtomically(path, *text);
  return restored.ok() ? status : Refuse(restored, console);
}

ExitStatus Save(CommandLine<SaveOptions>& line, const Console& console) {
  const std::string& path = line.positional.back();
  const bool has_run = line.positional.size() > 1;
  if (!line.options.rename.empty() && (has_run || !line.options.update)) {
    return Refuse(absl::InvalidArgumentError("--rename changes a seed file: gyre save --update FILE --rename OLD=NEW"),
                  console);
  }
  if (!has_run && !line.options.update) return Refuse(absl::InvalidArgumentError(kQuestion), console);
  CatchInterrupts();
  return has_run ? SaveRun(line.positional[0], path, line.options, console) : UpdateFile(line, path, console);
}

const Subcommand<SaveOptions> kSaveCommand(
    {.name = "save",
     .words = "DIR FILE",
     .summary = "Save a stored run as a seed file to replay later",
     .about = "Saves the stored run or pack DIR as the seed file FILE, with its configuration, operations, faults, "
              "digests and expected verdict. For a failure, gyre also measures how often variants of the run fail, so "
              "that `gyre replay FILE` can tell a fix from a harmless edit. FILE has relative paths, and only the "
              "environment variables that the run needs.\n\n"
              "With --update, the run replaces the one in an existing FILE, which keeps its description and stays a "
              "regression test. Only --update works without DIR: it then runs FILE again. If the bug is fixed, FILE "
              "records that, and later replays are cheap.",
     .example = "gyre save store/latest seeds/lost.json --regression\ngyre save --update seeds/lost.json",
     .least = 1,
     .most = 2,
     .question = kQuestion,
     .opens_packs = 1},
    Save);

}  // namespace
}  // namespace gyre
