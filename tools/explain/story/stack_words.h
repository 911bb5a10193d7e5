// Stacks as text that is safe for a terminal. Pure functions, any thread.
#pragma once

#include <string>
#include <vector>

#include "tools/explain/story/story.h"

namespace gyre {

// "settle (bank.c:12)"
std::string InWords(const CodeFrame& frame);
// The innermost frames that say why the program made a system call, in one line: "jobs.py:12 take < work". Empty if no
// frame has a name.
std::string CallersInWords(const std::vector<CodeFrame>& frames, size_t columns = 100);
// The same for the system call that sent the packet.
std::string SourceOfPacket(uint32_t packet, const Evidence& evidence);

// For a crash or an exit. The frame that names the crash comes first.
EvidenceBlock BlockOfCrash(const CodeEvent& crash);
// The same as a paragraph.
std::string CrashText(const CodeEvent& crash);

}  // namespace gyre
