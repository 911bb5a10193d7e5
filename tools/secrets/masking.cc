// A strict parser would reject a truncated body, and so leave it unmasked. The scanner therefore looks for field names,
// and takes the syntax of the value from the text around each name.
#include "tools/secrets/masking.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "tools/secrets/detection.h"

namespace gyre {
namespace {

constexpr size_t kNowhere = std::string_view::npos;
constexpr std::string_view kBlanks = " \t\r\n";

// A range of the text that follows a name.
struct SecretRange {
  size_t begin = 0;
  size_t end = 0;
};

bool IsNameCharacter(char c) { return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '_' || c == '-'; }
// A form names a nested field "user[password]", with or without percent-encoding.
bool IsFieldCharacter(char c) { return IsNameCharacter(c) || c == '[' || c == ']' || c == '%'; }

size_t Skip(std::string_view text, std::string_view characters, size_t from) {
  return std::min(text.find_first_not_of(characters, from), text.size());
}
size_t EndAt(std::string_view text, std::string_view characters, size_t from) {
  return std::min(text.find_first_of(characters, from), text.size());
}

// The quote at `at`, with the backslashes that each level of JSON inside a JSON string adds. Empty if there is none.
std::string_view QuoteAt(std::string_view text, size_t at) {
  const size_t quote = Skip(text, "\\", at);
  return quote < text.size() && (text[quote] == '"' || text[quote] == '\'') ? text.substr(at, quote + 1 - at) : "";
}

// The index of the quote that closes a string, or the end of the text.
size_t EndOfString(std::string_view text, size_t from, std::string_view quote) {
  for (size_t at = text.find(quote.back(), from); at != kNowhere; at = text.find(quote.back(), at + 1)) {
    size_t backslashes = 0;
    while (at - backslashes > from && text[at - backslashes - 1] == '\\') ++backslashes;
    if (backslashes % (2 * quote.size()) != quote.size() - 1) continue;
    if (quote != "'" || text.substr(at, 2) != "''") return at + 1 - quote.size();
    ++at;  // SQL doubles a quote
  }
  return text.size();
}

size_t EndOfBrackets(std::string_view text, size_t at) {
  for (size_t depth = 0; at < text.size(); ++at) {
    if (const std::string_view quote = QuoteAt(text, at); !quote.empty()) {
      at = EndOfString(text, at + quote.size(), quote) + quote.size() - 1;
    } else if (text[at] == '{' || text[at] == '[') {
      ++depth;
    } else if ((text[at] == '}' || text[at] == ']') && --depth == 0) {
      return at + 1;
    }
  }
  return text.size();
}

// A string, an object or array, or a bare value up to one of `ends`.
SecretRange ValueAt(std::string_view rest, size_t at, std::string_view ends) {
  if (const std::string_view quote = QuoteAt(rest, at); !quote.empty()) {
    return {at + quote.size(), EndOfString(rest, at + quote.size(), quote)};
  }
  const bool is_nested = at < rest.size() && (rest[at] == '{' || rest[at] == '[');
  return {at, is_nested ? EndOfBrackets(rest, at) : EndAt(rest, ends, at)};
}

SecretRange PasswordOfUrl(std::string_view rest) {
  const std::string_view authority = rest.substr(0, rest.find_first_of("/ \"'\n", 3));
  const size_t colon = authority.find(':', 3);
  const size_t at = authority.rfind('@');
  return at != kNowhere && colon < at ? SecretRange{colon + 1, at} : SecretRange{};
}

SecretRange ContentOfElement(std::string_view name, std::string_view rest) {
  const size_t begin = rest.find('>');
  if (begin == kNowhere || (begin > 0 && (rest[0] != ' ' || rest[begin - 1] == '/'))) return {};
  const size_t closing = rest.find(Concat(name, ">"), begin);
  const size_t end = closing == kNowhere ? kNowhere : rest.rfind("</", closing);
  return {begin + 1, end == kNowhere || end < begin ? rest.size() : end};
}

SecretRange ContentOfPart(std::string_view rest) {
  const size_t headers = rest.find("\r\n\r\n");
  if (headers == kNowhere) return {};
  return {headers + 4, std::min(rest.find("\r\n--", headers + 4), rest.size())};
}

// The rest of the line, and the lines below it that are indented more than the name.
SecretRange ValueOfYaml(std::string_view rest, size_t indent) {
  size_t end = EndAt(rest, "\r\n", 1);
  for (size_t line = Skip(rest, "\r\n", end); Skip(rest, " ", line) - line > indent; line = Skip(rest, "\r\n", end)) {
    end = EndAt(rest, "\r\n", line);
  }
  return {Skip(rest, " ", 1), end};
}

// `before` and `rest` are the text on both sides of the name.
SecretRange ValueOfField(std::string_view before, std::string_view name, std::string_view rest) {
  constexpr size_t kMaxLookBack = 200;
  before = before.substr(before.size() - std::min(before.size(), kMaxLookBack));
  const std::string_view line = before.substr(before.rfind('\n') + 1);
  const std::string_view tag = line.substr(std::min(line.rfind('<'), line.size()));
  if (!tag.empty() && tag.find_first_of(" />") == kNowhere) return ContentOfElement(name, rest);
  if (line.ends_with("name=\"") && absl::StartsWithIgnoreCase(ToAbsl(line), "content-disposition:"))
    return ContentOfPart(rest);
  const bool is_key = Skip(line, " -", 0) == line.size() && rest.starts_with(':') && Skip(rest, kBlanks, 1) > 1;
  if (is_key) return ValueOfYaml(rest, line.size());
  const size_t quote = QuoteAt(rest, 0).size();
  const size_t sign = Skip(rest, kBlanks, quote);
  const std::string_view after = rest.substr(sign);
  if (after.starts_with('=') && quote == 0 && sign == 0) return ValueAt(rest, 1, "& \r\n\"");
  if (after.starts_with('=') || after.starts_with(':')) {
    const size_t value = Skip(rest, kBlanks, Skip(rest, ":=>", sign));
    // Without quotes around the name, "password: wrong" may be prose. It is a field only inside braces.
    const bool is_field = quote > 0 || line.ends_with('{') || line.ends_with("{ ") || line.ends_with(", ");
    if (is_field || !QuoteAt(rest, value).empty()) return ValueAt(rest, value, ",}]) \\\r\n");
  }
  return quote == 0 && sign > 0 && !QuoteAt(rest, sign).empty() ? ValueAt(rest, sign, "") : SecretRange{};
}

SecretRange SecretAfter(std::string_view before, std::string_view name, std::string_view rest) {
  if (rest.starts_with("://")) return PasswordOfUrl(rest);
  if (absl::EqualsIgnoreCase(ToAbsl(name), "by") && rest.starts_with(" '")) return ValueAt(rest, 1, "");
  if (!IsCredentialName(name)) return {};
  const SecretRange range = ValueOfField(before, name, rest);
  const bool is_secret =
      range.end > range.begin && IsCredential(name, rest.substr(range.begin, range.end - range.begin));
  return is_secret ? range : SecretRange{};
}

}  // namespace

bool MaskCredentials(std::string* text, std::vector<std::string>* values) {
  std::string masked;
  bool found = false;
  for (std::string_view rest = *text; !rest.empty();) {
    const auto size = static_cast<size_t>(std::find_if_not(rest.begin(), rest.end(), IsFieldCharacter) - rest.begin());
    const std::string_view name = rest.substr(0, std::max<size_t>(size, 1));
    rest.remove_prefix(name.size());
    const SecretRange secret = size == 0 ? SecretRange{} : SecretAfter(masked, name, rest);
    masked.append(name);
    if (secret.end <= secret.begin) continue;
    masked.append(rest.substr(0, secret.begin)).append(kMasked);
    if (values != nullptr) values->emplace_back(rest.substr(secret.begin, secret.end - secret.begin));
    rest.remove_prefix(secret.end);
    found = true;
  }
  *text = std::move(masked);
  return found;
}

std::string_view CredentialInSql(std::string_view statement) {
  std::string_view found;
  for (size_t at = 0; at < statement.size(); ++at) {
    const size_t begin = at;
    while (at < statement.size() && IsNameCharacter(statement[at])) ++at;
    const std::string_view name = statement.substr(begin, at - begin);
    // "token" is the weakest of these names.
    if (IsCredentialName(name) && !IsCredential(found, "1")) found = name;
    if (at < statement.size() && statement[at] == '\'') at = EndOfString(statement, at + 1, "'");
  }
  return found;
}

bool MaskSqlLiterals(std::string* statement, std::vector<std::string>* values) {
  const std::string_view name = CredentialInSql(*statement);
  if (name.empty()) return false;
  std::string masked;
  std::string_view rest = *statement;
  for (size_t quote = rest.find('\''); quote != kNowhere; quote = rest.find('\'')) {
    const size_t end = EndOfString(rest, quote + 1, "'");
    const std::string_view value = rest.substr(quote + 1, end - quote - 1);
    const bool is_secret = IsCredential(name, value);
    if (is_secret) values->emplace_back(value);
    masked += Concat(rest.substr(0, quote + 1), is_secret ? kMasked : value, rest.substr(end, 1));
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  masked += rest;
  return std::exchange(*statement, masked) != masked;
}

std::vector<std::string> PasswordsIn(std::string_view setting) {
  std::vector<std::string> passwords;
  // A semicolon separates the fields of a connection string, but the password of a URL may have one too.
  for (std::string text : {absl::StrReplaceAll(ToAbsl(setting), {{";", " "}}), std::string(setting)}) {
    if (MaskCredentials(&text, &passwords)) break;
  }
  return passwords;
}

bool HasPassword(std::string_view setting) {
  const auto is_searched = [](const std::string& each) { return each.size() >= kMinSearchedSecretBytes; };
  return std::ranges::any_of(PasswordsIn(setting), is_searched);
}

}  // namespace gyre
