// Resolves a container's user from its /etc/passwd and /etc/group. Any thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/containers/compose/container_files.h"

namespace gyre::compose {

// `user` has Docker's syntax: "", "postgres", "999", "postgres:daemon", "999:999". `groups` lists supplementary groups,
// by name or id. Errors are a phrase: "there is no user postgres in its /etc/passwd".
absl::StatusOr<User> FindUser(const ContainerFiles& files, const std::string& user,
                              const std::vector<std::string>& groups);

}  // namespace gyre::compose
