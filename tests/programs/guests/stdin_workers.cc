// A runtime with a worker for each processor, one of which blocks in read(0), as a task of Rust's tokio does that reads
// stdin: the other worker does what the reader asks for, at once.
#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

#include "lines.h"

// Tasks run in the order in which they came, on whichever worker is free.
class Runtime {
 public:
  explicit Runtime(unsigned workers) {
    for (unsigned i = 0; i < workers; ++i) workers_.emplace_back([this] { Work(); });
  }
  void Spawn(std::function<void()> task) {
    const std::lock_guard<std::mutex> lock(mutex_);
    tasks_.push_back(std::move(task));
    changed_.notify_one();
  }
  void Join() {
    for (std::thread& worker : workers_) worker.join();
  }

 private:
  void Work() {
    std::unique_lock<std::mutex> lock(mutex_);
    for (;;) {
      changed_.wait(lock, [&] { return !tasks_.empty(); });
      const std::function<void()> task = std::move(tasks_.front());
      tasks_.pop_front();
      lock.unlock();
      task();
      lock.lock();
    }
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<std::function<void()>> tasks_;
  std::vector<std::thread> workers_;
};

int main() {
  Runtime runtime(std::thread::hardware_concurrency());
  Echo echo;
  runtime.Spawn([&] {
    for (;;) {
      std::string bytes(65536, '\0');
      const ssize_t size = MUST(read(0, bytes.data(), bytes.size()));
      bytes.resize(size);
      const Ns came = now_ns();
      runtime.Spawn([&echo, bytes, came] {
        if (!Native()) CHECK_ELAPSED(came, 0);
        echo.Take(bytes.data(), bytes.size());
      });
    }
  });
  runtime.Join();
}
