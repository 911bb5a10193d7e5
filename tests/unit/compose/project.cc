#include "tests/unit/compose/project.h"

#include <doctest/doctest.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"

namespace gyre::compose_test {
namespace {

constexpr std::string_view kPasswd = "root:x:0:0:root:/root:/bin/sh\npostgres:x:999:999::/var/lib/postgresql:/bin/sh\n";
constexpr std::string_view kGroup = "root:x:0:\ndaemon:x:1:\nssl:x:101:postgres\npostgres:x:999:\n";

std::string ShowMount(const Mount& mount) {
  const std::string_view kinds[] = {"files", "volume", "memory", "text"};
  return Concat(kinds[static_cast<size_t>(mount.kind)], " ", mount.source, ":", mount.target,
                mount.read_only ? " read-only" : "");
}

std::string ShowUser(const User& user) {
  return Concat(user.id, ":", user.group, user.groups.empty() ? "" : "+", absl::StrJoin(user.groups, "+"), " in ",
                user.home);
}

std::string ShowHealth(const HealthCheck& health) {
  return Concat(absl::StrJoin(health.command, "|"), " every ", ToString(health.interval), " up to ",
                ToString(health.timeout), ", ", health.retries, " times, from ", ToString(health.start_period),
                " each ", ToString(health.start_interval));
}

std::string ShowDependency(const Dependency& dependency) {
  const std::string_view ends[] = {"starts", "is healthy", "ends well"};
  return Concat(dependency.node, " ", ends[static_cast<size_t>(dependency.until)]);
}

std::string ShowRestart(const Restart& restart) {
  const std::string_view when[] = {"never", "on failure", "always"};
  return Concat(when[static_cast<size_t>(restart.when)], restart.most == 0 ? "" : Concat(", ", restart.most, " times"));
}

std::string ShowAddress(uint32_t address) {
  return Concat(address >> 24, ".", address >> 16 & 255, ".", address >> 8 & 255, ".", address & 255);
}

// Lines of "label value".
class Lines {
 public:
  void Add(std::string_view label, std::string_view value) { text_ += Concat("  ", label, " ", value, "\n"); }
  template <typename Value, typename Show>
  void AddAll(std::string_view label, const std::vector<Value>& values, const Show& show) {
    for (const Value& value : values) Add(label, show(value));
  }
  const std::string& text() const { return text_; }

 private:
  std::string text_;
};

// Names that are made from the project's name are left out.
std::string ShowNode(const ContainerNode& node, const std::string& project) {
  const Container& container = node.container;
  const auto same = [](const std::string& text) { return text; };
  Lines lines;
  const std::string words =
      Concat(node.program.bin, node.program.args.empty() ? "" : "|", absl::StrJoin(node.program.args, "|"));
  if (words != "/bin/app") lines.Add("runs", words);
  for (const auto& [name, value] : node.program.env) {
    const bool is_usual =
        name == "PATH" || (name == "HOME" && value == container.user.home) ||
        (name == "HOSTNAME" && value == (container.host_name.empty() ? node.name : container.host_name));
    if (!is_usual) lines.Add("env", Concat(name, "=", value));
  }
  if (container.image != "app") lines.Add("image", container.image);
  if (container.directory != "/") lines.Add("in", container.directory);
  if (container.user != User{.home = "/root"}) lines.Add("user", ShowUser(container.user));
  if (!container.host_name.empty()) lines.Add("host", container.host_name);
  for (const std::string& name : container.names) {
    const bool is_usual = name.starts_with(project + "-") || name.contains(Concat(".", project, "_"));
    if (!is_usual) lines.Add("also", name);
  }
  if (container.address != 0) lines.Add("address", ShowAddress(container.address));
  lines.AddAll("mount", container.mounts, ShowMount);
  if (container.health != HealthCheck()) lines.Add("health", ShowHealth(container.health));
  lines.AddAll("after", container.after, ShowDependency);
  if (container.restart != Restart()) lines.Add("restart", ShowRestart(container.restart));
  lines.AddAll("then", container.after_start, [](const auto& command) { return absl::StrJoin(command, "|"); });
  lines.AddAll("test", container.test_commands, same);
  lines.AddAll("spared", container.spared_from, same);
  return lines.text();
}

}  // namespace

Project::Project() : path_("/tmp/gyre-compose-XXXXXX") {
  REQUIRE(mkdtemp(path_.data()) != nullptr);
  app_.entrypoint = {"/bin/app"};
  Write("image/etc/passwd", std::string(kPasswd));
  Write("image/etc/group", std::string(kGroup));
}

Project::~Project() { std::filesystem::remove_all(path_); }

void Project::Write(const std::string& path, const std::string& text) const {
  const std::string whole = Concat(path_, "/", path);
  REQUIRE(MakeDirectories(whole.substr(0, whole.rfind('/'))).ok());
  REQUIRE(WriteFileAtomically(whole, text).ok());
}

void Project::WriteProgram(const std::string& path) const {
  Write(path, "#!/bin/sh\n");
  REQUIRE(chmod(Concat(path_, "/", path).c_str(), 0755) == 0);
}

absl::StatusOr<ComposeCluster> Project::Read(const std::vector<std::string>& files) const {
  std::vector<std::string> paths;
  paths.reserve(files.size());
  for (const std::string& file : files) paths.push_back(Concat(path_, "/", file));
  return ReadCompose(paths, [&](const std::string& reference) -> absl::StatusOr<Image> {
    if (reference != "app" && std::find(others_.begin(), others_.end(), reference) == others_.end()) {
      return absl::NotFoundError(Concat("there is no image ", reference, "."));
    }
    return Image{.digest = "sha256:1",
                 .root = Concat(path_, "/image"),
                 .config = app_,
                 .built = built_,
                 .is_current = is_current_};
  });
}

std::string Project::Told(const std::vector<std::string>& files) const {
  const absl::StatusOr<ComposeCluster> cluster = Read(files);
  std::string told;
  if (cluster.ok()) {
    for (const ContainerNode& node : cluster->nodes) told += Concat(node.name, "\n", ShowNode(node, cluster->project));
    for (const std::string& note : cluster->notes) told += Concat(note, "\n");
  } else {
    told = std::string(cluster.status().message());
  }
  return absl::StrReplaceAll(told, {{Concat(path_, "/"), ""}});
}

std::string Project::Told(const std::string& text) const {
  Write("docker-compose.yaml", text);
  return Told(std::vector<std::string>{"docker-compose.yaml"});
}

std::string Project::ToldOfService(const std::string& lines) const {
  std::string text = "services:\n  a:\n    image: app\n";
  for (const std::string& line : std::vector<std::string>(absl::StrSplit(lines, '\n')))
    text += Concat("    ", line, "\n");
  std::string told = Told(text);
  return told.starts_with("a\n") ? told.substr(2) : told;
}

}  // namespace gyre::compose_test
