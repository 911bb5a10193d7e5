// `docker save` describes images in manifest.json. Recent versions add an OCI layout, whose index.json has more detail.
// Other tools write only the OCI layout. The index lists manifests by digest, or nested indexes with a manifest for
// each platform.
#include "tools/containers/images/image_archive.h"

#include <fcntl.h>

#include <algorithm>
#include <filesystem>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/json.h"
#include "sim/base/scoped_fd.h"
#include "tools/containers/images/archive_reader.h"
#include "tools/containers/images/sha256.h"

namespace gyre {
namespace {

#if defined(__aarch64__)
constexpr char kArchitecture[] = "arm64";
#else
constexpr char kArchitecture[] = "amd64";
#endif
constexpr size_t kMaxDescriptionBytes = 16 << 20;
// Indexes that list each other many times would take exponential time.
constexpr size_t kMaxDescriptors = 10000;

// Peeks at the first piece of another stream without consuming it.
class PeekedStream final : public ByteStream {
 public:
  explicit PeekedStream(ByteStream& bytes) : bytes_(bytes), first_(bytes.Next()) {}
  const absl::StatusOr<std::string_view>& first() const { return first_; }
  absl::StatusOr<std::string_view> Next() override {
    if (taken_) return bytes_.Next();
    taken_ = true;
    return first_;
  }

 private:
  ByteStream& bytes_;
  const absl::StatusOr<std::string_view> first_;
  bool taken_ = false;
};

// Layers and metadata files are both named by digest, so only their first bytes distinguish them.
enum class Content : uint8_t { kDescription, kLayer, kOther };

Content ContentOf(std::string_view begin) {
  constexpr std::string_view kCompressed[] = {"\x1f\x8b", "\x28\xb5\x2f\xfd", "\xfd\x37zXZ", "BZh"};
  for (const std::string_view mark : kCompressed) {
    if (begin.starts_with(mark)) return Content::kLayer;
  }
  constexpr size_t kBlock = 512;
  if (begin.size() >= kBlock && begin.substr(257, 5) == "ustar") return Content::kLayer;
  // A layer without any files.
  if (begin.size() >= kBlock && begin.substr(0, kBlock).find_first_not_of('\0') == std::string::npos) {
    return Content::kLayer;
  }
  const size_t first = begin.find_first_not_of(" \t\r\n");
  const bool is_json = first != std::string_view::npos && (begin[first] == '{' || begin[first] == '[');
  return is_json ? Content::kDescription : Content::kOther;
}

absl::Status UseOne(const std::string& name, ByteStream& file, Descriptions* descriptions, UseLayer use) {
  PeekedStream peeked(file);
  if (!peeked.first().ok()) return peeked.first().status();
  const Content content = ContentOf(*peeked.first());
  if (content == Content::kLayer) return use(name, peeked);
  if (content == Content::kOther) return absl::OkStatus();
  absl::StatusOr<std::string> text = ReadText(peeked, kMaxDescriptionBytes);
  if (absl::IsOutOfRange(text.status())) {
    descriptions->too_large.insert(name);
    return absl::OkStatus();
  }
  if (!text.ok()) return text.status();
  descriptions->texts[name] = *std::move(text);
  return absl::OkStatus();
}

std::string Normal(const std::filesystem::path& name) { return name.lexically_normal().string(); }

// Maps a digest such as "sha256:4c1a..." to its file: blobs/sha256/4c1a... in an OCI layout, or 4c1a... in Podman's
// directory format.
using FileOfDigest = std::string (*)(const std::string& digest);
std::string BlobOf(const std::string& digest) { return Concat("blobs/", absl::StrReplaceAll(digest, {{":", "/"}})); }
std::string DigitsOf(const std::string& digest) { return digest.substr(digest.find(':') + 1); }

absl::Status NoArchiveOfImages() {
  return absl::InvalidArgumentError("it is not a `docker save` archive, a `podman save` archive or an OCI layout");
}

// 0 for the baseline of a CPU architecture, and higher for variants that need more CPU features.
int VariantRank(const Json& descriptor) {
  const std::string& variant = descriptor.Field("platform").StringField("variant");
  constexpr std::string_view kVariants[] = {"v2", "v3", "v4"};  // of amd64
  if (variant.empty() || variant == "v1" || variant == "v8") return 0;
  return 1 + static_cast<int>(std::find(std::begin(kVariants), std::end(kVariants), variant) - std::begin(kVariants));
}

// Whether a descriptor or a manifest stands for a signature, an attestation or another artifact, not for an image.
bool IsArtifact(const Json& json) {
  const Json& annotations = json.Field("annotations");
  if (annotations.Find("io.containerd.manifest.subject") != nullptr ||
      annotations.StringField("vnd.docker.reference.type") == "attestation-manifest") {
    return true;
  }
  const Json* const config = json.Find("config");
  const std::string& type = config == nullptr ? json.StringField("artifactType") : config->StringField("mediaType");
  return !type.empty() && type.find(".image.") == std::string::npos;
}

class Finder {
 public:
  explicit Finder(const Descriptions& descriptions) : descriptions_(descriptions) {}

