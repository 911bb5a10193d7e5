#include "sim/base/time.h"

#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"

namespace gyre {

std::string FormatSeconds(int64_t ns) {
  const uint64_t magnitude = ns < 0 ? 0 - static_cast<uint64_t>(ns) : static_cast<uint64_t>(ns);
  std::string text = absl::StrFormat("%s%d.%09d", ns < 0 ? "-" : "", magnitude / 1000000000, magnitude % 1000000000);
  size_t keep = text.size();
  while (text[keep - 1] == '0' && text[keep - 4] != '.') --keep;
  text.resize(keep);
  return text + "s";
}

std::string RoughTime(Duration time) {
  constexpr std::pair<const char*, double> kUnits[] = {
      {"years", 365.25 * 86400}, {"days", 86400}, {"h", 3600}, {"min", 60}, {"s", 1}};
  const double seconds = static_cast<double>(time.ns()) / 1e9;
  for (const auto& [name, length] : kUnits) {
    if (seconds < (length == 1 ? 1 : 2 * length)) continue;
    const std::string number = absl::StrFormat("%.*f", seconds < 10 * length ? 1 : 0, seconds / length);
    return absl::StrFormat("%s %s", absl::StripSuffix(number, ".0"), name);
  }
  return absl::StrFormat("%.0f ms", seconds * 1000);
}

}  // namespace gyre
