#include "tools/run/project.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "absl/strings/ascii.h"
#include "absl/strings/strip.h"
#include "sim/base/file.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kSystem[] = {"/bin/", "/etc/", "/lib", "/opt/", "/proc/", "/sys/", "/usr/"};

std::string CurrentDirectory() {
  std::error_code ignored;
  return fs::current_path(ignored);
}

// The directory that all worktrees of the checkout's repository share; empty if it is not a checkout.
fs::path RepositoryOf(const std::string& checkout) {
  const auto line_of = [](const fs::path& file) {
    return std::string(absl::StripPrefix(absl::StripAsciiWhitespace(ReadFile(file).value_or("")), "gitdir: "));
  };
  fs::path git = fs::path(checkout) / ".git";
  if (!IsDirectory(git) && Exists(git)) git = fs::path(checkout) / line_of(git);
  std::error_code ignored;
  return fs::canonical(git / line_of(git / "commondir"), ignored);
}

}  // namespace

bool IsHome(const std::string& directory) {
  const char* const home = std::getenv("HOME");
  std::error_code ignored;
  return home != nullptr && fs::equivalent(home, directory, ignored);
}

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

bool IsOfPackage(const std::string& path, const std::string& project) {
  constexpr std::string_view kDirectories[] = {"/.cargo/registry/", "/.m2/repository/", "/dist-packages/",
                                               "/go/pkg/mod/",      "/node_modules/",   "/site-packages/"};
  const std::string inside = project + "/";
  const auto common = static_cast<size_t>(std::ranges::mismatch(path, inside).in1 - path.begin());
  const std::string rest = path.substr(common == 0 ? 0 : path.rfind('/', common - 1));
  const auto has = [&](std::string_view part) { return rest.find(part) != std::string::npos; };
  return std::ranges::any_of(kDirectories, has) || (has("/gems/") && (has("/ruby") || has("/lib/gems/")));
}

std::string CurrentWorktreeOf(const std::string& checkout) {
  const std::string current = CheckoutOf(CurrentDirectory());
  return !RepositoryOf(current).empty() && RepositoryOf(current) == RepositoryOf(checkout) ? current : checkout;
}

}  // namespace gyre
