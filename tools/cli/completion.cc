// `gyre completion`: a script with which a shell completes the words of gyre's command line.
#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "sim/base/concat.h"
#include "tools/cli/all_options.h"
#include "tools/cli/chapters.h"
#include "tools/cli/command.h"
#include "tools/cli/first_program.h"
#include "workloads/registry.h"

namespace gyre {
namespace {

std::vector<std::string> CommandNames() {
  std::vector<std::string> names;
  for (const AnyCommand* command : Commands()) names.emplace_back(command->form().name);
  return names;
}

// What may stand for a word of a usage line, "[WORKLOAD|errors]"; nothing for files.
std::vector<std::string> ChoicesOf(absl::string_view usage) {
  usage = absl::StripSuffix(absl::StripPrefix(usage, "["), "]");
  std::vector<std::string> choices;
  for (const absl::string_view word : absl::StrSplit(usage, '|')) {
    const std::vector<std::string> names = word == "COMMAND"    ? CommandNames()
                                           : word == "WORKLOAD" ? WorkloadNames()
                                           : word == "ANOMALY"  ? AnomalyNames()
                                           : word == "LANGUAGE" ? ProgramLanguages()
                                           : absl::ascii_islower(static_cast<unsigned char>(word[0]))
                                               ? std::vector<std::string>{std::string(word)}
                                               : std::vector<std::string>();
    choices.insert(choices.end(), names.begin(), names.end());
  }
  return choices;
}

// A branch of a shell's `case`; nothing if there are no words.
std::string Branch(const std::string& pattern, const std::vector<std::string>& words) {
  return words.empty() ? "" : Concat("    ", pattern, ") words='", absl::StrJoin(words, " "), "' ;;\n");
}

// The words of a command by their places, and those that follow its options.
std::string WordBranches(const AnyCommand& command) {
  const std::string name = command.form().name;
  std::string branches;
  size_t place = 1;
  for (const absl::string_view usage : absl::StrSplit(command.form().words, ' ', absl::SkipEmpty())) {
    if (absl::StartsWith(usage, "-") || usage == "[options]") break;
    branches += Branch(Concat("'", name, " ", place++, " '*"), ChoicesOf(usage));
  }
  return branches;
}

}  // namespace

std::string BashCompletion() {
  std::string options, values, words;
  for (const AnyCommand* command : Commands()) {
    const std::string name = command->form().name;
    words += WordBranches(*command);
    command->Describe([&](const std::vector<OptionEntry>& entries) {
      std::vector<std::string> names = {"--help"};
      for (const OptionEntry& entry : entries) {
        if (!entry.spec.typed || entry.kind != OptionEntry::kValue) continue;
        names.push_back(Concat("--", entry.spec.name));
        std::string typed = Concat("'", name, " --", entry.spec.name, "'");
        if (entry.spec.letter != 0) typed += Concat("|'", name, " -", std::string(1, entry.spec.letter), "'");
        const bool is_workload = std::string_view(entry.spec.name) == "workload";
        values += Branch(typed, is_workload ? WorkloadNames() : entry.spec.choices.names());
      }
      options += Branch(name, names);
    });
  }
  return Concat("# Completes the words of gyre in bash. Made by `gyre completion bash`.\n"
                "_gyre() {\n"
                "  local word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD - 1]} command=${COMP_WORDS[1]}\n"
                "  local words=\n"
                "  if ((COMP_CWORD == 1)); then\n"
                "    words='", absl::StrJoin(CommandNames(), " "), "'\n"
                "  elif [[ \" ${COMP_WORDS[*]:0:COMP_CWORD} \" == *' -- '* ]]; then\n"
                "    :  # Arguments of the program.\n"
                "  elif [[ $word == -* ]]; then\n"
                "    case $command in\n", options, "    esac\n"
                "  else\n"
                "    case \"$command $before\" in\n", values, "    esac\n"
                "    [[ $words ]] || case \"$command $((COMP_CWORD - 1)) \" in\n", words, "    esac\n"
                "  fi\n"
                "  COMPREPLY=($(compgen -W \"$words\" -- \"$word\"))\n"
                "}\n"
                "complete -o default -F _gyre gyre\n");
}

namespace {

ExitStatus Completion(CommandLine<NoOptions>& line, const Console& console) {
  if (line.positional[0] != "bash") {
    return Refuse(absl::InvalidArgumentError("gyre completes words in bash only: gyre completion bash"), console);
  }
  console.PrintLines(BashCompletion());
  return ExitStatus::kValid;
}

const Subcommand<NoOptions> kCompletion(
    {.name = "completion",
     .words = "bash",
     .summary = "Print a script that completes commands and options in bash",
     .about = "Prints a script that completes commands, options and their values. `meson install` and the Debian "
              "package install it; elsewhere, put the example into ~/.bashrc.",
     .example = "source <(gyre completion bash)",
     .least = 1,
     .most = 1,
     .question = "For which shell? gyre completion bash"},
    Completion);

}  // namespace
}  // namespace gyre
