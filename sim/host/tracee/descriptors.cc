// Two ways to a descriptor of another process. pidfd_getfd(2) takes a copy of it in one call. Default containers deny
// that call, and a socket, an eventfd or an epoll set cannot be opened a second time through /proc; but a thread that
// is stopped before a call can be made to make others (injected_call.h). So it sends us the descriptor over a socket,
// unix(7), or, where we only want to know whether it is ready, polls it for us. Both are the same in effect, and the
// program cannot tell. A copy that is asked about is kept for the next question (descriptor_copies.h).
//
// The socket's name is a file, since abstract names end at the border of a network namespace; it is there only while
// the descriptor is on its way.
//
// One poll asks for all threads that wait: ours for those of the node, a thread's, which is two stops, for those of its
// process. The answers are kept until a thread of the node runs, or we write to stdin or show a timer: between two
// stops the same is asked twice, by the call and before the node counts as quiescent.
#include "sim/base/file.h"
#include "sim/host/tracee/descriptors.h"

#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <memory>

#include "absl/strings/str_cat.h"
#include "sim/host/tracee/injected_call.h"
#include "sim/host/tracee/pending_signals.h"

namespace gyre {
namespace {

// Taken by pidfd_getfd. `denied`: the machine does not let us, which says nothing of the descriptor.
ScopedFd TakeDescriptor(const Process& process, int fd, bool* denied) {
  ScopedFd taken(static_cast<int>(syscall(SYS_pidfd_getfd, process.pidfd.get(), fd, 0)));
  *denied = !taken.valid() && (errno != EBADF || !process.pidfd.valid());
  return taken;
}

// The same, kept from an earlier time or for a later one. nullptr if there is none.
std::shared_ptr<DescriptorCopy> CopyOf(const Process& process, int fd, bool* denied) {
  *denied = false;
  DescriptorCopies& copies = process.descriptors->copies;
  if (std::shared_ptr<DescriptorCopy> kept = copies.Find(fd)) return kept;
  ScopedFd taken = TakeDescriptor(process, fd, denied);
  if (!taken.valid()) return nullptr;
  auto copy = std::make_shared<DescriptorCopy>(std::move(taken));
  if (process.keeps_copies) copies.Keep(fd, copy);
  return copy;
}

// A message with one descriptor, as it lies in the sender's memory.
struct FdMessage {
  msghdr header;
  iovec data;
  sockaddr_un to;
  alignas(cmsghdr) char control[CMSG_SPACE(sizeof(int))];
  char byte;
};

FdMessage FdMessageAt(uint64_t address, const char* to, int fd) {
  const auto at = [&](size_t offset) { return reinterpret_cast<void*>(address + offset); };
  FdMessage message{};
  message.to.sun_family = AF_UNIX;
  std::strncpy(message.to.sun_path, to, sizeof message.to.sun_path - 1);
  message.data = {at(offsetof(FdMessage, byte)), 1};
  message.header.msg_name = at(offsetof(FdMessage, to));
  message.header.msg_namelen = sizeof message.to;
  message.header.msg_iov = static_cast<iovec*>(at(offsetof(FdMessage, data)));
  message.header.msg_iovlen = 1;
  message.header.msg_control = at(offsetof(FdMessage, control));
  message.header.msg_controllen = sizeof message.control;
  cmsghdr descriptor{};
  descriptor.cmsg_level = SOL_SOCKET;
  descriptor.cmsg_type = SCM_RIGHTS;
  descriptor.cmsg_len = CMSG_LEN(sizeof fd);
  std::memcpy(message.control, &descriptor, sizeof descriptor);
  std::memcpy(message.control + CMSG_LEN(0), &fd, sizeof fd);
  return message;
}

// The socket that descriptors come to, bound to a name that the node's processes reach as `inside`.
class FdReceiver {
 public:
  explicit FdReceiver(const Process& process) : inside_(absl::StrCat("/tmp/.g", getpid())) {
    outside_ = absl::StrCat("/proc/", process.pid, "/root", inside_);
    sockaddr_un name{};
    name.sun_family = AF_UNIX;
    if (outside_.size() >= sizeof name.sun_path) return;
    std::strcpy(name.sun_path, outside_.c_str());
    unlink(outside_.c_str());
    socket_ = ScopedFd(socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    if (bind(socket_.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) != 0) socket_.Reset();
  }
  ~FdReceiver() {
    if (socket_.valid()) unlink(outside_.c_str());
  }
  FdReceiver(const FdReceiver&) = delete;
  FdReceiver& operator=(const FdReceiver&) = delete;
  bool valid() const { return socket_.valid(); }
  const char* inside() const { return inside_.c_str(); }

  ScopedFd Take() { return ReceiveDescriptor(socket_.get()); }

 private:
  const std::string inside_;
  std::string outside_;
  ScopedFd socket_;
};

// Has the thread send it.
ScopedFd SendDescriptor(Thread& thread, int fd) {
  FdReceiver receiver(*thread.process);
  const BorrowedMemory memory(thread, sizeof(FdMessage));
  if (!receiver.valid() || memory.address() == 0) return ScopedFd();
  const FdMessage message = FdMessageAt(memory.address(), receiver.inside(), fd);
  if (!WriteValue(thread.process->pid, memory.address(), message)) return ScopedFd();
  const int64_t sender = InjectCall(thread, SYS_socket, {AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0});
  if (sender < 0) return ScopedFd();
  InjectCall(thread, SYS_sendmsg, {static_cast<uint64_t>(sender), memory.address(), MSG_DONTWAIT | MSG_NOSIGNAL});
  InjectCall(thread, SYS_close, {static_cast<uint64_t>(sender)});
  return receiver.Take();
}

DescriptorFacts FactsOf(const pollfd& polled) {
  DescriptorFacts facts;
  facts.open = (polled.revents & POLLNVAL) == 0;
  facts.revents = polled.revents;
  facts.ready = facts.open && polled.revents != 0;
  return facts;
}

// Has the thread ask. False if it could not.
bool PollByThread(Thread& thread, std::vector<pollfd>* entries) {
  const size_t size = entries->size() * sizeof(pollfd);
  const pid_t pid = thread.process->pid;
  const timespec at_once{};
  const BorrowedMemory memory(thread, size + sizeof at_once);
  const uint64_t at = memory.address();
  if (at == 0 || !WriteMemory(pid, at, entries->data(), size) || !WriteValue(pid, at + size, at_once)) return false;
  const int64_t result = InjectCall(thread, SYS_ppoll, {at, entries->size(), at + size, 0, 0});
  return result >= 0 && ReadMemory(pid, at, entries->data(), size);
}

pollfd PollOneByThread(Thread& thread, int fd, short events) {
  std::vector<pollfd> entries = {{fd, events, 0}};
  return PollByThread(thread, &entries) ? entries[0] : pollfd{fd, events, POLLNVAL};
}

// Whether what the process found out still holds. What comes from outside the node comes at any time.
bool IsFresh(const NodeState& node, const Answers& answers) {
  return answers.stops == node.stops && answers.changes == node.changes && answers.fed == node.in.fed() &&
         !node.probe_needed && !node.reaches_outside;
}

// Questions mostly come in the order of their answers.
const pollfd* KnownAnswer(const NodeState& node, Answers* answers, int fd, short events) {
  if (!IsFresh(node, *answers)) return nullptr;
  for (size_t left = answers->entries.size(); left > 0; --left) {
    if (answers->next >= answers->entries.size()) answers->next = 0;
    const pollfd& entry = answers->entries[answers->next++];
    if (entry.fd == fd && entry.events == events) return &entry;
  }
  return nullptr;
}

void Remember(const NodeState& node, Answers* answers, const pollfd& answer) {
  if (node.probe_needed) return;
  if (!IsFresh(node, *answers)) {
    answers->stops = node.stops;
    answers->changes = node.changes;
    answers->fed = node.in.fed();
    answers->entries.clear();
  }
  answers->entries.push_back(answer);
}

// What poll says of it, whose number with us is another one.
pollfd PollCopy(const DescriptorCopy* copy, int fd, short events) {
  if (copy == nullptr) return {fd, events, POLLNVAL};
  pollfd entry{copy->get(), events, 0};
  poll(&entry, 1, 0);
  return {fd, events, entry.revents};
}

std::string PathOf(const Process& process, const char* directory, int fd) {
  return absl::StrCat("/proc/", process.pid, "/", directory, "/", fd);
}

// A copy, or where that is denied one that is only good to look at. nullptr if it is not open.
std::shared_ptr<DescriptorCopy> ViewOf(const Process& process, int fd) {
  bool denied;
  std::shared_ptr<DescriptorCopy> copy = CopyOf(process, fd, &denied);
  if (!denied) return copy;
  ScopedFd seen(open(PathOf(process, "fd", fd).c_str(), O_PATH | O_CLOEXEC));
  return seen.valid() ? std::make_shared<DescriptorCopy>(std::move(seen)) : nullptr;
}

// The signals that a signalfd is for, in hexadecimal; "" if it is something else.
std::string MaskOfSignalfd(const Process& process, int fd) {
  return IsNamed(process, fd, "anon_inode:[signalfd]") ? FieldOf(PathOf(process, "fdinfo", fd), "sigmask") : "";
}

}  // namespace

std::vector<int> OpenDescriptors(pid_t pid) {
  std::vector<int> descriptors;
  const std::unique_ptr<DIR, int (*)(DIR*)> listing(opendir(absl::StrCat("/proc/", pid, "/fd").c_str()), closedir);
  while (const dirent* entry = listing == nullptr ? nullptr : readdir(listing.get())) {
    if (entry->d_name[0] != '.') descriptors.push_back(std::atoi(entry->d_name));
  }
  std::sort(descriptors.begin(), descriptors.end());
  return descriptors;
}

ScopedFd BorrowDescriptor(Thread& thread, int fd) {
  bool denied;
  ScopedFd taken = TakeDescriptor(*thread.process, fd, &denied);
  return denied && thread.at_call ? SendDescriptor(thread, fd) : std::move(taken);
}

std::shared_ptr<DescriptorCopy> KeptCopy(const Process& process, int fd) {
  return process.descriptors->copies.Find(fd);
}

bool IsNamed(const Process& process, int fd, const char* name) {
  bool denied;
  const std::shared_ptr<DescriptorCopy> copy = CopyOf(process, fd, &denied);
  if (!denied) return copy != nullptr && copy->anonymous_name() == name;
  return LinkTarget(PathOf(process, "fd", fd)) == name;
}

ScopedFd SeeDescriptor(const Process& process, int fd) {
  bool denied;
  ScopedFd taken = TakeDescriptor(process, fd, &denied);
  if (!denied) return taken;
  return ScopedFd(open(PathOf(process, "fd", fd).c_str(), O_PATH | O_CLOEXEC));
}

bool IsAnswered(const NodeState& node, Process& process, const std::vector<pollfd>& entries) {
  return std::all_of(entries.begin(), entries.end(), [&](const pollfd& entry) {
    return KnownAnswer(node, &process.answers, entry.fd, entry.events) != nullptr;
  });
}

void AskTogether(NodeState& node, Thread& thread, std::vector<pollfd> entries) {
  if (!thread.at_call || !PollByThread(thread, &entries)) return;
  thread.process->answers = {node.stops, node.changes, node.in.fed(), std::move(entries)};
}

void AskCopies(NodeState& node, const std::vector<Question>& questions) {
  static thread_local std::vector<pollfd> entries;
  static thread_local std::vector<const Question*> asked;
  entries.clear();
  asked.clear();
  for (const Question& question : questions) {
    const std::shared_ptr<DescriptorCopy> copy = KeptCopy(*question.process, question.fd);
    if (copy == nullptr || IsFresh(node, question.process->answers)) continue;
    // Polling an epoll descriptor tidies its list of events, which can show in their order: never without need.
    if (!question.is_only && copy->anonymous_name() == "anon_inode:[eventpoll]") continue;
    entries.push_back({copy->get(), question.events, 0});
    asked.push_back(&question);
  }
  if (entries.empty()) return;
  // If no thread is ready, the output is collected next. The same poll shows whether there is any.
  const bool may_rest = node.running == nullptr && node.run_queue.empty();
  if (may_rest) entries.insert(entries.end(), {{node.out.read_end(), POLLIN, 0}, {node.err.read_end(), POLLIN, 0}});
  if (poll(entries.data(), entries.size(), 0) < 0) return;
  if (may_rest) {
    node.out.NoteBytes(node.turns, (entries[asked.size()].revents & POLLIN) != 0);
    node.err.NoteBytes(node.turns, (entries.back().revents & POLLIN) != 0);
  }
  for (size_t i = 0; i < asked.size(); ++i) {
    Remember(node, &asked[i]->process->answers, {asked[i]->fd, asked[i]->events, entries[i].revents});
  }
}

int FlagsOf(Thread& thread, int fd) {
  bool denied;
  const std::shared_ptr<DescriptorCopy> copy = CopyOf(*thread.process, fd, &denied);
  if (!denied) return copy == nullptr ? -1 : fcntl(copy->get(), F_GETFL);
  return static_cast<int>(std::strtol(FieldOf(PathOf(*thread.process, "fdinfo", fd), "flags").c_str(), nullptr, 8));
}

DescriptorFacts Probe(NodeState& node, Thread& thread, int fd, short events) {
  std::shared_ptr<DescriptorCopy> copy;
  return ProbeCopy(node, thread, fd, events, &copy);
}

DescriptorFacts ProbeCopy(NodeState& node, Thread& thread, int fd, short events,
                          std::shared_ptr<DescriptorCopy>* copy) {
  // The number may be another file's by now, and what is known of it is not about the copy.
  const bool is_same = *copy == nullptr || *copy == KeptCopy(*thread.process, fd);
  const pollfd* known = is_same ? KnownAnswer(node, &thread.process->answers, fd, events) : nullptr;
  if (known != nullptr) return FactsOf(*known);
  bool denied = false;
  if (*copy == nullptr) *copy = CopyOf(*thread.process, fd, &denied);
  // Of a process that has just been killed it says nothing of the machine.
  node.getfd_denied = node.getfd_denied || (denied && errno != ESRCH);
  const pollfd answer =
      denied && thread.at_call ? PollOneByThread(thread, fd, events) : PollCopy(copy->get(), fd, events);
  if (is_same) Remember(node, &thread.process->answers, answer);
  return FactsOf(answer);
}

DescriptorFacts Inspect(Thread& thread, int fd, short events, bool with_identity) {
  bool denied;
  std::shared_ptr<DescriptorCopy> copy = CopyOf(*thread.process, fd, &denied);
  const bool by_thread = denied && thread.at_call;
  DescriptorFacts facts = FactsOf(by_thread ? PollOneByThread(thread, fd, events) : PollCopy(copy.get(), fd, events));
  if (!facts.open) return facts;
  facts.flags = by_thread ? FlagsOf(thread, fd) : fcntl(copy->get(), F_GETFL);
  if (!with_identity) return facts;
  if (by_thread) copy = ViewOf(*thread.process, fd);
  facts.regular = copy != nullptr && S_ISREG(copy->kind());
  facts.fifo = copy != nullptr && S_ISFIFO(copy->kind());
  facts.inode = facts.fifo ? copy->inode() : 0;
  return facts;
}

void AskSignalfd(const Thread& thread, int fd, DescriptorFacts* facts) {
  if (!thread.process->has_signalfd || !facts->open) return;
  const std::string mask = MaskOfSignalfd(*thread.process, fd);
  if (!mask.empty()) facts->ready = HasPending(thread, std::strtoull(mask.c_str(), nullptr, 16));
}

uint64_t SignalsAt(const Thread& thread, int fd) {
  const std::string mask = MaskOfSignalfd(*thread.process, fd);
  return mask.empty() ? 0 : PendingOf(thread) & std::strtoull(mask.c_str(), nullptr, 16);
}

bool IsStoredFile(const NodeState& node, const Process& process, int fd) {
  bool denied;
  const std::shared_ptr<DescriptorCopy> copy = process.keeps_copies ? CopyOf(process, fd, &denied) : nullptr;
  // The kernel's own file systems have regular files whose reads wait, such as /proc/kmsg. They lie on no device.
  return copy != nullptr && S_ISREG(copy->kind()) &&
         (major(copy->device()) != 0 || node.private_devices.count(copy->device()) != 0);
}

bool IsStdin(NodeState& node, Thread& thread, int fd) {
  if (fd == 0 && !thread.process->descriptors->stdin_moved) return true;
  return InodeOfPipe(*thread.process, fd) == node.in.inode();
}

uint64_t InodeOfPipe(const Process& process, int fd) {
  const std::shared_ptr<DescriptorCopy> file = ViewOf(process, fd);
  return file != nullptr && S_ISFIFO(file->kind()) ? file->inode() : 0;
}

bool IsOutput(const NodeState& node, uint64_t inode) {
  return inode != 0 && (inode == node.out.inode() || inode == node.err.inode());
}

}  // namespace gyre
