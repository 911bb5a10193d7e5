#include "tools/base/signal_name.h"

#include <csignal>
#include <cstring>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"

namespace gyre {

std::optional<uint32_t> ParseSignal(const std::string& text) {
  const std::string upper = absl::AsciiStrToUpper(text);
  const absl::string_view name = absl::StripPrefix(upper, "SIG");
  for (int signal = 1; signal <= SIGRTMAX; ++signal) {
    const char* const known = sigabbrev_np(signal);
    const bool is_real_time = signal >= SIGRTMIN && name == absl::StrCat("RTMIN+", signal - SIGRTMIN);
    if (name == absl::StrCat(signal) || is_real_time || (known != nullptr && name == known)) return signal;
  }
  return std::nullopt;
}

}  // namespace gyre
