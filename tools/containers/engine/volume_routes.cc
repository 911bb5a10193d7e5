// The endpoints of named volumes (routes.h).
#include <algorithm>

#include "sim/base/concat.h"
#include "tools/containers/engine/routes.h"

namespace gyre::docker {
namespace {

Json InspectVolume(const std::string& name, const DockerVolume& volume) {
  return Json::ObjectOf({{"Name", name},
                         {"Driver", "local"},
                         {"Mountpoint", Concat("/var/lib/docker/volumes/", name, "/_data")},
                         {"CreatedAt", TimeText(volume.created_at)},
                         {"Labels", volume.labels},
                         {"Scope", "local"},
                         {"Options", Json::Object()}});
}

bool IsVolumeInUse(const EngineState& engine, const std::string& name) {
  return std::ranges::any_of(engine.containers,
                             [&](const ContainerPtr& each) { return std::ranges::count(each->volumes, name) > 0; });
}

absl::Status CreateVolume(const ApiRequest& request) {
  const std::string driver = TextField(request.body, "Driver");
  if ((!driver.empty() && driver != "local") || !MapField(request.body, "DriverOpts").empty()) {
    return absl::UnimplementedError("Volumes support only the local driver, without options.");
  }
  std::string name = TextField(request.body, "Name");
  if (name.empty()) name = request.engine.NewId();
  request.Respond(201, InspectVolume(name, request.engine.UseVolume(name, MapField(request.body, "Labels"))));
  return absl::OkStatus();
}

absl::Status ListVolumes(const ApiRequest& request) {
  const absl::StatusOr<ListFilters> filters = ListFilters::Parse(request.call->Query("filters"), {"name"});
  if (!filters.ok()) return filters.status();
  Json::Array list;
  for (const auto& [name, volume] : request.engine.volumes) {
    if (filters->HasLabels(volume.labels) && filters->AllowsText("name", {name}))
      list.push_back(InspectVolume(name, volume));
  }
  request.Respond(200, Json::ObjectOf({{"Volumes", std::move(list)}, {"Warnings", Json::Array()}}));
  return absl::OkStatus();
}

absl::Status NoSuchVolume(const std::string& name) {
  return absl::NotFoundError(Concat("get ", name, ": no such volume"));
}

absl::Status GetVolume(const ApiRequest& request) {
  const auto found = request.engine.volumes.find(request.name);
  if (found == request.engine.volumes.end()) return NoSuchVolume(request.name);
  request.Respond(200, InspectVolume(found->first, found->second));
  return absl::OkStatus();
}

absl::Status RemoveVolume(const ApiRequest& request) {
  if (IsVolumeInUse(request.engine, request.name)) {
    return absl::FailedPreconditionError(Concat("remove ", request.name, ": volume is in use"));
  }
  if (request.engine.volumes.erase(request.name) == 0 && !request.call->Flag("force"))
    return NoSuchVolume(request.name);
  request.call->Respond(204);
  return absl::OkStatus();
}

// Without the filter `all`, Docker prunes only anonymous volumes. Here those end with their container.
absl::Status PruneVolumes(const ApiRequest& request) {
  const absl::StatusOr<ListFilters> filters = ListFilters::Parse(request.call->Query("filters"), {"all"});
  if (!filters.ok()) return filters.status();
  const bool prunes_named = !filters->Allows("all", [](const std::string& value) { return value == "false"; });
  WordList removed;
  for (const auto& [name, volume] : request.engine.volumes) {
    if (prunes_named && filters->HasLabels(volume.labels) && !IsVolumeInUse(request.engine, name))
      removed.push_back(name);
  }
  for (const std::string& name : removed) request.engine.volumes.erase(name);
  request.Respond(200, Json::ObjectOf({{"VolumesDeleted", ListOf(removed)}, {"SpaceReclaimed", 0}}));
  return absl::OkStatus();
}

}  // namespace

absl::Span<const ApiRoute> VolumeRoutes() {
  static constexpr ApiRoute kRoutes[] = {
      {"DELETE", "/volumes/*", RemoveVolume},   {"GET", "/volumes", ListVolumes},
      {"GET", "/volumes/*", GetVolume},         {"POST", "/volumes/create", CreateVolume},
      {"POST", "/volumes/prune", PruneVolumes},
  };
  return kRoutes;
}

}  // namespace gyre::docker
