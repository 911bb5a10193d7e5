// OldVersion: an older program, or an older version of a compose project, as --against and --upgrade-from name it.
// Plain values.
#pragma once

#include <string>
#include <string_view>
#include <variant>

#include "absl/status/statusor.h"
#include "tools/containers/compose/compose.h"
#include "tools/run/config.h"

namespace gyre {

class OldVersion {
 public:
  // `text` is the value of `option`, and `config` the run of the new version. Errors are one sentence.
  static absl::StatusOr<OldVersion> Of(std::string_view option, const std::string& text, const RunConfig& config);

  // The same run with the old version. REQUIRES: it differs from the run given to Of() only in options that seeds vary.
  RunConfig In(RunConfig config) const;

 private:
  explicit OldVersion(std::variant<Program, ComposeCluster> version) : version_(std::move(version)) {}

  std::variant<Program, ComposeCluster> version_;
};

}  // namespace gyre
