#include "tools/search/sweep/bookmark.h"

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/run/run_files.h"
#include "tools/search/sweep/read_files.h"

namespace gyre {

SweepBookmark::SweepBookmark(const FoundBy& by, const SweepOptions& options, const std::string& programs) {
  const std::string test = Concat(by.directory, "\n", by.test, "\n", absl::StrJoin(by.words, "\n"));
  path_ = Concat(options.place.store, "/", kSweepsDirectory, "/.next-", DigestOf(test).Hex().substr(0, 8));
  version_ = Concat(kRules, " ", by.definition, " ", programs);
  const Json stored = ParseJson(ReadFile(path_).value_or("")).value_or(Json());
  const Json *version = stored.Find("version"), *files = stored.Find("files"), *next = stored.Find("next");
  if (version == nullptr || *version != Json(version_) || files == nullptr || !files->is_object()) return;
  if (next == nullptr || !IsCount(*next) || next->AsUint() >= options.seeds->last) return;
  ReadFiles read;
  read.Add(*files);
  if (!read.CheckUnchanged(path_).ok()) return;
  files_ = *files;
  next_ = next->AsUint();
}

void SweepBookmark::Add(const SweepOutcome& outcome) {
  const bool is_done = !IsNewFailure(outcome) || !outcome.saved_as.empty() || outcome.status == ExitStatus::kUnknown;
  if (is_done && outcome.seed == next_) ++next_;
  if (!outcome.files.is_object()) return;
  for (const auto& [path, hash] : outcome.files.AsObject()) {
    // A new log or seed file changes the listing of a directory, but not the program.
    if (!IsDirectory(path)) files_.Set(path, hash);
  }
}

void SweepBookmark::Write() const {
  const Json json = Json::ObjectOf({{"version", version_}, {"next", next_}, {"files", files_}});
  WriteFileAtomically(path_, json.Dump()).IgnoreError();
}

}  // namespace gyre
