// Trap sites of whole files, each searched once: trap_site_files.h.
//
// Format of a cache file, named trap-sites-<version>-<XXH3 of the file that it is about>: text,
//
//   cache = "gyre-trap-sites 4" NL [ "sanitizer" NL ] { site NL } "end" SP count NL
//   site  = offset SP kind SP length SP reg SP width SP opcode-at      (decimal; offset in the file)
//
// Raise the version whenever FindTrapSites may find something else. A file that does not read whole is as good as
// none; it is replaced by renaming, so concurrent runs do no harm.
#include "sim/host/code/trap_site_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <sstream>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "sim/base/digest.h"
#include "sim/base/file.h"
#include "sim/base/mapped_file.h"
#include "sim/base/user_cache.h"
#include "sim/host/tracee/elf_image.h"
#include "sim/host/tracee/file_identity.h"

namespace gyre {
namespace {

constexpr char kVersionLine[] = "gyre-trap-sites 4";
constexpr char kSanitizerLine[] = "sanitizer";

using Sites = std::vector<TrapSite>;

struct SearchedFile {
  Sites sites;
  bool has_sanitizer = false;
};

// Empty where there is no place for it.
std::string CacheFile(const Digest& digest) {
  const std::string directory = MakeOwnCache();
  return directory.empty() ? "" : absl::StrCat(directory, "/trap-sites-3-", digest.Hex());
}

std::string WriteSites(const SearchedFile& file) {
  std::string text = absl::StrCat(kVersionLine, "\n");
  if (file.has_sanitizer) absl::StrAppend(&text, kSanitizerLine, "\n");
  for (const TrapSite& site : file.sites) {
    absl::StrAppend(&text, site.offset, " ", static_cast<int>(site.kind), " ", int{site.length}, " ");
    absl::StrAppend(&text, int{site.reg}, " ", int{site.width}, " ", int{site.opcode_at}, "\n");
  }
  absl::StrAppend(&text, "end ", file.sites.size(), "\n");
  return text;
}

std::optional<SearchedFile> ReadSites(const std::string& text) {
  std::istringstream in(text);
  std::string line;
  if (!std::getline(in, line) || line != kVersionLine) return std::nullopt;
  Sites sites;
  bool has_sanitizer = false;
  while (std::getline(in, line)) {
    if (line == kSanitizerLine) {
      has_sanitizer = true;
      continue;
    }
    std::istringstream fields(line);
    if (line.rfind("end ", 0) == 0) {
      if (line != absl::StrCat("end ", sites.size())) return std::nullopt;
      return SearchedFile{std::move(sites), has_sanitizer};
    }
    uint64_t offset;
    int kind, length, reg, width, opcode_at;
    if (!(fields >> offset >> kind >> length >> reg >> width >> opcode_at)) return std::nullopt;
    if (kind > static_cast<int>(TrappedKind::kEnabledState)) return std::nullopt;
    sites.push_back({offset, static_cast<TrappedKind>(kind), static_cast<uint8_t>(length), static_cast<uint8_t>(reg),
                     static_cast<uint8_t>(width), static_cast<uint8_t>(opcode_at)});
  }
  return std::nullopt;
}

// The sites of a whole file, by offset in the file.
absl::StatusOr<Sites> Search(absl::Span<const uint8_t> bytes) {
  absl::StatusOr<ElfImage> image = ElfImage::Parse(bytes);
  if (absl::IsInvalidArgument(image.status())) return FindTrapSites(bytes, nullptr);  // some other mapped code
  if (!image.ok()) return image.status();
  const std::vector<uint64_t> starts = image->FunctionStarts();
  Sites sites;
  for (const ElfImage::Range& range : image->CodeRanges()) {
    FunctionStarts hints;
    auto first = std::lower_bound(starts.begin(), starts.end(), range.offset);
    auto last = std::lower_bound(first, starts.end(), range.offset + range.length);
    for (auto start = first; start != last; ++start) hints.offsets.push_back(*start - range.offset);
    for (TrapSite site : FindTrapSites(bytes.subspan(range.offset, range.length), &hints)) {
      site.offset += range.offset;
      sites.push_back(site);
    }
  }
  return sites;
}

// A stripped file may have no symbol of the runtime. But a full runtime has the help text of the option log_path, and
// the minimal one its last message. Each text is joined here, so that gyre's own file does not contain it.
bool ContainsSanitizer(absl::Span<const uint8_t> bytes) {
  const auto has = [&](const std::string& text) {
    return memmem(bytes.data(), bytes.size(), text.data(), text.size()) != nullptr;
  };
  return has(absl::StrCat("Write logs to ", "\"log_path.pid\"")) || has(absl::StrCat("ubsan: too ", "many errors"));
}

absl::StatusOr<SearchedFile> SearchOnce(absl::Span<const uint8_t> bytes) {
  const std::string cache = CacheFile(DigestOf({reinterpret_cast<const char*>(bytes.data()), bytes.size()}));
  if (!cache.empty()) {
    absl::StatusOr<std::string> text = ReadFile(cache);
    std::optional<SearchedFile> cached = text.ok() ? ReadSites(*text) : std::nullopt;
    if (cached) return std::move(*cached);
  }
  absl::StatusOr<Sites> sites = Search(bytes);
  if (!sites.ok()) return sites.status();
  SearchedFile file = {*std::move(sites), ContainsSanitizer(bytes)};
  // A cache that cannot be written only costs the next run some time.
  if (!cache.empty()) WriteFileAtomically(cache, WriteSites(file)).IgnoreError();
  return file;
}

struct SearchedFiles {
  std::mutex mutex;
  std::map<FileIdentity, std::shared_ptr<const SearchedFile>> by_identity;
};

// Lives as long as the process, as what it remembers holds that long.
SearchedFiles& Searched() {
  static SearchedFiles* searched = new SearchedFiles;
  return *searched;
}

absl::StatusOr<std::shared_ptr<const SearchedFile>> SitesOfFile(const std::string& path, const struct stat& status) {
  if (!S_ISREG(status.st_mode)) {
    return absl::InvalidArgumentError(absl::StrCat("cannot search ", path, ": it is not a regular file"));
  }
  const FileIdentity identity = IdentityOf(status);
  SearchedFiles& searched = Searched();
  {
    std::lock_guard<std::mutex> lock(searched.mutex);
    auto known = searched.by_identity.find(identity);
    if (known != searched.by_identity.end()) return known->second;
  }
  const int fd = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return FileError("open", path, errno);
  MappedFile file(fd, static_cast<size_t>(status.st_size));
  const int error = errno;
  close(fd);
  if (!file.ok()) return FileError("map", path, error);
  absl::StatusOr<SearchedFile> sites = SearchOnce(file.bytes());
  if (!sites.ok()) {
    return absl::Status(sites.status().code(), absl::StrCat("cannot search ", path, ": ", sites.status().message()));
  }
  auto shared = std::make_shared<const SearchedFile>(std::move(*sites));
  std::lock_guard<std::mutex> lock(searched.mutex);
  searched.by_identity[identity] = shared;
  return shared;
}

}  // namespace

absl::StatusOr<std::vector<TrapSite>> FindTrapSitesInFile(const std::string& path, uint64_t file_offset,
                                                          uint64_t length) {
  struct stat status;
  if (stat(path.c_str(), &status) != 0) return FileError("open", path, errno);
  return FindTrapSitesInFile(path, status, file_offset, length);
}

absl::StatusOr<std::vector<TrapSite>> FindTrapSitesInFile(const std::string& path, const struct stat& status,
                                                          uint64_t file_offset, uint64_t length) {
  const auto all = SitesOfFile(path, status);
  if (!all.ok()) return all.status();
  std::vector<TrapSite> sites;
  for (TrapSite site : (*all)->sites) {
    if (site.offset < file_offset || site.offset - file_offset >= length) continue;
    site.offset -= file_offset;
    sites.push_back(site);
  }
  return sites;
}

bool HasSanitizerRuntime(const std::string& path) {
  struct stat status;
  if (stat(path.c_str(), &status) != 0) return false;
  const auto file = SitesOfFile(path, status);
  return file.ok() && (*file)->has_sanitizer;
}

}  // namespace gyre
