// The endpoints that create, list, start, stop and remove containers (routes.h).
#include <algorithm>
#include <csignal>

#include "absl/strings/numbers.h"
#include "absl/strings/strip.h"
#include "sim/base/concat.h"
#include "tools/base/signal_name.h"
#include "tools/containers/engine/create_request.h"
#include "tools/containers/engine/inspect.h"
#include "tools/containers/engine/lifecycle.h"
#include "tools/containers/engine/routes.h"
#include "tools/containers/images/reference.h"

namespace gyre::docker {
namespace {

Lifecycle LifecycleOf(const ApiRequest& request) { return {&request.engine, request.container}; }

absl::Status StateConflict(const ApiRequest& request, const char* what) {
  return absl::FailedPreconditionError(Concat("container ", request.container->id, " ", what));
}

absl::Status CreateContainer(const ApiRequest& request) {
  EngineState& engine = request.engine;
  const std::string name(absl::StripPrefix(request.call->Query("name"), "/"));
  for (const ContainerPtr& other : engine.containers) {
    if (other->name != name) continue;
    return absl::FailedPreconditionError(
        Concat("Conflict. The container name \"/", name, "\" is already in use by container \"", other->id, "\"."));
  }
  if (engine.by_node.size() > kMaxCreatedContainers || engine.containers.size() > kMaxCreatedContainers) {
    return absl::ResourceExhaustedError(
        Concat("A run can create at most ", kMaxCreatedContainers, " containers; run fewer tests at a time."));
  }
  Json body = request.body.is_object() ? request.body : Json::Object();
  if (!request.call->Query("platform").empty()) body.Set("Platform", request.call->Query("platform"));
  const absl::StatusOr<ContainerPtr> created = ReadCreateRequest(body, name, &engine);
  if (!created.ok()) return created.status();
  const DockerContainer& container = *engine.containers.emplace_back(*created);
  if (!container.is_ryuk()) {
    engine.by_node.push_back(*created);
    engine.options.on_created(container.spec);
    const auto delay = [site = engine.site, index = container.node](const StartStep& step) {
      return site->StepDelay(index, step);
    };
    Node* const node = engine.options.host->AddContainer(container.spec, container.node, delay);
    engine.site->Add(container.node, container.spec.name, node);
  }
  request.Respond(201, Json::ObjectOf({{"Id", container.id}, {"Warnings", Json::Array()}}));
  return absl::OkStatus();
}

bool IsListed(const EngineState& engine, const DockerContainer& container, const ListFilters& filters) {
  const auto is_image = [&](const std::string& name) {
    return name == container.image.digest || WholeName(name) == WholeName(TextField(container.request, "Image"));
  };
  const auto is_network = [&](const std::string& name) {
    const absl::StatusOr<const DockerNetwork*> network = engine.FindNetwork(name);
    return network.ok() && container.aliases.contains((*network)->id);
  };
  const std::string health = container.health.status.empty() ? "none" : container.health.status;
  return filters.HasLabels(LabelsOf(container)) && filters.AllowsText("name", {container.name, "/" + container.name}) &&
         filters.AllowsText("id", {container.id}) && filters.Allows("ancestor", is_image) &&
         filters.Allows("network", is_network) &&
         filters.Allows("health", [&](const std::string& wanted) { return wanted == health; }) &&
         filters.Allows("status", [&](const std::string& wanted) { return wanted == StateName(container); });
}

absl::Status ListContainers(const ApiRequest& request) {
  const std::string text = request.call->Query("filters");
  const absl::StatusOr<ListFilters> filters =
      ListFilters::Parse(text, {"ancestor", "health", "id", "name", "network", "status"});
  if (!filters.ok()) return filters.status();
  int limit = 0;
  if (!absl::SimpleAtoi(request.call->Query("limit"), &limit)) limit = 0;
  const bool has_status = !filters->ValuesOf("status").empty();
  const bool shows_all = request.call->Flag("all") || has_status || limit > 0;
  Json::Array list;
  const std::vector<ContainerPtr>& all = request.engine.containers;
  for (auto each = all.rbegin(); each != all.rend() && (limit <= 0 || std::ssize(list) < limit); ++each) {
    if (!shows_all && !(*each)->is_running()) continue;
    if (IsListed(request.engine, **each, *filters)) list.push_back(ContainerSummary(request.engine, **each));
  }
  request.Respond(200, list);
  return absl::OkStatus();
}

absl::Status PruneContainers(const ApiRequest& request) {
  const absl::StatusOr<ListFilters> filters = ListFilters::Parse(request.call->Query("filters"), {});
  if (!filters.ok()) return filters.status();
  WordList removed;
  for (const ContainerPtr& each : std::vector(request.engine.containers)) {
    if (each->is_running() || !filters->HasLabels(LabelsOf(*each))) continue;
    removed.push_back(each->id);
    Lifecycle(&request.engine, each).Remove();
  }
  request.Respond(200, Json::ObjectOf({{"ContainersDeleted", ListOf(removed)}, {"SpaceReclaimed", 0}}));
  return absl::OkStatus();
}

absl::Status GetContainer(const ApiRequest& request) {
  const auto respond = [request] { request.Respond(200, InspectContainer(request.engine, *request.container)); };
  // Java's client polls for the first health check without a sleep, so a slower response saves real time.
  constexpr Duration kSlowInspect = Milliseconds(10);
  if (request.container->health.status == "starting") {
    request.engine.site->Later(kSlowInspect, respond);
  } else {
    respond();
  }
  return absl::OkStatus();
}

void StartAndRespond(const ApiRequest& request) {
  if (request.container->state == DockerContainer::State::kRemoved) {
    return request.engine.Fail(request.call.get(), StateConflict(request, "is marked for removal"));
  }
  LifecycleOf(request).Start([request](const absl::Status& started) {
    if (!started.ok()) return request.engine.Fail(request.call.get(), started);
    request.call->Respond(204);
  });
}

absl::Status StartContainer(const ApiRequest& request) {
  if (request.container->state == DockerContainer::State::kPaused) return StateConflict(request, "is paused");
  if (request.container->is_running()) request.call->Respond(304);
  if (!request.container->is_running()) StartAndRespond(request);
  return absl::OkStatus();
}

absl::StatusOr<uint32_t> SignalIn(const ApiRequest& request, uint32_t otherwise) {
  const std::string text = request.call->Query("signal");
  const std::optional<uint32_t> signal = text.empty() ? otherwise : ParseSignal(text);
  if (!signal.has_value()) return absl::InvalidArgumentError(Concat("invalid signal: ", text));
  return *signal;
}

absl::Status StopThen(const ApiRequest& request, std::function<void()> then) {
  const GracefulStop& stop = request.container->settings().stop;
  const absl::StatusOr<uint32_t> signal = SignalIn(request, stop.signal);
  if (!signal.ok()) return signal.status();
  std::optional<Duration> grace = stop.grace_period;
  if (int seconds = 0; absl::SimpleAtoi(request.call->Query("t"), &seconds)) {
    grace = seconds < 0 ? std::nullopt : std::optional(Seconds(seconds));
  }
  LifecycleOf(request).Stop(*signal, grace, std::move(then));
  return absl::OkStatus();
}

absl::Status StopContainer(const ApiRequest& request) {
  if (request.container->is_running()) return StopThen(request, [call = request.call] { call->Respond(204); });
  request.call->Respond(304);
  return absl::OkStatus();
}

absl::Status RestartContainer(const ApiRequest& request) {
  if (request.container->is_running()) return StopThen(request, [request] { StartAndRespond(request); });
  StartAndRespond(request);
  return absl::OkStatus();
}

absl::Status KillContainer(const ApiRequest& request) {
  const absl::StatusOr<uint32_t> signal = SignalIn(request, SIGKILL);
  if (!signal.ok()) return signal.status();
  if (!request.container->is_running()) return StateConflict(request, "is not running");
  LifecycleOf(request).Signal(*signal);
  request.call->Respond(204);
  return absl::OkStatus();
}

absl::Status PauseContainer(const ApiRequest& request) {
  if (request.container->state == DockerContainer::State::kPaused) return StateConflict(request, "is already paused");
  if (request.container->state != DockerContainer::State::kRunning) return StateConflict(request, "is not running");
  LifecycleOf(request).SetPaused(true);
  request.call->Respond(204);
  return absl::OkStatus();
}

absl::Status UnpauseContainer(const ApiRequest& request) {
  if (request.container->state != DockerContainer::State::kPaused) return StateConflict(request, "is not paused");
  LifecycleOf(request).SetPaused(false);
  request.call->Respond(204);
  return absl::OkStatus();
}

// The docker command starts a container only after it has received the headers of this response.
absl::Status WaitForContainer(const ApiRequest& request) {
  DockerContainer& container = *request.container;
  const std::string condition = request.call->Query("condition");
  const bool awaits_stop = condition.empty() || condition == "not-running";
  if (!awaits_stop && condition != "next-exit" && condition != "removed") {
    return absl::InvalidArgumentError(Concat("invalid condition: \"", condition, "\""));
  }
  request.call->BeginChunks("application/json");
  const auto respond = [call = request.call, &container] {
    call->Write(Json::ObjectOf({{"StatusCode", container.exit_code}}).Dump() + "\n");
    call->End();
  };
  if (awaits_stop && !container.is_running()) {
    respond();
  } else {
    (condition == "removed" ? container.on_removed : container.on_exit).emplace_back(respond);
  }
  return absl::OkStatus();
}

absl::Status RemoveContainer(const ApiRequest& request) {
  if (request.container->is_running() && !request.call->Flag("force")) {
    return absl::FailedPreconditionError(
        Concat("cannot remove container \"/", request.container->name,
               "\": container is running: stop the container before removing or force remove"));
  }
  LifecycleOf(request).Remove();
  request.call->Respond(204);
  return absl::OkStatus();
}

}  // namespace

absl::Span<const ApiRoute> ContainerRoutes() {
  static constexpr ApiRoute kRoutes[] = {
      {"DELETE", "/containers/*", RemoveContainer},        {"GET", "/containers/*/json", GetContainer},
      {"GET", "/containers/json", ListContainers},         {"POST", "/containers/*/kill", KillContainer},
      {"POST", "/containers/*/pause", PauseContainer},     {"POST", "/containers/*/restart", RestartContainer},
      {"POST", "/containers/*/start", StartContainer},     {"POST", "/containers/*/stop", StopContainer},
      {"POST", "/containers/*/unpause", UnpauseContainer}, {"POST", "/containers/*/wait", WaitForContainer},
      {"POST", "/containers/create", CreateContainer},     {"POST", "/containers/prune", PruneContainers},
  };
  return kRoutes;
}

}  // namespace gyre::docker
