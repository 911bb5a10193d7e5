#include "tools/containers/compose/compose.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_join.h"
#include "sim/base/check.h"
#include "sim/history/message.h"
#include "tools/base/console.h"
#include "tools/containers/compose/build_context.h"
#include "tools/containers/compose/compose_file.h"
#include "tools/containers/compose/node.h"
#include "tools/containers/compose/project_files.h"
#include "tools/containers/compose/project_limits.h"
#include "tools/containers/compose/relations.h"

namespace gyre::compose {
namespace {

void CheckCount(const ComposeFile& file, Remarks* remarks) {
  size_t containers = 0;
  for (const Service& service : file.services) {
    containers += std::max(service.replicas, 1u);
    if (containers > kMaxContainers) remarks->Refuse(service.place, "the project has more than 1,000 containers.");
  }
}

void CheckNames(const ComposeFile& file, Remarks* remarks) {
  std::set<std::string> names;
  for (const Service& service : file.services) {
    Texts all = {service.name, service.host_name};
    all.insert(all.end(), service.names.begin(), service.names.end());
    for (const ServiceNetwork& network : service.networks) {
      all.insert(all.end(), network.aliases.begin(), network.aliases.end());
    }
    for (const std::string& name : all) {
      if (IsHostName(name)) continue;
      remarks->Refuse(service.place, Concat("\"", EscapeForTerminal(name),
                                            "\" is not a valid host name; use only letters, digits, \"-\", \".\" and "
                                            "\"_\"."));
    }
    for (const std::string& name : NodesOf(service)) {
      if (IsClientName(name)) {
        remarks->Refuse(service.place, Concat("a service cannot be called ", name,
                                              ", because c0, c1, ... are gyre's clients; choose another name."));
      }
      if (!names.insert(name).second) {
        remarks->Refuse(service.place, Concat("there are two nodes called ", name, "; choose another name."));
      }
    }
  }
}

absl::StatusOr<Image> FindImage(const ComposeFile& file, const ImageFinder& images, Service* service) {
  if (!service->image.empty()) return images(service->image);
  // Try the name that Compose gives an image that it builds, then the name from docker-compose 1.
  service->image = Concat(file.project, "-", service->name);
  absl::StatusOr<Image> image = images(service->image);
  if (!absl::IsNotFound(image.status())) return image;
  const std::string older = Concat(file.project, "_", service->name);
  if (absl::StatusOr<Image> other = images(older); other.ok()) {
    service->image = older;
    return other;
  }
  return image;
}

// Reports all missing images at once, so that the user can save them in one archive.
void RefuseMissing(const std::vector<std::pair<const Service*, absl::Status>>& missing, Remarks* remarks) {
  std::set<std::string> names;
  bool is_built = false;
  for (const auto& [service, why] : missing) {
    names.insert(ShellWord(service->image));
    is_built |= service->is_built;
    if (!absl::IsNotFound(why)) remarks->Refuse(service->image_place, ToStd(why.message()));
  }
  const std::string build = is_built ? " (after `docker compose build`)" : "";
  const Service& first = *missing[0].first;
  if (names.size() == 1) {
    const std::string hint = is_built ? " Build it with `docker compose build`." : "";
    remarks->Refuse(first.image_place, Concat(missing[0].second.message(), hint));
  }
  remarks->Refuse({.file = first.place.file},
                  Concat(names.size(), " images were not found: ", absl::StrJoin(names, ", "),
                         ". On a machine that has them", build, ", run `docker save ", absl::StrJoin(names, " "),
                         " -o images.tar`. Then pass --images images.tar."));
}

// Returns one image per service, or an empty list if any image is missing.
std::vector<Image> FindImages(const ImageFinder& images, ComposeFile* file, Remarks* remarks) {
  std::vector<Image> found;
  std::vector<std::pair<const Service*, absl::Status>> missing;
  for (Service& service : file->services) {
    absl::StatusOr<Image> image = FindImage(*file, images, &service);
    if (!image.ok()) {
      missing.emplace_back(&service, image.status());
    } else {
      found.push_back(*std::move(image));
    }
  }
  if (missing.empty()) return found;
  RefuseMissing(missing, remarks);
  return {};
}

// Warns of images that may not be the ones that the user means. `found` has an image for each service.
void WarnAboutImages(const ComposeFile& file, const std::vector<Image>& found, const Inputs& inputs,
                     const std::vector<ContainerNode>& nodes, Remarks* remarks) {
  // A run reads these files itself, so a change to them needs no new image.
  std::set<std::string> read_directly = inputs.files;
  for (const ContainerNode& node : nodes) {
    for (const Mount& mount : node.container.mounts) read_directly.insert(mount.source);
  }
  std::set<std::pair<std::string, std::string>> checked;  // context and digest
  for (size_t i = 0; i < found.size(); ++i) {
    const Service& service = file.services[i];
    if (!found[i].note.empty()) remarks->Note(service.image_place, found[i].note);
    const std::string& context = file.build_contexts.at(service.name);
    if (context.empty() || found[i].is_current || !checked.emplace(context, found[i].digest).second) continue;
    const std::string newer = FindNewerFile(context, found[i].built, read_directly);
    if (newer.empty()) continue;
    remarks->Note(service.image_place,
                  Concat(EscapeForTerminal(newer), " is newer than the image ", EscapeForTerminal(service.image),
                         ", so this run may test old code. Build and save the image again, and pass it with "
                         "--images."));
  }
}

}  // namespace
}  // namespace gyre::compose

namespace gyre {

absl::StatusOr<ComposeCluster> ReadCompose(const std::vector<std::string>& paths, const ImageFinder& images) {
  using namespace compose;  // for the types of this directory
  CHECK(!paths.empty());
  Remarks remarks;
  Variables outer;
  Variables variables(&outer);
  const Texts files = FindProjectFiles(paths, &outer, &variables, &remarks);
  if (!remarks.ok()) return remarks.error();
  ComposeFile file = ReadComposeFiles(files, &variables, &remarks);
  CheckCount(file, &remarks);
  if (!remarks.ok()) return remarks.error();
  CheckNames(file, &remarks);
  CheckReferences(file, &remarks);
  if (!remarks.ok()) return remarks.error();

  const std::vector<Image> found = FindImages(images, &file, &remarks);
  if (!remarks.ok()) return remarks.error();

  ComposeCluster cluster;
  for (size_t i = 0; i < found.size(); ++i) {
    for (const std::string& name : NodesOf(file.services[i])) {
      cluster.nodes.push_back(MakeNode(name, file.services[i], found[i], file, variables, &remarks));
    }
  }
  Connect(file, &cluster.nodes, &remarks);
  if (!remarks.ok()) return remarks.error();
  const Inputs& inputs = *variables.inputs();
  WarnAboutImages(file, found, inputs, cluster.nodes, &remarks);
  cluster.notes = remarks.notes();
  cluster.project = file.project;
  cluster.variables.assign(inputs.variables.begin(), inputs.variables.end());
  cluster.files.assign(inputs.files.begin(), inputs.files.end());
  return cluster;
}

}  // namespace gyre
