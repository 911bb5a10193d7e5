// `gyre pack`: a run with every file that it needs, in one file.
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/interrupt.h"
#include "tools/base/program_name.h"
#include "tools/cli/command.h"
#include "tools/cli/stored_run.h"
#include "tools/explain/replay_judgement.h"
#include "tools/pack/open_pack.h"
#include "tools/pack/pack_writer.h"
#include "tools/run/pack_root.h"
#include "tools/run/run_files.h"
#include "tools/run/store/recorded.h"
#include "tools/run/store/seed_paths.h"
#include "tools/run/upgrade.h"

namespace gyre {
namespace {

struct PackOptions {
  std::vector<std::string> include = Option(&include, {},
                                            {.name = "include",
                                             .takes = "FILE",
                                             .help = "Pack this file although it looks secret (repeatable)",
                                             .form = ListForm::kRepeated});
  bool list = Option(&list, false, {.name = "list", .help = "List all of your files, and not only the first 40"});
};

class Packer {
 public:
  Packer(const PackOptions& options, const Console& console) : options_(options), console_(console) {}

  absl::Status Pack(const std::string& place, const std::string& path) {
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
    if (status.ok()) status = Write(archive);
    if (status.ok()) status = Verify(archive);
    if (status.ok() && rename(archive.c_str(), path.c_str()) != 0) status = FileError("write", path, errno);
    if (status.ok()) PrintContents(path);
    return status;
  }

 private:
  // Replays the run to see which files it uses.
  absl::Status Collect(const Recorded& recorded, const std::string& place) {
    const absl::StatusOr<RunConfig> config = WithSecrets(recorded.record.config);
    if (!config.ok()) return config.status();
    if (recorded.record.result.digest.empty() || config->allow_network) {
      return absl::FailedPreconditionError("This run cannot be packed, because it was cut short or used the network.");
    }
    const absl::StatusOr<OwnedDirectory> scratch = OwnedDirectory::CreateTemporary("gyre-pack-");
    if (!scratch.ok()) return scratch.status();
    FileAccessRecorder recorder;
    StoredRunOptions options;
    options.surroundings.directory = scratch->path();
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
    // gyre is root in a user namespace when it replays a pack.
    record_.config.relocation.user = record_.origin->user;
    record_.config.relocation.group = record_.origin->group;
    if (recorded.record.origin.has_value()) record_.origin = recorded.record.origin;
    // The stored directory may also have the result of `gyre bisect`.
    absl::Status status = AddRunFiles(scratch->path());
    if (status.ok() && !recorded.store.empty()) status = AddRunFiles(recorded.store);
    const ScopedPackRoot root(config->pack);
    parts_.files = CollectContents(record_, recorder.Finish(), options_.include);
    status.Update(AddImages(*config));
    return status;
  }

  absl::Status AddRunFiles(const std::string& directory) {
    namespace fs = std::filesystem;
    const std::vector<Secret> secrets = SecretsToLeaveOut(record_.config);
    std::error_code error;
    for (const fs::directory_entry& entry : fs::recursive_directory_iterator(directory + "/", error)) {
      const std::string name = entry.path().lexically_relative(directory);
      if (!entry.is_regular_file(error) || name.starts_with('.') || name.starts_with(kNodeFiles)) continue;
      absl::StatusOr<std::string> content = ReadFile(entry.path());
      if (!content.ok()) return content.status();
      for (const Secret& secret : secrets) {
        if (secret.value.empty() || content->find(secret.value) == std::string::npos) continue;
        // The journal has checksums, so it cannot be masked.
        if (name == kJournalFile && std::ranges::count(options_.include, name) == 0) {
          return absl::FailedPreconditionError(Concat("The run's messages contain the value of ",
                                                      EscapeForTerminal(secret.name),
                                                      ". To pack them anyway, add --include journal."));
        }
        if (name != kJournalFile)
          absl::StrReplaceAll({{secret.value, std::string(secret.value.size(), '*')}}, &*content);
      }
      parts_.run.try_emplace(name, *std::move(content));
    }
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
    const ScopedPackRoot root(std::exchange(record_.config.pack, ""));
    std::erase_if(record_.manifest, [&](const auto& entry) {
      const auto packed = parts_.files.find(entry.first);
      return packed != parts_.files.end() && packed->second.content == PackedFile::Content::kSecret;
    });
    RunRecord stored = record_;
    stored.result.store.clear();
    parts_.run[kRunRecordFile] = ToText(stored);
    const absl::Status status = WritePack(parts_, file.get());
    return status.ok() ? status : absl::Status(status.code(), Concat("Cannot write the pack: ", status.message(), "."));
  }

