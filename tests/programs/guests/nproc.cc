// However a program counts processors, it finds as many as the configuration says.
#include <sys/sysinfo.h>

#include <thread>

#include "guest.h"

int main() {
  const long online = sysconf(_SC_NPROCESSORS_ONLN), configured = sysconf(_SC_NPROCESSORS_CONF);
  const unsigned hardware = std::thread::hardware_concurrency();
  if (!Native()) {
    CHECK_EQ(online, kProcessors);
    CHECK_EQ(configured, kProcessors);
    CHECK_EQ(hardware, kProcessors);
    CHECK_EQ(get_nprocs(), kProcessors);
  }
  say("%ld %ld %u", online, configured, hardware);
}
