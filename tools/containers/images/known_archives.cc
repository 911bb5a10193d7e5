#include "tools/containers/images/known_archives.h"

#include <sys/stat.h>

#include <filesystem>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/base/file.h"
#include "sim/base/json.h"
#include "sim/base/owned_directory.h"

namespace gyre {
namespace {

// Raise it when the choice of images from an archive changes, so that known archives are read again.
constexpr int64_t kArchivesVersion = 2;
constexpr char kArchives[] = "/archives";

std::string FileOf(const std::string& store, const ArchiveState& state) {
  return Concat(store, kArchives, "/", DigestOf(state.path).Hex(), ".json");
}

Json ToJson(const ArchiveState& state) {
  return Json::ObjectOf(
      {{"path", state.path}, {"bytes", state.bytes}, {"changed", state.changed}, {"inode", state.inode}});
}

}  // namespace

ArchiveState StateOf(const std::string& archive) {
  struct stat status;
  if (stat(archive.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return {};
  return {std::filesystem::absolute(archive).lexically_normal().string(), status.st_size,
          status.st_mtim.tv_sec * 1000000000 + status.st_mtim.tv_nsec, status.st_ino};
}

std::vector<ArchivedImage> KnownImages(const std::string& store, const ArchiveState& state) {
  const absl::StatusOr<Json> known = ParseJson(ReadFile(FileOf(store, state)).value_or(""));
  if (state.path.empty() || !known.ok()) return {};
  if (known->Field("version") != Json(kArchivesVersion) || known->Field("archive") != ToJson(state)) return {};
  std::vector<ArchivedImage> images;
  for (const Json& each : known->ArrayField("images")) {
    const Json* const digest = each.Find("digest");
    if (digest == nullptr || !digest->is_string()) return {};
    images.push_back(
        {.digest = digest->AsString(), .names = each.StringsField("names"), .pins = each.StringsField("pins")});
  }
  return images;
}

void RememberImages(const std::string& store, const ArchiveState& state, const std::vector<ArchivedImage>& images) {
  if (state.path.empty() || !MakeDirectories(Concat(store, kArchives)).ok()) return;
  Json::Array list;
  for (const ArchivedImage& image : images) {
    list.push_back(Json::ObjectOf({{"digest", image.digest},
                                   {"names", Json::Array(image.names.begin(), image.names.end())},
                                   {"pins", Json::Array(image.pins.begin(), image.pins.end())}}));
  }
  const Json known =
      Json::ObjectOf({{"version", kArchivesVersion}, {"archive", ToJson(state)}, {"images", std::move(list)}});
  WriteFileAtomically(FileOf(store, state), known.Dump() + "\n").IgnoreError();
}

void ForgetArchives(const std::string& store) { RemoveTree(Concat(store, kArchives)); }

}  // namespace gyre
