// Turns compose files into one document: interpolates variables, follows `include` and `extends`, and merges the files
// in order. Any thread.
#pragma once

#include <string>
#include <vector>

#include "tools/containers/compose/variables.h"
#include "tools/containers/compose/yaml.h"

namespace gyre::compose {

// Sets the project name in `variables` before interpolation. Relative paths in all files are resolved against the first
// file's directory.
// REQUIRES: at least one file.
Yaml ReadDocuments(const std::vector<std::string>& files, Variables* variables, Remarks* remarks);

}  // namespace gyre::compose
