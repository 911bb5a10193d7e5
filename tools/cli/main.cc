#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <string_view>

#include "sim/base/input_watch.h"
#include "sim/base/project.h"
#include "tools/base/program_name.h"
#include "tools/cli/command.h"
#include "tools/run/cores.h"
#include "tools/run/secrets.h"

namespace {

// The usual limit of open files is meant for programs that use select(2). The log of a node's disk opens each file that
// has changed since its last sync.
void AllowManyFiles() {
  rlimit files;
  if (getrlimit(RLIMIT_NOFILE, &files) != 0) return;
  files.rlim_cur = files.rlim_max;
  setrlimit(RLIMIT_NOFILE, &files);
}

// A pipe whose reader has left, as in `gyre journal | head`, has lost nothing that anybody wanted.
bool HasLostOutput() {
  struct stat status = {};
  return (std::fflush(stdout) != 0 || std::ferror(stdout) != 0) && fstat(STDOUT_FILENO, &status) == 0 &&
         !S_ISFIFO(status.st_mode) && !S_ISSOCK(status.st_mode);
}

// Returns `otherwise` if `fd` is not a terminal. Very wide lines are hard to read, and very narrow ones cannot hold a
// table.
size_t ColumnsOf(int fd, size_t otherwise) {
  winsize size = {};
  if (ioctl(fd, TIOCGWINSZ, &size) != 0 || size.ws_col == 0) return otherwise;
  return std::clamp<size_t>(size.ws_col, 40, 120);
}

gyre::Words WordsOf(int argc, char** argv) {
  const gyre::Project project = gyre::Project::Around(".");
  gyre::Words words;
  for (int i = 1; i < argc; ++i) words.push_back(project.WithRealPaths(argv[i]));
  gyre::NoteTypedSecrets(words);
  return words;
}

}  // namespace

int main(int argc, char** argv) {
  gyre::AllowedCores();  // before anything pins this process
  AllowManyFiles();
  gyre::SetProgramName(argc > 0 ? argv[0] : "");
  gyre::Console console;
  console.terminal = isatty(STDERR_FILENO) != 0;
  console.columns = ColumnsOf(STDOUT_FILENO, gyre::kDefaultColumns);
  console.error_columns = ColumnsOf(STDERR_FILENO, 0);
  const char* terminal = std::getenv("TERM");
  const bool dumb = terminal == nullptr || std::string_view(terminal) == "dumb";
  console.colour = isatty(STDOUT_FILENO) != 0 && !dumb && std::getenv("NO_COLOR") == nullptr;
  gyre::WatchInputs();
  gyre::ExitStatus status = gyre::RunCommand(WordsOf(argc, argv), console);
  if (const std::string changed = gyre::ChangedInput(); !changed.empty()) {
    gyre::WatchInputs();
    console.Complain(gyre::EscapeForTerminal(changed) +
                     " changed while gyre ran, so gyre stopped. Results so far are for the old content. Run the "
                     "command again.");
    status = gyre::ExitStatus::kUsage;
  }
  if (HasLostOutput()) {
    console.Complain("The output is incomplete: cannot write to stdout. Is the disk full?");
    if (status == gyre::ExitStatus::kValid) status = gyre::ExitStatus::kUsage;
  }
  return static_cast<int>(status);
}
