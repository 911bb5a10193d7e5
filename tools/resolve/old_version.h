// OldVersion: an older program, checkout or version of a compose project, as --against and --upgrade-from name it.
// Plain values.
#pragma once

#include <string>
#include <string_view>
#include <variant>

#include "absl/status/statusor.h"
#include "tools/containers/compose/compose.h"
#include "tools/run/config.h"

namespace gyre {

// Maps the current project to another checkout. `directory` is its root, or corresponds to the current directory.
Relocation MoveToCheckout(const std::string& directory);

// Gives a run the servers of `source` that are not containers. Services join or leave the run, but the number of equal
// nodes stays, since that is a part of a scenario.
void TakeServers(const RunConfig& source, RunConfig* config);

class OldVersion {
 public:
  // `run` is the same test, resolved in another checkout.
  static OldVersion OfCheckout(RunConfig run) { return OldVersion(std::move(run)); }
  // `text` is the value of `option`, and `config` the run of the new version. Errors are one sentence.
  static absl::StatusOr<OldVersion> Of(std::string_view option, const std::string& text, const RunConfig& config);

  // The same run with the old version. REQUIRES: it differs from the run given to Of() only in options that seeds vary.
  RunConfig In(RunConfig config) const;
  // The services that may run the project's new code in both versions.
  std::vector<std::string> UncomparedIn(const RunConfig& config) const;

 private:
  explicit OldVersion(std::variant<Program, ComposeCluster, RunConfig> version) : version_(std::move(version)) {}

  std::variant<Program, ComposeCluster, RunConfig> version_;
};

}  // namespace gyre
