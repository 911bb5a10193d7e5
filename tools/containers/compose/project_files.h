// Finds the compose files and the .env files of a project, as `docker compose` does. One thread.
#pragma once

#include <string>
#include <vector>

#include "tools/containers/compose/variables.h"

namespace gyre::compose {

// The directory of a file, as an absolute path.
std::string DirectoryOf(const std::string& file);

// Defines the variables of the file .env in `directory`, if there is one.
void ReadDotEnv(const std::string& directory, Variables* scope, Remarks* remarks);

// Returns the compose files that `paths` stand for, and defines the project's variables. A single directory stands for
// the working directory of `docker compose`: COMPOSE_FILE applies, and the directory's own .env goes to `outer`.
// The .env next to the first file goes to `inner`.
// REQUIRES: at least one path. `inner` is a scope inside `outer`.
std::vector<std::string> FindProjectFiles(const std::vector<std::string>& paths, Variables* outer, Variables* inner,
                                          Remarks* remarks);

}  // namespace gyre::compose
