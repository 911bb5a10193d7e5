// Code generators and tracers add comments to SQL statements, such as sqlc's "-- name: GetUser :one".
#pragma once

#include <string>
#include <string_view>

namespace gyre {

// Replaces each comment outside of quotes by a space, and removes the whitespace around the statement.
std::string WithoutSqlComments(std::string_view sql);

}  // namespace gyre
