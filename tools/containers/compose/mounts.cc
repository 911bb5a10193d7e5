#include "tools/containers/compose/mounts.h"

#include <filesystem>
#include <map>
#include <optional>
#include <utility>

#include "absl/strings/str_replace.h"
#include "sim/base/file.h"
#include "sim/base/mounts.h"
#include "sim/base/project.h"
#include "tools/base/console.h"

namespace gyre::compose {
namespace {

// Handles a bind mount whose source does not exist. Docker creates the directory, but a run must not change this
// machine.
void ReplaceMissing(const ServiceVolume& volume, const std::string& directory, Mount* mount, Remarks* remarks) {
  const std::string shown = EscapeForTerminal(mount->source);
  if (std::filesystem::path(mount->source).extension().string().size() > 2) {  // a file, unless named like init.d
    remarks->Refuse(volume.place, Concat("cannot find ", shown, "; create it first."));
    return;
  }
  remarks->Note(volume.place, Concat("cannot find ", shown, "; an empty volume is mounted instead."));
  // Services that mount the same directory share the volume. No volume name in a compose file starts with "_".
  const std::string below = Concat(directory, "/");
  const std::string path = mount->source.substr(mount->source.starts_with(below) ? below.size() : 1);
  mount->source = Concat("_", absl::StrReplaceAll(path, {{"/", "_"}}));
  mount->kind = Mount::Kind::kVolume;
}

// Secrets and configs.
std::optional<Mount> FileMount(const ServiceFile& wanted, const ComposeFile& file, const Variables& variables,
                               Remarks* remarks) {
  const std::string_view kind = wanted.is_secret ? "secret" : "config";
  const auto& known = wanted.is_secret ? file.secrets : file.configs;
  const auto found = known.find(wanted.name);
  const std::string shown = EscapeForTerminal(wanted.name);
  if (found == known.end()) {
    remarks->Refuse(wanted.place,
                    Concat("there is no ", kind, " \"", shown, "\": define it under the top-level key ", kind, "s."));
    return std::nullopt;
  }
  const auto& [path, written, variable] = found->second;
  if (const std::optional<std::string> content = variable.empty() ? written : variables.Find(variable)) {
    return Mount{.kind = Mount::Kind::kText,
                 .target = wanted.target,
                 .content = *content,
                 .mode = wanted.mode,
                 .user = wanted.user,
                 .group = wanted.group};
  }
  if (!variable.empty()) {
    remarks->Refuse(wanted.place, Concat("the ", kind, " \"", shown, "\" needs the environment variable ",
                                         EscapeForTerminal(variable), ", which is not set."));
  } else if (path.empty()) {
    remarks->Refuse(wanted.place,
                    Concat("the ", kind, " \"", shown, "\" is not a file: save it to a file, and refer to ",
                           "it with file: ./", shown, "."));
  } else if (!Exists(path)) {
    remarks->Refuse(wanted.place, Concat("cannot find ", EscapeForTerminal(path), "; create it first."));
  } else {
    return Mount{.kind = Mount::Kind::kFiles, .source = path, .target = wanted.target, .read_only = true};
  }
  return std::nullopt;
}

std::optional<Mount> VolumeMount(const ServiceVolume& volume, const ComposeFile& file, Remarks* remarks) {
  Mount mount = volume.mount;
  if (volume.is_named) {
    const auto shared = file.volumes.find(mount.source);
    if (shared == file.volumes.end()) {
      const std::string shown = EscapeForTerminal(mount.source);
      remarks->Refuse(volume.place,
                      Concat("there is no volume \"", shown,
                             "\": define it under the top-level key volumes, or write ./", shown, " for a directory."));
      return std::nullopt;
    }
    mount = shared->second;
    mount.target = volume.mount.target;
    mount.read_only |= volume.mount.read_only;
    mount.subpath = volume.mount.subpath;
    if (mount.kind == Mount::Kind::kFiles) {
      mount.source = NormalPath(Concat(mount.source, "/", std::exchange(mount.subpath, "")));
    }
  }
  if (mount.kind == Mount::Kind::kFiles) {
    std::error_code error;
    const std::filesystem::path real = std::filesystem::canonical(mount.source, error);
    if (error) ReplaceMissing(volume, file.directory, &mount, remarks);
    if (!error) mount.source = real.string();
    if (!error && IsAtOrBelow(mount.source, file.directory) && HasMountBelow(mount.source)) {
      remarks->Note(volume.place, Concat(EscapeForTerminal(mount.source),
                                         " has a mount inside, which a container cannot see, and which prevents its "
                                         "start without root; mount the subdirectories instead."));
    }
  }
  return mount;
}

}  // namespace

std::vector<Mount> MountsOf(const Service& service, const ImageConfig& image, const ComposeFile& file,
                            const Variables& variables, Remarks* remarks) {
  std::map<std::string, Mount> mounts;  // by target; a later mount hides an earlier mount
  for (const std::string& target : image.volumes) {
    const std::string path = NormalPath(target);
    mounts[path] = {.kind = Mount::Kind::kVolume, .target = path};
  }
  for (const ServiceVolume& volume : service.volumes) {
    if (std::optional<Mount> mount = VolumeMount(volume, file, remarks))
      mounts[volume.mount.target] = *std::move(mount);
  }
  for (const ServiceFile& wanted : service.files) {
    std::optional<Mount> mount = FileMount(wanted, file, variables, remarks);
    if (mount.has_value()) mounts[wanted.target] = *std::move(mount);
  }
  std::vector<Mount> sorted;
  sorted.reserve(mounts.size());
  for (auto& [target, mount] : mounts) sorted.push_back(std::move(mount));
  return sorted;
}

}  // namespace gyre::compose
