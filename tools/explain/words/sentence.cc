#include "tools/explain/words/sentence.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "checkers/set.h"
#include "checkers/witness.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "tools/base/time_words.h"
#include "tools/explain/words/layout.h"
#include "tools/explain/words/template.h"

namespace gyre {
namespace {

// Each function takes the path of a witness field.
struct Blank {
  const char* name;
  std::string (*fill)(Facts& facts, std::string_view path);
};

std::string Plain(Facts& facts, std::string_view path) {
  const Json& value = facts.Get(path);
  if (value.is_string()) return value.AsString();
  std::string text;
  for (const Json& each : facts.List(path)) {
    text += Concat(text.empty() ? "" : ", ", each.is_string() ? each.AsString() : each.Dump());
  }
  return text;
}

std::string AllOperations(Facts& facts, std::string_view path) {
  std::string text;
  for (const uint32_t op : facts.Operations(path)) text += Concat(text.empty() ? "" : ", and ", facts.By(op));
  return text;
}

std::string OffsetOf(Facts& facts, std::string_view path) {
  const std::string member = Concat(path, "-offset");
  return facts.Has(member) ? Concat(" (offset ", facts.Get(member).Dump(), ")") : "";
}

// Describes the sender of a message and the outcome of the send.
std::string Sent(Facts& facts, std::string_view path) {
  if (!facts.Has(path)) return "no client sent it";
  const uint32_t sender = facts.Operation(path);
  const OpType end = facts.At(sender).type;
  return Concat(facts.By(sender), " sent it",
                end == OpType::kOk     ? ""
                : end == OpType::kFail ? " and got an error"
                                       : " with an unknown outcome");
}

// For a real-time step, the time from one operation's completion to the other's invocation.
std::string Gap(Facts& facts, std::string_view) {
  const int64_t gap = facts.Number("b.time") - facts.Number("a'.time");
  return gap > 0 ? absl::StrFormat("%.3f seconds", static_cast<double>(gap) / 1e9) : "just";
}

// Describes how the node altered a value.
std::string Change(Facts& facts, std::string_view path) {
  const std::string change = HowItChanged(facts.Get("sent"), facts.Get(path));
  if (change.empty()) facts.MarkIncomplete();
  return change.empty() ? "" : change.substr(1);
}

constexpr Blank kBlanks[] = {
    {"T", [](Facts& facts, std::string_view path) { return Concat("T", facts.Number(path)); }},
    {"all", AllOperations},
    {"at", OffsetOf},
    {"by", [](Facts& facts, std::string_view path) { return facts.By(facts.Operation(path)); }},
    {"change", Change},
    {"client", [](Facts& facts,
                  std::string_view path) { return facts.Client(ProcessId(static_cast<int32_t>(facts.Number(path)))); }},
    {"gap", Gap},
    {"if", [](Facts& facts, std::string_view path) { return facts.Get(path), std::string(); }},
    {"output", [](Facts& facts, std::string_view path) { return QuotedLines(Plain(facts, path)); }},
    {"sent", Sent},
    {"set", [](Facts& facts, std::string_view path) { return SetInWords(facts.List(path)); }},
    {"size", [](Facts& facts, std::string_view path) { return Concat(facts.List(path).size()); }},
    {"text", Plain},
    {"time", [](Facts& facts, std::string_view path) { return TimeInWords(Instant(facts.Number(path))); }},
    {"when", [](Facts& facts, std::string_view path) { return facts.When(facts.Operation(path)); }},
    {"who", [](Facts& facts, std::string_view path) { return facts.Who(facts.Operation(path)); }},
};

std::string FilledBlank(std::string_view blank, Facts& facts) {
  const size_t space = blank.find(' ');
  if (space == std::string_view::npos) return facts.InWords(facts.Get(blank));
  const auto row = std::find_if(std::begin(kBlanks), std::end(kBlanks),
                                [&](const Blank& each) { return each.name == blank.substr(0, space); });
  CHECK_THAT(row != std::end(kBlanks), std::string(blank));
  return row->fill(facts, blank.substr(space + 1));
}

}  // namespace

MarkedText Filled(std::string_view sentence, Facts& facts) {
  return *FillTemplate(sentence, [&](std::string_view blank) { return std::optional(FilledBlank(blank, facts)); });
}

std::string HowItChanged(const Json& sent, const Json& received) {
  if (ChangedToOrFromText(sent, received)) {
    return Concat(" ", Quoted(sent), " was sent and came back as ", Quoted(received),
                  received.is_string() ? ", a string" : ", which is not a string",
                  ". Preserve the JSON type of each value.");
  }
  if (!WasChanged(sent, received)) return "";
  return Concat(" ", Quoted(sent), " is beyond 2^53 and came back as ", Quoted(received),
                ", the nearest float64. The node's JSON library parses integers as floating point. Configure it to "
                "keep integers, or send such numbers as strings.");
}

}  // namespace gyre
