#include "tools/store/requests_file.h"

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/run/run_files.h"
#include "tools/secrets/masking.h"
#include "tools/trace/reassembly.h"

namespace gyre {

absl::Status WriteRequestsFile(const std::string& directory, const Payloads& payloads,
                               const std::vector<Secret>& secrets, ValueMasker* masker) {
  const absl::StatusOr<std::unique_ptr<Trace>> trace = ReadTrace(Concat(directory, "/", kJournalFile));
  if (!trace.ok()) return trace.status();
  std::vector<ServiceCall> calls = DecodeServiceCalls(**trace, payloads);
  MaskCalls(secrets, masker, &calls);
  return WriteServiceCalls(Concat(directory, "/", kRequestsFile), calls, **trace);
}

absl::Status MaskNodeLogs(const std::string& directory, const ValueMasker& masker) {
  absl::Status status;
  const std::string logs = Concat(directory, "/", kNodeLogs, "/");
  for (const std::string& name : ListDirectory(logs).value_or(std::vector<std::string>())) {
    if (masker.empty() || !name.ends_with(".log")) continue;
    std::string text = ReadFile(logs + name).value_or("");
    if (masker.MaskInPlace(&text)) status.Update(WriteFileAtomically(logs + name, text));
  }
  return status;
}

}  // namespace gyre
