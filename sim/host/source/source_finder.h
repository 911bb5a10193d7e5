// SourceFinder: the line of a program's own code at which a stopped thread is. It keeps what it has read of the
// programs of one node. One thread: the tracer.
#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include "sim/host/tracee/node_state.h"
#include "sim/host/tracee/thread_event.h"

namespace gyre {

// Lines have no file where none is known.
class SourceFinder {
 public:
  SourceFinder();
  ~SourceFinder();
  SourceFinder(const SourceFinder&) = delete;
  SourceFinder& operator=(const SourceFinder&) = delete;

  // The innermost one on the thread's stack.
  SourceLine LineOf(const Thread& thread);
  // The same; but of a Python thread that is in no code of its own, the innermost line of a library.
  SourceLine AnyLineOf(const Thread& thread);
  // The line of its next instruction: cheap enough to ask after each single step.
  SourceLine LineOfInstruction(const Thread& thread);
  // Whether that can be known for any instruction of the process.
  bool HasCompiledLines(const Process& process);

 private:
  struct Image;
  Image& ImageOf(const Process& process);
  const SourceLine& LineAt(Image& image, uint64_t address);

  std::map<uint64_t, std::unique_ptr<Image>> images_;  // by address space
};

}  // namespace gyre
