// Linux gives a freed port or inode number to its next user. The plain machine never does. One thread: the tracer.
#pragma once

#include <map>

#include "sim/host/machine/machine_draws.h"
#include "sim/host/tracee/call.h"

namespace gyre {

class NumberReuse {
 public:
  // `draws` is borrowed.
  explicit NumberReuse(MachineDraws* draws) : draws_(*draws) {}

  // Called before the handler of each system call.
  void OnCall(Call& call);

 private:
  void BeforeBind(Call& call);
  void BeforeDelete(Call& call, int directory, uint64_t path);
  void BeforeCreate(Call& call, int directory, uint64_t path);

  MachineDraws& draws_;
  uint16_t last_port_ = 0;                // of a bind to port 0; 0: none, or it may be in TIME_WAIT
  std::map<uint64_t, uint64_t> deleted_;  // by device, the last inode that lost its name; both are the kernel's
};

}  // namespace gyre
