// Several compose files as one: later ones over earlier ones, as `docker compose -f a.yaml -f b.yaml`. Any thread.
#pragma once

#include "tools/containers/compose/yaml.h"

namespace gyre::compose {

// Lays `over` onto `whole`, which begins as an empty value. Maps are joined, lists follow each other, and what has the
// tag !override replaces or !reset removes what was there.
void MergeDocument(const Yaml& over, Yaml* whole, Remarks* remarks);

// The same for one service and the one that it extends.
void MergeService(const Yaml& over, Yaml* base, Remarks* remarks);

}  // namespace gyre::compose
