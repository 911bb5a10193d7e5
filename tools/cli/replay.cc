// `gyre replay`: Run on a stored configuration, and compare with what was stored. A directory of seed files is
// tools/workflow/replay_seeds.cc.
#include <algorithm>
#include <filesystem>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "sim/base/text_file.h"
#include "sim/host/run_addresses.h"
#include "tools/base/interrupt.h"
#include "tools/base/program_name.h"
#include "tools/base/progress.h"
#include "tools/cli/command.h"
#include "tools/cli/look_in.h"
#include "tools/commits/bisection_step.h"
#include "tools/explain/digest_comparison.h"
#include "tools/explain/results.h"
#include "tools/explain/variant_text.h"
#include "tools/pack/overlay.h"
#include "tools/resolve/node_command.h"
#include "tools/resolve/printed_command.h"
#include "tools/resolve/run_options.h"
#include "tools/resolve/stack.h"
#include "tools/run/run_files.h"
#include "tools/store/private_variables.h"
#include "tools/store/recorded.h"
#include "tools/store/seed_directory.h"
#include "tools/store/store.h"
#include "tools/trace/pcap.h"
#include "tools/workflow/replay.h"
#include "tools/workflow/replay_seeds.h"
#include "tools/workflow/saved_test.h"
#include "tools/workflow/stored_run.h"

