// Reads the keys that control a container's lifetime: dependencies, replicas, start hooks, restarts and stops.

#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "tools/base/console.h"
#include "tools/base/signal_name.h"
#include "tools/containers/compose/service_part.h"

namespace gyre::compose {
namespace {

void ReadRestartPolicy(const ServicePart& part, const Yaml& policy) {
  Restart& restart = part.service->restart = {};
  const Yaml* given = policy.Find("condition");
  const std::string condition = given == nullptr ? "any" : given->text;
  if (condition == "any" || condition == "always" || condition == "unless-stopped") {
    restart.when = Restart::When::kAlways;
  } else if (condition == "on-failure") {
    restart.when = Restart::When::kOnFailure;
  } else if (condition != "none" && condition != "no") {
    part.remarks->Refuse(given->place, Concat("unknown restart condition \"", EscapeForTerminal(condition),
                                              "\": write none, on-failure or any."));
  }
  if (const Yaml* attempts = policy.Find("max_attempts")) {
    restart.most = ReadNumber("max_attempts", *attempts, part.remarks);
  }
}

void SetReplicas(const ServicePart& part, const Yaml& value) {
  constexpr uint32_t kMaxReplicas = 1000;
  const uint32_t replicas = ReadNumber(part.key, value, part.remarks);
  if (replicas > kMaxReplicas) {
    part.remarks->Refuse(value.place, Concat("a service can have at most ", kMaxReplicas, " replicas."));
  }
  part.service->replicas = std::min(replicas, kMaxReplicas);
}

}  // namespace

void AddDependency(ServiceDependency dependency, Service* service) {
  const auto is_same = [&](const ServiceDependency& other) { return other.service == dependency.service; };
  if (std::none_of(service->after.begin(), service->after.end(), is_same))
    service->after.push_back(std::move(dependency));
}

void ReadDependencies(const ServicePart& part) {
  if (part.value.is_text()) part.Refuse("depends_on takes a list or a map of services.");
  for (const Yaml& item : part.value.items) {
    AddDependency({.service = ReadText(part.key, item, part.remarks), .place = item.place}, part.service);
  }
  for (const auto& [name, place, value] : part.value.members) {
    ServiceDependency dependency = {.service = name, .place = place};
    CheckKeys("a dependency", value, {"condition", "required", "restart"}, part.remarks);
    if (const Yaml* required = value.Find("required")) {
      dependency.is_required = ReadBool("required", *required, part.remarks);
    }
    const Yaml* condition = value.Find("condition");
    if (condition == nullptr || condition->text == "service_started") {
      dependency.until = Dependency::Until::kStarted;
    } else if (condition->text == "service_healthy") {
      dependency.until = Dependency::Until::kHealthy;
    } else if (condition->text == "service_completed_successfully") {
      dependency.until = Dependency::Until::kCompleted;
    } else {
      part.remarks->Refuse(condition->place, Concat("unknown condition \"", EscapeForTerminal(condition->text),
                                                    "\": write service_started, service_healthy or "
                                                    "service_completed_successfully."));
    }
    part.service->after.push_back(std::move(dependency));
  }
}

void ReadDeploy(const ServicePart& part) {
  CheckKeys("deploy", part.value,
            {"endpoint_mode", "labels", "mode", "placement", "replicas", "resources", "restart_policy",
             "rollback_config", "update_config"},
            part.remarks);
  if (const Yaml* replicas = part.value.Find("replicas")) SetReplicas(part, *replicas);
  if (const Yaml* policy = part.value.Find("restart_policy")) ReadRestartPolicy(part, *policy);
  if (const Yaml* resources = part.value.Find("resources")) {
    ReadResources({"resources", *resources, part.service, part.remarks});
  }
}

void ReadLinks(const ServicePart& part) {
  for (const Yaml& item : part.value.items) {
    const std::vector<std::string> parts =
        absl::StrSplit(ReadText(part.key, item, part.remarks), absl::MaxSplits(':', 1));
    part.service->links.push_back({.service = parts[0], .name = parts.back(), .place = item.place});
  }
}

void ReadPostStart(const ServicePart& part) {
  for (const Yaml& item : part.value.items) {
    CheckKeys(part.key, item, {"command", "environment", "privileged", "user", "working_dir"}, part.remarks);
    ServiceHook hook = {.place = item.place};
    if (const Yaml* command = item.Find("command")) hook.command = ReadCommand("command", *command, part.remarks);
    if (const Yaml* user = item.Find("user")) hook.user = ReadText("user", *user, part.remarks);
    if (hook.command.empty()) part.remarks->Refuse(item.place, "post_start takes a list of commands.");
    if (item.Find("environment") != nullptr || item.Find("working_dir") != nullptr) {
      part.remarks->Refuse(item.place,
                           "post_start: environment and working_dir are not supported; instead, write [sh, -c, \"cd "
                           "/there && NAME=value program\"].");
    }
    part.service->after_start.push_back(std::move(hook));
  }
}

void ReadReplicas(const ServicePart& part) { SetReplicas(part, part.value); }

void ReadRestart(const ServicePart& part) {
  Restart& restart = part.service->restart;
  const std::string& text = part.value.text;
  const std::string_view name = std::string_view(text).substr(0, text.find(':'));
  if (name == "on-failure") {
    restart.when = Restart::When::kOnFailure;
    if (name.size() == text.size() || absl::SimpleAtoi(text.substr(name.size() + 1), &restart.most)) return;
  }
  if (text == "always" || text == "unless-stopped") {
    restart.when = Restart::When::kAlways;
  } else if (text != "no" && text != "false" && !text.empty()) {
    part.Refuse(Concat("unknown restart policy \"", EscapeForTerminal(text),
                       "\": write no, always, unless-stopped, on-failure or on-failure:3."));
  }
}

void ReadStopGracePeriod(const ServicePart& part) {
  part.service->stop_grace_period = ReadTime("stop_grace_period", part.value, part.remarks);
}

void ReadStopSignal(const ServicePart& part) {
  const std::string name = ReadText("stop_signal", part.value, part.remarks);
  part.service->stop_signal = ParseSignal(name);
  if (name.empty() || part.service->stop_signal.has_value()) return;
  part.Refuse(Concat("unknown signal \"", EscapeForTerminal(name), "\": write a name such as SIGINT, or a number."));
}

}  // namespace gyre::compose
