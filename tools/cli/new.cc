// `gyre new`: a workload program, a node, a gyre.toml or a skill to start from.
#include <algorithm>
#include <filesystem>
#include <optional>
#include <string_view>
#include <system_error>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/text_file.h"
#include "tools/base/program_name.h"
#include "tools/base/test_file.h"
#include "tools/cli/command.h"
#include "tools/cli/first_program.h"
#include "tools/cli/new_files.h"
#include "tools/cli/node_test.h"
#include "tools/workflow/named_tests.h"
#include "workloads/registry.h"

namespace gyre {
namespace {

constexpr char kNewQuestion[] = "Which language, and which workload? gyre new python workload";
constexpr char kAdviceToAddTest[] = "add a test to it, as `gyre help gyre.toml` shows";

struct NewOptions {
  std::string project = Option(&project, "", {.name = "compose",
                                              .takes = "FILE",
                                              .help = "Test the services of this compose file"});
  bool server = Option(&server, false, {.name = "server",
                                        .help = "Write an adapter for a server (HTTP or similar)"});
};

absl::Status NoneOf(std::string_view what, const std::string& name, const std::vector<std::string>& names) {
  return absl::NotFoundError(Concat("There is no ", what, " '", EscapeForTerminal(name), "'; choose one of ",
                                    absl::StrJoin(names, ", "), "."));
}

// Writes what is not there yet. A file that is there with another text is an error, and nothing is written.
absl::Status WriteNewFiles(const std::filesystem::path& directory, const std::vector<NewFile>& files,
                           std::string_view advice = "choose another directory") {
  for (const NewFile& file : files) {
    const std::string path = (directory / file.name).lexically_normal();
    const absl::StatusOr<std::string> there = ReadFile(path);
    if (there.ok() ? *there != file.text : !absl::IsNotFound(there.status())) {
      return absl::AlreadyExistsError(Concat(EscapeForTerminal(path), " already exists: ", advice, "."));
    }
  }
  std::error_code ignored;  // What cannot be made cannot be written to.
  for (const NewFile& file : files) {
    const std::filesystem::path path = directory / file.name;
    std::filesystem::create_directories(path.parent_path(), ignored);
    if (const absl::Status status = WriteFileAtomically(path, file.text); !status.ok()) return status;
    if (!absl::StartsWith(file.text, "#!")) continue;
    constexpr std::filesystem::perms kAll = std::filesystem::perms::owner_exec | std::filesystem::perms::group_exec |
                                            std::filesystem::perms::others_exec;
    std::filesystem::permissions(path, kAll, std::filesystem::perm_options::add, ignored);
  }
  return absl::OkStatus();
}

// The JavaScript samples use CommonJS. Inside a package of ES modules, their directory needs its own package.json.
void AddPackageType(const std::string& language, const std::filesystem::path& root, std::vector<NewFile>* files) {
  if (language != "javascript") return;
  const std::filesystem::path own = std::filesystem::path(files->front().name).parent_path() / "package.json";
  std::error_code ignored;
  const std::filesystem::path start = std::filesystem::absolute(root / own, ignored).lexically_normal().parent_path();
  for (std::filesystem::path at = start; at.has_relative_path(); at = at.parent_path()) {
    const absl::StatusOr<std::string> text = ReadTextFile(at / "package.json");
    if (!text.ok()) continue;
    const Json package = ParseJson(*text).value_or(Json());
    if (package.StringField("type") == "module") files->push_back({own, "{\"type\": \"commonjs\"}\n"});
    return;
  }
}

// The language that a user may call otherwise.
std::string LanguageOf(const std::string& word) {
  static constexpr std::pair<std::string_view, std::string_view> kOtherNames[] = {
      {"c++", "cpp"}, {"golang", "go"}, {"js", "javascript"}, {"node", "javascript"},
      {"py", "python"}, {"python3", "python"}, {"rs", "rust"}, {"ts", "typescript"}};
  const std::string name = absl::AsciiStrToLower(word);
  for (const auto& [other, language] : kOtherNames) {
    if (name == other) return std::string(language);
  }
  return name;
}

std::string TestFileWith(const std::string& keys) {
  return Concat("# `gyre sweep` runs this test. The keys are the names of options: see `gyre help options`.\n[",
                kDefaultTest, "]\n", keys);
}

// "a, b and c"
std::string NamesOf(const std::vector<NewFile>& files) {
  std::string names;
  for (const NewFile& file : files) {
    names += Concat(names.empty() ? "" : &file == &files.back() ? " and " : ", ", file.name);
  }
  return names;
}

bool HasComposeFile() {
  constexpr const char* kNames[] = {"compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"};
  return std::ranges::any_of(kNames, [](const char* name) { return Exists(name); });
}

// `gyre new [--compose FILE]`: a gyre.toml for the project.
ExitStatus NewComposeTest(const std::string& path, const Console& console) {
  const absl::StatusOr<ComposeOutline> project = ReadComposeOutline(path);
  if (!project.ok()) return Refuse(project.status(), console);
  const absl::Status status =
      WriteNewFiles(".", {{kTestFile, TestFileWith(ComposeTestKeys(*project))}}, kAdviceToAddTest);
  if (!status.ok()) return Refuse(status, console);
  console.Print(Concat("Wrote ", kTestFile, " for ", EscapeForTerminal(project->files[0]),
                       ". To check that the services start, survive faults and pass their test commands:\n\n    ",
                       ProgramName(), " sweep\n"));
  return ExitStatus::kValid;
}

// `gyre new LANGUAGE workload [DIR]`. gyre.toml goes where the user will run gyre: into DIR, or into this directory.
ExitStatus NewWorkload(const std::string& language, const CommandLine<NewOptions>& line, const Console& console) {
  if (std::ranges::count(WorkloadLanguages(), language) == 0) {
    return Refuse(NoneOf("workload library for", language, WorkloadLanguages()), console);
  }
  const std::filesystem::path root = line.positional.size() > 2 ? line.positional[2] : ".";
  const std::string inner = line.positional.size() > 2 ? "." : "workload";
  std::optional<ComposeOutline> project;
  if (!line.options.project.empty()) {
    absl::StatusOr<ComposeOutline> read = ReadComposeOutline(line.options.project);
    if (!read.ok()) return Refuse(read.status(), console);
    project = *std::move(read);
    std::error_code ignored;
    const std::filesystem::path base = std::filesystem::absolute(root, ignored);
    for (std::string& file : project->files) file = std::filesystem::proximate(file, base, ignored);
  }
  const WorkloadSample sample = MakeWorkloadSample(language, inner, project.has_value() ? &*project : nullptr);
  std::vector<NewFile> files = sample.files;
  for (NewFile& file : files) file.name = (std::filesystem::path(inner) / file.name).lexically_normal();
  AddPackageType(language, root, &files);
  const NewFile test{kTestFile, TestFileWith(sample.test_keys)};
  const std::string test_path = root / kTestFile;
  const bool has_other_tests = Exists(test_path) && ReadFile(test_path).value_or("") != test.text;
  if (!has_other_tests) files.push_back(test);
  if (const absl::Status status = WriteNewFiles(root, files); !status.ok()) return Refuse(status, console);

  console.Print(Concat("Wrote ", NamesOf(files), ".\n\n"));
  if (has_other_tests) {
    console.Print(Concat(kTestFile, " already exists. Add this test to it:\n\n"));
    console.PrintLines(Concat("[seats]\n", EscapeLines(sample.test_keys), "\n"));
  }
  const std::string enter = root == "." ? "" : Concat("    cd ", ShellWord(("." / root).string()), "\n");
  console.Print(Concat(project.has_value()
                           ? Concat("Replace the sample's operations in ", files[0].name, " with yours. Then run:")
                           : Concat(files[0].name, " tests the sample server seatd.py. To find that server's bug:"),
                       "\n\n", enter, "    ", ProgramName(), has_other_tests ? " sweep seats --shrink\n" : " sweep\n"));
  if (!project.has_value() && HasComposeFile()) {
    console.Print("\nTo start from this directory's compose file instead, delete these files and add `--compose .`\n");
  }
  return ExitStatus::kValid;
}

// `gyre new WORKLOAD PROGRAM`: a gyre.toml for a node that exists.
ExitStatus NewNodeTest(const std::string& workload, const std::string& program, const Console& console) {
  const absl::StatusOr<std::string> keys = KeysOfExistingNode(workload, program);
  if (!keys.ok()) return Refuse(keys.status(), console);
  const absl::Status status = WriteNewFiles(".", {{kTestFile, TestFileWith(*keys)}}, kAdviceToAddTest);
  if (!status.ok()) return Refuse(status, console);
  console.Print(Concat("Wrote ", kTestFile, ". To test the node:\n\n    ", ProgramName(), " sweep\n"));
  return ExitStatus::kValid;
}

// `gyre new skill [DIR]`
ExitStatus NewSkill(const std::string& skills, const Console& console) {
  const std::filesystem::path directory = std::filesystem::path(skills) / "gyre";
  const NewFile skill = MakeSkill();
  const absl::Status status = WriteNewFiles(directory, {skill}, "delete it first, to get this version of the skill");
  if (!status.ok()) return Refuse(status, console);
  console.Print(Concat("Wrote ", EscapeForTerminal((directory / skill.name).string()),
                       ". If your coding agent reads skills from another directory, run `gyre new skill DIR`.\n"));
  return ExitStatus::kValid;
}

ExitStatus New(CommandLine<NewOptions>& line, const Console& console) {
  const Words& words = line.positional;
  const std::string& project = line.options.project;
  if (words.empty() && (!project.empty() || HasComposeFile())) {
    return NewComposeTest(project.empty() ? "." : project, console);
  }
  if (words.size() > 1 && words[0] != "skill" && words[1] == "workload") {
    return NewWorkload(LanguageOf(words[0]), line, console);
  }
  if (!project.empty()) {
    console.Complain("--compose applies only to `gyre new` and to `gyre new LANGUAGE workload`.");
    return ExitStatus::kUsage;
  }
  if (!words.empty() && words.size() <= 2 && words[0] == "skill") {
    return NewSkill(words.size() == 2 ? words[1] : ".agents/skills", console);
  }
  if (words.size() < 2) return Refuse(absl::InvalidArgumentError(kNewQuestion), console);
  const std::vector<std::string> workloads = ProgramWorkloads();
  if (words.size() == 2 && !line.options.server && std::ranges::contains(workloads, words[0])) {
    return NewNodeTest(words[0], words[1], console);
  }
  const std::string language = LanguageOf(words[0]);
  const std::vector<std::string> languages = ProgramLanguages();
  if (std::find(languages.begin(), languages.end(), language) == languages.end()) {
    return Refuse(NoneOf("library for", words[0], languages), console);
  }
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
  FirstProgram program = is_adapter ? MakeFirstAdapter(*workload->protocol, shown)
                                    : MakeFirstProgram(language, *workload->protocol, shown);
  AddPackageType(language, directory, &program.files);
  const NewFile test = {kTestFile, TestFileWith(NodeTestKeys(words[1], program.prepare, program.keys))};
  const bool writes_test = !is_adapter && ReadFile(Concat(directory, "/", kTestFile)).value_or(test.text) == test.text;
  if (writes_test) program.files.push_back(test);
  if (const absl::Status status = WriteNewFiles(directory, program.files); !status.ok()) return Refuse(status, console);
  const std::string commands = absl::StrReplaceAll(
      program.commands, {{"\n", "\n    "}, {"gyre test", Concat(ProgramName(), " test")}});
  console.Print(Concat("Wrote ", program.files[0].name, " and its library, ", program.files[1].name, ", in ",
                       shown == "." ? "this directory" : shown, ". Run it:\n\n"));
  console.PrintLines(Concat("    ", commands, "\n"));
  if (writes_test) {
    console.Print(Concat("\nThen run `", ProgramName(), " sweep` in that directory. Its ", kTestFile,
                         " has the cluster and the faults that a finished node must survive.\n"));
  }
  if (is_adapter) {
    console.Print(Concat("\n", program.files[2].name, " is a placeholder for your server; ",
                         program.files[0].name, " shows where to start your own.\n"));
  }
  return ExitStatus::kValid;
}

const Subcommand<NewOptions> kNewCommand(
    {.name = "new",
     .words = "LANGUAGE WORKLOAD [DIR]",
     .summary = "Create a starter workload or node, gyre.toml, or a skill for agents",
     .about = "`gyre new LANGUAGE workload` writes a workload program, its library, a sample server with a bug, and a "
              "gyre.toml for `gyre sweep`. It also takes the language typescript, but not cpp. With the name of a "
              "built-in workload, it writes a node that serves the workload from its own memory.\n\n"
              "`gyre new WORKLOAD PROGRAM` writes a gyre.toml for a node that you have, and `gyre new` alone for "
              "the compose file in this directory. `gyre new skill [DIR]` "
              "writes instructions for coding agents. Existing files are never overwritten.",
     .example = "gyre new python workload\ngyre new go workload --compose compose.yaml\ngyre new python lin-kv\n"
                "gyre new broadcast ./node",
     .most = 3,
     .question = kNewQuestion,
     .more = [] {
       return Concat("Languages: ", absl::StrJoin(ProgramLanguages(), ", "), ". Workloads: ",
                     absl::StrJoin(ProgramWorkloads(), ", "), ".");
     }},
    New);

}  // namespace
}  // namespace gyre
