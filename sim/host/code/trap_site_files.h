// The trapped instructions of whole files.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/host/arch/instructions.h"

namespace gyre {

// The sites in the `length` bytes at `file_offset` of a file, relative to `file_offset`; the range may reach beyond
// the file's end. Reads symbols and unwind tables for hints. Each file is searched once: the result is kept in this
// process and, as XXH3 of the content -> sites, in $XDG_CACHE_HOME/gyre or ~/.cache/gyre where that can be written.
// Errors: the file cannot be read, or is for another machine.
absl::StatusOr<std::vector<TrapSite>> FindTrapSitesInFile(const std::string& path, uint64_t file_offset,
                                                          uint64_t length);
// The same for a file whose status the caller has.
absl::StatusOr<std::vector<TrapSite>> FindTrapSitesInFile(const std::string& path, const struct stat& status,
                                                          uint64_t file_offset, uint64_t length);

// Whether the file contains the runtime of a sanitizer or of Go's race detector. The same search finds that out.
bool HasSanitizerRuntime(const std::string& path);

}  // namespace gyre
