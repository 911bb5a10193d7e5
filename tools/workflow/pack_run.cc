#include "tools/workflow/pack_run.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "tools/base/interrupt.h"
#include "tools/base/program_name.h"
#include "tools/explain/story/experiments.h"
#include "tools/pack/open_pack.h"
#include "tools/pack/overlay.h"
#include "tools/pack/pack_writer.h"
#include "tools/run/pack_root.h"
#include "tools/run/run_files.h"
#include "tools/run/upgrade.h"
#include "tools/search/cause/cause.h"
#include "tools/secrets/masking.h"
#include "tools/store/recorded.h"
#include "tools/store/store.h"
#include "tools/trace/stacks_file.h"
#include "tools/workflow/needed_inputs.h"
#include "tools/workflow/stored_run.h"

namespace gyre {
namespace {

class Packer {
 public:
  Packer(const std::vector<std::string>& included, const Console& console) : included_(included), console_(console) {}

  absl::StatusOr<PackedRun> Pack(const std::string& place, const std::string& path) {
    if (Exists(path))
      return absl::AlreadyExistsError(Concat(EscapeForTerminal(path), " already exists. Choose another name."));
    const absl::StatusOr<Recorded> recorded = ReadRecorded(place);
    if (!recorded.ok()) return recorded.status();
    // The pack appears under its name only after it has been replayed.
    const std::filesystem::path parent = std::filesystem::path(path).parent_path();
    const absl::StatusOr<OwnedDirectory> partial = OwnedDirectory::Create(parent.empty() ? "." : parent, ".gyre-pack-");
    if (!partial.ok()) return partial.status();
    const std::string archive = partial->path() + "/pack";
    absl::Status status = Collect(*recorded, place);
    if (status.ok()) status = Write(partial->path() + "/blank");
    if (status.ok()) status = FindNeeded(partial->path() + "/blank", recorded->store);
    if (status.ok()) status = Write(archive);
    if (status.ok()) status = RenameToNewFile(archive, path);
    if (!status.ok()) return status;
    ListContents();
    return packed_;
  }

 private:
  // Replays the run to see which files it uses.
  absl::Status Collect(const Recorded& recorded, const std::string& place) {
    const absl::StatusOr<RunConfig> config = WithSecrets(recorded.record.config);
    if (!config.ok()) return config.status();
    if (recorded.record.result.digest.empty() || config->allow_network) {
      return absl::FailedPreconditionError("This run cannot be packed, because it was cut short or used the network.");
    }
    if (IsKeptOverlay(config->pack)) {
      return absl::FailedPreconditionError(
          "This run mixes a pack with your files. Run `gyre save DIR FILE`, and pack FILE.");
    }
    FileAccessRecorder recorder;
    StoredRunOptions options;
    options.surroundings.interrupted = InterruptFlag();
    options.surroundings.driver = &recorder;
    options.surroundings.before_workload = [&] { recorder.TraceThisProcess(); };
    const absl::StatusOr<StoredRun> run = RunAndWrite(*config, options);
    if (!run.ok()) return run.status();
    if (run->record.result.digest != recorded.record.result.digest) {
      return absl::FailedPreconditionError(
          Concat("The run no longer reproduces here. To see why and to store the new run: ", ProgramName(), " replay ",
                 RunWord(place), " --store store"));
    }
    record_ = run->record;
    source_pack_ = config->pack;
    // gyre is root in a user namespace when it replays a pack.
    record_.config.relocation.user = record_.origin->user;
    record_.config.relocation.group = record_.origin->group;
    if (recorded.record.origin.has_value()) record_.origin = recorded.record.origin;
    if (config->pack.empty()) variables_ = PrivateVariablesOf(record_.config, record_.origin->project);
    AddSecretVariables(record_.config, &variables_);
    const ScopedPackRoot root(config->pack);
    parts_.files = CollectContents(record_, recorder.Finish(), included_);
    return AddImages(*config);
  }

