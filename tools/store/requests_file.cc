#include "tools/store/requests_file.h"

#include "absl/strings/str_replace.h"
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
  for (const ServiceCall& call : calls) {
    for (const std::string& value : call.masked_values) masker->Add(value);
  }
  for (ServiceCall& call : calls) {
    for (std::string* text : {&call.request, &call.request_body, &call.response, &call.response_body}) {
      call.has_credentials |= masker->Mask(text);
      for (const Secret& secret : secrets) {
        call.has_credentials |= absl::StrReplaceAll({{secret.value, ToAbsl(kMasked)}}, text) > 0;
      }
    }
  }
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
