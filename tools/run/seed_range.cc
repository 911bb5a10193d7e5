#include "tools/run/seed_range.h"

#include <string>
#include <utility>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/base/decimal.h"

namespace gyre {

std::string ToString(const Seed& seed) { return Concat(seed.is_varied ? "s" : "", seed.number); }

absl::Status ReadOption(const OptionSpec&, const Texts& texts, Seed* value) {
  const std::string& text = texts.back();
  const bool is_varied = text.starts_with('s');
  const absl::StatusOr<uint64_t> number = ParseWhole(text.substr(is_varied ? 1 : 0), 0, UINT64_MAX);
  if (number.ok()) *value = {*number, is_varied};
  if (number.ok() || !is_varied) return number.status();
  return absl::InvalidArgumentError(Concat("'", text, "' is not a valid seed; use a value such as 7 or s7"));
}

Json ShowOption(const OptionSpec&, const Seed& value) { return ToString(value); }

absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, SeedRange* value) {
  const std::pair<std::string, std::string> ends = absl::StrSplit(texts.back(), absl::MaxSplits('-', 1));
  Seed first, last;
  if (!ReadOption(spec, {ends.first}, &first).ok() ||
      !ReadOption(spec, {ends.second.empty() ? ends.first : ends.second}, &last).ok() || first.number > last.number) {
    return absl::InvalidArgumentError(Concat("'", texts.back(),
                                             "' is not a valid seed range; use a range such as 1-1000"));
  }
  *value = {first.number, last.number};
  return absl::OkStatus();
}

Json ShowOption(const OptionSpec&, const SeedRange& value) { return Json(Concat(value.first, "-", value.last)); }

}  // namespace gyre