  // Replays the pack in `archive`, in which all private files are blank, until it has found the needed ones. The pack
  // then stores the last replay that failed, because the logs of the recorded run may quote any private file.
  absl::Status FindNeeded(const std::string& archive, const std::string& stored_run) {
    const absl::StatusOr<OwnedDirectory> unpacked = CreatePackDirectory();
    if (!unpacked.ok()) return unpacked.status();
    const absl::StatusOr<OwnedDirectory> scratch = OwnedDirectory::CreateTemporary("gyre-pack-");
    if (!scratch.ok()) return scratch.status();
    if (absl::Status status = UnpackInto(archive, unpacked->path()); !status.ok()) return status;
    const std::vector<std::string> files = FilesWith(PackedFile::Content::kBlank);
    std::map<std::vector<bool>, std::string> directories;  // of the replays
    const auto replay = [&](const std::vector<bool>& is_real) -> absl::StatusOr<StoredRun> {
      absl::StatusOr<RunConfig> config = WithBlanks(record_.config, BlankOnes(variables_, is_real), BlankForm::kPlain);
      StoredRunOptions options;
      options.surroundings.interrupted = InterruptFlag();
      options.surroundings.directory = directories[is_real] = Concat(scratch->path(), "/", ++replays_);
      absl::Status status = config.ok() ? MakeDirectories(options.surroundings.directory) : config.status();
      for (size_t i = 0; i < files.size() && status.ok(); ++i) {
        PackedFile& file = parts_.files[files[i]];
        const auto content =
            is_real[variables_.size() + i] ? PackedFile::Content::kNeeded : PackedFile::Content::kBlank;
        if (std::exchange(file.content, content) != content) status = RewriteInPack(unpacked->path(), files[i], file);
      }
      if (!status.ok()) return status;
      config->pack = unpacked->path();
      return RunAndWrite(*config, options);
    };
    absl::StatusOr<NeededInputs> found =
        FindNeededInputs(variables_.size() + files.size(), record_.result, replay, console_);
    if (!found.ok()) {
      return absl::FailedPreconditionError(
          absl::IsAborted(found.status())
              ? Concat("The pack does not reproduce the run, so it was not written. ", found.status().message())
              : Concat(found.status().message(), " Commit them, or name their directories with --include."));
    }
    for (size_t i = 0; i < files.size(); ++i) {
      PackedFile& file = parts_.files[files[i]];
      file.content =
          found->is_needed[variables_.size() + i] ? PackedFile::Content::kNeeded : PackedFile::Content::kBlank;
      if (file.content != PackedFile::Content::kNeeded || !file.looks_secret) continue;
      return absl::FailedPreconditionError(
          Concat("The run needs a file that looks secret: ", EscapeForTerminal(files[i]),
                 ". To pack it anyway, add --include FILE."));
    }
    return Adopt(&*found, directories[found->is_needed], stored_run);
  }

  // Makes the replay in `directory` the run of the pack.
  absl::Status Adopt(NeededInputs* found, const std::string& directory, const std::string& stored_run) {
    RunRecord& run = found->run.record;
    packed_.is_other_run = run.result.digest != record_.result.digest;
    packed_.has_same_calls = run.result.call_digest == record_.result.call_digest;
    run.origin = record_.origin;
    packed_.needed = KeepNeeded(variables_, found->is_needed, &run.config);
    variables_ = BlankOnes(variables_, found->is_needed);
    record_ = std::move(run);
    // No mask finds an encoded secret, or a part of one.
    packed_.has_output = record_.config.secrets.empty() || std::ranges::count(included_, kJournalFile) > 0;
    if (!packed_.has_output) {
      RemoveOutput(&record_.result);
      return absl::OkStatus();
    }
    bool has_same_logs = !packed_.is_other_run && !stored_run.empty();
    std::error_code error;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(directory + "/", error)) {
      if (!entry.is_regular_file(error)) continue;
      const std::string name = entry.path().lexically_relative(directory);
      if (absl::Status status = AddRunFile(directory, name, &found->run.masker); !status.ok()) return status;
      if (name.ends_with(".log") && ReadFile(Concat(stored_run, "/", name)).value_or("") != parts_.run[name])
        has_same_logs = false;
    }
    // These are the results of searches, which may quote the logs of the recorded run.
    for (const char* name : {kCauseFile, kExperimentsFile, kPausesFile, kStacksFile}) {
      if (!has_same_logs || !Exists(Concat(stored_run, "/", name))) continue;
      if (absl::Status status = AddRunFile(stored_run, name, &found->run.masker); !status.ok()) return status;
    }
    return absl::OkStatus();
  }

