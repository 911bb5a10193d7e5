// OpenFiles: the open file descriptions of a node, each saved once however many file descriptors share it. The files
// behind mappings and working directories, and those that gyre itself keeps open, are in the same list.
#pragma once

#include <fcntl.h>

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/host/snapshot/epoll_set.h"
#include "sim/host/snapshot/file_tree.h"
#include "sim/host/snapshot/inotify_watches.h"
#include "sim/host/snapshot/ip_sockets.h"
#include "sim/host/snapshot/unix_sockets.h"

namespace gyre::snapshot {

using FileIndex = size_t;

struct SavedDescriptor {
  int number = 0;
  FileIndex file = 0;
  bool closes_on_exec = false;
  bool fills_epoll = false;             // its process adds the items of this epoll instance
  std::vector<std::string> locks = {};  // lines of fdinfo
};

struct PipeEnds {
  int read = -1;
  int write = -1;
};

class OpenFiles {
 public:
  OpenFiles(const NodeState& node, FileTree& tree) : node_(node), tree_(tree) {}

  std::vector<SavedDescriptor> AddDescriptors(const Process& process, Attempt& attempt);
  // `file` is gyre's own, and stays open until Seal.
  FileIndex AddHeld(int file, Attempt& attempt);
  // `link` is "cwd", "root" or "exe".
  FileIndex AddProcLink(pid_t pid, std::string_view link, Attempt& attempt);
  FileIndex AddMapped(const Mapping& mapping, int flags);
  size_t size() const { return files_.size(); }

  // Reads the state of all added files. REQUIRES: the tree is saved.
  void Save(Attempt& attempt);
  // Takes the state that cannot be read without changing it.
  void Seal();

  // Returns the files by index. `streams` has the node's new stdin, stdout and stderr, by their old inodes.
  std::vector<ScopedFd> Restore(const std::map<uint64_t, PipeEnds>& streams, Renumbering* numbers,
                                const Inside& inside) const;
  // `opened` is the result of Restore. Call this after the files of all nodes are complete.
  void RestoreWatches(const std::vector<ScopedFd>& opened, pid_t stub, Attempt& attempt) const;
  // The process of a pidfd does not exist yet when the files are opened. This replaces the placeholder at `number`.
  // Does nothing for another kind of file. REQUIRES: file descriptor 0 is free.
  void RestorePidfd(FileIndex index, size_t number, CallBatch* batch) const;
  // Adds the calls for the state that belongs to a process: locks, epoll items, O_ASYNC, and the credentials of
  // listeners.
  void RestoreOwnedState(const std::vector<SavedDescriptor>& descriptors, CallBatch* batch) const;

 private:
  enum class Kind : uint8_t {
    kNamed,
    kUnlinked,
    kPipe,
    kSocket,
    kEpoll,
    kEventfd,
    kSignalfd,
    kTimerfd,
    kPidfd,
    kInotify
  };
  struct File {
    std::string path;
    int flags = 0;
    Kind kind = Kind::kNamed;
    struct stat status = {};
    std::string info = {};  // its fdinfo; empty: the file is only mapped
    int descriptor = -1;    // gyre's, during the capture
    ScopedFd copy = {};     // owns `descriptor`, unless the file is a held one
    std::optional<EpollSet> epoll = {};
    std::optional<InotifyWatches> watches = {};
    bool has_epoll_owner = false;
    f_owner_ex signal_owner = {};  // for O_ASYNC, with the id that the node sees
    int signal = 0;
  };
  struct Pipe {
    int capacity = 0;
    std::string unread;
  };

  FileIndex Add(int descriptor, ScopedFd copy, Attempt& attempt);
  void SaveOpened(File& file, const Inside& inside);
  void SaveMapped(File& file, const Inside& inside);
  void SavePath(File& file, const Inside& inside);
  void SavePipe(const File& file, const Inside& inside);
  void RestorePipes(const std::map<uint64_t, PipeEnds>& streams, std::vector<ScopedFd>* opened,
                    const Inside& inside) const;
  static ScopedFd RestoreAnonymous(const File& file, Attempt& attempt);
  static void FinishFile(const File& file, int opened, Renumbering* numbers, Attempt& attempt);

  const NodeState& node_;
  FileTree& tree_;
  std::vector<File> files_;
  std::map<FileId, std::vector<FileIndex>> opened_by_id_;
  std::map<std::tuple<FileId, std::string, int>, FileIndex> mapped_;  // by id, path and flags
  std::map<uint64_t, Pipe> pipes_;                                    // by inode
  IpSockets ip_sockets_;
  UnixSockets unix_sockets_;
};

}  // namespace gyre::snapshot
