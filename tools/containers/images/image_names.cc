#include "tools/containers/images/image_names.h"

#include <fcntl.h>

#include <cerrno>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/json.h"
#include "sim/base/scoped_fd.h"

namespace gyre {
namespace {

constexpr int64_t kNamesVersion = 1;
constexpr char kNamesFile[] = "/names.json";
constexpr char kNamesLock[] = "/.lock";

}  // namespace

absl::StatusOr<ImageNames> ReadImageNames(const std::string& store) {
  const std::string path = Concat(store, kNamesFile);
  ImageNames names;
  if (!Exists(path)) return names;
  const absl::StatusOr<std::string> text = ReadFile(path);
  if (!text.ok()) return text.status();
  const absl::StatusOr<Json> json = ParseJson(*text);
  const Json* const members = json.ok() ? json->Find("names") : nullptr;
  if (members == nullptr || !members->is_object()) {
    return absl::DataLossError(Concat(path, " is damaged: remove it, and add the images again."));
  }
  for (const auto& [name, digest] : members->AsObject()) {
    if (digest.is_string()) names[name] = digest.AsString();
  }
  return names;
}

absl::Status ChangeImageNames(const std::string& store, absl::FunctionRef<void(ImageNames*)> change) {
  const std::string path = Concat(store, kNamesLock);
  const ScopedFd lock(open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  struct flock whole = {};
  whole.l_type = F_WRLCK;
  if (!lock.valid() || fcntl(lock.get(), F_OFD_SETLKW, &whole) != 0) return FileError("lock", path, errno);
  absl::StatusOr<ImageNames> names = ReadImageNames(store);
  if (!names.ok()) return names.status();
  const ImageNames before = *names;
  change(&*names);
  if (*names == before) return absl::OkStatus();
  Json::Object members;
  for (const auto& [name, digest] : *names) members.emplace_back(name, digest);
  const Json json = Json::ObjectOf({{"version", kNamesVersion}, {"names", std::move(members)}});
  return WriteFileAtomically(Concat(store, kNamesFile), json.Dump() + "\n");
}

}  // namespace gyre
