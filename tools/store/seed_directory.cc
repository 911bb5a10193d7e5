#include "tools/store/seed_directory.h"

#include <algorithm>
#include <filesystem>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/text_file.h"
#include "tools/base/console.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

std::vector<fs::path> VisibleEntriesOf(const fs::path& directory) {
  std::vector<fs::path> paths;
  for (const std::string& name : ListDirectory(directory).value_or(std::vector<std::string>())) {
    if (!name.starts_with('.')) paths.push_back(directory / name);
  }
  return paths;
}

bool IsSubdirectory(const fs::path& path) {
  std::error_code ignored;
  return fs::is_directory(fs::symlink_status(path, ignored));
}

// A damaged seed file counts too, so that its error is reported.
bool LooksLikeSeedFile(const fs::path& path) {
  std::error_code ignored;
  if (path.extension() != ".json" || !fs::is_regular_file(path, ignored)) return false;
  const std::string text = ReadTextFile(path).value_or("");
  return text.contains("\"expect\"") && text.contains("\"story\"");
}

void AddSeedFiles(const fs::path& directory, bool is_top, std::vector<std::string>* paths) {
  for (const fs::path& path : VisibleEntriesOf(directory)) {
    if (is_top ? path.extension() == ".json" : LooksLikeSeedFile(path)) {
      paths->push_back(path);
    } else if (IsSubdirectory(path)) {
      AddSeedFiles(path, false, paths);
    }
  }
}

bool HasOnlySeedFiles(const fs::path& directory) {
  return std::ranges::all_of(VisibleEntriesOf(directory), [](const fs::path& path) {
    return IsSubdirectory(path) ? HasOnlySeedFiles(path) : path.stem() == "README" || LooksLikeSeedFile(path);
  });
}

}  // namespace

absl::StatusOr<std::vector<std::string>> SeedFilesIn(const std::string& directory) {
  if (const auto names = ListDirectory(directory); !names.ok()) return names.status();
  std::vector<std::string> paths;
  AddSeedFiles(directory, true, &paths);
  if (!paths.empty()) return paths;
  return absl::NotFoundError(Concat("There is neither a stored run nor a seed file in ", EscapeForTerminal(directory),
                                    ": give a run directory, or a directory of files that `gyre save` wrote."));
}

void HideSeedDirectory(const std::string& seed_file, RunConfig* config) {
  std::error_code ignored;
  for (NodeConfig& node : config->nodes) {
    if (!node.workspace.has_value()) continue;
    std::string outermost;
    for (fs::path each = fs::canonical(fs::absolute(seed_file, ignored).parent_path(), ignored);
         each.string().starts_with(node.workspace->directory + "/") && HasOnlySeedFiles(each);
         each = each.parent_path()) {
      outermost = each;
    }
    std::vector<std::string>& hidden = node.workspace->hidden;
    if (!outermost.empty() && std::ranges::count(hidden, outermost) == 0) hidden.push_back(outermost);
  }
}

void ShowMixedSeedDirectory(const std::string& seed_file, RunConfig* config) {
  std::error_code ignored;
  const std::string path = fs::canonical(seed_file, ignored);
  for (NodeConfig& node : config->nodes) {
    // The first hidden directory is the store.
    if (!node.workspace.has_value() || node.workspace->hidden.size() < 2) continue;
    std::erase_if(node.workspace->hidden,
                  [&](const std::string& each) { return path.starts_with(each + "/") && !HasOnlySeedFiles(each); });
  }
}

}  // namespace gyre
