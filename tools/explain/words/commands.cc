// Test commands that failed.
#include "tools/explain/words/anomaly.h"

namespace gyre {
namespace {

constexpr AnomalyRow kCommandAnomalies[] = {
    {"command-failed", "{text command} failed: [{text failure.headline}]",
     "\nIt exited with status {status}. The end of its output:\n{output printed}"},
    {"command-failed", "{text command} [exited with status {status}]", ". The end of its output: {text printed}"},
    {"command-stopped", "no command finished: {text command} [was killed after {seconds} s]",
     ". The time limit is too short for this driver: raise --time-limit"},
    {"command-unfinished", "{text command} [did not finish within {seconds} s]",
     ". If it needs longer, raise --rpc-timeout. Its output is in node-logs."},
};

}  // namespace

AnomalyFamily CommandAnomalies() { return {kCommandAnomalies}; }

}  // namespace gyre