  absl::Status Verify(const std::string& archive) {
    const absl::StatusOr<OwnedDirectory> unpacked = CreatePackDirectory();
    if (!unpacked.ok()) return unpacked.status();
    if (absl::Status status = UnpackInto(archive, unpacked->path()); !status.ok()) return status;
    RunConfig config = record_.config;
    config.pack = unpacked->path();
    StoredRunOptions options;
    options.surroundings.interrupted = InterruptFlag();
    const absl::StatusOr<StoredRun> run = RunAndWrite(config, options);
    if (run.ok() && run->record.result.digest == record_.result.digest) {
      has_same_calls_ = run->record.result.call_digest == record_.result.call_digest;
      return absl::OkStatus();
    }
    if (const std::vector<std::string> secret = FilesWith(PackedFile::Content::kSecret); !secret.empty()) {
      return absl::FailedPreconditionError(
          Concat("The run needs a file that looks secret: ", absl::StrJoin(secret, ", "),
                 ". To pack it anyway, add --include FILE."));
    }
    return absl::FailedPreconditionError(
        Concat("The pack does not reproduce the run, so it was not written. ",
               run.ok() ? JudgeReplay(record_, "", run->record, "", false).text : std::string(run.status().message())));
  }

  // The user's files, and every file that was left out.
  std::vector<std::string> FilesWith(PackedFile::Content content) const {
    std::vector<std::string> paths;
    for (const auto& [path, file] : parts_.files) {
      if (file.content == content && (content == PackedFile::Content::kSecret || !IsSystem(path))) {
        paths.push_back(EscapeForTerminal(path));
      }
    }
    // The files of the project matter most.
    std::stable_partition(paths.begin(), paths.end(),
                          [&](const std::string& path) { return path.starts_with(record_.origin->project + "/"); });
    return paths;
  }

  void PrintContents(const std::string& path) const {
    constexpr size_t kListedFiles = 40;
    const std::vector<std::string> own = FilesWith(PackedFile::Content::kWhole);
    const size_t listed = options_.list ? own.size() : std::min(own.size(), kListedFiles);
    std::string text = own.empty() ? "" : "Your files in the pack:\n";
    for (size_t i = 0; i < listed; ++i) text += Concat("  ", own[i], "\n");
    if (listed < own.size()) text += Concat("  and ", own.size() - listed, " more, which --list shows\n");
    for (const std::string& secret : FilesWith(PackedFile::Content::kSecret))
      text += Concat("Left out as a secret: ", secret, "\n");
    console_.PrintLines(text);
    const auto all = std::ranges::count_if(
        parts_.files, [](const auto& file) { return file.second.content == PackedFile::Content::kWhole; });
    std::error_code ignored;
    console_.Print(absl::StrFormat("Packed %s: %.1f MB, with %d system files and %d %s.\n", EscapeForTerminal(path),
                                   static_cast<double>(std::filesystem::file_size(path, ignored)) / 1e6,
                                   all - std::ssize(own), parts_.images.size(),
                                   parts_.images.size() == 1 ? "image" : "images"));
    console_.Print(Concat("Its replay has the digest ", record_.result.digest,
                          has_same_calls_ ? "" : ", with different system calls", ".\n"));
    for (const Secret& secret : record_.config.secrets) {
      console_.Print(Concat("A replay needs ", EscapeForTerminal(secret.name), " in its environment.\n"));
    }
  }

  const PackOptions& options_;
  const Console& console_;
  RunRecord record_;  // with the values of secrets
  PackParts parts_;
  bool has_same_calls_ = false;
};

ExitStatus PackRun(CommandLine<PackOptions>& line, const Console& console) {
  CatchInterrupts();
  const absl::Status status = Packer(line.options, console).Pack(line.positional[0], line.positional[1]);
  if (Interrupted()) return ExitStatus::kInterrupted;
  return status.ok() ? ExitStatus::kValid : Refuse(status, console);
}

const Subcommand<PackOptions> kPackCommand(
    {.name = "pack",
     .words = "DIR FILE",
     .summary = "Pack a run with all its files, to replay it on any machine",
     .about = "Writes the stored run in DIR, or a seed file, to FILE with every program, library, image and file that "
              "it read. replay, explain, serve, debug, shrink and bisect open FILE on a machine that has only gyre. "
              "gyre lists your files that it packs, leaves out files that look secret, and replays the pack once. "
              "Replaying a pack runs its programs, so open only packs that you trust.",
     .example = "gyre pack store/latest failure.pack",
     .least = 2,
     .most = 2,
     .question = "Which run, and into which file? gyre pack store/latest failure.pack",
     .opens_packs = 1},
    PackRun);

}  // namespace
}  // namespace gyre
