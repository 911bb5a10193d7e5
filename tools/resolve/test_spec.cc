#include "tools/resolve/test_spec.h"

#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/resolve/run_options.h"

namespace gyre {

TestSpec TestSpec::Of(std::string_view command, const OtherWords& typed) {
  return {std::string(command), typed.settings,
          typed.has_program_arguments ? std::optional(typed.program_arguments) : std::nullopt};
}

TestSpec TestSpec::With(const Settings& more) const {
  TestSpec spec = *this;
  spec.settings.insert(spec.settings.end(), more.begin(), more.end());
  return spec;
}

TestSpec TestSpec::Without(OptionRole role) const {
  TestSpec spec = *this;
  std::erase_if(spec.settings, [&](const OptionSetting& setting) { return RoleOf(setting.name) == role; });
  return spec;
}

TestSpec TestSpec::Without(std::string_view option) const {
  TestSpec spec = *this;
  std::erase_if(spec.settings, [&](const OptionSetting& setting) { return setting.name == option; });
  return spec;
}

Texts TestSpec::ValuesOf(std::string_view option) const {
  Texts values;
  for (const OptionSetting& setting : settings) {
    if (setting.name == option) values.push_back(setting.value);
  }
  return values;
}

Words TestSpec::ToWords() const {
  Words words;
  for (const OptionSetting& setting : settings) words.insert(words.end(), setting.words.begin(), setting.words.end());
  if (!arguments.has_value()) return words;
  words.emplace_back("--");
  words.insert(words.end(), arguments->begin(), arguments->end());
  return words;
}

TestSpec WithOnlyServers(const TestSpec& test) {
  const TestSpec spec = test.Without(OptionRole::kFault).Without("fault-targets").Without("client").Without("store");
  if (spec.ValuesOf("serve").empty() && spec.ValuesOf("service").empty())
    return spec.With({OptionSetting::Of("workload", "echo")});
  return spec.With({OptionSetting::Of("workload", kCommandsWorkload), OptionSetting::Of("client", "true")});
}

TestSpec WithMovedPaths(TestSpec spec, const Relocation& move) {
  for (OptionSetting& setting : spec.settings) setting = OptionSetting::Of(setting.name, move.ToReal(setting.value));
  for (size_t i = 0; spec.arguments && i < spec.arguments->size(); ++i)
    (*spec.arguments)[i] = move.ToReal((*spec.arguments)[i]);
  return spec;
}

absl::Status UnexpectedWord(std::string_view word) {
  return absl::InvalidArgumentError(
      Concat("Unexpected '", EscapeForTerminal(word), "': the program's arguments go after --, at the end."));
}

}  // namespace gyre
