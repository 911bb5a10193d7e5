// From files to one document: variables replaced, `include` and `extends` followed, later files laid over earlier ones.
// Any thread.
#pragma once

#include <string>
#include <vector>

#include "tools/containers/compose/variables.h"
#include "tools/containers/compose/yaml.h"

namespace gyre::compose {

// Sets the name of the project in `variables`, before it replaces any of them.
// REQUIRES: at least one file; relative paths in all of them begin beside the first.
Yaml ReadDocuments(const std::vector<std::string>& files, Variables* variables, Remarks* remarks);

}  // namespace gyre::compose
