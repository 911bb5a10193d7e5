#include "tools/trace/node_log.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sim/base/colors.h"
#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/base/file.h"
#include "sim/base/plain_words.h"
#include "tools/trace/log_line.h"

namespace gyre {
namespace {

constexpr size_t kWordsOfKind = 8;

struct Written {
  int64_t time = 0;
  uint64_t offset = 0;
};

// The lines of <node>.times.
std::vector<Written> ReadTimes(const std::string& path) {
  std::vector<Written> all;
  const absl::StatusOr<std::string> text = ReadFile(path);
  if (!text.ok()) return all;
  for (const absl::string_view line : absl::StrSplit(*text, '\n', absl::SkipEmpty())) {
    const std::pair<absl::string_view, absl::string_view> parts = absl::StrSplit(line, absl::MaxSplits(' ', 1));
    Written written;
    if (!absl::SimpleAtoi(parts.first, &written.time) || !absl::SimpleAtoi(parts.second, &written.offset)) return all;
    all.push_back(written);
  }
  return all;
}

void AddLines(const std::string& path, uint32_t node, std::vector<LogLine>* lines) {
  const std::vector<Written> times = ReadTimes(Concat(path, ".times"));
  const absl::StatusOr<std::string> log = ReadFile(Concat(path, ".log"));
  if (!log.ok()) return;
  size_t at = log->size() > kMostLogRead ? log->size() - kMostLogRead : 0;
  if (at > 0) at = std::min(log->find('\n', at), log->size() - 1) + 1;
  size_t next = 0;  // of `times`
  while (at < log->size()) {
    const size_t end = std::min(log->find('\n', at), log->size());
    while (next < times.size() && times[next].offset <= at) ++next;
    if (end > at) {
      const int64_t time = next == 0 ? 0 : times[next - 1].time;
      lines->push_back({Instant(time), node, WithoutColors(log->substr(at, end - at)), 0});
    }
    at = end + 1;
  }
}

}  // namespace

void ReplayNodeLog(const std::string& path, absl::FunctionRef<void(Instant time, std::string_view bytes)> written) {
  const std::vector<Written> times = ReadTimes(Concat(path, ".times"));
  const std::string log = ReadFile(Concat(path, ".log")).value_or("");
  for (size_t i = 0; i < times.size() && times[i].offset < log.size(); ++i) {
    const uint64_t end = i + 1 < times.size() ? times[i + 1].offset : log.size();
    written(Instant(times[i].time), std::string_view(log).substr(times[i].offset, end - times[i].offset));
  }
}

std::string AsText(const LogLine& line) { return LogLineInWords(line.text); }

std::vector<LogLine> ReadNodeLogs(const std::string& directory, const std::vector<std::string>& nodes) {
  std::vector<LogLine> lines;
  for (uint32_t node = 0; node < nodes.size(); ++node) {
    AddLines(Concat(directory, "/", nodes[node]), node, &lines);
  }
  std::stable_sort(lines.begin(), lines.end(), [](const LogLine& a, const LogLine& b) { return a.time < b.time; });
  absl::flat_hash_map<uint64_t, uint32_t> alike;  // looked up only
  std::vector<uint64_t> shapes;
  shapes.reserve(lines.size());
  for (LogLine& line : lines) {
    const std::string text = AsText(line);
    line.is_known = !MeaningOfLogLine(text).empty();
    shapes.push_back(Hash64(PlainWordsOf(text, kWordsOfKind)));
    ++alike[shapes.back()];
  }
  for (size_t i = 0; i < lines.size(); ++i) lines[i].alike = alike[shapes[i]];
  return lines;
}

}  // namespace gyre
