// `gyre images`: the container images that were unpacked on this machine.
#include <cstdio>
#include <ctime>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/host/host.h"
#include "tools/base/program_name.h"
#include "tools/cli/command.h"
#include "tools/containers/images/image_store.h"
#include "tools/containers/images/pull.h"

namespace gyre {
namespace {

std::string SizeOf(const StoredImage& image) {
  const double megabytes = static_cast<double>(image.record.bytes) / 1e6;
  return absl::StrFormat("%.*f MB", megabytes < 10 ? 1 : 0, megabytes);
}

std::string TimeOf(const StoredImage& image) {
  const time_t seconds = image.record.unpacked;
  char text[32];
  return std::string(text, std::strftime(text, sizeof text, "%Y-%m-%d %H:%M", std::localtime(&seconds)));
}

std::string LineOf(const StoredImage& image) {
  const std::string names = image.names.empty() ? "(no name)" : absl::StrJoin(image.names, " ");
  return absl::StrFormat("%-30s  %s  %8s  %s\n", EscapeForTerminal(names), image.digest.substr(7, 12), SizeOf(image),
                         TimeOf(image));
}

ExitStatus ListImages(const ImageStore& store, const Console& console) {
  const absl::StatusOr<std::vector<StoredImage>> images = store.List();
  if (!images.ok()) return Refuse(images.status(), console);
  std::string text = images->empty() ? "There are no images yet.\n" : "";
  for (const StoredImage& image : *images) text += LineOf(image);
  console.Print(text);
  return ExitStatus::kValid;
}

ExitStatus PullImages(const std::vector<std::string>& names, ImageStore* store, const Console& console) {
  for (const std::string& name : names) {
    console.Print(Concat("Pulling ", EscapeForTerminal(name), "\n"));
    std::fflush(console.out);
    const absl::StatusOr<Image> image = PullImage(name, store);
    if (!image.ok()) return Refuse(image.status(), console);
    console.Print(Concat("Added ", EscapeForTerminal(name), " (", image->digest.substr(7, 12), ")\n"));
  }
  return ExitStatus::kValid;
}

ExitStatus Images(CommandLine<NoOptions>& line, const Console& console) {
  const UserNamespace ids = EnterUserNamespace();
  ImageStore store(ImageStore::UsualDirectory(), console);
  if (line.positional.empty()) return ListImages(store, console);
  if (line.positional[0] == "pull" && line.positional.size() > 1) {
    return PullImages({line.positional.begin() + 1, line.positional.end()}, &store, console);
  }
  const bool adds = line.positional[0] == "add";
  if ((!adds && line.positional[0] != "remove") || line.positional.size() < 2) {
    console.Complain(Concat("Which images? ", ProgramName(), " images add FILE..., pull NAME..., or remove NAME..."));
    return ExitStatus::kUsage;
  }
  bool lacks_owners = false;
  for (size_t i = 1; i < line.positional.size(); ++i) {
    if (!adds) {
      if (const absl::Status status = store.Remove(line.positional[i]); !status.ok()) return Refuse(status, console);
      continue;
    }
    const absl::StatusOr<std::vector<StoredImage>> images = store.Add(line.positional[i]);
    if (!images.ok()) return Refuse(images.status(), console);
    for (const StoredImage& image : *images) {
      console.PrintLines(LineOf(image));
      lacks_owners = lacks_owners || image.record.ids != 0;
    }
  }
  store.OverrideEngines();
  if (lacks_owners && !ids.advice.empty()) console.Complain(ids.advice);
  return ExitStatus::kValid;
}

const Subcommand<NoOptions> kImagesCommand(
    {.name = "images",
     .words = "[add FILE...|pull NAME...|remove NAME...]",
     .summary = "List, add or remove container images",
     .about =
         "Lists the container images that are unpacked on this machine: names, short digest, size and date added. "
         "`add` unpacks archives from `docker save` or `podman save`, and OCI layouts. `pull` downloads images with "
         "skopeo, Docker or Podman. `remove` removes a name, and deletes the image's files when its last name is "
         "removed.",
     .example = "gyre images add postgres.tar\ngyre images remove postgres:17",
     .most = CommandForm::kAny},
    Images);

}  // namespace
}  // namespace gyre