  absl::StatusOr<std::vector<ArchivedImage>> All() {
    absl::Status status = absl::OkStatus();
    if (descriptions_.texts.contains("index.json")) {
      status = ReadIndex("index.json", {}, {});
    } else if (descriptions_.texts.contains("manifest.json")) {
      status = ReadManifests();
    } else {
      return NoArchiveOfImages();
    }
    if (!status.ok()) return status;
    if (!images_.empty()) return std::move(images_);
    if (others_.empty() && !left_out_.ok()) return left_out_;
    const std::vector<std::string>& others = others_.empty() ? listed_others_ : others_;
    if (others.empty()) return absl::DataLossError("it contains no image");
    return absl::FailedPreconditionError(
        Concat("it is for ", absl::StrJoin(others, " and "), ", and this machine is ", kArchitecture));
  }

 private:
  absl::StatusOr<Json> Read(const std::string& file) const {
    if (descriptions_.too_large.contains(file)) {
      return absl::DataLossError(Concat("its file ", file, " is larger than ", kMaxDescriptionBytes >> 20, " MiB"));
    }
    const auto text = descriptions_.texts.find(file);
    if (text == descriptions_.texts.end()) return absl::DataLossError(Concat("it is missing the file ", file));
    absl::StatusOr<Json> json = ParseJson(text->second);
    if (!json.ok()) return absl::DataLossError(Concat("its file ", file, " is ", json.status().message()));
    return json;
  }

  absl::Status ReadManifests() {
    const absl::StatusOr<Json> manifests = Read("manifest.json");
    if (!manifests.ok()) return manifests.status();
    if (!manifests->is_array()) return AddManifest(*manifests, {}, {}, DigitsOf);
    for (const Json& each : manifests->AsArray()) {
      absl::Status status =
          Add(each.StringField("Config"), each.StringsField("RepoTags"), {}, each.StringsField("Layers"));
      if (!status.ok()) return status;
    }
    return absl::OkStatus();
  }

  absl::Status ReadIndex(const std::string& file, const std::vector<std::string>& names,
                         const std::vector<std::string>& pins) {
    const absl::StatusOr<Json> index = Read(file);
    if (!index.ok()) return index.status();
    std::vector<const Json*> descriptors;
    for (const Json& each : index->ArrayField("manifests")) descriptors.push_back(&each);
    std::stable_sort(descriptors.begin(), descriptors.end(),
                     [](const Json* a, const Json* b) { return VariantRank(*a) < VariantRank(*b); });
    std::map<std::vector<std::string>, int> taken;  // names -> the rank of the variant that has them
    for (const Json* each : descriptors) {
      if (++descriptors_read_ > kMaxDescriptors) return absl::DataLossError("it lists more than 10,000 manifests");
      std::vector<std::string> own = NamesOf(*each);
      if (own.empty()) own = names;
      const auto better = taken.find(own);
      if (IsArtifact(*each) || (better != taken.end() && better->second < VariantRank(*each))) continue;
      const size_t before = images_found_;
      if (absl::Status status = ReadManifest(*each, own, pins); !status.ok()) return status;
      if (images_found_ > before) taken.emplace(own, VariantRank(*each));
    }
    return absl::OkStatus();
  }

