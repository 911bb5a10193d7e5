#include "tools/wire/credentials.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

// A range of the text that follows a name.
struct SecretRange {
  size_t begin = 0;
  size_t end = 0;
};

bool IsNameCharacter(char c) { return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '_' || c == '-'; }

SecretRange PasswordOfUrl(std::string_view rest) {
  const std::string_view authority = rest.substr(0, rest.find_first_of("/ \"'\n", 3));
  const size_t colon = authority.find(':', 3);
  const size_t at = authority.rfind('@');
  return at != std::string_view::npos && colon < at ? SecretRange{colon + 1, at} : SecretRange{};
}

SecretRange ValueAfterName(std::string_view rest) {
  const size_t start = rest.starts_with("\":") || rest.starts_with("':") ? 1 : 0;
  const size_t begin = rest.find_first_not_of(" :=", start);
  if (begin == std::string_view::npos || begin == 0) return {};
  if (rest[begin] == '"' || rest[begin] == '\'') {
    size_t end = begin + 1;
    while (end < rest.size() && rest[end] != rest[begin]) end += rest[end] == '\\' ? 2 : 1;
    return {begin + 1, std::min(end, rest.size())};
  }
  return rest[0] == '=' ? SecretRange{begin, std::min(rest.find_first_of("& \n\"", begin), rest.size())}
                        : SecretRange{};
}

SecretRange SecretAfter(std::string_view name, std::string_view rest) {
  if (rest.starts_with("://")) return PasswordOfUrl(rest);
  if (absl::EqualsIgnoreCase(ToAbsl(name), "by") && rest.starts_with(" '")) return ValueAfterName(rest);
  if (!IsCredentialName(name)) return {};
  const SecretRange range = ValueAfterName(rest);
  // A numeric token is a fencing token, and a report needs it.
  const bool is_number = rest.find_first_not_of("0123456789", range.begin) >= range.end;
  return is_number && name == "token" ? SecretRange{} : range;
}

}  // namespace

bool IsCredentialName(std::string_view name) {
  constexpr std::string_view kEndings[] = {
      "accesskey", "apikey",     "auth", "authorization", "cookie", "credential", "credentials", "jwt",  "passwd",
      "password",  "privatekey", "pwd",  "requirepass",   "secret", "secretkey",  "signature",   "token"};
  std::string letters = absl::AsciiStrToLower(ToAbsl(name));
  std::erase_if(letters, [](char c) { return c == '-' || c == '_'; });
  return std::any_of(std::begin(kEndings), std::end(kEndings), [&](auto ending) { return letters.ends_with(ending); });
}

bool MaskCredentials(std::string* text) {
  std::string masked;
  bool found = false;
  for (std::string_view rest = *text; !rest.empty();) {
    const auto size = static_cast<size_t>(std::find_if_not(rest.begin(), rest.end(), IsNameCharacter) - rest.begin());
    const std::string_view name = rest.substr(0, std::max<size_t>(size, 1));
    masked.append(name);
    rest.remove_prefix(name.size());
    const SecretRange secret = size == 0 ? SecretRange{} : SecretAfter(name, rest);
    if (secret.end <= secret.begin) continue;
    masked.append(rest.substr(0, secret.begin)).append(kMasked);
    rest.remove_prefix(secret.end);
    found = true;
  }
  *text = std::move(masked);
  return found;
}

}  // namespace gyre
