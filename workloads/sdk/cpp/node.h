// A node's side of the protocol: messages in and out, requests to others, timers. Copy it beside your program.
// It needs nlohmann-json (Debian: nlohmann-json3-dev) and C++23, and -pthread.
//
//   Node node;
//   node.On("echo", [](const json& request) -> json {
//     return {{"type", "echo_ok"}, {"echo", request.at("body").at("echo")}};
//   });
//   node.Run();
//
// Handlers, callbacks and timers run one at a time, so they need no locks. While one of them waits in node.Rpc(),
// others run: what it knew before the call may have changed after it.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <future>
#include <iostream>
#include <map>
#include <memory>
#include <mutex>
#include <stdexcept>
#include <string>
#include <thread>
#include <type_traits>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

using nlohmann::json;

// An error as the protocol has it. A handler that throws it answers with it.
struct RpcError : std::runtime_error {
  RpcError(int error_code, const std::string& error_text)
      : std::runtime_error("error " + std::to_string(error_code) + ": " + error_text),
        code(error_code),
        text(error_text) {}

  int code;
  std::string text;
};

class Node {
 public:
  using Handler = std::function<json(const json& request)>;
  using Callback = std::function<void(const json& body)>;
  using Milliseconds = std::chrono::milliseconds;

  // Before Run: sets the handler of a type of message. It returns the reply's body, or nothing (void or null) to reply
  // later or never.
  template <typename Function>
  void On(const std::string& type, Function handler) {
    if constexpr (std::is_void_v<std::invoke_result_t<Function, const json&>>) {
      handlers_[type] = [handler = std::move(handler)](const json& request) { return handler(request), json(); };
    } else {
      handlers_[type] = std::move(handler);
    }
  }

  // Before Run: does something again and again, from init on.
  void Every(Milliseconds interval, std::function<void()> action) { timers_.push_back({interval, std::move(action)}); }

  void Send(const std::string& dest, const json& body) {
    const json message = {{"src", id_}, {"dest", dest}, {"body", body}};
    const std::lock_guard lock(mutex_);
    std::cout << message << std::endl;
  }

  void Reply(const json& request, json body) {
    body["in_reply_to"] = request.at("body").at("msg_id");
    Send(request.at("src"), body);
  }

  // Sends a request. The callback gets the reply's body, or is never called: messages get lost.
  void Call(const std::string& dest, json body, Callback callback) {
    {
      const std::lock_guard lock(mutex_);
      body["msg_id"] = ++last_msg_id_;
      callbacks_[last_msg_id_] = std::move(callback);
    }
    Send(dest, body);
  }

  // Sends a request to a node or a service, waits, and returns the reply's body. Throws RpcError if that is an error;
  // code 0 means that no reply came in time, and that the request may have been carried out all the same.
  json Rpc(const std::string& dest, const json& body, Milliseconds timeout = Milliseconds(1000)) {
    const auto answer = std::make_shared<std::promise<json>>();
    std::future<json> future = answer->get_future();
    Call(dest, body, [answer](const json& reply) { answer->set_value(reply); });
    {
      const OthersRun others_run(this);
      if (future.wait_for(timeout) != std::future_status::ready) {
        throw RpcError(0, dest + " did not answer " + body.at("type").get<std::string>() + " in time");
      }
    }
    json reply = future.get();
    if (reply.at("type") == "error") throw RpcError(reply.at("code"), reply.value("text", ""));
    return reply;
  }

  // Waits while others run, as Rpc does; in std::this_thread::sleep_for all would wait.
  void Sleep(Milliseconds time) {
    const OthersRun others_run(this);
    std::this_thread::sleep_for(time);
  }

  // Handles messages until there are no more.
  void Run() {
    Read();
    end_.set_value();
    timer_threads_.clear();
    std::unique_lock lock(turn_);
    last_reader_.wait(lock, [this] { return readers_ == 0; });
  }