  // The first missing file of the manifest with this digest and its configuration. Empty if both are there.
  std::string MissingFileOf(const std::string& digest) const {
    const auto has = [&](const std::string& file) {
      return descriptions_.texts.contains(file) || descriptions_.too_large.contains(file);
    };
    if (!has(BlobOf(digest))) return BlobOf(digest);
    const absl::StatusOr<Json> manifest = Read(BlobOf(digest));
    const Json* const config = manifest.ok() && !IsArtifact(*manifest) ? manifest->Find("config") : nullptr;
    return config == nullptr || has(BlobOf(config->StringField("digest"))) ? "" : BlobOf(config->StringField("digest"));
  }

  absl::Status ReadManifest(const Json& descriptor, const std::vector<std::string>& names,
                            std::vector<std::string> pins) {
    constexpr size_t kMaxIndexDepth = 8;
    if (pins.size() == kMaxIndexDepth) return absl::DataLossError("its indexes are nested too deeply or form a cycle");
    // An image's own index lists all platforms of the registry, and the archive has only those that were pulled.
    const std::string missing = MissingFileOf(descriptor.StringField("digest"));
    const Json* const platform = descriptor.Find("platform");
    std::vector<std::string>* const others = missing.empty() ? &others_ : &listed_others_;
    if (platform != nullptr && !IsOurs(*platform, others)) return absl::OkStatus();
    if (!missing.empty() && !pins.empty()) {
      left_out_.Update(Read(missing).status());
      return absl::OkStatus();
    }
    pins.push_back(descriptor.StringField("digest"));
    const std::string file = BlobOf(pins.back());
    const absl::StatusOr<Json> manifest = Read(file);
    if (!manifest.ok()) return manifest.status();
    if (manifest->Find("manifests") != nullptr) return ReadIndex(file, names, pins);
    return IsArtifact(*manifest) ? absl::OkStatus() : AddManifest(*manifest, names, pins, BlobOf);
  }

  absl::Status AddManifest(const Json& manifest, const std::vector<std::string>& names,
                           const std::vector<std::string>& pins, FileOfDigest file_of) {
    const Json* const config = manifest.Find("config");
    if (config == nullptr) return absl::DataLossError("one of its manifests names no configuration");
    std::vector<std::string> layers;
    for (const Json& layer : manifest.ArrayField("layers")) layers.push_back(file_of(layer.StringField("digest")));
    return Add(file_of(config->StringField("digest")), names, pins, layers);
  }

  // containerd writes the full name in its own annotation. Podman writes the full name in the OCI annotation, where
  // most tools write only the tag.
  static std::vector<std::string> NamesOf(const Json& descriptor) {
    const Json* const annotations = descriptor.Find("annotations");
    if (annotations == nullptr) return {};
    if (const std::string& name = annotations->StringField("io.containerd.image.name"); !name.empty()) return {name};
    const std::string& name = annotations->StringField("org.opencontainers.image.ref.name");
    if (name.empty()) return {};
    return {name.find_first_of(":/") == std::string::npos ? Concat(":", name) : name};
  }

