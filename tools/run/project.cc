#include "tools/run/project.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/console.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kSystem[] = {"/bin/", "/etc/", "/lib", "/opt/", "/proc/", "/sys/", "/usr/"};

std::string CurrentDirectory() {
  std::error_code ignored;
  return fs::current_path(ignored);
}

bool IsHome(const std::string& directory) {
  const char* const home = std::getenv("HOME");
  std::error_code ignored;
  return home != nullptr && fs::equivalent(home, directory, ignored);
}

}  // namespace

std::string CheckoutOf(const std::string& directory) {
  for (fs::path each = directory; each.has_relative_path(); each = each.parent_path()) {
    if (Exists(each / ".git")) return each;
  }
  return directory;
}

bool IsWithin(const std::string& path, const std::string& directory) {
  const bool is_private =
      std::count(directory.begin(), directory.end(), '/') > 1 ||
      (directory.size() > 1 && std::find(std::begin(kSystem), std::end(kSystem), directory + "/") == std::end(kSystem));
  return is_private && (path == directory || path.starts_with(directory + "/"));
}

bool IsInProject(const std::string& path) {
  const std::string current = CurrentDirectory();
  const std::string checkout = CheckoutOf(current);
  return IsWithin(path, IsHome(checkout) ? current : checkout);
}

bool IsSystem(const std::string& path) {
  const auto holds_it = [&](std::string_view place) { return path.starts_with(place); };
  return std::any_of(std::begin(kSystem), std::end(kSystem), holds_it) && !IsInProject(path);
}

std::set<std::string> TrackedFilesOf(const std::string& checkout) {
  std::set<std::string> paths;
  if (!Exists(checkout + "/.git") || IsHome(checkout)) return paths;
  const std::string command =
      Concat("git -C ", SingleQuoted(checkout), " ls-files -z --recurse-submodules 2>/dev/null");
  FILE* const pipe = popen(command.c_str(), "re");
  if (pipe == nullptr) return paths;
  std::string name;
  for (int c = 0; (c = std::getc(pipe)) != EOF;) {
    if (c != '\0') {
      name.push_back(static_cast<char>(c));
    } else {
      paths.insert(Concat(checkout, "/", std::exchange(name, "")));
    }
  }
  pclose(pipe);
  return paths;
}

}  // namespace gyre
