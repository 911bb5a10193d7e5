#include "tools/store/origin.h"

#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "sim/host/host.h"
#include "tools/base/console.h"
#include "tools/resolve/environment.h"
#include "tools/resolve/interpreter.h"
#include "tools/resolve/provenance.h"
#include "tools/store/run_record.h"
#include "tools/store/seed_paths.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

bool IsInside(const std::string& path, const std::string& directory) { return path.starts_with(directory + "/"); }

std::string AccountOf(uint32_t user) {
  const std::vector<std::string> lines = absl::StrSplit(ReadFile("/etc/passwd").value_or(""), '\n');
  for (const std::string& line : lines) {
    const std::vector<std::string> fields = absl::StrSplit(line, ':');
    if (fields.size() > 2 && fields[2] == Concat(user)) return line;
  }
  return "";
}

// The first candidate that has the most of the files that the run read below `recorded`, other than below `except`.
std::string BestMatch(const RunRecord& record, const std::string& recorded, const std::string& except,
                      const std::vector<std::string>& candidates) {
  std::string best = recorded;
  int64_t most = -1;
  for (const std::string& candidate : candidates) {
    if (!CanBeProject(candidate) || !IsDirectory(candidate)) continue;
    const int64_t count = std::ranges::count_if(record.manifest, [&](const auto& file) {
      const std::string& path = file.first;
      return IsInside(path, recorded) && (except.empty() || !IsInside(path, except)) &&
             Exists(candidate + path.substr(recorded.size()));
    });
    if (count > std::exchange(most, std::max(most, count))) best = candidate;
  }
  return best;
}

std::string FindMovedProject(const RunRecord& record, const std::string& store) {
  const RunOrigin& origin = *record.origin;
  std::vector<std::string> candidates;
  if (IsInside(origin.store, origin.project) && store.ends_with(origin.store.substr(origin.project.size()))) {
    candidates.push_back(store.substr(0, store.size() - (origin.store.size() - origin.project.size())));
  }
  const std::string current = RealPathOf(".");
  candidates.insert(candidates.end(), {Project::Around(current).root(), current, origin.project});
  return BestMatch(record, origin.project, "", candidates);
}

void ShowRecordedUser(const RunOrigin& origin, RunConfig* config) {
  // With containers, gyre is root in a user namespace wherever it runs.
  const bool sees_user = config->serve_as == "user" || std::ranges::any_of(config->nodes, [](const NodeConfig& node) {
                           return node.workspace.has_value();
                         });
  const bool has_containers = HasContainers(config->nodes) || HasNode(*config, &NodeTraits::creates_containers);
  if (!sees_user || has_containers || (origin.user == geteuid() && origin.group == getegid())) return;
  config->relocation.user = origin.user;
  config->relocation.group = origin.group;
  config->relocation.account = origin.account == AccountOf(origin.user) ? "" : origin.account;
}

}  // namespace

RunOrigin OriginOf(const RunConfig& config) {
  RunOrigin origin;
  origin.project = ProjectOfRun(config).root();
  origin.home = CallersVariable("HOME");
  origin.user = config.relocation.ShownUser();
  origin.group = config.relocation.ShownGroup();
  origin.account = config.relocation.account.empty() ? AccountOf(origin.user) : config.relocation.account;
  if (utsname names = {}; uname(&names) == 0) origin.kernel = names.release;
  origin.cpu = RealCpuName();
  return origin;
}

absl::StatusOr<std::string> CheckoutForRun(const RunRecord& record, const std::string& directory) {
  const std::string recorded = record.origin.value_or(RunOrigin()).project;
  const Project around = Project::Around(directory);
  std::vector<std::string> candidates = {RealPathOf(directory)};
  while (candidates.back().size() > around.root().size())
    candidates.push_back(fs::path(candidates.back()).parent_path());
  const std::string best = CanBeProject(candidates[0]) ? BestMatch(record, recorded, "", candidates) : candidates[0];
  std::string lacking;
  size_t count = 0;
  for (const auto& [path, hash] : record.manifest) {
    if (!IsInside(path, recorded)) continue;
    ++count;
    lacking = path.substr(recorded.size() + 1);
    if (Exists(Concat(best, "/", lacking))) return best;
  }
  // A fix may delete the only file.
  const bool may_be_fix = count == 1 && Exists(best + "/.git") && !IsInside(record.config.program.bin, recorded);
  if (count == 0 || may_be_fix) return best;
  return absl::NotFoundError(Concat("--project: ", ShellWord(directory),
                                    " has none of the files that the run read, such as ", ShellWord(lacking),
                                    ". Give the checkout that has them, and build it first."));
}

void ApplyMoves(const Relocation& moves, RunRecord* record) {
  RunConfig& config = record->config;
  for (std::string* path : PathsOf(record)) *path = moves.ToReal(*path);
  std::ranges::sort(record->manifest);
  for (Program* program : ProgramsOf(config)) {
    program->bin = moves.ToReal(program->bin);
    if (program->interpreter.empty()) continue;
    program->interpreter[0] = moves.ToReal(program->interpreter[0]);
    std::vector<std::string> ignored;
    if (!Exists(program->interpreter[0])) program->interpreter = InterpreterOf(program->bin, &ignored);
  }
  // A run that was relocated before keeps the paths of its first recording.
  std::vector<MovedDirectory>& directories = config.relocation.directories;
  for (const MovedDirectory& move : moves.directories) {
    if (std::ranges::count(directories, move.shown, &MovedDirectory::real) == 0)
      directories.push_back({move.shown, move.shown});
  }
  for (MovedDirectory& each : directories) each.real = moves.ToReal(each.real);
  std::ranges::sort(directories, {}, &MovedDirectory::shown);
}

void Relocate(const std::string& directory, const std::string& project, RunRecord* record) {
  if (!record->origin.has_value()) return;
  RunOrigin& origin = *record->origin;
  ShowRecordedUser(origin, &record->config);
  const std::string store = fs::path(RealPathOf(directory)).parent_path();
  const bool has_moved = store != origin.store;
  Relocation moves;
  const std::string recorded_project = origin.project;
  if (CanBeProject(origin.project) && (has_moved || !project.empty())) {
    origin.project = project.empty() ? FindMovedProject(*record, store)
                                     : CheckoutForRun(*record, project).value_or(RealPathOf(project));
    if (origin.project != recorded_project) moves.directories.push_back({recorded_project, origin.project});
  }
  if (CanBeProject(origin.home) && origin.home != recorded_project && (has_moved || !IsDirectory(origin.home))) {
    std::string home = BestMatch(*record, origin.home, recorded_project, {CallersVariable("HOME"), origin.home});
    // A checkout that has stayed in the old home directory must not be covered by the new one.
    if (home != origin.home && moves.directories.empty()) moves.directories.push_back({origin.project, origin.project});
    if (home != origin.home) moves.directories.push_back({std::exchange(origin.home, home), home});
  }
  if (!moves.directories.empty()) ApplyMoves(moves, record);
}

}  // namespace gyre
