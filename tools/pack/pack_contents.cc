#include "tools/pack/pack_contents.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <set>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/mapped_file.h"
#include "sim/host/host.h"
#include "tools/pack/shareable_files.h"
#include "tools/secrets/detection.h"
#include "tools/secrets/masking.h"
#include "tools/store/seed_paths.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

constexpr int kMaxLinks = 40;  // as in Linux

// gyre replaces their content when a node opens them.
constexpr std::string_view kReplacedFiles[] = {"/etc/hostname", "/etc/hosts", "/etc/resolv.conf"};

bool IsKernels(const std::string& path) {
  return path.starts_with("/dev/") || path.starts_with("/proc/") || path.starts_with("/sys/");
}

class Collector {
 public:
  explicit Collector(const RunConfig& config) : config_(config) {}

  // Adds each directory and link on the way to the path.
  void Add(const std::string& path, bool needs_content) {
    if (!path.starts_with('/')) return;
    std::string done;
    std::string rest = path;
    for (int links = 0; links < kMaxLinks && !rest.empty();) {
      const size_t end = std::min(rest.find('/', 1), rest.size());
      const std::string name = rest.substr(1, end - 1);
      rest.erase(0, end);
      if (name == ".." && !done.empty()) done.erase(done.rfind('/'));
      if (name.empty() || name == "." || name == "..") continue;
      const std::string next = Concat(done, "/", name);
      const PackedFile* file = AddEntry(next);
      if (file == nullptr) return;
      if (std::error_code error; S_ISLNK(file->status.st_mode)) {
        const std::string target = fs::read_symlink(next, error);
        if (target.starts_with('/')) done.clear();
        rest = Concat("/", target, rest);
        ++links;
      } else {
        done = next;
      }
    }
    if (!needs_content || !rest.empty() || done.empty()) return;
    AddContent(done);
    // Dotfile managers make ~/.netrc a link to a file of another name.
    contents_[done].looks_secret |= IsCredentialPath(path) || IsCredentialPath(done);
  }

  void AddListing(const std::string& directory, bool with_all_content) {
    Add(directory, true);
    for (const std::string& name : ListDirectory(directory).value_or(std::vector<std::string>())) {
      const std::string path = Concat(directory, "/", name);
      with_all_content ? AddListing(path, true) : Add(path, false);
    }
  }

  // Scripts that the run starts, and the sources of binaries.
  const std::set<std::string>& code() const { return code_; }
  void AddCode(const std::string& path) {
    Add(path, true);
    std::error_code ignored;
    code_.insert(fs::canonical(path, ignored));
  }

  PackContents Finish() { return std::move(contents_); }

 private:
  // Returns nullptr if the path does not exist, or is of a type that a pack does not hold.
  const PackedFile* AddEntry(const std::string& path) {
    if (const auto known = contents_.find(path); known != contents_.end()) return &known->second;
    PackedFile file;
    if (IsKernels(path) || lstat(path.c_str(), &file.status) != 0) return nullptr;
    const mode_t mode = file.status.st_mode;
    return S_ISREG(mode) || S_ISDIR(mode) || S_ISLNK(mode) ? &(contents_[path] = file) : nullptr;
  }

  void AddContent(const std::string& path) {
    PackedFile& file = contents_[path];
    if (!S_ISREG(file.status.st_mode) || file.content != PackedFile::Content::kNone ||
        access(path.c_str(), R_OK) != 0 || std::ranges::count(kReplacedFiles, path) > 0) {
      return;
    }
    file.content = PackedFile::Content::kBlank;
    if ((file.status.st_mode & (S_IXUSR | S_IXGRP | S_IXOTH)) == 0 && !path.ends_with(".so")) return;
    for (const std::string& each : InterpretersOf(path)) Add(config_.relocation.ToReal(each), true);
    for (const std::string& each : DebugFilesOf(path, config_.sources, TestDirectoryOf(config_))) {
      AddCode(config_.relocation.ToReal(each));
    }
  }

  const RunConfig& config_;
  std::set<std::string> code_;
  PackContents contents_;
};

// The files that the compose project declares to be secret.
std::set<std::string> SecretFilesOf(const RunConfig& config) {
  std::set<std::string> paths;
  std::error_code ignored;
  for (const Secret& secret : config.secrets) paths.insert(fs::canonical(secret.file, ignored));
  for (const NodeConfig& node : config.nodes) {
    for (const Mount& mount : node.container.has_value() ? node.container->mounts : std::vector<Mount>()) {
      if (mount.target.starts_with("/run/secrets/")) paths.insert(fs::canonical(mount.source, ignored));
    }
  }
  return paths;
}

