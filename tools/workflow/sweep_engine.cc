#include "tools/workflow/sweep_engine.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <optional>
#include <span>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/interrupt.h"
#include "tools/base/progress.h"
#include "tools/explain/sweep_report.h"
#include "tools/search/sweep/db.h"
#include "tools/search/sweep/shell_command.h"
#include "tools/search/sweep/slurm.h"

namespace gyre {
namespace {

// A job that a node took with it is not requeued by Slurm, which waits minutes before it does: it is missing in the
// end, and is submitted once more like any that failed.
constexpr uint64_t kAttempts = 4;       // to do a job
constexpr uint64_t kJobs = 100;         // into which a sweep is cut, if --batch does not say it
constexpr int kPollMilliseconds = 500;  // from one look at what the jobs do to the next
constexpr std::chrono::minutes kMaxSilence{30};  // in which squeue fails and no job finishes

// A multiple of `block`, so that jobs do not repeat each other's starts.
uint64_t DefaultBatch(const SeedRange& seeds, uint64_t block) {
  return ((seeds.last - seeds.first) / kJobs / block + 1) * block;
}

class Elsewhere {
 public:
  Elsewhere(const ResolvedSweep& sweep, const Console& console)
      : options_(sweep.options),
        test_(sweep.test),
        console_(console),
        seeds_(*options_.seeds),
        batch_(options_.batch.value_or(DefaultBatch(seeds_, test_.config().seeds_per_start))),
        directory_(std::filesystem::absolute(options_.db + ".parts").string()) {}

  absl::Status Do() {
    std::error_code error;
    std::filesystem::create_directories(directory_, error);
    if (error) return absl::UnavailableError(Concat("cannot create ", directory_, ": ", error.message()));
    // The script has the values of secrets, which the parts must not keep.
    const absl::Cleanup remove_script = [this] { unlink(Script().c_str()); };
    if (absl::Status status = WriteScript(); !status.ok()) return status;
    absl::StatusOr<std::vector<uint64_t>> open = Gather();
    for (uint64_t attempt = 0; open.ok() && !open->empty() && attempt < kAttempts; ++attempt) {
      if (attempt > 0) {
        console_.Complain(Concat(open->size(), " jobs did not finish all of their seeds; retrying them."));
      }
      const absl::Status status = options_.engine == "slurm" ? RunBySlurm(*open) : RunByParallel(*open);
      open = Gather();
      progress_.Clear();
      if (!status.ok()) return status;
      if (Interrupted()) return absl::OkStatus();
    }
    if (!open.ok()) return open.status();
    if (open->empty()) return absl::OkStatus();
    return absl::UnavailableError(Concat("Gave up on ", open->size(), " jobs with unfinished seeds after ", kAttempts,
                                         " attempts; their output is in ", directory_, "."));
  }

 private:
  std::string PartOf(uint64_t job) const { return Concat(directory_, "/", batch_, "-", job, ".db"); }

  // What the parts have, put into the sweep's file; the jobs of which a seed is missing.
  absl::StatusOr<std::vector<uint64_t>> Gather() {
    absl::StatusOr<std::unique_ptr<SweepDb>> db = SweepDb::Open(options_.db);
    if (!db.ok()) return db.status();
    const uint64_t jobs = (seeds_.last - seeds_.first) / batch_ + 1;
    std::vector<uint64_t> missing(jobs, batch_);  // seeds, by job
    missing.back() = seeds_.last - seeds_.first + 1 - (jobs - 1) * batch_;
    for (uint64_t job = 0; job < jobs; ++job) {
      if (absl::Status status = Take(PartOf(job), **db); !status.ok()) return status;
    }
    SweepReport report(false);
    report.coverage().Expect(PossibleFaults(test_.config()));
    const absl::Status read = (*db)->ForEach([&](const SweepOutcome& outcome) {
      if (outcome.seed < seeds_.first || outcome.seed > seeds_.last) return;
      report.Add(outcome);
      --missing[(outcome.seed - seeds_.first) / batch_];
    });
    if (!read.ok()) return read;
    std::vector<uint64_t> open;
    for (uint64_t job = 0; job < jobs; ++job) {
      if (missing[job] > 0) open.push_back(job);
    }
    Show(report, open.size());
    return open;
  }

