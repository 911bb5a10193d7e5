// PackContents: the files of this machine that a pack needs to replay a run. One thread.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/host/debug/file_accesses.h"
#include "tools/run/store/run_record.h"

namespace gyre {

struct PackedFile {
  enum class Content : uint8_t {
    kNone,  // a directory, a symbolic link, or a placeholder for a file that the run has not read
    kWhole,
    kSecret,  // read, but left out
  };
  struct stat status = {};
  Content content = Content::kNone;
};

// By absolute path without symbolic links. It has every parent directory of an entry.
using PackContents = std::map<std::string, PackedFile>;

// The values that must not get into a pack: the run's secrets, and those of this process's environment.
std::vector<Secret> SecretsToLeaveOut(const RunConfig& config);

// `record` has the secrets' values. `included` are files to pack although they look like secrets.
PackContents CollectContents(const RunRecord& record, const FileAccesses& accesses,
                             const std::vector<std::string>& included);

}  // namespace gyre
