// Reads the reports that the sanitizers of GCC and Clang print, and those of Go's race detector. Any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace gyre {

// Splits what a sanitizer's runtime writes, in one thread and to one file, into the texts of its reports.
class SanitizerStream {
 public:
  // Both append the reports that they complete.
  void Add(std::string_view bytes, std::vector<std::string>* reports);
  void End(std::vector<std::string>* reports);

  bool is_empty() const { return line_.empty() && report_.empty(); }

 private:
  void AddLine(std::string_view line, std::vector<std::string>* reports);

  std::string line_;    // not yet complete
  std::string report_;  // from its heading on
};

struct SanitizerReport {
  std::string tool;      // "AddressSanitizer"; empty for Go's race detector
  std::string defect;    // "heap-use-after-free", without the values of this run
  std::string line;      // "cache.c:12", the innermost line outside of libraries; empty without debug information
  std::string function;  // of that line. For a race, it does not depend on which access came first.
  std::string text;
};

// For both, `text` is a report of a SanitizerStream.
SanitizerReport ReadSanitizerReport(std::string_view text);
bool IsGoRaceReport(std::string_view text);
bool IsMinimalReport(std::string_view text);  // of -fsanitize-minimal-runtime

}  // namespace gyre
