// The stub's part of a container's volumes, bind mounts, secrets and configs. Only async-signal-safe calls.
//
// Symbolic links in an image must resolve against the image's root, as they will for its programs. So every path is
// opened below `root`, a file descriptor of the image's root, and mounts are attached to file descriptors.
#pragma once

#include <cstdint>

#include "sim/host/start/setup_report.h"
#include "sim/host/start/stub_plan.h"

namespace gyre {

// Creates the directory and its parents, and changes into it.
void Enter(int root, const char* path);
// Makes an empty file, unless there is one.
void MakeFile(int root, const char* path);
// Mounts a new file system on the directory.
void MountAt(int root, const char* path, const char* type, unsigned long flags, const char* options, SetupStep step);

// Makes the files and directories of the parts that are stored in the root file system. REQUIRES: nothing is mounted in
// it yet.
void StoreParts(const ImagePlan& image, int root);
// Mounts each shared volume, and sends the mount back to the caller, because attaching it consumes the caller's copy.
void MountSharedVolumes(const ImagePlan& image);
enum class Lifetime : uint8_t { kKept, kFresh };
// Mounts the parts that outlive the container's programs, or the others. REQUIRES: kImageBase and the shared volumes
// are mounted.
void MountParts(const ImagePlan& image, int root, Lifetime lifetime);
// Makes the read-only parts read-only. This comes last, because a mount point may have to be created in any mount.
void ProtectParts(const ImagePlan& image, int root);

}  // namespace gyre
