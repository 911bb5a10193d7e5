#include "sim/base/project.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "absl/strings/ascii.h"
#include "absl/strings/strip.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kSystemDirectories[] = {"/bin", "/boot", "/etc",  "/lib", "/lib32", "/lib64",
                                                   "/opt", "/proc", "/sbin", "/sys", "/usr"};
// People also clone repositories there.
constexpr std::string_view kSourceDirectories[] = {"/opt", "/usr/local/src", "/usr/src"};
constexpr std::string_view kSharedDirectories[] = {"/",          "/dev",     "/dev/shm", "/home",      "/run",
                                                   "/tmp",       "/usr/bin", "/usr/lib", "/usr/local", "/var",
                                                   "/var/cache", "/var/lib", "/var/log", "/var/spool", "/var/tmp"};

// Both lists have sequences of full path components. A "*" at the end matches an optional version suffix.
constexpr std::string_view kPackageDirectories[] = {".cargo/registry", ".m2/repository", "dist-packages",
                                                    "go/pkg/mod",      "node_modules",   "site-packages"};
constexpr std::string_view kOtherDependencies[] = {".cargo", ".rustup", "bin/pytest*", "include/c++", "lib/gcc",
                                                   "lib/python3*", "pkg/mod", "pkg/tool", "rust/deps", "src/rustc*",
                                                   "sysdeps", "usr/bin", "usr/include", "usr/lib", "usr/lib64",
                                                   "usr/libexec", "usr/sbin", "usr/share", "vendor",
                                                   // The runtimes of the sanitizers.
                                                   "compiler-rt/lib", "libsanitizer"};
// Rust's standard library is built in /rustc/HASH, and Debian's in /build/rustc-ID/rustc-VERSION.
constexpr std::string_view kDependencyPrefixes[] = {
    "/bin/", "/build/reproducible-path/rustc-", "/build/rustc-", "/lib/", "/rustc/", "node:"};

bool HasComponents(std::string_view path, std::string_view pattern) {
  const bool takes_version = pattern.ends_with('*');
  if (takes_version) pattern.remove_suffix(1);
  for (size_t at = path.find(pattern); at != std::string_view::npos; at = path.find(pattern, at + 1)) {
    const std::string_view rest = path.substr(at + pattern.size());
    const bool has_version =
        takes_version && rest.size() > 1 && (rest[0] == '.' || rest[0] == '-') && rest[1] >= '0' && rest[1] <= '9';
    if (at > 0 && path[at - 1] == '/' && (rest.empty() || rest[0] == '/' || has_version)) return true;
  }
  return false;
}

// Empty if there is none. A repository of dotfiles in the home directory is not a project.
std::string CheckoutAround(fs::path path) {
  for (; CanBeProject(path.native()); path = path.parent_path()) {
    if (Exists(path / ".git")) return IsHome(path) ? "" : path;
  }
  return "";
}

// The directory that all worktrees of the checkout's repository share; empty if it is not a checkout.
std::string RepositoryOf(const std::string& checkout) {
  const auto line_of = [](const fs::path& file) {
    return std::string(absl::StripPrefix(absl::StripAsciiWhitespace(ReadFile(file).value_or("")), "gitdir: "));
  };
  fs::path git = fs::path(checkout) / ".git";
  if (!IsDirectory(git) && Exists(git)) git = fs::path(checkout) / line_of(git);
  return RealPathOf(git / line_of(git / "commondir"));
}

}  // namespace

bool IsAtOrBelow(std::string_view path, std::string_view directory) {
  return path.starts_with(directory) && (path.size() == directory.size() || path[directory.size()] == '/');
}

std::string RealPathOf(const std::string& path) {
  std::error_code ignored;
  return fs::canonical(path, ignored);
}

bool IsHome(const std::string& directory) {
  const char* const home = std::getenv("HOME");
  std::error_code ignored;
  return home != nullptr && fs::equivalent(home, directory, ignored);
}

bool CanBeProject(std::string_view directory) {
  return directory.starts_with('/') && std::ranges::count(kSharedDirectories, directory) == 0 &&
         std::ranges::count(kSystemDirectories, directory) == 0;
}

