#include "tools/pack/shareable_files.h"

#include <elf.h>
#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "tools/resolve/environment.h"

namespace gyre {
namespace {

constexpr std::string_view kInstalledBelowPrefix[] = {"/bin/",     "/include/", "/lib/",  "/lib32/", "/lib64/",
                                                      "/libexec/", "/pkg/",     "/sbin/", "/share/"};
// The system's tools generate these public files, so no package lists them.
constexpr std::string_view kGeneratedSettings[] = {"/etc/group",      "/etc/ld.so.cache", "/etc/locale.alias",
                                                   "/etc/localtime",  "/etc/passwd",      "/etc/nsswitch.conf",
                                                   "/etc/ssl/certs/", "/etc/timezone"};

std::string Md5Of(std::string_view content) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest = {};
  unsigned size = 0;
  EVP_Digest(content.data(), content.size(), digest.data(), &size, EVP_md5(), nullptr);
  return absl::BytesToHexString({reinterpret_cast<const char*>(digest.data()), size});
}

}  // namespace

ShareableFiles::ShareableFiles(const std::string& project) : project_(project), committed_(project) {
  const std::string packages = ReadFile("/var/lib/dpkg/status").value_or("");
  for (size_t at = packages.find("\n /etc/"); at != std::string::npos; at = packages.find("\n /etc/", at + 1)) {
    const std::string line = packages.substr(at + 2, packages.find('\n', at + 1) - at - 2);
    const std::vector<std::string> words = absl::StrSplit(line, ' ');
    if (words.size() > 1) package_settings_[words[0]] = words[1];
  }
}

void ShareableFiles::AddProgram(const std::string& path) {
  const std::filesystem::path directory = std::filesystem::path(path).parent_path();
  const std::string prefix = directory.parent_path();
  const std::string home = CallersVariable("HOME");
  if (directory.filename() == "bin" && prefix != home && prefix != home + "/.local") prefixes_.insert(prefix);
}

bool ShareableFiles::IsInstalled(const std::string& path, std::string_view content) const {
  if (project_.IsPackage(path)) return true;
  if (project_.Contains(path)) return false;
  for (const std::string& prefix : prefixes_) {
    const auto is_below = [&](std::string_view directory) { return path.starts_with(Concat(prefix, directory)); };
    // Go compiles its standard library from source.
    if (std::ranges::any_of(kInstalledBelowPrefix, is_below) || (is_below("/src/") && Exists(prefix + "/pkg/tool"))) {
      return true;
    }
  }
  const auto is_named = [&](std::string_view name) {
    return name.ends_with('/') ? path.starts_with(name) : path == name;
  };
  const auto shipped = package_settings_.find(path);
  return std::ranges::any_of(kGeneratedSettings, is_named) ||
         (shipped != package_settings_.end() && shipped->second == Md5Of(content));
}

bool IsCompiledCode(const std::string& path, std::string_view content) {
  constexpr size_t kTypeOffset = offsetof(Elf64_Ehdr, e_type);
  if (content.starts_with(ELFMAG)) return content.size() > kTypeOffset && content[kTypeOffset] != ET_CORE;
  return content.starts_with("\xca\xfe\xba\xbe") || content.starts_with("!<arch>\n") ||
         (content.starts_with("PK") && path.ends_with(".jar"));
}

}  // namespace gyre