  void Show(const SweepReport& report, size_t open_jobs) {
    if (!ended_before_.has_value()) ended_before_ = report.count();
    const double seconds = std::chrono::duration<double>(Clock::now() - start_).count();
    progress_.ShowOrLog(absl::StrFormat(
        "%d of %d seeds, %.0f per hour, %d jobs left, %s", report.count(), seeds_.last - seeds_.first + 1,
        3600 * static_cast<double>(report.count() - *ended_before_) / seconds, open_jobs, report.Progress()));
  }

  static absl::Status Take(const std::string& path, SweepDb& db) {
    if (!Exists(path)) return absl::OkStatus();
    const absl::StatusOr<std::unique_ptr<SweepDb>> part = SweepDb::OpenExisting(path);
    // A job that was killed as it made its file has done nothing yet.
    if (!part.ok()) return absl::OkStatus();
    absl::StatusOr<std::string> config = (*part)->config();
    if (!config.ok()) return absl::OkStatus();
    if (absl::Status status = db.Claim(*config); !status.ok()) return status;
    absl::Status written;
    const absl::Status read =
        (*part)->ForEach([&](const SweepOutcome& outcome) { written.Update(db.Add(outcome).status()); });
    return read.ok() ? written : read;
  }

  // The variables that the nodes have from here, and PATH, by which programs are found: a login elsewhere has others,
  // and so other runs.
  std::string Variables() const {
    std::string text;
    const char* path = std::getenv("PATH");
    if (path != nullptr) text += Concat(" ", SingleQuoted(Concat("PATH=", path)));
    for (const auto& [name, value] : test_.config().program.env) {
      const char* here = std::getenv(name.c_str());
      if (name != "PATH" && here != nullptr && value == here) {
        text += Concat(" ", SingleQuoted(Concat(name, "=", value)));
      }
    }
    return text;
  }

  // A script that does the job whose number it is given. In a file, the command passes unchanged through the engines
  // and the shells on the way.
  absl::Status WriteScript() const {
    // Jobs that start in different hours must agree on --date now, and must not rebuild a program that others run.
    Settings job;
    const std::optional<Date>& date = test_.config().date;
    if (date.has_value()) job.push_back(OptionSetting::Of("date", ShowOption({}, *date).AsString()));
    if (!test_.spec().ValuesOf("prepare").empty()) job.push_back(OptionSetting::Of("prepare", "true"));
    job.insert(job.end(), {OptionSetting::Of("engine", "local"), OptionSetting::Of("batch", Concat(batch_)),
                           OptionSetting::Of("jobs", "1")});
    const Words words = test_.spec().With(job).ToWords();
    const auto dashes = std::find(words.begin(), words.end(), "--");
    std::string text = Concat("#!/bin/sh\nexec env JOB_COMPLETION_INDEX=\"$1\"", Variables(), " ",
                              SingleQuoted(std::filesystem::read_symlink("/proc/self/exe").string()), " sweep");
    for (auto word = words.begin(); word != dashes; ++word) text += Concat(" ", SingleQuoted(*word));
    text += Concat(" --db ", SingleQuoted(Concat(directory_, "/", batch_, "-")), "\"$1\".db");
    for (auto word = dashes; word != words.end(); ++word) text += Concat(" ", SingleQuoted(*word));
    text += Concat(" >>", SingleQuoted(Concat(directory_, "/job-")), "\"$1\".log 2>&1\n");
    return WriteFileAtomically(Script(), text);
  }

  std::string Script() const { return Concat(directory_, "/job.sh"); }

  // One array follows the other, so that --jobs and the cluster's limit on queued jobs hold for the whole sweep.
  absl::Status RunBySlurm(std::span<const uint64_t> jobs) {
    const uint64_t array_size = SlurmArraySize();
    while (!jobs.empty() && !Interrupted()) {
      const auto end = std::lower_bound(jobs.begin(), jobs.end(), jobs.front() + array_size);
      const std::span<const uint64_t> array(jobs.begin(), end);
      jobs = jobs.subspan(array.size());
      const absl::StatusOr<std::string> id = SubmitSlurmArray(Script(), array, options_.pool.jobs);
      if (!id.ok()) return Interrupted() ? absl::OkStatus() : id.status();
      progress_.Clear();
      console_.Print(Concat("Slurm job array ", *id, ": ", array.size(), " jobs of ", batch_, " seeds\n"));
      if (absl::Status status = WaitForArray(*id, array); !status.ok()) return status;
    }
    return absl::OkStatus();
  }

