#include "sim/host/tracee/remote.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <cstring>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"

namespace gyre {
namespace {

// "7ffff7dd3000-7ffff7dd5000 r-xp 00001000 fe:01 1234       /usr/lib/libc.so.6"
Mapping MappingOf(std::string_view row) {
  const auto number = [&row](int base) {
    uint64_t value = 0;
    const auto [next, error] = std::from_chars(row.data(), row.data() + row.size(), value, base);
    row.remove_prefix(std::min(row.size(), static_cast<size_t>(next - row.data()) + 1));
    return value;
  };
  Mapping mapping;
  mapping.start = number(16);
  mapping.end = number(16);
  const std::string_view flags = row.substr(0, 4);
  mapping.writable = flags[1] == 'w';
  mapping.executable = flags[2] == 'x';
  mapping.shared = flags[3] == 's';
  row.remove_prefix(5);
  mapping.offset = number(16);
  const auto major = static_cast<unsigned>(number(16));
  const auto minor = static_cast<unsigned>(number(16));
  mapping.device = makedev(major, minor);
  mapping.inode = number(10);
  mapping.path = row.substr(std::min(row.size(), row.find_first_not_of(' ')));
  return mapping;
}

}  // namespace

ScopedFd ReceiveDescriptor(int socket, int flags) {
  char byte;
  iovec data{&byte, 1};
  alignas(cmsghdr) char control[CMSG_SPACE(sizeof(int))];
  msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = control;
  message.msg_controllen = sizeof control;
  if (recvmsg(socket, &message, flags | MSG_CMSG_CLOEXEC) != 1) return ScopedFd();
  const cmsghdr* header = CMSG_FIRSTHDR(&message);
  if (header == nullptr || header->cmsg_type != SCM_RIGHTS) return ScopedFd();
  int fd;
  std::memcpy(&fd, CMSG_DATA(header), sizeof fd);
  return ScopedFd(fd);
}

uint64_t PageSize() {
  static const uint64_t size = static_cast<uint64_t>(sysconf(_SC_PAGESIZE));
  return size;
}

bool ReadMemory(pid_t pid, uint64_t address, void* out, size_t size) {
  if (size == 0) return true;
  iovec local{out, size};
  iovec remote{reinterpret_cast<void*>(address), size};
  return process_vm_readv(pid, &local, 1, &remote, 1, 0) == static_cast<ssize_t>(size);
}

bool WriteMemory(pid_t pid, uint64_t address, const void* data, size_t size) {
  if (size == 0) return true;
  iovec local{const_cast<void*>(data), size};
  iovec remote{reinterpret_cast<void*>(address), size};
  return process_vm_writev(pid, &local, 1, &remote, 1, 0) == static_cast<ssize_t>(size);
}

bool ReadString(pid_t pid, uint64_t address, size_t limit, std::string* out) {
  out->clear();
  char piece[256];
  while (out->size() < limit) {
    // Never across a page: the next one may not be mapped.
    const size_t take = std::min<size_t>(sizeof piece, PageSize() - address % PageSize());
    if (!ReadMemory(pid, address, piece, take)) return false;
    const void* end = std::memchr(piece, 0, take);
    if (end != nullptr) {
      out->append(piece, static_cast<const char*>(end) - piece);
      return true;
    }
    out->append(piece, take);
    address += take;
  }
  return false;
}

std::string FieldOf(const std::string& path, const char* field) {
  FILE* file = std::fopen(path.c_str(), "re");
  if (file == nullptr) return "";
  const size_t length = std::strlen(field);
  char line[512];
  std::string found;
  while (std::fgets(line, sizeof line, file) != nullptr) {
    if (std::strncmp(line, field, length) != 0 || line[length] != ':') continue;
    found = line + length + 1;
    break;
  }
  std::fclose(file);
  found.erase(0, std::min(found.size(), found.find_first_not_of(" \t")));
  if (!found.empty() && found.back() == '\n') found.pop_back();
  return found;
}

std::string StatusField(pid_t pid, pid_t tid, const char* field) {
  return FieldOf(absl::StrCat("/proc/", pid, "/task/", tid, "/status"), field);
}

std::vector<Mapping> ReadMappings(pid_t pid, uint64_t start, uint64_t end) {
  std::vector<Mapping> mappings;
  const ScopedFd file(open(absl::StrCat("/proc/", pid, "/maps").c_str(), O_RDONLY | O_CLOEXEC));
  std::string text;
  char piece[2048];  // The kernel writes no more rows than are asked for.
  for (ssize_t got; (got = read(file.get(), piece, sizeof piece)) > 0;) {
    text.append(piece, static_cast<size_t>(got));
    size_t begin = 0;
    for (size_t stop; (stop = text.find('\n', begin)) != std::string::npos; begin = stop + 1) {
      Mapping mapping = MappingOf({text.data() + begin, stop - begin});
      if (mapping.start >= end) return mappings;
      if (mapping.end > start) mappings.push_back(std::move(mapping));
    }
    text.erase(0, begin);
  }
  return mappings;
}

}  // namespace gyre
