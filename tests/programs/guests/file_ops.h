// File operations in a mini-language, one system call that matters each, and what a directory holds, in one line. For
// guests, and for tests of what a power failure leaves (tests/unit/host/disk_test.cc). Paths are from the working
// directory.
//
//   create F            mkdir D            remove F           rmdir D          rename A B       exchange A B
//   link A B            symlink TEXT F     unnamed F SIZE C   (O_TMPFILE, which gets a name in the end)
//   write F AT SIZE C   (C: the byte that is written), and in its place append, writev, pwritev, dsync, rwf-dsync, map,
//                       submit (io_submit), submit-dsync
//   copy A F, sendfile A F, splice F SIZE C   (to the end of F, which exists)
//   truncate F SIZE     truncate-path F SIZE    empty F (O_TRUNC)    allocate F SIZE    punch F AT SIZE
//   fsync F             fdatasync F        submit-fsync F     msync F          sync       syncfs F       sleep MS
#pragma once

#include <dirent.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <map>
#include <sstream>
#include <string>
#include <vector>

// An operation must work: a wrong test ends here.
inline void MustWork(bool worked, const std::string& what) {
  if (worked) return;
  std::perror(what.c_str());
  std::abort();
}

struct FileOp {
  std::string what;
  std::string file;
  std::string other;  // the second path, or a text
  uint64_t offset = 0;
  uint64_t size = 0;
  char fill = 'a';
};

inline FileOp ParseFileOp(const std::string& text) {
  FileOp op;
  std::istringstream words(text);
  words >> op.what >> op.file;
  const auto is = [&](const char* names) {
    return (" " + std::string(names) + " ").find(" " + op.what + " ") != std::string::npos;
  };
  if (is("rename exchange link symlink copy sendfile")) words >> op.other;
  const bool writes = is("write append writev pwritev dsync rwf-dsync map submit submit-dsync");
  if (writes || is("punch")) words >> op.offset;
  if (writes || is("punch unnamed splice truncate truncate-path allocate")) words >> op.size;
  if (writes || is("unnamed splice")) words >> op.fill;
  if (op.what == "sleep") op.size = std::stoull(op.file);
  return op;
}

// Of mapped files, the mapping: it stays.
inline std::map<std::string, std::pair<char*, uint64_t>>& FileMappings() {
  static std::map<std::string, std::pair<char*, uint64_t>> mappings;
  return mappings;
}

inline void WriteByMapping(int fd, const FileOp& op) {
  struct stat status;
  fstat(fd, &status);
  const uint64_t size = static_cast<uint64_t>(status.st_size);
  void* memory = mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  MustWork(memory != MAP_FAILED && op.offset + op.size <= size, "mmap");
  std::memset(static_cast<char*>(memory) + op.offset, op.fill, op.size);
  FileMappings()[op.file] = {static_cast<char*>(memory), size};
}

// By Linux AIO: what the operation returns.
inline int64_t Submit(uint16_t operation, int fd, const std::string& bytes, int64_t offset, int flags) {
  aio_context_t context = 0;
  iocb block{};
  iocb* blocks[] = {&block};
  io_event event{};
  block.aio_lio_opcode = operation;
  block.aio_fildes = static_cast<uint32_t>(fd);
  block.aio_buf = reinterpret_cast<uint64_t>(bytes.data());
  block.aio_nbytes = operation == IOCB_CMD_PWRITEV ? bytes.size() / sizeof(iovec) : bytes.size();
  block.aio_offset = offset;
  block.aio_rw_flags = flags;
  const bool done = syscall(SYS_io_setup, 1, &context) == 0 && syscall(SYS_io_submit, context, 1, blocks) == 1 &&
                    syscall(SYS_io_getevents, context, 1, 1, &event, nullptr) == 1;
  syscall(SYS_io_destroy, context);
  return done ? event.res : -1;
}

