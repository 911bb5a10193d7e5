#include "tools/containers/images/image_store.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <filesystem>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/scoped_fd.h"
#include "sim/base/user_cache.h"
#include "sim/host/host.h"
#include "tools/base/interrupt.h"
#include "tools/base/progress.h"
#include "tools/containers/images/engine.h"
#include "tools/containers/images/image_names.h"
#include "tools/containers/images/known_archives.h"
#include "tools/containers/images/reference.h"
#include "tools/containers/images/store_marks.h"
#include "tools/containers/images/unpack_together.h"
#include "tools/containers/images/unpacking.h"

namespace gyre {
namespace {

std::string Variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// Shows how much of an archive was read.
class ProgressStream final : public ByteStream {
 public:
  ProgressStream(FileStream& file, const std::string& name, const Console& console)
      : file_(file), name_(EscapeForTerminal(name)), line_(console) {}
  absl::StatusOr<std::string_view> Next() override {
    if (Interrupted()) return absl::CancelledError("it was interrupted");
    const Clock::time_point now = Clock::now();
    if (now - drawn_ > std::chrono::milliseconds(100)) {
      drawn_ = now;
      const std::string whole = file_.size() < 0 ? "" : absl::StrFormat(" of %d", file_.size() / kMegabyte);
      line_.Show(absl::StrFormat("reading %s   %d%s MB", name_, file_.position() / kMegabyte, whole));
    }
    return file_.Next();
  }
  int64_t Skip(int64_t size) override { return file_.Skip(size); }

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr int64_t kMegabyte = 1000000;
  FileStream& file_;
  const std::string name_;
  StatusLine line_;
  Clock::time_point drawn_ = Clock::now();
};

// Reads an archive (a file or a directory) from the start.
absl::Status ReadFrom(const std::string& path, const Console& console, Descriptions* descriptions, UseLayer use) {
  if (IsDirectory(path)) return ReadFolder(path, descriptions, use);
  const ScopedFd fd(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!fd.valid()) return FileError("open", path, errno);
  FileStream file(fd.get(), path);
  ProgressStream shown(file, path, console);
  return ReadArchive(shown, descriptions, use);
}

bool IsPipe(const std::string& path) {
  struct stat status;
  return stat(path.c_str(), &status) == 0 && !S_ISREG(status.st_mode) && !S_ISDIR(status.st_mode);
}

// The names to give an image. An unnamed image is named after its file, as is an image with only a tag, which is common
// in OCI layouts.
std::vector<std::string> NamesOf(const ArchivedImage& image, const std::string& file) {
  std::vector<std::string> names = image.names;
  if (names.empty()) names.emplace_back(":latest");
  for (std::string& name : names) {
    if (name[0] == ':') name = Concat(file, name);
  }
  return names;
}

// "images/postgres.tar.gz" is "postgres".
std::string NameOfFile(const std::string& path) {
  const std::filesystem::path whole = std::filesystem::path(path).lexically_normal();
  const std::string name = (whole.has_filename() ? whole : whole.parent_path()).filename().string();
  return absl::AsciiStrToLower(name.substr(0, name.find('.', 1)));
}

}  // namespace

std::string ImageStore::UsualDirectory() {
  if (const std::string own = Variable("GYRE_IMAGES"); !own.empty()) return std::filesystem::absolute(own).string();
  return Concat(UserCacheDirectory(), "/gyre/images");
}

std::string ImageStore::FolderOf(const std::string& digest) const {
  return Concat(directory_, "/", absl::StripPrefix(digest, "sha256:"));
}

bool ImageStore::Has(const std::string& digest) const {
  const absl::StatusOr<ImageRecord> record = ReadImageRecord(FolderOf(digest));
  return record.ok() && (record->ids == 0 || record->ids >= AvailableIds());
}

absl::Status ImageStore::Refusal(const std::string& archive, const absl::Status& why) const {
  const std::string subject = Concat(EscapeForTerminal(archive), " cannot be unpacked: ");
  const std::string reason = EscapeForTerminal(ToStd(why.message()));  // may contain names from the archive
  if (!absl::IsResourceExhausted(why)) return absl::Status(why.code(), Concat(subject, reason, "."));
  return absl::ResourceExhaustedError(Concat(subject, "there is no space left in ", EscapeForTerminal(directory_),
                                             ". Free some space, or set GYRE_IMAGES to a directory on another disk."));
}

absl::Status ImageStore::UnpackFrom(const std::string& archive, const std::vector<ArchivedImage>& images) {
  constexpr size_t kImagesPerPass = 500;  // each takes a file descriptor, and the usual limit is 1024
  const std::string whole = std::filesystem::absolute(archive).string();
  for (auto next = images.begin(); next != images.end();) {
    std::vector<WantedImage> wanted;
    for (; next != images.end() && wanted.size() < kImagesPerPass; ++next) {
      if (!Has(next->digest)) wanted.push_back({.image = &*next, .place = FolderOf(next->digest)});
    }
    if (wanted.empty()) break;
    Descriptions ignored;
    absl::Status status = UnpackTogether(directory_, whole, wanted,
                                         [&](UseLayer use) { return ReadFrom(archive, console_, &ignored, use); });
    if (!status.ok()) return status;
  }
  return absl::OkStatus();
}

absl::StatusOr<ArchivedImage> ImageStore::UnpackOnce(ReadLayers read) {
  absl::StatusOr<Unpacking> unpacking = Unpacking::Begin(directory_);
  if (!unpacking.ok()) return unpacking.status();
  Descriptions descriptions;
  absl::Status status =
      read(&descriptions, [&](const std::string& name, ByteStream& layer) { return unpacking->Take(name, layer); });
  if (!status.ok()) return status;
  absl::StatusOr<std::vector<ArchivedImage>> images = ImagesIn(descriptions);
  if (!images.ok()) return images.status();
  if (images->size() != 1) {
    return absl::FailedPreconditionError(Concat("it has ", images->size(), " images: save it as a file first"));
  }
  status = unpacking->Finish(images->front(), "", FolderOf(images->front().digest));
  if (!status.ok()) return status;
  return std::move(images->front());
}

absl::Status ImageStore::AddAll(const std::string& archive, std::vector<ArchivedImage>* images) {
  if (IsPipe(archive)) {
    absl::StatusOr<ArchivedImage> image = UnpackOnce(
        [&](Descriptions* descriptions, UseLayer use) { return ReadFrom(archive, console_, descriptions, use); });
    if (!image.ok()) return image.status();
    images->push_back(*std::move(image));
    return absl::OkStatus();
  }
  Descriptions descriptions;
  const auto pass_over = [](const std::string&, ByteStream&) { return absl::OkStatus(); };
  if (absl::Status status = ReadFrom(archive, console_, &descriptions, pass_over); !status.ok()) return status;
  absl::StatusOr<std::vector<ArchivedImage>> found = ImagesIn(descriptions);
  if (!found.ok()) return found.status();
  *images = *std::move(found);
  return UnpackFrom(archive, *images);
}

absl::Status ImageStore::SetNames(const std::vector<ArchivedImage>& images) {
  return ChangeImageNames(directory_, [&](ImageNames* names) {
    for (const ArchivedImage& image : images) {
      for (const std::string& name : image.names) (*names)[WholeName(name)] = image.digest;
      for (const std::string& pin : image.pins) (*names)[pin] = image.digest;
    }
  });
}

absl::StatusOr<std::vector<ArchivedImage>> ImageStore::Unpack(const std::string& archive) {
  if (absl::Status status = MakeDirectories(directory_); !status.ok()) return status;
  if (absl::Status status = CheckOwner(); !status.ok()) return status;
  if (!Exists(archive)) {
    return absl::NotFoundError(Concat("Cannot find the file ", EscapeForTerminal(archive),
                                      ". Images that are in the local Docker or Podman do not need to be added."));
  }
  const ArchiveState state = StateOf(archive);
  std::vector<ArchivedImage> images = KnownImages(directory_, state);
  const bool has_all = std::all_of(images.begin(), images.end(), [&](const auto& each) { return Has(each.digest); });
  if (images.empty() || !has_all) {
    images.clear();
    if (const absl::Status status = AddAll(archive, &images); !status.ok()) return Refusal(archive, status);
    for (ArchivedImage& image : images) image.names = NamesOf(image, NameOfFile(archive));
    RememberImages(directory_, state, images);
  }
  return images;
}

absl::StatusOr<std::map<std::string, Image>> ImageStore::Borrow(const std::string& archive) {
  const absl::StatusOr<std::vector<ArchivedImage>> images = Unpack(archive);
  if (!images.ok()) return images.status();
  std::map<std::string, Image> by_name;
  for (const ArchivedImage& archived : *images) {
    const absl::StatusOr<Image> image = Load(archived.digest);
    if (!image.ok()) return image.status();
    for (const std::string& name : archived.names) {
      by_name[WholeName(name)] = *image;
      constexpr std::string_view kPodman = "localhost/";
      if (name.starts_with(kPodman)) by_name.try_emplace(WholeName(name.substr(kPodman.size())), *image);
    }
  }
  return by_name;
}

absl::StatusOr<std::vector<StoredImage>> ImageStore::Add(const std::string& archive) {
  const absl::StatusOr<std::vector<ArchivedImage>> images = Unpack(archive);
  if (!images.ok()) return images.status();
  if (absl::Status status = SetNames(*images); !status.ok()) return status;
  found_.clear();
  std::vector<StoredImage> stored;
  for (const ArchivedImage& image : *images) {
    for (const std::string& name : image.names) added_[WholeName(name)] = image.digest;
    WriteMark(directory_, PinMark(image.digest), "");
    absl::StatusOr<StoredImage> each = Read(image.digest);
    if (!each.ok()) return each.status();
    stored.push_back(*std::move(each));
  }
  return stored;
}

absl::StatusOr<std::string> ImageStore::AddFrom(const std::string& engine, const std::string& reference) {
  if (absl::Status status = MakeDirectories(directory_); !status.ok()) return status;
  absl::StatusOr<ArchivedImage> image = UnpackOnce([&](Descriptions* descriptions, UseLayer use) {
    return SaveFrom(engine, reference, [&](FileStream& archive) {
      ProgressStream shown(archive, Concat(reference, " from ", engine), console_);
      return ReadArchive(shown, descriptions, use);
    });
  });
  if (!image.ok()) return image.status();
  // A reference with a digest says nothing about the image that its name means.
  const std::string pin = PinOf(reference);
  image->names.clear();
  if (pin.empty() && DigestDigits(reference).empty()) image->names.push_back(reference);
  if (!pin.empty()) image->pins.push_back(pin);
  if (absl::Status status = SetNames({*image}); !status.ok()) return status;
  return image->digest;
}

absl::StatusOr<StoredImage> ImageStore::Read(const std::string& digest) const {
  const absl::StatusOr<ImageRecord> record = ReadImageRecord(FolderOf(digest));
  if (!record.ok()) return record.status();
  const absl::StatusOr<ImageNames> names = ReadImageNames(directory_);
  if (!names.ok()) return names.status();
  StoredImage image = {.digest = digest, .record = *record};
  for (const auto& [name, its_digest] : *names) {
    if (its_digest == digest && !IsPin(name)) image.names.push_back(ShortName(name));
  }
  std::sort(image.names.begin(), image.names.end());
  return image;
}

absl::StatusOr<std::vector<StoredImage>> ImageStore::List() const {
  std::vector<StoredImage> images;
  if (!Exists(directory_)) return images;
  if (absl::Status status = CheckOwner(); !status.ok()) return status;
  const absl::StatusOr<std::vector<std::string>> folders = ListDirectory(directory_);
  if (!folders.ok()) return folders.status();
  for (const std::string& folder : *folders) {
    if (folder.size() != 64 || DigestDigits(folder).empty()) continue;
    absl::StatusOr<StoredImage> image = Read(Concat("sha256:", folder));
    if (!image.ok()) return image.status();
    images.push_back(*std::move(image));
  }
  std::sort(images.begin(), images.end(), [](const StoredImage& a, const StoredImage& b) { return a.names < b.names; });
  return images;
}

absl::Status ImageStore::CheckOwner() const {
  struct stat status;
  if (stat(directory_.c_str(), &status) != 0 || status.st_uid == geteuid()) return absl::OkStatus();
  return absl::PermissionDeniedError(Concat("The images in ", EscapeForTerminal(directory_),
                                            " belong to another user: set GYRE_IMAGES to a directory that you own."));
}

absl::Status ImageStore::Remove(const std::string& reference) {
  const absl::StatusOr<std::string> digest = Resolve(reference);
  if (!digest.ok()) return digest.status();
  if (digest->empty()) return absl::NotFoundError(Concat("Cannot find the image ", EscapeForTerminal(reference), "."));
  bool is_last = true;
  absl::Status status = ChangeImageNames(directory_, [&](ImageNames* names) {
    const auto is_its = [&](const auto& name) { return name.second == *digest; };
    size_t taken = 0;
    if (PinOf(reference).empty()) {
      taken = names->erase(WholeName(reference)) + names->erase(WholeName(Concat("localhost/", reference)));
    }
    is_last = taken == 0 || std::none_of(names->begin(), names->end(),
                                         [&](const auto& name) { return is_its(name) && !IsPin(name.first); });
    if (is_last) std::erase_if(*names, is_its);
  });
  if (!status.ok() || !is_last) return status;
  ForgetArchives(directory_);
  WriteMark(directory_, PinMark(*digest), "");
  // Moving the image into a temporary directory removes it atomically, even if this process dies.
  const absl::StatusOr<OwnedDirectory> old = OwnedDirectory::Create(directory_, kPartialImage);
  if (!old.ok()) return old.status();
  const std::string folder = FolderOf(*digest);
  if (rename(folder.c_str(), Concat(old->path(), "/old").c_str()) != 0) return FileError("remove", folder, errno);
  return absl::OkStatus();
}

}  // namespace gyre
