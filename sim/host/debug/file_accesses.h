// Records which files of this machine a run uses in any way, for a pack. One thread: the tracer.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/base/scoped_fd.h"
#include "sim/host/threads/thread_driver.h"

namespace gyre {

// By absolute path: whether the content was needed, and not only the metadata.
using FileAccesses = std::map<std::string, bool>;

class FileAccessRecorder final : public ThreadDriver {
 public:
  FileAccessRecorder();

  bool Run(const Resumption& resumption, int* status) override;

  // Call it in a forked child that is about to exec a program outside the simulation. It returns in a traced
  // grandchild, whose accesses are recorded too.
  void TraceThisProcess() const;

  FileAccesses Finish();

 private:
  void Note(const NodeState& node, const Process& process, const std::string& path, bool needs_content);

  FileAccesses accesses_;
  ScopedFd log_;  // of the processes outside the simulation
};

// The files that the kernel opens to execute this one: the interpreter of a script, or the dynamic loader.
std::vector<std::string> InterpretersOf(const std::string& path);
// The user's source files that a binary's debug information names, and its separate debug file. The other arguments are
// those of OwnCode.
std::vector<std::string> DebugFilesOf(const std::string& path, const std::vector<std::string>& sources,
                                      const std::string& project);

}  // namespace gyre
