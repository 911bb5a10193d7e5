// gyre's libvoidstar.so: the library through which the Antithesis SDKs report assertions and draw random numbers. It
// appends each message to the file that the SDKs write without the library.
//
// It names no C library, and uses only getenv and syscall. So it loads with both glibc and musl.
#include <fcntl.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <cstddef>
#include <cstdint>

// A freestanding <cstdlib> does not declare it.
extern "C" char* getenv(const char* name) noexcept;  // NOLINT(readability-identifier-naming)

namespace {

void WriteLine(int64_t file, const char* text, size_t size) {
  char newline = '\n';
  const iovec parts[] = {{const_cast<char*>(text), size}, {&newline, 1}};
  syscall(SYS_writev, file, parts, 2);
}

void Log(const char* message) {
  size_t size = 0;
  while (message[size] != '\0') ++size;
  WriteLine(STDERR_FILENO, message, size);
}

}  // namespace

// NOLINTBEGIN: the SDKs and the compilers choose these names.
extern "C" {

// The file is opened for each message, because a daemon may close all its file descriptors.
void fuzz_json_data(const char* text, size_t size) {
  const char* const path = getenv("ANTITHESIS_SDK_LOCAL_OUTPUT");
  const int64_t file = syscall(SYS_openat, AT_FDCWD, path == nullptr ? "/.gyre/sdk.jsonl" : path,
                               O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666);
  if (file < 0) return WriteLine(STDERR_FILENO, text, size);  // gyre also reads assertions from the log
  syscall(SYS_fchmod, file, 0666);                            // for the other users of the container
  WriteLine(file, text, size);
  syscall(SYS_close, file);
}

void fuzz_flush() {}

uint64_t fuzz_get_random() {
  uint64_t number = 0;
  syscall(SYS_getrandom, &number, sizeof number, 0);
  return number;
}

int fuzz_getchar() { return static_cast<int>(fuzz_get_random() & 0xff); }
void fuzz_info_message(const char* message) { Log(message); }
void fuzz_error_message(const char* message) { Log(message); }
void fuzz_set_source_name(const char*) {}
void fuzz_exit(int status) { syscall(SYS_exit_group, status); }

// gyre does not use the SDKs' coverage. The result false asks the caller not to report that edge again.
size_t init_coverage_module(size_t, const char*) { return 0; }
bool notify_coverage(size_t) { return false; }
void __sanitizer_cov_trace_pc_guard_init(uint32_t*, uint32_t*) {}
void __sanitizer_cov_trace_pc_guard(uint32_t*) {}
void __sanitizer_cov_trace_pc_guard_internal(uint32_t*, uint64_t) {}

}  // extern "C"
// NOLINTEND
