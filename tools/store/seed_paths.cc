#include "tools/store/seed_paths.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "sim/nodes/program_words.h"
#include "tools/base/test_file.h"
#include "tools/resolve/environment.h"
#include "tools/resolve/interpreter.h"
#include "tools/resolve/provenance.h"
#include "tools/run/config_fields.h"
#include "tools/store/private_variables.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

// In an argument or an environment variable: the directory of the seed file, and the caller's home directory.
constexpr std::string_view kHere = "{here}/";
constexpr std::string_view kHome = "{home}";
// In front of an installed program: the directory of the caller's PATH that has it. As an element of PATH, the two
// stand for that directory alone.
constexpr std::string_view kOnPath = "{path}/";
// A node inherits it from the caller (docs/concepts/how-it-works.md), and another machine's value would not work.
constexpr char kLibraryPath[] = "LD_LIBRARY_PATH";
constexpr char kPath[] = "PATH";

fs::path DirectoryOf(const std::string& seed_file) {
  std::error_code failed;
  const fs::path whole = fs::weakly_canonical(fs::absolute(seed_file, failed), failed);
  return failed ? fs::path(seed_file).parent_path() : whole.parent_path();
}

std::string Absolute(const std::string& path, const fs::path& directory) {
  if (path.empty() || path[0] == '/') return path;
  const fs::path whole = (directory / path).lexically_normal();
  return whole.has_filename() ? whole : whole.parent_path();
}

// The directory that the record's paths are relative to. If none of its files are there, the seed file has been moved
// up or down, or into a directory outside the project.
fs::path AnchorOf(const std::string& seed_file, RunRecord record) {
  std::vector<std::string*> files = PathsOf(&record);
  for (Program* program : ProgramsOf(record.config)) files.push_back(&program->bin);
  std::string test_file = Concat(record.config.found_by.directory, "/", kTestFile);
  if (!record.config.found_by.test.empty()) files.push_back(&test_file);
  const auto count_at = [&](const fs::path& anchor) {
    return std::ranges::count_if(files, [&](const std::string* file) {
      std::error_code ignored;
      return !file->starts_with('/') && fs::is_regular_file(Absolute(*file, anchor), ignored);
    });
  };
  const fs::path own = DirectoryOf(seed_file);
  if (count_at(own) > 0) return own;
  std::vector<fs::path> anchors = {own};
  const std::string root = Project::Around(own).root();
  const std::string current = RealPathOf(".");
  for (fs::path above = own; above.has_relative_path() && (root == own || above != root);)
    anchors.push_back(above = above.parent_path());
  for (const fs::path& top : {own, fs::path(current)})
    anchors.insert(anchors.end(), {top / "seeds", top / "seeds/seeds", top / "seeds/seeds/seeds", top});
  return std::ranges::max(anchors, {}, count_at);
}

// Edits each element of values such as "/a/bin:/usr/bin".
void EditPathLists(Environment* env, absl::FunctionRef<std::string(const std::string&)> edit) {
  for (auto& [name, value] : *env) {
    std::vector<std::string> elements = absl::StrSplit(value, ':');
    for (std::string& element : elements) element = edit(element);
    value = absl::StrJoin(elements, ":");
  }
}

void AddCallersVariables(Environment* env) {
  if (const char* value = std::getenv(kLibraryPath)) env->emplace_back(kLibraryPath, value);
  const bool has_path = std::any_of(env->begin(), env->end(), [](const auto& each) { return each.first == kPath; });
  const char* path_here = std::getenv(kPath);
  if (!has_path && path_here != nullptr) env->emplace_back(kPath, path_here);
  std::sort(env->begin(), env->end());
}

// Returns `name` if PATH has no such program.
std::string FindOnPath(const std::string& name) {
  const absl::StatusOr<std::string> found = ResolveProgram(name, CallersVariable(kPath), "/");
  std::vector<std::string> ignored;
  return found.ok() ? BehindShim(*found, &ignored) : name;
}

// git bisect often runs in a second worktree, with the seed file of the first.
void MoveToCurrentWorktree(const fs::path& seeds, RunRecord* record) {
  RunConfig& config = record->config;
  const std::string tested = config.found_by.directory.empty() ? TestDirectoryOf(config) : config.found_by.directory;
  const Project saved = Project::Around(tested.empty() ? seeds.string() : tested);
  const Project current = Project::Around(".");
  if (saved.root() == current.root() || !saved.SharesRepositoryWith(current)) return;
  const Relocation move = {{{saved.root(), current.root()}}};
  for (Program* program : ProgramsOf(config)) *program = move.ToReal(*program);
  for (std::string* path : PathsOf(record)) *path = move.ToReal(*path);
  for (std::string* text : TypedTextsOf(&config)) *text = move.ToReal(*text);
}

}  // namespace

std::vector<std::string*> PathsOf(RunRecord* record) {
  RunConfig& config = record->config;
  std::vector<std::string*> paths = PathsOfFields(config);
  const auto add = [&](std::vector<std::string>& list) {
    for (std::string& path : list) paths.push_back(&path);
  };
  for (Secret& secret : config.secrets) paths.push_back(&secret.file);
  const auto add_node = [&](NodeConfig& node) {
    if (node.workspace.has_value()) {
      paths.push_back(&node.workspace->directory);
      add(node.workspace->hidden);
    }
    if (!node.container.has_value()) return;
    for (Mount& mount : node.container->mounts) {
      if (mount.kind == Mount::Kind::kFiles) paths.push_back(&mount.source);
    }
  };
  std::ranges::for_each(config.nodes, add_node);
  std::ranges::for_each(config.old_nodes, add_node);
  for (auto& [path, hash] : record->manifest) paths.push_back(&path);
  for (SavedPause& pause : record->pauses) {
    // Java names a file relative to its source directory.
    if (pause.line.file.starts_with('/') || pause.line.file.starts_with("../")) paths.push_back(&pause.line.file);
  }
  return paths;
}

