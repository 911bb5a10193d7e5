// ReplayProcess: a replay in a child process, which the debugger moves forward and inspects. One thread.
#pragma once

#include <sys/types.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "sim/host/debug/channel.h"
#include "sim/host/debug/requests.h"
#include "tools/run/config.h"

namespace gyre::debug {

// Waits until `fd` is readable, and returns true. Returns false as soon as the user wants to interrupt.
using Waiter = std::function<bool(int fd)>;

class ReplayProcess {
 public:
  // Calls `main` in a child process, which then exits.
  explicit ReplayProcess(const std::function<void(Channel* channel, const volatile int* interrupted)>& main);
  // Kills the child, and so its nodes.
  ~ReplayProcess();
  ReplayProcess(const ReplayProcess&) = delete;
  ReplayProcess& operator=(const ReplayProcess&) = delete;

  // A replay of `config` that waits for its first request. `digest` is the one that it must end with.
  static std::unique_ptr<ReplayProcess> Start(const RunConfig& config, const std::string& digest);

  // Returns nullopt if the child has died, or if the user has interrupted a request other than kRun. The replay is
  // useless then.
  std::optional<Reply> Ask(Request request, const Waiter& wait);
  // The two halves of Ask. The replay works in between.
  void Send(Request request);
  std::optional<Reply> Await(const Waiter& wait);
  Channel& channel() { return *channel_; }

 private:
  pid_t pid_ = -1;
  Request::Kind kind_ = {};  // of the last request
  std::optional<Channel> channel_;
  volatile int* interrupted_ = nullptr;  // shared with the child
};

}  // namespace gyre::debug
