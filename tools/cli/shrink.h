// `gyre shrink` as a step of another command. One thread.
#pragma once

#include <functional>
#include <string>

#include "tools/cli/command.h"

namespace gyre {

struct ShrinkStep {
  bool keeps_subject = false;  // as in Shrinker
  // Gets the directory of the smaller run, before the extra runs for its report.
  std::function<void(const std::string& run)> on_stored = nullptr;
};

// `words` are the arguments of `gyre shrink`.
ExitStatus ShrinkWith(const Words& words, const ShrinkStep& step, const Console& console);

}  // namespace gyre
