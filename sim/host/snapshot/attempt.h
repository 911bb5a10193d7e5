// Attempt: the first error of a capture or a restore. Both are long sequences of system calls in which any failure
// fails the whole, so the steps record errors here, and the caller checks between phases.
#pragma once

#include <cerrno>
#include <cstdint>
#include <cstring>
#include <string_view>

#include "absl/status/status.h"
#include "sim/base/concat.h"
#include "sim/base/scoped_fd.h"

namespace gyre::snapshot {

class Attempt {
 public:
  bool ok() const { return status_.ok(); }
  const absl::Status& status() const { return status_; }

  // The node has state that a snapshot cannot hold. `state` completes "the node has".
  void Decline(std::string_view state) { status_.Update(absl::UnimplementedError(ToAbsl(state))); }
  void Fail(std::string_view message) { status_.Update(absl::UnavailableError(ToAbsl(message))); }

  // Fails with errno if `result` is negative. Returns whether the system call succeeded.
  bool Check(int64_t result, std::string_view subject) {
    if (result < 0) Fail(Concat(subject, ": ", std::strerror(errno)));
    return result >= 0;
  }
  // The same for a system call that returns a file descriptor.
  ScopedFd Own(int64_t result, std::string_view subject) {
    Check(result, subject);
    return ScopedFd(static_cast<int>(result));
  }

 private:
  absl::Status status_;
};

}  // namespace gyre::snapshot
