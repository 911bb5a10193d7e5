#include "tools/search/sweep/program_files.h"

#include <algorithm>

#include <sys/stat.h>

#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/base/file.h"
#include "tools/base/console.h"
#include "tools/resolve/provenance.h"
#include "tools/run/project.h"

namespace gyre {
namespace {

// Inode, size and time of the last write; empty where there is no regular file.
std::string StampOf(const std::string& path) {
  struct stat status;
  if (stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return "";
  return Concat(status.st_dev, " ", status.st_ino, " ", status.st_size, " ", status.st_mtim.tv_sec, " ",
                status.st_mtim.tv_nsec);
}

}  // namespace

absl::StatusOr<ProgramFiles> ProgramFiles::Of(const RunConfig& config) {
  ProgramFiles program;
  std::string digests;
  for (const NodeConfig* node : SortedByName(config.nodes)) digests += node->container ? node->container->digest : "";
  const TestedFiles tested = TestedFilesOf(config);
  program.name_ = tested.main.substr(tested.main.rfind('/') + 1);
  for (const std::string& path : tested.paths) {
    const std::string stamp = StampOf(path);
    if (stamp.empty()) continue;
    const absl::StatusOr<Digest> digest = DigestOfFile(path);
    if (!digest.ok()) return digest.status();
    program.files_.emplace_back(path, stamp);
    digests += digest->Hex();
  }
  program.digest_ = DigestOf(digests).Hex();
  return program;
}

bool ProgramFiles::Has(const std::string& path) const {
  const std::string stamp = StampOf(path);
  return std::any_of(files_.begin(), files_.end(), [&](const auto& file) { return file.second == stamp; });
}

absl::Status ProgramFiles::Unchanged() const {
  for (const auto& [path, stamp] : files_) {
    const std::string now = StampOf(path);
    if (now.empty() || now == stamp) continue;
    return absl::FailedPreconditionError(Concat(
        EscapeForTerminal(path),
        " changed during the sweep, and results for two programs cannot be mixed. The finished seeds are kept; start a "
        "new sweep for the new program."));
  }
  return absl::OkStatus();
}

}  // namespace gyre
