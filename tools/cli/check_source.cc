#include "tools/cli/check_source.h"

#include <filesystem>
#include <system_error>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/json_values.h"
#include "sim/base/text_file.h"
#include "tools/resolve/provenance.h"
#include "tools/run/run.h"
#include "tools/store/run_record.h"
#include "workloads/registry.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

// In order of precision. An interrupted run has only its log.
constexpr const char* kHistoryFiles[] = {"history.jsonl", "history.edn", "history.json", "history.txt", "jepsen.log"};

std::vector<std::string> NamesIn(const fs::path& folder) {
  return ListDirectory(folder).value_or(std::vector<std::string>());
}

std::string HistoryFileIn(const fs::path& folder) {
  for (const char* name : kHistoryFiles) {
    if (Exists(folder / name)) return folder / name;
  }
  return "";
}

// A report of etcd has a file for each client.
std::vector<std::string> ClientFilesIn(const fs::path& folder) {
  std::vector<std::string> files;
  for (const std::string& name : NamesIn(folder)) {
    const fs::path file = folder / name / "operations.json";
    if (name.starts_with("client-") && Exists(file)) files.push_back(file);
  }
  return files;
}

void AddRuns(const fs::path& folder, int depth, std::vector<std::string>* runs) {
  if (!HistoryFileIn(folder).empty() || !ClientFilesIn(folder).empty()) return runs->push_back(folder);
  if (depth == 0) return;
  for (const std::string& name : NamesIn(folder)) {
    std::error_code ignored;
    // Links such as `latest` lead to runs that are listed anyway.
    if (fs::is_directory(fs::symlink_status(folder / name, ignored))) AddRuns(folder / name, depth - 1, runs);
  }
}

// Detects invalid JSON here, while the file name is still known.
absl::StatusOr<std::string> JoinClientFiles(const std::vector<std::string>& files) {
  std::string all;
  for (const std::string& file : files) {
    const absl::StatusOr<std::string> text = ReadTextFile(file);
    if (!text.ok()) return text.status();
    for (JsonValues values(*text); values.More();) {
      const absl::Status status = values.Take().status();
      if (!status.ok()) return absl::DataLossError(Concat(file, ": line ", values.line(), ": ", status.message()));
    }
    all += *text;
  }
  return all;
}

// Strips the ``` fences from text that was copied from a bug report. Line numbers do not change.
std::string WithoutFence(std::string text) {
  if (!text.starts_with("```")) return text;
  text.erase(0, text.find('\n'));
  if (const size_t end = text.rfind("\n```"); end != text.npos) text.erase(end, 4);
  return text;
}

absl::StatusOr<std::string> ReadHistoryFile(const fs::path& file) {
  if (file.extension() == ".jepsen" || file.extension() == ".fressian") {
    return absl::InvalidArgumentError(
        Concat(file.string(), " is in Jepsen's binary format; give its directory, or the history.edn in it"));
  }
  std::error_code ignored;
  const fs::path report = fs::canonical(file, ignored).parent_path().parent_path();
  if (file.filename() == "operations.json" && ClientFilesIn(report).size() > 1) {
    return absl::InvalidArgumentError(
        Concat(file.string(), " has the operations of only one client; give the whole report, ", report.string()));
  }
  absl::StatusOr<std::string> bytes = ReadFile(file);
  if (!bytes.ok()) return bytes;
  return WithoutFence(NormalizeText(*std::move(bytes)));
}

absl::StatusOr<std::string> ReadFolder(const fs::path& folder, HistorySource* source) {
  if (Exists(folder / kRunRecordFile)) {
    const absl::StatusOr<RunRecord> record = ReadRecord(folder);
    if (!record.ok()) return record.status();
    source->kind = record->config.workload;
    if (FindWorkload(source->kind) == nullptr) source->workload_command = WorkloadArgumentOf(record->config);
    source->options = CheckOptionsOf(record->config);
    source->run = record->config;
    return ReadHistoryFile(folder / "history.jsonl");
  }
  if (const std::string file = HistoryFileIn(folder); !file.empty()) {
    source->name = file;
    return ReadHistoryFile(file);
  }
  if (const std::vector<std::string> files = ClientFilesIn(folder); !files.empty()) return JoinClientFiles(files);
  return absl::NotFoundError(Concat("There is no stored run in ", folder.string(),
                                    ": it has no run.json, history.edn, history.txt or jepsen.log; name a file."));
}

}  // namespace

std::vector<std::string> HistoryPathsIn(const std::string& path) {
  constexpr int kDepthOfRuns = 2;  // store/TEST/RUN
  std::vector<std::string> runs;
  if (IsDirectory(path)) AddRuns(path, kDepthOfRuns, &runs);
  if (runs.empty()) runs.push_back(path);
  return runs;
}

absl::StatusOr<HistorySource> OpenHistorySource(const std::string& path) {
  HistorySource source;
  source.name = path == "-" ? "standard input" : path;
  absl::StatusOr<std::string> text =
      IsDirectory(path) ? ReadFolder(path, &source) : ReadHistoryFile(path == "-" ? "/dev/stdin" : path);
  if (!text.ok()) return text.status();
  source.text = *std::move(text);
  std::error_code ignored;
  const fs::path file = fs::canonical(source.name, ignored);
  if (file.stem() == "history" || file.stem() == "jepsen") {
    source.test_name = file.parent_path().parent_path().filename();
  }
  return source;
}

}  // namespace gyre
