// File and pipe calls made through the C library mostly take the in-process fast path, and must behave as with a ptrace
// stop. The runner's second run disables the fast path. The output hashes each call's result and time, so it compares
// the two paths.
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <atomic>
#include <string>
#include <thread>

#include "call_sites.h"
#include "guest.h"
#include "proc.h"

namespace {

constexpr int kRounds = 100;

std::atomic<uint64_t> all_seen;
char buffer[8192];

long Seen(long result) {
  const long told = result < 0 ? -errno : result;
  all_seen = (all_seen * 31 + static_cast<uint64_t>(told)) * 31 + static_cast<uint64_t>(now_ns());
  return told;
}

struct stat SeenStatus(int fd) {
  struct stat status{};
  CHECK_EQ(Seen(fstat(fd, &status)), 0);
  for (const long fact : {static_cast<long>(status.st_ino), static_cast<long>(status.st_dev), status.st_size,
                          ToNs(status.st_mtim), ToNs(status.st_ctim), static_cast<long>(status.st_uid)}) {
    Seen(fact);
  }
  return status;
}

// Makes the same calls as the dynamic loader.
void Load(const char* path) {
  const int fd = MUST(open(path, O_RDONLY | O_CLOEXEC));
  CHECK_EQ(Seen(read(fd, buffer, 4)), 4);
  CHECK_EQ(std::memcmp(buffer, "\177ELF", 4), 0);
  SeenStatus(fd);
  MUST(munmap(MUST(mmap(nullptr, 4096, PROT_READ | PROT_EXEC, MAP_PRIVATE, fd, 0)), 4096));
  CHECK_EQ(Seen(close(fd)), 0);
  CHECK_EQ(Seen(close(fd)), -EBADF);
}

// An fstat result that was precomputed at open is valid only for that file, and only until the file changes.
void Change(const char* program) {
  const int own = MUST(open("data", O_RDWR | O_CREAT, 0600));
  const int fd = MUST(open(program, O_RDONLY));
  CHECK_NE(SeenStatus(own).st_ino, SeenStatus(fd).st_ino);
  CHECK_EQ(Seen(syscall(SYS_fstat, fd, nullptr)), -EFAULT);
  const int again = MUST(open("data", O_RDONLY));
  const off_t size = SeenStatus(own).st_size;
  MUST(pwrite(own, "x", 1, size));
  CHECK_EQ(SeenStatus(again).st_size, size + 1);
  for (const int each : {own, fd, again}) MUST(close(each));
}

void Search() {
  for (const char* path : {"/usr/none", "/usr/none/a", "/lib/none", "/usr/../none", "none", "/proc/none"}) {
    CHECK_EQ(Seen(open(path, O_RDONLY)), -ENOENT);
  }
  CHECK_EQ(Seen(open("/tmp/gyre-node/dangling", O_RDONLY)), -ENOENT);
  CHECK_EQ(Seen(open("/tmp/gyre-node/dangling", O_RDONLY | O_NOFOLLOW)), -ELOOP);
  CHECK_EQ(Seen(open("/usr/none", O_RDONLY)), -ENOENT);
  const int uptime = MUST(open("/tmp/gyre-node/uptime", O_RDONLY));
  Seen(read(uptime, buffer, sizeof buffer));
  Seen(buffer[3]);
  MUST(close(uptime));
}

// Mimics an interpreter's module search. The node's own files and index files (ld.so.cache) have per-node metadata.
void Stat() {
  for (const char* path : {"/usr/bin", "/usr/none", "/usr/bin/env/none", "data", "/etc/ld.so.cache",
                           "/usr/lib/x86_64-linux-gnu/gconv/gconv-modules.cache"}) {
    struct stat status{};
    Seen(stat(path, &status));
    Seen(static_cast<long>(status.st_ino));
    Seen(ToNs(status.st_mtim));
  }
  CHECK_EQ(Seen(syscall(SYS_newfstatat, AT_FDCWD, nullptr, buffer, 0)), -EFAULT);
}

// A blocked reader must become runnable after writes that took the fast path.
void Pipe() {
  int ends[2];
  MUST(pipe(ends));
  std::thread reader([&] {
    for (char byte = 0; Seen(read(ends[0], &byte, 1)) == 1;) CHECK(byte == 'x');
  });
  for (int i = 0; i < 10 * kRounds; ++i) {
    CHECK_EQ(Seen(write(ends[1], "xx", 2)), 2);
    if (i % 150 == 0) SleepFor(Span(kMilli));
  }
  MUST(close(ends[1]));
  reader.join();
  MUST(close(ends[0]));
  MUST(pipe(ends));
  MUST(close(ends[0]));
  CHECK_EQ(Seen(write(ends[1], "x", 1)), -EPIPE);
}

// The fast path would call fstat to find the file's type, and the child's seccomp filter kills it on fstat.
void WithOwnFilter(const char* program) {
  const pid_t child = MUST(fork());
  if (child == 0) {
    const int fd = MUST(open(program, O_RDONLY));
    sock_filter filter[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fstat, 0, 1),
                            BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS),
                            BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
    const sock_fprog whole = {4, filter};
    MUST(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0));
    MUST(prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &whole));
    for (int i = 0; i < 10; ++i) CHECK_EQ(read(fd, buffer, 1), 1);
    _exit(0);
  }
  int status = 0;
  MUST(waitpid(child, &status, 0));
  CHECK_EQ(status, 0);
}

long CodeMappings() {
  const std::string maps = ReadAll("/proc/self/maps");
  long count = 0;
  for (size_t at = 0; (at = maps.find(" r-xp ", at + 1)) != std::string::npos;) ++count;
  return count;
}

}  // namespace

int main(int, char** argv) {
  signal(SIGPIPE, SIG_IGN);
  const long mappings = CodeMappings();
  if (!Native()) {
    MUST(symlink("/none", "dangling"));
    MUST(symlink("/proc/uptime", "uptime"));
  }
  // The first rounds run during start-up, when each system call changes the cost of the following clock reads.
  for (int round = 0; round < kRounds; ++round) {
    Load(argv[0]);
    Load("/bin/sh");
    if (round % 10 == 0) Change(argv[0]);
    if (round % 10 == 0 && !Native()) Search();
    if (round % 10 == 0) Stat();
    int word = 0;
    CHECK_EQ(FlagsAcrossWake(&word), 2);
    if (round == kRounds / 2) LeaveStartUp();
  }
  Pipe();
  WithOwnFilter(argv[0]);
  CHECK_EQ(CodeMappings(), mappings);
  say("seen %llx", Native() ? 0 : static_cast<unsigned long long>(all_seen));
}
