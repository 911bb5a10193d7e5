// PackContents: the files of this machine that a pack needs to replay a run. One thread.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/host/debug/file_accesses.h"
#include "tools/store/run_record.h"

namespace gyre {

struct PackedFile {
  enum class Content : uint8_t {
    kNone,  // a directory, a symbolic link, or a placeholder for a file that the run has not read
    kShareable,
    kBlank,   // private, and replaced by a blank of the same size
    kNeeded,  // private, but the failure needs it, or --include names it
  };
  struct stat status = {};
  Content content = Content::kNone;
  bool looks_secret = false;  // it may become kNeeded only through --include
  bool is_text = false;

  // An empty line is valid in most text formats, and a zero byte is not.
  char blank_byte() const { return is_text ? '\n' : '\0'; }
};

// By absolute path without symbolic links. It has every parent directory of an entry.
using PackContents = std::map<std::string, PackedFile>;

// The values that must not get into a pack: the run's secrets, and those of this process's environment.
std::vector<Secret> SecretsToLeaveOut(const RunConfig& config);

// Each file that the run has read is kShareable or kBlank, unless `included` names it or a directory above it. `record`
// has the secrets' values.
PackContents CollectContents(const RunRecord& record, const FileAccesses& accesses,
                             const std::vector<std::string>& included);

}  // namespace gyre
