// The fields of run.json's `config` that are not plain options. One row decides how a field is written, read, masked,
// moved to another checkout, and printed in a command. A sweep's identity is the digest of that JSON. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/types/span.h"
#include "tools/run/config.h"

namespace gyre {

using PathList = std::vector<std::string*>;

// The columns without a default are required, so a row that omits one does not compile.
struct ConfigField {
  const char* name;
  const char* about;  // its row in the manual, as Markdown
  // Null: the run does not have the field.
  Json (*write)(const RunConfig& config);
  // REQUIRES: the options, and the earlier rows, have been read. An error is a clause: "has an invalid ...".
  absl::Status (*read)(const Json& value, RunConfig* config);
  // The argument of --NAME in the printed command; empty: not given. nullptr: the field describes the nodes, which
  // tools/resolve prints, or no option sets it.
  std::string (*argument)(const RunConfig& config);
  // Its paths on this machine, other than those of nodes.
  PathList (*paths)(RunConfig& config) = [](RunConfig&) { return PathList(); };
  bool is_safe = false;        // it cannot contain a secret, and must be readable without the secrets
  bool is_read_first = false;  // the nodes depend on it
};

// In the order of run.json.
absl::Span<const ConfigField> ConfigFields();

// The paths of all fields.
PathList PathsOfFields(RunConfig& config);

}  // namespace gyre
