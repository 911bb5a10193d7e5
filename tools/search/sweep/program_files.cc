#include "tools/search/sweep/program_files.h"

#include <algorithm>

#include <sys/stat.h>

#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/base/file.h"
#include "tools/base/console.h"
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
  std::vector<std::string> paths = config.compose;
  if (!paths.empty()) program.name_ = paths[0].substr(paths[0].rfind('/') + 1);
  for (const NodeConfig* node : SortedByName(config.nodes)) digests += node->container ? node->container->digest : "";
  for (const Program* each : ProgramsOf(config)) {
    paths.push_back(each->bin);
    std::string own = each->bin;
    for (const std::string& arg : each->args) {
      if (!IsSystem(each->bin) || arg.find('/') == std::string::npos) continue;
      if (own == each->bin) own = arg;
      paths.push_back(arg);
    }
    if (program.name_.empty()) program.name_ = own.substr(own.rfind('/') + 1);
  }
  paths.insert(paths.end(), config.files.begin(), config.files.end());
  for (const std::string& path : paths) {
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