  absl::Status AddRunFile(const std::string& directory, const std::string& name, ValueMasker* masker) {
    absl::StatusOr<std::string> content = ReadFile(Concat(directory, "/", name));
    if (!content.ok()) return content.status();
    // The journal has checksums, so it cannot be masked.
    const bool is_journal = name == kJournalFile;
    for (const Secret& secret : SecretsToLeaveOut(record_.config)) {
      masker->Add(secret.value);
      const bool has_it =
          secret.value.size() >= kMinSearchedSecretBytes && content->find(secret.value) != std::string::npos;
      if (!is_journal || !has_it || std::ranges::count(included_, name) > 0) continue;
      return absl::FailedPreconditionError(Concat("The run's messages contain the value of ",
                                                  EscapeForTerminal(secret.name),
                                                  ". To pack them anyway, add --include journal."));
    }
    if (!is_journal) masker->Mask(&*content, MaskStyle::kSameLength);
    parts_.run[name] = *std::move(content);
    return absl::OkStatus();
  }

  absl::Status AddImages(const RunConfig& config) {
    const absl::StatusOr<std::vector<NodeSpec>> nodes = StartingNodesOf(config);
    if (!nodes.ok()) return nodes.status();
    for (const NodeSpec& node : *nodes) {
      for (const NodeSpec* version = &node; version != nullptr; version = version->upgrade.get()) {
        if (version->container.has_value()) parts_.images[version->container->digest] = version->container->root;
      }
    }
    return absl::OkStatus();
  }

  absl::Status Write(const std::string& archive) {
    const ScopedFd file(open(archive.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
    if (!file.valid()) return FileError("write", archive, errno);
    const ScopedPackRoot root(source_pack_);
    RunRecord stored = record_;
    stored.result.store.clear();
    stored.config.pack.clear();
    parts_.run[kRunRecordFile] = ToText(stored);
    const absl::Status status = WritePack(parts_, file.get());
    return status.ok() ? status : absl::Status(status.code(), Concat("Cannot write the pack: ", status.message(), "."));
  }

  // The files of the project come first.
  std::vector<std::string> FilesWith(PackedFile::Content content) const {
    std::vector<std::string> paths;
    for (const auto& [path, file] : parts_.files) {
      if (file.content == content) paths.push_back(path);
    }
    std::stable_partition(paths.begin(), paths.end(),
                          [&](const std::string& path) { return path.starts_with(record_.origin->project + "/"); });
    return paths;
  }

  void ListContents() {
    packed_.record = record_;
    const std::vector<std::string> needed = FilesWith(PackedFile::Content::kNeeded);
    packed_.needed.insert(packed_.needed.begin(), needed.begin(), needed.end());
    const Project project(record_.origin->project);
    packed_.own_files = FilesWith(PackedFile::Content::kShareable);
    packed_.system_files =
        std::erase_if(packed_.own_files, [&](const std::string& file) { return project.IsSystem(file); });
    for (const std::string& file : FilesWith(PackedFile::Content::kBlank)) {
      (parts_.files.at(file).looks_secret ? packed_.secret_files : packed_.blanks).push_back(file);
    }
    for (const PrivateVariable& variable : variables_) packed_.blanks.push_back(Concat("$", variable.name));
    packed_.images = parts_.images.size();
  }

  const std::vector<std::string>& included_;
  const Console& console_;
  RunRecord record_;  // with the values of secrets
  PackParts parts_;
  std::string source_pack_;                 // the unpacked pack that has the run's files; empty: this machine has them
  std::vector<PrivateVariable> variables_;  // after FindNeeded, only the blank ones
  uint64_t replays_ = 0;
  PackedRun packed_;
};

}  // namespace

absl::StatusOr<PackedRun> PackRun(const std::string& place, const std::string& path,
                                  const std::vector<std::string>& included, const Console& console) {
  return Packer(included, console).Pack(place, path);
}

}  // namespace gyre
