#include "tools/base/option.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/spelling.h"
#include "tools/base/decimal.h"

namespace gyre {
namespace {

constexpr uint64_t kFinest = 1'000'000'000;  // the largest denominator of a rate or a probability
constexpr size_t kMostListed = 10;           // choices in an error; of more only the nearest are named

std::string LastOf(const Texts& texts) { return texts.empty() ? "" : texts.back(); }

// What `value` is counted in.
uint64_t BytesOf(const OptionSpec& spec) {
  return spec.takes != nullptr && std::string_view(spec.takes) == "MIB" ? 1u << 20 : 1;
}

Duration UnitOf(const OptionSpec& spec) {
  const std::string_view unit = spec.takes == nullptr ? "" : spec.takes;
  CHECK_THAT(unit == "MS" || unit == "SECONDS", Concat("--", spec.name, " takes a time in MS or SECONDS"));
  return unit == "MS" ? Milliseconds(1) : Seconds(1);
}

absl::Status CheckChoice(const OptionSpec& spec, const std::string& text) {
  const std::vector<std::string> names = spec.choices.names();
  if (names.empty() || std::find(names.begin(), names.end(), text) != names.end()) return absl::OkStatus();
  if (names.size() == 1) {
    return absl::InvalidArgumentError(Concat("'", text, "' is not ", names[0], ", the only choice"));
  }
  std::vector<std::string> nearest = NearestNames(text, names);
  if (nearest.empty() && !text.empty()) {  // "snapshot" for "snapshot-isolation"
    std::copy_if(names.begin(), names.end(), std::back_inserter(nearest),
                 [&](const std::string& name) { return name.starts_with(text); });
  }
  if (names.size() <= kMostListed || nearest.empty()) {
    return absl::InvalidArgumentError(Concat("'", text, "' is not one of ", absl::StrJoin(names, ", ")));
  }
  return absl::InvalidArgumentError(
      Concat("unknown value '", text, "' (did you mean ", absl::StrJoin(nearest, " or "), "?)"));
}

absl::Status CheckText(const OptionSpec& spec, const std::string& text) {
  absl::Status status = CheckChoice(spec, text);
  if (status.ok() && spec.check != nullptr) status = spec.check(text);
  return status;
}

}  // namespace

thread_local OptionList* OptionList::open_ = nullptr;

void OptionList::Close() {
  open_ = outer_;
  std::stable_sort(entries_.begin(), entries_.end(), [](const OptionEntry& a, const OptionEntry& b) {
    return std::string_view(a.spec.name) < b.spec.name;
  });
}

const OptionSpec* FindOption(const std::vector<OptionEntry>& entries, std::string_view name) {
  const auto is_it = [&](const OptionEntry& entry) { return entry.spec.typed && entry.spec.name == name; };
  const auto entry = std::ranges::find_if(entries, is_it);
  return entry == entries.end() ? nullptr : &entry->spec;
}

std::vector<std::string> Choices::names() const {
  if (function_ != nullptr) return function_();
  return absl::StrSplit(words_, ' ', absl::SkipEmpty());
}

absl::Status ReadOption(const OptionSpec&, const Texts& texts, bool* value) {
  const std::string text = LastOf(texts);
  *value = text == "true";
  if (text == "true" || text == "false") return absl::OkStatus();
  return absl::InvalidArgumentError(Concat("'", text, "' is neither true nor false"));
}

absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, std::string* value) {
  *value = LastOf(texts);
  return CheckText(spec, *value);
}

absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, std::vector<std::string>* value) {
  value->clear();
  for (const std::string& text : texts) {
    if (spec.form == ListForm::kRepeated) {
      value->push_back(text);
      continue;
    }
    for (const absl::string_view part : absl::StrSplit(text, ',')) {
      value->emplace_back(absl::StripAsciiWhitespace(part));
    }
  }
  for (const std::string& each : *value) {
    if (absl::Status status = CheckText(spec, each); !status.ok()) return status;
  }
  return absl::OkStatus();
}

absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, uint64_t* value) {
  const absl::StatusOr<uint64_t> number = ParseWhole(LastOf(texts), spec.min, spec.max);
  if (number.ok()) *value = *number * BytesOf(spec);
  return number.status();
}

absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, uint32_t* value) {
  const absl::StatusOr<uint64_t> number =
      ParseWhole(LastOf(texts), spec.min, std::min<uint64_t>(spec.max, UINT32_MAX));
  if (number.ok()) *value = static_cast<uint32_t>(*number);
  return number.status();
}

absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, Ratio* value) {
  const std::string text = LastOf(texts);
  const absl::StatusOr<Ratio> ratio = ParseDecimal(text);
  if (!ratio.ok()) return ratio.status();
  if (ratio->den > kFinest) return absl::InvalidArgumentError(Concat("'", text, "' has more than 9 decimal places"));
  if (ratio->num / ratio->den > spec.max || (ratio->num / ratio->den == spec.max && ratio->num % ratio->den != 0)) {
    return absl::InvalidArgumentError(Concat("'", text, "' is not between 0 and ", spec.max));
  }
  *value = *ratio;
  return absl::OkStatus();
}

absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, Duration* value) {
  const absl::StatusOr<Duration> duration = ParseDuration(LastOf(texts), UnitOf(spec));
  if (duration.ok()) *value = *duration;
  return duration.status();
}

absl::Status ReadOption(const OptionSpec& spec, const Texts&, Refused*) {
  return absl::InvalidArgumentError(spec.help);
}

absl::Status ReadOption(const OptionSpec&, const Texts&, Ignored*) { return absl::OkStatus(); }

Json ShowOption(const OptionSpec&, bool value) { return Json(value); }
Json ShowOption(const OptionSpec&, const std::string& value) { return Json(value); }
Json ShowOption(const OptionSpec&, uint32_t value) { return Json(uint64_t{value}); }
Json ShowOption(const OptionSpec& spec, uint64_t value) { return Json(value / BytesOf(spec)); }
Json ShowOption(const OptionSpec&, const Ratio& value) { return Json(FormatDecimal(value)); }
Json ShowOption(const OptionSpec& spec, const Duration& value) { return Json(FormatDuration(value, UnitOf(spec))); }
Json ShowOption(const OptionSpec&, const Refused&) { return Json(""); }
Json ShowOption(const OptionSpec&, const Ignored&) { return Json(""); }

Json ShowOption(const OptionSpec& spec, const std::vector<std::string>& value) {
  if (spec.form == ListForm::kOneText) return Json(absl::StrJoin(value, ","));
  return Json(Json::Array(value.begin(), value.end()));
}

Texts TextsOf(const Json& json) {
  if (json.is_string()) return {json.AsString()};
  if (!json.is_array()) return {json.Dump()};
  Texts texts;
  for (const Json& each : json.AsArray()) {
    for (std::string& text : TextsOf(each)) texts.push_back(std::move(text));
  }
  return texts;
}

std::string HelpOf(const OptionSpec& spec) {
  return absl::StrReplaceAll(spec.help, {{"{}", absl::StrJoin(spec.choices.names(), ", ")}});
}

}  // namespace gyre
