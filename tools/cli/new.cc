// `gyre new`: a node to start from, and the library of its language.
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/program_name.h"
#include "tools/cli/command.h"
#include "tools/cli/first_program.h"
#include "tools/cli/text_files.h"
#include "workloads/registry.h"

namespace gyre {
namespace {

struct NewOptions {
  bool server = Option(&server, false, {.name = "server",
                                        .help = "Write an adapter for a server (HTTP or similar)"});
};

absl::Status NoneOf(std::string_view what, const std::string& name, const std::vector<std::string>& names) {
  return absl::NotFoundError(Concat("There is no ", what, " '", EscapeForTerminal(name), "'; choose one of ",
                                    absl::StrJoin(names, ", "), "."));
}

// Writes what is not there yet. A file that is there with another text is an error, and nothing is written.
absl::Status WriteNewFiles(const std::filesystem::path& directory, const std::vector<NewFile>& files) {
  for (const NewFile& file : files) {
    const std::string path = directory / file.name;
    const absl::StatusOr<std::string> there = ReadFile(path);
    if (there.ok() ? *there != file.text : !absl::IsNotFound(there.status())) {
      return absl::AlreadyExistsError(Concat(EscapeForTerminal(path), " already exists: choose another directory."));
    }
  }
  std::error_code ignored;  // What cannot be made cannot be written to.
  std::filesystem::create_directories(directory, ignored);
  for (const NewFile& file : files) {
    const std::filesystem::path path = directory / file.name;
    if (const absl::Status status = WriteFileAtomically(path, file.text); !status.ok()) return status;
    if (!absl::StartsWith(file.text, "#!")) continue;
    constexpr std::filesystem::perms kAll = std::filesystem::perms::owner_exec | std::filesystem::perms::group_exec |
                                            std::filesystem::perms::others_exec;
    std::filesystem::permissions(path, kAll, std::filesystem::perm_options::add, ignored);
  }
  return absl::OkStatus();
}

// The language that a user may call otherwise.
std::string LanguageOf(const std::string& word) {
  static constexpr std::pair<std::string_view, std::string_view> kOtherNames[] = {
      {"c++", "cpp"}, {"golang", "go"}, {"js", "javascript"}, {"node", "javascript"},
      {"py", "python"}, {"python3", "python"}, {"rs", "rust"}};
  const std::string name = absl::AsciiStrToLower(word);
  for (const auto& [other, language] : kOtherNames) {
    if (name == other) return std::string(language);
  }
  return name;
}

struct WorkloadSample {
  const char* language;
  const char* extension;
  const char* build;  // a shell command, with its newline; may be empty
  const char* program;
};
constexpr WorkloadSample kWorkloadSamples[] = {{"go", ".go", "go build -o seats seats.go gyre.go\n    ", "./seats"},
                                               {"javascript", ".js", "", "./seats.js"},
                                               {"python", ".py", "", "./seats.py"}};

// `gyre new LANGUAGE workload`: a workload program, its library, and a server with a bug.
ExitStatus NewWorkload(const std::string& language, const std::string& directory, const Console& console) {
  const auto is_this = [&](const WorkloadSample& sample) { return sample.language == language; };
  const WorkloadSample* sample = std::find_if(std::begin(kWorkloadSamples), std::end(kWorkloadSamples), is_this);
  if (sample == std::end(kWorkloadSamples)) {
    return Refuse(NoneOf("workload library for", language, {"go", "javascript", "python"}), console);
  }
  std::vector<NewFile> files;
  const std::string extension = sample->extension;
  for (const std::string& name : {"seats" + extension, "gyre" + extension, std::string("seatd.py")}) {
    files.push_back({name, std::string(TextOf(Concat("workload/", name)))});
  }
  if (const absl::Status status = WriteNewFiles(directory, files); !status.ok()) return Refuse(status, console);
  console.Print(Concat("Wrote the workload ", files[0].name, ", its library ", files[1].name,
                       " and the sample server seatd.py. To find the server's bug:\n\n    cd ",
                       ShellWord(directory[0] == '-' ? Concat("./", directory) : directory), "\n    ", sample->build,
                       ProgramName(), " sweep -w ", sample->program,
                       " --serve './seatd.py 8000' --nemesis kill \\\n"
                       "      --time-limit 10 --seeds 1-100 --stop-after 1\n"));
  return ExitStatus::kValid;
}

ExitStatus New(CommandLine<NewOptions>& line, const Console& console) {
  const Words& words = line.positional;
  const std::string language = LanguageOf(words[0]);
  if (words[1] == "workload") return NewWorkload(language, words.size() > 2 ? words[2] : words[1], console);
  const std::vector<std::string> languages = ProgramLanguages();
  if (std::find(languages.begin(), languages.end(), language) == languages.end()) {
    return Refuse(NoneOf("library for", words[0], languages), console);
  }
  const std::vector<std::string> workloads = ProgramWorkloads();
  const bool has_program = std::find(workloads.begin(), workloads.end(), words[1]) != workloads.end();
  if (!has_program) return Refuse(NoneOf("workload", words[1], workloads), console);
  const bool is_adapter = line.options.server;
  if (is_adapter && language != "python") {
    console.Complain(Concat("Adapters are written in Python, for a server in any language: ", ProgramName(),
                            " new python ", words[1], " --server"));
    return ExitStatus::kUsage;
  }
  const WorkloadRow* const workload = FindWorkload(words[1]);
  const std::string directory = words.size() > 2 ? words[2] : words[1];
  // A path, also where it begins with no directory.
  const std::string shown = ShellWord(directory[0] == '/' || directory[0] == '.' ? directory : Concat("./", directory));
  const FirstProgram program = is_adapter ? MakeFirstAdapter(*workload->protocol, shown)
                                          : MakeFirstProgram(language, *workload->protocol, shown);
  if (const absl::Status status = WriteNewFiles(directory, program.files); !status.ok()) return Refuse(status, console);
  const std::string commands = absl::StrReplaceAll(
      program.commands, {{"\n", "\n    "}, {"gyre test", Concat(ProgramName(), " test")}});
  console.Print(Concat("Wrote ", program.files[0].name, " and its library, ", program.files[1].name, ", in ",
                       shown == "." ? "this directory" : shown, ". Run it:\n\n"));
  console.PrintLines(Concat("    ", commands, "\n"));
  if (is_adapter) {
    console.Print(Concat("\n", program.files[2].name, " is a placeholder for your server; ",
                         program.files[0].name, " shows where to start your own.\n"));
  }
  return ExitStatus::kValid;
}

const Subcommand<NewOptions> kNewCommand(
    {.name = "new",
     .words = "LANGUAGE WORKLOAD [DIR]",
     .summary = "Create a starter node and the library for its language",
     .about = "Creates a directory with a starter program and its library, and prints the command that runs it. The "
              "program serves every request of the workload from its own memory. Existing files are never overwritten.",
     .example = "gyre new python lin-kv\ngyre new python lin-kv --server\ngyre new python workload",
     .least = 2,
     .most = 3,
     .question = "Which language, and which workload? gyre new python echo",
     .more = [] {
       return Concat("Languages: ", absl::StrJoin(ProgramLanguages(), ", "), ". Workloads: ",
                     absl::StrJoin(ProgramWorkloads(), ", "), ".");
     }},
    New);

}  // namespace
}  // namespace gyre
