#include "tools/store/committed_files.h"

#include <openssl/evp.h>

#include <array>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"
#include "sim/base/child_process.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"

namespace gyre {

CommittedFiles::CommittedFiles(const std::string& checkout) {
  if (!Exists(checkout + "/.git") || IsHome(checkout)) return;
  const ChildResult git = RunChild({"git", "-C", checkout, "ls-tree", "-rz", "HEAD"}, kNullFd);
  for (const absl::string_view line : absl::StrSplit(git.out, '\0', absl::SkipEmpty())) {
    // The mode, the type, the object id and the path.
    const std::vector<std::string> fields = absl::StrSplit(line, absl::MaxSplits(absl::ByAnyChar(" \t"), 3));
    if (fields.size() < 4) continue;
    const std::string path = Concat(checkout, "/", fields[3]);
    if (fields[1] == "blob") blobs_[path] = fields[2];
    if (fields[1] == "commit") blobs_.merge(CommittedFiles(path).blobs_);
  }
}

bool CommittedFiles::Has(const std::string& path, std::string_view content) const {
  constexpr size_t kSha1Digits = 40;
  const auto blob = blobs_.find(path);
  if (blob == blobs_.end()) return false;
  const std::string object = Concat("blob ", content.size(), std::string(1, '\0'), content);
  std::array<unsigned char, EVP_MAX_MD_SIZE> id = {};
  unsigned size = 0;
  EVP_Digest(object.data(), object.size(), id.data(), &size,
             blob->second.size() == kSha1Digits ? EVP_sha1() : EVP_sha256(), nullptr);
  return blob->second == absl::BytesToHexString({reinterpret_cast<const char*>(id.data()), size});
}

}  // namespace gyre
