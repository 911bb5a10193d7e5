#include "tools/containers/compose/build_context.h"

#include <fnmatch.h>
#include <sys/stat.h>

#include <algorithm>
#include <deque>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/containers/compose/place.h"

namespace gyre::compose {
namespace {

// The result is only a warning, so a huge context is not worth a slow start.
constexpr size_t kMaxFiles = 50'000;
constexpr const char* kRarelyBuilt[] = {".*",      "*.db",  "*.db-*",      "*.db.parts", "*.log",       "*.tar",
                                        "*.tar.*", "*.tgz", "__pycache__", "gyre.toml",  "node_modules"};

// The patterns of a .dockerignore. The last pattern that matches a path decides.
class IgnoreFile {
 public:
  explicit IgnoreFile(const std::string& text) {
    for (absl::string_view line : absl::StrSplit(text, '\n', absl::SkipWhitespace())) {
      line = absl::StripAsciiWhitespace(line);
      if (line[0] == '#') continue;
      const bool is_exception = line[0] == '!';
      patterns_.push_back({NormalPath(std::string(line.substr(is_exception ? 1 : 0))), is_exception});
      has_exceptions_ = has_exceptions_ || is_exception;
    }
  }

  // `path` begins with a slash, which stands for the context. A pattern for a directory matches all files in it.
  bool Ignores(const std::string& path) const {
    const auto last = std::find_if(patterns_.rbegin(), patterns_.rend(),
                                   [&](const Pattern& pattern) { return Matches(pattern.text, path); });
    return last != patterns_.rend() && !last->is_exception;
  }
  // If so, an ignored directory can have files that are not ignored.
  bool has_exceptions() const { return has_exceptions_; }

 private:
  struct Pattern {
    std::string text;
    bool is_exception;
  };

  static bool Matches(std::string pattern, const std::string& path) {
    const size_t stars = pattern.find("/**/");
    if (stars != std::string::npos) {
      // "**" stands for one directory or more here, and for none below.
      if (fnmatch(pattern.c_str(), path.c_str(), FNM_LEADING_DIR) == 0) return true;
      pattern.erase(stars, 3);
    }
    return fnmatch(pattern.c_str(), path.c_str(), FNM_PATHNAME | FNM_LEADING_DIR) == 0;
  }

  std::vector<Pattern> patterns_;
  bool has_exceptions_ = false;
};

bool IsRarelyBuilt(const std::string& name) {
  return std::any_of(std::begin(kRarelyBuilt), std::end(kRarelyBuilt),
                     [&](const char* pattern) { return fnmatch(pattern, name.c_str(), 0) == 0; });
}

bool IsStoreOfRuns(const std::string& directory) {
  return Exists(Concat(directory, "/latest/run.json")) || IsDirectory(Concat(directory, "/sweeps"));
}

}  // namespace

std::string FindNewerFile(const std::string& context, int64_t built, const std::set<std::string>& skipped) {
  const IgnoreFile ignore(ReadFile(Concat(context, "/.dockerignore")).value_or(""));
  size_t seen = 0;
  for (std::deque<std::string> directories = {""}; !directories.empty(); directories.pop_front()) {
    const std::string& directory = directories.front();
    for (const std::string& name : ListDirectory(context + directory).value_or(std::vector<std::string>())) {
      if (++seen > kMaxFiles) return "";
      const std::string path = Concat(directory, "/", name);
      const std::string absolute = context + path;
      struct stat status = {};
      if (IsRarelyBuilt(name) || skipped.contains(absolute) || lstat(absolute.c_str(), &status) != 0) continue;
      const bool is_ignored = ignore.Ignores(path) && path != "/Dockerfile";
      if (!S_ISDIR(status.st_mode)) {
        if (!is_ignored && status.st_mtime > built) return path.substr(1);
      } else if ((!is_ignored || ignore.has_exceptions()) && !IsStoreOfRuns(absolute)) {
        directories.push_back(path);
      }
    }
  }
  return "";
}

}  // namespace gyre::compose
