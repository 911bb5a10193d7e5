#include "sim/host/files/runtime_directories.h"

#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string_view>
#include <system_error>

namespace gyre {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kRun = "/run/";
constexpr mode_t kShared = 01777;

class DeclarationReader {
 public:
  // Everybody keeps locks there.
  DeclarationReader() { directories_["/run/lock"] = {"/run/lock", kShared}; }

  // Lines such as "d /run/postgresql 2775 postgres postgres - -".
  void ReadTmpfiles(std::istream& file) {
    for (std::string line; std::getline(file, line);) {
      std::istringstream words(line);
      std::string type, path, mode, user, group;
      words >> type >> path >> mode >> user >> group;
      if (path.starts_with("/var/run/")) path.erase(0, 4);
      if ((type.starts_with('d') || type.starts_with('D')) && path.starts_with(kRun)) Add(path, mode, user, group);
    }
  }

  // Settings such as "RuntimeDirectory=redis" and "User=redis".
  void ReadService(std::istream& file) {
    std::map<std::string, std::string> settings;
    for (std::string line; std::getline(file, line);) {
      const size_t equals = line.find('=');
      if (equals != std::string::npos) settings[line.substr(0, equals)] = line.substr(equals + 1);
    }
    std::istringstream names(settings["RuntimeDirectory"]);
    for (std::string name; names >> name;) {
      Add(std::string(kRun) + name, settings["RuntimeDirectoryMode"], settings["User"], settings["Group"]);
    }
  }

  std::vector<DaemonDirectory> Finish() {
    std::vector<DaemonDirectory> sorted;
    for (auto& [path, directory] : directories_) sorted.push_back(std::move(directory));
    return sorted;
  }

 private:
  // A name with a specifier (%) is that of an instance.
  void Add(const std::string& path, const std::string& mode, const std::string& user, const std::string& group) {
    if (path.find('%') != std::string::npos || path.find("..") != std::string::npos) return;
    DaemonDirectory directory{path};
    const size_t digits = mode.find_first_of("01234567");
    if (digits != std::string::npos) {
      directory.mode = static_cast<mode_t>(std::strtoul(mode.c_str() + digits, nullptr, 8)) & 07777;
    }
    if (const passwd* entry = getpwnam(user.c_str()); entry != nullptr) {
      directory.user = entry->pw_uid;
      directory.group = entry->pw_gid;
    }
    if (const struct group* entry = getgrnam(group.c_str()); entry != nullptr) directory.group = entry->gr_gid;
    for (size_t end = path.find('/', kRun.size()); end != std::string::npos; end = path.find('/', end + 1)) {
      directories_.try_emplace(path.substr(0, end), DaemonDirectory{path.substr(0, end)});
    }
    directories_[path] = std::move(directory);
  }

  std::map<std::string, DaemonDirectory> directories_;  // by path
};

// Calls `read` with each file of that kind, in the order of their names.
template <typename Read>
void ForEachFile(const std::string& directory, std::string_view extension, const Read& read) {
  std::map<std::string, fs::path> paths;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(directory, error)) {
    if (entry.path().extension() == extension) paths[entry.path().filename()] = entry.path();
  }
  for (const auto& [name, path] : paths) {
    std::ifstream file(path);
    read(file);
  }
}

}  // namespace

std::vector<DaemonDirectory> ReadRuntimeDirectories(const std::string& tmpfiles, const std::string& services) {
  DeclarationReader reader;
  ForEachFile(services, ".service", [&](std::istream& file) { reader.ReadService(file); });
  ForEachFile(tmpfiles, ".conf", [&](std::istream& file) { reader.ReadTmpfiles(file); });
  return reader.Finish();
}

const std::vector<DaemonDirectory>& RuntimeDirectories() {
  static std::map<uint64_t, std::vector<DaemonDirectory>> by_root;
  const auto [known, is_new] = by_root.try_emplace(RootInode());
  if (is_new) known->second = ReadRuntimeDirectories("/usr/lib/tmpfiles.d", "/lib/systemd/system");
  return known->second;
}

uint64_t RootInode() {
  struct stat root = {};
  stat("/", &root);
  return root.st_ino;
}

}  // namespace gyre
