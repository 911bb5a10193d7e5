#include "tools/resolve/stack.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/host/host.h"
#include "tools/base/console.h"
#include "tools/containers/images/image_store.h"
#include "tools/containers/images/reference.h"
#include "tools/resolve/compose_options.h"
#include "tools/resolve/provenance.h"
#include "tools/run/containers.h"
#include "tools/run/docker_run.h"
#include "tools/secrets/detection.h"
#include "tools/secrets/masking.h"

namespace gyre {
namespace {

// Gives this process the environment variables that a run recorded, for the life of the object.
class RecordedEnvironment {
 public:
  explicit RecordedEnvironment(const RunConfig& config) {
    for (const std::string& variable : config.input_variables) {
      const size_t equals = variable.find('=');
      Replace(variable.substr(0, equals),
              equals == std::string::npos ? std::nullopt : std::optional(variable.substr(equals + 1)));
    }
  }
  ~RecordedEnvironment() {
    for (const auto& [name, value] : before_) Set(name, value);
  }
  RecordedEnvironment(const RecordedEnvironment&) = delete;
  RecordedEnvironment& operator=(const RecordedEnvironment&) = delete;

 private:
  static void Set(const std::string& name, const std::optional<std::string>& value) {
    if (value.has_value()) {
      setenv(name.c_str(), value->c_str(), 1);
    } else {
      unsetenv(name.c_str());
    }
  }
  void Replace(const std::string& name, const std::optional<std::string>& value) {
    const char* const now = std::getenv(name.c_str());
    before_.try_emplace(name, now == nullptr ? std::nullopt : std::optional<std::string>(now));
    Set(name, value);
  }

