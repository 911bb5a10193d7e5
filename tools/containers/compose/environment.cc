#include "tools/containers/compose/environment.h"

#include <map>
#include <set>

#include "sim/base/file.h"
#include "tools/base/console.h"

namespace gyre::compose {
namespace {

constexpr std::string_view kSearchPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

// In an env_file, ${NAME} is looked up in the project's variables, then in the service's `environment`, and then in the
// lines of its env files so far.
Definitions ReadEnvFiles(const Service& service, const Variables& variables, Remarks* remarks) {
  Variables of_service(&variables);
  for (const auto& [name, value] : service.environment) {
    if (value) of_service.Set(name, *value);
  }
  Variables of_files(&of_service);
  Definitions all;
  std::set<std::string> seen;  // a file that is listed twice keeps its first position
  for (const VariableFile& file : service.env_files) {
    if (!seen.insert(file.path).second) continue;
    if (!Exists(file.path)) {
      if (file.is_required) remarks->Refuse(file.place, Concat("cannot find ", EscapeForTerminal(file.path), "."));
      continue;
    }
    const Definitions read = ReadVariables(file.path, ComposeVariable::Source::kEnvFile, &of_files, remarks);
    all.insert(all.end(), read.begin(), read.end());
  }
  return all;
}

}  // namespace

Environment EnvironmentOf(const Service& service, const Image& image, const std::string& host_name,
                          const std::string& home, const Variables& variables, Remarks* remarks) {
  std::map<std::string, std::string> all = {{"HOSTNAME", host_name}, {"PATH", std::string(kSearchPath)}};
  for (const auto& [name, value] : image.config.env) all[name] = value;
  for (const auto& [name, value] : ReadEnvFiles(service, variables, remarks)) all[name] = value;
  for (const auto& [name, value] : service.environment) {
    const std::optional<std::string> given = value ? value : variables.Find(name);
    if (given) all[name] = *given;
    if (!given) all.erase(name);
  }
  all.emplace("HOME", home);
  return {all.begin(), all.end()};
}

}  // namespace gyre::compose
