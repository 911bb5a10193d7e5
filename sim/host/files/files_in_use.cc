#include "sim/host/files/files_in_use.h"

#include <fts.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/host/files/mount_plan.h"
#include "sim/host/tracee/descriptors.h"

namespace gyre {
namespace {

void Add(const struct stat& status, FileNumbers* files) {
  const bool stream = (S_ISFIFO(status.st_mode) || S_ISSOCK(status.st_mode)) && major(status.st_dev) == 0;
  if (stream) files->insert({0, status.st_ino});
  files->insert({status.st_dev, status.st_ino});
}

void AddFileAt(const std::string& path, FileNumbers* files) {
  struct stat status;
  if (stat(path.c_str(), &status) == 0) Add(status, files);
}

void AddFilesBelow(std::string directory, FileNumbers* files) {
  char* const roots[] = {directory.data(), nullptr};
  const std::unique_ptr<FTS, int (*)(FTS*)> walk(fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR | FTS_XDEV, nullptr),
                                                 fts_close);
  while (const FTSENT* entry = walk == nullptr ? nullptr : fts_read(walk.get())) {
    if (entry->fts_info != FTS_NS && entry->fts_info != FTS_DP) Add(*entry->fts_statp, files);
  }
}

void AddFilesOf(const Process& process, FileNumbers* files) {
  const std::string own = absl::StrCat("/proc/", process.pid);
  for (const char* link : {"/cwd", "/exe", "/root"}) AddFileAt(own + link, files);
  for (const int descriptor : OpenDescriptors(process.pid)) AddFileAt(absl::StrCat(own, "/fd/", descriptor), files);
  for (const Mapping& mapping : ReadMappings(process.pid)) {
    if (mapping.inode != 0) files->insert({mapping.device, mapping.inode});
  }
}

}  // namespace

FileNumbers FilesOfProcesses(const NodeState& node) {
  FileNumbers files;
  for (const auto& process : node.processes) {
    if (process->alive) AddFilesOf(*process, &files);
  }
  return files;
}

FileNumbers FilesInUse(const NodeState& node) {
  FileNumbers files = FilesOfProcesses(node);
  const std::string root = absl::StrCat("/proc/self/fd/", node.root.get());
  std::vector<std::string> directories = {node.directory};
  for (const PrivateDirectory& directory : PrivateDirectories()) directories.emplace_back(directory.path);
  for (const std::string& directory : directories) {
    struct stat status;
    const std::string inside = root + directory;
    if (stat(inside.c_str(), &status) == 0 && status.st_dev == node.volume_device) AddFilesBelow(inside, &files);
  }
  return files;
}

}  // namespace gyre
