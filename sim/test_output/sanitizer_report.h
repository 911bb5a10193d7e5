// Reads the reports that the sanitizers of GCC and Clang print. Pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace gyre {

struct SanitizerReport {
  std::string tool;      // "AddressSanitizer"
  std::string defect;    // "heap-use-after-free", without the values of this run
  std::string line;      // "cache.c:12", the innermost line outside of libraries; empty without debug information
  std::string function;  // of that line. For a race, it does not depend on which access came first.
  std::string text;
};

// Whether these bytes of a log may complete a report.
bool MayEndSanitizerReport(std::string_view bytes);

// The first report that ends in the last `new_bytes` of the log.
std::optional<SanitizerReport> SanitizerReportIn(std::string_view log, size_t new_bytes);

}  // namespace gyre