namespace gyre {
namespace {

constexpr size_t kMaxPcapBytes = 1u << 30;

struct ReplayOptions {
  JobOptions pool;
  std::string bin = Option(&bin, "", {.name = "bin",
                                      .takes = "PROGRAM",
                                      .help = "Run this program instead of the recorded one"});
  bool bisect = Option(&bisect, false, {.name = "bisect",
                                        .help = "For git bisect: exit with 125 if inconclusive"});
  LookInOptions look;
  std::vector<std::string> images = Option(&images, {}, {.name = "images",
                                                         .takes = "A,B",
                                                         .help = "Run the images in these archives instead"});
  bool as_recorded = Option(&as_recorded, false, {.name = "as-recorded",
                                                  .help = "Use the recorded services, images and date"});
  std::string keep_files = Option(&keep_files, "", {.name = "keep-files",
                                                    .takes = "DIR",
                                                    .help = "Copy the nodes' files to DIR when the run stops"});
  bool log_stderr = Option(&log_stderr, false, {.name = "log-stderr",
                                                .help = "Print the nodes' stderr, with virtual times"});
  std::string override_file = Option(&override_file, "", {.name = "override",
                                                          .takes = "FILE",
                                                          .help = "Force these decisions, as in decisions.jsonl"});
  std::string pcap = Option(&pcap, "", {.name = "pcap",
                                        .takes = "FILE",
                                        .help = "Write the run's traffic to FILE, for Wireshark"});
  std::string store = Option(&store, "", {.name = "store",
                                          .takes = "DIR",
                                          .help = "Also store the new run in DIR"});
  std::string strace = Option(&strace, "", {.name = "strace",
                                            .takes = "NODE",
                                            .help = "Print the system calls of this node"});
  bool strict = Option(&strict, false, {.name = "strict", .help = "Fail if the system calls differ"});
  std::optional<uint64_t> nearby = Option(&nearby, {}, {.name = "nearby",
                                                        .takes = "N",
                                                        .help = "Variants and fresh seeds to try after a change",
                                                        .max = 100'000});
  bool json = Option(&json, false, {.name = "json", .help = "Print the result as JSON on the last line"});
  std::string project = Option(&project, "", {.name = "project",
                                              .takes = "DIR",
                                              .help = "Use the files of this checkout"});
};

absl::Status CheckProgram(const Program& program) {
  if (!Exists(program.bin)) {
    return absl::NotFoundError(Concat("The program of this run, ", EscapeForTerminal(program.bin),
                                      ", does not exist; give its path with --bin PROGRAM."));
  }
  if (program.interpreter.empty() || Exists(program.interpreter[0])) return absl::OkStatus();
  return absl::NotFoundError(Concat("The interpreter of this run, ", EscapeForTerminal(program.interpreter[0]),
                                    ", does not exist; --bin ", EscapeForTerminal(ShellWord(program.bin)),
                                    " runs the program with the interpreter that is installed now."));
}

// For --bisect, the recorded containers say nothing about the commit that is checked out.
StackOfReplay StackOf(const ReplayOptions& flags) { return {flags.images, flags.as_recorded, flags.bisect}; }

// The run to do: the recorded one with what the command line changes.
absl::StatusOr<RunConfig> Changed(const Recorded& recorded, const CommandLine<ReplayOptions>& line,
                                  const Console& console) {
  const ReplayOptions& flags = line.options;
  const StackOfReplay stack = StackOf(flags);
  const bool replaces_program = !flags.bin.empty() || line.has_program_arguments;
  if (absl::Status status = CheckReplayOptions(recorded.record.config, stack, replaces_program); !status.ok()) {
    return status;
  }
  std::vector<std::string> fallbacks;
  absl::StatusOr<RunConfig> current = CurrentRunOf(recorded, stack, !flags.bin.empty(), &fallbacks);
  if (!current.ok()) return current;
  for (const std::string& note : fallbacks) console.Complain(note);
  RunConfig config = *std::move(current);
  if (line.has_program_arguments) config.program.args = line.program_arguments;
  if (!flags.bin.empty() && config.pack.empty()) {
    config.program.bin = flags.bin;
    std::vector<std::string> notes;
    if (absl::Status status = FindProgram("--bin", &config.program, &notes); !status.ok()) return status;
    for (const std::string& note : notes) console.Complain(note);
  }
  for (const Program* program : ProgramsOf(config)) {
    if (!config.pack.empty()) break;
    if (config.properties.has_value() && program == &config.properties->program && !Exists(program->bin)) {
      return absl::NotFoundError(Concat("The properties program of this run, ", EscapeForTerminal(program->bin),
                                        ", does not exist; restore it, or name its new path in gyre.toml."));
    }
    if (absl::Status status = CheckProgram(*program); !status.ok()) return status;
  }
  if (flags.override_file.empty()) return config;
  absl::StatusOr<std::string> text = ReadTextFile(flags.override_file);
  if (!text.ok()) return text.status();
  absl::StatusOr<std::vector<Decision>> overrides = ParseOverrides(*text);
  if (!overrides.ok()) {
    return absl::InvalidArgumentError(Concat(flags.override_file, ": ", overrides.status().message()));
  }
  config.overrides.insert(config.overrides.end(), overrides->begin(), overrides->end());
  if (const absl::Status status = CheckRun(config); !status.ok()) return status;
  return config;
}

// The lines of --override that decided nothing. A shrunk run has many unused overrides of its own, which do no harm.
std::string UnusedOverrides(const RunResult& result, const RunConfig& recorded) {
  constexpr size_t kMaxShown = 3;
  std::string text;
  size_t count = 0;
  for (const Decision& decision : result.unmatched_overrides) {
    const auto is_same = [&](const Decision& each) { return each.kind == decision.kind && each.key == decision.key; };
    if (std::ranges::any_of(recorded.overrides, is_same) || ++count > kMaxShown) continue;
    text += Concat("This run never reached the override ", ToJsonLine(decision), "\n");
  }
  return count > kMaxShown ? Concat(text, "It did not reach ", count - kMaxShown, " more.\n") : text;
}

absl::Status CheckPaths(const ReplayOptions& flags, const std::string& place) {
  if (!flags.keep_files.empty() && Exists(flags.keep_files)) {
    return absl::AlreadyExistsError(
        Concat("--keep-files: ", EscapeForTerminal(flags.keep_files), " already exists. Name a new directory."));
  }
  if (!flags.project.empty() && !IsDirectory(flags.project)) {
    return absl::NotFoundError(Concat("--project: ", EscapeForTerminal(flags.project), " is not a directory."));
  }
  if (flags.project.empty() || !IsSeedFile(place)) return absl::OkStatus();
  return absl::InvalidArgumentError("--project does not apply to a seed file. Copy the file into that checkout.");
}

// REQUIRES: the run in `directory` is this process's last one.
absl::Status WritePcap(const std::string& path, const std::string& directory, const RunConfig& config,
                       const Payloads& payloads) {
  const absl::StatusOr<std::unique_ptr<Trace>> trace = ReadTrace(Concat(directory, "/", kJournalFile));
  if (!trace.ok()) return trace.status();
  const absl::StatusOr<std::string> bytes = PcapOf(**trace, payloads, AddressesOfLastRun(config.nodes.size()));
  return bytes.ok() ? WriteFileAtomically(path, *bytes) : bytes.status();
}

absl::Status CopyNodeFiles(const std::string& directory, const std::string& to) {
  const std::string from = Concat(directory, "/", kNodeFiles);
  if (absl::Status made = MakeDirectories(to); !made.ok() || !Exists(from)) return made;
  std::error_code error;
  std::filesystem::copy(from, to, std::filesystem::copy_options::recursive, error);
  return error ? FileError("copy files to", to, error.value()) : absl::OkStatus();
}

class Replay {
 public:
  // `copy` leads from the user's checkout to a temporary one that the run uses.
  Replay(const CommandLine<ReplayOptions>& line, const Console& console, Relocation copy = {})
      : line_(line), flags_(line.options), place_(line.positional[0]), console_(console), copy_(std::move(copy)),
        progress_(console) {}

  ExitStatus RunAll(const absl::StatusOr<Recorded>& recorded) {
    if (!recorded.ok()) return Refuse(recorded.status(), ExitStatus::kUsage);
    absl::StatusOr<RunConfig> config = Changed(*recorded, line_, console_);
    if (!config.ok()) return Refuse(config.status(), Cannot());
    if (!flags_.strace.empty()) {
      const absl::Status status = CheckIsNode("--strace", flags_.strace, NodeNames(config->nodes));
      if (!status.ok()) return Refuse(status, ExitStatus::kUsage);
    }
    if (absl::Status status = look_.Check(*config); !status.ok()) return Refuse(status, ExitStatus::kUsage);
    if (absl::Status status = LayOverPack(recorded->record, &*config); !status.ok()) return Refuse(status, Cannot());
    const std::optional<ExitStatus> status = RunOnce(*recorded, *config);
    return status.has_value() ? *status : *RunOnce(*recorded, variant_->config);
  }

 private:
  bool IsTheRecordedRun() const {
    return flags_.bin.empty() && !line_.has_program_arguments && flags_.override_file.empty();
  }

  absl::Status LayOverPack(const RunRecord& recorded, RunConfig* config) {
    if (config->pack.empty() || (flags_.bin.empty() && flags_.project.empty())) return absl::OkStatus();
    const absl::StatusOr<std::string> project = flags_.project.empty() ? "" : CheckoutForRun(recorded, flags_.project);
    if (!project.ok()) return project.status();
    if (!project->empty()) TakeBlanksFromCaller(config);
    const absl::StatusOr<std::string> bin = flags_.bin.empty() ? "" : ResolveBin(flags_.bin);
    if (!bin.ok()) return bin.status();
    absl::StatusOr<OwnedDirectory> overlay = OverlayPack(recorded, *project, *bin);
    if (!overlay.ok()) return overlay.status();
    overlay_ = *std::move(overlay);
    const absl::StatusOr<std::string> path =
        flags_.store.empty() ? overlay_->path() : KeepOverlay(config->pack, &*overlay_);
    if (path.ok()) config->pack = *path;
    return path.status();
  }

  // Returns nullopt if a variant takes the place of the run.
  std::optional<ExitStatus> RunOnce(const Recorded& recorded, const RunConfig& config) {
    std::optional<absl::StatusOr<StoreEntry>> entry;
    if (!flags_.store.empty()) entry.emplace(StoreEntry::Create(flags_.store, config.workload));
    // No options repeat a variant, so one that fails is stored if that is possible.
    if (!entry.has_value() && variant_ != nullptr && variant_->summary.valid != Validity::kValid &&
        !overlay_.has_value()) {
      entry.emplace(StoreEntry::Create(DefaultStore(), config.workload));
      if (!entry->ok()) entry.reset();
    }
    if (entry.has_value() && !entry->ok()) return Refuse(entry->status(), ExitStatus::kUsage);
    std::optional<absl::StatusOr<OwnedDirectory>> scratch;
    if (!entry.has_value()) scratch.emplace(OwnedDirectory::CreateTemporary("gyre-replay-"));
    if (scratch.has_value() && !scratch->ok()) return Refuse(scratch->status(), ExitStatus::kUsage);
    const std::string directory = entry.has_value() ? (*entry)->path() : (*scratch)->path();
    absl::StatusOr<StoredRun> run = RunIn(config, directory);
    if (run.ok() && look_.status().has_value()) return look_.status();
    if (!run.ok()) return Refuse(run.status(), Cannot());
    if (const std::vector<std::string> lacking = PlaceholdersReadBy(run->record); !lacking.empty() && overlay_) {
      console_.Complain(Concat("No verdict: the replay read ", EscapeForTerminal(lacking[0]),
                               ", which is not in the pack. To use this machine's files, run `gyre save PACK FILE` in "
                               "your checkout, and replay FILE."));
      return flags_.bisect ? ExitStatus::kSkip : ExitStatus::kUnknown;
    }
    // A blank in place of a secret may have removed the failure.
    const absl::Status has_secrets = CheckInheritedSecrets(recorded.record.config.secrets);
    if (!has_secrets.ok() && recorded.failure.has_value() && run->status != ExitStatus::kInvalid && !Interrupted())
      return Refuse(has_secrets, ExitStatus::kUsage);
    if (FindsDecidingVariant(recorded, config, *run)) return std::nullopt;
    if (entry.has_value()) return Store(recorded, config, &**entry, &*run);
    // The stored run is only named if this was the same run.
    if (IsTheRecordedRun() && variant_ == nullptr && run->record.result.digest == recorded.record.result.digest) {
      run->record.result.store = recorded.store;
    }
    return Report(recorded, config, *run, directory);
  }

  bool FindsDecidingVariant(const Recorded& recorded, const RunConfig& config, const StoredRun& run) {
    if (variant_ != nullptr) return false;
    const auto [digests, scenario] = CompareReplay(recorded, run, !flags_.override_file.empty());
    has_edits_ = digests.has_edits;
    const bool is_inspected = flags_.look.is_given() || !flags_.strace.empty() || !flags_.keep_files.empty();
    replayed_ = config;
    verdict_ =
        JudgeRecorded(place_, recorded, config, scenario,
                        {flags_.pool, is_inspected ? 0 : flags_.nearby, flags_.bisect}, StackOf(flags_), console_);
    if (!verdict_.search.has_value()) return false;
    missed_ = DescribeMissedPauses(PausesMissedBy(recorded.record, run.record, run.result.unmatched_overrides));
    if (!verdict_.deciding.has_value()) return false;
    variant_ = &*verdict_.deciding;
    const char* const saved_run = scenario.end == ScenarioRun::End::kPasses          ? "passes"
                                  : scenario.end == ScenarioRun::End::kChecksNothing ? "checks nothing now"
                                                                             : "has another problem";
    console_.Print(
        Concat("\n", std::exchange(missed_, ""), "The saved run ", saved_run, ". This is ", variant_->name, ":\n\n"));
    return true;
  }

  absl::StatusOr<StoredRun> RunIn(const RunConfig& config, const std::string& directory) {
    if (flags_.look.exec.empty() && !flags_.look.stacks) console_.Print(FormatStart(config));
    payloads_ = Payloads(kMaxPcapBytes);
    absl::StatusOr<StoredRun> run = RunAndWrite(config, OptionsFor(directory));
    progress_.Clear();
    if (!run.ok() || (Interrupted() && !look_.status().has_value())) return run;
    absl::Status status = look_.Finish(run->record.result.virtual_time);
    if (!flags_.pcap.empty()) status.Update(WritePcap(flags_.pcap, directory, config, payloads_));
    if (!flags_.keep_files.empty()) status.Update(CopyNodeFiles(directory, flags_.keep_files));
    if (!status.ok()) return status;
    return run;
  }

  // The new run becomes one of the store.
  ExitStatus Store(const Recorded& recorded, const RunConfig& config, StoreEntry* entry, StoredRun* run) {
    if (!run->files.ok()) return Refuse(run->files, Cannot());
    const absl::StatusOr<std::string> path = entry->Commit(config.seed);
    if (!path.ok()) return Refuse(path.status(), ExitStatus::kUsage);
    const absl::Status latest = flags_.store.empty() ? absl::OkStatus() : PointLatest(flags_.store, *path);
    if (!latest.ok()) console_.Complain(latest);
    run->record.result.store = *path;
    return Report(recorded, config, *run, *path);
  }

  ExitStatus Cannot() const { return flags_.bisect ? ExitStatus::kSkip : ExitStatus::kUsage; }

  ExitStatus Refuse(const absl::Status& why, ExitStatus status) const {
    console_.Complain(why);
    return status;
  }

  std::string AgainCommand(const RunConfig& config) const {
    PrintedCommand command(config, RealPathOf("."));
    command.AddGyre(Concat("replay ", RunWord(place_)));
    if (!flags_.bin.empty()) command.Add({"--bin", flags_.bin});
    if (!flags_.images.empty()) command.Add({"--images", absl::StrJoin(flags_.images, ",")});
    if (!flags_.project.empty()) command.Add({"--project", flags_.project});
    if (flags_.as_recorded) command.Add({"--as-recorded"});
    if (line_.has_program_arguments) command.Add({"--"}).Add(line_.program_arguments);
    return command.Text();
  }

  // Without it `gyre explain` would tell of an older run.
  std::string KeepCommand(const RunConfig& config) const {
    Words words = AppendOptions(line_.typed, {"--store", DefaultStore()});
    // That directory exists now, which a second replay would reject.
    const auto kept = std::ranges::find_if(words, [](const auto& word) { return word.starts_with("--keep-files"); });
    if (!flags_.keep_files.empty()) words.erase(kept, kept + (*kept == "--keep-files" ? 2 : 1));
    return PrintedCommand(config, RealPathOf(".")).AddGyre("replay").Add(words).Text();
  }

  StoredRunOptions OptionsFor(const std::string& directory) {
    StoredRunOptions options;
    options.surroundings.directory = directory;
    options.surroundings.command = Concat(ProgramName(), " replay ", RunWord(place_));
    options.surroundings.progress = [this](const Progress& now) { progress_.Update(now); };
    options.surroundings.interrupted = InterruptFlag();
    options.surroundings.keep_files = !flags_.keep_files.empty();
    if (!flags_.pcap.empty()) {
      options.surroundings.recorded = [this](const JournalRecord& record) { payloads_.Record(record); };
    }
    options.decode_valid = !flags_.store.empty();
    options.surroundings.trace_node = flags_.strace;
    options.surroundings.log_stderr = flags_.log_stderr;
    options.surroundings.console = [this](std::string_view told) {
      progress_.Clear();
      console_.PrintLines(Concat(EscapeForTerminal(std::string(told)), "\n"));
    };
    look_.AddTo(&options.surroundings, [this] { progress_.Clear(); });
    return options;
  }

  ExitStatus Report(const Recorded& recorded, const RunConfig& config, const StoredRun& run,
                    const std::string& directory) const {
    const bool forced = !flags_.override_file.empty();
    // Options cannot express the forced decisions of a seed file or a shrunk run.
    const bool told_by_options = !recorded.expect.has_value() && HasShellCommand(config) && config.pack.empty();
    const std::string again = told_by_options || forced || !run.record.result.store.empty() ? "" : AgainCommand(config);
    const std::string name = flags_.store.empty() ? "" : ShortNameOf(flags_.store, run.record.result.store);
    console_.Print(FormatResults(config, run.result, run.record.result, run.comparison, console_.colour,
                                 {name, again, KeepCommand(config), run.picture}));
    if (forced) console_.Print(UnusedOverrides(run.result, recorded.record.config));
    if (run.status == ExitStatus::kInterrupted) return run.status;
    const DigestComparison digests =
        CompareDigests(recorded.record, recorded.store, run.record, directory, forced || variant_ != nullptr);
    console_.Print(copy_.ToShown(digests.text));
    if (!config.pack.empty() && !overlay_.has_value() && run.status == ExitStatus::kInvalid) {
      console_.Print("This replay ran the files of a pack. To try a fix, add `--project .` in your checkout.\n");
    }
    if (const std::string& prepare = config.found_by.prepare;
        !recorded.store.empty() && !prepare.empty() && config.pack.empty() && run.status == ExitStatus::kInvalid) {
      console_.Print(
          Concat("A stored run is not built again. To try a fix, first run: ", EscapeForTerminal(prepare), "\n"));
    }
    const std::string failing = ReportSearch(recorded, run);
    const RunSummary result = verdict_.Applied(run.record.result);
    if (Interrupted()) return ExitStatus::kInterrupted;
    if (recorded.expect.has_value()) {
      const std::string advice =
          has_edits_ && IsTheRecordedRun() && !flags_.bisect ? AdviceToRecordFix(verdict_, recorded, place_) : "";
      const bool looks_fixed = has_edits_ && verdict_.search && verdict_.answer == ReplayAnswer::kPasses;
      const bool must_hold = !looks_fixed && MustHold(*recorded.expect, recorded.record);
      const std::string_view otherwise = must_hold ? "NOT AS EXPECTED: should be " : "Formerly: ";
      console_.Print(Concat(IsAsExpected(recorded, verdict_.answer, result) ? "As the seed file expects: " : otherwise,
                            ToString(*recorded.expect), ".\n", advice));
    }
    const bool is_reproduced =
        digests.IsReproduced(flags_.strict) && (variant_ == nullptr || variant_->summary.valid == run.result.valid);
    const ExitStatus status = StatusOfReplay(flags_.bisect ? ReplayMode::kBisect : ReplayMode::kOneRun, recorded,
                                             verdict_.answer, result, is_reproduced);
    if (flags_.bisect) {
      const char* const word = status == ExitStatus::kValid ? "good" : status == ExitStatus::kSkip ? "skipped" : "bad";
      console_.Print(Concat("For git bisect, this commit is ", word, ".\n"));
    }
    if (flags_.json) {
      Json json = ToJson(result);
      json.Set("status", static_cast<int>(status));
      AddToJson(verdict_, recorded, replayed_, failing, &json);
      if (recorded.failure && !flags_.bisect) AddToJson(FixObligationOf(verdict_, *recorded.failure, result), &json);
      console_.PrintLines(Concat(json.Dump(), "\n"));
    }
    return status;
  }

  // Returns the directory of a run of the search that fails, or an empty string.
  std::string ReportSearch(const Recorded& recorded, const StoredRun& run) const {
    if (!recorded.failure.has_value()) return "";
    const std::optional<VariantSearch>& search = verdict_.search;
    const bool is_shown = run.status == ExitStatus::kInvalid && verdict_.answer != ReplayAnswer::kNotExercised;
    const std::string other =
        search && search->problem() && !is_shown && !overlay_ ? StoreVariant(search->problem()->config) : "";
    // A commit that passes during a bisection comes before the bug.
    const bool may_be_fix = has_edits_ && !flags_.bisect;
    console_.Print(Concat(DescribeOtherFailure(*recorded.failure, run.record.result), missed_,
                          copy_.ToShown(DescribeVerdict(verdict_, *recorded.failure, replayed_, other, may_be_fix))));
    return is_shown && variant_ != nullptr ? run.record.result.store : other;
  }

  const CommandLine<ReplayOptions>& line_;
  const ReplayOptions& flags_;
  const std::string& place_;
  const Console& console_;
  const Relocation copy_;
  ProgressLine progress_;
  Payloads payloads_{kMaxPcapBytes};
  LookIn look_{&flags_.look, &console_, flags_.keep_files.empty() && flags_.pcap.empty()};
  std::optional<OwnedDirectory> overlay_;  // of a pack with new files
  ReplayVerdict verdict_;
  RunConfig replayed_;                   // before the search
  std::string missed_;                   // lines about saved pauses
  const VariantRun* variant_ = nullptr;  // of verdict_; it has taken the place of the replay
  bool has_edits_ = false;  // as in DigestComparison
};

bool HasRunRecord(const std::string& place) { return Exists(Concat(place, "/", kRunRecordFile)); }

ExitStatus ReplayAll(CommandLine<ReplayOptions>& line, const Console& console) {
  const ReplayOptions& options = line.options;
  if (!options.bin.empty() || !options.override_file.empty() || !options.strace.empty() || !options.store.empty() ||
      options.look.is_given() || options.bisect || options.log_stderr || line.has_program_arguments ||
      options.as_recorded || !options.project.empty() || !options.keep_files.empty() || !options.pcap.empty()) {
    return Refuse(absl::InvalidArgumentError(
                      Concat(EscapeForTerminal(line.positional[0]), " is a directory of seed files. Only --images, "
                             "--jobs, --json, --nearby and --strict apply to all of them; "
                             "give one file to use other options.")),
                  console);
  }
  return ReplaySeeds(line.positional[0],
                     {{options.pool, options.nearby}, {options.images}, options.strict, options.json}, console);
}

ExitStatus ReplayForGitBisect(const CommandLine<ReplayOptions>& line, const Console& console) {
  absl::StatusOr<BisectionStep> step = BisectionStep::Open(line.positional[0]);
  if (!step.ok()) return Refuse(step.status(), console);
  const auto replay = [&](TestVersion version) {
    const absl::StatusOr<Recorded> recorded = step->SetUp(version, line.options.bin.empty(), console);
    if (absl::IsResourceExhausted(recorded.status()) || Interrupted()) return Fail(recorded.status(), console);
    if (!recorded.ok()) console.Complain(recorded.status());
    CatchInterrupts();
    if (!recorded.ok()) return ExitStatus::kSkip;
    const ExitStatus status = Replay(line, console, step->move()).RunAll(recorded);
    const std::string& store = line.options.store;
    const Words others = {store.empty() ? "" : LatestIn(store), line.options.keep_files, line.options.pcap};
    const absl::Status kept = step->KeepOutputs(store.empty() ? DefaultStore() : store, others);
    return kept.ok() ? status : Refuse(kept, console);
  };
  const ExitStatus own = replay(TestVersion::kOwn);
  const std::optional<TestVersion> next = step->NextVersion(own);
  const ExitStatus newest = next.has_value() ? replay(*next) : own;
  if (newest != ExitStatus::kSkip || own != ExitStatus::kValid) return newest;
  console.Print("Today's test decides nothing here, so the commit is good, as its own test says.\n");
  return own;
}

ExitStatus ReplayOneOrAll(CommandLine<ReplayOptions>& line, const Console& console) {
  const std::string& place = line.positional[0];
  const bool is_many = IsDirectory(place) && !HasRunRecord(place);
  if (absl::Status status = CheckPaths(line.options, place); !is_many && !status.ok()) return Refuse(status, console);
  if (line.options.bisect && !IsDirectory(place)) return ReplayForGitBisect(line, console);
  // A regression test must not run an outdated build.
  if ((is_many || IsSeedFile(place)) && line.options.bin.empty()) {
    const Words paths = is_many ? SeedFilesIn(place).value_or(Words()) : Words{place};
    if (const absl::Status status = PrepareSeedFiles(paths); !status.ok()) return Refuse(status, console);
  }
  CatchInterrupts();
  return is_many ? ReplayAll(line, console) : Replay(line, console).RunAll(ReadRecorded(place, line.options.project));
}

const Subcommand<ReplayOptions> kReplayCommand(
    {.name = "replay",
     .words = "[DIR|FILE] [options] [-- ARGS]",
     .summary = "Rerun a stored run, seed file or pack, and check that it matches",
     .about =
         "Replays the stored run in DIR (default: store/latest) or the seed file or pack FILE, and compares the "
         "replay with the recording. If they match, gyre exits with the verdict's status (0, 1 or 2), "
         "otherwise with 3. "
         "If the program or gyre's rules have changed, only the verdict counts. If a saved failure then passes, "
         "gyre looks for it in variants of the run and in fresh seeds. It exits with 2 if the operations or the test "
         "that showed the failure no longer run. "
         "Given a directory of seed files, gyre replays them all, and exits with 0 if each has its expected "
         "verdict, otherwise with 4. Arguments after -- replace the program's arguments. A Compose run uses the "
         "current services, images and mounted files.",
     .example = "gyre replay\ngyre replay seeds/\n"
                "git bisect run gyre replay --bisect seeds/lost.json",
     .takes_run = true,
     .most = 1,
     .question = "Which run? Give a run directory or a seed file: gyre replay store/latest"},
    ReplayOneOrAll);

}  // namespace
}  // namespace gyre
