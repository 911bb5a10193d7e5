// What this machine allows, found by trying.
#pragma once

#include <string>
#include <vector>

namespace gyre {

// What a machine allows; `gyre doctor` prints it. Probed by trying, in a child.
struct Capability {
  std::string name;    // "ptrace", "seccomp", "pid namespace", ...
  bool available = false;
  std::string detail;  // what it is for, or the error
  std::string loss;    // what is lost without it
  std::string remedy;
};
std::vector<Capability> ProbeCapabilities();

bool CanMountOverlays();

// 0 if this machine can take snapshots, or else an errno.
int ProbeSnapshots();

}  // namespace gyre
