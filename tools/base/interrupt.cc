#include "tools/base/interrupt.h"

#include <signal.h>
#include <unistd.h>

#include <initializer_list>

#include "sim/base/input_watch.h"
#include "tools/base/exit_status.h"

namespace gyre {
namespace {

volatile int asked = 0;

void OnSignal(int) {
  if (asked != 0) _exit(static_cast<int>(ExitStatus::kInterrupted));
  asked = 1;
}

}  // namespace

void CatchInterrupts() {
  struct sigaction action {};
  action.sa_handler = OnSignal;
  sigemptyset(&action.sa_mask);
  // No SA_RESTART: a wait that the host or a sweep is in must return and see the flag.
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) sigaction(signal, &action, nullptr);
}

const volatile int* InterruptFlag() { return &asked; }

bool Interrupted() { return asked != 0 || !ChangedInput().empty(); }

bool TakeInterrupt() {
  const bool was_asked = asked != 0;
  asked = 0;
  return was_asked;
}

ExitStatus StatusOfInterrupt() { return ChangedInput().empty() ? ExitStatus::kInterrupted : ExitStatus::kUsage; }

}  // namespace gyre
