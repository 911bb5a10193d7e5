// The stub's part of the mounts that every node has, with or without an image. Only async-signal-safe calls.
#pragma once

#include <string>
#include <vector>

#include "sim/host/start/stub_plan.h"

namespace gyre {

// Returns false, with errno, if the file could not be created or fully written.
bool WriteFile(const char* path, const std::string& text);
// Bind-mounts `original` on `path`, read-only. `original` is a file descriptor, because its path may be hidden by now.
bool BindReadOnly(int original, const char* path);
// Copies the original's owner and mode to an overlay's upper directory, but sets a fixed time. The real time changes
// whenever a file is created there, such as gyre's store next to the program. Some languages check that time when they
// import a module.
void CopyAttributes(int original, const char* upper);
// Mounts the size-limited file system for all of the node's writes at kHiddenDirectory.
void MountHidden(const StubPlan& plan);
// Makes later files get different inode numbers than in an unshifted run.
void ShiftInodes();
// Sends the mounts at `path` to the caller, so that they outlive the node. A failure does not affect the running node.
void SendVolume(const char* path);
// Covers a directory of /sys with a read-only tmpfs with these files. False, with errno, if that fails.
bool ShowFiles(const char* directory, const char* options, const std::vector<ProcessorFile>& files);
// Replaces the machine's CPUs and network interfaces in /sys with the node's own.
void ShowHardware(const StubPlan& plan);
// Mounts private pseudoterminals at `path`. calls/terminal.cc detects a failure, which matters only if one is opened.
void MountTerminals(const char* path);
// Makes the machine-wide files in /proc read-only. The rest stays writable, because programs name their threads there.
void ProtectMachine();

}  // namespace gyre
