#include "tools/explain/search_text.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "tools/base/decimal.h"

namespace gyre {
namespace {

std::string Quantity(size_t number, std::string_view noun, std::string_view plural_suffix = "s") {
  return Concat(number, " ", noun, number == 1 ? "" : plural_suffix);
}

}  // namespace

std::string ToString(const RunSize& size) {
  std::string text = Concat(Quantity(size.operations, "operation"), ", ", Quantity(size.faults, "fault"), ", ",
                            Quantity(size.nodes, "node"));
  if (size.losses > 0) text += Concat(", ", Quantity(size.losses, "message"), " lost");
  if (size.duplicates > 0) text += Concat(", ", Quantity(size.duplicates, "duplicate"));
  if (size.delays > 0) text += Concat(", ", Quantity(size.delays, "delay"));
  if (size.switches > 0) text += Concat(", ", Quantity(size.switches, "thread switch", "es"));
  return Concat(text, ", ", FormatDuration(size.time, Seconds(1)), " s");
}

std::string ToString(const Chance& chance) {
  const double cost = chance.cpu_seconds / static_cast<double>(std::max<uint64_t>(1, chance.failures));
  // Two significant digits, but "100" instead of "1e+02".
  const auto percent = [](double share) { return share >= 0.995 ? "100" : absl::StrFormat("%.2g", 100 * share); };
  return absl::StrFormat("%d of %d seeds (%s to %s%%), %s%.3g CPU seconds each", chance.failures, chance.runs,
                         percent(chance.low()), percent(chance.high()), chance.failures == 0 ? "more than " : "", cost);
}

}  // namespace gyre
