// The real date is no input of a run, but the certificates bound it: it is after the newest one was issued, and after
// these rules were written. The run starts a day after that bound, or sooner if a certificate lives only briefly. One
// that had expired by then, or that begins after the default date, is taken to be invalid on purpose.
#include "tools/run/certificate_date.h"

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/host/host.h"

namespace gyre {
namespace {

// Seconds since 1970, and lengths in seconds.
constexpr int64_t kEarliestToday = 1'798'761'600;  // 2027-01-01
constexpr int64_t kDayLength = int64_t{24} * 3600;
constexpr int64_t kDateStep = 60;  // --date has no seconds

// A file with more certificates is a bundle of public authorities, of which some always expire soon.
constexpr size_t kLongestChain = 10;

struct ValidityPeriod {
  int64_t begin = 0;
  int64_t end = 0;
};

// Removes a UTCTime or a GeneralizedTime from the front of `der` (RFC 5280, 4.1.2.5).
std::optional<int64_t> TakeTime(std::string_view* der) {
  const bool is_short = der->starts_with("\x17\x0d");
  const size_t size = is_short ? 15 : 17;
  if ((!is_short && !der->starts_with("\x18\x0f")) || der->size() < size) return std::nullopt;
  const std::string text = Concat(!is_short ? "" : (*der)[2] < '5' ? "20" : "19", der->substr(2, size - 2));
  der->remove_prefix(size);
  absl::Time time;
  if (!absl::ParseTime("%E4Y%m%d%H%M%SZ", text, &time, nullptr)) return std::nullopt;
  return absl::ToUnixSeconds(time);
}

// A validity is a SEQUENCE of two times. Searching for it also reads a Java key store, which embeds certificates.
void AddPeriods(std::string_view der, std::vector<ValidityPeriod>* periods) {
  constexpr char kSequence = 0x30;
  for (size_t at = der.find(kSequence); at != std::string_view::npos && at + 2 < der.size();
       at = der.find(kSequence, at + 1)) {
    std::string_view rest = der.substr(at + 2);
    const std::optional<int64_t> begin = TakeTime(&rest);
    const std::optional<int64_t> end = begin.has_value() ? TakeTime(&rest) : std::nullopt;
    if (end.has_value() && *begin < DefaultDate().seconds) periods->push_back({*begin, *end});
  }
}

std::vector<ValidityPeriod> PeriodsBelow(const std::string& project) {
  std::vector<ValidityPeriod> periods;
  for (const std::string& name : ScanProject(project).certificates) {
    std::error_code ignored;
    const std::string path = project + name.substr(1);
    const std::string content = std::filesystem::is_regular_file(path, ignored) ? ReadFile(path).value_or("") : "";
    const size_t before = periods.size();
    AddPeriods(content, &periods);
    for (const absl::string_view part : absl::StrSplit(content, "-----")) {
      if (std::string der; absl::Base64Unescape(part, &der)) AddPeriods(der, &periods);
    }
    if (periods.size() - before > kLongestChain) periods.resize(before);
  }
  return periods;
}

}  // namespace

std::optional<Date> DateOfCertificates(const std::string& project, Date usual) {
  if (project.empty()) return std::nullopt;
  std::vector<ValidityPeriod> periods = PeriodsBelow(project);
  int64_t earliest = kEarliestToday;
  for (const ValidityPeriod& each : periods) earliest = std::max(earliest, each.begin);
  std::erase_if(periods, [&](const ValidityPeriod& each) { return each.end <= earliest + kDateStep; });
  int64_t margin = kDayLength;
  for (const ValidityPeriod& each : periods) margin = std::min(margin, (each.end - earliest) / 2);
  const auto is_valid = [&](const ValidityPeriod& each) {
    return each.begin <= usual.seconds && usual.seconds + margin / 2 < each.end;
  };
  if (std::ranges::all_of(periods, is_valid)) return std::nullopt;
  return Date{(earliest + margin + kDateStep - 1) / kDateStep * kDateStep};
}

}  // namespace gyre
