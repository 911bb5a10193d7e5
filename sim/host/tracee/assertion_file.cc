#include "sim/host/tracee/assertion_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "sim/host/tracee/renumbering.h"

namespace gyre {

void AssertionFiles::SetPlaces(std::string path, std::string directory) {
  path_ = std::move(path);
  directory_ = std::move(directory);
}

bool AssertionFiles::IsAt(const std::string& path) const {
  if (!path_.empty() && path == path_) return true;
  return !directory_.empty() && absl::StartsWith(path, directory_ + "/") && absl::EndsWith(path, ".jsonl");
}

AssertionFiles::File* AssertionFiles::Find(const struct stat& status) {
  const auto found = std::find_if(files_.begin(), files_.end(), [&](const File& file) {
    return status.st_dev == file.device && status.st_ino == file.inode;
  });
  return found == files_.end() ? nullptr : &*found;
}

bool AssertionFiles::Is(const struct stat& status) const {
  return const_cast<AssertionFiles*>(this)->Find(status) != nullptr;
}

void AssertionFiles::Open(const ScopedFd& opened) {
  struct stat status;
  if (!opened.valid() || fstat(opened.get(), &status) != 0 || !S_ISREG(status.st_mode)) return;
  File* file = Find(status);
  if (file == nullptr) {
    // The program's descriptor may be for writing alone.
    ScopedFd ours(open(absl::StrCat("/proc/self/fd/", opened.get()).c_str(), O_RDWR | O_CLOEXEC));
    if (!ours.valid()) return;
    files_.push_back({std::move(ours), status.st_dev, status.st_ino});
    file = &files_.back();
  }
  Read(file);
  if (ftruncate(file->file.get(), 0) == 0) file->position = 0;
  const int flags = fcntl(opened.get(), F_GETFL);
  if (flags >= 0) fcntl(opened.get(), F_SETFL, flags | O_APPEND);
}

void AssertionFiles::Read() {
  for (File& file : files_) Read(&file);
}

void AssertionFiles::Read(File* file) {
  struct stat status;
  if (fstat(file->file.get(), &status) != 0) return;
  if (status.st_size < file->position) file->position = 0;  // it was made empty
  if (status.st_size == file->position) return;
  std::string more(static_cast<size_t>(status.st_size - file->position), '\0');
  const ssize_t got = pread(file->file.get(), more.data(), more.size(), file->position);
  if (got <= 0) return;
  file->position += got;
  bytes_.append(more, 0, static_cast<size_t>(got));
}

void AssertionFiles::AddHeldFiles(std::vector<ScopedFd*>* held) {
  for (File& file : files_) held->push_back(&file.file);
}

void AssertionFiles::Rebind(const Renumbering& numbers) {
  for (File& file : files_) std::tie(file.device, file.inode) = Renumbered(numbers.files, {file.device, file.inode});
}

std::string AssertionFiles::TakeBytes() {
  // The C library keeps the end of a line back that was written by itself.
  if (!bytes_.empty() && bytes_.back() == '}') bytes_ += '\n';
  return std::exchange(bytes_, "");
}

}  // namespace gyre