// Decides for each file that was read whether it is shareable, and whether it looks secret.
void Classify(const RunRecord& record, const std::set<std::string>& code, PackContents* contents) {
  constexpr size_t kSniffedBytes = 4096;
  const std::vector<Secret> secrets = SecretsToLeaveOut(record.config);
  const std::set<std::string> secret_files = SecretFilesOf(record.config);
  ShareableFiles shareable(record.origin->project);
  for (const auto& [path, file] : *contents) {
    if (file.content != PackedFile::Content::kNone && (file.status.st_mode & S_IXUSR) != 0) shareable.AddProgram(path);
  }
  for (auto& [path, file] : *contents) {
    if (file.content == PackedFile::Content::kNone) continue;
    const ScopedFd descriptor(open(path.c_str(), O_RDONLY | O_CLOEXEC));
    const MappedFile mapped(descriptor.get(), static_cast<size_t>(file.status.st_size));
    if (!mapped.ok()) continue;
    const std::string_view content(reinterpret_cast<const char*>(mapped.bytes().data()), mapped.bytes().size());
    const bool is_installed = shareable.IsInstalled(path, content);
    const bool is_compiled = IsCompiledCode(path, content);
    const auto is_in_file = [&](const Secret& secret) {
      const std::string& value = secret.value;
      return value.size() >= kMinSearchedSecretBytes && content.size() >= value.size() &&
             memmem(content.data(), content.size(), value.data(), value.size()) != nullptr;
    };
    // Packages and programs come with keys for their own tests.
    const bool has_key = !is_installed && !is_compiled && !path.ends_with(".py") && HasPrivateKey(content);
    file.looks_secret |= has_key || secret_files.contains(path) || std::ranges::any_of(secrets, is_in_file);
    file.is_text = content.substr(0, kSniffedBytes).find('\0') == std::string_view::npos;
    const bool is_known =
        is_installed || is_compiled || content.empty() || shareable.IsCommitted(path, content) || code.contains(path);
    // Every file of a pack has been shared before.
    if ((is_known && !file.looks_secret) || !record.config.pack.empty()) file.content = PackedFile::Content::kShareable;
  }
}

// A directory includes its files, except for those that look secret.
void Include(const std::string& given, PackContents* contents) {
  std::error_code ignored;
  const std::string included = fs::canonical(given, ignored);
  for (auto& [path, file] : *contents) {
    const bool is_named =
        path == included || (!included.empty() && path.starts_with(included + "/") && !file.looks_secret);
    if (is_named && file.content == PackedFile::Content::kBlank) file.content = PackedFile::Content::kNeeded;
  }
}

// The files that gyre itself reads to start the nodes.
void AddFilesOfStart(const RunRecord& record, Collector* collector) {
  RunRecord copy = record;
  for (const std::string* path : PathsOf(&copy)) collector->Add(*path, false);
  for (const Program* program : ProgramsOf(record.config)) {
    collector->AddCode(program->bin);
    if (!program->interpreter.empty()) collector->Add(program->interpreter[0], true);
    for (const auto& [name, value] : record.config.relocation.WithRealArguments(*program).env) {
      if (name == "HOME") collector->Add(value + "/.cache", false);
      if (IsCacheVariable(name) || name == "CARGO_TARGET_DIR") collector->Add(value, false);
    }
  }
  for (const std::string& path : record.config.files) collector->AddListing(path, true);
  for (const PrivateDirectory& directory : PrivateDirectories()) collector->Add(std::string(directory.path), false);
  for (const char* path : {"/dev", "/proc", "/sys"}) collector->Add(path, false);
  // A replay must choose the same home directory for root as the recording did.
  const bool is_root =
      record.origin.has_value() && record.origin->user == 0 &&
      std::ranges::any_of(record.config.nodes, [](const auto& node) { return node.workspace.has_value(); });
  const bool has_own_home = is_root && access(kRootsHome, W_OK) == 0;
  if (has_own_home) collector->Add(kRootsHome, false);
  if ((is_root && !has_own_home) || !record.config.relocation.account.empty()) collector->Add("/etc/passwd", true);
}

}  // namespace

std::vector<Secret> SecretsToLeaveOut(const RunConfig& config) {
  std::vector<Secret> secrets = CallersSecrets();
  secrets.insert(secrets.end(), config.secrets.begin(), config.secrets.end());
  return secrets;
}

PackContents CollectContents(const RunRecord& record, const FileAccesses& accesses,
                             const std::vector<std::string>& included) {
  Collector collector(record.config);
  for (const auto& [path, needs_content] : accesses) collector.Add(path, needs_content);
  // A replay hashes these again.
  for (const auto& [path, hash] : record.manifest) collector.AddListing(path, false);
  AddFilesOfStart(record, &collector);
  PackContents contents = collector.Finish();
  Classify(record, collector.code(), &contents);
  for (const std::string& path : included) Include(path, &contents);
  return contents;
}

}  // namespace gyre
