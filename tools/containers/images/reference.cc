#include "tools/containers/images/reference.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/strip.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

constexpr char kRegistry[] = "docker.io/";
constexpr char kOfficial[] = "docker.io/library/";

}  // namespace

std::string WholeName(const std::string& reference) {
  std::string name = reference.substr(0, reference.find('@'));
  const size_t slash = name.find('/');
  const std::string first = slash == std::string::npos ? "" : name.substr(0, slash);
  // The first component is a registry if it has a dot or a port, or is localhost.
  if (first != "localhost" && first.find_first_of(".:") == std::string::npos) name = Concat(kRegistry, name);
  if (absl::StartsWith(name, kRegistry) && std::count(name.begin(), name.end(), '/') == 1) {
    name = Concat(kOfficial, absl::StripPrefix(name, kRegistry));
  }
  const bool has_tag = name.find(':', name.rfind('/')) != std::string::npos;
  return Concat(name, has_tag ? "" : ":latest");
}

std::string PinOf(const std::string& reference) {
  const size_t at = reference.find('@');
  return at == std::string::npos ? "" : reference.substr(at + 1);
}

std::string ShortName(const std::string& whole_name) {
  return std::string(absl::StripPrefix(absl::StripPrefix(whole_name, kOfficial), kRegistry));
}

std::string DigestDigits(const std::string& reference) {
  const std::string digits(absl::StripPrefix(reference, "sha256:"));
  const bool is_digest =
      digits.size() >= 12 && digits.size() <= 64 && digits.find_first_not_of("0123456789abcdef") == std::string::npos;
  return is_digest ? digits : "";
}

}  // namespace gyre