  // A busy controller makes squeue fail while the jobs keep running. Then their results show when they are done.
  absl::Status WaitForArray(const std::string& id, std::span<const uint64_t> jobs) {
    Clock::time_point last_news = Clock::now();
    size_t open_before = jobs.size();
    bool has_warned = false;
    while (true) {
      usleep(kPollMilliseconds * 1000);
      const absl::StatusOr<bool> is_queued = IsSlurmArrayQueued(id);
      if (Interrupted()) return CancelSlurmArray(id);
      if (is_queued.ok() && !*is_queued) return absl::OkStatus();
      const absl::StatusOr<std::vector<uint64_t>> all_open = Gather();
      if (!all_open.ok()) return all_open.status();
      const auto open = static_cast<size_t>(std::count_if(
          all_open->begin(), all_open->end(), [&](uint64_t job) { return job >= jobs.front() && job <= jobs.back(); }));
      if (is_queued.ok() || open != open_before) last_news = Clock::now();
      open_before = open;
      if (is_queued.ok()) continue;
      if (open == 0) return absl::OkStatus();
      if (!std::exchange(has_warned, true)) {
        progress_.Clear();
        console_.Complain(Concat("squeue failed (", is_queued.status().message(), "). Still waiting for the jobs."));
      }
      if (Clock::now() - last_news > kMaxSilence) {
        return absl::UnavailableError(Concat("squeue has failed for ", kMaxSilence.count(), " minutes. Job array ", id,
                                             " may still be running. When it has ended, run this command again."));
      }
    }
  }

  absl::Status RunByParallel(const std::vector<uint64_t>& jobs) {
    std::string command = "parallel --will-cite --halt never";
    if (options_.pool.jobs.has_value()) command += Concat(" --jobs ", *options_.pool.jobs);
    if (!options_.hosts.empty()) command += Concat(" --sshlogin ", SingleQuoted(options_.hosts), " --workdir .");
    // Whole commands: in a template for them GNU parallel would replace {} and its like, also in names of files.
    command += " :::";
    const std::string script = Concat("sh ", SingleQuoted(Script()), " ");
    for (const uint64_t job : jobs) command += Concat(" ", SingleQuoted(Concat(script, job)));
    const ChildResult ended = RunShellCommand(command);
    // Up to 101 it is how many of the jobs failed, as those do that find something.
    if (ended.status > 101 && !Interrupted()) {
      return absl::UnavailableError("GNU parallel could not run the jobs: see its output above.");
    }
    return absl::OkStatus();
  }

  using Clock = std::chrono::steady_clock;

  const SweepOptions& options_;
  const ResolvedTest& test_;
  const Console& console_;
  const SeedRange seeds_;
  const uint64_t batch_;
  const std::string directory_;
  StatusLine progress_{console_};
  const Clock::time_point start_ = Clock::now();
  std::optional<uint64_t> ended_before_;  // seeds, at the start
};

}  // namespace

absl::StatusOr<SeedRange> PartOf(const SeedRange& seeds, uint64_t batch) {
  for (const char* name : {"JOB_COMPLETION_INDEX", "SLURM_ARRAY_TASK_ID"}) {
    const char* text = std::getenv(name);
    uint64_t index = 0;
    if (text == nullptr) continue;
    if (!absl::SimpleAtoi(text, &index)) {
      return absl::InvalidArgumentError(Concat("--batch: ", name, " is not a number."));
    }
    if (index > (seeds.last - seeds.first) / batch) {
      return absl::InvalidArgumentError(
          Concat("--batch: there is no part ", index, " of seeds ", seeds.first, "-", seeds.last, " in batches of ",
                 batch, "."));
    }
    const uint64_t first = seeds.first + index * batch;
    return SeedRange{first, seeds.last - first < batch ? seeds.last : first + batch - 1};
  }
  return absl::InvalidArgumentError(
      "--batch: set JOB_COMPLETION_INDEX or SLURM_ARRAY_TASK_ID to select a batch of seeds.");
}

absl::Status SweepElsewhere(const ResolvedSweep& sweep, const Console& console) {
  CHECK(sweep.options.engine != "local");
  if (sweep.options.db.empty()) {
    return absl::InvalidArgumentError("--engine: a results file is required. Give one with --db.");
  }
  return Elsewhere(sweep, console).Do();
}

}  // namespace gyre