  // Adds a foreign platform to `others`. A manifest without a known architecture is a statement about another manifest.
  static bool IsOurs(const Json& platform, std::vector<std::string>* others) {
    const std::string& processor = platform.StringField("architecture");
    const std::string& system = platform.StringField("os");
    const bool is_linux = system == "linux" || system.empty();
    if (processor == kArchitecture && is_linux) return true;
    if (processor == "unknown" || processor.empty()) return false;
    const std::string name = is_linux ? processor : Concat(system, " on ", processor);
    if (std::find(others->begin(), others->end(), name) == others->end()) others->push_back(name);
    return false;
  }

  absl::Status Add(const std::string& config, const std::vector<std::string>& names,
                   const std::vector<std::string>& pins, std::vector<std::string> layers) {
    const std::string file = Normal(config);
    const absl::StatusOr<Json> json = Read(file);
    if (!json.ok()) return json.status();
    if (!IsOurs(*json, &others_)) return absl::OkStatus();
    ++images_found_;
    for (std::string& layer : layers) {
      layer = Normal(layer);
      if (const auto link = descriptions_.links.find(layer); link != descriptions_.links.end()) layer = link->second;
    }
    const std::string& text = descriptions_.texts.find(file)->second;
    const std::string digest = Sha256Of(text);
    // An index lists an image once for each of its names.
    const auto same =
        std::find_if(images_.begin(), images_.end(), [&](const auto& each) { return each.digest == digest; });
    if (same != images_.end()) {
      same->names.insert(same->names.end(), names.begin(), names.end());
      same->pins.insert(same->pins.end(), pins.begin(), pins.end());
    } else {
      images_.push_back({digest, text, names, pins, std::move(layers)});
    }
    return absl::OkStatus();
  }

  const Descriptions& descriptions_;
  std::vector<ArchivedImage> images_;
  std::vector<std::string> others_;         // architectures of the images that are not for this machine
  std::vector<std::string> listed_others_;  // the same, for images that are listed but not in the archive
  absl::Status left_out_;                   // why the first image that is listed for this machine cannot be read
  size_t images_found_ = 0;                 // counts an image once for each entry that leads to it
  size_t descriptors_read_ = 0;
};

}  // namespace

absl::Status ReadArchive(ByteStream& archive, Descriptions* descriptions, UseLayer use) {
  ArchiveReader files(archive, ArchiveReader::Form::kTar);
  ArchiveEntry entry;
  while (true) {
    const absl::StatusOr<bool> read = files.ReadEntry(&entry);
    if (absl::IsInvalidArgument(read.status())) return NoArchiveOfImages();
    if (!read.ok()) return read.status();
    if (!*read) return absl::OkStatus();
    const std::string name = Normal(entry.name);
    if (entry.kind == ArchiveEntry::Kind::kSymbolicLink) {
      descriptions->links[name] = Normal(std::filesystem::path(name).parent_path() / entry.link);
    } else if (entry.kind == ArchiveEntry::Kind::kHardLink) {
      descriptions->links[name] = Normal(entry.link);
    } else if (entry.kind == ArchiveEntry::Kind::kFile) {
      if (absl::Status status = UseOne(name, files, descriptions, use); !status.ok()) return status;
    }
  }
}

absl::Status ReadFolder(const std::string& path, Descriptions* descriptions, UseLayer use) {
  std::error_code error;
  std::vector<std::string> names;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(path, error)) {
    if (entry.is_regular_file(error)) names.push_back(entry.path().lexically_relative(path).string());
  }
  std::sort(names.begin(), names.end());
  for (const std::string& name : names) {
    const std::string file = Concat(path, "/", name);
    const ScopedFd fd(open(file.c_str(), O_RDONLY | O_CLOEXEC));
    if (!fd.valid()) return FileError("open", file, errno);
    FileStream content(fd.get(), file);
    if (absl::Status status = UseOne(name, content, descriptions, use); !status.ok()) return status;
  }
  return absl::OkStatus();
}

absl::StatusOr<std::vector<ArchivedImage>> ImagesIn(const Descriptions& descriptions) {
  return Finder(descriptions).All();
}

}  // namespace gyre
