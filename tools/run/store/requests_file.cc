#include "tools/run/store/requests_file.h"

#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "tools/run/run_files.h"
#include "tools/trace/reassembly.h"
#include "tools/wire/credentials.h"

namespace gyre {

absl::Status WriteRequestsFile(const std::string& directory, const Payloads& payloads,
                               const std::vector<Secret>& secrets) {
  const absl::StatusOr<std::unique_ptr<Trace>> trace = ReadTrace(Concat(directory, "/", kJournalFile));
  if (!trace.ok()) return trace.status();
  std::vector<std::pair<std::string, std::string>> masks;
  masks.reserve(secrets.size());
  for (const Secret& secret : secrets) masks.emplace_back(secret.value, kMasked);
  std::vector<ServiceCall> calls = DecodeServiceCalls(**trace, payloads);
  for (ServiceCall& call : calls) {
    for (std::string* text : {&call.request, &call.request_body, &call.response, &call.response_body}) {
      call.has_credentials |= absl::StrReplaceAll(masks, text) > 0;
    }
  }
  return WriteServiceCalls(Concat(directory, "/", kRequestsFile), calls, **trace);
}

}  // namespace gyre
