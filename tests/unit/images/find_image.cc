// Prints the folder of an image, as a run finds it, and any note about it. Or prints the error.
// usage: find_image [--add ARCHIVE | --borrow ARCHIVE] NAME...   Looks up every name, and prints the last result.
#include <cstdio>
#include <span>

#include "sim/host/host.h"
#include "tools/containers/images/image_store.h"
#include "tools/containers/images/reference.h"

namespace gyre {
namespace {

absl::StatusOr<Image> FindLast(std::span<const std::string> words) {
  const Console console;
  ImageStore store(ImageStore::UsualDirectory(), console);
  if (words[0] == "--borrow") {
    const absl::StatusOr<std::map<std::string, Image>> images = store.Borrow(words[1]);
    if (!images.ok()) return images.status();
    return images->at(WholeName(words.back()));
  }
  if (words[0] == "--add") {
    if (const absl::Status status = store.Add(words[1]).status(); !status.ok()) return status;
    words = words.subspan(2);
  }
  absl::StatusOr<Image> image;
  for (const std::string& name : words) image = store.Find(name);
  return image;
}

}  // namespace
}  // namespace gyre

int main(int argc, char** argv) {
  if (argc < 2) return 254;
  gyre::EnterUserNamespace();
  const absl::StatusOr<gyre::Image> image = gyre::FindLast(std::vector<std::string>(argv + 1, argv + argc));
  const std::string text = image.ok() ? image->root + "\n" + image->note : std::string(image.status().message());
  std::puts(text.c_str());
  return image.ok() ? 0 : 1;
}