inline bool SyncByName(const FileOp& op) {
  const int fd = open(op.file.c_str(), O_RDONLY);
  const bool done = op.what == "fsync"          ? fsync(fd) == 0
                    : op.what == "syncfs"       ? syncfs(fd) == 0
                    : op.what == "submit-fsync" ? Submit(IOCB_CMD_FSYNC, fd, "", 0, 0) == 0
                                                : fdatasync(fd) == 0;
  close(fd);
  return done;
}

inline bool ChangeNames(const FileOp& op) {
  const char* file = op.file.c_str();
  const char* other = op.other.c_str();
  if (op.what == "create") {
    const int fd = open(file, O_CREAT | O_EXCL | O_WRONLY, 0644);
    return fd >= 0 && close(fd) == 0;
  }
  if (op.what == "unnamed") {
    const int fd = open(".", O_TMPFILE | O_RDWR, 0644);
    const std::string bytes(op.size, op.fill);
    const bool written = write(fd, bytes.data(), bytes.size()) == static_cast<ssize_t>(bytes.size());
    const std::string path = "/proc/self/fd/" + std::to_string(fd);
    return written && linkat(AT_FDCWD, path.c_str(), AT_FDCWD, file, AT_SYMLINK_FOLLOW) == 0 && close(fd) == 0;
  }
  if (op.what == "mkdir") return mkdir(file, 0755) == 0;
  if (op.what == "remove") return unlink(file) == 0;
  if (op.what == "rmdir") return rmdir(file) == 0;
  if (op.what == "rename") return rename(file, other) == 0;
  if (op.what == "exchange") return renameat2(AT_FDCWD, file, AT_FDCWD, other, RENAME_EXCHANGE) == 0;
  if (op.what == "link") return link(file, other) == 0;
  return op.what == "symlink" && symlink(file, other) == 0;
}

// To the end of a file, from another one or a pipe.
inline bool MoveBytes(const FileOp& op) {
  const int from = open(op.file.c_str(), O_RDONLY);
  const int to = open((op.what == "splice" ? op.file : op.other).c_str(), O_WRONLY);
  struct stat status;
  fstat(from, &status);
  lseek(to, 0, SEEK_END);
  ssize_t moved = -1;
  if (op.what == "splice") {
    int ends[2];
    const std::string bytes(op.size, op.fill);
    MustWork(pipe(ends) == 0 && write(ends[1], bytes.data(), bytes.size()) == static_cast<ssize_t>(op.size), "pipe");
    moved = splice(ends[0], nullptr, to, nullptr, op.size, 0);
    close(ends[0]);
    close(ends[1]);
  } else if (op.what == "sendfile") {
    moved = sendfile(to, from, nullptr, static_cast<size_t>(status.st_size));
  } else {
    moved = copy_file_range(from, nullptr, to, nullptr, static_cast<size_t>(status.st_size), 0);
  }
  close(from);
  close(to);
  return moved > 0;
}

inline bool ChangeContent(const FileOp& op) {
  const int more = op.what == "append" ? O_APPEND : op.what == "dsync" ? O_DSYNC : op.what == "empty" ? O_TRUNC : 0;
  const int fd = open(op.file.c_str(), O_RDWR | more);
  const auto offset = static_cast<off_t>(op.offset);
  const auto size = static_cast<off_t>(op.size);
  std::string bytes(op.size, op.fill);
  const iovec vector[1] = {{bytes.data(), bytes.size()}};
  bool done = fd >= 0;
  if (op.what == "write" || op.what == "dsync") {
    done = done && pwrite(fd, bytes.data(), bytes.size(), offset) == size;
  } else if (op.what == "append") {
    done = done && write(fd, bytes.data(), bytes.size()) == size;
  } else if (op.what == "writev") {
    done = done && lseek(fd, offset, SEEK_SET) == offset && writev(fd, vector, 1) == size;
  } else if (op.what == "pwritev") {
    done = done && pwritev(fd, vector, 1, offset) == size;
  } else if (op.what == "rwf-dsync") {
    done = done && pwritev2(fd, vector, 1, offset, RWF_DSYNC) == size;
  } else if (op.what == "submit") {
    done = done && Submit(IOCB_CMD_PWRITE, fd, bytes, offset, 0) == size;
  } else if (op.what == "submit-dsync") {
    const std::string half(op.size / 2, op.fill);
    const std::string one(reinterpret_cast<const char*>(vector), sizeof vector);
    done = done && Submit(IOCB_CMD_PWRITE, fd, half, offset, RWF_DSYNC) == static_cast<int64_t>(half.size()) &&
           Submit(IOCB_CMD_PWRITEV, fd, one, offset, RWF_DSYNC) == size;
  } else if (op.what == "map") {
    WriteByMapping(fd, op);
  } else if (op.what == "truncate") {
    done = done && ftruncate(fd, size) == 0;
  } else if (op.what == "truncate-path") {
    done = done && truncate(op.file.c_str(), size) == 0;
  } else if (op.what == "allocate") {
    done = done && fallocate(fd, 0, 0, size) == 0;
  } else if (op.what == "punch") {
    done = done && fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, offset, size) == 0;
  } else {
    done = done && op.what == "empty";
  }
  close(fd);
  return done;
}

