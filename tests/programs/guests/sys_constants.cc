// Files of /sys and of process 1 that servers and tools read at their start say the same on every machine, or what
// stays the same on this one.
#include <glob.h>

#include "proc.h"

int main() {
  const std::string clocks = "/sys/devices/system/clocksource/clocksource0/";
  for (const char* name : {"available_clocksource", "current_clocksource"}) {
    const std::string text = ReadAll((clocks + name).c_str());
    if (!Native()) CHECK(text == "tsc\n");
  }
  glob_t found = {};
  if (glob("/sys/block/*/dev", 0, nullptr, &found) == 0) {
    for (std::size_t i = 0; i < found.gl_pathc; ++i) {
      say("%s: %s", found.gl_pathv[i], Lines(ReadAll(found.gl_pathv[i])).at(0).c_str());
    }
  }
  const int label = MUST(open("/proc/1/attr/current", O_RDONLY));
  char text[256] = {};
  if (read(label, text, sizeof text - 1) < 0) text[0] = '\0';  // without a security module
  say("process 1 is \"%s\"", text);
}
