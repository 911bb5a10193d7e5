#include "tools/explain/story/phrases.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "sim/base/concat.h"
#include "sim/history/packet_text.h"
#include "tools/base/console.h"

namespace gyre {
namespace {

constexpr size_t kBriefBytes = 40;
constexpr size_t kLabelBytes = 14;  // of what a message carries
constexpr size_t kPacketBytes = 24;

// Members of a message's body, what is worth most first, and what is said before the value.
constexpr std::pair<const char*, const char*> kCarried[] = {
    {"value", ""}, {"message", ""}, {"element", ""}, {"delta", ""},     {"echo", ""},
    {"msg", ""},   {"id", ""},      {"text", ""},    {"key", "key "}, {"term", "term "}};

// What follows "f: " on a line of its own; nothing if there is no such line.
absl::string_view PhraseOf(std::string_view phrases, std::string_view f) {
  for (absl::string_view line : absl::StrSplit(ToAbsl(phrases), '\n')) {
    if (absl::ConsumePrefix(&line, ToAbsl(f)) && absl::ConsumePrefix(&line, ": ")) return line;
  }
  return "";
}

// The part of `value` that "1.0" or "echo" names; nullptr if it has none.
const Json* PartOf(const Json& value, absl::string_view path) {
  const Json* part = &value;
  for (const absl::string_view step : absl::StrSplit(path, '.', absl::SkipEmpty())) {
    size_t place = 0;
    if (part == nullptr) return nullptr;
    if (absl::SimpleAtoi(step, &place)) {
      part = part->is_array() && place < part->AsArray().size() ? &part->AsArray()[place] : nullptr;
    } else {
      part = part->Find(ToStd(step));
    }
  }
  return part;
}

std::string PartsInWords(std::string_view phrases, const Json& value, std::string_view null) {
  std::string text;
  if (!value.is_array()) return Brief(value);
  for (const Json& part : value.AsArray()) {
    const Json* f = PartOf(part, "0");
    text += Concat(text.empty() ? "" : ", ",
                   f != nullptr && f->is_string() ? InWords(phrases, Concat("[", f->AsString(), "]"), part, null)
                                                  : Brief(part));
  }
  return text;
}

// " key 3"; empty if the body has nothing worth a label.
std::string CarriedBy(std::string_view body) {
  const absl::StatusOr<Json> json = ParseJson(body);
  if (!json.ok()) return "";
  for (const auto& [name, before] : kCarried) {
    const Json* value = json->Find(name);
    if (value == nullptr || value->is_null() || value->is_object()) continue;
    const std::string text = value->is_string() ? EscapeForTerminal(value->AsString()) : value->Dump();
    return Concat(" ", before, Shortened(text, kLabelBytes));
  }
  return "";
}

}  // namespace

std::string Brief(const Json& value) { return Shortened(EscapeForTerminal(value.Dump()), kBriefBytes); }

std::string OneOf(std::vector<std::string> values) {
  // Numbers without leading zeros are ordered by their length first.
  std::sort(values.begin(), values.end(), [](const std::string& a, const std::string& b) {
    return std::pair(a.size(), std::string_view(a)) < std::pair(b.size(), std::string_view(b));
  });
  std::string text;
  for (size_t i = 0; i < values.size(); ++i) {
    text += Concat(i == 0 ? "" : i + 1 == values.size() ? " or " : ", ", values[i]);
  }
  return text;
}

std::string MessageInWords(std::string_view type, std::string_view body) {
  std::string words(type);
  std::replace(words.begin(), words.end(), '_', ' ');
  return words + CarriedBy(body);
}

std::string LabelOf(const JournalIndex& index, size_t message, std::string_view body) {
  const IndexedMessage& m = index.messages()[message];
  PacketSummary packet;
  if (!m.is_packet) return MessageInWords(index.types()[m.type], body);
  return ParseSummary(body, &packet) ? Shortened(PacketInWords(packet), kPacketBytes) : index.types()[m.type];
}

bool HasNews(const JournalIndex& index, size_t message, std::string_view body) {
  const IndexedMessage& m = index.messages()[message];
  if (!m.is_packet) return !index.types()[m.type].ends_with("_ok") || !CarriedBy(body).empty();
  PacketSummary packet;
  return !ParseSummary(body, &packet) || ContentOf(packet).size == 0 || !TextIn(ContentOf(packet).start).empty();
}

std::string BodyInWords(const JournalIndex& index, size_t message, std::string_view body) {
  const IndexedMessage& m = index.messages()[message];
  PacketSummary packet;
  if (!m.is_packet || !ParseSummary(body, &packet)) return std::string(body);
  return PacketInFull(packet, index.endpoints()[m.from].name, index.endpoints()[m.to].name);
}

std::string InWords(std::string_view phrases, std::string_view f, const Json& value, std::string_view null) {
  absl::string_view phrase = PhraseOf(phrases, f);
  if (phrase.empty()) return Concat(f, value.is_null() ? "" : " ", value.is_null() ? "" : Brief(value));
  std::string text;
  while (!phrase.empty()) {
    const size_t open = phrase.find('{');
    const size_t close = phrase.find('}', open);
    absl::StrAppend(&text, phrase.substr(0, open));
    if (open == absl::string_view::npos || close == absl::string_view::npos) break;
    const absl::string_view name = phrase.substr(open + 1, close - open - 1);
    if (name == "#") {
      text += value.is_array() ? Concat(value.AsArray().size()) : "no";
    } else if (name == "*") {
      text += PartsInWords(phrases, value, null);
    } else {
      const Json* part = nullptr;
      for (const absl::string_view path : absl::StrSplit(name, '|')) {
        if (part == nullptr) part = PartOf(value, path);
      }
      text += part == nullptr || part->is_null() ? std::string(null) : Brief(*part);
    }
    phrase.remove_prefix(close + 1);
  }
  return text;
}

}  // namespace gyre