bool IsInSystemDirectory(std::string_view path) {
  return std::ranges::any_of(kSystemDirectories, [&](std::string_view each) { return IsAtOrBelow(path, each); });
}

std::string PackageDirectoryOf(std::string_view path) {
  for (const std::string_view parent : kPackageDirectories) {
    const size_t at = path.rfind(Concat("/", parent, "/"));
    if (at != std::string_view::npos) return std::string(path.substr(0, path.find('/', at + parent.size() + 2)));
  }
  return "";
}

Project Project::Around(const std::string& directory) {
  const std::string real = RealPathOf(directory);
  const Project checkout(CheckoutAround(real));
  // Someone who works in vendor/raft tests that library.
  return checkout.root_.empty() || checkout.IsDependency(real) ? Project(real) : checkout;
}

bool Project::Contains(std::string_view path) const {
  return !root_.empty() && IsAtOrBelow(path, root_) && (CanBeProject(root_) || !IsInSystemDirectory(root_));
}

bool Project::IsSystem(const std::string& path) const {
  if (!IsInSystemDirectory(path) || Contains(path)) return false;
  const auto has_it = [&](std::string_view directory) { return IsAtOrBelow(path, directory); };
  return std::ranges::none_of(kSourceDirectories, has_it) || CheckoutAround(path).empty();
}

bool Project::IsDependency(std::string_view path) const {
  if (Contains(path)) {
    path.remove_prefix(root_.size());
  } else if (std::ranges::any_of(kDependencyPrefixes, [&](std::string_view each) { return path.starts_with(each); }) ||
             (!path.starts_with('/') && path.contains("@v"))) {
    return true;  // with -trimpath, Go names a dependency "example.com/kv@v1.2.0/kv.go"
  }
  const auto has = [&](std::string_view pattern) { return HasComponents(path, pattern); };
  return std::ranges::any_of(kPackageDirectories, has) || std::ranges::any_of(kOtherDependencies, has);
}

// The directories above the project do not count.
bool Project::IsPackage(std::string_view path) const {
  const std::string inside = root_ + "/";
  const auto common = static_cast<size_t>(std::ranges::mismatch(path, inside).in1 - path.begin());
  path.remove_prefix(common == 0 ? 0 : path.rfind('/', common - 1));
  const auto has = [&](std::string_view part) { return path.contains(part); };
  return !PackageDirectoryOf(path).empty() || (has("/gems/") && (has("/ruby") || has("/lib/gems/")));
}

bool Project::IsInstalledModule(std::string_view path) const {
  return path.ends_with(".py") && (IsPackage(path) || HasComponents(path, "lib/python3*"));
}

std::string Project::WithRealPaths(std::string text) const {
  constexpr std::string_view kEnds = "/:=,; \t\n'\"";
  constexpr size_t kMaxPathBytes = 1024;
  for (size_t start = text.find('/'); start != std::string::npos; start = text.find('/', start + 1)) {
    if (start > 0 && kEnds.find(text[start - 1], 1) == std::string_view::npos) continue;
    for (size_t end = start; end < std::min(text.size(), start + kMaxPathBytes);) {
      end = std::min(text.find_first_of(kEnds, end + 1), text.size());
      const std::string real = RealPathOf(text.substr(start, end - start));
      // /proc/self/cwd has another meaning for a node.
      if ((real.empty() && text[end] == '/') || real == "/proc") break;
      if (!Contains(real) || !IsDirectory(real) || text.compare(end, 3, "/..") == 0) continue;
      // In a longer text, a new space could split a word.
      const bool is_quoted =
          start == 0 || text[start - 1] == '\'' || text[start - 1] == '"' || text.find(' ', start) < end;
      if (is_quoted || real.find(' ') == std::string::npos) text.replace(start, end - start, real);
      break;
    }
  }
  return text;
}

bool Project::SharesRepositoryWith(const Project& other) const {
  return !RepositoryOf(root_).empty() && RepositoryOf(root_) == RepositoryOf(other.root_);
}

}  // namespace gyre
