#include "tools/cli/node_test.h"

#include <algorithm>
#include <filesystem>
#include <vector>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/json.h"
#include "tools/base/console.h"

namespace gyre {
namespace {

// The cluster that a workload's node is meant for, as in Maelstrom's tutorials.
struct UsualCluster {
  std::string_view workload;
  int nodes = 3;
  bool is_partitioned = true;
  std::string_view more_keys = {};
};
constexpr UsualCluster kUsualClusters[] = {
    {"broadcast", 5},
    {"echo", 1, false},
    {"kafka", 2, false},
    {"txn-rw-register", 2, true, "consistency-models = [\"read-committed\"]\navailability = \"total\"\n"},
    {"unique-ids", 3, true, "availability = \"total\"\n"},
};

// A JSON string is also a string of TOML.
std::string Quoted(const std::string& text) { return Json(text).Dump(); }

bool HasGoFiles(const std::string& directory) {
  return std::ranges::any_of(ListDirectory(directory).value_or(std::vector<std::string>()),
                             [](const std::string& name) { return name.ends_with(".go"); });
}

// Empty for a script, and for a project that gyre does not know how to build.
std::string BuildCommandOf(const std::filesystem::path& program) {
  if (ReadFile(program).value_or("").starts_with("#!")) return "";
  if (Exists("Cargo.toml"))
    return program.parent_path().filename() == "release" ? "cargo build --release" : "cargo build";
  for (const std::string& package :
       {Concat("./cmd/", program.filename().string()), program.parent_path().string(), std::string(".")}) {
    if (HasGoFiles(package)) return Concat("go build -o ", ShellWord(program.string()), " ", ShellWord(package));
  }
  return Exists("Makefile") ? "make" : "";
}

}  // namespace

std::string NodeTestKeys(std::string_view workload, const std::string& prepare, const std::string& program_keys) {
  const UsualCluster* const row = std::ranges::find(kUsualClusters, workload, &UsualCluster::workload);
  const UsualCluster cluster = row == std::end(kUsualClusters) ? UsualCluster{workload} : *row;
  return Concat(prepare.empty() ? "" : Concat("prepare = ", Quoted(prepare), "\n"), program_keys, "workload = \"",
                workload, "\"\nnode-count = ", cluster.nodes, "\n", cluster.more_keys,
                cluster.is_partitioned ? "" : "# ",
                "nemesis = [\"partition\"]  # see `gyre help faults`\n"
                "time-limit = 10          # seconds of virtual time for each seed\n"
                "time-budget = 60         # seconds of real time for all seeds\n");
}

absl::StatusOr<std::string> KeysOfExistingNode(std::string_view workload, const std::string& program) {
  // Without a directory, gyre would search PATH first.
  const std::string path = program.starts_with('/') || program.starts_with('.') ? program : Concat("./", program);
  const std::string prepare = IsDirectory(path) ? "" : BuildCommandOf(path);
  if (IsDirectory(path) || (prepare.empty() && !Exists(path))) {
    return absl::NotFoundError(Concat("There is no program ", EscapeForTerminal(program),
                                      ": name the node's executable, and build it first if it is missing."));
  }
  return NodeTestKeys(workload, prepare, Concat("bin = ", Quoted(path), "\n"));
}

}  // namespace gyre
