#include "tools/search/sweep/line_coverage.h"

#include <cstdlib>
#include <filesystem>
#include <utility>

#include "sim/base/concat.h"
#include "sim/host/host.h"

namespace gyre {
namespace {

std::string HostPathOf(const std::string& seen, const RunConfig& config) {
  std::string path = std::filesystem::path(seen).lexically_normal();
  std::map<std::string, std::string, std::greater<>> sources;  // by target, the innermost first
  for (const std::string& file : config.files) sources[Concat(kNodeDirectory, file.substr(file.rfind('/')))] = file;
  for (const NodeConfig& node : config.nodes) {
    if (!node.container.has_value()) continue;
    for (const Mount& mount : node.container->mounts) {
      if (mount.kind == Mount::Kind::kFiles) sources[mount.target] = mount.source;
    }
  }
  for (const auto& [target, source] : sources) {
    if (path == target || path.starts_with(target + "/")) return source + path.substr(target.size());
  }
  return path;
}

}  // namespace

// A line that was not reached is negative.
Json NewLines(const LineReport& before, const LineReport& now) {
  Json::Object files;
  for (const auto& [path, lines] : now.files) {
    if (const auto known = before.files.find(path); known != before.files.end() && known->second == lines) continue;
    Json::Array numbers;
    for (const auto& [number, is_reached] : lines) numbers.emplace_back(is_reached ? number : -number);
    files.emplace_back(path, std::move(numbers));
  }
  return Json::ObjectOf({{"files", std::move(files)},
                         {"without_lines", Json::Array(now.without_lines.begin(), now.without_lines.end())},
                         {"misplaced", Json::Array(now.misplaced.begin(), now.misplaced.end())},
                         {"given_up", Json::Array(now.given_up.begin(), now.given_up.end())}});
}

void MergeLines(const Json& added, LineReport* report) {
  for (const auto& [path, numbers] : added.Find("files")->AsObject()) {
    LineReport::Lines& lines = report->files[path];
    for (const Json& number : numbers.AsArray()) lines[std::abs(number.AsInt())] |= number.AsInt() > 0;
  }
  for (const Json& path : added.Find("without_lines")->AsArray()) report->without_lines.insert(path.AsString());
  for (const Json& path : added.Find("misplaced")->AsArray()) report->misplaced.insert(path.AsString());
  for (const Json& path : added.Find("given_up")->AsArray()) report->given_up.insert(path.AsString());
}

LineReport WithHostPaths(LineReport report, const RunConfig& config) {
  for (const auto& [path, lines] : std::exchange(report.files, {})) {
    LineReport::Lines& merged = report.files[HostPathOf(path, config)];
    for (const auto& [number, is_reached] : lines) merged[number] |= is_reached;
  }
  return report;
}

std::string ToLcov(const LineReport& report) {
  std::string text;
  for (const auto& [path, lines] : report.files) {
    if (path.contains('\n')) continue;  // the format has no escapes
    text += Concat("TN:\nSF:", path, "\n");
    int64_t reached = 0;
    for (const auto& [number, is_reached] : lines) {
      text += Concat("DA:", number, is_reached ? ",1\n" : ",0\n");
      reached += is_reached ? 1 : 0;
    }
    text += Concat("LF:", lines.size(), "\nLH:", reached, "\nend_of_record\n");
  }
  return text;
}

}  // namespace gyre
