#include "tools/secrets/detection.h"

#include <fnmatch.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

// A name is split into words at "_". So KEYSPACE and AUTHOR are not secrets, and APIKEY is.
constexpr std::string_view kSecretWordEndings[] = {"AUTH", "AUTHORIZATION", "COOKIE", "DSN", "KEY",  "KEYS",  "PASS",
                                                   "PAT",  "PRIVATE",       "PW",     "PWD", "SALT", "TOKEN", "TOKENS"};
constexpr std::string_view kSecretWordParts[] = {"CREDENTIAL", "PASSPHRASE", "PASSWD", "PASSWORD", "SECRET"};
constexpr std::string_view kOrdinaryWords[] = {"BYPASS", "COMPAT", "MONKEY", "OLDPWD", "VALKEY"};
constexpr std::string_view kTokenPrefixes[] = {"-----BEGIN", "AKIA", "eyJ", "ghp_", "github_pat_",
                                               "glpat-",     "sk-",  "sk_", "xox"};
// The values of switches such as AUTH_ENABLED.
constexpr std::string_view kSwitchValues[] = {"false", "none", "true", "trust"};
constexpr size_t kMinSecretBytes = 4;

constexpr const char* kCredentialFiles[] = {"*/.aws/*",
                                            "*/.azure/*",
                                            "*/.cargo/credentials*",
                                            "*/.config/gcloud/*",
                                            "*/.config/gh/*",
                                            "*/.docker/config.json",
                                            "*/.env",
                                            "*/.env.*",
                                            "*/.git-credentials",
                                            "*/.git/config",
                                            "*/.gnupg/*",
                                            "*/.kube/config",
                                            "*/.m2/settings.xml",
                                            "*/.netrc",
                                            "*/.npmrc",
                                            "*/.pgpass",
                                            "*/.pypirc",
                                            "*/.ssh/*",
                                            "/etc/gshadow*",
                                            "/etc/shadow*",
                                            "/etc/ssh/*_key",
                                            "/etc/ssl/private/*"};

template <typename Words, typename Predicate>
bool AnyOf(const Words& words, Predicate matches) {
  // std::any_of asks for unrolling, and Clang warns that it cannot unroll this loop at -O1.
  return std::count_if(std::begin(words), std::end(words), matches) > 0;
}

bool IsSecretWord(std::string_view word) {
  return !AnyOf(kOrdinaryWords, [&](std::string_view ordinary) { return word == ordinary; }) &&
         (AnyOf(kSecretWordEndings, [&](std::string_view ending) { return word.ends_with(ending); }) ||
          AnyOf(kSecretWordParts, [&](std::string_view part) { return word.contains(part); }));
}

}  // namespace

std::vector<std::string> WordsOfName(std::string_view name) {
  const std::string plain = absl::StrReplaceAll(ToAbsl(name), {{"%5B", "["}, {"%5b", "["}, {"%5D", "]"}, {"%5d", "]"}});
  std::vector<std::string> words;
  unsigned char last = ' ';
  for (const unsigned char c : plain) {
    const bool begins = !absl::ascii_isalpha(last) || (absl::ascii_isupper(c) && absl::ascii_islower(last));
    if (absl::ascii_isalpha(c)) (begins ? words.emplace_back() : words.back()).push_back(absl::ascii_tolower(c));
    last = c;
  }
  return words;
}

bool IsCredentialName(std::string_view name) {
  constexpr size_t kMaxNameBytes = 200;
  constexpr std::string_view kParts[] = {"passphrase", "passwd", "password"};
  constexpr std::string_view kEndings[] = {"accesskey",   "apikey",      "auth",      "authorization", "cookie",
                                           "credential",  "credentials", "jwt",       "privatekey",    "pwd",
                                           "requirepass", "secret",      "secretkey", "signature",     "token"};
  const std::vector<std::string> words = WordsOfName(name.substr(0, kMaxNameBytes));
  const std::string letters = absl::StrJoin(words, "");
  return std::ranges::any_of(kParts, [&](std::string_view part) { return letters.contains(part); }) ||
         std::ranges::any_of(kEndings, [&](std::string_view ending) { return letters.ends_with(ending); }) ||
         std::ranges::count(words, "secret") > 0 || (words.size() > 1 && words.back() == "pass");
}

bool IsCredential(std::string_view name, std::string_view value) {
  const bool is_fencing =
      absl::EqualsIgnoreCase(ToAbsl(name), "token") && value.find_first_not_of("0123456789") == std::string_view::npos;
  const bool is_keyword = value == "true" || value == "false" || value == "null" || value == "NULL";
  return !is_fencing && !is_keyword && IsCredentialName(name);
}

bool LooksSecret(std::string_view name, std::string_view value) {
  const std::string lower = absl::AsciiStrToLower(ToAbsl(value));
  if (value.size() < kMinSecretBytes || AnyOf(kSwitchValues, [&](std::string_view word) { return word == lower; })) {
    return false;
  }
  const size_t host = value.find("://");
  if (host != std::string_view::npos && value.find('@', host) != std::string_view::npos) return true;
  if (AnyOf(kTokenPrefixes, [&](std::string_view prefix) { return value.starts_with(prefix); })) return true;
  const std::vector<std::string> words = absl::StrSplit(absl::AsciiStrToUpper(ToAbsl(name)), absl::ByAnyChar("_.-"));
  // DB_PASSWORD_FILE holds a path.
  return name != "PWD" && words.back() != "FILE" && AnyOf(words, IsSecretWord);
}

bool IsCredentialPath(const std::string& path) {
  return AnyOf(kCredentialFiles, [&](const char* pattern) { return fnmatch(pattern, path.c_str(), 0) == 0; });
}

// Libraries mention the header of a key, so it counts only if base64 or the header of an encrypted key follows.
bool HasPrivateKey(std::string_view text) {
  constexpr std::string_view kHeaderEnd = "PRIVATE KEY-----";
  constexpr size_t kMinKeyCharacters = 12;
  for (size_t at = text.find(kHeaderEnd); at != std::string_view::npos; at = text.find(kHeaderEnd, at + 1)) {
    std::string_view rest = text.substr(at + kHeaderEnd.size());
    while (!rest.empty() && (absl::ascii_isspace(static_cast<unsigned char>(rest[0])) || rest[0] == '\\')) {
      rest.remove_prefix(rest.starts_with("\\n") || rest.starts_with("\\r") ? 2 : 1);
    }
    const std::string_view start = rest.substr(0, kMinKeyCharacters);
    const auto is_base64 = [](unsigned char c) { return absl::ascii_isalnum(c) || c == '+' || c == '/'; };
    if (start.starts_with("Proc-Type:") ||
        (start.size() == kMinKeyCharacters && std::ranges::all_of(start, is_base64))) {
      return true;
    }
  }
  return false;
}

}  // namespace gyre
