#include "tools/store/private_variables.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/containers/compose/variables.h"
#include "tools/resolve/environment.h"
#include "tools/resolve/user_command.h"
#include "tools/secrets/detection.h"
#include "tools/secrets/masking.h"
#include "tools/store/committed_files.h"

namespace gyre {
namespace {

// The usual variables of a login, and those that gyre sets.
constexpr std::string_view kOrdinaryVariables[] = {"ANTITHESIS_SDK_LOCAL_OUTPUT",
                                                   "CI",
                                                   "DOCKER_HOST",
                                                   "GOFLAGS",
                                                   "HOME",
                                                   "LANG",
                                                   "LANGUAGE",
                                                   "LC_ALL",
                                                   "LC_CTYPE",
                                                   "LD_LIBRARY_PATH",
                                                   "LOGNAME",
                                                   "NODE_ENV",
                                                   "PATH",
                                                   "PWD",
                                                   "SHELL",
                                                   "TESTCONTAINERS_CONNECTION_MODE",
                                                   "TESTCONTAINERS_HOST_OVERRIDE",
                                                   "TMPDIR",
                                                   "TZ",
                                                   "USER"};
constexpr std::string_view kBlankStart = "{{blank:";
constexpr size_t kMaxSwitchBytes = 3;

bool IsShareable(const PrivateVariable& variable) {
  const std::string& value = variable.value;
  const std::vector<std::string> paths = absl::StrSplit(value, ':');
  const auto exists = [](const std::string& path) { return path.starts_with('/') && Exists(path); };
  return std::ranges::count(kOrdinaryVariables, variable.name) > 0 || variable.name.starts_with("GYRE_") ||
         value.size() <= kMaxSwitchBytes || value == "true" || value == "false" || std::ranges::all_of(paths, exists);
}

// gyre records the command line, but only the resulting environment of gyre.toml.
bool IsTyped(const RunConfig& config, const PrivateVariable& variable) {
  if (WasTyped(config, Concat(variable.name, "=", variable.value))) return true;
  const bool inherits = std::ranges::any_of(config.nodes, [](const auto& node) { return node.workspace.has_value(); });
  return !inherits && variable.value.size() < kMinSearchedSecretBytes &&
         CallersVariable(variable.name.c_str()) != variable.value;
}

void AddVariablesOfCompose(const RunConfig& config, const std::string& project, std::vector<PrivateVariable>* all) {
  for (const std::string& text : config.input_variables) {
    const size_t equals = text.find('=');
    if (equals != std::string::npos) all->push_back({text.substr(0, equals), text.substr(equals + 1), true});
  }
  std::set<std::string> files(config.input_files.begin(), config.input_files.end());
  for (const Secret& secret : config.secrets) files.insert(secret.file);
  if (!HasContainers(config.nodes)) return;
  const CommittedFiles committed(project);
  for (const std::string& file : files) {
    if (file.empty() || file.ends_with(".yml") || file.ends_with(".yaml")) continue;
    if (committed.Has(file, ReadFile(file).value_or(""))) continue;
    compose::Variables scope;
    compose::Remarks remarks;
    for (const auto& [name, value] :
         compose::ReadVariables(file, ComposeVariable::Source::kEnvFile, &scope, &remarks)) {
      all->push_back({name, value, true, file});
    }
  }
}

void BlankTexts(const PrivateVariable& variable, const std::string& blank, Json* json) {
  if (json->is_array()) {
    for (Json& element : json->AsArray()) BlankTexts(variable, blank, &element);
  } else if (json->is_object()) {
    for (auto& [name, value] : json->AsObject()) BlankTexts(variable, blank, &value);
  } else if (*json == Json(Concat(variable.name, "=", variable.value))) {
    *json = Concat(variable.name, "=", blank);
  } else if (json->is_string() && variable.is_of_compose && variable.value.size() >= kMinSearchedSecretBytes) {
    *json = absl::StrReplaceAll(json->AsString(), {{variable.value, blank}});
  }
}

std::string RestorableBlankOf(const std::string& value) {
  return Concat(kBlankStart, value.size(), ":", MakeSecret("", value).checksum, "}}");
}

}  // namespace

std::vector<PrivateVariable> PrivateVariablesOf(const RunConfig& config, const std::string& project) {
  std::vector<PrivateVariable> all;
  for (const Program* program : ProgramsOf(config)) {
    for (const auto& [name, value] : program->env) {
      if (!IsTyped(config, {name, value})) all.push_back({name, value});
    }
  }
  AddVariablesOfCompose(config, project, &all);
  std::vector<PrivateVariable> found;
  for (PrivateVariable& variable : all) {
    const bool is_secret = std::ranges::count(config.secrets, variable.value, &Secret::value) > 0;
    const bool is_blank = variable.value.find_first_not_of('x') == std::string::npos;
    if (is_secret || is_blank || IsShareable(variable) || std::ranges::count(found, variable) > 0) continue;
    found.push_back(std::move(variable));
  }
  return found;
}

void AddSecretVariables(const RunConfig& config, std::vector<PrivateVariable>* variables) {
  for (const Secret& secret : config.secrets) {
    variables->push_back({.name = secret.name, .value = secret.value, .is_secret = true});
  }
}

absl::StatusOr<RunConfig> WithBlanks(RunConfig config, const std::vector<PrivateVariable>& variables, BlankForm blank) {
  if (variables.empty()) return config;
  const auto is_blank = [&](const Secret& secret) {
    return std::ranges::count(variables,
                              PrivateVariable{.name = secret.name, .value = secret.value, .is_secret = true}) > 0;
  };
  std::vector<Secret> secrets = config.secrets;
  Json json = ConfigToJson(config);
  for (Secret& secret : config.secrets) {
    if (is_blank(secret)) secret.value.assign(secret.value.size(), 'x');
  }
  // A configuration that was read from a file keeps its placeholders.
  if (std::ranges::count(secrets, "", &Secret::value) == 0) RevealSecrets(config.secrets, &json);
  std::erase_if(secrets, is_blank);
  for (const PrivateVariable& variable : variables) {
    const bool is_restorable = blank == BlankForm::kRestorable && !variable.is_of_compose;
    BlankTexts(variable, is_restorable ? RestorableBlankOf(variable.value) : std::string(variable.value.size(), 'x'),
               &json);
  }
  absl::StatusOr<RunConfig> blanked = ConfigFromJson(json);
  if (blanked.ok()) blanked->secrets = std::move(secrets);
  return blanked;
}

void RestoreBlanks(Environment* env) {
  constexpr size_t kMaxVariableBytes = 128 << 10;  // Linux's limit
  for (auto& [name, value] : *env) {
    if (!value.starts_with(kBlankStart)) continue;
    const std::string own = CallersVariable(name.c_str());
    const std::string digits = value.substr(kBlankStart.size(), value.rfind(':') - kBlankStart.size());
    size_t size = 0;
    if (!absl::SimpleAtoi(digits, &size) || size > kMaxVariableBytes) continue;
    value = own.empty() ? std::string(size, 'x') : own;
  }
}

void TakeBlanksFromCaller(RunConfig* config) {
  std::vector<Program*> programs = ProgramsOf(*config);
  for (NodeConfig& node : config->nodes) {
    if (node.container.has_value() && node.program.has_value()) programs.push_back(&*node.program);
  }
  for (Program* program : programs) {
    for (auto& [name, value] : program->env) {
      const std::string own = CallersVariable(name.c_str());
      if (value.size() <= kMaxSwitchBytes || value.find_first_not_of('x') != std::string::npos || own.empty()) continue;
      value = own;
      if (std::ranges::count(config->secrets, name, &Secret::name) == 0 && HoldsCredential({name, own}))
        config->secrets.push_back(MakeSecret(name, own));
    }
  }
}

bool HoldsCredential(const PrivateVariable& variable) {
  return LooksSecret(variable.name, variable.value) || !PasswordsIn(variable.value).empty() ||
         HasPrivateKey(variable.value);
}

}  // namespace gyre
