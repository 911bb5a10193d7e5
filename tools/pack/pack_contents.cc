#include "tools/pack/pack_contents.h"

#include <fnmatch.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/host/host.h"
#include "tools/run/store/seed_paths.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

constexpr int kMaxLinks = 40;  // as in Linux
constexpr uint64_t kMaxSearchedBytes = 64 << 20;
// A shorter value, such as "postgres", occurs in files by chance.
constexpr size_t kMinSearchedSecretBytes = 9;

constexpr const char* kCredentialFiles[] = {"*/.aws/*",
                                            "*/.azure/*",
                                            "*/.cargo/credentials*",
                                            "*/.config/gcloud/*",
                                            "*/.config/gh/*",
                                            "*/.docker/config.json",
                                            "*/.env",
                                            "*/.env.*",
                                            "*/.git-credentials",
                                            "*/.git/config",
                                            "*/.gnupg/*",
                                            "*/.kube/config",
                                            "*/.m2/settings.xml",
                                            "*/.netrc",
                                            "*/.npmrc",
                                            "*/.pgpass",
                                            "*/.pypirc",
                                            "*/.ssh/*",
                                            "/etc/gshadow*",
                                            "/etc/shadow*",
                                            "/etc/ssh/*_key",
                                            "/etc/ssl/private/*"};
// gyre replaces their content when a node opens them.
constexpr std::string_view kReplacedFiles[] = {"/etc/hostname", "/etc/hosts", "/etc/resolv.conf"};

bool IsKernels(const std::string& path) {
  return path.starts_with("/dev/") || path.starts_with("/proc/") || path.starts_with("/sys/");
}

class Collector {
 public:
  Collector(const RunConfig& config, const std::vector<std::string>& included)
      : config_(config), secrets_(SecretsToLeaveOut(config)) {
    std::error_code ignored;
    for (const std::string& path : included) included_.insert(fs::canonical(path, ignored));
  }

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
    if (needs_content && rest.empty() && !done.empty()) AddContent(done);
  }

  void AddListing(const std::string& directory, bool with_all_content) {
    Add(directory, true);
    for (const std::string& name : ListDirectory(directory).value_or(std::vector<std::string>())) {
      const std::string path = Concat(directory, "/", name);
      with_all_content ? AddListing(path, true) : Add(path, false);
    }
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
    file.content = IsSecret(path, file.status) ? PackedFile::Content::kSecret : PackedFile::Content::kWhole;
    if (file.content == PackedFile::Content::kSecret) return;
    if ((file.status.st_mode & (S_IXUSR | S_IXGRP | S_IXOTH)) == 0 && !path.ends_with(".so")) return;
    for (const std::string& each : InterpretersOf(path)) Add(config_.relocation.ToReal(each), true);
    const NodeConfig* test = LoneTestOf(config_);
    for (const std::string& each :
         DebugFilesOf(path, config_.sources, test == nullptr ? "" : test->workspace->directory)) {
      Add(config_.relocation.ToReal(each), true);
    }
  }

  bool IsSecret(const std::string& path, const struct stat& status) const {
    if (included_.contains(path)) return false;
    const auto is_named = [&](const char* pattern) { return fnmatch(pattern, path.c_str(), 0) == 0; };
    if (std::ranges::any_of(kCredentialFiles, is_named) || std::ranges::count(secrets_, path, &Secret::file) > 0)
      return true;
    const bool is_installed = IsSystem(path) && !path.starts_with("/etc/");
    if (is_installed || static_cast<uint64_t>(status.st_size) > kMaxSearchedBytes) return false;
    const std::string text = ReadFile(path).value_or("");
    // Libraries mention the header of a key, so it counts only at the start of a line, in a file of text.
    const size_t key = text.find("PRIVATE KEY-----\n");
    const bool has_key = key != std::string::npos && text.find('\0') == std::string::npos &&
                         text.compare(text.rfind('\n', key) + 1, 5, "-----") == 0 && !path.ends_with(".py");
    return has_key || std::ranges::any_of(secrets_, [&](const Secret& secret) {
             return !secret.value.empty() && text.find(secret.value) != std::string::npos;
           });
  }

  const RunConfig& config_;
  const std::vector<Secret> secrets_;
  std::set<std::string> included_;
  PackContents contents_;
};

// The files that gyre itself reads to start the nodes.
void AddFilesOfStart(const RunRecord& record, Collector* collector) {
  RunRecord copy = record;
  for (const std::string* path : PathsOf(&copy)) collector->Add(*path, false);
  for (const Program* program : ProgramsOf(record.config)) {
    collector->Add(program->bin, true);
    if (!program->interpreter.empty()) collector->Add(program->interpreter[0], true);
    for (const auto& [name, value] : record.config.relocation.WithRealArguments(*program).env) {
      if (name == "HOME") collector->Add(value + "/.cache", false);
      if (name.find("CACHE") != std::string::npos || name == "CARGO_TARGET_DIR") collector->Add(value, false);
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
  std::vector<Secret> secrets = config.secrets;
  for (char** each = environ; *each != nullptr; ++each) {
    const std::string variable = *each;
    const std::string name = variable.substr(0, variable.find('='));
    const std::string value = variable.substr(std::min(name.size() + 1, variable.size()));
    // A variable such as SSH_AUTH_SOCK holds a path.
    if (LooksSecret(name, value) && !value.starts_with('/')) secrets.push_back(MakeSecret(name, value));
  }
  for (Secret& secret : secrets) {
    if (secret.value.size() < kMinSearchedSecretBytes) secret.value.clear();
  }
  return secrets;
}

PackContents CollectContents(const RunRecord& record, const FileAccesses& accesses,
                             const std::vector<std::string>& included) {
  Collector collector(record.config, included);
  for (const auto& [path, needs_content] : accesses) collector.Add(path, needs_content);
  // A replay hashes these again.
  for (const auto& [path, hash] : record.manifest) collector.AddListing(path, false);
  AddFilesOfStart(record, &collector);
  return collector.Finish();
}

}  // namespace gyre
