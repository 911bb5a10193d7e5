// ComposeVariable: a variable that a compose project read, and where its value came from. A plain value.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>

namespace gyre {

struct ComposeVariable {
  enum class Source : uint8_t {
    kShell,    // this process's environment
    kDotEnv,   // a file that defines variables for ${NAME}: .env, or the `env_file` of an `include`
    kEnvFile,  // the `env_file` of a service
    kUnset,    // looked up, and not found
  };
  std::string name = {};
  std::optional<std::string> value = {};  // nullopt for kUnset
  Source source = Source::kUnset;
  std::string file = {};  // absolute path, for kDotEnv and kEnvFile

  auto operator<=>(const ComposeVariable& other) const = default;
};

}  // namespace gyre
