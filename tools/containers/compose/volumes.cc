#include <charconv>
#include <filesystem>

#include "absl/strings/str_split.h"
#include "tools/base/console.h"
#include "tools/containers/compose/service_part.h"

namespace gyre::compose {
namespace {

constexpr char kNocopyNote[] = "gyre ignores nocopy: a volume starts with the files that the image has there.";

bool IsPath(std::string_view source) {
  return source.starts_with('.') || source.starts_with('/') || source.starts_with('~');
}

uint32_t ReadMode(std::string_view text, int base, const Place& place, Remarks* remarks) {
  uint32_t mode = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), mode, base);
  if (error != std::errc() || end != text.data() + text.size() || mode > 07777) {
    remarks->Refuse(place, Concat("mode takes an octal number such as 0440, not \"", EscapeForTerminal(text), "\"."));
  }
  return mode;
}

// YAML reads 0440 and 0o440 as octal and 288 as decimal. A mode in quotes is always octal.
uint32_t ReadMode(const Yaml& value, Remarks* remarks) {
  return ReadMode(ScalarText(value), value.is_plain ? 10 : 8, value.place, remarks);
}

void ReadSubpath(const Yaml& value, Mount* mount, Remarks* remarks) {
  const std::string path = std::filesystem::path(ReadText("subpath", value, remarks)).lexically_normal().string();
  if (path.starts_with('/') || path == ".." || path.starts_with("../")) {
    remarks->Refuse(value.place, "subpath takes a relative path inside the volume.");
  }
  mount->subpath = NormalPath("/" + path).substr(1);
}

// The keys `volume` and `tmpfs` of a volume in the long form.
void ReadVolumeOptions(const Yaml& value, Mount* mount, Remarks* remarks) {
  if (const Yaml* options = value.Find("volume"); options != nullptr && mount->kind == Mount::Kind::kVolume) {
    if (const Yaml* subpath = options->Find("subpath")) ReadSubpath(*subpath, mount, remarks);
    if (const Yaml* nocopy = options->Find("nocopy"); nocopy != nullptr && ReadBool("nocopy", *nocopy, remarks)) {
      remarks->Note(nocopy->place, kNocopyNote);
    }
  }
  if (const Yaml* options = value.Find("tmpfs"); options != nullptr && mount->kind == Mount::Kind::kMemory) {
    if (const Yaml* size = options->Find("size")) mount->size_bytes = ReadBytes("size", *size, remarks);
    if (const Yaml* mode = options->Find("mode")) mount->mode = ReadMode(*mode, remarks);
  }
}

void Add(const ServicePart& part, ServiceVolume volume) {
  const std::string& target = volume.mount.target;
  if (!target.starts_with('/')) {
    part.remarks->Refuse(volume.place, Concat("a volume's path in the container must be absolute, not \"",
                                              EscapeForTerminal(target), "\"."));
    return;
  }
  if (volume.mount.source.ends_with("/docker.sock")) {
    part.remarks->Refuse(
        volume.place, "a run cannot reach Docker through its socket: remove this volume, and anything that uses it.");
  }
  volume.mount.target = NormalPath(target);
  part.service->volumes.push_back(std::move(volume));
}

// "[SOURCE:]TARGET[:ro,...]"
void ReadShortVolume(const ServicePart& part, const Yaml& value) {
  const Texts words = absl::StrSplit(value.text, ':');
  ServiceVolume volume = {.place = value.place};
  if (words.size() > 3 || value.text.empty()) {
    part.remarks->Refuse(value.place,
                         Concat("\"", EscapeForTerminal(value.text),
                                "\" is not a valid volume such as ./data:/var/lib/data or data:/var/lib/data:ro."));
    return;
  }
  volume.mount.target = words.size() == 1 ? words[0] : words[1];
  if (words.size() > 1) {
    const bool is_path = IsPath(words[0]);
    volume.mount.kind = is_path ? Mount::Kind::kFiles : Mount::Kind::kVolume;
    volume.mount.source = is_path ? PathAt(volume.place, words[0]) : words[0];
    volume.is_named = !is_path;
  }
  if (words.size() == 3) {
    const Texts options = absl::StrSplit(words[2], ',');
    for (const std::string& option : options) {
      volume.mount.read_only |= option == "ro";
      if (option == "nocopy") part.remarks->Note(value.place, kNocopyNote);
    }
  }
  Add(part, std::move(volume));
}

