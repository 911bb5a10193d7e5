#include "tools/containers/images/unpacking.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/host/host.h"
#include "tools/containers/images/image_config.h"
#include "tools/containers/images/image_folder.h"
#include "tools/containers/images/layer_stack.h"

namespace gyre {
namespace {

absl::Status MakeDirectory(const std::string& path) {
  return mkdir(path.c_str(), 0700) == 0 ? absl::OkStatus() : FileError("create", path, errno);
}

int64_t Now() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::seconds>(now).count();
}

}  // namespace

absl::StatusOr<Unpacking> Unpacking::Begin(const std::string& store) {
  absl::StatusOr<OwnedDirectory> directory = OwnedDirectory::Create(store, kPartialImage);
  if (!directory.ok()) return directory.status();
  return Unpacking(*std::move(directory));
}

absl::Status Unpacking::Take(const std::string& name, ByteStream& content) {
  const std::string root = Concat(directory_.path(), "/layer-", taken_++);
  if (absl::Status status = MakeDirectory(root); !status.ok()) return status;
  absl::StatusOr<Layer> layer = UnpackLayer(content, root);
  if (!layer.ok()) return layer.status();
  layers_[name] = *std::move(layer);
  return absl::OkStatus();
}

absl::Status Unpacking::Stack(const ArchivedImage& image, ImageRecord* record) {
  const absl::StatusOr<std::vector<std::string>> digests = LayerDigests(image.config);
  if (!digests.ok()) return digests.status();
  if (digests->size() != image.layers.size()) {
    return absl::DataLossError(
        Concat("its manifest lists ", image.layers.size(), " layers, but its configuration lists ", digests->size()));
  }
  const std::string root = ImageFilesIn(directory_.path());
  if (absl::Status status = MakeDirectory(root); !status.ok()) return status;
  LayerStack stack(root);
  for (size_t i = 0; i < image.layers.size(); ++i) {
    const std::string& name = image.layers[i];
    // If a layer appears twice, its last occurrence repeats everything that the first does.
    if (std::find(image.layers.begin() + static_cast<ptrdiff_t>(i) + 1, image.layers.end(), name) != image.layers.end())
      continue;
    const auto layer = layers_.find(name);
    if (layer == layers_.end()) return absl::DataLossError(Concat("it is missing the layer ", name));
    if (layer->second.digest != (*digests)[i]) {
      return absl::DataLossError(Concat("its layer ", name, " has the digest ", layer->second.digest,
                                        ", but its configuration says ", (*digests)[i]));
    }
    record->bytes += layer->second.bytes;
    if (absl::Status status = stack.Put(layer->second); !status.ok()) return status;
  }
  if (absl::Status status = stack.Finish(); !status.ok()) return status;
  record->ids = stack.owners_kept() ? 0 : AvailableIds();
  return absl::OkStatus();
}

absl::Status Unpacking::Finish(const ArchivedImage& image, const std::string& archive, const std::string& place) {
  ImageRecord record = {.unpacked = Now(), .archive = archive};
  absl::Status status = Stack(image, &record);
  if (status.ok()) status = WriteImageRecord(directory_.path(), image.config, record);
  if (!status.ok()) return status;
  for (const auto& [name, layer] : layers_) RemoveTree(layer.root);
  const std::string parent = std::string(place, 0, place.rfind('/'));
  if (Exists(place)) {
    const absl::StatusOr<ImageRecord> before = ReadImageRecord(place);
    if (before.ok() && (before->ids == 0 || record.ids != 0)) return absl::OkStatus();
    // Move the old copy into a temporary directory, which is then removed.
    const absl::StatusOr<OwnedDirectory> old = OwnedDirectory::Create(parent, kPartialImage);
    if (!old.ok()) return old.status();
    rename(place.c_str(), Concat(old->path(), "/old").c_str());
  }
  status = directory_.MoveTo(place);
  return Exists(place) ? absl::OkStatus() : status;
}

}  // namespace gyre
