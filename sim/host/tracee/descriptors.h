// Descriptors of a node's processes, seen and used from outside. One thread: the tracer.
#pragma once

#include <poll.h>

#include <cstdint>
#include <memory>
#include <vector>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// The numbers of all that a process has open, ascending.
std::vector<int> OpenDescriptors(pid_t pid);

// A descriptor of the thread's process, in our hands: it shares the open file, its position, flags and locks. Invalid
// if it is not open. Where the machine denies pidfd_getfd the thread is made to send it; REQUIRES then that it stands
// before a call (Thread::at_call), else it cannot be had.
ScopedFd BorrowDescriptor(Thread& thread, int fd);
// The copy that is kept of it; nullptr if there is none.
std::shared_ptr<DescriptorCopy> KeptCopy(const Process& process, int fd);
// Whether it is of an object without a path that /proc calls so: "anon_inode:inotify".
bool IsNamed(const Process& process, int fd, const char* name);

// The file that the descriptor leads to, to look at (fstat and the like) but not to use. From any stop.
ScopedFd SeeDescriptor(const Process& process, int fd);

// The same, by the copy that is kept if there is one.
class SeenFile {
 public:
  SeenFile(const Process& process, int fd) : kept_(KeptCopy(process, fd)) {
    if (kept_ == nullptr) own_ = SeeDescriptor(process, fd);
  }
  // For any use, as BorrowDescriptor.
  SeenFile(Thread& thread, int fd) : kept_(KeptCopy(*thread.process, fd)) {
    if (kept_ == nullptr) own_ = BorrowDescriptor(thread, fd);
  }
  int get() const { return kept_ != nullptr ? kept_->get() : own_.get(); }

 private:
  const std::shared_ptr<DescriptorCopy> kept_;
  ScopedFd own_;
};

struct DescriptorFacts {
  bool open = false;
  bool ready = false;      // for the events asked
  short revents = 0;
  int flags = 0;           // of F_GETFL
  bool regular = false;    // a file with content
  bool fifo = false;
  uint64_t inode = 0;
};
// Asks about a descriptor of the thread's process. REQUIRES: thread.at_call, where pidfd_getfd is denied.
DescriptorFacts Inspect(Thread& thread, int fd, short events, bool with_identity);
// The same without flags and identity: a call of ours less.
DescriptorFacts Probe(NodeState& node, Thread& thread, int fd, short events);
// The same with a copy that outlives the node's descriptor. Only for an epoll descriptor of a thread that waits at it:
// no other process notices that it stays open.
DescriptorFacts ProbeCopy(NodeState& node, Thread& thread, int fd, short events, std::shared_ptr<DescriptorCopy>* copy);
// Asks about all of these whose copies are kept in one go, for Probe to find the answers.
struct Question {
  Process* process;
  int fd;
  short events;
  bool is_only;  // of its thread, so that Probe will be asked for it whatever the others are
};
void AskCopies(NodeState& node, const std::vector<Question>& questions);
// Where pidfd_getfd is denied: whether nothing has happened since these questions were last asked; and asks them in one
// go, for Probe to find the answers. REQUIRES: thread.at_call there.
bool IsAnswered(const NodeState& node, Process& process, const std::vector<pollfd>& entries);
void AskTogether(NodeState& node, Thread& thread, std::vector<pollfd> entries);
// The flags of an open descriptor (F_GETFL).
int FlagsOf(Thread& thread, int fd);
// A signalfd shows the signals of who asks: corrects `ready` to what the thread itself would see.
void AskSignalfd(const Thread& thread, int fd, DescriptorFacts* facts);
// The signals that it would see at a signalfd; none if it is something else. Bit n-1 for signal n.
uint64_t SignalsAt(const Thread& thread, int fd);
// True if the descriptor is known to lead to a file that stores bytes, whose reads never wait.
bool IsStoredFile(const NodeState& node, const Process& process, int fd);
bool IsStdin(NodeState& node, Thread& thread, int fd);
// The inode of the pipe that the descriptor leads to, 0 if it is something else; and whether it is stdout or stderr.
uint64_t InodeOfPipe(const Process& process, int fd);
bool IsOutput(const NodeState& node, uint64_t inode);

}  // namespace gyre