  std::map<std::string, std::optional<std::string>> before_;
};

// Whether an entry of the compose file's `secrets` has the value.
bool IsMountedSecret(const ComposeCluster& cluster, const std::string& value) {
  const auto holds_it = [&](const Mount& mount) {
    return mount.target.starts_with("/run/secrets/") && !value.empty() && mount.content == value;
  };
  return std::any_of(cluster.nodes.begin(), cluster.nodes.end(), [&](const ContainerNode& node) {
    return std::any_of(node.container.mounts.begin(), node.container.mounts.end(), holds_it);
  });
}

void RecordInputs(const ComposeCluster& cluster, RunConfig* config) {
  std::set<std::string> variables;
  std::set<std::string> files(cluster.files.begin(), cluster.files.end());
  for (const auto& [name, value, source, file] : cluster.variables) {
    if (value.has_value() && (LooksSecret(name, *value) || HasPassword(*value) || IsMountedSecret(cluster, *value))) {
      const auto is_this = [&name = name, &value = value](const Secret& known) {
        return known.name == name && known.value == *value;
      };
      if (std::none_of(config->secrets.begin(), config->secrets.end(), is_this)) {
        config->secrets.push_back(MakeSecret(name, *value, file));
      }
      files.erase(file);  // the hash of a short file would give a weak password away
    } else if (name == "PWD" || name == "HOME") {
      continue;  // each checkout and each user has its own
    } else if (source == ComposeVariable::Source::kShell) {
      variables.insert(Concat(name, "=", value.value_or("")));
    } else if (source != ComposeVariable::Source::kEnvFile) {
      variables.insert(name);
    }
  }
  config->input_files.assign(files.begin(), files.end());
  config->input_variables.assign(variables.begin(), variables.end());
}

// Docker names a project after its directory, and that name is part of host names and of the names of built images.
void KeepNamesOfProject(const std::string& project, const Container& before, Container* after) {
  const auto without_project = [&](std::vector<std::string> names) {
    std::erase_if(names, [&](const std::string& name) { return name.contains(project); });
    return names;
  };
  const auto is_known = [&](const std::string& name) {
    return std::find(before.names.begin(), before.names.end(), name) != before.names.end();
  };
  const std::vector<std::string> others = without_project(after->names);
  if (after->names.size() == before.names.size() && std::all_of(others.begin(), others.end(), is_known)) {
    after->names = before.names;
  }
}

}  // namespace

void SetStack(const ComposeCluster& cluster, RunConfig* config) {
  CHECK(!config->provenance.compose.empty());
  const std::vector<std::string>& left_out = config->provenance.left_out;
  for (const ContainerNode& service : cluster.nodes) {
    if (std::find(left_out.begin(), left_out.end(), service.name) != left_out.end()) continue;
    NodeConfig& node = IsContainer(config->nodes, service.name) ? *FindNode(config->nodes, service.name)
                                                                : AddNode({service.name}, &config->nodes);
    node.program = service.program;
    node.container = service.container;
  }
  RecordInputs(cluster, config);
}

absl::StatusOr<ComposeCluster> ReadStack(const RunConfig& config, const StackVersion& version) {
  EnterUserNamespace();
  const Console console;
  ImageStore store(ImageStore::UsualDirectory(), console);
  std::map<std::string, Image> of_archives;
  for (const std::string& archive : version.archives) {
    const absl::StatusOr<std::map<std::string, Image>> images = store.Borrow(archive);
    if (!images.ok()) return images.status();
    for (const auto& [name, image] : *images) of_archives[name] = image;
  }
  const RecordedEnvironment environment(config);
  return ReadCompose(version.compose, [&](const std::string& reference) -> absl::StatusOr<Image> {
    if (const auto found = of_archives.find(WholeName(reference)); found != of_archives.end()) return found->second;
    absl::StatusOr<Image> image = store.Find(reference);
    // A copy of the project in another directory names its built images differently, and those images may not exist.
    for (const NodeConfig& node : config.nodes) {
      const std::string name = node.container.has_value() ? node.container->image : "";
      const std::string ending = Concat("-", node.name);
      if (!absl::IsNotFound(image.status()) || !reference.ends_with(ending) || !name.ends_with(ending)) continue;
      const auto found = of_archives.find(WholeName(name));
      if (found != of_archives.end() || version.is_same_project) {
        image = found == of_archives.end() ? store.Find(name) : found->second;
      }
    }
    return image;
  });
}

absl::StatusOr<RunConfig> WithStack(RunConfig config, const ComposeCluster& cluster) {
  const NodeList before = config.nodes;
  SetStack(cluster, &config);
  for (const NodeConfig& node : before) {
    if (!node.container.has_value()) continue;
    const auto is_this = [&](const ContainerNode& service) { return service.name == node.name; };
    if (std::any_of(cluster.nodes.begin(), cluster.nodes.end(), is_this)) {
      KeepNamesOfProject(cluster.project, *node.container, &*FindNode(config.nodes, node.name)->container);
      continue;
    }
    if (node.traits.runs_test) {
      return absl::FailedPreconditionError(
          Concat("The test runs in the service ", node.name, ", which the compose file lacks."));
    }
    config = WithoutNode(WithoutNode(std::move(config), node.name), node.name + kAdapterEnding);
    std::erase(config.provenance.left_out, node.name);
  }
  if (HasNode(config, &NodeTraits::runs_test)) DisableTestCommands(&config);
  if (absl::Status status = CheckRun(config); !status.ok()) return status;
  return config;
}

absl::Status CheckReplayOptions(const RunConfig& stored, const StackOfReplay& stack, bool replaces_program) {
  const bool has_engine = HasNode(stored, &NodeTraits::creates_containers);
  if (has_engine && !stack.archives.empty()) {
    return absl::InvalidArgumentError("--images does not apply to this run; use `gyre images add FILE`.");
  }
  if (stored.provenance.compose.empty() && !has_engine && !stack.archives.empty()) {
    return absl::InvalidArgumentError("--images applies only to Compose runs; this run uses --bin.");
  }
  if (!stored.provenance.compose.empty() && replaces_program) {
    return absl::InvalidArgumentError(
        "--bin does not apply to a Compose run. Rebuild the image, or use --images FILE.");
  }
  if (!stored.pack.empty() && !stack.archives.empty()) {
    return absl::InvalidArgumentError(
        "A pack has its own images. To use others, run `gyre save PACK FILE` in your checkout, and replay FILE.");
  }
  if (stack.is_recorded && !stack.archives.empty()) {
    return absl::InvalidArgumentError("Give --images or --as-recorded, not both.");
  }
  return absl::OkStatus();
}

absl::StatusOr<RunConfig> ConfigOfReplay(const RunConfig& stored, const StackOfReplay& stack,
                                         std::vector<std::string>* notes) {
  absl::StatusOr<RunConfig> config = WithSecrets(stored);
  if (!config.ok() || stack.is_recorded || !stored.pack.empty()) return config;
  if (HasNode(stored, &NodeTraits::creates_containers)) UseCurrentImages(&*config, notes);
  if (stored.provenance.compose.empty()) return config;
  StackVersion version{.compose = stored.provenance.compose, .is_same_project = true};
  std::ranges::copy_if(stored.provenance.archives, std::back_inserter(version.archives), Exists);
  version.archives.insert(version.archives.end(), stack.archives.begin(), stack.archives.end());
  const absl::StatusOr<ComposeCluster> cluster = ReadStack(*config, version);
  if (cluster.ok()) {
    config->provenance.archives = version.archives;
    return WithStack(*std::move(config), *cluster);
  }
  if (!stack.archives.empty()) return cluster.status();
  if (stack.needs_project) {
    return absl::FailedPreconditionError(
        Concat("The compose project of this commit cannot be read, or lacks an image. ", cluster.status().message()));
  }
  notes->push_back(Concat(cluster.status().message(), " The replay runs the recorded containers instead."));
  return config;
}

std::vector<std::string> ChangesOfStack(const RunConfig& before, const RunConfig& after) {
  std::set<std::string> changes;
  const Json was = ConfigToJson(before), is = ConfigToJson(after);
  for (const NodeConfig& node : after.nodes) {
    if (!node.container.has_value()) continue;
    if (!IsContainer(before.nodes, node.name)) {
      changes.insert(Concat("the new service ", node.name));
    } else if (FindNode(before.nodes, node.name)->container->digest != node.container->digest) {
      changes.insert(Concat("the image ", node.container->image));
    } else {
      // As stored, so that the values of secrets do not count. An image is identified by its digest.
      Json old = *was.Find("containers")->Find(node.name);
      old.Set("image", node.container->image);
      if (old != *is.Find("containers")->Find(node.name)) changes.insert(Concat("the configuration of ", node.name));
    }
  }
  for (const NodeConfig& node : before.nodes) {
    if (!node.container.has_value() || IsContainer(after.nodes, node.name)) continue;
    changes.insert(Concat("the removed service ", node.name));
  }
  return {changes.begin(), changes.end()};
}

}  // namespace gyre
