// Merges compose files in order, as `docker compose -f a.yaml -f b.yaml` does. Any thread.
#pragma once

#include "tools/containers/compose/yaml.h"

namespace gyre::compose {

// Merges `over` into `whole`, which starts as an empty value. Maps are merged and lists are concatenated. A value with
// the tag !override replaces the earlier value, and a value with !reset removes it.
void MergeDocument(const Yaml& over, Yaml* whole, Remarks* remarks);

// The same for a service and the base service that it extends.
void MergeService(const Yaml& over, Yaml* base, Remarks* remarks);

}  // namespace gyre::compose
