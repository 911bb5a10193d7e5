#include "tools/base/command_line.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <map>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/spelling.h"
#include "tools/base/console.h"

namespace gyre {
namespace {

constexpr OptionSpec kHelp = {.name = "help", .help = "Print this page", .letter = 'h'};

struct PageNames {
  HelpPage page;
  const char* heading;
};
constexpr PageNames kOtherPages[] = {
    {HelpPage::kFaults, "Faults (`gyre help faults`):"},
    {HelpPage::kLimits, "Limits (`gyre help limits`):"},
    {HelpPage::kReports, "Output (`gyre help reports`):"},
    {HelpPage::kSweeps, "Large sweeps (`gyre help sweeps`):"},
    {HelpPage::kWorkloads, "Workload options (`-w NAME --help`):"},
};

bool IsShown(const OptionEntry& entry) { return entry.spec.typed && entry.kind == OptionEntry::kValue; }

absl::Status UnknownOption(std::string_view command, const std::vector<OptionEntry>& entries, std::string_view word) {
  std::string_view name = word.substr(0, word.find('='));
  name.remove_prefix(std::min(name.find_first_not_of('-'), name.size()));
  std::vector<std::string> names = {kHelp.name};
  for (const OptionEntry& entry : entries) {
    if (IsShown(entry)) names.emplace_back(entry.spec.name);
  }
  std::sort(names.begin(), names.end());
  const std::vector<std::string> nearest = NearestNames(name, names);
  return absl::InvalidArgumentError(Concat("gyre ", command, " has no option ", EscapeForTerminal(word),
                                           nearest.empty() ? "" : Concat(" (did you mean --", nearest[0], "?)"),
                                           "; `gyre ", command, " --help` lists its options."));
}

// "--rate: 'x' is not a decimal number; see `gyre test --help`."
absl::Status WrongValue(const OptionEntry& entry, std::string_view command, const absl::Status& wrong) {
  const std::string text = Concat("--", entry.spec.name, ": ", EscapeForTerminal(ToStd(wrong.message())));
  if (entry.kind == OptionEntry::kRefused) return absl::InvalidArgumentError(Concat(text, "."));
  return absl::InvalidArgumentError(Concat(text, "; see `gyre ", command, " --help`."));
}

// CLI11 reports errors by exceptions; none leaves this function.
absl::Status Tokenize(CLI::App& app, std::string_view command, Words words) {
  std::reverse(words.begin(), words.end());  // CLI11 takes a vector from its back
  try {
    app.parse(std::move(words));
  } catch (const CLI::ArgumentMismatch& error) {
    const std::string what = error.what();
    return absl::InvalidArgumentError(
        Concat(what.substr(0, what.find(':')), " needs a value; see `gyre ", command, " --help`."));
  } catch (const CLI::ParseError& error) {
    return absl::InvalidArgumentError(Concat(EscapeForTerminal(error.what()), "; see `gyre ", command, " --help`."));
  }
  return absl::OkStatus();
}

CLI::Option* AddTo(CLI::App& app, const OptionSpec& spec) {
  const std::string names =
      Concat(spec.letter == 0 ? "" : Concat("-", std::string(1, spec.letter), ","), "--", spec.name);
  CLI::Option* const added = spec.takes == nullptr ? app.add_flag(names) : app.add_option(names)->expected(1);
  return added->multi_option_policy(CLI::MultiOptionPolicy::TakeAll)->allow_extra_args(false);
}

// Returns the words of the option's next occurrence, and moves `next` past them. CLI11 keeps only the value.
Words TakeSpelling(const OptionSpec& spec, Words::const_iterator end, Words::const_iterator* next) {
  const std::string name = Concat("--", spec.name), letter = {'-', spec.letter};
  const auto first = std::find_if(*next, end, [&](const std::string& word) {
    return word.substr(0, word.find('=')) == name || word.starts_with(letter);
  });
  if (first == end) return {};  // joined with -h
  const bool takes_next = spec.takes != nullptr && (*first == name || *first == name + "=" || *first == letter);
  *next = first + (takes_next && first + 1 != end ? 2 : 1);
  return Words(first, *next);
}

void AppendHelpLine(const OptionSpec& spec, const std::string& otherwise, std::string* out) {
  std::string left = spec.letter == 0 ? "    " : Concat("-", std::string(1, spec.letter), ", ");
  left += Concat("--", spec.name, spec.takes == nullptr ? "" : " ", spec.takes == nullptr ? "" : spec.takes);
  std::string help = HelpOf(spec);
  if (!otherwise.empty() && help.find("(default: ") == std::string::npos) help += Concat(" (", otherwise, ")");
  *out += Concat(Hanging(absl::StrFormat("  %-29s  ", left), help), "\n");
}

// Names of options, after a heading and with a hanging indent; nothing if there are none.
void AppendNames(std::string_view heading, const std::vector<std::string>& names, std::string* out) {
  if (names.empty()) return;
  *out += Concat(Hanging("    ", Concat(heading, " ", absl::StrJoin(names, " "))).substr(4), "\n");
}

}  // namespace

absl::StatusOr<OtherWords> ReadWords(std::string_view command, const std::vector<OptionEntry>& entries,
                                     const Words& words) {
  OtherWords others;
  others.typed = words;
  const auto dashes = std::find(words.begin(), words.end(), "--");
  if (dashes != words.end()) {
    others.has_program_arguments = true;
    others.program_arguments.assign(dashes + 1, words.end());
  }

  CLI::App app;
  app.set_help_flag();
  app.allow_extras();
  const CLI::Option* const help = AddTo(app, kHelp);
  std::map<const CLI::Option*, OptionSpec> specs;
  for (const OptionEntry& entry : entries) {
    if (entry.spec.typed) specs.emplace(AddTo(app, entry.spec), entry.spec);
  }
  if (absl::Status status = Tokenize(app, command, {words.begin(), dashes}); !status.ok()) return status;

  for (const std::string& word : app.remaining()) {
    if (word.size() > 1 && word[0] == '-') return UnknownOption(command, entries, word);
    others.positional.push_back(word);
  }
  others.help = help->count() > 0;
  std::map<const CLI::Option*, size_t> counts;
  auto word = words.begin();
  for (const CLI::Option* const option : app.parse_order()) {
    if (option == help) continue;
    const OptionSpec& spec = specs.at(option);
    others.settings.push_back({spec.name, option->results().at(counts[option]++), TakeSpelling(spec, dashes, &word)});
  }
  if (absl::Status status = ReadSettings(command, entries, others.settings, &others); !status.ok()) return status;
  return others;
}

absl::Status ReadSettings(std::string_view command, const std::vector<OptionEntry>& entries, const Settings& settings,
                          OtherWords* others) {
  for (const OptionEntry& entry : entries) {
    Texts values;
    for (const OptionSetting& setting : settings) {
      if (entry.spec.typed && setting.name == entry.spec.name) values.push_back(setting.value);
    }
    if (values.empty()) continue;
    others->given.emplace_back(entry.spec.name);
    if (absl::Status status = entry.read(values); !status.ok()) return WrongValue(entry, command, status);
    if (entry.kind == OptionEntry::kIgnored) {
      others->notes.push_back(Concat("--", entry.spec.name, " has no effect: ", entry.spec.help, "."));
    }
  }
  return absl::OkStatus();
}

OptionSetting OptionSetting::Of(const std::string& name, const std::string& value) {
  // A separate word with a dash would look like an option.
  return {name, value, value.starts_with('-') ? Words{Concat("--", name, "=", value)} : Words{"--" + name, value}};
}

Words AppendOptions(const Words& words, const Words& more) {
  const auto dashes = std::find(words.begin(), words.end(), "--");
  Words all(words.begin(), dashes);
  all.insert(all.end(), more.begin(), more.end());
  all.insert(all.end(), dashes, words.end());
  return all;
}

std::string DefaultOf(const OptionEntry& entry) {
  const Json value = entry.show();
  return value.is_bool() ? "" : absl::StrJoin(TextsOf(value), ",");
}

std::string OptionsHelp(const std::vector<OptionEntry>& entries, HelpPage page) {
  std::string out;
  bool help_is_shown = page != HelpPage::kCommand;
  for (const OptionEntry& entry : entries) {
    if (!IsShown(entry) || entry.spec.page != page) continue;
    if (!help_is_shown && std::string_view(kHelp.name) < entry.spec.name) {
      AppendHelpLine(kHelp, "", &out);
      help_is_shown = true;
    }
    AppendHelpLine(entry.spec, DefaultOf(entry), &out);
  }
  if (!help_is_shown) AppendHelpLine(kHelp, "", &out);
  return out;
}

std::string OptionsHelp(const std::vector<OptionEntry>& entries, const std::vector<std::string>& names) {
  std::string out;
  for (const OptionEntry& entry : entries) {
    if (IsShown(entry) && std::find(names.begin(), names.end(), entry.spec.name) != names.end()) {
      AppendHelpLine(entry.spec, DefaultOf(entry), &out);
    }
  }
  return out;
}

std::string CommandOptionsHelp(const std::vector<OptionEntry>& entries) {
  std::string others;
  for (const auto& [page, heading] : kOtherPages) {
    std::vector<std::string> names;
    for (const OptionEntry& entry : entries) {
      if (IsShown(entry) && entry.spec.page == page) names.push_back(Concat("--", entry.spec.name));
    }
    AppendNames(heading, names, &others);
  }
  return Concat(OptionsHelp(entries, HelpPage::kCommand), others.empty() ? "" : "\n", others);
}

}  // namespace gyre
