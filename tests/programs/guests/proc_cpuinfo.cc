// /proc/cpuinfo and /proc/stat agree on the number of processors; their speed does not change.
#include "proc.h"

int main() {
  int in_cpuinfo = 0, in_stat = 0;
  for (const std::string& line : Lines(ReadAll("/proc/cpuinfo"))) {
    in_cpuinfo += line.rfind("processor", 0) == 0;
    if (line.rfind("cpu MHz", 0) == 0) say("%s", line.c_str());
  }
  for (const std::string& line : Lines(ReadAll("/proc/stat")))
    in_stat += line.rfind("cpu", 0) == 0 && line.rfind("cpu ", 0) != 0;
  if (!Native()) {
    CHECK_EQ(in_cpuinfo, kProcessors);
    CHECK_EQ(in_stat, kProcessors);
  }
  say("%d %d", in_cpuinfo, in_stat);
}
