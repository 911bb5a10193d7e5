// The volumes, bind mounts, secrets and configs of a container: the stub's part. Only async-signal-safe calls.
//
// Links in an image lead from its own root on, as they will for its programs. So nothing here follows a path of the
// image from ours: each is opened below `root`, a descriptor of the image's root, and mounts go onto descriptors.
#pragma once

#include <cstdint>

#include "sim/host/start/setup_report.h"
#include "sim/host/start/stub_plan.h"

namespace gyre {

// Makes the directory with all that lead to it, and enters it.
void Enter(int root, const char* path);
// Makes an empty file, unless there is one.
void MakeFile(int root, const char* path);
// Mounts a new file system on the directory.
void MountAt(int root, const char* path, const char* type, unsigned long flags, const char* options, SetupStep step);

// Makes the files and directories of the parts that are stored in the root file system. REQUIRES: nothing is mounted in
// it yet.
void StoreParts(const ImagePlan& image, int root);
// Mounts each shared volume at its place, and sends it to the caller: what the caller had is used up by that.
void MountSharedVolumes(const ImagePlan& image);
enum class Lifetime : uint8_t { kKept, kFresh };
// Mounts the parts that outlive the container's programs, or the others. REQUIRES: kImageBase and the shared volumes
// are mounted.
void MountParts(const ImagePlan& image, int root, Lifetime lifetime);
// Makes read-only what is to be so. This comes last, because a mount point may have to be made in any mount.
void ProtectParts(const ImagePlan& image, int root);

}  // namespace gyre
