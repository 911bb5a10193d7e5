// /proc/self/status: all processors, no tracer to be seen, memory figures that repeat.
#include "proc.h"

int main() {
  bool untraced = false, all_cpus = false;
  for (const std::string& line : Lines(ReadAll("/proc/self/status"))) {
    if (line == "TracerPid:\t0") untraced = true;
    if (line == "Cpus_allowed_list:\t0-1") all_cpus = true;
    say("%s", line.c_str());
  }
  CHECK(Native() || (untraced && all_cpus));
}
