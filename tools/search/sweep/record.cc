#include "tools/search/sweep/record.h"

#include <algorithm>
#include <fstream>
#include <utility>

#include "absl/strings/match.h"
#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/base/json.h"
#include "tools/run/run_files.h"
#include "tools/store/store.h"

namespace gyre {
namespace {

constexpr int kFormat = 1;

const char* StateOf(ExitStatus status) {
  switch (status) {
    case ExitStatus::kValid: return "valid";
    case ExitStatus::kInvalid: return "invalid";
    case ExitStatus::kUnknown: return "unknown";
    default: return "broken";
  }
}

}  // namespace

std::string SettingsDigest(RunConfig config) {
  config.seed = 0;
  return DigestOf(ConfigToJson(config).Dump()).Hex();
}

bool WasVariedBySweep(const std::string& store, const RunConfig& config) {
  constexpr size_t kMaxSweeps = 20;
  const std::string directory = Concat(store, "/", kSweepsDirectory);
  const std::vector<std::string> names = ListDirectory(directory).value_or(std::vector<std::string>());
  const Json settings = SettingsDigest(config);
  const auto last = static_cast<ptrdiff_t>(std::min(names.size(), kMaxSweeps));
  return std::any_of(names.end() - last, names.end(), [&](const std::string& name) {
    std::ifstream file(Concat(directory, "/", name));
    std::string line;
    std::getline(file, line);
    const Json head = ParseJson(line).value_or(Json());
    const Json *varies = head.Find("varies"), *first = head.Find("first"), *end = head.Find("last");
    return varies != nullptr && *varies == settings && first != nullptr && IsCount(*first) && end != nullptr &&
           IsCount(*end) && first->AsUint() <= config.seed && config.seed <= end->AsUint();
  });
}

absl::StatusOr<std::unique_ptr<SweepRecord>> SweepRecord::Create(const std::string& store,
                                                                 const SweepSubject& subject) {
  absl::StatusOr<std::unique_ptr<AppendFile>> file = CreateSweepFile(store, subject.workload);
  if (!file.ok()) return file.status();
  const Json first = Json::ObjectOf({{"gyre-sweep", kFormat},
                                     {"workload", subject.workload},
                                     {"program", subject.program},
                                     {"settings", subject.settings},
                                     {"first", subject.seeds.first},
                                     {"last", subject.seeds.last},
                                     {"command", subject.command},
                                     {"varies", subject.varies},
                                     {"version", subject.version}});
  (*file)->Append(first.Dump() + "\n");
  if (absl::Status status = (*file)->Flush(); !status.ok()) return status;
  return std::unique_ptr<SweepRecord>(new SweepRecord(store, *std::move(file)));
}

absl::Status SweepRecord::Add(const SweepOutcome& outcome, Json exercised) {
  Json line = Json::ObjectOf({{"seed", outcome.seed}, {"state", StateOf(outcome.status)}});
  if (IsFailure(outcome)) {
    line.Set("group", GroupOf(outcome));
    line.Set("text", outcome.text);
    line.Set("replay", outcome.replay);
    const std::string within = Concat(store_, "/");
    const std::string& run = outcome.summary.store;
    if (absl::StartsWith(run, within)) line.Set("run", run.substr(within.size()));
  }
  if (!exercised.is_null()) line.Set("exercised", std::move(exercised));
  file_->Append(line.Dump() + "\n");
  return file_->Flush();
}

}  // namespace gyre
