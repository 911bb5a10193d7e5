#include "tools/containers/images/engine.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "sim/base/child_process.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/scoped_fd.h"
#include "tools/base/console.h"
#include "tools/containers/images/reference.h"

namespace gyre {
namespace {

// Podman mistakes root in a user namespace for the machine's root, who has different images. These environment
// variables, which Podman sets for its own children, prevent that.
void SetPodmanRootlessVariables() {
  for (const auto& [map, variable] : {std::pair{"/proc/self/uid_map", "_CONTAINERS_ROOTLESS_UID"},
                                      std::pair{"/proc/self/gid_map", "_CONTAINERS_ROOTLESS_GID"}}) {
    std::string inside, outside;
    std::ifstream(map) >> inside >> outside;
    if (outside == "0") return;
    setenv(variable, outside.c_str(), 1);
  }
  setenv("_CONTAINERS_USERNS_CONFIGURED", "done", 1);
}

// Runs an engine's command and gives its output to `use`. The last word names an image. Errors are as for SaveFrom.
absl::Status RunEngine(const std::vector<std::string>& words, absl::FunctionRef<absl::Status(FileStream&)> use) {
  const std::string& engine = words[0];
  // The engine would read such a name as an option.
  if (words.back().starts_with('-')) return absl::NotFoundError(engine);
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return FileError("start", engine, errno);
  ScopedFd output(ends[0]), input(ends[1]);
  const ScopedFd errors(memfd_create("errors", MFD_CLOEXEC));
  const pid_t child =
      StartChild(words, {.fds = {kNullFd, input.get(), errors.get()}, .before_exec = SetPodmanRootlessVariables});
  if (child < 0) return FileError("start", engine, errno);
  input.Reset();
  FileStream archive(output.get(), engine);
  absl::Status used = use(archive);
  output.Reset();  // the engine gets SIGPIPE if it writes more
  const int status = WaitForChild(child);
  if (status == kCannotRun) return absl::NotFoundError(engine);
  // If the pipe was closed early, the engine's complaint about that is not the real error.
  if (status != 0 && (used.ok() || archive.position() == 0)) {
    const std::string said = ReadFile(Concat("/proc/self/fd/", errors.get())).value_or("");
    return absl::UnavailableError(Concat(engine, " reported: ", EscapeForTerminal(JoinedLines(said))));
  }
  return used;
}

}  // namespace

std::optional<EngineImage> InspectImage(const std::string& name) {
  constexpr size_t kMaxOutputBytes = 1000;
  for (const char* engine : kEngines) {
    std::string digits;
    const auto read_id = [&](FileStream& output) {
      const absl::StatusOr<std::string> text = ReadText(output, kMaxOutputBytes);
      if (text.ok()) digits = DigestDigits(JoinedLines(*text));  // Podman leaves out "sha256:"
      return text.status();
    };
    const absl::Status status = RunEngine({engine, "image", "inspect", "--format", "{{.Id}}", name}, read_id);
    if (status.ok() && digits.size() == 64) return EngineImage{.engine = engine, .id = Concat("sha256:", digits)};
  }
  return std::nullopt;
}

absl::Status RunPull(const std::vector<std::string>& words) {
  return RunEngine(words, [](FileStream& output) {
    constexpr size_t kMaxProgressBytes = 16 << 20;
    const absl::StatusOr<std::string> text = ReadText(output, kMaxProgressBytes);
    if (text.ok()) std::fputs(EscapeLines(*text).c_str(), stderr);
    return text.status();
  });
}

absl::Status SaveFrom(const std::string& engine, const std::string& name,
                      absl::FunctionRef<absl::Status(FileStream& archive)> use) {
  return RunEngine({engine, "image", "save", name}, use);
}

}  // namespace gyre
