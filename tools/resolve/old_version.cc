#include "tools/resolve/old_version.h"

#include <filesystem>
#include <system_error>
#include <tuple>
#include <utility>

#include "absl/strings/str_split.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/console.h"
#include "tools/resolve/node_command.h"
#include "tools/resolve/provenance.h"
#include "tools/resolve/run_options.h"
#include "tools/resolve/stack.h"

namespace gyre {
namespace {

// The old program, with the new one's arguments unless `text` has its own: "java -jar /old/app.jar".
absl::StatusOr<Program> OldProgram(std::string_view option, const std::string& text, const RunConfig& config) {
  Words words = {text};
  if (!Exists(text)) {
    const absl::StatusOr<NodeCommand> command = ParseNodeCommand(
        option, Concat("=", text), config.directory.empty() ? LocalFiles::kProgram : LocalFiles::kNone);
    if (!command.ok() || !command->variables.empty()) {
      return absl::InvalidArgumentError(Concat(option, " takes a program, such as ./old or 'java -jar /old/app.jar'."));
    }
    words = command->words;
  }
  Program old = config.program;
  old.bin = words[0];
  std::vector<std::string> notes;  // --bin already produced the same notes
  const absl::Status found = FindProgram(option, &old, &notes);
  if (!found.ok() && text.starts_with("HEAD")) {
    return absl::InvalidArgumentError(Concat(option, " takes a program, not a commit: run `git worktree add /tmp/old ",
                                             ShellWord(text), "`, build it there, and give the program's path."));
  }
  if (!found.ok()) return found;
  if (words.size() == 1 && config.program.is_script()) {
    return absl::InvalidArgumentError(
        Concat(option, ": bash runs the new version, so give the old version's whole command."));
  }
  if (words.size() > 1) old.args.assign(words.begin() + 1, words.end());
  return old;
}

// `text` lists compose files, archives of images, or the directory of another checkout.
absl::StatusOr<StackVersion> OldStackVersion(std::string_view option, const std::string& text,
                                             const RunConfig& config) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  StackVersion version;
  std::vector<std::string> of_checkout;  // its copies of the new version's archives
  for (const std::string& part : std::vector<std::string>(absl::StrSplit(text, ','))) {
    const fs::path path = fs::absolute(part, ignored).lexically_normal();
    if (part.empty() || !Exists(path)) {
      return absl::NotFoundError(Concat(option, ": there is no ", ShellWord(part),
                                        ". Give the directory of the old "
                                        "checkout, its compose file, or an archive of its images."));
    }
    if (!IsDirectory(path)) {
      const bool is_compose = path.extension() == ".yaml" || path.extension() == ".yml";
      (is_compose ? version.compose : version.archives).push_back(path);
      continue;
    }
    const auto in_checkout = [&](const std::string& file) {
      const fs::path here = RealPathOf(".");
      return (MoveToCheckout(path).ToReal(here) / fs::path(file).lexically_relative(here)).lexically_normal();
    };
    for (const std::string& file : config.provenance.compose) version.compose.push_back(in_checkout(file));
    for (const std::string& file : config.provenance.archives) {
      if (Exists(in_checkout(file))) of_checkout.push_back(in_checkout(file));
    }
  }
  if (version.compose.empty()) version.compose = config.provenance.compose;
  version.archives.insert(version.archives.begin(), of_checkout.begin(), of_checkout.end());
  return version;
}

absl::StatusOr<ComposeCluster> OldStack(std::string_view option, const std::string& text, const RunConfig& config) {
  const absl::StatusOr<StackVersion> version = OldStackVersion(option, text, config);
  if (!version.ok()) return version.status();
  absl::StatusOr<ComposeCluster> cluster = ReadStack(config, *version);
  const absl::StatusOr<RunConfig> old = cluster.ok() ? WithStack(config, *cluster) : cluster.status();
  if (!old.ok()) return absl::Status(old.status().code(), Concat(option, ": ", old.status().message()));
  return cluster;
}

}  // namespace

Relocation MoveToCheckout(const std::string& directory) {
  const std::string here = RealPathOf(".");
  const Relocation of_root = {{{Project::Around(here).root(), RealPathOf(directory)}}};
  if (IsDirectory(of_root.ToReal(here))) return of_root;
  return {{{here, RealPathOf(directory)}}};
}

void TakeServers(const RunConfig& source, RunConfig* config) {
  const bool has_services = HasNamedServices(source.nodes) || HasNamedServices(config->nodes);
  const auto has_own_job = [&](const NodeConfig& node) {
    return node.traits.listens && (has_services || node.program);
  };
  for (const NodeConfig& node : NodeList(config->nodes)) {
    if (has_own_job(node) && FindNode(source.nodes, node.name) == nullptr) {
      *config = WithoutNode(*config, node.name);
      std::erase(config->provenance.left_out, node.name);
    }
  }
  // Services start in the order of the list.
  if (has_services) std::erase_if(config->nodes, has_own_job);
  for (const NodeConfig& node : source.nodes) {
    if (!node.traits.is_server || node.container.has_value()) continue;
    if (NodeConfig* const same = FindNode(config->nodes, node.name)) {
      if (!same->container.has_value()) std::tie(same->program, same->service) = std::tie(node.program, node.service);
    } else if (has_own_job(node) && std::ranges::count(config->provenance.left_out, node.name) == 0) {
      config->nodes.insert(std::ranges::find_if(config->nodes, [](const auto& each) { return !each.traits.is_server; }),
                           node);
    }
  }
  config->program = source.program;
  config->files = source.files;
  config->directory = source.directory;
  config->project = source.project;
  config->serve_as = source.serve_as;
  for (const Secret& secret : source.secrets) {
    if (std::ranges::count(config->secrets, secret.name, &Secret::name) == 0) config->secrets.push_back(secret);
  }
}

std::vector<std::string> OldVersion::UncomparedIn(const RunConfig& config) const {
  const Project project = ProjectOfRun(config);
  const auto is_in_project = [&](const std::string& path) { return project.Contains(path); };
  std::vector<std::string> names;
  for (const NodeConfig& node : config.nodes) {
    if (!std::holds_alternative<Program>(version_) || !node.service.has_value() || !node.program.has_value()) continue;
    const bool has_files = !config.directory.empty() || !config.files.empty();
    if (has_files || is_in_project(node.program->bin) || std::ranges::any_of(node.program->args, is_in_project))
      names.push_back(node.name);
  }
  return names;
}

absl::StatusOr<OldVersion> OldVersion::Of(std::string_view option, const std::string& text, const RunConfig& config) {
  if (config.provenance.compose.empty()) {
    absl::StatusOr<Program> program = OldProgram(option, text, config);
    if (!program.ok()) return program.status();
    return OldVersion(*std::move(program));
  }
  absl::StatusOr<ComposeCluster> cluster = OldStack(option, text, config);
  if (!cluster.ok()) return cluster.status();
  return OldVersion(*std::move(cluster));
}

RunConfig OldVersion::In(RunConfig config) const {
  if (const Program* program = std::get_if<Program>(&version_)) {
    static_cast<Program&>(config.program) = *program;
    return config;
  }
  if (const RunConfig* run = std::get_if<RunConfig>(&version_)) {
    TakeServers(*run, &config);
    return config;
  }
  absl::StatusOr<RunConfig> old = WithStack(std::move(config), std::get<ComposeCluster>(version_));
  CHECK_THAT(old.ok(), old.status().ToString());
  return *std::move(old);
}

}  // namespace gyre
