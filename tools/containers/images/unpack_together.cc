#include "tools/containers/images/unpack_together.h"

#include <fcntl.h>

#include <cerrno>
#include <map>
#include <set>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/owned_directory.h"
#include "sim/base/scoped_fd.h"
#include "tools/containers/images/unpacking.h"

namespace gyre {
namespace {

absl::Status CopyToFile(ByteStream& content, const std::string& path) {
  absl::StatusOr<std::unique_ptr<AppendFile>> file = AppendFile::Create(path);
  if (!file.ok()) return file.status();
  while (true) {
    const absl::StatusOr<std::string_view> piece = content.Next();
    if (!piece.ok()) return piece.status();
    if (piece->empty()) return (*file)->Close();
    (*file)->Append(*piece);
  }
}

// Every image needs its own copy of the files, and `content` can be read only once.
absl::Status ShareLayer(const std::string& store, const std::string& name, ByteStream& content,
                        const std::set<Unpacking*>& users) {
  const absl::StatusOr<OwnedDirectory> directory = OwnedDirectory::Create(store, kPartialImage);
  if (!directory.ok()) return directory.status();
  const std::string path = Concat(directory->path(), "/layer");
  if (absl::Status status = CopyToFile(content, path); !status.ok()) return status;
  for (Unpacking* user : users) {
    const ScopedFd fd(open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!fd.valid()) return FileError("open", path, errno);
    FileStream copy(fd.get(), path);
    if (absl::Status status = user->Take(name, copy); !status.ok()) return status;
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status UnpackTogether(const std::string& store, const std::string& archive,
                            const std::vector<WantedImage>& images, absl::FunctionRef<absl::Status(UseLayer)> read) {
  std::vector<Unpacking> unpackings;
  unpackings.reserve(images.size());                  // `users` points into it
  std::map<std::string, std::set<Unpacking*>> users;  // by layer
  for (const WantedImage& wanted : images) {
    absl::StatusOr<Unpacking> unpacking = Unpacking::Begin(store);
    if (!unpacking.ok()) return unpacking.status();
    unpackings.push_back(*std::move(unpacking));
    for (const std::string& layer : wanted.image->layers) users[layer].insert(&unpackings.back());
  }
  absl::Status status = read([&](const std::string& name, ByteStream& content) {
    const auto found = users.find(name);
    if (found == users.end()) return absl::OkStatus();
    if (found->second.size() > 1) return ShareLayer(store, name, content, found->second);
    return (*found->second.begin())->Take(name, content);
  });
  for (size_t i = 0; i < images.size() && status.ok(); ++i) {
    status = unpackings[i].Finish(*images[i].image, archive, images[i].place);
  }
  return status;
}

}  // namespace gyre
