#include "sim/host/machine/reuse.h"

#include <fcntl.h>
#include <netinet/in.h>

#include <climits>

#include "sim/host/arch/call_numbers.h"
#include "sim/host/calls/stat.h"
#include "sim/host/files/files_in_use.h"
#include "sim/host/files/private_files.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/remote.h"

namespace gyre {
namespace {

constexpr uint64_t kBindsPerReuse = 4;
// Each reuse lists the open files of all processes.
constexpr uint32_t kMaxInodeReuses = 200;

ScopedFd FileNamedAt(Call& call, int directory, uint64_t address) {
  std::string path;
  return ReadString(call.pid(), address, PATH_MAX, &path) ? FileAt(call, directory, path, false) : ScopedFd();
}

}  // namespace

// The handler tries next_port first, and skips it if it is still bound.
void NumberReuse::BeforeBind(Call& call) {
  sockaddr_in address = {};  // IPv6 has its port at the same offset
  if (!ReadValue(call.pid(), call.args[1], &address) || address.sin_port != 0) return;
  if (address.sin_family != AF_INET && address.sin_family != AF_INET6) return;
  const auto is_likely = [](uint32_t, int64_t, Draw& draw) { return draw.Below(kBindsPerReuse) == 0; };
  const bool skips_bound_ports = call.node.pid_namespace && !call.node.config->allow_network;
  if (last_port_ != 0 && skips_bound_ports &&
      draws_.ChooseAt(call.thread, MachineProperty::kPortReuse, 0, is_likely) != 0) {
    call.node.next_port = last_port_;
    draws_.Report(MachineProperty::kPortReuse, 1, &call.thread);
  }
  last_port_ = call.node.next_port;
}

void NumberReuse::BeforeDelete(Call& call, int directory, uint64_t path) {
  ScopedFd file = FileNamedAt(call, directory, path);
  if (!file.valid()) return;
  call.AtExit([this, file = std::move(file)](Call& made) {
    struct stat status;
    if (made.result() != 0 || fstat(file.get(), &status) != 0 || status.st_nlink != 0) return;
    if (made.node.files.contains({status.st_dev, status.st_ino})) deleted_[status.st_dev] = status.st_ino;
  });
}

void NumberReuse::BeforeCreate(Call& call, int directory, uint64_t path) {
  if (deleted_.empty() || FileNamedAt(call, directory, path).valid()) return;
  call.AtExit([this](Call& made) {
    struct stat status;
    if (made.result() < 0) return;
    const SeenFile file(*made.thread.process, static_cast<int>(made.result()));
    if (fstat(file.get(), &status) != 0 || !deleted_.contains(status.st_dev)) return;
    const std::pair<uint64_t, uint64_t> old(status.st_dev, deleted_.extract(status.st_dev).mapped());
    const auto is_early = [](uint32_t use, int64_t, Draw&) { return use <= kMaxInodeReuses; };
    if (draws_.ChooseAt(made.thread, MachineProperty::kInodeReuse, 0, is_early) == 0) return;
    if (!made.node.files.contains(old) || FilesOfProcesses(made.node).contains(old)) return;
    const uint64_t number = made.node.files.at(old).number;
    FileOf(made.node, status).number = number;
    draws_.Report(MachineProperty::kInodeReuse, 1, &made.thread);
  });
}

void NumberReuse::OnCall(Call& call) {
  if (call.nr == SYS_bind) BeforeBind(call);
  if (call.nr == SYS_connect) last_port_ = 0;
  if (!call.node.private_files || !draws_.Varies(MachineProperty::kInodeReuse)) return;
  const auto descriptor = [&](size_t i) { return static_cast<int>(call.args[i]); };
  if (call.nr == SYS_unlink) BeforeDelete(call, AT_FDCWD, call.args[0]);
  if (call.nr == SYS_unlinkat) BeforeDelete(call, descriptor(0), call.args[1]);
  if (call.nr == SYS_rename) BeforeDelete(call, AT_FDCWD, call.args[1]);
  if (call.nr == SYS_renameat || call.nr == SYS_renameat2) BeforeDelete(call, descriptor(2), call.args[3]);
  if (call.nr == SYS_open && (call.args[1] & O_CREAT) != 0) BeforeCreate(call, AT_FDCWD, call.args[0]);
  if (call.nr == SYS_openat && (call.args[2] & O_CREAT) != 0) BeforeCreate(call, descriptor(0), call.args[1]);
}

}  // namespace gyre