inline void RunFileOp(const FileOp& op) {
  bool done;
  if (op.what == "sync") {
    sync();
    done = true;
  } else if (op.what == "sleep") {
    done = usleep(static_cast<useconds_t>(op.size * 1000)) == 0;
  } else if (op.what == "msync") {
    const auto [memory, size] = FileMappings()[op.file];
    done = msync(memory, size, MS_SYNC) == 0;
  } else if (op.what == "fsync" || op.what == "fdatasync" || op.what == "syncfs" || op.what == "submit-fsync") {
    done = SyncByName(op);
  } else if (op.what == "copy" || op.what == "sendfile" || op.what == "splice") {
    done = MoveBytes(op);
  } else {
    const char* names[] = {"create", "unnamed", "mkdir", "remove", "rmdir", "rename", "exchange", "link", "symlink"};
    const bool of_names = std::find(std::begin(names), std::end(names), op.what) != std::end(names);
    done = of_names ? ChangeNames(op) : ChangeContent(op);
  }
  MustWork(done, op.what + " " + op.file);
}

// "5a3b": five times a, three times b; a zero byte is a dot.
inline std::string ContentInWords(const std::string& bytes) {
  std::string text;
  for (size_t at = 0; at < bytes.size();) {
    const size_t end = std::min(bytes.find_first_not_of(bytes[at], at), bytes.size());
    text += std::to_string(end - at) + (bytes[at] == '\0' ? '.' : bytes[at]);
    at = end;
  }
  return text;
}

// All that is below the directory, sorted: "d/ d/log=5a3b link->log".
inline std::string ListFiles(const std::string& directory, const std::string& prefix = "") {
  std::vector<std::string> names;
  DIR* open_directory = opendir(directory.c_str());
  MustWork(open_directory != nullptr, directory);
  while (const dirent* entry = readdir(open_directory)) {
    if (entry->d_name[0] != '.') names.emplace_back(entry->d_name);
  }
  closedir(open_directory);
  std::sort(names.begin(), names.end());
  std::string list;
  for (const std::string& name : names) {
    const std::string path = directory + "/" + name;
    struct stat status;
    lstat(path.c_str(), &status);
    list += (list.empty() ? "" : " ") + prefix + name;
    if (S_ISDIR(status.st_mode)) {
      const std::string below = ListFiles(path, prefix + name + "/");
      list += "/" + (below.empty() ? "" : " " + below);
    } else if (S_ISLNK(status.st_mode)) {
      char target[256] = {};
      MustWork(readlink(path.c_str(), target, sizeof target - 1) > 0, path);
      list += "->" + std::string(target);
    } else {
      std::string bytes(static_cast<size_t>(status.st_size), '\0');
      const int fd = open(path.c_str(), O_RDONLY);
      MustWork(read(fd, bytes.data(), bytes.size()) == static_cast<ssize_t>(bytes.size()), path);
      close(fd);
      list += "=" + ContentInWords(bytes);
    }
  }
  return list;
}
