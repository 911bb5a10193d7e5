// The methods of ProcessNode that find its mounts, and copy files into and out of them (process_node.h).
#include <sys/stat.h>

#include <filesystem>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "sim/host/calls/write_guard.h"
#include "sim/host/files/cgroup_files.h"
#include "sim/host/files/given_files.h"
#include "sim/host/process_node.h"
#include "sim/host/tracee/copy_paths.h"
#include "sim/host/tracee/node_addresses.h"
#include "sim/host/tracee/processors.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

// Links, pipes and unreadable files are left out. With a `device`, so are the files of other devices.
void CopyRegularFiles(const fs::path& from, const fs::path& to, const NodeState& node, std::optional<uint64_t> device) {
  std::error_code error;
  for (fs::recursive_directory_iterator at(from, fs::directory_options::skip_permission_denied, error), end;
       !error && at != end; at.increment(error)) {
    struct stat status = {};
    if (lstat(at->path().c_str(), &status) != 0) continue;
    if (device.has_value() && !node.private_devices.contains(status.st_dev)) at.disable_recursion_pending();
    if (!S_ISREG(status.st_mode) || status.st_dev != device.value_or(status.st_dev)) continue;
    const fs::path copy = to / at->path().lexically_relative(from);
    std::error_code ignored;
    fs::create_directories(copy.parent_path(), ignored);
    fs::copy_file(at->path(), copy, fs::copy_options::overwrite_existing, ignored);
  }
}

std::string ViewOnVolume(const ScopedFd& volume) { return Concat("/proc/self/fd/", volume.get(), "/", kViewLayer); }

}  // namespace

const MountPlan& ProcessNode::Mounts() const {
  return PlanMounts(spec_.program, config_.allow_network, spec_.command, config_.relocation, spec_.project);
}

std::vector<std::string> ProcessNode::OwnPlaces() const {
  std::vector<std::string> own = {state_->directory, kProcessorDirectory, kInterfaceDirectory};
  if (spec_.container.has_value()) {
    own.insert(own.end(), {"/", "/dev", "/dev/shm", kCgroupDirectory});
    for (const Mount& mount : spec_.container->mounts) own.push_back(mount.target);
    return own;
  }
  own.emplace_back(kIndexCopies);
  for (const PrivateDirectory& directory : PrivateDirectories()) own.emplace_back(directory.path);
  for (const MountThrough& through : Mounts().through) {
    if (through.how != MountThrough::How::kCopyOnWrite) continue;
    own.push_back(through.path);
    // A recorded path may cover the real one.
    if (std::string shown = config_.relocation.ToShown(through.path); shown != through.path) own.push_back(shown);
  }
  return own;
}

void ProcessNode::FindProjectDevices() {
  NodeState& node = *state_;
  for (const MountThrough& through : Mounts().through) {
    const std::string shown = config_.relocation.ToShown(through.path);
    const uint64_t device = through.is_project ? DeviceAt(node, shown) : 0;
    if (!IsLayered(node, device)) continue;
    node.project_devices[device] = std::nullopt;
    node.owns_system_path = node.owns_system_path || IsInSystemDirectory(shown);
    if (through.layer == kViewLayer) node.view_device = device;
  }
  view_device_ = node.view_device;
}

std::string ProcessNode::ChangesOfView() const { return UpperOf(ViewOnVolume(volume_)); }

absl::StatusOr<RealPlace> ProcessNode::MakeRealPlace(Program program, Files files) {
  const absl::StatusOr<std::string> directory = directories_.For(index_, files);
  if (!directory.ok()) return directory.status();
  const Relocation& relocation = config_.relocation;
  state_->guard = std::make_shared<WriteGuard>(*directory, files, spec_, Mounts(), relocation);
  if (files == Files::kEmpty && !DirectoryToCopy(spec_).empty()) {
    absl::StatusOr<ProjectCopy> copy = ProjectCopy::Create(spec_, relocation, *directory);
    if (!copy.ok()) return copy.status();
    copy_ = *std::move(copy);
  }
  for (std::string& arg : program.args) arg = Relocated(arg, *directory);
  for (auto& [name, value] : program.env) value = Relocated(value, *directory);
  RealPlace place = {*directory, spec_.command.has_value() ? spec_.command->directory : *directory};
  if (copy_.has_value()) {
    place.working_directory = PlaceOfCopy(*directory) + StartDirectoryOf(spec_);
    // The original has its recorded path in a replay, but an argument may also have the real one.
    std::vector<MovedDirectory> moves = {{copy_->original(), copy_->path()}};
    moves.push_back({relocation.ToReal(copy_->original()), copy_->path()});
    program = Relocation{moves}.ToReal(std::move(program));
  }
  place.working_directory = relocation.ToReal(place.working_directory);
  place.program = relocation.ToReal(std::move(program));
  return place;
}

absl::Status ProcessNode::AddFirstFiles() {
  NodeState& node = *state_;
  const std::string root = Concat("/proc/", node.stub, "/root");
  if (spec_.first_files != nullptr) {
    const std::string view = copy_.has_value() ? copy_->path() : ViewOnVolume(volume_);
    return ExtractArchive(*spec_.first_files, root + node.directory, view);
  }
  if (copy_.has_value()) return CopyGivenFiles(node, PlaceOfCopy(node.directory) + StartDirectoryOf(spec_));
  if (spec_.command.has_value() && node.private_files) return CopyGivenFiles(node, root + spec_.command->directory);
  if (node.view_device != 0) return CopyGivenFiles(node, root + spec_.project.directory);
  LinkEntries(node, spec_.project.directory, root + node.directory);
  return CopyGivenFiles(node, root + node.directory);
}

// Copies what the node left in its private directories, which end with it.
void ProcessNode::KeepFiles() {
  const NodeState& node = *state_;
  if (node.stub == 0) return;
  const std::string root = Concat("/proc/", node.stub, "/root");
  if (spec_.last_files != nullptr) {
    *spec_.last_files = ArchiveOf(root + node.directory, ArchivePart::kHome);
    if (node.view_device != 0) *spec_.last_files += ArchiveOf(ChangesOfView(), ArchivePart::kView);
    if (copy_.has_value()) *spec_.last_files += copy_->Changes();
  }
  if (config_.keep_files.empty()) return;
  const std::string kept = Concat(config_.keep_files, "/", spec_.name);
  if (const std::string changes = copy_.has_value() && !spec_.command.has_value() ? copy_->Changes() : "";
      !changes.empty() && MakeDirectories(kept + "/project").ok()) {
    ExtractArchive(changes, "", kept + "/project").IgnoreError();
  }
  // Without mounts, other nodes write to /tmp too.
  if (node.directory != kNodeDirectory) return CopyRegularFiles(root + node.directory, kept + kNodeDirectory, node, {});
  std::vector<std::string> places;
  for (const PrivateDirectory& directory : PrivateDirectories()) places.emplace_back(directory.path);
  if (spec_.container.has_value()) places = DataOf(*spec_.container);
  for (const std::string& place : places) CopyRegularFiles(root + place, kept + place, node, node.volume_device);
  if (node.view_device != 0) CopyRegularFiles(ChangesOfView(), kept + "/project", node, {});
}

}  // namespace gyre
