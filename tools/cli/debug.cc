// `gyre debug`: gdb on a replay.
#include <algorithm>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/cli/command.h"
#include "tools/debug/session.h"
#include "tools/resolve/environment.h"
#include "tools/run/pack_root.h"
#include "tools/store/recorded.h"

namespace gyre {
namespace {

struct DebugOptions {
  bool delve = Option(&delve, false, {.name = "delve", .help = "Start Delve (dlv) instead, for a Go program"});
  std::string gdb = Option(&gdb, "gdb", {.name = "gdb", .takes = "PROGRAM", .help = "The gdb to start"});
  std::optional<uint64_t> port =
      Option(&port, {}, {.name = "port", .takes = "N", .help = "Start no gdb, and wait for an editor", .max = 65535});
};

// Debug information has the paths of the recording. A more specific directory comes first.
std::vector<MovedDirectory> SourceDirectories(const RunConfig& config) {
  std::vector<MovedDirectory> directories(config.relocation.directories.rbegin(), config.relocation.directories.rend());
  if (config.pack.empty()) return directories;
  for (const std::string& name : ListDirectory(RootOfPack(config.pack)).value_or(std::vector<std::string>())) {
    // A pack has only the user's sources.
    if (name != "usr") directories.push_back({"/" + name, "/" + name});
  }
  for (MovedDirectory& each : directories) each.real.insert(0, RootOfPack(config.pack));
  return directories;
}

ExitStatus Debug(CommandLine<DebugOptions>& line, const Console& console) {
  debug::SessionOptions options;
  options.is_delve = line.options.delve;
  const std::string name = options.is_delve ? "dlv" : line.options.gdb;
  if (line.options.port.has_value()) {
    if (options.is_delve) return Refuse(absl::InvalidArgumentError("Use either --delve or --port."), console);
    options.port = static_cast<uint16_t>(*line.options.port);
  } else if (const auto program = ResolveProgram(name, CallersVariable("PATH"), "."); program.ok()) {
    options.debugger = line.program_arguments;
    options.debugger.insert(options.debugger.begin(), *program);
  } else {
    const char* const advice =
        options.is_delve ? "Install Delve." : "Install gdb, or give its path with --gdb PROGRAM.";
    return Refuse(absl::NotFoundError(Concat("Cannot find ", EscapeForTerminal(name), ". ", advice)), console);
  }
  const absl::StatusOr<Recorded> recorded = ReadRecorded(line.positional[0]);
  if (!recorded.ok()) return Refuse(recorded.status(), console);
  // The recorded containers, because a debugger must show the run that was recorded.
  const absl::StatusOr<RunConfig> config = WithSecrets(recorded->record.config);
  if (!config.ok()) return Refuse(config.status(), console);
  if (config->allow_network) {
    return Refuse(absl::FailedPreconditionError("A run with --allow-network cannot be replayed in a debugger."),
                  console);
  }
  options.digest = recorded->record.result.digest;
  options.sources = SourceDirectories(*config);
  const absl::StatusOr<int> status = debug::RunSession(*config, options, console);
  return status.ok() ? static_cast<ExitStatus>(*status) : Refuse(status.status(), console);
}

const Subcommand<DebugOptions> kDebugCommand(
    {.name = "debug",
     .words = "[DIR|FILE] [options] [-- GDB_ARGS]",
     .summary = "Open a run in gdb, and step forward and backward",
     .about = "Starts gdb on a replay of a stored run, a seed file or a pack, stopped at the failure. Breakpoints, "
              "watchpoints and steps do not change the run, and also work in reverse. A breakpoint applies to every "
              "node that runs the program. In gdb, `monitor help` lists the commands that go to a time, an operation "
              "or the sender of a message. Memory and registers are read-only.",
     .example = "gyre debug\ngyre debug failure.pack -- -batch -ex backtrace",
     .takes_run = true,
     .most = 1,
     .question = "Which run? Give a run directory, a seed file or a pack: gyre debug store/latest"},
    Debug);

}  // namespace
}  // namespace gyre
