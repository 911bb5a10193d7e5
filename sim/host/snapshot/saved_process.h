// SavedProcess: the kernel's state of one living process, apart from its place in the process tree.
#pragma once

#include <sys/resource.h>

#include <array>
#include <map>
#include <string>
#include <vector>

#include "sim/host/snapshot/address_space.h"
#include "sim/host/snapshot/saved_thread.h"

namespace gyre::snapshot {

// The state that the processes of one node need for their restore.
struct RestoreContext {
  pid_t stub = 0;
  pid_t first = 0;         // is restored last, and has all capabilities until then
  std::string new_status;  // as in SavedThread::Restore
  LentFiles lent;
  const OpenFiles& files;
  const ByteStore& bytes;
  Renumbering& numbers;
  std::map<std::string, int> user_namespaces = {};  // the node's id of a process in each restored one, by its old name
};

class SavedProcess {
 public:
  // Reads all that needs no system call of the process, and adds its files.
  SavedProcess(const NodeState& node, Process& process, OpenFiles& files, Attempt& attempt);
  // Reads the rest, and leaves the process as it was. REQUIRES: the files are saved.
  void Ask(FileTree& tree, SharedSegments& segments, ByteStore& bytes, Attempt& attempt);

  size_t first_unused_descriptor() const;
  Process& process() const { return *process_; }
  const AddressSpace& memory() const { return memory_; }

  // REQUIRES: ProcessTree::Restore has run, and the process has the lent files.
  void Restore(RestoreContext& context, Attempt& attempt) const;

 private:
  using SignalAction = std::array<uint64_t, 4>;  // the kernel's struct sigaction

  void ReadUserNamespace(const NodeState& node, Attempt& attempt);
  void AskLeader(RemoteThread& leader, Attempt& attempt);
  void RestoreAttributes(const LentFiles& lent, CallBatch* batch) const;
  void RestoreUserNamespace(RemoteThread& leader, RestoreContext& context, Attempt& attempt) const;

  Process* process_;
  bool is_first_;
  std::vector<SavedThread> threads_;  // the leader first
  AddressSpace memory_;
  uint64_t call_instruction_ = 0;
  std::vector<SavedDescriptor> descriptors_;
  FileIndex directory_ = 0;
  std::optional<FileIndex> root_;
  std::array<rlimit, RLIM_NLIMITS> limits_ = {};
  std::array<SignalAction, kLastSignal + 1> actions_ = {};
  std::vector<siginfo_t> pending_;
  int64_t dumpable_ = 0;
  int64_t huge_pages_off_ = 0;
  int64_t barriers_ = 0;                                           // the registrations of membarrier(2)
  std::array<char, 16> last_pid_ = {};                             // only in the first process
  std::string user_namespace_;                                     // empty: the node's own
  std::vector<std::pair<std::string, std::string>> id_map_files_;  // of that namespace, with their contents
};

}  // namespace gyre::snapshot
