#include "sim/history/record_fields.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/history/lines.h"
#include "sim/history/op_forms.h"

namespace gyre {
namespace {

// Maps words to their meanings. If a record has two words of the same row, the word that is listed first wins.
template <typename Meaning>
class Synonyms {
 public:
  struct Word {
    Meaning meaning;
    size_t rank;
  };

  Synonyms(std::initializer_list<std::pair<Meaning, const char*>> rows) {
    size_t rank = 0;
    for (const auto& [meaning, words] : rows) {
      for (const absl::string_view word : absl::StrSplit(words, ' ')) {
        buckets_[BucketOf(ToStd(word))].emplace_back(ToStd(word), Word{meaning, rank++});
      }
    }
  }

  const Word* Find(std::string_view text) const {
    if (const Word* word = FindExactly(text)) return word;
    std::string letters;
    for (const char c : text) {
      if (absl::ascii_isalnum(c)) letters += absl::ascii_tolower(c);
    }
    return FindExactly(letters);
  }

 private:
  static constexpr size_t kBuckets = 256;

  // Length and first letter suffice. A real hash of each field name takes a tenth of the time to read a long history.
  static size_t BucketOf(std::string_view text) {
    return text.empty() ? 0 : (text.size() * 32 + static_cast<unsigned char>(text[0])) % kBuckets;
  }
  const Word* FindExactly(std::string_view text) const {
    for (const auto& [known, word] : buckets_[BucketOf(text)]) {
      if (known == text) return &word;
    }
    return nullptr;
  }

