// The kernel's facts about another process as types. Nothing here knows a rule of the simulation. One thread: the
// tracer.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/base/scoped_fd.h"

namespace gyre {

// A descriptor that comes with one byte over a unix socket (SCM_RIGHTS, unix(7)); `flags` as of recvmsg(2). Not valid
// if something else comes, or nothing.
ScopedFd ReceiveDescriptor(int socket, int flags = 0);

// The size of a page of memory on this machine.
uint64_t PageSize();

// Reads or writes `size` bytes at `address` of process `pid` (process_vm_readv(2)). False unless all of it worked.
bool ReadMemory(pid_t pid, uint64_t address, void* out, size_t size);
bool WriteMemory(pid_t pid, uint64_t address, const void* data, size_t size);

template <typename T>
bool ReadValue(pid_t pid, uint64_t address, T* out) {
  return ReadMemory(pid, address, out, sizeof(T));
}
template <typename T>
bool WriteValue(pid_t pid, uint64_t address, const T& value) {
  return WriteMemory(pid, address, &value, sizeof(T));
}
// A zero-terminated string of at most `limit` bytes; false if it is longer or unreadable.
bool ReadString(pid_t pid, uint64_t address, size_t limit, std::string* out);

// What follows `field` and a colon in a file of such lines, without the blanks around it; "" if absent.
std::string FieldOf(const std::string& path, const char* field);
// The same of /proc/<pid>/task/<tid>/status.
std::string StatusField(pid_t pid, pid_t tid, const char* field);

// One row of /proc/<pid>/maps.
struct Mapping {
  uint64_t start = 0;
  uint64_t end = 0;
  bool writable = false;
  bool executable = false;
  bool shared = false;
  uint64_t offset = 0;
  uint64_t device = 0;
  uint64_t inode = 0;
  std::string path;
};
// Mappings that have a byte from `start` to `end`, by address. The lower `end` is, the less the kernel has to write.
std::vector<Mapping> ReadMappings(pid_t pid, uint64_t start = 0, uint64_t end = UINT64_MAX);

}  // namespace gyre
