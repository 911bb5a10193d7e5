#include "tools/run/date.h"

#include <algorithm>
#include <ctime>
#include <string>

#include "sim/base/concat.h"
#include "sim/host/host.h"

namespace gyre {
namespace {

constexpr char kDateFormat[] = "%Y-%m-%dT%H:%M";
constexpr int64_t kHourSeconds = 3600;
// 2200: the clock counts nanoseconds in 63 bits.
constexpr int64_t kLatestDate = 7'258'118'400;

}  // namespace

Date DefaultDate() { return {RealtimeStartOf({}) / kSecond}; }

Date DateOfNow() {
  static const Date now{(std::time(nullptr) / kHourSeconds + 1) * kHourSeconds};
  return now;
}

absl::Status ReadOption(const OptionSpec& /*spec*/, const Texts& texts, Date* value) {
  const std::string& typed = texts.back();
  if (typed == "now") {
    *value = DateOfNow();
    return absl::OkStatus();
  }
  std::string text = typed.find(':') == std::string::npos ? typed + "T00:00" : typed;
  std::replace(text.begin(), text.end(), ' ', 'T');
  std::tm parts{};
  const char* end = strptime(text.c_str(), kDateFormat, &parts);
  const int day = parts.tm_mday;
  value->seconds = timegm(&parts);  // normalizes February 31 to March 3
  if (end != nullptr && *end == '\0' && parts.tm_mday == day && value->seconds >= 0 && value->seconds < kLatestDate) {
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(
      Concat("'", typed, "' is not a valid date. Use YYYY-MM-DD, YYYY-MM-DDTHH:MM or now, between 1970 and 2199"));
}

Json ShowOption(const OptionSpec& /*spec*/, const Date& value) {
  std::tm parts{};
  gmtime_r(&value.seconds, &parts);
  char text[32];
  return std::string(text, std::strftime(text, sizeof text, kDateFormat, &parts));
}

absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, CommandDate* value) {
  std::string text = texts.back();
  value->is_earliest = text.ends_with('+');
  if (value->is_earliest) text.pop_back();
  return ReadOption(spec, {text}, &value->date);
}

Json ShowOption(const OptionSpec& spec, const CommandDate& value) {
  return Concat(ShowOption(spec, value.date).AsString(), value.is_earliest ? "+" : "");
}

}  // namespace gyre
