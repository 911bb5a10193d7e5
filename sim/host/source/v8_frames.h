// The JavaScript frames of a stopped Node.js thread, read from its memory. One thread: the tracer.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/host/arch/registers.h"
#include "sim/host/tracee/elf_image.h"
#include "sim/host/tracee/thread_event.h"

namespace gyre {

// The offsets and type numbers that V8 exports for debuggers, by name. A name lacks "v8dbg_", and the C++ type after
// its last "__", which changes between versions.
using V8Constants = std::map<std::string, int32_t>;

bool HasV8(const ElfImage& image);
// Looks into the mapped files that have "node" in their names.
std::optional<V8Constants> FindV8(pid_t pid);
// Whether gyre can read a frame of the stack, including the frames of Node's own modules.
bool HasJavaScriptFrame(const V8Constants& v8, pid_t pid, const Registers& registers);
// The exact line of optimized code costs a search for the start of that code, in each frame.
enum class OptimizedLines : uint8_t { kFirstOfFunction, kExact };
// The innermost first, without Node's own modules. Empty if the layout of this version is not known.
// Each line costs a read of its whole script, so `is_wanted` selects the files.
using FileFilter = absl::FunctionRef<bool(const std::string& file)>;
std::vector<SourceLine> JavaScriptFrames(const V8Constants& v8, pid_t pid, const Registers& registers,
                                         FileFilter is_wanted, OptimizedLines optimized);

}  // namespace gyre
