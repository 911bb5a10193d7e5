#include "sim/init/file_copy.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "sim/init/children.h"
#include "sim/init/runtime.h"
#include "sim/init/runtime_line.h"

namespace gyre {
namespace {

bool WriteNewFile(const std::string& path, const std::string& content) {
  // A file that is a mount point cannot be removed, and is overwritten instead.
  const int flags = unlink(path.c_str()) != 0 && errno == EBUSY ? O_TRUNC : O_CREAT | O_EXCL;
  const int file = open(path.c_str(), flags | O_WRONLY | O_NOFOLLOW | O_CLOEXEC, 0600);
  bool is_written = file >= 0;
  for (size_t done = 0; is_written && done < content.size();) {
    const ssize_t written = write(file, content.data() + done, content.size() - done);
    is_written = written > 0;
    done += static_cast<size_t>(written);
  }
  if (file >= 0) close(file);
  return is_written;
}

// Returns 0 or an errno.
int WriteEntry(const std::string& directory, const Strings& words) {
  const auto number = [&](size_t i) { return std::strtoll(words[i].c_str(), nullptr, 10); };
  const char type = words[2][0];
  const std::string path = directory + "/" + words[7];
  const std::string& data = words[8];
  MakeDirectories(path.substr(0, path.rfind('/')));
  struct stat status{};
  const bool is_directory = stat(path.c_str(), &status) == 0 && S_ISDIR(status.st_mode);
  if (type == 'd' ? !is_directory : type != 'f' || is_directory) remove(path.c_str());
  const bool is_made = type == 'd'   ? is_directory || mkdir(path.c_str(), 0700) == 0
                       : type == 'l' ? symlink(data.c_str(), path.c_str()) == 0
                       : type == 'h' ? link((directory + "/" + data).c_str(), path.c_str()) == 0
                                     : WriteNewFile(path, data);
  if (!is_made) return errno;
  if (lchown(path.c_str(), static_cast<uid_t>(number(4)), static_cast<gid_t>(number(5))) != 0) {
    // The user namespace lacks the id, so the file belongs to root.
  }
  if (type != 'l') chmod(path.c_str(), static_cast<mode_t>(number(3)));
  const timespec times[2] = {{number(6), 0}, {number(6), 0}};
  utimensat(AT_FDCWD, path.c_str(), times, AT_SYMLINK_NOFOLLOW);
  return 0;
}

struct FileSender {
  // These return 0 or an errno.
  int Send(const std::string& path, const std::string& name);
  int ReadContent(const std::string& path, std::string* content);

  std::string id;
  bool is_stat = false;
  size_t bytes = 0;
  size_t entries = 0;
};

int FileSender::ReadContent(const std::string& path, std::string* content) {
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (file < 0) return errno;
  char part[65536];
  for (ssize_t got = 0; bytes <= kMaxArchiveBytes && (got = read(file, part, sizeof part)) > 0;) {
    content->append(part, static_cast<size_t>(got));
    bytes += static_cast<size_t>(got);
  }
  close(file);
  return bytes > kMaxArchiveBytes ? EFBIG : 0;
}

int FileSender::Send(const std::string& path, const std::string& name) {
  struct stat status{};
  if (lstat(path.c_str(), &status) != 0) return errno;
  if (++entries > kMaxArchiveEntries) return EFBIG;
  const char* const type = S_ISDIR(status.st_mode) ? "d" : S_ISLNK(status.st_mode) ? "l" : "f";
  std::string data;
  if (S_ISLNK(status.st_mode)) {
    char target[PATH_MAX];
    const ssize_t size = readlink(path.c_str(), target, sizeof target);
    if (size > 0) data.assign(target, static_cast<size_t>(size));
  } else if (is_stat) {
    data = std::to_string(status.st_size);
  } else if (S_ISREG(status.st_mode)) {
    if (const int error = ReadContent(path, &data)) return error;
  } else if (!S_ISDIR(status.st_mode)) {
    return 0;  // a socket, a pipe or a device has no content to copy
  }
  SendToEngine({"entry", id, type, std::to_string(status.st_mode & 07777), std::to_string(status.st_uid),
                std::to_string(status.st_gid), std::to_string(status.st_mtime), name, data});
  if (is_stat || !S_ISDIR(status.st_mode)) return 0;
  dirent** children = nullptr;
  const int count = scandir(path.c_str(), &children, nullptr, alphasort);
  int error = count < 0 ? errno : 0;
  for (int i = 0; i < count; ++i) {
    const std::string child = std::string("/") + children[i]->d_name;
    if (error == 0 && child != "/." && child != "/..") error = Send(path + child, name + child);
    std::free(children[i]);
  }
  std::free(children);
  return error;
}

}  // namespace

void FileReceiver::Handle(const Strings& words) {
  if (words[0] == "end") return SendToEngine({"done", words[1], std::to_string(error_), failed_path_});
  if (words[0] == "put") {
    failed_path_ = directory_ = words[2];
    struct stat status{};
    error_ = stat(directory_.c_str(), &status) != 0 ? errno : S_ISDIR(status.st_mode) ? 0 : ENOTDIR;
  } else if (error_ == 0) {
    error_ = WriteEntry(directory_, words);
    failed_path_ = directory_ + "/" + words[7];
  }
}

void SendFiles(const Strings& words) {
  const std::string& path = words[2];
  std::string name = path.substr(0, path.find_last_not_of('/') + 1);
  name.erase(0, name.rfind('/') + 1);
  FileSender sender = {.id = words[1], .is_stat = words[3] == "stat"};
  SendToEngine({"done", words[1], std::to_string(sender.Send(path, name.empty() || name == ".." ? "." : name)), path});
}

}  // namespace gyre
