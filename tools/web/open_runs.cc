#include "tools/web/open_runs.h"

#include <sys/stat.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "sim/base/concat.h"
#include "sim/history/history_files.h"
#include "tools/explain/told_run.h"
#include "tools/run/run.h"
#include "tools/run/run_files.h"
#include "tools/store/run_record.h"

namespace gyre {
namespace {

constexpr size_t kKept = 6;
constexpr std::chrono::milliseconds kWait{400};

std::string JournalOf(const std::string& directory) { return Concat(directory, "/", kJournalFile); }

// `gyre bisect` adds files to a finished run, which changes only its directory.
std::pair<int64_t, int64_t> VersionOf(const std::string& directory) {
  struct stat journal{};
  struct stat files{};
  if (stat(JournalOf(directory).c_str(), &journal) != 0 || stat(directory.c_str(), &files) != 0) return {-1, -1};
  const auto ns = [](const timespec& time) { return time.tv_sec * 1'000'000'000 + time.tv_nsec; };
  return {journal.st_size, std::max(ns(journal.st_mtim), ns(files.st_mtim))};
}

}  // namespace

OpenRun::OpenRun(std::string directory)
    : directory_(std::move(directory)), version_(VersionOf(directory_)), builder_([this] {
        absl::StatusOr<std::unique_ptr<Trace>> trace =
            ReadTrace(JournalOf(directory_), &progress_);
        {
          const std::lock_guard<std::mutex> lock(mutex_);
          trace_ = std::move(trace);
          ready_.notify_all();
        }
        // The page is about to ask for them.
        if (trace_->ok() && !progress_.cancelled) Stories(***trace_).IgnoreError();
      }) {}

OpenRun::~OpenRun() {
  progress_.cancelled = true;
  builder_.join();
}

absl::StatusOr<const Trace*> OpenRun::GetTrace() {
  std::unique_lock<std::mutex> lock(mutex_);
  if (!ready_.wait_for(lock, kWait, [this] { return trace_.has_value(); })) return nullptr;
  if (!trace_->ok()) return trace_->status();
  return (*trace_)->get();
}

double OpenRun::progress() const {
  return static_cast<double>(progress_.done.load()) / static_cast<double>(progress_.all.load());
}

absl::StatusOr<const History*> OpenRun::GetHistory() {
  const std::lock_guard<std::mutex> lock(history_mutex_);
  if (!history_.has_value()) history_ = ReadHistory(Concat(directory_, "/history.jsonl"));
  if (!history_->ok()) return history_->status();
  return &**history_;
}

CheckOptions OpenRun::Clients() const {
  const absl::StatusOr<RunRecord> record = ReadRecord(directory_);
  return record.ok() ? CheckOptionsOf(record->config) : CheckOptions();
}

Wording OpenRun::GetWording() const {
  const absl::StatusOr<RunRecord> record = ReadRecord(directory_);
  return record.ok() ? WordingOf(record->config) : Wording();
}

absl::StatusOr<std::string> OpenRun::Stories(const Trace& trace) {
  const std::lock_guard<std::mutex> lock(stories_mutex_);
  if (!stories_.empty()) return stories_;
  const absl::StatusOr<const History*> history = GetHistory();
  if (!history.ok()) return history.status();
  absl::StatusOr<std::string> stories = StoriesOf(directory_, &trace, *history);
  if (stories.ok()) stories_ = *stories;
  return stories;
}

bool OpenRun::Fresh() const { return version_ == VersionOf(directory_); }

std::shared_ptr<OpenRun> OpenRuns::Open(const std::string& directory) {
  const std::lock_guard<std::mutex> lock(mutex_);
  const auto found = std::find_if(runs_.begin(), runs_.end(), [&](const auto& run) { return run.first == directory; });
  if (found != runs_.end() && found->second->Fresh()) {
    runs_.splice(runs_.begin(), runs_, found);
    return runs_.front().second;
  }
  if (found != runs_.end()) runs_.erase(found);
  runs_.emplace_front(directory, std::make_shared<OpenRun>(directory));
  if (runs_.size() > kKept) runs_.pop_back();
  return runs_.front().second;
}

}  // namespace gyre
