#include "sim/host/manifest.h"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <system_error>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/base/file.h"
#include "sim/base/input_watch.h"
#include "sim/base/project.h"
#include "sim/host/files/mount_plan.h"
#include "sim/host/files/project_scan.h"

namespace gyre {
namespace {

constexpr std::string_view kPythonCache = "/__pycache__/";

// Python reads a cached module instead of its source, and a fresh checkout has only the source.
std::string SourceOf(const std::string& path) {
  const size_t cache = path.rfind(kPythonCache);
  if (cache == std::string::npos) return path;
  const std::string name = path.substr(cache + kPythonCache.size());
  return Concat(path.substr(0, cache), "/", name.substr(0, name.find('.')), ".py");
}

std::set<std::string> PathsOfManifest(const std::set<std::string>& opened, const std::set<std::string>& projects) {
  std::set<std::string> paths = projects;
  for (const std::string& path : opened) {
    const auto holds_it = [&](const std::string& project) { return path.starts_with(project + "/"); };
    if (path.ends_with('/')) continue;
    if (std::none_of(projects.begin(), projects.end(), holds_it)) {
      paths.insert(path);
    } else {
      const std::string source = SourceOf(path);
      paths.insert({source, source.substr(0, source.rfind('/'))});
    }
  }
  // The names in the current directory change with each store, report and log that gyre writes.
  std::error_code ignored;
  const std::string here = std::filesystem::current_path(ignored);
  std::erase_if(paths, [&](const std::string& path) {
    return IsAtOrBelow(here, path) || IsIndex(path) || path.starts_with("/proc/") || path.starts_with("/sys/") ||
           path.starts_with("/dev/");
  });
  return paths;
}

}  // namespace

std::string HashOfInput(const std::string& path) {
  struct stat status = {};
  if (stat(path.c_str(), &status) != 0) return "";
  if (S_ISREG(status.st_mode)) {
    const absl::StatusOr<Digest> digest = DigestOfFile(path);
    return digest.ok() ? digest->Hex() : "";
  }
  absl::StatusOr<std::vector<std::string>> names = ListDirectory(path);
  if (!names.ok()) return "";
  // Caches, and the files of editors and of git, differ between two checkouts.
  std::erase_if(*names, [](const std::string& name) { return name.starts_with('.') || name == kPythonCacheName; });
  return DigestOf(absl::StrJoin(*names, "/")).Hex();
}

std::vector<std::pair<std::string, std::string>> MakeManifest(const std::set<std::string>& opened,
                                                              const std::set<std::string>& projects) {
  std::vector<std::pair<std::string, std::string>> manifest;
  std::map<std::pair<dev_t, ino_t>, std::string> hashes;  // most files are opened by two names
  for (const std::string& path : PathsOfManifest(opened, projects)) {
    struct stat status = {};
    if (stat(path.c_str(), &status) != 0) continue;
    const auto [hash, is_new] = hashes.try_emplace({status.st_dev, status.st_ino});
    if (is_new) hash->second = HashOfInput(path);
    if (!hash->second.empty()) manifest.emplace_back(path, hash->second);
  }
  return manifest;
}

std::map<std::string, std::string> ListingsOf(const std::set<std::string>& opened, const std::string& project) {
  constexpr size_t kMaxListings = 32;
  std::vector<std::string> paths;
  std::ranges::copy_if(opened, std::back_inserter(paths), [&](const std::string& path) {
    return path.ends_with('/') && Project(project).Contains(path) && !Project(project).IsPackage(path);
  });
  std::ranges::stable_sort(paths, {}, [](const std::string& path) { return std::ranges::count(path, '/'); });
  paths.resize(std::min(paths.size(), kMaxListings));
  std::map<std::string, std::string> listings;
  for (std::string& path : paths) {
    path.pop_back();
    std::vector<std::string> names;
    if (const auto first = FirstListingOf(path)) {
      for (const auto& [name, type] : *first) names.push_back(name);
    } else {
      names = ListDirectory(path).value_or(names);
    }
    std::erase_if(names,
                  [](const std::string& name) { return name == "." || name == ".." || name == kPythonCacheName; });
    listings["." + path.substr(project.size())] = DigestOf(absl::StrJoin(names, "/")).Hex().substr(0, 8);
  }
  return listings;
}

}  // namespace gyre
