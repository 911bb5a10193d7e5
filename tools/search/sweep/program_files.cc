#include "tools/search/sweep/program_files.h"

#include <algorithm>

#include <sys/stat.h>

#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/base/file.h"
#include "sim/base/input_watch.h"
#include "sim/base/project.h"
#include "tools/base/console.h"
#include "tools/resolve/provenance.h"

namespace gyre {

absl::StatusOr<ProgramFiles> ProgramFiles::Of(const RunConfig& config) {
  ProgramFiles program;
  std::string digests;
  for (const NodeConfig* node : SortedByName(config.nodes)) digests += node->container ? node->container->digest : "";
  const TestedFiles tested = TestedFilesOf(config);
  program.name_ = tested.main.substr(tested.main.rfind('/') + 1);
  for (const std::string& path : tested.paths) {
    struct stat status = {};
    if (stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) continue;
    NoteInput(path, status);
    const absl::StatusOr<Digest> digest = DigestOfFile(path);
    if (!digest.ok()) return digest.status();
    program.files_.push_back(RealPathOf(path));
    digests += digest->Hex();
  }
  program.digest_ = DigestOf(digests).Hex();
  return program;
}

bool ProgramFiles::Has(const std::string& path) const { return std::ranges::count(files_, RealPathOf(path)) > 0; }

}  // namespace gyre
