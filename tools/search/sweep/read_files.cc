#include "tools/search/sweep/read_files.h"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "sim/base/concat.h"
#include "sim/base/project.h"
#include "sim/host/manifest.h"
#include "tools/base/console.h"

namespace gyre {

Json UsersFilesOf(const std::vector<std::pair<std::string, std::string>>& manifest, const Project& project) {
  std::error_code ignored;
  const std::string here = Concat(std::filesystem::current_path(ignored).string(), "/");
  Json::Object files;
  for (const auto& [path, hash] : manifest) {
    if (!project.IsSystem(path)) files.emplace_back(path.starts_with(here) ? path.substr(here.size()) : path, hash);
  }
  return files;
}

Json ReadFiles::Add(const Json& files) {
  if (!files.is_object()) return {};
  Json::Object added;
  for (const auto& [path, hash] : files.AsObject()) {
    const auto [first, last] = hashes_.equal_range(path);
    const auto is_same = [&hash = hash](const auto& known) { return Json(known.second) == hash; };
    if (!hash.is_string() || std::any_of(first, last, is_same)) continue;
    hashes_.emplace(path, hash.AsString());
    added.emplace_back(path, hash);
  }
  return added.empty() ? Json() : Json(std::move(added));
}

absl::Status ReadFiles::CheckUnchanged(const std::string& db) const {
  // Backwards, so that a changed file is named before its directory.
  for (auto file = hashes_.rbegin(); file != hashes_.rend(); ++file) {
    if (HashOfInput(file->first) == file->second) continue;
    return absl::FailedPreconditionError(Concat(EscapeForTerminal(db), " has results for a different program: ",
                                                EscapeForTerminal(file->first), " has changed; use another file."));
  }
  return absl::OkStatus();
}

}  // namespace gyre
