// SlowRunNotice: prints what keeps a slow run busy, while the run lasts. It writes to stderr itself, so it also works
// in the worker processes of sweeps and searches. One thread.
#pragma once

#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <string>

#include "sim/base/concat.h"
#include "sim/loop/simulation_config.h"
#include "tools/base/console.h"
#include "tools/run/seed_range.h"

namespace gyre {

class SlowRunNotice {
 public:
  void Update(const Seed& seed, const Progress& progress) {
    if (progress.busiest.empty() || Clock::now() < due_) return;
    due_ = Clock::now() + std::chrono::seconds(30);
    const std::string text = Concat("progress: seed ", ToString(seed), " is slow at ", ToString(progress.now), ". ",
                                    EscapeForTerminal(progress.busiest), ".\n");
    // A terminal may show a status line, which its owner draws again.
    std::fputs(Concat(isatty(STDERR_FILENO) != 0 ? "\r\x1b[K" : "", WithoutWorkflowCommands(text)).c_str(), stderr);
  }

 private:
  using Clock = std::chrono::steady_clock;
  Clock::time_point due_ = Clock::now() + std::chrono::seconds(5);
};

}  // namespace gyre
