#include "tools/run/project.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "absl/strings/str_split.h"
#include "sim/base/child_process.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"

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
  const ChildResult git = RunChild({"git", "-C", checkout, "ls-files", "-z", "--recurse-submodules"}, kNullFd);
  for (const absl::string_view name : absl::StrSplit(git.out, '\0', absl::SkipEmpty())) {
    paths.insert(Concat(checkout, "/", ToStd(name)));
  }
  return paths;
}

}  // namespace gyre
