#include "tools/workflow/stored_run.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <ctime>
#include <filesystem>
#include <map>
#include <set>
#include <vector>

#include "sim/base/concat.h"
#include "sim/base/input_watch.h"
#include "tools/base/console.h"
#include "tools/explain/describe.h"
#include "tools/explain/told_run.h"
#include "tools/resolve/printed_command.h"
#include "tools/resolve/provenance.h"
#include "tools/run/cores.h"
#include "tools/run/run_files.h"
#include "tools/run/workload_program.h"
#include "tools/store/call_file.h"
#include "tools/store/requests_file.h"
#include "tools/store/store.h"
#include "tools/trace/stacks_file.h"
#include "tools/variants/moved_pauses.h"
#include "tools/web/plot/cycle_picture.h"
#include "tools/workflow/date_control.h"

namespace gyre {
namespace {

// Messages and packets of a failed run from which on its stories are written with it: they take longer than 200 ms.
constexpr uint64_t kManyMessages = 200'000;

// What surrounds the second run of a doublecheck and must not matter: variables in gyre's own environment and
// shifted descriptors. The host does the rest (RunSurroundings::differ).
class Disguise {
 public:
  Disguise() {
    for (const char* name : kNames) setenv(name, "a variable that no node may see", 1);
    for (int i = 0; i < kDescriptors; ++i) {
      const int fd = open("/dev/null", O_RDONLY | O_CLOEXEC);
      if (fd >= 0) descriptors_.push_back(fd);
    }
  }
  ~Disguise() {
    for (const char* name : kNames) unsetenv(name);
    for (const int fd : descriptors_) close(fd);
  }
  Disguise(const Disguise&) = delete;
  Disguise& operator=(const Disguise&) = delete;

