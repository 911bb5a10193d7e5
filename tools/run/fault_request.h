// The arguments of `gyre-fault`, with which a test injects faults (docs/reference/faults.md). Pure, any thread.
#pragma once

#include <optional>
#include <string_view>

#include "absl/status/statusor.h"
#include "tools/run/config.h"

namespace gyre {

// Reads "kill db", "partition api db" or a line of a fault file without "at". Returns nullopt for "heal". Errors are
// one sentence.
absl::StatusOr<std::optional<Fault>> ParseFaultRequest(std::string_view text, const RunConfig& config);

}  // namespace gyre
