// The files that `gyre new` writes for a project: a sample workload program, gyre.toml and the skill. One thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/cli/first_program.h"

namespace gyre {

// The facts about a compose project that a first test needs. Reading them needs no images.
struct ComposeOutline {
  std::vector<std::string> files = {};
  std::vector<std::string> entry_nodes = {};  // the services that clients probably use
  uint32_t port = 0;                          // of the entry nodes; 0 if there are none
};

// `path` is a compose file, or a directory that has one. Errors are one sentence.
absl::StatusOr<ComposeOutline> ReadComposeOutline(const std::string& path);

// The keys of a test in gyre.toml that runs the project without a workload program.
std::string ComposeTestKeys(const ComposeOutline& project);

struct WorkloadSample {
  std::vector<NewFile> files;  // the workload comes first
  std::string test_keys;       // for gyre.toml
};

std::vector<std::string> WorkloadLanguages();

// The files will be in `directory`, which is "." or a plain name, as seen from gyre.toml. They include the library,
// unless the project has installed it as a package. Without a `project`, they include a server with a bug.
// REQUIRES: one of WorkloadLanguages().
WorkloadSample MakeWorkloadSample(std::string_view language, const std::string& directory,
                                  const ComposeOutline* project);

// The skill, without the comments for its test.
NewFile MakeSkill();

}  // namespace gyre
