#include "tools/trace/fields.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/digest.h"

namespace gyre {
namespace {

constexpr size_t kMaxFields = 12;
constexpr size_t kMaxMembers = 8;  // a larger object is a table, of which only the size counts
constexpr int kMaxDepth = 3;
constexpr size_t kMaxWordBytes = 40;
constexpr size_t kMaxLineBytes = 400;

void AddField(std::string name, Json value, Utterance* utterance) {
  if (utterance->fields.size() == kMaxFields) return;
  const uint64_t id = Hash64(name);
  utterance->fields.push_back({std::move(name), id, std::move(value)});
}

void Flatten(const std::string& name, const Json& value, int depth, Utterance* utterance) {
  if (value.is_array()) {
    AddField(Concat("#", name), uint64_t{value.AsArray().size()}, utterance);
  } else if (value.is_object() && (value.AsObject().size() > kMaxMembers || depth == kMaxDepth)) {
    AddField(Concat("#", name), uint64_t{value.AsObject().size()}, utterance);
  } else if (value.is_object()) {
    for (const auto& [member, inner] : value.AsObject()) {
      Flatten(Concat(name, ".", member), inner, depth + 1, utterance);
    }
  } else if (value.is_int() || value.is_bool() || (value.is_string() && value.AsString().size() <= kMaxWordBytes)) {
    AddField(name, value, utterance);
  }
}

// The second number of a line that follows the same word is "term 2".
std::string UnusedName(std::string_view word, const Utterance& utterance) {
  std::string name(word);
  for (int count = 2; utterance.Find(name) != nullptr; ++count) name = Concat(word, " ", count);
  return name;
}

}  // namespace

const NamedValue* Utterance::Find(std::string_view name) const {
  const auto found = std::find_if(fields.begin(), fields.end(), [&](const auto& each) { return each.name == name; });
  return found == fields.end() ? nullptr : &*found;
}

Utterance UtteranceOfBody(std::string_view body) {
  Utterance utterance;
  const absl::StatusOr<Json> json = ParseJson(body);
  if (!json.ok() || !json->is_object()) return utterance;
  // Scalar fields come first, so that a large nested field cannot crowd them out.
  for (const bool nested : {false, true}) {
    for (const auto& [name, value] : json->AsObject()) {
      if (value.is_object() != nested) continue;
      if (name == "msg_id" || name == "in_reply_to") {
        if (value.is_int() && name == "msg_id") utterance.msg_id = value.AsInt();
        continue;
      }
      utterance.content += (Hash64(name) | 1) * value.Hash();
      if (name == "type" && value.is_string()) {
        utterance.type = value.AsString().substr(0, kMaxWordBytes);
      } else if (name != "text") {
        Flatten(name, value, 1, &utterance);
      }
    }
  }
  return utterance;
}

Utterance UtteranceOfLine(std::string_view line) {
  Utterance utterance;
  line = line.substr(0, kMaxLineBytes);
  utterance.content = Hash64(line);
  std::string_view before;  // the last word, if it had no digit
  for (absl::string_view word : absl::StrSplit(ToAbsl(line), absl::ByAnyChar(" \t=,;()[]{}\"'"), absl::SkipEmpty())) {
    while (word.size() > 1 && (word.back() == '.' || word.back() == ':')) word.remove_suffix(1);
    if (std::none_of(word.begin(), word.end(), absl::ascii_isdigit)) {
      absl::StrAppend(&utterance.type, word, " ");
      before = ToStd(word);
      continue;
    }
    if (!utterance.type.ends_with("# ")) utterance.type += "# ";  // a list of any length is one placeholder
    if (int64_t number = 0; !before.empty() && absl::SimpleAtoi(word, &number)) {
      AddField(UnusedName(before, utterance), number, &utterance);
    } else if (!before.empty() && absl::ascii_isalpha(word.front()) && word.size() <= kMaxWordBytes) {
      AddField(UnusedName(before, utterance), ToStd(word), &utterance);
    }
    before = {};
  }
  return utterance;
}

}  // namespace gyre
