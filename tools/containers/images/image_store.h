// ImageStore: the images that were unpacked on this machine, each once, in a folder under the digest of its
// configuration. Several processes may use a store at once: an image appears there when it is whole, and nobody changes
// it afterwards. docs/reference/images.md describes the files. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/base/console.h"
#include "tools/containers/images/engine.h"
#include "tools/containers/images/image.h"
#include "tools/containers/images/image_archive.h"
#include "tools/containers/images/image_folder.h"

namespace gyre {

struct StoredImage {
  std::string digest = {};              // "sha256:4c1a..."
  std::vector<std::string> names = {};  // in short form, sorted
  ImageRecord record = {};
};

class ImageStore {
 public:
  // The default location: GYRE_IMAGES, or gyre/images in XDG_CACHE_HOME or ~/.cache.
  static std::string UsualDirectory();
  // Progress shows on `console`, which is borrowed.
  ImageStore(std::string directory, const Console& console) : directory_(std::move(directory)), console_(console) {}

  // Unpacks the images of an archive that the store lacks. Gives each image its names from the archive, or the
  // archive's file name if it has none. Returns all images of the archive.
  absl::StatusOr<std::vector<StoredImage>> Add(const std::string& archive);
  // Unpacks the images of an archive like Add, but changes no name in the store. The result's keys are whole names
  // (WholeName in reference.h). Podman's localhost/x is also listed as x.
  absl::StatusOr<std::map<std::string, Image>> Borrow(const std::string& archive);
  // Makes later commands prefer the images that this object has added, until an engine's image of that name changes.
  void OverrideEngines();
  // The image that `reference` means: "postgres:17", "postgres@sha256:...", or at least 12 digits of a digest.
  // For a name, an archive that this object has added comes first, then an engine's current image, then the store.
  // For a digest, an engine is asked only if the store lacks the image. Each reference is looked up once per object.
  absl::StatusOr<Image> Find(const std::string& reference);
  // Removes a name, and also its image if that was the last name. Given a digest, removes the image directly.
  absl::Status Remove(const std::string& reference);
  // Sorted by name.
  absl::StatusOr<std::vector<StoredImage>> List() const;

 private:
  // Rejects another user's store, whose file owners would map to different ids for this user.
  absl::Status CheckOwner() const;
  std::string FolderOf(const std::string& digest) const;
  // Whether the image need not be unpacked (again).
  bool Has(const std::string& digest) const;
  absl::StatusOr<StoredImage> Read(const std::string& digest) const;
  // The digest that a reference resolves to in the store, or "".
  absl::StatusOr<std::string> Resolve(const std::string& reference) const;

  // Unpacks the image of an archive that can be read only once, as from a pipe.
  using ReadLayers = absl::FunctionRef<absl::Status(Descriptions* descriptions, UseLayer use)>;
  absl::StatusOr<ArchivedImage> UnpackOnce(ReadLayers read);
  absl::Status AddAll(const std::string& archive, std::vector<ArchivedImage>* images);
  absl::Status UnpackFrom(const std::string& archive, const std::vector<ArchivedImage>& images);
  // Makes sure that the store has all images of an archive, and returns their digests, names and pins.
  absl::StatusOr<std::vector<ArchivedImage>> Unpack(const std::string& archive);
  // These return the digest of the image that they have added.
  absl::StatusOr<std::string> AddFrom(const std::string& engine, const std::string& reference);
  // Tries each engine.
  absl::StatusOr<std::string> Fetch(const std::string& reference);

  // REQUIRES: the store has the image.
  absl::StatusOr<Image> Load(const std::string& digest) const;
  // The same, but first unpacks the image again if its files can now get their owners.
  absl::StatusOr<Image> LoadWithOwners(const std::string& digest);
  absl::StatusOr<Image> FindStoredOrFetch(const std::string& reference);
  absl::StatusOr<Image> FindByName(const std::string& reference);
  absl::StatusOr<Image> FindByPin(const std::string& reference);
  // Moves the name to the engine's image, and saves that image unless the store has it.
  absl::StatusOr<Image> FindInEngine(const std::string& reference, const EngineImage& current);

  absl::Status SetNames(const std::vector<ArchivedImage>& images);
  // Turns the clause `why` into an error sentence about `archive`.
  absl::Status Refusal(const std::string& archive, const absl::Status& why) const;

  const std::string directory_;
  const Console& console_;
  std::map<std::string, std::string> added_;            // whole name -> digest, for the archives given to Add
  std::map<std::string, std::string> assumed_pins_;     // digest -> a pin that was matched to it by name alone
  std::map<std::string, absl::StatusOr<Image>> found_;  // by reference
};

}  // namespace gyre
