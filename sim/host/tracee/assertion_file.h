// AssertionFiles: the files to which the SDKs in programs write their assertions (sim/loop/assertions.h), read as they
// grow. One thread: the tracer.
//
// They are ordinary files of the node. Several programs of a node may write to one, also those that open it for one
// line at a time: all append, whatever they have asked for.
#pragma once

#include <sys/stat.h>

#include <string>
#include <vector>

#include "sim/host/tracee/remote.h"

namespace gyre {

struct Renumbering;

class AssertionFiles {
 public:
  // As the node sees them; empty: there is none. Of the directory each file counts whose name ends in .jsonl.
  void SetPlaces(std::string path, std::string directory);
  bool IsAt(const std::string& path) const;
  bool Is(const struct stat& status) const;
  // A program has opened one: `opened` is its descriptor in our hands. What was in it is read, and removed.
  void Open(const ScopedFd& opened);
  // Reads what has been written since.
  void Read();
  // Takes what was read. Ends with a line's end if it ends with an object.
  std::string TakeBytes();
  // As in Wait.
  void AddHeldFiles(std::vector<ScopedFd*>* held);
  void Rebind(const Renumbering& numbers);

 private:
  struct File {
    ScopedFd file;
    dev_t device = 0;
    ino_t inode = 0;
    off_t position = 0;
  };
  File* Find(const struct stat& status);
  void Read(File* file);

  std::string path_;
  std::string directory_;
  std::vector<File> files_;
  std::string bytes_;
};

}  // namespace gyre
