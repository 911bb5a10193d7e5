#include "sim/host/snapshot/saved_node.h"

#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <utility>

#include "sim/host/arch/call_desk.h"
#include "sim/host/disk/disk.h"
#include "sim/host/files/private_files.h"
#include "sim/host/network/packet_barrier.h"
#include "sim/host/pauses/line_stops.h"
#include "sim/host/snapshot/proc_text.h"
#include "sim/host/snapshot/rebind.h"

namespace gyre::snapshot {
namespace {

std::vector<FileId> NamespacesOf(pid_t stub) {
  std::vector<FileId> ids;
  for (const char* name : {"ipc", "mnt", "net", "pid", "user", "uts"}) {
    struct stat status = {};
    stat(ProcPath(stub, Concat("ns/", name)).c_str(), &status);
    ids.push_back(FileIdOf(status));
  }
  return ids;
}

// The first process stands in for a creator that has exited. shm_cpid is a real id, because gyre has read it.
const Process* FindCreator(const NodeState& node, const SharedSegment& segment) {
  const auto found = node.by_tid.find(segment.status.shm_cpid);
  return found == node.by_tid.end() ? node.main : found->second->process;
}

// Sends the files over `channel`, and has `receiver` take them from its stdin. They get the lowest free numbers.
void PassFiles(absl::Span<const int> files, int channel, RemoteThread& receiver, Attempt& attempt) {
  std::vector<char> control(CMSG_SPACE(files.size() * sizeof(int)));
  msghdr message = {};
  message.msg_control = control.data();
  message.msg_controllen = control.size();
  auto* const header = reinterpret_cast<cmsghdr*>(control.data());
  header->cmsg_level = SOL_SOCKET;
  header->cmsg_type = SCM_RIGHTS;
  header->cmsg_len = CMSG_LEN(files.size() * sizeof(int));
  std::memcpy(CMSG_DATA(header), files.data(), files.size() * sizeof(int));
  attempt.Check(sendmsg(channel, &message, MSG_DONTWAIT), "pass file descriptors");
  CallBatch batch;
  const uint64_t room = batch.In(control.data(), control.size());
  std::memcpy(&message.msg_control, &room, sizeof room);
  batch.Add(SYS_recvmsg, STDIN_FILENO, batch.In(message), MSG_DONTWAIT);
  receiver.Run(batch);
}

}  // namespace

SavedNode::SavedNode(SnapshotSubject subject, SharedContent& shared)
    : subject_(std::move(subject)),
      node_(*subject_.state),
      shared_(shared),
      tree_(node_, shared),
      files_(node_, tree_) {}

SavedNode::~SavedNode() {
  if (spawned_.stub != 0) Dispose(spawned_);
}

void SavedNode::CheckOwnState(Attempt& attempt) const {
  if (!node_.leak.is_null() || node_.config->allow_network) attempt.Decline("a leak");
  if ((node_.lines != nullptr && !node_.lines->IsUnused()) || node_.watch != nullptr || node_.python_lines != nullptr)
    attempt.Decline("pauses or coverage on its lines");
  // A new sandbox is that of a first start, whose mount points may be in another order.
  if (node_.incarnation > 0) attempt.Decline("restarted");
  if (!node_.killed.empty() || !node_.main->alive || node_.main->branch != 0)
    attempt.Decline("a process that is exiting");
  for (const auto& thread : node_.threads) {
    if (thread->state == ThreadState::kDead) continue;
    if (thread->process->has_own_filter) attempt.Decline("its own seccomp filter or Landlock rules");
    if (thread->signal != 0) attempt.Decline("a signal that is being delivered");
    // An action may hold file descriptors and real ids.
    if (!thread->at_exit.empty()) attempt.Decline("a thread inside a system call");
  }
  if (node_.network == nullptr) return;
  if (node_.network->HasBackPressure()) attempt.Decline("a full TCP connection");
  if (!node_.network->relay.empty()) attempt.Decline("traffic to a published UDP port");
}

std::vector<ScopedFd*> SavedNode::HeldFiles() const {
  std::vector<ScopedFd*> held;
  node_.assertions.AddHeldFiles(&held);
  for (ReservedRange& range : node_.reserved) held.push_back(&range.file);
  if (node_.disk != nullptr) node_.disk->log().AddHeldFiles(&held);
  for (const auto& thread : node_.threads) {
    if (thread->wait != nullptr) thread->wait->AddHeldFiles(&held);
  }
  std::erase_if(held, [](const ScopedFd* file) { return !file->valid(); });
  return held;
}

void SavedNode::SaveStructure(Attempt& attempt) {
  CheckOwnState(attempt);
  if (attempt.ok()) process_tree_.Save(node_, attempt);
  for (const auto& process : node_.processes) {
    if (process->alive && attempt.ok()) processes_.emplace_back(node_, *process, files_, attempt);
  }
  files_of_processes_ = files_.size();
  for (ScopedFd* file : HeldFiles()) held_.emplace_back(file, files_.AddHeld(file->get(), attempt));
  namespaces_ = NamespacesOf(node_.stub);
  RunInside(node_.stub, attempt, [&](const Inside& inside) {
    tree_.Save(subject_.places, inside);
    segments_ = ListSegments(inside);
  });
  files_.Save(attempt);
}

void SavedNode::SaveMemory(Attempt& attempt) {
  for (SavedProcess& process : processes_) process.Ask(tree_, segments_, shared_.bytes, attempt);
  for (const auto& [id, segment] : segments_) {
    if (!segment.has_saved_content) attempt.Decline("a System V segment that no process can write to");
  }
}

void SavedNode::KillOriginal() {
  if (node_.network != nullptr) node_.network->Detach();
  for (const auto& [file, index] : held_) file->Reset();
  // Forked workers would share a mapped page.
  node_.clock.page = std::make_shared<ClockPage>(*node_.clock.page);
  for (const auto& process : node_.processes) {
    process->descriptors->copies.DropAll();
    process->answers = Answers();
    process->pidfd.Reset();
    process->clock_page.reset();
  }
  node_.root.Reset();
  subject_.volume->Reset();
  SpawnedNode original;
  original.stub = std::exchange(node_.stub, 0);
  // The stub must reap the processes before it dies. The end of a pid namespace would drop their CPU time from
  // getrusage.
  original.pid_namespace = false;
  Dispose(original);
}

void SavedNode::CreateSandbox(Renumbering* numbers, Attempt& attempt) {
  int pair[2] = {-1, -1};
  if (!attempt.Check(socketpair(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0, pair), "socketpair")) return;
  channel_ = ScopedFd(pair[0]);
  const ScopedFd peer(pair[1]);
  SandboxConfig sandbox = subject_.sandbox;
  sandbox.stdin_read = sandbox.stdout_write = sandbox.stderr_write = peer.get();
  sandbox.keeps_capabilities = true;
  absl::StatusOr<SpawnedNode> spawned = Spawn(sandbox);
  if (!spawned.ok()) return attempt.Fail(ToStd(spawned.status().message()));
  spawned_ = *std::move(spawned);
  if (!spawned_.losses.empty()) return attempt.Fail(spawned_.losses[0]);
  node_.root = attempt.Own(open(ProcPath(spawned_.main, "root").c_str(), O_PATH | O_CLOEXEC), "open the node's root");
  numbers->devices[node_.proc_device] = DeviceAt(node_, "/proc");
  const std::vector<FileId> namespaces = NamespacesOf(spawned_.stub);
  for (size_t i = 0; i < namespaces.size(); ++i) numbers->files[namespaces_[i]] = namespaces[i];
  if (node_.network == nullptr) return;
  const absl::Status attached = node_.network->Attach(spawned_.stub, *node_.config);
  if (!attached.ok()) attempt.Fail(ToStd(attached.message()));
}

void SavedNode::WriteFiles(Renumbering* /*numbers*/, Attempt& attempt) {
  RunInside(spawned_.stub, attempt, [&](const Inside& inside) { tree_.Write(inside); });
}

void SavedNode::OpenAll(Renumbering* numbers, Attempt& attempt) {
  std::map<uint64_t, PipeEnds> streams;
  const auto reopen = [&](auto& pipe) {
    const uint64_t old = pipe.inode();
    attempt.Check(pipe.Reopen() ? 0 : -1, "pipe");
    streams[old] = {pipe.read_end(), pipe.write_end()};
  };
  reopen(node_.in);
  reopen(node_.out);
  reopen(node_.err);
  RunInside(spawned_.stub, attempt, [&](const Inside& inside) { opened_ = files_.Restore(streams, numbers, inside); });
  node_.in.CloseReadEnd();
  node_.out.CloseWriteEnd();
  node_.err.CloseWriteEnd();
  if (node_.awaits_packets) AwaitPackets();
  if (attempt.ok() && node_.network != nullptr && !node_.network->ResumeConnections()) {
    attempt.Fail("a TCP connection was reset");
  }
}

void SavedNode::FinishFiles(Renumbering* numbers, Attempt& attempt) {
  RunInside(spawned_.stub, attempt, [&](const Inside& inside) { tree_.Finish(numbers, inside); });
}

LentFiles SavedNode::LendFiles(RemoteThread& first, Attempt& attempt) {
  constexpr size_t kStreams = 3;
  constexpr size_t kFilesPerMessage = 250;  // SCM_MAX_FD is 253
  rlimit limit = {};
  prlimit(spawned_.main, RLIMIT_NOFILE, nullptr, &limit);
  limit.rlim_cur = limit.rlim_max;
  prlimit(spawned_.main, RLIMIT_NOFILE, &limit, nullptr);
  const ScopedFd last_pid = attempt.Own(open("/proc/sys/kernel/ns_last_pid", O_WRONLY | O_CLOEXEC), "ns_last_pid");
  std::vector<int> files;
  for (FileIndex i = 0; i < files_of_processes_; ++i) files.push_back(opened_[i].get());
  files.insert(files.end(), {shared_.bytes.descriptor(), last_pid.get()});
  for (size_t sent = 0; sent < files.size(); sent += kFilesPerMessage) {
    PassFiles(absl::MakeConstSpan(files).subspan(sent, kFilesPerMessage), channel_.get(), first, attempt);
  }
  LentFiles lent = {kStreams + 1};
  for (const SavedProcess& process : processes_) lent.first = std::max(lent.first, process.first_unused_descriptor());
  lent.store = lent.Of(files_of_processes_);
  lent.last_pid = lent.store + 1;
  CallBatch batch;
  for (size_t i = files.size(); i > 0; --i) batch.Add(SYS_dup3, kStreams + i - 1, lent.Of(i - 1));
  batch.Add(SYS_close_range, 0, lent.first - 1);
  first.Run(batch);
  return lent;
}

void SavedNode::MapClockPages(Attempt& attempt) {
  std::map<FileIndex, std::shared_ptr<ClockPage>> pages;
  for (const SavedProcess& saved : processes_) {
    const std::optional<FileIndex> file = saved.memory().FileAt(kClockPageAddress);
    if (!file.has_value()) continue;
    if (!pages.contains(*file)) {
      void* const page = mmap(nullptr, PageSize(), PROT_READ | PROT_WRITE, MAP_SHARED, opened_[*file].get(), 0);
      if (!attempt.Check(reinterpret_cast<intptr_t>(page), "map a clock page")) return;
      pages[*file] = {static_cast<ClockPage*>(page), [](ClockPage* mapped) { munmap(mapped, PageSize()); }};
    }
    saved.process().clock_page = pages[*file];
  }
}

void SavedNode::RestoreProcesses(Renumbering* numbers, Attempt& attempt) {
  const pid_t pid = spawned_.main;
  // The end of the exec would overwrite the number of the first call with its result.
  ptrace(PTRACE_SYSCALL, pid, nullptr, nullptr);
  while (waitpid(pid, nullptr, __WALL) < 0 && errno == EINTR) {
  }
  RemoteThread first(pid, FindCallInstruction(pid, attempt), attempt);
  if (!attempt.ok() || !first.MapWorkArea()) return;
  CallBatch emptying;
  EmptyAddressSpace(pid, &emptying);
  first.Run(emptying);
  RestoreContext context = {spawned_.stub, pid,     ReadProc(pid, "status"), LendFiles(first, attempt), files_,
                            shared_.bytes, *numbers};
  process_tree_.Restore(pid, numbers, attempt);
  for (const auto& [id, segment] : segments_) {
    const Process* const creator = FindCreator(node_, segment);
    RemoteThread thread(numbers->threads[creator->pid], 0, attempt);
    CreateSegment(id, segment, thread, attempt);
  }
  // The oldest process that has a listener goes last, since it is the one that called listen.
  for (auto process = processes_.rbegin(); process != processes_.rend(); ++process) process->Restore(context, attempt);
  MapClockPages(attempt);
  files_.RestoreWatches(opened_, spawned_.stub, attempt);
  for (const auto& [file, index] : held_) *file = attempt.Own(fcntl(opened_[index].get(), F_DUPFD_CLOEXEC, 0), "dup");
  opened_.clear();
}

void SavedNode::Rebind(const Renumbering& numbers) {
  node_.stub = std::exchange(spawned_.stub, 0);
  *subject_.volume = std::move(spawned_.volume);
  RebindState(node_, numbers);
}

}  // namespace gyre::snapshot
