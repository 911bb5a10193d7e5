// Looks up a port in a second thread, and gives up after 20 ms.
#include <chrono>
#include <cstdio>
#include <future>
#include <memory>
#include <thread>

int main() {
  auto port = std::make_unique<int>();
  std::promise<void> done;
  std::thread resolver([result = port.get(), &done] {
    *result = 5432;
    done.set_value();
  });
  const bool is_ready = done.get_future().wait_for(std::chrono::milliseconds(20)) == std::future_status::ready;
  std::printf("%d\n", is_ready ? *port : -1);
  port.reset();
  resolver.join();
}
