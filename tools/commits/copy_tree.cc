#include "tools/commits/copy_tree.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <set>

#include "sim/base/concat.h"
#include "sim/base/copy_file.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "tools/base/interrupt.h"
#include "tools/base/progress.h"
#include "tools/commits/git.h"
#include "tools/store/run_record.h"
#include "tools/store/store.h"

namespace gyre {
namespace {

constexpr char kTmpdirAdvice[] = "Set TMPDIR to a directory with more space, or bisect in a fresh clone.";

struct CopyPlan {
  struct Entry {
    std::string source;
    struct stat status = {};
  };

  // An earlier entry for `path` stays. Git writes through the links in its own directory, so the copy has none there.
  void AddFile(const std::string& source, const std::string& path, bool is_of_git) {
    Entry entry = {source};
    if (Interrupted() || source == scratch || (is_of_git ? stat : lstat)(source.c_str(), &entry.status) != 0) return;
    if (entries.try_emplace(path, entry).second && S_ISDIR(entry.status.st_mode)) AddEntries(source, path, is_of_git);
  }

  void AddEntries(const std::string& source, const std::string& path, bool is_of_git,
                  const std::set<std::string>& omitted = {}) {
    for (const std::string& name : ListDirectory(source).value_or(Words())) {
      const std::string file = Concat(source, "/", name);
      const bool is_run = IsStoredName(name) && Exists(Concat(file, "/", kRunRecordFile));
      if (!is_run && !omitted.contains(name) && !(is_of_git && name.ends_with(".lock")))
        AddFile(file, Concat(path, "/", name), is_of_git);
    }
  }

  absl::Status AddRepository(const std::string& source, const std::string& path) {
    const Git git(source);
    const auto directory = [&](const char* option) {
      return RealPathOf(std::filesystem::path(source) / git.Line({"rev-parse", option}));
    };
    const std::string own = directory("--git-dir");
    const std::string common = directory("--git-common-dir");
    heads[path] = git.Line({"rev-parse", "HEAD"});
    if (!machine.empty()) alternates[path + "/.git/objects/info"] = Concat(machine, common, "/objects\n");
    // Each entry is the mode, the hash, the stage, a tab and the path.
    for (const std::string& entry : git.Fields({"ls-files", "-z", "--stage"})) {
      const std::string name = "/" + entry.substr(entry.find('\t') + 1);
      const std::string parent = source + name.substr(0, name.rfind('/'));
      if (!entry.starts_with(kSubmoduleMode) || !Exists(source + name + "/.git") || RealPathOf(parent) != parent)
        continue;
      // The submodule may be a link to the user's own clone.
      if (absl::Status status = AddRepository(RealPathOf(source + name), path + name); !status.ok()) return status;
    }
    if (!git.status().ok()) return git.status();
    for (const std::string& each : {path, path + "/.git"}) stat(source.c_str(), &entries[each].status);
    // A linked worktree becomes the main one.
    if (own != common)
      AddEntries(own, path + "/.git", true, {"HEAD", "commondir", "logs", "modules", "refs", "reftable"});
    AddEntries(common, path + "/.git", true, {"modules", machine.empty() ? "" : "objects", "worktrees"});
    AddEntries(source, path, false);
    return absl::OkStatus();
  }

  // The builds need room too.
  absl::Status CheckSpace() const {
    std::map<std::string, uint64_t> bytes;  // by the first component of the path
    uint64_t total = 0;
    for (const auto& [path, entry] : entries) {
      bytes[path.substr(0, path.find('/', 1))] += static_cast<uint64_t>(entry.status.st_size);
      total += static_cast<uint64_t>(entry.status.st_size);
    }
    std::error_code error;
    const uint64_t available = std::filesystem::space(scratch, error).available;
    if (error || total <= available / 4 * 3) return absl::OkStatus();
    const auto largest = std::ranges::max_element(bytes, {}, [](const auto& each) { return each.second; });
    return absl::ResourceExhaustedError(Concat("Each commit runs in a copy of the checkout, which has ", total >> 20,
                                               " MiB (", largest->second >> 20, " MiB in ",
                                               ShellWord("." + largest->first), "), but only ", available >> 20,
                                               " MiB are free. ", kTmpdirAdvice));
  }

  std::string scratch;  // the parent of the copy; TMPDIR may be in the checkout
  std::string machine;
  std::map<std::string, Entry> entries = {};  // by a path such as "/a/b", so a directory precedes its content
  std::map<std::string, std::string> heads = {};
  std::map<std::string, std::string> alternates = {};  // by the directory of that file
};

}  // namespace

absl::StatusOr<std::map<std::string, std::string>> CopyCheckout(const std::string& from, const std::string& to,
                                                                const std::string& machine, const Console& console) {
  constexpr size_t kFilesPerProgressLine = 500;
  StatusLine progress(console);
  progress.Show("Copying the checkout");
  CopyPlan plan = {std::filesystem::path(to).parent_path(), machine};
  absl::Status status = plan.AddRepository(from, "");
  if (status.ok()) status = plan.CheckSpace();
  if (!status.ok()) return status;
  for (size_t done = 0; const auto& [path, entry] : plan.entries) {
    if (Interrupted()) break;
    if (done++ % kFilesPerProgressLine == 0)
      progress.ShowOrLog(Concat("Copying the checkout: ", done - 1, " of ", plan.entries.size(), " files"));
    if (const int error = CopyEntry(entry.source, entry.status, to + path); error != 0) {
      return absl::ResourceExhaustedError(Concat("Each commit runs in a copy of the checkout, but gyre ",
                                                 FileError("copy", EscapeForTerminal(from + path), error).message(),
                                                 ". ", kTmpdirAdvice));
    }
  }
  if (Interrupted()) return absl::CancelledError("");
  for (const auto& [path, text] : plan.alternates) {
    status.Update(MakeDirectories(to + path));
    status.Update(WriteFileAtomically(Concat(to, path, "/alternates"), text));
  }
  if (!status.ok()) return status;
  return plan.heads;
}

}  // namespace gyre