 private:
  static constexpr const char* kNames[] = {"GYRE_DOUBLECHECK", "GYRE_DOUBLECHECK_AGAIN", "A_VARIABLE_MORE"};
  static constexpr int kDescriptors = 7;
  std::vector<int> descriptors_;
};

// The journal of a run in `directory`; nothing if it is not whole, since then it cannot be compared record by record.
std::string JournalIn(const std::string& directory, const RunResult& result) {
  return directory.empty() || !result.files.ok() ? "" : Concat(directory, "/", kJournalFile);
}

// The second run, different on purpose, compared with the first.
absl::StatusOr<Comparison> DoubleCheck(const RunConfig& config, const StoredRunOptions& options,
                                       const StoredRun& first, const timespec& start) {
  RunSurroundings surroundings = options.surroundings;
  surroundings.directory = options.second_directory;
  surroundings.differ = true;
  surroundings.core = OtherCore();
  surroundings.keep_files = false;
  surroundings.keep_calls = kMostComparedCalls;
  surroundings.console = nullptr;
  // Listeners hear the first run alone.
  surroundings.logged = nullptr;
  surroundings.recorded = nullptr;
  surroundings.sent = nullptr;
  surroundings.decided = nullptr;
  const Disguise disguise;
  const absl::StatusOr<RunResult> result = Run(config, surroundings);
  if (!result.ok()) return result.status();
  ComparedRun a = ComparedOf("first", first.record, JournalIn(options.surroundings.directory, first.result));
  ComparedRun b = ComparedOf("second", MakeRecord(config, *result), JournalIn(options.second_directory, *result));
  a.reports = &first.result.nodes;
  b.reports = &result->nodes;
  Comparison comparison = Compare(a, b);
  if ((!comparison.digest_equal || !comparison.calls_equal) && RewrittenInput(start).empty())
    CheckMinorInputs(start);
  if (!ChangedInput().empty()) return absl::FailedPreconditionError("A file changed between the two runs.");
  return comparison;
}

// A run without a result is not stored, but the logs of its nodes tell why its setup timed out.
absl::Status WithKeptLogs(const absl::Status& error, const RunConfig& config, const std::filesystem::path& directory) {
  if (directory.empty() || !IsSetupTimeout(error)) return error;
  const std::filesystem::path kept = directory.parent_path() / Concat("setup-logs-", ToString(SeedOf(config)));
  std::error_code failure;
  std::filesystem::remove_all(kept, failure);
  std::filesystem::rename(directory / "node-logs", kept, failure);
  return failure ? error
                 : absl::Status(error.code(),
                                Concat(error.message(), "\nAll logs: ", EscapeForTerminal(ShellWord(kept.string()))));
}

absl::StatusOr<StoredRun> RunAndWriteOnce(const RunConfig& config, const StoredRunOptions& options) {
  RunSurroundings surroundings = options.surroundings;
  if (!surroundings.directory.empty() && options.keeps_calls) surroundings.keep_calls = kMostRecordedCalls;
  if (options.doublecheck) surroundings.keep_calls = kMostComparedCalls;
  Payloads payloads(kMaxDecodedBytes);
  if (!surroundings.directory.empty()) {
    surroundings.recorded = [&](const JournalRecord& record) {
      payloads.Record(record);
      if (options.surroundings.recorded) options.surroundings.recorded(record);
    };
  }
  PauseRecorder pauses(&config, &surroundings);
  timespec start = {};
  clock_gettime(CLOCK_REALTIME, &start);
  absl::StatusOr<RunResult> result = RunAndDescribe(config, surroundings);
  if (!result.ok()) return WithKeptLogs(result.status(), config, surroundings.directory);
  WithdrawIfDateFails(config, surroundings.directory, &*result);

  StoredRun run;
  run.result = *std::move(result);
  run.record = MakeRecord(config, run.result);
  run.record.pauses = pauses.Finish();
  run.status = StatusOf(run.record.result);
  run.files = run.result.files;
  run.masker = MaskerOf(config.secrets);
  const bool interrupted = run.result.simulation.reason == EndReason::kInterrupted;
  const bool is_skipped =
      !run.result.mistake.ok() || (options.skips_doublecheck && options.skips_doublecheck(run.result));
  if (options.doublecheck && !interrupted && !is_skipped) {
    absl::StatusOr<Comparison> comparison = DoubleCheck(config, options, run, start);
    if (!comparison.ok()) return comparison.status();
    run.comparison = *std::move(comparison);
    const bool equal = run.comparison.digest_equal && run.comparison.calls_equal;
    run.record.result.doublecheck = !run.comparison.comparable ? "impossible" : equal ? "equal" : "different";
    if (!equal) run.status = Worst(run.status, ExitStatus::kNotReproduced);
    const volatile int* asked = options.surroundings.interrupted;
    if (asked != nullptr && *asked != 0) run.status = ExitStatus::kInterrupted;
  }
  const std::string& directory = options.surroundings.directory;
  if (directory.empty() || (run.status == ExitStatus::kValid && !options.write_valid)) return run;
  run.files.Update(WriteRun(directory, run.record, run.result));
  run.files.Update(WriteStacks(directory, run.result.code_events));
  PictureCounts counts;
  const absl::StatusOr<std::vector<std::string>> pictures = WritePictures(
      Concat(directory, "/", kPicturesDirectory), run.result.simulation.history, run.result.anomalies, &counts);
  run.files.Update(pictures.status());
  if (pictures.ok() && !pictures->empty()) run.picture = pictures->front().substr(directory.size());
  const bool needs_requests =
      !interrupted && (run.status != ExitStatus::kValid || options.decode_valid || run.result.properties.has_value());
  if (run.files.ok() && needs_requests && run.result.simulation.packets > 0) {
    run.files.Update(WriteRequestsFile(directory, payloads, config.secrets, &run.masker));
  }
  const uint64_t sent = run.record.result.messages + run.result.simulation.packets;
  if (run.files.ok() && run.status != ExitStatus::kValid && !interrupted && sent >= kManyMessages) {
    run.files.Update(WriteStories(directory));
  }
  return run;
}

void RemoveRunFiles(const std::string& directory) {
  for (const std::string& name : ListDirectory(directory).value_or(std::vector<std::string>())) {
    if (!name.starts_with('.')) RemoveTree(Concat(directory, "/", name));  // an OwnedDirectory hides its lock there
  }
}

}  // namespace

absl::StatusOr<StoredRun> RunAndWrite(const RunConfig& config, const StoredRunOptions& options) {
  StoredRunOptions next = options;
  // A recorder cannot forget the first run.
  for (int repeats_left = options.surroundings.recorded ? 0 : kMaxRepeatsForRewrites;;) {
    timespec start = {};
    clock_gettime(CLOCK_REALTIME, &start);
    absl::StatusOr<StoredRun> run = RunAndWriteOnce(config, next);
    if (!MustRepeatRun(start, &repeats_left)) return run;
    RemoveRunFiles(next.surroundings.directory);
    RemoveRunFiles(next.second_directory);
    next.surroundings.saved_start = nullptr;
  }
}

absl::Status StoreMistake(const absl::Status& mistake, const RunConfig& config, StoreEntry* entry) {
  const absl::StatusOr<std::string> path = entry->Commit(config.seed);
  if (!path.ok()) return mistake;
  PrintedCommand command(config, RealPathOf("."));
  command.AddGyre("check").Add({*path});
  if (HasNode(config, &NodeTraits::defines_operations)) command.Add({"-w", WorkloadArgumentOf(config)});
  if (config.properties.has_value()) command.Add({"--properties", PropertiesArgumentOf(config)});
  return absl::Status(mistake.code(), Concat(mistake.message(), " To try a change on its stored run",
                                             config.found_by.prepare.empty() ? "" : ", build it and run", ":\n    ",
                                             EscapeForTerminal(command.Text())));
}

absl::StatusOr<StoredRun> RunAndStore(const RunConfig& config, const StoreRequest& request, StoredRunOptions options) {
  absl::StatusOr<StoreEntry> entry = StoreEntry::Create(request.store, config.workload);
  absl::StatusOr<StoreEntry> second;
  if (entry.ok()) options.surroundings.directory = entry->path();
  if (entry.ok() && options.doublecheck) second = StoreEntry::Create(request.store, config.workload);
  if (second.ok()) options.second_directory = second->path();
  options.surroundings.allows_mistake = entry.ok();
  absl::StatusOr<StoredRun> run = RunAndWrite(config, options);
  if (!run.ok()) return run;
  if (!run->result.mistake.ok())
    return run->files.ok() ? StoreMistake(run->result.mistake, config, &*entry) : run->result.mistake;
  if (!entry.ok()) {
    run->files = entry.status();
  } else if (!run->files.ok()) {
    run->files = absl::UnavailableError(Concat("The run was not stored: ", run->files.message(),
                                               "; free some space or choose another directory with --store DIR."));
  }
  if (!run->files.ok()) return run;
  if (request.before_commit != nullptr) {
    if (absl::Status status = request.before_commit(entry->path(), *run); !status.ok()) return status;
  }
  const absl::StatusOr<std::string> path = entry->Commit(config.seed);
  run->record.result.store = path.value_or("");
  run->files = path.ok() && request.becomes_latest ? PointLatest(request.store, *path) : path.status();
  return run;
}

absl::StatusOr<std::string> DirectoryOf(const absl::StatusOr<StoredRun>& run) {
  if (!run.ok()) return run.status();
  if (run->record.result.store.empty()) return run->files;
  return run->record.result.store;
}

}  // namespace gyre
