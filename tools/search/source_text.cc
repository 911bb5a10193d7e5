#include "tools/search/source_text.h"

#include <filesystem>
#include <fstream>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "sim/host/host.h"
#include "tools/base/console.h"
#include "tools/run/pack_root.h"

namespace gyre {
namespace {

constexpr size_t kMaxSearchedFiles = 100'000;
constexpr uintmax_t kMaxSourceBytes = 16 << 20;
constexpr size_t kMaxSourceColumns = 120;

// Returns `name` unless exactly one path ends with it.
std::string FindSourceFile(const std::string& directory, const std::string& name) {
  namespace fs = std::filesystem;
  if (std::string path = fs::path(directory) / name; name.starts_with('/') || Exists(path)) return path;
  std::vector<std::string> found;
  std::error_code error;
  size_t seen = 0;
  for (fs::recursive_directory_iterator at(directory, fs::directory_options::skip_permission_denied, error), end;
       !error && at != end && ++seen < kMaxSearchedFiles; at.increment(error)) {
    if (at->path().filename().native().starts_with('.')) at.disable_recursion_pending();
    if (at->path().native().ends_with("/" + name)) found.push_back(at->path());
  }
  return found.size() == 1 ? found[0] : name;
}

bool IsCompiled(const std::string& path) {
  std::string magic(4, '\0');
  std::ifstream(path, std::ios::binary).read(magic.data(), std::ssize(magic));
  return magic == "\177ELF" || path.ends_with(".class") || path.ends_with(".jar");
}

}  // namespace

void AddSourceText(const RunConfig& config, std::vector<ThreadEvent>* events) {
  if (events->empty()) return;
  const std::string directory = SourceDirectoryOf(config);
  const ScopedPackRoot root(config.pack);
  struct File {
    std::string path;
    std::vector<std::string> lines;
  };
  std::map<std::string, File> files;
  for (ThreadEvent& event : *events) {
    if (event.line.file.empty()) continue;
    File& file = files[event.line.file];
    if (file.path.empty()) {
      // A server runs its own copy of --files.
      const std::string name(absl::StripPrefix(event.line.file, Concat(kNodeDirectory, "/")));
      file.path = FindSourceFile(directory, config.relocation.ToReal(name));
      // The size of anything but a regular file is the largest value.
      if (std::error_code error; std::filesystem::file_size(file.path, error) <= kMaxSourceBytes) {
        file.lines = absl::StrSplit(ReadFile(file.path).value_or(""), '\n');
      }
    }
    event.line.file = file.path;
    const auto index = static_cast<size_t>(event.line.number - 1);
    if (index >= file.lines.size()) continue;
    event.text =
        Shortened(absl::StrReplaceAll(absl::StripAsciiWhitespace(file.lines[index]), {{"\t", " "}}), kMaxSourceColumns);
  }
}

std::string WarningOfNewerSource(const RunConfig& config, const std::vector<ThreadEvent>& events,
                                 const std::vector<std::pair<std::string, std::string>>& manifest) {
  const auto time_of = [](const std::string& path) {
    std::error_code ignored;  // a missing file has the earliest time
    return std::filesystem::last_write_time(path, ignored);
  };
  const Project project(config.project);
  std::string binary;
  std::set<std::string> read;  // an interpreter or a compiler of the run had the current text of these
  for (const auto& [path, hash] : manifest) {
    read.insert(RealPathOf(path));
    const bool is_users = !project.IsSystem(path) && !project.IsDependency(path);
    if (is_users && time_of(path) > time_of(binary) && IsCompiled(path)) binary = path;
  }
  for (const ThreadEvent& event : events) {
    const std::string& source = event.line.file;
    if (!config.pack.empty() || binary.empty() || event.text.empty() || read.contains(RealPathOf(source))) continue;
    if (time_of(source) <= time_of(binary)) continue;
    const auto name_of = [](const std::string& path) { return EscapeForTerminal(path.substr(path.rfind('/') + 1)); };
    return Concat("Warning: ", name_of(source), " is newer than the binary ", name_of(binary),
                  ", so the quoted lines may not be the ones that ran. Build it again.\n");
  }
  return "";
}

}  // namespace gyre