  // Known from init on.
  const std::string& id() const { return id_; }
  const std::vector<std::string>& peers() const { return peers_; }  // The other nodes.

 private:
  struct Timer {
    Milliseconds interval;
    std::function<void()> action;
  };

  class OthersRun;

  // The right to handle something: a message, a callback or a timer. One thread has it at a time.
  class Turn {
   public:
    explicit Turn(Node* node) : lock_(node->turn_) { current_ = this; }
    ~Turn() { current_ = nullptr; }
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;

   private:
    friend class OthersRun;
    static inline thread_local Turn* current_ = nullptr;
    std::unique_lock<std::mutex> lock_;
  };

  // While it lives, this thread has no turn, and another one reads messages.
  class OthersRun {
   public:
    explicit OthersRun(Node* node) : turn_(Turn::current_) {
      if (turn_ == nullptr) return;
      if (node->idle_readers_ == 0) {
        ++node->readers_;
        ++node->idle_readers_;
        std::thread([node] { node->Read(); }).detach();
      }
      turn_->lock_.unlock();
    }
    ~OthersRun() {
      if (turn_ != nullptr) turn_->lock_.lock();
    }
    OthersRun(const OthersRun&) = delete;
    OthersRun& operator=(const OthersRun&) = delete;

   private:
    Turn* const turn_;  // nullptr: this thread is none of the node's.
  };

  // Each message is handled by the thread that read it, in the order in which they came.
  void Read() {
    std::string line;
    for (;;) {
      std::unique_lock input(input_);
      const bool ended = !std::getline(std::cin, line);
      const Turn turn(this);
      input.unlock();
      --idle_readers_;
      if (ended) {
        --readers_;
        return last_reader_.notify_all();
      }
      Handle(json::parse(line));
      ++idle_readers_;
    }
  }

  void Handle(const json& message) {
    const json& body = message.at("body");
    if (body.contains("in_reply_to")) {
      std::unique_lock lock(mutex_);
      const auto call = callbacks_.extract(body.at("in_reply_to").get<std::int64_t>());
      lock.unlock();
      if (!call.empty()) call.mapped()(body);
      return;
    }
    json reply;
    try {
      const std::string type = body.at("type");
      if (type == "init") return Init(message);
      const auto handler = handlers_.find(type);
      if (handler == handlers_.end()) throw RpcError(10, "this node knows no " + type);
      reply = handler->second(message);
    } catch (const RpcError& error) {
      reply = {{"type", "error"}, {"code", error.code}, {"text", error.text}};
    }
    if (!reply.is_null() && body.contains("msg_id")) Reply(message, std::move(reply));
  }

  void Init(const json& message) {
    id_ = message.at("body").at("node_id");
    peers_ = message.at("body").at("node_ids");
    std::erase(peers_, id_);
    Reply(message, {{"type", "init_ok"}});
    for (const Timer& timer : timers_) {
      timer_threads_.emplace_back([this, &timer, over = over_] { Repeat(timer, over); });
    }
  }

  void Repeat(const Timer& timer, const std::shared_future<void>& over) {
    while (over.wait_for(timer.interval) == std::future_status::timeout) {
      const Turn turn(this);
      timer.action();
    }
  }

  std::map<std::string, Handler> handlers_;
  std::vector<Timer> timers_;
  std::vector<std::jthread> timer_threads_;
  std::promise<void> end_;  // There are no more messages.
  const std::shared_future<void> over_ = end_.get_future().share();
  std::string id_;
  std::vector<std::string> peers_;

  std::mutex input_;  // Guards stdin; taken before turn_.
  std::mutex turn_;   // Guards what handlers share, and:
  int readers_ = 1;
  int idle_readers_ = 1;  // Those that handle nothing.
  std::condition_variable last_reader_;

  std::mutex mutex_;  // Guards stdout, and:
  std::map<std::int64_t, Callback> callbacks_;  // By msg_id.
  std::int64_t last_msg_id_ = 0;
};
