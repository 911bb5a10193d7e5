// A thread may use all processors until sched_setaffinity says otherwise; what it sees then agrees everywhere, and is
// inherited by the threads, children and programs that it starts. Other threads keep theirs.
#include <sched.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <thread>

#include "proc.h"
#include "processor.h"

// The processors of a thread as bits; 0 is the caller.
static unsigned long Allowed(pid_t id = 0) {
  unsigned long set = 0;
  CHECK_EQ(syscall(SYS_sched_getaffinity, id, sizeof set, &set), sizeof set);
  return set;
}

static int Allow(unsigned long set, pid_t id = 0) { return sched_setaffinity(id, sizeof set, (cpu_set_t*)&set); }

static std::string ShownAllowed() {
  for (const std::string& line : Lines(ReadAll("/proc/thread-self/status"))) {
    if (line.rfind("Cpus_allowed_list:\t", 0) == 0) return line.substr(19);
  }
  return "";
}

static void CheckOnSecond() {
  CHECK_EQ(Allowed(), 2);
  CHECK_EQ(sched_getcpu(), 1);
  unsigned processor = 99, node = 99;
  MUST(syscall(SYS_getcpu, &processor, &node, nullptr));
  CHECK_EQ(processor, 1);
  CHECK_EQ(node, 0);
  CHECK_EQ(ProcessorOfCounter(), 1);
  CHECK(ShownAllowed() == "1");
}

int main(int argc, char** argv) {
  if (Native()) {
    say("the machine decides");
    return 0;
  }
  if (argc > 1) {
    CheckOnSecond();
    return 0;
  }
  CHECK_EQ(Allowed(), (1 << kProcessors) - 1);
  CHECK_EQ(Allowed(getpid()), Allowed());
  CHECK(ShownAllowed() == "0-1");
  CHECK_EQ(sched_getcpu(), 0);
  CHECK_ERRNO(Allow(0), EINVAL);
  CHECK_ERRNO(Allow(4), EINVAL);  // there is no third one
  CHECK_ERRNO(Allow(1, 12345), ESRCH);
  CHECK_ERRNO(syscall(SYS_sched_getaffinity, 0, 1, argv), EINVAL);
  std::thread([] {
    MUST(Allow(6));
    CheckOnSecond();
    std::thread(CheckOnSecond).join();
    const pid_t child = MUST(fork());
    if (child == 0) {
      CheckOnSecond();
      execl("/proc/self/exe", "guest", "again", nullptr);
      _exit(1);
    }
    int status = 0;
    MUST(waitpid(child, &status, 0));
    CHECK_EQ(status, 0);
  }).join();
  CHECK_EQ(Allowed(), (1 << kProcessors) - 1);
  CHECK_EQ(sched_getcpu(), 0);
  say("as configured");
}
