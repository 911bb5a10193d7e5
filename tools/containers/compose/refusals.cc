// Rejects keys that a run cannot support, because each node has its own sandbox and no access to this machine.

#include "tools/base/console.h"
#include "tools/containers/compose/service_part.h"

namespace gyre::compose {
namespace {

#ifdef __x86_64__
constexpr std::string_view kArchitecture = "amd64";
#else
constexpr std::string_view kArchitecture = "arm64";
#endif

// Whether the value shares a namespace with the host or another container.
bool IsShared(const std::string& text) {
  return text == "host" || text.starts_with("service:") || text.starts_with("container:");
}

}  // namespace

void CheckPlatform(const ServicePart& part) {
  std::string processor = part.value.text;
  if (const size_t slash = processor.find('/'); slash != std::string::npos) processor.erase(0, slash + 1);
  if (processor == "x86_64") processor = "amd64";
  if (processor == "aarch64" || processor == "arm64/v8") processor = "arm64";
  if (processor == kArchitecture || processor.empty() || processor == "linux") return;
  part.Refuse(Concat("this machine cannot run programs for ", EscapeForTerminal(part.value.text),
                     ": remove platform, and use an image for linux/", kArchitecture, "."));
}

void CheckDevices(const ServicePart& part) {
  if (part.value.items.empty() && !part.value.is_text()) return;
  part.Refuse(Concat(part.key, ": a run cannot access this machine's devices; remove it."));
}

void CheckNetworkMode(const ServicePart& part) {
  if (!IsShared(part.value.text)) return;
  part.Refuse(
      "each node has its own address: remove network_mode, and reach other services by name instead of through "
      "localhost.");
}

void CheckNamespace(const ServicePart& part) {
  if (!IsShared(part.value.text)) return;
  part.Refuse(Concat(part.key, ": each node has its own namespaces, so \"", EscapeForTerminal(part.value.text),
                     "\" is not supported; remove it."));
}

void CheckPrivileges(const ServicePart& part) {
  if (!ReadBool(part.key, part.value, part.remarks)) return;
  part.Refuse(Concat(part.key, ": a run has no privileges on this machine; remove it."));
}

void RefuseExtension(const ServicePart& part) {
  part.Refuse(Concat(part.key, ": gyre only starts containers; remove it."));
}

void RefusePreStart(const ServicePart& part) {
  part.Refuse(
      "pre_start is not supported: make the command a service, and depend on it with the condition "
      "service_completed_successfully.");
}

void RefuseVolumesFrom(const ServicePart& part) {
  part.Refuse("volumes_from is not supported: list the same volumes under this service's volumes.");
}

}  // namespace gyre::compose
