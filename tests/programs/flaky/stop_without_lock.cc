// A pool sets its stop flag without the mutex, so a worker that has just checked it misses the wake-up, and the
// join hangs. Report: cppalliance/capy#199. With "fixed" the flag is set under the mutex.
#include <atomic>
#include <condition_variable>
#include <future>
#include <mutex>
#include <queue>
#include <string_view>
#include <thread>

int main(int argc, char** argv) {
  const bool fixed = argc > 1 && std::string_view(argv[1]) == "fixed";
  std::mutex mutex;
  std::condition_variable changed;
  std::queue<std::packaged_task<void()>> tasks;
  std::atomic<bool> stop = false;
  std::thread worker([&] {
    while (true) {
      std::unique_lock lock(mutex);
      changed.wait(lock, [&] { return stop || !tasks.empty(); });
      if (tasks.empty()) return;
      auto task = std::move(tasks.front());
      tasks.pop();
      lock.unlock();
      task();
    }
  });

  std::future<void> done;
  {
    const std::lock_guard lock(mutex);
    done = tasks.emplace([] {}).get_future();
  }
  changed.notify_one();
  done.wait();

  if (fixed) {
    const std::lock_guard lock(mutex);
    stop = true;
  } else {
    stop = true;
  }
  changed.notify_all();
  worker.join();
}
