#include "tools/containers/engine/docker_engine.h"

#include <algorithm>
#include <set>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/init/runtime_line.h"
#include "tools/containers/engine/lifecycle.h"
#include "tools/containers/engine/routes.h"
#include "tools/containers/engine/wiring.h"

namespace gyre::docker {
namespace {

// "/v1.47/info" becomes "/info".
std::string WithoutVersion(const std::string& path) {
  const size_t end = path.find_first_not_of("0123456789.", 2);
  return path.starts_with("/v") && end > 2 && end != std::string::npos && path[end] == '/' ? path.substr(end) : path;
}

// Only the name of an image can have slashes.
bool Matches(std::string_view pattern, std::string_view path, std::string* name) {
  const size_t star = pattern.find('*');
  if (star == std::string_view::npos) return pattern == path;
  const std::string_view suffix = pattern.substr(star + 1);
  if (path.size() < pattern.size() || !path.starts_with(pattern.substr(0, star)) || !path.ends_with(suffix)) {
    return false;
  }
  *name = path.substr(star, path.size() - star - suffix.size());
  return pattern.starts_with("/images/") || name->find('/', 1) == std::string::npos;
}

absl::Status Serve(const ApiRoute& route, ApiRequest request) {
  const HttpCall& call = *request.call;
  const bool is_build = std::string_view(route.path) == "/build";  // its body is an archive
  if (call.is_too_large && !is_build) return ArchiveTooLarge();
  if (call.method == "POST" && !call.body.empty() && !is_build) {
    absl::StatusOr<Json> body = ParseJson(call.body);
    if (!body.ok()) return absl::InvalidArgumentError(Concat("invalid JSON: ", body.status().message()));
    request.body = *std::move(body);
  }
  if (std::string_view(route.path).starts_with("/containers/*")) {
    absl::StatusOr<ContainerPtr> container = request.engine.FindContainer(request.name);
    if (!container.ok()) return container.status();
    request.container = *std::move(container);
  }
  return route.serve(request);
}

absl::Status Dispatch(EngineState& engine, const CallPtr& call) {
  const std::string path = WithoutVersion(call->path);
  for (const auto routes : {ArchiveRoutes, ContainerRoutes, NetworkRoutes, StreamRoutes, SystemRoutes, VolumeRoutes}) {
    for (const ApiRoute& route : routes()) {
      std::string name;
      if (call->method != route.method || !Matches(route.path, path, &name)) continue;
      return Serve(route, {engine, call, name, nullptr, Json()});
    }
  }
  return absl::UnimplementedError(Concat("The endpoint ", call->method, " ", path, " is not supported."));
}

}  // namespace

Environment ClientEnvironment() {
  return {{"DOCKER_HOST", Concat("tcp://localhost:", kApiPort)},
          // Java's client otherwise needs the image alpine:3.17, to check that bind mounts work.
          {"TESTCONTAINERS_CHECKS_DISABLE", "true"},
          // Python's client otherwise connects to the gateway when gyre itself runs in a container.
          {"TESTCONTAINERS_CONNECTION_MODE", "docker_host"},
          {"TESTCONTAINERS_HOST_OVERRIDE", "localhost"},
          {"TESTCONTAINERS_RYUK_DISABLED", "true"}};
}

void DockerEngine::AddToHost(const std::unique_ptr<DockerEngine>* engine, HostConfig* config) {
  config->nodes.resize(kEngineNode + 1);
  config->attachments.resize(kEngineNode + 1, Attachment::kNone);
  config->attachments[kEngineNode] = Attachment::kIpv4;
  config->addresses.resize(kEngineNode + 1);
  for (uint32_t node = 0; node <= kEngineNode; ++node) config->addresses[node] = AddressOf(node);
  config->published_tcp[kApiPort] = {kEngineNode, kApiPort};
  config->known_hosts = [engine](uint32_t node) {
    const EngineState& state = *(*engine)->state_;
    return HostsKnownTo(state, *state.by_node[node]);
  };
}

DockerEngine::DockerEngine(EngineOptions options) : state_(std::make_unique<EngineState>(std::move(options))) {}

// The callbacks of a container hold references to it.
DockerEngine::~DockerEngine() {
  for (const ContainerPtr& container : state_->containers) *container = DockerContainer();
}

void DockerEngine::Attach(EngineSite* site) {
  state_->site = site;
  server_ = std::make_unique<HttpServer>(
      HttpHooks{.send = [site](Packet packet) { site->Send(std::move(packet)); },
                .handle =
                    [this](const CallPtr& call) {
                      if (const absl::Status served = Dispatch(*state_, call); !served.ok())
                        state_->Fail(call.get(), served);
                    },
                .defer = [site](std::function<void()> act) { site->Later({}, std::move(act)); }});
}

void DockerEngine::OnPacket(const Packet& packet) { server_->OnPacket(packet); }

void DockerEngine::OnLine(uint32_t index, std::string_view line) {
  Lifecycle(state_.get(), state_->by_node[index]).OnWords(RuntimeWords(line));
}

void DockerEngine::OnEnd(uint32_t index, ContainerEnd end) {
  Lifecycle(state_.get(), state_->by_node[index]).OnEnd(end);
}

void DockerEngine::OnRevived(uint32_t index) { Lifecycle(state_.get(), state_->by_node[index]).OnRevived(); }

bool DockerEngine::IsServing(uint32_t index) const {
  const DockerContainer& container = *state_->by_node[index];
  // Few tests wait for the check of an image, whose first run may be 30 s after the start.
  const bool is_awaited = container.health.status == "starting" && !IsUnused(Field(container.request, "Healthcheck"));
  const bool is_ending = container.is_stopping && !container.outlives_stop;
  return container.state == DockerContainer::State::kRunning && !is_ending && !is_awaited;
}

const EngineReport& DockerEngine::report() const { return state_->report; }

std::vector<std::string> DockerEngine::HiddenWrites() const {
  std::vector<std::string> sentences;
  std::set<std::string> seen;
  for (size_t node = 1; node < state_->by_node.size(); ++node) {
    const DockerContainer& container = *state_->by_node[node];
    for (const Mount& bind : container.writable_binds) {
      const std::string view = state_->options.host->PathOfMount(bind);
      if (view.empty() || !seen.insert(view).second) continue;
      const bool is_new = bind.kind == Mount::Kind::kVolume;  // it starts with the image's files
      std::vector<std::string> files = WrittenFiles(is_new ? container.image.root + bind.target : bind.source, view);
      // A nested mount creates its mount point.
      std::erase_if(files, [&](const std::string& file) {
        return std::ranges::count(container.settings().mounts, bind.target + file, &Mount::target) > 0;
      });
      if (files.empty()) continue;
      sentences.push_back(Concat("A container wrote ", bind.target, files[0], " into a bind mount of ",
                                 container.spec.name,
                                 ". That mount is a copy, so the test does not see the file. Copy the file out of the "
                                 "container, or use a volume if the test does not need it."));
    }
  }
  return sentences;
}

std::string DockerEngine::NodeNamed(const std::string& word) const {
  constexpr size_t kShortIdDigits = 12;
  for (const ContainerPtr& each : state_->containers) {
    const auto has_alias = [&](const auto& network) { return std::ranges::count(network.second, word) > 0; };
    const bool is_id = word.size() >= kShortIdDigits && each->id.starts_with(word);
    if (each->is_ryuk() || (each->name != word && !is_id && std::ranges::none_of(each->aliases, has_alias))) continue;
    return each->spec.name;
  }
  return word;
}

void DockerEngine::CorrectManifest(std::vector<std::pair<std::string, std::string>>* manifest) const {
  std::map<std::string, std::string> files(manifest->begin(), manifest->end());
  std::erase_if(files, [&](const auto& file) { return state_->bind_sources.IsCopy(file.first); });
  for (const std::string& path : state_->bind_sources.copied_files()) {
    if (const absl::StatusOr<Digest> digest = DigestOfFile(path); digest.ok()) files.try_emplace(path, digest->Hex());
  }
  manifest->assign(files.begin(), files.end());
}

}  // namespace gyre::docker
