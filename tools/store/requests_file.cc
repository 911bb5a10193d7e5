#include "tools/store/requests_file.h"

#include <algorithm>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/run/run_files.h"
#include "tools/trace/reassembly.h"

namespace gyre {

absl::Status WriteRequestsFile(const std::string& directory, const Payloads& payloads,
                               const std::vector<Secret>& secrets, ValueMasker* masker) {
  const absl::StatusOr<std::unique_ptr<Trace>> trace = ReadTrace(Concat(directory, "/", kJournalFile));
  if (!trace.ok()) return trace.status();
  auto [calls, gaps] = DecodeTraffic(**trace, payloads);
  MaskCalls(secrets, masker, &calls);
  absl::Status status = WriteServiceCalls(Concat(directory, "/", kRequestsFile), calls, **trace);
  status.Update(WriteTrafficGaps(Concat(directory, "/", kGapsFile), gaps, **trace));
  if (std::ranges::none_of(calls, &ServiceCall::has_credentials)) return status;
  const std::string logs = Concat(directory, "/", kNodeLogs, "/");
  for (const std::string& name : ListDirectory(logs).value_or(std::vector<std::string>())) {
    if (!name.ends_with(".log")) continue;
    std::string text = ReadFile(logs + name).value_or("");
    if (masker->Mask(&text, MaskStyle::kSameLength)) status.Update(WriteFileAtomically(logs + name, text));
  }
  return status;
}

}  // namespace gyre
