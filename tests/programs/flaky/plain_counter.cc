// Ten tasks on four threads increment a plain int, and an update may be lost.
// Report: AntaresSimulatorTeam/Antares_Simulator#1835. With "fixed" the counter is atomic.
#include <atomic>
#include <cstdio>
#include <string_view>
#include <thread>
#include <vector>

constexpr int kTasks = 10;

template <typename Counter>
int CountTasks() {
  Counter counter = 0;
  std::atomic<int> next_task = 0;
  std::vector<std::thread> pool(4);
  for (std::thread& thread : pool) {
    thread = std::thread([&] {
      while (next_task++ < kTasks) ++counter;
    });
  }
  for (std::thread& thread : pool) thread.join();
  return counter;
}

int main(int argc, char** argv) {
  const bool fixed = argc > 1 && std::string_view(argv[1]) == "fixed";
  const int count = fixed ? CountTasks<std::atomic<int>>() : CountTasks<int>();
  if (count == kTasks) return 0;
  std::fprintf(stderr, "counted %d of %d tasks\n", count, kTasks);
  return 1;
}