void MakePathsRelative(const std::string& seed_file, RunRecord* record) {
  const fs::path directory = DirectoryOf(seed_file);
  const std::string home = CallersVariable("HOME");
  // A seed file runs with the files and the user of whoever replays it.
  const Relocation relocation = std::exchange(record->config.relocation, {});
  record->config.pack.clear();
  const std::optional<RunOrigin> origin = std::exchange(record->origin, {});
  const Project project = origin.has_value() ? Project(origin->project) : ProjectOfRun(record->config);
  const auto relative = [&](const std::string& path) {
    return !path.starts_with('/') || project.IsSystem(path) ? path
                                                            : fs::path(path).lexically_relative(directory).string();
  };
  Relocation shorten_project;
  if (CanBeProject(project.root()))
    shorten_project.directories = {{project.root(), Concat(kHere, relative(project.root()))}};
  Relocation shorten = shorten_project;
  if (CanBeProject(home)) shorten.directories.push_back({home, std::string(kHome)});
  for (std::string& word : record->config.found_by.words) word = relocation.ToReal(word);
  for (std::string* text : TypedTextsOf(&record->config)) *text = shorten.ToReal(*text);
  for (Program* program : ProgramsOf(record->config)) {
    *program = relocation.WithRealArguments(*program);
    std::map<std::string, std::string> installed;  // by directory
    for (const std::string& word : program->is_script() ? WordsOfProgram(*program) : Words{program->bin}) {
      const std::string name = fs::path(word).filename();
      const fs::path found = FindOnPath(name);
      const bool is_that = found.is_absolute() && (word == name || word == found);
      if (is_that && !IsAtOrBelow(found.string(), "/usr") && found != kBash && !project.Contains(found.string()))
        installed.emplace(found.parent_path(), Concat(kOnPath, name));
    }
    const bool is_installed = !program->is_script() && !installed.empty();
    program->bin = is_installed ? installed.begin()->second : relative(program->bin);
    program->interpreter.clear();
    for (std::string& arg : program->args) {
      if (arg.starts_with('/') && !project.IsSystem(arg) && Exists(arg)) arg = Concat(kHere, relative(arg));
      arg = shorten_project.ToReal(arg);  // as in --config=PATH
    }
    std::erase_if(program->env, [](const auto& variable) { return variable.first == kLibraryPath; });
    EditPathLists(&program->env, [&](const std::string& path) {
      if (program->is_script() && installed.contains(path)) return installed[path];
      if (path != home && project.Contains(path)) return Concat(kHere, relative(path));
      return CanBeProject(home) && IsAtOrBelow(path, home) ? Concat(kHome, path.substr(home.size())) : path;
    });
  }
  for (std::string* path : PathsOf(record)) *path = relative(*path);
  std::sort(record->manifest.begin(), record->manifest.end());
  record->result.store.clear();
}

void MakePathsAbsolute(const std::string& seed_file, RunRecord* record) {
  const fs::path directory = AnchorOf(seed_file, *record);
  const auto expand = [&](const std::string& word) -> std::string {
    if (word.starts_with(kOnPath)) return fs::path(FindOnPath(word.substr(kOnPath.size()))).parent_path();
    if (word.starts_with(kHome)) return CallersVariable("HOME") + word.substr(kHome.size());
    return word.starts_with(kHere) ? Absolute(word.substr(kHere.size()), directory) : word;
  };
  // Inside a longer text, the path of the project may be followed by anything.
  const std::string& project = record->config.project;
  const Relocation lengthen = {{{Concat(kHere, project), Absolute(project, directory)}}};
  const auto expand_all = [&](const std::string& text) {
    return absl::StrReplaceAll(lengthen.ToReal(text), {{ToAbsl(kHere), directory.string() + "/"}});
  };
  // A standalone node leaves it to the kernel to find the interpreter.
  const bool is_standalone = HasNode(record->config, &NodeTraits::is_standalone);
  for (Program* program : ProgramsOf(record->config)) {
    program->bin = program->bin.starts_with(kOnPath) ? FindOnPath(program->bin.substr(kOnPath.size()))
                                                     : Absolute(program->bin, directory);
    std::vector<std::string> ignored;
    if (!is_standalone) program->interpreter = InterpreterOf(program->bin, &ignored);
    for (std::string& arg : program->args) arg = expand_all(expand(arg));
    EditPathLists(&program->env, expand);
    RestoreBlanks(&program->env);
    const bool is_simulated = !record->config.properties || program != &record->config.properties->program;
    if (is_simulated) AddCallersVariables(&program->env);
  }
  for (std::string* path : PathsOf(record)) *path = Absolute(*path, directory);
  for (std::string* text : TypedTextsOf(&record->config)) {
    *text = absl::StrReplaceAll(expand_all(*text), {{ToAbsl(kHome), CallersVariable("HOME")}});
  }
  MoveToCurrentWorktree(directory, record);
  std::sort(record->manifest.begin(), record->manifest.end());
}

}  // namespace gyre
