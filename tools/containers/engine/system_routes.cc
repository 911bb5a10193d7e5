// The endpoints that describe the engine and its images (routes.h). No response depends on this machine.
#include <algorithm>

#include "sim/base/concat.h"
#include "tools/containers/engine/routes.h"
#include "tools/containers/images/reference.h"

namespace gyre::docker {
namespace {

constexpr char kDockerVersion[] = "27.2.0";  // the first release with kApiVersion; clients compare it
#ifdef __x86_64__
constexpr char kGoArchitecture[] = "amd64";
constexpr char kMachineName[] = "x86_64";
#else
constexpr char kGoArchitecture[] = "arm64";
constexpr char kMachineName[] = "aarch64";
#endif

absl::Status Ping(const ApiRequest& request) {
  request.call->Respond(200, "OK",
                        Concat("Api-Version: ", kApiVersion,
                               "\r\nBuilder-Version: 1\r\nDocker-Experimental: false\r\nOstype: linux\r\n"
                               "Content-Type: text/plain; charset=utf-8\r\n"));
  return absl::OkStatus();
}

absl::Status GetVersion(const ApiRequest& request) {
  const Json engine = Json::ObjectOf({{"Name", "Engine"}, {"Version", kDockerVersion}});
  request.Respond(200, Json::ObjectOf({{"Platform", Json::ObjectOf({{"Name", "gyre"}})},
                                       {"Components", Json::Array{engine}},
                                       {"Version", kDockerVersion},
                                       {"ApiVersion", kApiVersion},
                                       {"MinAPIVersion", "1.24"},
                                       {"Os", "linux"},
                                       {"Arch", kGoArchitecture}}));
  return absl::OkStatus();
}

absl::Status GetInfo(const ApiRequest& request) {
  constexpr int64_t kShownMemory = int64_t{16} << 30;
  const EngineState& engine = request.engine;
  const auto count = [&](DockerContainer::State state) {
    return std::ranges::count_if(engine.containers, [&](const ContainerPtr& each) { return each->state == state; });
  };
  const int64_t running = count(DockerContainer::State::kRunning);
  const int64_t paused = count(DockerContainer::State::kPaused);
  request.Respond(200, Json::ObjectOf({{"ID", "gyre"},
                                       {"Name", "gyre"},
                                       {"Containers", std::ssize(engine.containers)},
                                       {"ContainersRunning", running},
                                       {"ContainersPaused", paused},
                                       {"ContainersStopped", std::ssize(engine.containers) - running - paused},
                                       {"Images", std::ssize(engine.report.images)},
                                       {"Driver", "overlayfs"},
                                       {"DriverStatus", Json::Array()},
                                       {"ServerVersion", kDockerVersion},
                                       {"OperatingSystem", "gyre"},
                                       {"OSType", "linux"},
                                       {"Architecture", kMachineName},
                                       {"NCPU", int64_t{engine.options.limits.cpus}},
                                       {"MemTotal", kShownMemory},
                                       {"IndexServerAddress", "https://index.docker.io/v1/"},
                                       {"SystemTime", TimeText(engine.RealTime())},
                                       {"Labels", Json::Array()},
                                       {"SecurityOptions", Json::Array()},
                                       {"Runtimes", Json::Object()}}));
  return absl::OkStatus();
}

Json ImageFields(const EngineState& engine, const Image& image) {
  WordList names;
  for (const auto& [name, other] : engine.report.images) {
    if (other.digest == image.digest && DigestDigits(name).empty() && PinOf(name).empty()) names.push_back(name);
  }
  return Json::ObjectOf(
      {{"Id", image.digest}, {"RepoTags", ListOf(names)}, {"RepoDigests", Json::Array()}, {"Size", 0}});
}

absl::Status GetImage(const ApiRequest& request) {
  const absl::StatusOr<Image> image = request.engine.FindImage(request.name);
  if (!image.ok()) return image.status();
  const Json description = ParseJson(image->description).value_or(Json());
  const std::string created = TextField(description, "created");
  Json fields = ImageFields(request.engine, *image);
  fields.Set("Created", created.empty() ? TimeText(0) : created);
  fields.Set("Config", MapField(description, "config"));
  fields.Set("Architecture", kGoArchitecture);
  fields.Set("Os", "linux");
  request.Respond(200, fields);
  return absl::OkStatus();
}

// Lists only the images that the run has used, because the other images of the store differ between machines.
absl::Status ListUsedImages(const ApiRequest& request) {
  const absl::StatusOr<ListFilters> filters =
      ListFilters::Parse(request.call->Query("filters"), {"dangling", "reference"});
  if (!filters.ok()) return filters.status();
  // A client may list an image by name to find out whether it has to pull it.
  for (const std::string& name : filters->ValuesOf("reference")) request.engine.FindImage(name).IgnoreError();
  Json::Array list;
  for (const auto& [name, image] : request.engine.report.images) {
    const Json labels = MapField(Field(ParseJson(image.description).value_or(Json()), "config"), "Labels");
    const auto is_named = [&name = name](const std::string& wanted) {
      return WholeName(wanted) == WholeName(name) || name.starts_with(wanted + ":");
    };
    const auto is_listed = [&image = image](const Json& each) { return TextField(each, "Id") == image.digest; };
    if (!filters->HasLabels(labels) || !filters->Allows("reference", is_named) ||
        std::ranges::any_of(list, is_listed) ||
        !filters->Allows("dangling", [](const std::string& value) { return value == "false"; })) {
      continue;
    }
    Json& fields = list.emplace_back(ImageFields(request.engine, image));
    fields.Set("ParentId", "");
    fields.Set("Labels", labels);
    for (const char* unknown : {"SharedSize", "Containers"}) fields.Set(unknown, -1);
    fields.Set("Created", 0);
  }
  request.Respond(200, list);
  return absl::OkStatus();
}

absl::Status PullImage(const ApiRequest& request) {
  std::string name = request.call->Query("fromImage");
  if (name.empty()) return absl::UnimplementedError("Images cannot be imported in a run; use `gyre images add`.");
  const std::string tag = request.call->Query("tag");
  // As in Docker, the parameter replaces a tag in the name.
  if (const size_t colon = name.find(':', name.rfind('/') + 1); !tag.empty()) {
    name = Concat(name.substr(0, std::min(colon, name.find('@'))), tag.starts_with("sha256:") ? "@" : ":", tag);
  }
  const absl::StatusOr<Image> image = request.engine.FindImage(name);
  if (absl::IsNotFound(image.status())) {
    return absl::NotFoundError(request.engine.RefuseMissingImage(name));
  }
  if (!image.ok()) return image.status();
  request.call->BeginChunks("application/json");
  request.call->Write(Json::ObjectOf({{"status", Concat("Status: Image is up to date for ", name)}}).Dump() + "\r\n");
  request.call->End();
  return absl::OkStatus();
}

// Docker reports a failed build in the stream of its progress. Testcontainers for Node.js hangs after an error status.
absl::Status RefuseBuild(const ApiRequest& request) {
  const std::string message =
      request.engine.Refuse("Images cannot be built in a run; build the image first, and let the test use it by name.");
  request.call->BeginChunks("application/json");
  request.call->Write(
      Json::ObjectOf({{"errorDetail", Json::ObjectOf({{"message", message}})}, {"error", message}}).Dump() + "\r\n");
  request.call->End();
  return absl::OkStatus();
}

// A run builds no images, so none is dangling.
absl::Status PruneImages(const ApiRequest& request) {
  request.Respond(200, Json::ObjectOf({{"ImagesDeleted", Json::Array()}, {"SpaceReclaimed", 0}}));
  return absl::OkStatus();
}

}  // namespace

absl::Span<const ApiRoute> SystemRoutes() {
  static constexpr ApiRoute kRoutes[] = {
      {"GET", "/_ping", Ping},         {"GET", "/images/*/json", GetImage},   {"GET", "/images/json", ListUsedImages},
      {"GET", "/info", GetInfo},       {"GET", "/version", GetVersion},       {"HEAD", "/_ping", Ping},
      {"POST", "/build", RefuseBuild}, {"POST", "/images/create", PullImage}, {"POST", "/images/prune", PruneImages},
  };
  return kRoutes;
}

}  // namespace gyre::docker
