#include "sim/host/start/image_plan.h"

#include <algorithm>
#include <cstdint>
#include <fstream>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/base/check.h"
#include "sim/base/file.h"
#include "sim/host/files/cgroup_files.h"
#include "sim/host/files/project_scan.h"
#include "sim/host/start/container_init.h"

namespace gyre {
namespace {

using Form = ImagePlan::Content::Form;

// Escapes a path for an overlay mount option, where commas and colons are separators.
std::string Escaped(const std::string& path) {
  std::string escaped;
  for (const char c : path) {
    if (c == ',' || c == ':' || c == '\\') escaped += '\\';
    escaped += c;
  }
  return escaped;
}

std::string OverlayOptions(const std::string& lower, const std::string& upper, const std::string& work) {
  // One device number for all of its files.
  return absl::StrCat("xino=on,lowerdir=", Escaped(lower), ",upperdir=", upper, ",workdir=", work);
}

// Whether gyre itself runs in a user namespace, where not all ids are mapped.
bool IsInUserNamespace() {
  std::ifstream map("/proc/self/uid_map");
  uint64_t inside = 0, outside = 0, count = 0;
  map >> inside >> outside >> count;
  return count != UINT32_MAX;
}

std::string MemoryOptions(const Mount& mount, uint64_t usual_bytes) {
  return absl::StrFormat("mode=%o,uid=%u,gid=%u,nr_inodes=%u,size=%u", mount.mode.value_or(01777), mount.user,
                         mount.group, kVolumeInodes, mount.size_bytes == 0 ? usual_bytes : mount.size_bytes);
}

class Planner {
 public:
  // In a user namespace, overlayfs must keep its metadata in user.* extended attributes.
  Planner(const SandboxConfig& config, bool user_namespace)
      : config_(config), suffix_(user_namespace || IsInUserNamespace() ? ",userxattr" : "") {}

  const char* suffix() const { return suffix_; }

  ImagePlan::Content OwnContent(const Mount& mount, std::optional<FileOwner> owner) {
    switch (mount.kind) {
      case Mount::Kind::kFiles:
        return HostFiles(mount.source, owner, !mount.read_only);
      case Mount::Kind::kVolume:
        return {};
      case Mount::Kind::kMemory:
        return {.form = Form::kMemory,
                .options = MemoryOptions(mount, config_.limits.file_bytes),
                .no_exec = mount.no_exec};
      case Mount::Kind::kText:
        return {.form = Form::kText,
                .text = mount.content,
                .mode = mount.mode.value_or(0444),
                .owner = FileOwner{mount.user, mount.group}};
    }
    CHECK(false);
  }

  ImagePlan::Content SharedContent(const SharedVolume& volume) {
    if (volume.first.kind == Mount::Kind::kFiles) return HostFiles(volume.lower, volume.owner, true);
    if (volume.first.kind == Mount::Kind::kVolume) return Overlay(volume.lower.empty() ? kImageEmpty : volume.lower);
    return OwnContent(volume.first, {});
  }

 private:
  ImagePlan::Content Overlay(const std::string& lower) {
    ImagePlan::Content content = {.form = Form::kOverlay, .lower = lower};
    content.upper = absl::StrCat(kImageUpper, overlays_);
    content.work = absl::StrCat(kImageWork, overlays_++);
    content.options = OverlayOptions(lower, content.upper, content.work) + suffix_;
    return content;
  }

  ImagePlan::Content HostFiles(const std::string& path, std::optional<FileOwner> owner, bool is_writable) {
    ImagePlan::Content content =
        IsDirectory(path) ? Overlay(path) : ImagePlan::Content{.form = Form::kCopy, .lower = path};
    if (content.form == Form::kOverlay) content.python_directories = ScanProject(path).python_directories;
    content.owner = owner;
    content.is_writable = is_writable;
    return content;
  }

  const SandboxConfig& config_;
  const char* const suffix_;
  int overlays_ = 0;
};

// Decides when and how the part is mounted, based on the parts that contain it.
void Place(const ImagePlan& image, const Mount& mount, ImagePlan::Part* part) {
  bool is_nested = mount.target.starts_with("/dev/");
  part->is_fresh = is_nested || mount.kind == Mount::Kind::kMemory;
  for (const ImagePlan::Part& above : image.parts) {
    if (!mount.target.starts_with(above.target + "/")) continue;
    is_nested = true;
    part->is_fresh |= above.is_fresh;
  }
  const Form form = part->content.form;
  const bool is_in_root = part->volume < 0 && form != Form::kOverlay && form != Form::kMemory;
  part->is_bound = is_in_root && (is_nested || mount.read_only || image.read_only);
}

}  // namespace

ImagePlan PlanImage(const SandboxConfig& config, bool user_namespace) {
  CHECK(config.container.has_value());
  const Container& container = *config.container;
  const ContainerLimits& limits = container.limits;
  Planner planner(config, user_namespace);
  ImagePlan image;
  image.root = container.root;
  image.init = ContainerInitFile();
  image.options = OverlayOptions(container.root, kImageUpper, kImageWork) + planner.suffix();
  image.directory = container.directory;
  image.read_only = limits.read_only;
  image.shm_options = MemoryOptions({.size_bytes = limits.shm_bytes}, config.limits.file_bytes);
  image.file_time = ToTimespec(config.project_time);
  if (HasCgroup(config.container)) image.cgroup_files = CgroupFiles(limits, config.limits.cpus);
  image.cgroup_options = absl::StrCat("mode=555,size=1m,nr_inodes=", kCgroupInodes);
  for (const auto& [name, value] : limits.sysctls) {
    if (IsKernelSysctl(name)) image.sysctls.emplace_back(PathOfSysctl(name), value);
  }
  const std::vector<SharedVolume*> volumes = VolumesOf(config.mount_sources);
  for (const SharedVolume* volume : volumes) {
    const std::string place = absl::StrCat(kHiddenDirectory, "/shared", image.volumes.size());
    image.volumes.push_back({planner.SharedContent(*volume), place, volume->mount.valid()});
  }
  for (size_t i = 0; i < container.mounts.size(); ++i) {
    const Mount& mount = container.mounts[i];
    const MountSource& source = config.mount_sources[i];
    ImagePlan::Part part = {.target = mount.target, .read_only = mount.read_only};
    part.is_directory = mount.kind != Mount::Kind::kText;
    if (mount.kind == Mount::Kind::kFiles) part.is_directory = IsDirectory(mount.source);
    if (source.volume == nullptr) {
      part.content = planner.OwnContent(mount, source.owner);
    } else {
      part.volume = static_cast<int>(std::ranges::find(volumes, source.volume) - volumes.begin());
      part.path = "/" + source.path;
    }
    Place(image, mount, &part);
    image.parts.push_back(std::move(part));
  }
  return image;
}

}  // namespace gyre