  std::array<std::vector<std::pair<std::string_view, Word>>, kBuckets> buckets_;
};

const Synonyms<RecordField>::Word* FieldWord(std::string_view name) {
  static const auto* const kFields = new Synonyms<RecordField>{
      {RecordField::kEnd, "end endtime endedat return returntime finish finishtime finishedat completedat"},
      {RecordField::kError, "error err"},
      {RecordField::kException, "exception"},
      {RecordField::kF, "f op operation function method action"},
      {RecordField::kFinal, "final"},
      {RecordField::kFrom, "from old expected"},
      {RecordField::kIndex, "index"},
      {RecordField::kKey, "key"},
      {RecordField::kOutput, "output result response"},
      {RecordField::kProcess, "process processid client clientid thread threadid worker session pid"},
      {RecordField::kStart, "start starttime startedat call calltime invoke invoketime invokedat begin"},
      {RecordField::kTime, "time timestamp ts"},
      {RecordField::kTo, "to new"},
      {RecordField::kType, "type status outcome ok success kind event"},
      {RecordField::kValue, "value val input"},
  };
  if (const auto* word = kFields->Find(name)) return word;
  if (name.ends_with(')')) name.remove_suffix(1);
  for (const std::string_view unit : {"ns", "us", "ms", "Ns", "Us", "Ms", "_s", "(s"}) {
    if (!name.ends_with(unit)) continue;
    const auto* word = kFields->Find(name.substr(0, name.size() - unit.size()));
    for (const RecordField time : {RecordField::kEnd, RecordField::kStart, RecordField::kTime}) {
      if (word != nullptr && word->meaning == time) return word;
    }
  }
  return nullptr;
}

// Only "fail" promises that nothing has happened; an error may come after the effect.
std::optional<OpType> TypeNamed(const Json* json) {
  static const auto* const kTypes = new Synonyms<OpType>{{OpType::kInvoke, "invoke call"},
                                                         {OpType::kOk, "ok success"},
                                                         {OpType::kFail, "fail failed"},
                                                         {OpType::kInfo, "info error timeout timedout unknown"}};
  const auto* word = json != nullptr && json->is_string() ? kTypes->Find(json->AsString()) : nullptr;
  return word == nullptr ? std::nullopt : std::optional(word->meaning);
}

enum class ValueUse : uint8_t { kArgument, kAnswer, kBoth };

ValueUse ValueUseOf(Atom f) {
  static const auto* const kUses = new Synonyms<ValueUse>{{ValueUse::kAnswer, "dequeue drain generate get read"},
                                                          {ValueUse::kBoth, "echo poll send txn"}};
  const auto* word = kUses->Find(f.text());
  return word != nullptr ? word->meaning : f == Atom() ? ValueUse::kBoth : ValueUse::kArgument;
}

}  // namespace

std::optional<RecordField> RecordFieldOf(std::string_view name) {
  const auto* word = FieldWord(name);
  return word == nullptr ? std::nullopt : std::optional(word->meaning);
}

RecordFields::RecordFields(Json& record) {
  std::array<size_t, std::tuple_size_v<decltype(members_)>> ranks{};
  Json* name_as_type = nullptr;  // {"type": "write", "start": ...}
  for (auto& [name, value] : record.AsObject()) {
    const auto* word = FieldWord(name);
    if (word == nullptr) continue;
    const auto place = static_cast<size_t>(word->meaning);
    if (word->meaning == RecordField::kType && name_as_type == nullptr && value.is_string() && !TypeNamed(&value)) {
      name_as_type = &value;
    } else if (members_[place] == nullptr || word->rank < ranks[place]) {
      members_[place] = &value;
      ranks[place] = word->rank;
    }
  }
  const bool is_name = Find(RecordField::kF) == nullptr && Find(RecordField::kStart) != nullptr;
  Json*& open = members_[static_cast<size_t>(is_name ? RecordField::kF : RecordField::kType)];
  if (open == nullptr) open = name_as_type;
}

Json* RecordFields::Find(RecordField field) const {
  Json* member = members_[static_cast<size_t>(field)];
  return member == nullptr || member->is_null() ? nullptr : member;
}

bool RecordFields::IsOperation() const {
  return Find(RecordField::kStart) != nullptr && TypeNamed(Find(RecordField::kType)) != OpType::kInvoke;
}

bool RecordFields::Reads(const Json& member) const {
  return std::find(members_.begin(), members_.end(), &member) != members_.end();
}

Json RecordFields::Take(RecordField field) {
  Json* member = Find(field);
  return member == nullptr ? Json() : Json(std::move(*member));
}

// A cas may have its two values in separate fields.
Json RecordFields::TakeArgument() {
  const Json* value = Find(RecordField::kValue);
  const Json* f = Find(RecordField::kF);
  const bool is_apart = members_[static_cast<size_t>(RecordField::kFrom)] != nullptr && f != nullptr &&
                        absl::AsciiStrToLower(f->AsString()) == "cas" && (value == nullptr || !value->is_array());
  if (!is_apart) return Take(RecordField::kValue);
  return Json::Array{Take(RecordField::kFrom), Take(Find(RecordField::kTo) ? RecordField::kTo : RecordField::kValue)};
}

absl::Status RecordFields::FillName(Op* op) {
  const Json* final = Find(RecordField::kFinal);
  op->final = final != nullptr && *final == Json(true);
  const Json* f = Find(RecordField::kF);
  if (f == nullptr) return absl::OkStatus();
  if (!f->is_string()) return absl::InvalidArgumentError("\"f\" must be a string");
  const std::string_view name = Trimmed(f->AsString());
  op->f = Atom(absl::AsciiStrToLower(ToAbsl(name.substr(name.starts_with(':') ? 1 : 0))));
  return absl::OkStatus();
}

absl::Status RecordFields::FillEntry(Op* op) {
  if (Find(RecordField::kType) == nullptr) {
    return absl::InvalidArgumentError(
        R"(an entry needs a "type" ("invoke", "ok", "fail" or "info"), or the times "start" and "end")");
  }
  const std::optional<OpType> type = TypeNamed(Find(RecordField::kType));
  if (!type.has_value()) return absl::InvalidArgumentError(R"("type" must be "invoke", "ok", "fail" or "info")");
  op->type = *type;
  if (absl::Status status = FillName(op); !status.ok()) return status;
  op->value = TakeArgument();
  if (op->value.is_null() && ValueUseOf(op->f) != ValueUse::kArgument) op->value = Take(RecordField::kOutput);
  op->error = Take(RecordField::kError);
  op->exception = Take(RecordField::kException);
  PairWithKey(Find(RecordField::kKey), op);
  return absl::OkStatus();
}

// `answers`: the output is what was read, not how the operation ended.
absl::Status RecordFields::FillOutcome(bool answers, Op* completion) {
  completion->error = Take(RecordField::kError);
  if (completion->error == Json("") || completion->error == Json(false)) completion->error = Json();
  completion->exception = Take(RecordField::kException);
  const bool has_error = !completion->error.is_null() || !completion->exception.is_null();
  completion->type = has_error || Find(RecordField::kEnd) == nullptr ? OpType::kInfo : OpType::kOk;
  const Json* status = Find(RecordField::kType);
  const Json* output = answers ? nullptr : Find(RecordField::kOutput);
  for (const Json* said : {status, output}) {
    if (said == nullptr || *said == Json(true) || *said == Json("")) continue;
    std::optional<OpType> type = TypeNamed(said);
    if (*said == Json(false)) type = completion->f == Atom("cas") && !has_error ? OpType::kFail : OpType::kInfo;
    if (!type.has_value() && said == output && (status != nullptr || *said == completion->value)) continue;
    if (!type.has_value() || type == OpType::kInvoke) {
      return absl::InvalidArgumentError(Concat(
          Beginning(said->Dump()), R"( does not say how the operation ended; give it a "status": "ok", "fail" (it )",
          R"(had no effect) or "info" (it may have had one))"));
    }
    if (type == OpType::kOk) continue;
    completion->type = *type;
    break;
  }
  return absl::OkStatus();
}

absl::Status RecordFields::FillOperation(Op* invocation, Op* completion) {
  if (absl::Status status = FillName(invocation); !status.ok()) return status;
  const ValueUse use = ValueUseOf(invocation->f);
  const bool has_value = members_[static_cast<size_t>(RecordField::kValue)] != nullptr;
  *completion = *invocation;
  completion->value = TakeArgument();
  if (use != ValueUse::kAnswer) invocation->value = completion->value;
  const Json* output = Find(RecordField::kOutput);
  const bool is_outcome = has_value && Find(RecordField::kType) == nullptr && TypeNamed(output).has_value();
  const bool answers = use != ValueUse::kArgument && output != nullptr && !is_outcome;
  if (absl::Status status = FillOutcome(answers, completion); !status.ok()) return status;
  if (answers) completion->value = Take(RecordField::kOutput);
  if (completion->type != OpType::kOk) completion->value = invocation->value;
  PairWithKey(Find(RecordField::kKey), invocation);
  PairWithKey(Find(RecordField::kKey), completion);
  return absl::OkStatus();
}

}  // namespace gyre
