// Secrets: environment variables whose values gyre does not store, because stores and seed files get uploaded and
// committed. A stored configuration has a placeholder wherever the value was. One thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/json.h"

namespace gyre {

class ValueMasker;

struct Secret {
  std::string name = {};
  std::string value = {};  // empty in a configuration that was read from a file
  std::string file = {};   // the .env or env_file that defines it; empty: the shell does
  // Two hexadecimal digits of the value's hash: enough to notice most changes, too few to recover the value.
  std::string checksum = {};
  // Not 0 for a variable that a command only inherits, and may never read. A replay that lacks the variable uses a
  // blank of this size.
  size_t inherited_size = 0;
};
Secret MakeSecret(std::string name, std::string value, std::string file = "");
std::string PlaceholderOf(const Secret& secret);

// Adds the secrets that --env NAME copies from the shell.
void AddPassedSecrets(const std::vector<std::string>& env_options, std::vector<Secret>* secrets);

// Treats each --env NAME=VALUE of gyre's command line that looks secret as a variable of gyre's own environment.
void NoteTypedSecrets(const std::vector<std::string>& words);
// The variables of gyre's own environment that look secret or have a password, and are long enough to search for.
std::vector<Secret> CallersSecrets();
ValueMasker MaskerOf(const std::vector<Secret>& secrets);
struct ServiceCall;
// Adds each credential of a request or response to `masker`. Masks its values, and `secrets` of any length, everywhere.
void MaskCalls(const std::vector<Secret>& secrets, ValueMasker* masker, std::vector<ServiceCall>* calls);

// These work on run.json's config. HideSecrets also lists the secrets in it, which SecretsIn reads. It masks every
// field that `safe` does not name, so a new field cannot leak a secret.
void HideSecrets(const std::vector<Secret>& secrets, const std::vector<std::string_view>& safe, Json* config);
void RevealSecrets(const std::vector<Secret>& secrets, Json* config);
std::vector<Secret> SecretsIn(const Json& config);

// The same secrets with today's values, from the shell or from their files. An error names those that are missing.
absl::StatusOr<std::vector<Secret>> FindSecrets(const std::vector<Secret>& stored);
// The same error for the inherited secrets that FindSecrets replaces with blanks.
absl::Status CheckInheritedSecrets(const std::vector<Secret>& stored);

}  // namespace gyre
