#include "tools/containers/compose/setup_signal.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <set>
#include <string>
#include <string_view>
#include <system_error>

#include "absl/types/span.h"
#include "sim/base/concat.h"
#include "sim/base/mapped_file.h"
#include "sim/base/scoped_fd.h"
#include "tools/containers/compose/container_files.h"

namespace gyre::compose {
namespace {

using SetupMarks = absl::Span<const std::string_view>;

// A jar compresses its classes, but not their names.
constexpr std::string_view kSdkMarks[] = {"antithesis_setup", "com/antithesis/sdk/"};
// The SDKs' functions. Unrelated programs use these names too, so they count only in a service's own command.
constexpr std::string_view kCallMarks[] = {"setup_complete", "setup-complete", "setupComplete"};

bool HasMark(std::string_view text, SetupMarks marks) {
  return std::ranges::any_of(marks, [&](std::string_view mark) {
    return !text.empty() && memmem(text.data(), text.size(), mark.data(), mark.size()) != nullptr;
  });
}

bool FileHasMark(const std::string& path, bool is_command) {
  constexpr off_t kMaxScriptBytes = 1 << 20;
  struct stat status{};
  if (stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return false;
  const ScopedFd descriptor(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  const MappedFile file(descriptor.get(), static_cast<size_t>(status.st_size));
  if (!file.ok()) return false;
  const std::string_view text(reinterpret_cast<const char*>(file.bytes().data()), file.bytes().size());
  return HasMark(text, kSdkMarks) || (is_command && status.st_size <= kMaxScriptBytes && HasMark(text, kCallMarks));
}

bool TreeHasMark(const std::string& root) {
  namespace fs = std::filesystem;
  std::error_code error;
  for (fs::recursive_directory_iterator each(root, fs::directory_options::skip_permission_denied, error), end;
       !error && each != end; each.increment(error)) {
    std::error_code ignored;
    if (!each->is_symlink(ignored) && FileHasMark(each->path(), false)) return true;
  }
  return FileHasMark(root, false);
}

bool CommandHasMark(const ContainerNode& node) {
  const ContainerFiles files(node.container.root, node.container.mounts);
  const auto has_mark = [&](const std::string& word) {
    const std::string path = word.starts_with('/') ? word : Concat(node.container.directory, "/", word);
    return HasMark(word, kSdkMarks) || HasMark(word, kCallMarks) || FileHasMark(files.Find(path).value_or(""), true);
  };
  return has_mark(node.program.bin) || std::ranges::any_of(node.program.args, has_mark);
}

}  // namespace

bool CanSignalSetup(const std::vector<ContainerNode>& nodes) {
  if (std::ranges::any_of(nodes, CommandHasMark)) return true;
  if (std::ranges::all_of(nodes, [](const ContainerNode& node) { return node.container.test_commands.empty(); })) {
    return false;
  }
  std::set<std::string> trees;
  for (const ContainerNode& node : nodes) {
    trees.insert(node.container.root);
    for (const Mount& mount : node.container.mounts) {
      if (mount.kind == Mount::Kind::kFiles) trees.insert(mount.source);
      if (HasMark(mount.content, kSdkMarks)) return true;
    }
  }
  return std::ranges::any_of(trees, TreeHasMark);
}

}  // namespace gyre::compose
