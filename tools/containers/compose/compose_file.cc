#include "tools/containers/compose/compose_file.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "tools/base/console.h"
#include "tools/containers/compose/documents.h"
#include "tools/containers/compose/project_files.h"
#include "tools/containers/compose/service_part.h"

namespace gyre::compose {
namespace {

Mount ReadVolumeDefinition(const Yaml::Member& member, Remarks* remarks) {
  const Yaml& volume = member.value;
  CheckKeys("a volume", volume, {"driver", "driver_opts", "external", "labels", "name"}, remarks);
  const Yaml* options = volume.Find("driver_opts");
  const auto option = [&](std::string_view name) { return options == nullptr ? nullptr : options->Find(name); };
  const Yaml* device = option("device");
  const std::string type = option("type") == nullptr ? "none" : option("type")->text;
  if (device != nullptr && (type == "none" || type == "bind")) {
    return {.kind = Mount::Kind::kFiles, .source = PathAt(device->place, device->text)};
  }
  Mount mount = {.kind = type == "tmpfs" ? Mount::Kind::kMemory : Mount::Kind::kVolume, .source = member.name};
  const Yaml* external = volume.Find("external");
  if (type == "tmpfs") {
    if (const Yaml* text = option("o")) ReadMemoryOptions(text->text, text->place, &mount, remarks);
  } else if (device != nullptr || (external != nullptr && external->text != "false")) {
    remarks->Note(member.place, Concat("the volume ", EscapeForTerminal(member.name),
                                       " is created anew: a run does not see its existing data."));
  }
  return mount;
}

// The secrets or the configs, by name.
std::map<std::string, FileDefinition> ReadSharedFiles(std::string_view key, const Yaml& whole, Remarks* remarks) {
  std::map<std::string, FileDefinition> files;
  const Yaml* shared = whole.Find(key);
  if (shared == nullptr) return files;
  for (const auto& [name, place, value] : shared->members) {
    CheckKeys(
        key, value,
        {"content", "driver", "driver_opts", "environment", "external", "file", "labels", "name", "template_driver"},
        remarks);
    FileDefinition& file = files[name];
    if (const Yaml* path = value.Find("file")) {
      file.path = PathAt(path->place, ReadText("file", *path, remarks));
    } else if (const Yaml* content = value.Find("content")) {
      file.content = ReadText("content", *content, remarks);
    } else if (const Yaml* variable = value.Find("environment")) {
      file.variable = ReadText("environment", *variable, remarks);
    }
  }
  return files;
}

// Whether the service has profiles, and none of them is enabled.
bool IsLeftOut(const Yaml::Member& service, const Variables& variables, Remarks* remarks) {
  const Yaml* value = service.value.Find("profiles");
  const Texts profiles = value == nullptr ? Texts() : ReadTexts("profiles", *value, remarks);
  if (profiles.empty()) return false;
  Texts wanted = absl::StrSplit(variables.Find("COMPOSE_PROFILES").value_or(""), ',');
  for (std::string& profile : wanted) absl::StripAsciiWhitespace(&profile);
  const auto is_wanted = [&](const std::string& profile) {
    return std::find(wanted.begin(), wanted.end(), profile) != wanted.end();
  };
  if (is_wanted("*") || std::any_of(profiles.begin(), profiles.end(), is_wanted)) return false;
  remarks->Note(service.place, Concat(EscapeForTerminal(service.name), " is skipped; set COMPOSE_PROFILES=",
                                      EscapeForTerminal(profiles[0]), " to include it."));
  return true;
}

// The directory that the service's image is built from. Empty if the service has no `build`, or builds from a URL.
std::string BuildContextOf(const Yaml& service) {
  const Yaml* build = service.Find("build");
  if (build == nullptr || build->is_null()) return "";
  const Yaml* context = build->is_map() ? build->Find("context") : build;
  if (context == nullptr) return PathAt(build->place, ".");
  return context->text.find(':') == std::string::npos ? PathAt(context->place, context->text) : "";
}

}  // namespace

ComposeFile ReadComposeFiles(const std::vector<std::string>& files, Variables* variables, Remarks* remarks) {
  ComposeFile file = {.directory = DirectoryOf(files[0])};
  const Yaml whole = ReadDocuments(files, variables, remarks);
  if (!remarks->ok()) return file;
  CheckKeys("a compose file", whole,
            {"configs", "models", "name", "networks", "secrets", "services", "version", "volumes"}, remarks);
  file.project = variables->Find("COMPOSE_PROJECT_NAME").value_or("");
  file.networks = ReadNetworkDefinitions(whole, file.project, remarks);
  if (const Yaml* volumes = whole.Find("volumes")) {
    for (const Yaml::Member& each : volumes->members) file.volumes[each.name] = ReadVolumeDefinition(each, remarks);
  }
  file.configs = ReadSharedFiles("configs", whole, remarks);
  file.secrets = ReadSharedFiles("secrets", whole, remarks);
  const Yaml* services = whole.Find("services");
  if (services == nullptr || services->members.empty()) {
    remarks->Refuse({.file = files[0]}, "the file defines no services.");
    return file;
  }
  for (const Yaml::Member& service : services->members) {
    if (IsLeftOut(service, *variables, remarks)) continue;
    file.services.push_back(ReadService(service, remarks));
    if (const Yaml* ports = service.value.Find("ports")) file.ports[service.name] = ReadPortRequests(*ports, remarks);
    file.build_contexts[service.name] = BuildContextOf(service.value);
  }
  if (file.services.empty()) {
    remarks->Refuse({.file = files[0]}, "all services have profiles: set COMPOSE_PROFILES to one of them.");
  }
  return file;
}

}  // namespace gyre::compose