void ReadLongVolume(const ServicePart& part, const Yaml& value) {
  CheckKeys("a volume of a service", value,
            {"bind", "consistency", "image", "read_only", "source", "target", "tmpfs", "type", "volume"}, part.remarks);
  const auto text = [&](std::string_view name) {
    const Yaml* found = value.Find(name);
    return found == nullptr ? std::string() : ReadText(name, *found, part.remarks);
  };
  ServiceVolume volume = {.place = value.place};
  volume.mount.target = text("target");
  volume.mount.source = text("source");
  if (const Yaml* read_only = value.Find("read_only")) {
    volume.mount.read_only = ReadBool("read_only", *read_only, part.remarks);
  }
  const std::string type = text("type");
  if (type == "bind") {
    volume.mount.kind = Mount::Kind::kFiles;
    volume.mount.source = PathAt(volume.place, volume.mount.source);
  } else if (type == "tmpfs") {
    volume.mount.kind = Mount::Kind::kMemory;
    volume.mount.source = "";
    volume.mount.no_exec = true;
  } else if (type == "volume" || type.empty()) {
    volume.is_named = !volume.mount.source.empty();
  } else {
    part.remarks->Refuse(value.place, Concat("the volume type \"", EscapeForTerminal(type),
                                             "\" is not supported: use bind, volume or tmpfs."));
  }
  ReadVolumeOptions(value, &volume.mount, part.remarks);
  Add(part, std::move(volume));
}

}  // namespace

void ReadVolumes(const ServicePart& part) {
  if (!part.value.is_list()) part.Refuse("volumes takes a list.");
  for (const Yaml& item : part.value.items) {
    if (item.is_map()) ReadLongVolume(part, item);
    if (item.is_text()) ReadShortVolume(part, item);
  }
}

void ReadMemoryOptions(const std::string& options, const Place& place, Mount* mount, Remarks* remarks) {
  for (const absl::string_view option : absl::StrSplit(options, ',', absl::SkipEmpty())) {
    const std::pair<std::string, std::string> parts = absl::StrSplit(option, absl::MaxSplits('=', 1));
    const auto& [name, text] = parts;
    const Yaml value = {.kind = Yaml::Kind::kText, .place = place, .text = text, .members = {}};
    if (name == "ro") mount->read_only = true;
    if (name == "exec" || name == "noexec") mount->no_exec = name == "noexec";
    if (name == "mode") mount->mode = ReadMode(text, 8, place, remarks);
    if (name == "uid") mount->user = ReadNumber(name, value, remarks);
    if (name == "gid") mount->group = ReadNumber(name, value, remarks);
    // A share of the machine's memory would differ between machines.
    if (name == "size" && !text.ends_with('%')) mount->size_bytes = ReadBytes(name, value, remarks);
  }
}

void ReadTmpfs(const ServicePart& part) {
  for (const std::string& text : ReadTexts(part.key, part.value, part.remarks)) {
    const std::pair<std::string, std::string> parts = absl::StrSplit(text, absl::MaxSplits(':', 1));
    ServiceVolume volume = {.mount = {.kind = Mount::Kind::kMemory, .target = parts.first}, .place = part.value.place};
    volume.mount.no_exec = true;
    ReadMemoryOptions(parts.second, volume.place, &volume.mount, part.remarks);
    Add(part, std::move(volume));
  }
}

void ReadFiles(const ServicePart& part) {
  const bool is_secret = part.key == "secrets";
  const std::string_view folder = is_secret ? "/run/secrets/" : "/";
  for (const Yaml& item : part.value.items) {
    ServiceFile file = {.name = item.text, .is_secret = is_secret, .place = item.place};
    if (item.is_map()) {
      CheckKeys(part.key, item, {"gid", "mode", "source", "target", "uid"}, part.remarks);
      if (const Yaml* source = item.Find("source")) file.name = ReadText("source", *source, part.remarks);
      if (const Yaml* target = item.Find("target")) file.target = ReadText("target", *target, part.remarks);
      if (const Yaml* mode = item.Find("mode")) file.mode = ReadMode(*mode, part.remarks);
      if (const Yaml* user = item.Find("uid")) file.user = ReadNumber("uid", *user, part.remarks);
      if (const Yaml* group = item.Find("gid")) file.group = ReadNumber("gid", *group, part.remarks);
    }
    if (file.target.empty()) file.target = file.name;
    if (!file.target.starts_with('/')) file.target.insert(0, folder);
    file.target = NormalPath(file.target);
    part.service->files.push_back(std::move(file));
  }
}

}  // namespace gyre::compose
