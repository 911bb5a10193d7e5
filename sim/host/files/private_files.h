// What a node sees of files that only it has: numbers in the order in which it meets them, and virtual times.
//
// The kernel numbers inodes and devices and stamps times as it likes. A file's number is replaced wherever it appears.
// Its times are replaced in the file system itself: a time since the node's start by the machine's clock is one that
// the kernel has set, and the first look at it after the change writes the virtual time over it. So times that the
// node sets itself stay, and no table has to follow renames and links. Only ctime cannot be written, so it is kept in
// a table by inode. So is the mtime of a file that inotify may watch.
#pragma once

#include <sys/stat.h>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// The machine's real time, in nanoseconds since 1970.
int64_t WallTime();
// Returns a time that separates file times: changes up to the WallTime `after` are earlier, and changes from now on are
// not. This may wait for a tick of the kernel's timer.
int64_t EarliestFileTime(int64_t after);
// Notes which devices are the node's own, and which have files without a path. `paths`: directories that may be private
// to it.
void FindPrivateDevices(NodeState& node, const std::vector<std::string>& paths);
// What is known of the files of the node's volume, for an incarnation that goes on with them. All else that the kernel
// numbers is new then.
struct KeptFiles {
  std::shared_ptr<FileClock> clock;
  uint64_t numbers = 0;
  absl::flat_hash_map<std::pair<uint64_t, uint64_t>, PrivateFile> files;
  std::vector<ReservedRange> reserved;
};
KeptFiles KeepFileNumbers(NodeState& node);
// Takes the reserved ranges out of `kept`.
void GoOnWith(NodeState& node, KeptFiles& kept);
// Replaces the kernel's device and inode numbers after a restore. Containers share a clock, which is rebound once.
void RebindFiles(NodeFiles& part, const Renumbering& numbers);
void RebindFiles(FileClock& clock, const Renumbering& numbers);
// Whether the numbers of such a file are the node's own: private files, pipes, sockets, and others without a path.
bool IsPrivate(const NodeState& node, const struct stat& status);
// The file by its numbers from the kernel. A new one gets the next number.
PrivateFile& FileOf(NodeState& node, uint64_t device, uint64_t inode);
PrivateFile& FileOf(NodeState& node, const struct stat& status);
// The reference is valid until the next file gets a number.
FileTimes& TimesOfFile(NodeState& node, const struct stat& status);
// The number of a file of /proc, which the kernel would give when it is first looked at, by its name (paths.h).
uint64_t NumberInProc(const std::string& name);
// Whether the kernel has set such a time while the node lived. Nanoseconds since 1970.
bool IsReal(const NodeState& node, int64_t time);
// A file is about to get this time of the node's clock. It is not real, though the machine's clock may come to it.
void NoteVirtualTime(NodeState& node, int64_t time);
// Whether a file's time of access may be that of a read outside the node, by gyre itself or anyone else. The node then
// sees the time of the file's last change instead.
bool IsForeignAccess(const NodeState& node, uint64_t device, int64_t time);
// A time of a file, whose numbers are the node's own, as it may be reported. Files without a path may be as old as the
// machine.
int64_t VirtualTime(const NodeState& node, uint64_t device, int64_t time, int64_t instead);
// Writes virtual times over real ones. `file`: a descriptor of ours, O_PATH will do. False: it had none.
bool StampTimes(NodeState& node, int file, const struct stat& status);
// The node wrote to the file just now.
void NoteWritten(NodeState& node, const struct stat& status);
// The node changed the file's inode just now, as chmod does.
void NoteStatusChanged(NodeState& node, const struct stat& status);
// Whether the device may show files of the machine or of an image, below those that the node has written.
bool IsLayered(const NodeState& node, uint64_t device);
// Whether nothing has changed the file since the run began. `status` is the kernel's.
bool IsUntouched(const NodeState& node, const struct stat& status);
// The kernel's device of an absolute path of the node; 0 if there is no such file.
uint64_t DeviceAt(const NodeState& node, const std::string& path);

}  // namespace gyre
