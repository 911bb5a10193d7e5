#include "tools/explain/words/thread_death.h"

namespace gyre {

bool AnnouncesThreadDeath(std::string_view line) {
  const auto has = [&](std::string_view words) { return line.find(words) != std::string_view::npos; };
  return line.starts_with("Exception in thread ") || (line.starts_with("thread '") && has(" panicked at ")) ||
         (line.starts_with("#<Thread:") && has(" terminated with exception"));
}

bool IsTraceLine(std::string_view line) {
  return line.starts_with(' ') || line.starts_with('\t') || line.starts_with("Traceback ");
}

}  // namespace gyre
