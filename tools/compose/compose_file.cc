#include "tools/compose/compose_file.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "tools/compose/documents.h"
#include "tools/compose/project_files.h"
#include "tools/compose/service_part.h"
#include "tools/terminal/console.h"

namespace gyre::compose {
namespace {

void ReadSharedVolumes(const Yaml& volumes, ComposeFile* file, Remarks* remarks) {
  for (const auto& [name, place, volume] : volumes.members) {
    CheckKeys("a volume", volume, {"driver", "driver_opts", "external", "labels", "name"}, remarks);
    const Yaml* options = volume.Find("driver_opts");
    const Yaml* device = options == nullptr ? nullptr : options->Find("device");
    const Yaml* type = options == nullptr ? nullptr : options->Find("type");
    const bool is_folder = device != nullptr && (type == nullptr || type->text == "none" || type->text == "bind");
    file->folders[name] = is_folder ? PathAt(device->place, device->text) : "";
  }
}

// The files of secrets or configs, by name.
std::map<std::string, std::string> ReadSharedFiles(std::string_view key, const Yaml& whole, Remarks* remarks) {
  std::map<std::string, std::string> files;
  const Yaml* shared = whole.Find(key);
  if (shared == nullptr) return files;
  for (const auto& [name, place, value] : shared->members) {
    CheckKeys(
        key, value,
        {"content", "driver", "driver_opts", "environment", "external", "file", "labels", "name", "template_driver"},
        remarks);
    const Yaml* file = value.Find("file");
    files[name] = file == nullptr ? "" : PathAt(file->place, ReadText("file", *file, remarks));
  }
  return files;
}

// Whether the service has profiles, and none of them is asked for.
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
  remarks->Note(service.place, Concat(EscapeForTerminal(service.name), " is left out; COMPOSE_PROFILES=",
                                      EscapeForTerminal(profiles[0]), " includes it."));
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
  if (const Yaml* volumes = whole.Find("volumes")) ReadSharedVolumes(*volumes, &file, remarks);
  file.configs = ReadSharedFiles("configs", whole, remarks);
  file.secrets = ReadSharedFiles("secrets", whole, remarks);
  const Yaml* services = whole.Find("services");
  if (services == nullptr || services->members.empty()) {
    remarks->Refuse({.file = files[0]}, "there are no services in it.");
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
