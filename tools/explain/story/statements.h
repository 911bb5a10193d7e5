// Shows the SQL statements and Redis commands of two requests that raced, in the database's order. Pure, any thread.
#pragma once

#include "tools/explain/story/story.h"

namespace gyre {

// The serial checker names the requests, or one that a fault interrupted. For other failures, two requests must have
// read the same data and then both changed it.
void AddStatements(const Evidence& evidence, Story* story);

}  // namespace gyre
