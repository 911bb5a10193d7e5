#include "sim/history/record_time.h"

#include <algorithm>
#include <optional>
#include <string_view>

#include "absl/time/civil_time.h"
#include "sim/base/concat.h"
#include "sim/history/lines.h"

namespace gyre {
namespace {

constexpr long double kSecondNs = 1e9L;
constexpr struct {
  std::string_view name;
  long double ns;
} kTimeUnits[] = {{"ms", 1e6L}, {"ns", 1}, {"s", kSecondNs}, {"us", 1e3L}, {"µs", 1e3L}};

// Consumes the parts of a time from a text. Once a part is missing, ok() is false.
class TimeScanner {
 public:
  explicit TimeScanner(std::string_view text) : rest_(text) {}

  bool ok() const { return ok_; }
  std::string_view rest() const { return Trimmed(rest_); }

  bool Skip(std::string_view any_of) {
    if (rest_.empty() || any_of.find(rest_[0]) == any_of.npos) return false;
    rest_.remove_prefix(1);
    return true;
  }
  void Expect(std::string_view any_of) { ok_ = Skip(any_of) && ok_; }

  int Field(size_t most_digits, int most) {
    const auto field = static_cast<int>(Digits(most_digits));
    ok_ = ok_ && field <= most;
    return field;
  }

  // A number with a decimal point or comma.
  long double Decimal() {
    constexpr size_t kMaxDigits = 30;
    const long double whole = Digits(kMaxDigits);
    if (!Skip(".,")) return whole;
    const size_t before = rest_.size();
    long double fraction = Digits(kMaxDigits);
    for (size_t i = rest_.size(); i < before; ++i) fraction /= 10;
    return whole + fraction;
  }

 private:
  long double Digits(size_t most) {
    const size_t count = std::min({rest_.find_first_not_of("0123456789"), rest_.size(), most});
    long double number = 0;
    for (const char digit : rest_.substr(0, count)) number = number * 10 + (digit - '0');
    rest_.remove_prefix(count);
    ok_ = ok_ && count > 0;
    return number;
  }

  std::string_view rest_;
  bool ok_ = true;
};

// "2025-03-04T11:00:01.25+01:00"; date and zone may be missing.
std::optional<RecordTime> ClockTime(std::string_view text) {
  TimeScanner scanner(text);
  int64_t minutes = 0;
  if (text.find_first_of("-/") == 4) {
    const int year = scanner.Field(4, 9999);
    scanner.Expect("-/");
    const int month = scanner.Field(2, 12);
    scanner.Expect("-/");
    minutes = (absl::CivilDay(year, month, scanner.Field(2, 31)) - absl::CivilDay(1970)) * 24 * 60;
    scanner.Expect("Tt ");
  }
  minutes += int64_t{60} * scanner.Field(2, 24);
  scanner.Expect(":");
  minutes += scanner.Field(2, 59);
  scanner.Expect(":");
  const long double seconds = scanner.Decimal();
  scanner.Skip(" ");
  if (const int64_t east = scanner.Skip("+") ? 1 : scanner.Skip("-") ? -1 : 0; east != 0) {
    minutes -= east * 60 * scanner.Field(2, 24);
    if (scanner.Skip(":") || !scanner.rest().empty()) minutes -= east * scanner.Field(2, 59);
  }
  const std::string_view zone = scanner.rest();
  if (!scanner.ok() || !(zone.empty() || zone == "Z" || zone == "UTC" || zone == "GMT")) return std::nullopt;
  return RecordTime{static_cast<long double>(minutes) * 60 * kSecondNs + seconds * kSecondNs, true};
}

std::optional<RecordTime> CountedTime(std::string_view text) {
  TimeScanner scanner(text);
  const long double sign = scanner.Skip("-") ? -1 : 1;
  const long double number = sign * scanner.Decimal();
  if (!scanner.ok()) return std::nullopt;
  if (scanner.rest().empty()) return RecordTime{number, false};
  for (const auto& [name, ns] : kTimeUnits) {
    if (scanner.rest() == name) return RecordTime{number * ns, true};
  }
  return std::nullopt;
}

}  // namespace

absl::StatusOr<RecordTime> ReadRecordTime(const Json& json) {
  if (json.is_int()) return RecordTime{static_cast<long double>(json.AsInt())};
  if (json.kind() == Json::Kind::kDouble) return RecordTime{json.AsDouble()};
  const auto wrong = [&](const char* why) {
    return absl::InvalidArgumentError(Concat("the time ", Beginning(json.Dump()), why));
  };
  const std::string_view text = json.is_string() ? Trimmed(json.AsString()) : "";
  const bool is_clock = text.find(':') != text.npos;
  const std::optional<RecordTime> time = is_clock ? ClockTime(text) : CountedTime(text);
  if (!time.has_value()) return wrong(" is not a number, a duration like 250ms or a date like 2025-03-04T11:00:01.25Z");
  const size_t comma = text.find(',');
  if (!is_clock && comma <= 3 && text[0] != '0' && text.find_last_of("0123456789") == comma + 3) {
    return wrong(" has a comma, which could be a decimal or a thousands separator; write times without commas");
  }
  return *time;
}

}  // namespace gyre
