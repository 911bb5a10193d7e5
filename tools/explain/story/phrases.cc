#include "tools/explain/story/phrases.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "sim/base/concat.h"
#include "sim/history/packet_text.h"
#include "tools/base/console.h"
#include "tools/base/plural.h"
#include "tools/explain/story/evidence.h"
#include "tools/explain/words/template.h"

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

std::string PartsInWords(std::string_view phrases, const Json& value, OpType end) {
  std::string text;
  if (!value.is_array()) return Brief(value);
  for (const Json& part : value.AsArray()) {
    const Json* f = PartOf(part, "0");
    text += Concat(text.empty() ? "" : ", ",
                   f != nullptr && f->is_string() ? InWords(phrases, Concat("[", f->AsString(), "]"), part, end)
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

std::string InWords(const Traffic& traffic) {
  const auto counted = [](uint64_t count, const char* one, const char* many) {
    return Concat(count, " ", count == 1 ? one : many);
  };
  std::string words = counted(traffic.packets, "packet", "packets");
  if (traffic.bytes > 0) words += Concat(", ", SizeInWords(traffic.bytes));
  if (traffic.connects > 0) words += Concat(", ", counted(traffic.connects, "new connection", "new connections"));
  if (traffic.refused > 0) words += Concat(", ", traffic.refused, " refused");
  if (traffic.resets > 0) words += Concat(", ", counted(traffic.resets, "reset", "resets"));
  if (traffic.lost > 0) words += Concat(", ", traffic.lost, " retransmitted");
  if (traffic.longest > Duration()) words += Concat(", up to ", LengthInWords(traffic.longest), " in flight");
  return words;
}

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

std::string LabelOf(const Trace& trace, size_t message, std::string_view body) {
  const TraceMessage& m = trace.messages[message];
  PacketSummary packet;
  if (!m.is_packet) return MessageInWords(trace.types[m.type], body);
  return ParseSummary(body, &packet) ? Shortened(PacketInWords(packet), kPacketBytes) : trace.types[m.type];
}

bool HasNews(const Trace& trace, size_t message, std::string_view body) {
  const TraceMessage& m = trace.messages[message];
  if (!m.is_packet) return !trace.types[m.type].ends_with("_ok") || !CarriedBy(body).empty();
  PacketSummary packet;
  return !ParseSummary(body, &packet) || ContentOf(packet).size == 0 || !TextIn(ContentOf(packet).start).empty();
}

std::string BodyInWords(const Trace& trace, size_t message, std::string_view body) {
  const TraceMessage& m = trace.messages[message];
  PacketSummary packet;
  if (!m.is_packet || !ParseSummary(body, &packet)) return std::string(body);
  return PacketInFull(packet, trace.endpoints[m.from].name, trace.endpoints[m.to].name);
}

std::string InWords(std::string_view phrases, std::string_view f, const Json& value, OpType end) {
  const bool has_result = end == OpType::kOk;
  absl::string_view phrase = has_result ? "" : PhraseOf(phrases, Concat(f, "?"));
  if (phrase.empty()) phrase = PhraseOf(phrases, f);
  if (phrase.empty()) return Concat(f, value.is_null() ? "" : " ", value.is_null() ? "" : Brief(value));
  const auto fill = [&](std::string_view name) -> std::optional<std::string> {
    if (name == "elements") return value.is_array() ? Counted(value.AsArray().size(), "element") : "no elements";
    if (name == "*") return PartsInWords(phrases, value, end);
    const Json* part = nullptr;
    for (const absl::string_view path : absl::StrSplit(ToAbsl(name), '|')) {
      if (part == nullptr) part = PartOf(value, path);
    }
    if (part == nullptr || part->is_null()) return has_result ? "nothing" : "a value";
    return Brief(*part);
  };
  return FillTemplate(ToStd(phrase), fill)->text;
}

}  // namespace gyre
