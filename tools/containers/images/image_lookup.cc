// The part of ImageStore that decides which image a reference means.
//
// A name can move: each `docker compose build` gives it a new image. So the engine is asked for the image's id, unless
// the user has chosen an archive for that name. A digest cannot move, so the store alone decides once it has the image.
#include "absl/strings/match.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/containers/images/engine.h"
#include "tools/containers/images/image_config.h"
#include "tools/containers/images/image_names.h"
#include "tools/containers/images/image_store.h"
#include "tools/containers/images/reference.h"
#include "tools/containers/images/store_marks.h"

namespace gyre {
namespace {

// The spelling of a reference for an engine and for messages.
std::string EngineName(const std::string& reference) {
  const bool has_digest = !DigestDigits(reference).empty() || !PinOf(reference).empty();
  return has_digest ? reference : ShortName(WholeName(reference));
}

// The fully qualified names that a reference can mean. Podman names an image that it builds localhost/x, and also
// resolves x to it.
std::vector<std::string> WholeNamesOf(const std::string& reference) {
  return {WholeName(reference), WholeName(Concat("localhost/", reference))};
}

std::string OverrideText(const EngineImage& overridden, const std::string& digest) {
  return Concat(overridden.id, " ", digest);
}

}  // namespace

absl::StatusOr<std::string> ImageStore::Resolve(const std::string& reference) const {
  if (absl::Status status = CheckOwner(); !status.ok()) return status;
  const absl::StatusOr<ImageNames> names = ReadImageNames(directory_);
  if (!names.ok()) return names.status();
  const std::string pin = PinOf(reference);
  for (const std::string& name : pin.empty() ? WholeNamesOf(reference) : std::vector{pin}) {
    const auto found = names->find(name);
    if (found != names->end() && Exists(FolderOf(found->second))) return found->second;
  }
  const std::string digits = DigestDigits(pin.empty() ? reference : pin);
  if (digits.empty() || !Exists(directory_)) return std::string();
  // Some engines identify an image by the digest of its configuration, others by a registry digest.
  const auto longer = names->lower_bound(Concat("sha256:", digits));
  if (longer != names->end() && absl::StartsWith(longer->first, Concat("sha256:", digits))) return longer->second;
  const absl::StatusOr<std::vector<std::string>> folders = ListDirectory(directory_);
  if (!folders.ok()) return folders.status();
  for (const std::string& folder : *folders) {
    if (absl::StartsWith(folder, digits)) return Concat("sha256:", folder);
  }
  return std::string();
}

absl::StatusOr<std::string> ImageStore::Fetch(const std::string& reference) {
  const std::string name = EngineName(reference);
  std::string said;
  for (const char* engine : kEngines) {
    absl::StatusOr<std::string> added = AddFrom(engine, name);
    if (added.ok()) return added;
    if (absl::IsUnavailable(added.status())) {
      said += Concat(ToStd(added.status().message()), ". ");
    } else if (!absl::IsNotFound(added.status())) {
      return Refusal(Concat("The image ", name, " from ", engine), added.status());
    }
  }
  std::string file = name.substr(0, name.find('@'));
  file = file.substr(file.rfind('/') + 1);
  file = ShellWord(Concat(file.substr(0, file.find(':')), ".tar"));
  return absl::NotFoundError(Concat("Cannot find the image ", EscapeForTerminal(name), ". ", said,
                                    "On a machine that has it, run `docker save ", ShellWord(name), " -o ", file,
                                    "`. Then pass --images ", file, "."));
}

absl::StatusOr<Image> ImageStore::Load(const std::string& digest) const {
  const std::string folder = FolderOf(digest);
  const absl::StatusOr<std::string> text = ReadImageConfigText(folder);
  if (!text.ok()) return text.status();
  absl::StatusOr<ImageConfig> config = ReadImageConfig(*text);
  if (!config.ok()) return absl::DataLossError(Concat(folder, " is damaged: ", ToStd(config.status().message()), "."));
  // Reproducible builds have a date such as 1970 or 1980.
  constexpr int64_t kYear2000 = 946684800;
  const int64_t created = CreationTime(*text);
  const int64_t built = created > kYear2000 ? created : ReadImageRecord(folder).value_or(ImageRecord()).unpacked;
  return Image{.digest = digest,
               .root = ImageFilesIn(folder),
               .config = *std::move(config),
               .built = built,
               .description = ImageDescription(*text)};
}

absl::StatusOr<Image> ImageStore::LoadWithOwners(const std::string& digest) {
  if (!Has(digest)) {
    // The image stays usable without its owners, so errors are ignored.
    const std::string archive = ReadImageRecord(FolderOf(digest)).value_or(ImageRecord()).archive;
    if (!archive.empty()) Unpack(archive).IgnoreError();
    if (!Has(digest)) Fetch(digest).IgnoreError();
  }
  return Load(digest);
}

absl::StatusOr<Image> ImageStore::FindStoredOrFetch(const std::string& reference) {
  absl::StatusOr<std::string> digest = Resolve(reference);
  if (digest.ok() && digest->empty()) digest = Fetch(reference);
  if (!digest.ok()) return digest.status();
  return LoadWithOwners(*digest);
}

absl::StatusOr<Image> ImageStore::FindInEngine(const std::string& reference, const EngineImage& current) {
  const std::string name = EngineName(reference);
  absl::StatusOr<std::string> digest = Resolve(current.id);
  if (!digest.ok()) return digest.status();
  ArchivedImage image = {.digest = *digest, .names = {name}};
  if (!Has(image.digest)) {
    digest = AddFrom(current.engine, name);
    if (!digest.ok()) return Refusal(Concat("The image ", name, " from ", current.engine), digest.status());
    image.digest = *digest;
    // The archive need not mention the engine's id. A build may also have ended since the engine reported that id.
    const bool is_unknown = Resolve(current.id).value_or("").empty();
    if (is_unknown && InspectImage(name) == current) image.pins = {current.id};
  }
  if (absl::Status status = SetNames({image}); !status.ok()) return status;
  absl::StatusOr<Image> found = Load(image.digest);
  if (found.ok()) found->is_current = true;
  return found;
}

absl::StatusOr<Image> ImageStore::FindByName(const std::string& reference) {
  const std::vector<std::string> names = WholeNamesOf(reference);
  for (const std::string& name : names) {
    if (const auto added = added_.find(name); added != added_.end()) return Load(added->second);
  }
  if (absl::Status status = CheckOwner(); !status.ok()) return status;
  const std::optional<EngineImage> current = InspectImage(EngineName(reference));
  if (!current) return FindStoredOrFetch(reference);
  for (const std::string& name : names) {
    const std::string stored = Resolve(name).value_or("");
    if (ReadMark(directory_, OverrideMark(name)) != OverrideText(*current, stored)) continue;
    absl::StatusOr<Image> image = LoadWithOwners(stored);
    if (!image.ok()) return image;
    image->note = Concat(EscapeForTerminal(reference), " is the image from `gyre images add`. To use the one that ",
                         current->engine, " has, run `gyre images remove ", ShellWord(ShortName(name)), "`.");
    return image;
  }
  return FindInEngine(reference, *current);
}

// Most archives do not record the registry digests of their images. In that case the image is matched by name, as long
// as it is used for only one digest.
absl::StatusOr<Image> ImageStore::FindByPin(const std::string& reference) {
  const std::string pin = PinOf(reference);
  absl::StatusOr<Image> image = FindStoredOrFetch(reference);
  const bool is_assumed = absl::IsNotFound(image.status());
  if (is_assumed) {
    const std::string named = Resolve(reference.substr(0, reference.find('@'))).value_or("");
    if (!named.empty()) image = LoadWithOwners(named);
  }
  if (!image.ok()) return image;
  if (is_assumed) assumed_pins_.try_emplace(image->digest, pin);
  const auto assumed = assumed_pins_.find(image->digest);
  std::string other = assumed == assumed_pins_.end() ? "" : assumed->second;
  if (is_assumed && other == pin) other = ReadMark(directory_, PinMark(image->digest));
  if (!other.empty() && other != pin) {
    return absl::FailedPreconditionError(
        Concat(EscapeForTerminal(reference), " would be the same image as ", EscapeForTerminal(other),
               ". Give each digest its own tag, save the images by those tags, and pass them with --images."));
  }
  WriteMark(directory_, PinMark(image->digest), pin);
  if (is_assumed) {
    image->note = Concat("the archive of ", EscapeForTerminal(ShortName(WholeName(reference))),
                         " does not confirm this digest, so the image is chosen by its name.");
  }
  return image;
}

absl::StatusOr<Image> ImageStore::Find(const std::string& reference) {
  if (const auto known = found_.find(reference); known != found_.end()) return known->second;
  absl::StatusOr<Image> image = !PinOf(reference).empty()          ? FindByPin(reference)
                                : !DigestDigits(reference).empty() ? FindStoredOrFetch(reference)
                                                                   : FindByName(reference);
  found_.emplace(reference, image);
  return image;
}

void ImageStore::OverrideEngines() {
  for (const auto& [name, digest] : added_) {
    const std::optional<EngineImage> current = InspectImage(ShortName(name));
    const bool differs = current && Resolve(current->id).value_or("") != digest;
    WriteMark(directory_, OverrideMark(name), differs ? OverrideText(*current, digest) : "");
  }
}

}  // namespace gyre
