// Who runs the programs of a container, by its /etc/passwd and /etc/group. Any thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/containers/compose/container_files.h"

namespace gyre::compose {

// `user` is as people write it: "", "postgres", "999", "postgres:daemon", "999:999". `groups`: further ones, by name or
// number. Errors are a phrase: "there is no user postgres in its /etc/passwd".
absl::StatusOr<User> FindUser(const ContainerFiles& files, const std::string& user,
                              const std::vector<std::string>& groups);

}  // namespace gyre::compose
