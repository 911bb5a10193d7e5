#include "tools/run/secrets.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "tools/base/console.h"
#include "tools/containers/compose/variables.h"
#include "tools/secrets/detection.h"
#include "tools/secrets/masking.h"
#include "tools/secrets/value_masker.h"
#include "tools/trace/service_call.h"

namespace gyre {
namespace {

// The nested fields of run.json's config that gyre reads without the secrets: names, paths and keywords.
constexpr std::string_view kSafeNestedFields[] = {
    "after", "archives", "date",  "digest", "directory", "files",   "hidden", "home",   "image",
    "kind",  "left-out", "names", "node",   "nodes",     "restart", "source", "target", "test-commands"};

enum class TextScope : uint8_t { kAll, kUnsafe };

void EditTexts(Json* json, TextScope scope, absl::FunctionRef<std::string(const std::string&)> edit) {
  if (json->is_string()) *json = edit(json->AsString());
  if (json->is_array()) {
    for (Json& element : json->AsArray()) EditTexts(&element, scope, edit);
  }
  if (!json->is_object()) return;
  for (auto& [name, value] : json->AsObject()) {
    // The fields of "containers" are named by the user, and are objects.
    const bool is_safe = !value.is_object() && std::ranges::count(kSafeNestedFields, name) > 0;
    if (scope == TextScope::kAll || !is_safe) EditTexts(&value, scope, edit);
  }
}

// A password that is an ordinary word, such as "postgres", is not replaced within a longer word, such as "postgresql".
bool IsSecretAt(const std::string& text, size_t at, const std::string& value) {
  const auto is_letter = [](char c) { return absl::ascii_islower(static_cast<unsigned char>(c)); };
  if (value.empty() || text.compare(at, value.size(), value) != 0) return false;
  return !std::all_of(value.begin(), value.end(), is_letter) ||
         ((at == 0 || !is_letter(text[at - 1])) && !is_letter(text[at + value.size()]));
}

std::string WithPlaceholders(const std::string& text, const std::vector<Secret>& secrets) {
  std::string hidden;
  for (size_t at = 0; at < text.size();) {
    // The longest value wins, because a URL may contain a password. Among equal values, a preceding NAME= decides.
    const Secret* found = nullptr;
    for (const Secret& secret : secrets) {
      if (!IsSecretAt(text, at, secret.value)) continue;
      const bool is_named = text.starts_with(Concat(secret.name, "="));
      if (found == nullptr || secret.value.size() + (is_named ? 1 : 0) > found->value.size()) found = &secret;
    }
    hidden += found == nullptr ? text.substr(at, 1) : PlaceholderOf(*found);
    at += found == nullptr ? 1 : found->value.size();
  }
  return hidden;
}

std::optional<std::string> ValueInFile(const Secret& secret) {
  compose::Variables scope;
  compose::Remarks remarks;
  std::optional<std::string> found;
  for (auto& [name, value] : compose::ReadVariables(secret.file, ComposeVariable::Source::kEnvFile, &scope, &remarks)) {
    if (name == secret.name) found = std::move(value);
  }
  return found;
}

// Adds the passwords inside the secrets. That of DATABASE_URL has the name DATABASE_URL.1, and decoded DATABASE_URL.2.
std::vector<Secret> WithPasswords(const std::vector<Secret>& secrets) {
  std::vector<Secret> all = secrets;
  for (const Secret& secret : secrets) {
    int number = 0;
    for (const std::string& password : PasswordsIn(secret.value)) {
      for (const std::string& form : {password, WithoutEscapes(password)}) {
        const std::string name = Concat(secret.name, ".", ++number);
        if (form.size() >= kMinSearchedSecretBytes) all.push_back({name, form, "", secret.checksum});
      }
    }
  }
  return all;
}

absl::Status MissingSecretsError(const std::vector<std::string>& names) {
  return absl::FailedPreconditionError(Concat("This run needs ", EscapeForTerminal(absl::StrJoin(names, ", ")),
                                              ": gyre does not store secrets. Set ", names.size() == 1 ? "it" : "them",
                                              " in the environment."));
}

}  // namespace

std::string PlaceholderOf(const Secret& secret) { return Concat("{{secret:", secret.name, ":", secret.checksum, "}}"); }

Secret MakeSecret(std::string name, std::string value, std::string file) {
  std::string checksum = DigestOf(value).Hex().substr(0, 2);
  return {std::move(name), std::move(value), std::move(file), std::move(checksum)};
}

void AddPassedSecrets(const std::vector<std::string>& env_options, std::vector<Secret>* secrets) {
  for (const std::string& option : env_options) {
    const std::string name = option.substr(0, option.find('='));
    const char* const value = std::getenv(name.c_str());
    if (value == nullptr || (option != name && option != Concat(name, "=", value))) continue;
    if (LooksSecret(name, value) ? option == name : HasPassword(value)) secrets->push_back(MakeSecret(name, value));
  }
}

void NoteTypedSecrets(const std::vector<std::string>& words) {
  for (size_t i = 1; i < words.size() && words[i] != "--"; ++i) {
    if (words[i - 1] != "--env" && !words[i].starts_with("--env=")) continue;
    const std::pair<std::string, std::string> variable =
        absl::StrSplit(absl::StripPrefix(words[i], "--env="), absl::MaxSplits('=', 1));
    const auto& [name, value] = variable;
    // Tests often have a URL with a short password, or with none.
    std::string secret = value;
    if (const size_t at = value.rfind('@'); at != std::string::npos && value.find("://") < at) {
      const size_t start = value.find_last_of(":/", at) + 1;
      secret = value.substr(start, at - start);
    }
    const bool is_searched = secret.size() >= kMinSearchedSecretBytes && !value.starts_with('/');
    if ((is_searched && LooksSecret(name, value)) || HasPassword(value)) setenv(name.c_str(), value.c_str(), 1);
  }
}

std::vector<Secret> CallersSecrets() {
  std::vector<Secret> secrets;
  for (char** each = environ; *each != nullptr; ++each) {
    const std::string variable = *each;
    const std::string name = variable.substr(0, variable.find('='));
    const std::string value = variable.substr(std::min(name.size() + 1, variable.size()));
    // A variable such as SSH_AUTH_SOCK holds a path.
    const bool is_searched = value.size() >= kMinSearchedSecretBytes && !value.starts_with('/');
    if (is_searched && (LooksSecret(name, value) || HasPassword(value))) secrets.push_back(MakeSecret(name, value));
  }
  return secrets;
}

// Values occur in the masked `text` in their order. One that the text lacks at its place is masked in part, or else
// whole.
static void MaskMissingValues(const ValueMasker& masker, std::string_view* text, Json* values) {
  if (values->is_array()) {
    for (Json& each : values->AsArray()) MaskMissingValues(masker, text, &each);
  }
  if (!values->is_string()) return;
  std::string value = values->AsString();
  MaskCredentials(&value);
  masker.Mask(&value);
  const size_t at = text->find(value);
  if (at != std::string_view::npos) text->remove_prefix(at + value.size());
  *values = at == std::string_view::npos ? kMasked : value;
}

static void MaskValuesLikeText(const ValueMasker& masker, std::string_view text, std::string* values) {
  Json list = ValuesToJson(*values);
  MaskMissingValues(masker, &text, &list);
  *values = ValuesFromJson(list);
}

void MaskCalls(const std::vector<Secret>& secrets, ValueMasker* masker, std::vector<ServiceCall>* calls) {
  for (const ServiceCall& call : *calls) {
    for (const std::string& value : call.masked_values) masker->Add(value);
  }
  for (ServiceCall& call : *calls) {
    for (std::string* text : {&call.request, &call.request_body, &call.response, &call.response_body}) {
      call.has_credentials |= masker->Mask(text);
      for (const Secret& secret : secrets) {
        call.has_credentials |= absl::StrReplaceAll({{secret.value, ToAbsl(kMasked)}}, text) > 0;
      }
    }
    if (!call.has_credentials) continue;
    MaskValuesLikeText(*masker, call.request_body.empty() ? call.request : call.request_body, &call.parameters);
    MaskValuesLikeText(*masker, call.response_body.empty() ? call.response : call.response_body, &call.rows);
  }
}

ValueMasker MaskerOf(const std::vector<Secret>& secrets) {
  ValueMasker masker;
  for (const Secret& secret : secrets) masker.AddSecret(secret.value);
  return masker;
}

void HideSecrets(const std::vector<Secret>& secrets, const std::vector<std::string_view>& safe, Json* config) {
  if (secrets.empty()) return;
  for (auto& [name, value] : config->AsObject()) {
    if (std::ranges::count(safe, name) > 0) continue;
    // A workload may take a password out of a URL. A printed command could not do that for an argument.
    const std::vector<Secret> hidden = name == "operations" ? WithPasswords(secrets) : secrets;
    EditTexts(&value, TextScope::kUnsafe, [&](const std::string& text) { return WithPlaceholders(text, hidden); });
  }
  Json::Array list;
  for (const Secret& secret : secrets) {
    list.push_back(Json::ObjectOf({{"name", secret.name}, {"file", secret.file}, {"checksum", secret.checksum}}));
    if (secret.inherited_size > 0) list.back().Set("inherited-size", uint64_t{secret.inherited_size});
  }
  config->Set("secrets", std::move(list));
}

void RevealSecrets(const std::vector<Secret>& secrets, Json* config) {
  std::vector<Secret> stored = SecretsIn(*config);
  stored.resize(std::min(stored.size(), secrets.size()));
  for (size_t i = 0; i < stored.size(); ++i) stored[i].value = secrets[i].value;
  std::vector<std::pair<std::string, std::string>> values;
  for (const Secret& secret : WithPasswords(stored)) values.emplace_back(PlaceholderOf(secret), secret.value);
  EditTexts(config, TextScope::kAll, [&](const std::string& text) { return absl::StrReplaceAll(text, values); });
}

std::vector<Secret> SecretsIn(const Json& config) {
  std::vector<Secret> secrets;
  for (const Json& each : config.ArrayField("secrets")) {
    secrets.push_back({each.StringField("name"), "", each.StringField("file"), each.StringField("checksum")});
    constexpr int64_t kMaxVariableBytes = 128 << 10;  // Linux's limit
    if (const Json* size = each.Find("inherited-size"); size != nullptr && size->is_int())
      secrets.back().inherited_size = static_cast<size_t>(std::clamp<int64_t>(size->AsInt(), 0, kMaxVariableBytes));
  }
  return secrets;
}

absl::StatusOr<std::vector<Secret>> FindSecrets(const std::vector<Secret>& stored) {
  std::vector<Secret> secrets;
  std::vector<std::string> missing;
  for (const Secret& secret : stored) {
    std::optional<std::string> value = secret.file.empty() ? std::nullopt : ValueInFile(secret);
    const char* const of_shell = std::getenv(secret.name.c_str());
    if (of_shell != nullptr && (!value.has_value() || MakeSecret("", of_shell).checksum == secret.checksum)) {
      value = of_shell;
    }
    if (!value.has_value() && secret.inherited_size == 0) {
      missing.push_back(Concat(secret.name, secret.file.empty() ? "" : Concat(" (from ", secret.file, ")")));
    }
    secrets.push_back(MakeSecret(secret.name, value.value_or(std::string(secret.inherited_size, 'x')), secret.file));
    secrets.back().inherited_size = secret.inherited_size;
  }
  if (missing.empty()) return secrets;
  return MissingSecretsError(missing);
}

absl::Status CheckInheritedSecrets(const std::vector<Secret>& stored) {
  std::vector<std::string> missing;
  for (const Secret& secret : stored) {
    if (secret.inherited_size > 0 && std::getenv(secret.name.c_str()) == nullptr) missing.push_back(secret.name);
  }
  return missing.empty() ? absl::OkStatus() : MissingSecretsError(missing);
}

}  // namespace gyre
