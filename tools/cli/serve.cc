// `gyre serve`: a store as a web page.
#include <filesystem>

#include "sim/base/concat.h"
#include "tools/base/program_name.h"
#include "tools/cli/command.h"
#include "tools/store/run_record.h"
#include "tools/store/store.h"
#include "tools/web/server.h"

namespace gyre {
namespace {

struct ServeOptions {
  std::string host = Option(&host, "127.0.0.1", {.name = "host",
                                                 .takes = "ADDRESS",
                                                 .help = "Address to listen on"});
  uint64_t port = Option(&port, 8080, {.name = "port",
                                       .takes = "N",
                                       .help = "Port to listen on; 0 picks a free port",
                                       .max = 65535});
};

ExitStatus Serve(CommandLine<ServeOptions>& line, const Console& console) {
  ServerOptions options;
  options.store = line.positional.empty() ? DefaultStore() : line.positional[0];
  std::string name = options.store;
  if (options.store.ends_with(kRunOfPack)) {
    name = RunWord(options.store);
    options.store = std::filesystem::path(options.store).parent_path().parent_path();
  }
  options.host = line.options.host;
  options.port = static_cast<int>(line.options.port);
  const absl::StatusOr<std::unique_ptr<Server>> server = Server::Listen(options);
  if (!server.ok()) {
    console.Complain(EscapeForTerminal(ToStd(server.status().message())));
    return ExitStatus::kUsage;
  }
  console.Print(
      Concat("Serving the runs in ",
             EscapeForTerminal(name), ": ", (*server)->address(), "\nPress Ctrl-C to stop.\n"));
  (*server)->Run();
  return ExitStatus::kValid;
}

const Subcommand<ServeOptions> kServeCommand(
    {.name = "serve",
     .words = "[DIR|PACK]",
     .summary = "Show the runs of a store as a web page",
     .about = "Shows the runs of the store in DIR (default: store) as a web page, until Ctrl-C: verdicts and "
              "anomalies, messages over time, operations, latencies, rates and logs. It never writes to the store. "
              "With another --host, anyone who can reach this machine can read the store.",
     .example = "gyre serve --port 8080 store",
     .most = 1,
     .question = "Which store? Give one directory: gyre serve store",
     .opens_packs = 1},
    Serve);

}  // namespace
}  // namespace gyre
