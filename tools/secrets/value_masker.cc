// A text is searched twice: as it is, and with its escapes decoded. So one rule covers the escapes of JSON, of JSON
// inside JSON, of URLs and of most languages' literals, whichever characters an encoder chooses to escape.
#include "tools/secrets/value_masker.h"

#include <algorithm>
#include <charconv>
#include <cstring>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "sim/base/concat.h"
#include "sim/base/utf8.h"
#include "tools/secrets/masking.h"

namespace gyre {
namespace {

constexpr size_t kPartBytes = kMinSearchedSecretBytes;
constexpr int kHashBits = 16;

// REQUIRES: the text has at least eight bytes.
size_t ShortHashOf(const char* text) {
  uint64_t bytes = 0;
  std::memcpy(&bytes, text, sizeof bytes);
  return bytes * 0x9e3779b97f4a7c15 >> (64 - kHashBits);
}

// Invented secrets have words and numbers that other texts have too, as in "development-key".
bool IsWordOrNumber(std::string_view text) {
  constexpr size_t kMaxWordBytes = 12;
  const auto has = [&](bool (*is_of_class)(unsigned char)) { return std::ranges::any_of(text, is_of_class); };
  return text.size() <= kMaxWordBytes && !has(absl::ascii_isupper) &&
         !(has(absl::ascii_islower) && has(absl::ascii_isdigit));
}

// Appends the first character of `text`, and returns the number of bytes that encode it.
size_t DecodeFirst(std::string_view text, std::string* decoded) {
  const size_t backslashes = std::min(text.find_first_not_of('\\'), text.size() - 1);
  const char first = text[backslashes];
  const bool is_escaped = backslashes > 0;
  const size_t digits = is_escaped && first == 'u' ? 4 : first == '%' || (is_escaped && first == 'x') ? 2 : 0;
  const std::string_view hex = text.substr(backslashes + 1, digits);
  uint32_t code = 0;
  if (digits > 0 && std::cmp_equal(std::from_chars(hex.begin(), hex.end(), code, 16).ptr - hex.begin(), digits)) {
    digits == 2 ? decoded->push_back(static_cast<char>(code)) : AppendUtf8(code, decoded);
    return backslashes + 1 + digits;
  }
  const size_t control = is_escaped ? std::string_view("nrt").find(first) : std::string_view::npos;
  decoded->push_back(control != std::string_view::npos ? "\n\r\t"[control] : first == '+' ? ' ' : first);
  return backslashes + 1;
}

// The digits of base64 that depend only on `value`, if it follows `offset` other bytes, as in HTTP's "user:password".
std::string InBase64(const std::string& value, size_t offset) {
  const size_t first = (offset * 4 + 2) / 3;
  return absl::Base64Escape(std::string(offset, '\0') + value).substr(first, (offset + value.size()) * 4 / 3 - first);
}

}  // namespace

std::string WithoutEscapes(std::string_view text, std::vector<size_t>* offsets) {
  std::string decoded;
  for (size_t at = 0, size = 0; at < text.size(); at += size) {
    size = DecodeFirst(text.substr(at), &decoded);
    if (offsets != nullptr) offsets->resize(decoded.size(), at);
  }
  if (offsets != nullptr) offsets->push_back(text.size());
  return decoded;
}

ValueMasker::Start& ValueMasker::StartOf(std::string_view text) {
  may_start_.resize(size_t{1} << kHashBits);
  may_start_[ShortHashOf(text.data())] = true;
  return by_start_[ToAbsl(text.substr(0, kPartBytes))];
}

void ValueMasker::Add(std::string_view value) {
  // The letters x are a blank.
  if (value.find_first_not_of("*.0123456789x") == std::string_view::npos) return;
  ++count_;
  for (const std::string& form : {std::string(value), WithoutEscapes(value)}) AddForm(form);
}

void ValueMasker::AddForm(const std::string& form) {
  if (form.size() < kPartBytes) return;
  auto& values = StartOf(form).values;
  const auto place = std::ranges::partition_point(values, [&](const auto& each) {
    return each.first.size() == form.size() ? each.first < form : each.first.size() > form.size();
  });
  if (place == values.end() || place->first != form) values.emplace(place, form, count_);
}

void ValueMasker::AddSecret(std::string_view value) {
  const std::string_view whole = value;
  std::vector<std::string> passwords = PasswordsIn(value);
  const size_t scheme = value.find("://");
  // Such a URL has its token before or after the host.
  if (passwords.empty() && scheme != std::string_view::npos) {
    value.remove_prefix(scheme + 3);
    const size_t login = value.find('@');
    value = login != std::string_view::npos ? value.substr(0, login) : value.substr(value.find_first_of("/?") + 1);
  }
  if (passwords.empty()) passwords.emplace_back(value);
  if (passwords[0] != whole) Add(whole);
  for (const std::string& password : passwords) {
    const uint32_t before = count_;
    Add(password);
    for (const std::string& form : {password, WithoutEscapes(password)}) {
      if (count_ == before || form.size() < kPartBytes) continue;
      for (size_t at = 0; at + kPartBytes <= form.size(); ++at)
        StartOf(std::string_view(form).substr(at)).part_of = count_;
      for (size_t offset = 0; offset < 3; ++offset) AddForm(InBase64(form, offset));
    }
  }
}

void ValueMasker::Append(const Match& match, std::vector<Match>* matches) {
  if (matches->empty() || match.begin >= matches->back().end) return matches->push_back(match);
  Match& last = matches->back();
  last = {last.begin, std::max(last.end, match.end), match.is_whole ? match.number : last.number,
          last.is_whole || match.is_whole};
}

std::vector<ValueMasker::Match> ValueMasker::FindLiterally(std::string_view text) const {
  std::vector<Match> matches;
  for (size_t at = 0; at + kPartBytes <= text.size(); ++at) {
    if (!may_start_[ShortHashOf(&text[at])]) continue;
    const std::string_view rest = text.substr(at);
    const auto start = by_start_.find(ToAbsl(rest.substr(0, kPartBytes)));
    if (start == by_start_.end()) continue;
    const auto& [values, part_of] = start->second;
    const auto value = std::ranges::find_if(values, [&](const auto& each) { return rest.starts_with(each.first); });
    if (value != values.end()) {
      Append({at, at + value->first.size(), value->second, true}, &matches);
      at += value->first.size() - 1;
    } else if (part_of != 0) {
      Append({at, at + kPartBytes, part_of}, &matches);
    }
  }
  std::erase_if(matches, [&](const Match& match) {
    return !match.is_whole && IsWordOrNumber(text.substr(match.begin, match.end - match.begin));
  });
  return matches;
}

std::vector<ValueMasker::Match> ValueMasker::Find(std::string_view text) const {
  if (empty()) return {};
  std::vector<Match> found = FindLiterally(text);
  const auto has = [&](char c) { return text.contains(c); };
  if (!has('\\') && !has('%') && !has('+')) return found;
  std::vector<Match> escaped = FindLiterally(WithoutEscapes(text));
  std::vector<size_t> offsets;
  if (!escaped.empty()) WithoutEscapes(text, &offsets);
  for (const Match& each : escaped)
    found.push_back({offsets[each.begin], offsets[each.end], each.number, each.is_whole});
  std::ranges::stable_sort(found, {}, &Match::begin);
  std::vector<Match> matches;
  for (const Match& each : found) Append(each, &matches);
  return matches;
}

bool ValueMasker::Mask(std::string* text, MaskStyle style) const {
  std::string masked;
  size_t copied = 0;
  for (const auto& [begin, end, number, is_whole] : Find(*text)) {
    masked.append(*text, copied, begin - copied);
    copied = end;
    if (style == MaskStyle::kSameLength) {
      for (size_t at = begin; at < end; ++at) masked.push_back((*text)[at] == '\n' ? '\n' : '*');
    } else if (style == MaskStyle::kShort || (is_whole && number == 1)) {
      masked += kMasked;
    } else {
      masked += Concat(kMasked, "(", number, is_whole ? "" : Concat(":", end - begin), ")");
    }
  }
  if (copied > 0) *text = masked.append(*text, copied);
  return copied > 0;
}

bool ValueMasker::Mask(Json* json, MaskStyle style) const {
  bool is_masked = json->is_string() && HasValue(json->AsString()) && std::ranges::count(kept_, json->AsString()) == 0;
  if (is_masked) {
    std::string text = json->AsString();
    Mask(&text, style);
    *json = std::move(text);
  } else if (json->is_array()) {
    for (Json& element : json->AsArray()) is_masked |= Mask(&element, style);
  } else if (json->is_object()) {
    for (auto& [name, value] : json->AsObject()) {
      // gyre must still find its own fields, and the names must stay unique.
      is_masked |= !IsWordOrNumber(name) && std::ranges::count(kept_, name) == 0 && Mask(&name, MaskStyle::kDistinct);
      is_masked |= Mask(&value, style);
    }
  }
  return is_masked;
}

}  // namespace gyre
