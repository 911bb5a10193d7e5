// The environment variables of a run that are not known to be shareable, and their replacement by blanks. One thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/json.h"
#include "tools/run/config.h"

namespace gyre {

struct PrivateVariable {
  std::string name;
  std::string value;
  bool is_of_compose = false;  // a compose file may have put the value into any other text
  std::string file = {};       // the untracked env file that defines it; empty: the shell does
  bool is_secret = false;      // one of RunConfig::secrets

  bool operator==(const PrivateVariable& other) const = default;
};

// Leaves out the run's secrets, which are never stored. REQUIRES: `config` has their values.
std::vector<PrivateVariable> PrivateVariablesOf(const RunConfig& config, const std::string& project);
// A program may print a part of a secret, or encode it, so a replay for sharing blanks secrets too.
void AddSecretVariables(const RunConfig& config, std::vector<PrivateVariable>* variables);

enum class BlankForm : uint8_t {
  kPlain,      // as many letters x as the value has bytes
  kRestorable  // for a seed file: RestoreBlanks takes the value from the caller's environment, if it is set there
};
absl::StatusOr<RunConfig> WithBlanks(RunConfig config, const std::vector<PrivateVariable>& variables, BlankForm blank);
void RestoreBlanks(Environment* env);
// Gives each variable with a plain blank the value that it has in the caller's environment, if any.
void TakeBlanksFromCaller(RunConfig* config);

// Whether a needed variable must still not be stored, such as a connection string with a password.
bool HoldsCredential(const PrivateVariable& variable);

}  // namespace gyre
