// Refuses what a run cannot have, because each node has surroundings of its own and none of this machine's.

#include "tools/base/console.h"
#include "tools/containers/compose/service_part.h"

namespace gyre::compose {
namespace {

#ifdef __x86_64__
constexpr std::string_view kProcessor = "amd64";
#else
constexpr std::string_view kProcessor = "arm64";
#endif

// Whether a namespace is one that others have, too.
bool IsShared(const std::string& text) {
  return text == "host" || text.starts_with("service:") || text.starts_with("container:");
}

}  // namespace

void CheckPlatform(const ServicePart& part) {
  std::string processor = part.value.text;
  if (const size_t slash = processor.find('/'); slash != std::string::npos) processor.erase(0, slash + 1);
  if (processor == "x86_64") processor = "amd64";
  if (processor == "aarch64" || processor == "arm64/v8") processor = "arm64";
  if (processor == kProcessor || processor.empty() || processor == "linux") return;
  part.Refuse(Concat("this machine cannot run programs for ", EscapeForTerminal(part.value.text),
                     ": leave platform out, and use an image for linux/", kProcessor, "."));
}

void CheckDevices(const ServicePart& part) {
  if (part.value.items.empty() && !part.value.is_text()) return;
  part.Refuse(Concat(part.key, ": a run has no devices of this machine; remove it."));
}

void CheckNetworkMode(const ServicePart& part) {
  if (!IsShared(part.value.text)) return;
  part.Refuse(
      "each node has an address of its own: remove network_mode, and call other services by their names instead of "
      "localhost.");
}

void CheckNamespace(const ServicePart& part) {
  if (!IsShared(part.value.text)) return;
  part.Refuse(Concat(part.key, ": each node has namespaces of its own, so \"", EscapeForTerminal(part.value.text),
                     "\" is not possible; remove it."));
}

void CheckRights(const ServicePart& part) {
  if (!ReadTruth(part.key, part.value, part.remarks)) return;
  part.Refuse(Concat(part.key, ": nothing in a run has rights on this machine; remove it."));
}

void RefuseExtension(const ServicePart& part) {
  part.Refuse(Concat(part.key, ": gyre only starts containers; remove it."));
}

void RefusePreStart(const ServicePart& part) {
  part.Refuse(
      "pre_start is not possible: make it a service, and let this one depend on it until "
      "service_completed_successfully.");
}

void RefuseVolumesFrom(const ServicePart& part) {
  part.Refuse("volumes_from is not followed: name the same volumes here, below volumes.");
}

}  // namespace gyre::compose
