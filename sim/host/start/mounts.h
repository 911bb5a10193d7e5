// Mounts that every node has, whose files it may find: the stub's part of them. Only async-signal-safe calls.
#pragma once

#include <string>
#include <vector>

#include "sim/host/start/stub_plan.h"

namespace gyre {

// False, with errno, if it could not be made or written whole.
bool WriteFile(const char* path, const std::string& text);
// Binds the original over `path`, read-only. It is a descriptor, as its own place may be covered by now.
bool BindReadOnly(int original, const char* path);
// Gives the upper directory of an overlay what stat shows of the original, but for its time: that changes when others
// make files there, as gyre does with a store beside the program, and some languages look at it to import a module.
void CopyAttributes(int original, const char* upper);
// Mounts a file system for all that the node may write, of the size that it may have, at kHiddenDirectory.
void MountHidden(const StubPlan& plan);
// Makes the inode numbers of what follows others than in a run that is not shifted.
void ShiftInodes();
// Hands the mounts at `path` to the caller, so that they do not end with the node. Without that it is none the worse.
void SendVolume(const char* path);
// Covers a directory of /sys by a read-only tmpfs with these files. False, with errno, if that fails.
bool ShowFiles(const char* directory, const char* options, const std::vector<ProcessorFile>& files);
// Covers the machine's processors in /sys by those that the node sees.
void ShowProcessors(const StubPlan& plan);
// Makes the files of /proc that reach the whole machine read-only. The others stay: programs name their threads there.
void ProtectMachine();

}  // namespace gyre
