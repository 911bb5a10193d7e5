#include "sim/host/calls/readiness.h"

#include <sys/epoll.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <fstream>
#include <memory>
#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/host/calls/timer.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/injected_call.h"
#include "sim/host/tracee/pending_signals.h"

namespace gyre {
namespace {

// Where the node's descriptors can only be asked about by its own threads: asks for this one, and in the same go for
// those of its process that wait.
void AskForAll(Call& call, std::vector<pollfd> entries) {
  NodeState& node = call.node;
  Process& process = *call.thread.process;
  // A signalfd answers each thread as its own signals are.
  if (!node.getfd_denied || process.has_signalfd || IsAnswered(node, process, entries)) return;
  for (const auto& other : node.threads) {
    if (other->process != &process || other->state != ThreadState::kHeld || other.get() == &call.thread) continue;
    Call waiting = CallOf(node, *other);
    other->wait->AddDescriptors(waiting, &entries);
  }
  constexpr size_t kMostTogether = 256;
  if (entries.size() <= kMostTogether) AskTogether(node, call.thread, entries);
}

// What the signalfds in the set of an epoll descriptor have for the thread. To be asked before the epoll descriptor is:
// when we poll that, the kernel finds no signal of ours and takes the signalfd off its list of ready ones.
struct EpollSignals {
  bool level = false;  // of those that are reported as long as they are there
  uint64_t edge = 0;   // of those that are reported once: bit n-1 for signal n
};

EpollSignals SignalsInEpoll(Thread& thread, int epoll) {
  EpollSignals signals;
  if (!thread.process->has_signalfd) return signals;
  if (PendingOf(thread) == 0) {
    thread.edge_signals = 0;
    return signals;
  }
  std::ifstream info(absl::StrCat("/proc/", thread.process->pid, "/fdinfo/", epoll));
  for (std::string line; std::getline(info, line);) {
    int fd = 0;
    unsigned events = 0;
    if (std::sscanf(line.c_str(), "tfd: %d events: %x", &fd, &events) != 2 || (events & EPOLLIN) == 0) continue;
    const uint64_t pending = SignalsAt(thread, fd);
    if ((events & EPOLLET) != 0) {
      signals.edge |= pending;
    } else {
      signals.level = signals.level || pending != 0;
    }
  }
  thread.edge_signals &= signals.edge;
  signals.edge &= ~thread.edge_signals;
  return signals;
}

class DescriptorWait : public Wait {
 public:
  DescriptorWait(int fd, short events) : fd_(fd), events_(events) {}

  bool Ready(Call& call) override {
    if (!is_stdin_.has_value()) is_stdin_ = IsStdin(call.node, call.thread, fd_);
    if (*is_stdin_) return call.node.in.waiting();
    ShowTimerfds(call.node, call.thread);
    AskForAll(call, {{fd_, events_, 0}});
    DescriptorFacts facts = Probe(call.node, call.thread, fd_, events_);
    AskSignalfd(call.thread, fd_, &facts);
    return !facts.open || facts.ready;
  }
  int64_t Expired(Call&) override { return -EAGAIN; }
  // A write may have to wait again before it is done, and the kernel ends it with what there is room for.
  bool EndsBeforeSignal(Call& call) override { return events_ != POLLOUT && Ready(call); }
  void AddDescriptors(Call&, std::vector<pollfd>* entries) override {
    if (!is_stdin_.value_or(false)) entries->push_back({fd_, events_, 0});
  }

 private:
  const int fd_;
  const short events_;
  std::optional<bool> is_stdin_;  // The kernel waits for the file that it was at the call.
};

}  // namespace

bool AnyReady(Call& call, const std::vector<pollfd>& entries) {
  NodeState& node = call.node;
  Thread& thread = call.thread;
  Process& process = *thread.process;
  ShowTimerfds(node, thread);
  if (process.polled_stdin) node.in.FeedOneLine();
  AskForAll(call, entries);
  for (const pollfd& entry : entries) {
    if (entry.fd < 0) continue;
    if (!process.polled_stdin && IsStdin(node, thread, entry.fd)) {
      process.polled_stdin = true;
      node.clock.EndStart();
    }
    if (process.polled_stdin) node.in.FeedOneLine();
    DescriptorFacts facts = Probe(node, thread, entry.fd, entry.events);
    AskSignalfd(thread, entry.fd, &facts);
    if (!facts.open || facts.ready) return true;
  }
  return false;
}

bool EpollReady(Call& call, int epoll, std::shared_ptr<DescriptorCopy>* copy) {
  ShowTimerfds(call.node, call.thread);
  if (call.thread.process->polled_stdin) call.node.in.FeedOneLine();
  const EpollSignals signals = SignalsInEpoll(call.thread, epoll);
  if (signals.level || signals.edge != 0) return true;
  AskForAll(call, {{epoll, POLLIN, 0}});
  const DescriptorFacts facts = ProbeCopy(call.node, call.thread, epoll, POLLIN, copy);
  return !facts.open || facts.ready;
}

int64_t TakeEdgeSignals(Call& call) {
  const uint64_t edge = SignalsInEpoll(call.thread, static_cast<int>(call.args[0])).edge;
  if (edge == 0) return 0;
  call.thread.edge_signals |= edge;
  return InjectCall(call.thread, SYS_epoll_pwait, {call.args[0], call.args[1], call.args[2], 0, 0, 0});
}

void AskForHeld(NodeState& node) {
  if (node.getfd_denied || node.reaches_outside || HasTimerfdsToShow(node)) return;
  static thread_local std::vector<pollfd> entries;
  static thread_local std::vector<Question> questions;
  questions.clear();
  for (const auto& thread : node.threads) {
    // A signalfd is asked before the epoll descriptor that has it, and stdin is fed before it is asked.
    if (thread->state != ThreadState::kHeld || thread->process->has_signalfd) continue;
    if (thread->process->polled_stdin && node.in.waiting()) continue;
    Call call = CallOf(node, *thread);
    entries.clear();
    thread->wait->AddDescriptors(call, &entries);
    for (const pollfd& entry : entries) {
      questions.push_back({thread->process, entry.fd, entry.events, entries.size() == 1});
    }
  }
  AskCopies(node, questions);
}

Outcome HoldForDescriptor(Call& call, int fd, short events, int64_t deadline) {
  return Hold(call, std::make_unique<DescriptorWait>(fd, events), deadline);
}

}  // namespace gyre
