// The stories of a stored run. One thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/history/op.h"
#include "tools/explain/story/evidence.h"
#include "tools/explain/story/story.h"
#include "tools/store/run_record.h"

namespace gyre {

class Shrinker;

struct ToldRun {
  RunRecord record;
  History history;                      // if it was not given
  std::unique_ptr<Trace> trace;  // if it was not given
  std::unique_ptr<Evidence> evidence;   // borrows the above
  std::vector<Story> stories;          // what is to be looked at first comes first; none: nothing is wrong
};

// Of the run in `directory`. Errors name the file that cannot be read. `trace` and `history`: of its files, if the
// caller has them; they are borrowed. A journal that is missing leaves out what it would tell.
absl::StatusOr<std::unique_ptr<ToldRun>> TellRun(const std::string& directory, const Trace* trace = nullptr,
                                                 const History* history = nullptr);

// All stories of the run in `directory`, as the web page takes them (story_json.h). They are read from its story.json,
// if it has one. `trace` and `history` as above.
absl::StatusOr<std::string> StoriesOf(const std::string& directory, const Trace* trace = nullptr,
                                      const History* history = nullptr);
// The same only from that file. NotFound: it is missing, damaged or of another version.
absl::StatusOr<std::string> StoredStoriesOf(const std::string& directory);
// Writes that file: for runs whose stories take so long that a page should not wait for them.
absl::Status WriteStories(const std::string& directory);
// Writes it again, if the run has one.
absl::Status UpdateStories(const std::string& directory);

// Writes the cause.json of the run in `directory`.
absl::Status WriteCause(const std::string& directory, const Cause& cause);
// The same for the pauses that the run needs.
absl::Status WritePauses(const std::string& directory, const PauseCause& cause);
// Records which items of its best run the shrinker has tried to remove. `directory` has that run.
absl::Status WriteTestedItems(const std::string& directory, const Shrinker& shrinker);

}  // namespace gyre
