#include "sim/host/source/debug_file.h"

#include <elfutils/libdwelf.h>
#include <fcntl.h>

#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "sim/base/concat.h"
#include "sim/host/source/elf_sections.h"

namespace gyre {
namespace {

constexpr char kDebugDirectory[] = "/usr/lib/debug";

// In hexadecimal digits; empty if the file has none.
std::string BuildIdOf(Elf* elf) {
  const void* id = nullptr;
  const ssize_t size = dwelf_elf_gnu_build_id(elf, &id);
  return size <= 0 ? "" : absl::BytesToHexString({static_cast<const char*>(id), static_cast<size_t>(size)});
}

}  // namespace

DebugFile OpenDebugFile(Elf* elf, const std::string& root, const std::string& path) {
  const std::string id = BuildIdOf(elf);
  if (id.empty()) return {};
  std::vector<std::string> places = {
      Concat(kDebugDirectory, "/.build-id/", id.substr(0, 2), "/", id.substr(2), ".debug")};
  GElf_Word checksum = 0;
  if (const char* name = dwelf_elf_gnu_debuglink(elf, &checksum)) {
    const std::string directory = path.substr(0, path.rfind('/') + 1);
    places.insert(places.end(),
                  {directory + name, Concat(directory, ".debug/", name), Concat(kDebugDirectory, directory, name)});
  }
  for (const std::string& place : places) {
    // The binary chooses the name, which could be that of a FIFO.
    ScopedFd file(open((root + place).c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
    if (file.valid() && place != path && BuildIdOf(OpenElf(file.get()).get()) == id) return {std::move(file), place};
  }
  return {};
}

}  // namespace gyre
