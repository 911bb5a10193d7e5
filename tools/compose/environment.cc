#include "tools/compose/environment.h"

#include <map>

#include "sim/base/file.h"
#include "tools/terminal/console.h"

namespace gyre::compose {
namespace {

constexpr std::string_view kSearchPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

Pairs VariablesOf(const VariableFile& file, const Variables& variables, Remarks* remarks) {
  if (!Exists(file.path)) {
    if (file.is_required) remarks->Refuse(file.place, Concat("there is no ", EscapeForTerminal(file.path), "."));
    return {};
  }
  const Definitions read = ReadVariables(file.path, variables, remarks);
  return {read.begin(), read.end()};
}

}  // namespace

Environment EnvironmentOf(const Service& service, const Image& image, const std::string& host_name,
                          const std::string& home, const Variables& variables, Remarks* remarks) {
  std::map<std::string, std::string> all = {{"HOSTNAME", host_name}, {"PATH", std::string(kSearchPath)}};
  for (const auto& [name, value] : image.config.env) all[name] = value;
  const auto add = [&](const Pairs& pairs) {
    for (const auto& [name, value] : pairs) {
      const std::optional<std::string> given = value ? value : variables.Find(name);
      if (given) all[name] = *given;
      if (!given) all.erase(name);
    }
  };
  for (const VariableFile& file : service.env_files) add(VariablesOf(file, variables, remarks));
  add(service.environment);
  all.emplace("HOME", home);
  return {all.begin(), all.end()};
}

}  // namespace gyre::compose
