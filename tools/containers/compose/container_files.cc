#include "tools/containers/compose/container_files.h"

#include <algorithm>
#include <filesystem>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"

namespace gyre::compose {
namespace {

constexpr int kMaxLinks = 40;  // as in Linux

// The part of `path` below `directory`: "" or "/x". Returns nullopt if `path` is outside `directory`.
std::optional<std::string_view> Below(std::string_view path, std::string_view directory) {
  if (directory == "/") return path == "/" ? "" : path;
  if (!path.starts_with(directory)) return std::nullopt;
  path.remove_prefix(directory.size());
  return path.empty() || path[0] == '/' ? std::optional(path) : std::nullopt;
}

void PushWords(std::string_view path, std::vector<std::string>* words) {
  const std::vector<std::string> split = absl::StrSplit(ToAbsl(path), '/', absl::SkipEmpty());
  words->insert(words->end(), split.rbegin(), split.rend());
}

}  // namespace

// Only the last component of `path` may be a symbolic link.
std::optional<std::string> ContainerFiles::PlaceOf(const std::string& path) const {
  const Mount* nearest = nullptr;
  for (const Mount& mount : mounts_) {
    if (Below(path, mount.target) && (nearest == nullptr || mount.target.size() >= nearest->target.size()))
      nearest = &mount;
  }
  // A volume starts with the image's files at its mount point.
  if (nearest == nullptr || nearest->kind == Mount::Kind::kVolume) return Concat(root_, path);
  const std::string_view rest = *Below(path, nearest->target);
  if (nearest->kind != Mount::Kind::kFiles) return std::nullopt;
  return Concat(nearest->source, rest);
}

std::optional<std::string> ContainerFiles::Find(std::string_view path) const {
  std::vector<std::string> words;  // the remaining components, in reverse order
  PushWords(path, &words);
  std::string here;
  for (int links = 0; !words.empty();) {
    const std::string word = std::move(words.back());
    words.pop_back();
    if (word == ".") continue;
    if (word == "..") {
      here.resize(here.empty() ? 0 : here.rfind('/'));
      continue;
    }
    const std::string next = Concat(here, "/", word);
    const std::optional<std::string> place = PlaceOf(next);
    std::error_code error;
    const std::filesystem::file_status status =
        place ? std::filesystem::symlink_status(*place, error) : std::filesystem::file_status();
    if (!std::filesystem::is_symlink(status)) {
      here = next;
      continue;
    }
    if (++links > kMaxLinks) return std::nullopt;
    const std::string target = std::filesystem::read_symlink(*place, error).string();
    if (target.starts_with('/')) here.clear();
    PushWords(target, &words);
  }
  std::optional<std::string> place = PlaceOf(here.empty() ? "/" : here);
  return place && Exists(*place) ? place : std::nullopt;
}

std::vector<std::string> ContainerFiles::List(std::string_view path) const {
  std::vector<std::string> names;
  if (const std::optional<std::string> place = Find(path); place && IsDirectory(*place)) {
    names = ListDirectory(*place).value_or(names);
  }
  for (const Mount& mount : mounts_) {
    const std::optional<std::string_view> rest = Below(mount.target, path);
    if (rest && !rest->empty()) names.emplace_back(rest->substr(1, rest->substr(1).find('/')));
  }
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

std::string ContainerFiles::Read(std::string_view path) const {
  const std::optional<std::string> place = Find(path);
  std::error_code error;
  if (!place || !std::filesystem::is_regular_file(*place, error)) return "";
  return ReadFile(*place).value_or("");
}

}  // namespace gyre::compose
