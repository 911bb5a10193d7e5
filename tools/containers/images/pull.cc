#include "tools/containers/images/pull.h"

#include <cstdlib>
#include <filesystem>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/containers/images/engine.h"
#include "tools/containers/images/reference.h"

namespace gyre {
namespace {

// An archive can be large, so it goes next to the store instead of into /tmp.
absl::Status PullWithSkopeo(const std::string& name, ImageStore* store) {
  std::string directory = ImageStore::UsualDirectory();
  if (absl::Status made = MakeDirectories(directory); !made.ok()) return made;
  directory += "-pull-XXXXXX";
  if (mkdtemp(directory.data()) == nullptr) return FileError("create", directory, errno);
  const std::string archive = directory + "/image.tar";
  const std::string whole = WholeName(name);
  // skopeo rejects a reference with both a tag and a digest.
  const std::string source = PinOf(name).empty() ? whole : Concat(whole.substr(0, whole.rfind(':')), "@", PinOf(name));
  absl::Status status =
      RunPull({"skopeo", "copy", "docker://" + source, Concat("docker-archive:", archive, ":", whole)});
  if (status.ok()) status = store->Add(archive).status();
  std::error_code ignored;
  std::filesystem::remove_all(directory, ignored);
  return status;
}

}  // namespace

absl::StatusOr<Image> PullImage(const std::string& name, ImageStore* store) {
  std::string errors;
  absl::Status status = PullWithSkopeo(name, store);
  for (const char* engine : kEngines) {
    if (status.ok()) break;
    if (!absl::IsNotFound(status)) errors += Concat(" ", status.message(), ".");
    status = RunPull({engine, "pull", name});
  }
  if (status.ok()) return store->Find(name);
  if (!absl::IsNotFound(status)) errors += Concat(" ", status.message(), ".");
  if (errors.empty()) errors = " That needs skopeo, Docker or Podman.";
  return absl::UnavailableError(Concat("Cannot pull ", EscapeForTerminal(name), ".", errors,
                                       " You can also run `docker save` on another machine, and `gyre images add`."));
}

}  // namespace gyre
