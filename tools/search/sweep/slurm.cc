#include "tools/search/sweep/slurm.h"

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/search/sweep/shell_command.h"

namespace gyre {
namespace {

// The number in "MaxArraySize    = 1001" or "max_array_tasks=1000".
std::optional<uint64_t> SettingIn(const std::string& config, std::string_view name) {
  const size_t found = config.find(name);
  if (found == std::string::npos) return std::nullopt;
  const size_t begin = std::min(config.find_first_not_of(" =", found + name.size()), config.size());
  uint64_t number = 0;
  const std::from_chars_result read = std::from_chars(config.data() + begin, config.data() + config.size(), number);
  return read.ec == std::errc() ? std::optional(number) : std::nullopt;
}

// "0-3,7": the distance of each job from the first one.
std::string TaskIndexes(std::span<const uint64_t> jobs) {
  std::string text;
  for (size_t first = 0; first < jobs.size();) {
    size_t last = first;
    while (last + 1 < jobs.size() && jobs[last + 1] == jobs[last] + 1) ++last;
    text += Concat(text.empty() ? "" : ",", jobs[first] - jobs[0]);
    if (last > first) text += Concat("-", jobs[last] - jobs[0]);
    first = last + 1;
  }
  return text;
}

}  // namespace

uint64_t SlurmArraySize() {
  constexpr uint64_t kDefault = 1001;
  constexpr uint64_t kMax = 20'000;  // so that any list of indexes fits into one argument of 128 KiB
  const std::string config = RunShellCommand("scontrol show config 2>/dev/null").out;
  const uint64_t indexes = SettingIn(config, "MaxArraySize").value_or(kDefault);
  return std::clamp<uint64_t>(std::min(indexes, SettingIn(config, "max_array_tasks").value_or(indexes)), 1, kMax);
}

absl::StatusOr<std::string> SubmitSlurmArray(const std::string& script, std::span<const uint64_t> jobs,
                                             std::optional<uint64_t> at_once) {
  CHECK(!jobs.empty() && std::ranges::is_sorted(jobs));
  const std::string task = Concat("exec sh ", SingleQuoted(script), " $((SLURM_ARRAY_TASK_ID + ", jobs[0], "))");
  const ChildResult submitted = RunShellCommand(
      Concat("sbatch --parsable --no-requeue --job-name=gyre --output=/dev/null --array=", TaskIndexes(jobs),
             at_once ? Concat("%", *at_once) : "", " --wrap ", SingleQuoted(task)));
  // "17", or "17;cluster"
  std::string id(absl::StripAsciiWhitespace(submitted.out.substr(0, submitted.out.find(';'))));
  uint64_t number = 0;
  if (submitted.status == 0 && absl::SimpleAtoi(id, &number)) return id;
  return absl::UnavailableError("Slurm rejected the job array: see sbatch's output above.");
}

absl::StatusOr<bool> IsSlurmArrayQueued(const std::string& id) {
  const ChildResult queue = RunShellCommand(Concat("squeue --noheader --array --jobs=", id, " --format=%i 2>&1"));
  if (queue.status == 0) {
    // Other lines are warnings.
    const std::vector<std::string> lines = absl::StrSplit(queue.out, '\n');
    return std::any_of(lines.begin(), lines.end(), [&](const std::string& line) { return line.starts_with(id); });
  }
  // Slurm forgets a job MinJobAge after its end.
  if (queue.out.contains("Invalid job id specified")) return false;
  return absl::UnavailableError(EscapeForTerminal(JoinedLines(queue.out)));
}

absl::Status CancelSlurmArray(const std::string& id) {
  // After Ctrl-C, RunShellCommand would terminate scancel at once.
  if (WaitForChild(StartChild({"scancel", id})) == 0) return absl::OkStatus();
  return absl::UnavailableError(Concat("Interrupted, but scancel ", id, " failed: the jobs may still be running."));
}

}  // namespace gyre
