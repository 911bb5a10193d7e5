#include "tools/cli/named_tests.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <system_error>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/spelling.h"
#include "sim/base/text_file.h"
#include "tools/base/program_name.h"
#include "tools/base/test_file.h"
#include "tools/resolve/run_options.h"
#include "tools/resolve/user_command.h"

namespace gyre {
namespace {

constexpr char kArgumentsKey[] = "args";  // what follows -- on a command line

using OptionSpecs = std::map<std::string, OptionSpec>;

void ForEachOption(std::string_view command, absl::FunctionRef<void(const OptionEntry&)> use) {
  for (const AnyCommand* each : Commands()) {
    if (each->form().name != command) continue;
    each->Describe([&](const std::vector<OptionEntry>& entries) {
      for (const OptionEntry& entry : entries) {
        if (entry.spec.typed) use(entry);
      }
    });
  }
}

OptionSpecs SpecsOf(std::string_view command) {
  OptionSpecs specs;
  ForEachOption(command, [&](const OptionEntry& entry) { specs.emplace(entry.spec.name, entry.spec); });
  return specs;
}

absl::Status CheckValues(const TestSetting& setting, const OptionEntry& entry) {
  const bool takes_list = entry.show().is_array() || entry.spec.form == ListForm::kOneText;
  if (setting.is_list && !takes_list) {
    return TestFileError(setting.line, Concat(setting.key, " takes one value, not a list"));
  }
  const absl::Status read = entry.read(setting.values);
  return read.ok() ? read : TestFileError(setting.line, Concat(setting.key, ": ", read.message()));
}

absl::Status CheckSetting(const TestSetting& setting) {
  if (setting.key == kArgumentsKey) {
    if (setting.is_list) return absl::OkStatus();
    return TestFileError(setting.line, R"(args is a list, such as ["--level", "3"])");
  }
  std::optional<absl::Status> status;
  std::vector<std::string> names = {kArgumentsKey};
  std::string meant;
  for (const char* command : {"test", "sweep"}) {
    ForEachOption(command, [&](const OptionEntry& entry) {
      names.emplace_back(entry.spec.name);
      if (setting.key == entry.spec.name) status = CheckValues(setting, entry);
      if (setting.key == std::string(1, entry.spec.letter)) meant = entry.spec.name;
    });
  }
  if (status.has_value()) return *status;
  const std::vector<std::string> nearest = NearestNames(setting.key, names);
  if (meant.empty() && !nearest.empty()) meant = nearest[0];
  return TestFileError(setting.line,
                       Concat("unknown option '", setting.key, "'; ",
                              meant.empty() ? "a test is a [NAME] line followed by options from `gyre help options`"
                                            : Concat("the closest match is ", meant)));
}

absl::StatusOr<std::vector<NamedTest>> ReadNamedTests() {
  const absl::StatusOr<std::string> bytes = ReadFile(kTestFile);
  if (!bytes.ok()) return bytes.status();
  const absl::StatusOr<std::string> text = DecodeText(*bytes);
  if (!text.ok()) return absl::InvalidArgumentError(Concat(kTestFile, ": ", text.status().message(), "."));
  absl::StatusOr<std::vector<NamedTest>> tests = ParseTestFile(*text);
  if (!tests.ok()) return tests;
  if (tests->empty()) {
    return absl::InvalidArgumentError(
        Concat(kTestFile, " defines no test. Begin a test with a line such as [default]."));
  }
  for (const NamedTest& test : *tests) {
    for (const TestSetting& setting : test.settings) {
      if (absl::Status status = CheckSetting(setting); !status.ok()) return status;
    }
  }
  return tests;
}

void AppendSetting(const TestSetting& setting, const OptionSpec& spec, Words* words) {
  const std::string option = Concat("--", setting.key);
  if (spec.takes == nullptr) {
    if (setting.values[0] == "true") words->push_back(option);
    return;
  }
  const bool is_joined = spec.form != ListForm::kRepeated && !setting.values.empty();
  for (const std::string& value : is_joined ? Texts{absl::StrJoin(setting.values, ",")} : setting.values) {
    if (value.starts_with('-')) {  // which would be taken for an option
      words->push_back(Concat(option, "=", value));
    } else {
      words->insert(words->end(), {option, value});
    }
  }
}

// The test as a command line, without what `typed` says otherwise.
Words CommandLineOf(const NamedTest& test, const OptionSpecs& specs, const OtherWords& typed) {
  Words words;
  Words arguments;
  for (const TestSetting& setting : test.settings) {
    if (setting.key == kArgumentsKey && !typed.has_program_arguments) arguments = setting.values;
    const auto spec = specs.find(setting.key);
    const auto replaces = [&](const std::string& given) {
      return Replaces(given, setting.key) || (given == "seed" && setting.key == "seeds");
    };
    // In the file, `seed` is for `gyre test` and `seeds` for `gyre sweep`.
    if (setting.key == "seed" && specs.contains("seeds")) continue;
    if (spec == specs.end() || std::any_of(typed.given.begin(), typed.given.end(), replaces)) continue;
    AppendSetting(setting, spec->second, &words);
  }
  if (!arguments.empty()) words.emplace_back("--");
  words.insert(words.end(), arguments.begin(), arguments.end());
  return words;
}

// The name may be the value of an option, too: `-w echo echo`.
Words WithoutTestName(Words typed, const std::string& name, const OptionSpecs& specs) {
  for (size_t i = 0; i < typed.size(); ++i) {
    if (typed[i] == name) {
      typed.erase(typed.begin() + static_cast<ptrdiff_t>(i));
      break;
    }
    const auto takes_next = [&](const auto& option) {
      return option.second.takes != nullptr &&
             (typed[i] == Concat("--", option.first) || typed[i] == std::string{'-', option.second.letter});
    };
    if (std::any_of(specs.begin(), specs.end(), takes_next)) ++i;
  }
  return typed;
}

std::optional<NamedTest> DefaultTest() {
  const absl::StatusOr<std::vector<NamedTest>> tests = ReadNamedTests();
  if (!tests.ok()) return std::nullopt;
  const auto found = std::ranges::find(*tests, kDefaultTest, &NamedTest::name);
  return found == tests->end() ? std::nullopt : std::optional(*found);
}

// The nearest one; empty if there is none.
std::string DirectoryAboveWithTests() {
  std::error_code error;
  for (std::filesystem::path at = std::filesystem::current_path(error); at.has_relative_path();) {
    at = at.parent_path();
    if (Exists((at / kTestFile).string())) return at.string();
  }
  return "";
}

}  // namespace

bool AsksForNamedTest(const OtherWords& words) {
  const bool names_program = std::any_of(words.given.begin(), words.given.end(), [](const std::string& option) {
    const OptionSpec* const spec = FindOption(EntriesOf<RunOptions>(), option);
    return spec != nullptr && spec->role == OptionRole::kProgram;
  });
  if (words.positional.empty()) return !names_program && Exists(kTestFile);
  return !names_program || Exists(kTestFile);
}

absl::StatusOr<Words> WordsOfNamedTest(std::string_view command, const OtherWords& words,
                                       std::vector<std::string>* notes) {
  const std::string name = words.positional.empty() ? "" : words.positional[0];
  const std::string missing = Concat("There is no test '", EscapeForTerminal(name), "'");
  if (!Exists(kTestFile)) {
    const std::string above = DirectoryAboveWithTests();
    return absl::NotFoundError(
        Concat(missing, ", because this directory has no ", kTestFile, "; ",
               above.empty() ? "to test a program, use --bin PATH."
                             : Concat("run the command in ", EscapeForTerminal(above), ", which has one.")));
  }
  const absl::StatusOr<std::vector<NamedTest>> tests = ReadNamedTests();
  if (!tests.ok()) return tests.status();
  const OptionSpecs specs = SpecsOf(command);
  std::vector<std::string> names;
  for (const NamedTest& test : *tests) {
    if (test.name == name || (words.positional.empty() && test.name == kDefaultTest)) {
      const auto is_seeds = [](const TestSetting& setting) { return setting.key == "seeds"; };
      const bool has_seed = std::find(words.given.begin(), words.given.end(), "seed") != words.given.end();
      if (!specs.contains("seeds") && !has_seed && std::any_of(test.settings.begin(), test.settings.end(), is_seeds)) {
        notes->push_back(Concat("`gyre test` runs one seed, and ignores `seeds` in ", kTestFile,
                                ". To run them all: ", ProgramName(), " sweep ", ShellWord(test.name)));
      }
      return AppendOptions(CommandLineOf(test, specs, words),
                           words.positional.empty() ? words.typed : WithoutTestName(words.typed, name, specs));
    }
    names.push_back(EscapeForTerminal(test.name));
  }
  return absl::NotFoundError(Concat(name.empty() ? "Which test? " : Concat(missing, "; "), kTestFile, " has ",
                                    absl::StrJoin(names, ", "), "."));
}

bool HasDefaultTest() { return DefaultTest().has_value(); }

absl::StatusOr<std::string> PrepareCommandOfDefaultTest() {
  if (const auto tests = ReadNamedTests(); !tests.ok() && Exists(kTestFile)) return tests.status();
  const NamedTest test = DefaultTest().value_or(NamedTest());
  const auto setting = std::ranges::find(test.settings, "prepare", &TestSetting::key);
  return setting == test.settings.end() ? "" : setting->values.back();
}

absl::Status RunPrepareCommand(const std::string& command) {
  UserCommandOptions options;
  options.prepare = command;
  return Prepare(options);
}

Words WordsOfTest(const Words& words, const std::vector<std::string>& dropped) {
  const OptionSpecs of_test = SpecsOf("test");
  OptionSpecs of_both = SpecsOf("sweep");
  of_both.insert(of_test.begin(), of_test.end());
  Words kept;
  auto word = words.begin();
  while (word != words.end() && *word != "--") {
    const bool is_long = word->starts_with("--");
    const std::string option = word->substr(0, is_long ? word->find('=') : 2);
    const auto spec = std::ranges::find_if(of_both, [&](const auto& each) {
      return option == (is_long ? Concat("--", each.first) : std::string{'-', each.second.letter});
    });
    const bool is_known = spec != of_both.end();
    const bool takes_next = is_known && spec->second.takes != nullptr && option == *word && word + 1 != words.end();
    const auto next = word + (takes_next ? 2 : 1);
    if (!is_known || (of_test.contains(spec->first) && std::ranges::count(dropped, spec->first) == 0)) {
      kept.insert(kept.end(), word, next);
    }
    word = next;
  }
  kept.insert(kept.end(), word, words.end());
  return kept;
}

Words WithoutFaultOptions(const Words& words) {
  std::vector<std::string> faults;
  for (const OptionEntry& entry : EntriesOf<RunOptions>()) {
    if (entry.spec.role == OptionRole::kFault) faults.emplace_back(entry.spec.name);
  }
  return WordsOfTest(words, faults);
}

std::string DefinitionOf(const std::string& name) {
  if (name.empty()) return "";
  for (const NamedTest& test : ReadNamedTests().value_or(std::vector<NamedTest>())) {
    if (test.name == name)
      return DigestOf(absl::StrJoin(CommandLineOf(test, SpecsOf("test"), {}), "\n")).Hex().substr(0, 8);
  }
  return "";
}

FoundBy FoundByOf(std::string_view command, const OtherWords& words) {
  FoundBy by;
  std::error_code ignored;
  by.directory = std::filesystem::current_path(ignored);
  by.words = words.typed;
  if (AsksForNamedTest(words)) by.test = words.positional.empty() ? kDefaultTest : words.positional[0];
  if (!words.positional.empty()) by.words = WithoutTestName(by.words, by.test, SpecsOf(command));
  std::vector<std::string> dropped = {"ci", "coverage", "doublecheck", "json", "junit", "seed", "store"};
  const OptionSpecs of_sweep = SpecsOf("sweep");
  for (const auto& [name, spec] : SpecsOf("test")) {
    if (!of_sweep.contains(name)) dropped.push_back(name);
  }
  by.words = WordsOfTest(by.words, dropped);
  by.definition = DefinitionOf(by.test);
  return by;
}

ExitStatus ListNamedTests(std::string_view command, const Console& console) {
  if (!Exists(kTestFile)) {
    const std::string above = DirectoryAboveWithTests();
    const std::string advice =
        above.empty() ? "`gyre new python workload` writes one, or name a program with --service, --compose or --bin."
                      : Concat("run the command in ", EscapeForTerminal(above), ", which has one.");
    console.Complain(Concat("This directory has no ", kTestFile, "; ", advice));
    return ExitStatus::kUsage;
  }
  const absl::StatusOr<std::vector<NamedTest>> tests = ReadNamedTests();
  if (!tests.ok()) return Refuse(tests.status(), console);
  size_t width = 0;
  for (const NamedTest& test : *tests) width = std::max(width, ShellWord(test.name).size());
  const OptionSpecs specs = SpecsOf(command);
  std::string text = Concat("The tests of ", kTestFile, ":\n\n");
  for (const NamedTest& test : *tests) {
    absl::StrAppendFormat(&text, "  %-*s ", width, ShellWord(test.name));
    for (const std::string& word : CommandLineOf(test, specs, {})) text += Concat(" ", ShellWord(word));
    text += "\n";
  }
  console.Print(Concat(text, "\nRun one: ", ProgramName(), " ", command, " ", ShellWord(tests->front().name), "\n"));
  // Nothing was tested, and a script that forgot the name must not pass.
  return ExitStatus::kUsage;
}

}  // namespace gyre
