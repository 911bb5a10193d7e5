// Operations that never succeeded, or too rarely.
#include "tools/explain/words/anomaly.h"

namespace gyre {
namespace {

constexpr AnomalyRow kSuccessAnomalies[] = {
    {"availability",
     "[only {ok-count} of {invoke-count}] operations succeeded, a fraction of {fraction}, where --availability asks "
     "for at least {at-least}"},
    {"hardly-any-success", "Hardly any operation succeeded: {alike} of {count} failed: {text failed}"},
    {"hardly-any-success",
     "Hardly any operation succeeded: {alike} of {count} ended without a known outcome: {text open}"},
    {"no-success",
     "[no {text f} operation succeeded] of {count}, too few to tell why: run more of them (--time-limit, --rate).",
     " A cas fails where its key has another value, and of the other operations {others-ok} of {others} succeeded"},
    {"no-success", "[no {text f} operation succeeded]: {alike} of {count} failed: {text failed}"},
    {"no-success", "[no {text f} operation succeeded]: {alike} of {count} ended without a known outcome: {text open}"},
    {"no-success", "[no operation succeeded]: {alike} of {count} failed: {text failed}"},
    {"no-success", "[no operation succeeded]: {alike} of {count} ended without a known outcome: {text open}"},
    {"nothing-read", "None of {count} reads returned anything"},
};

}  // namespace

AnomalyFamily SuccessAnomalies() { return {kSuccessAnomalies}; }

}  // namespace gyre
