// Operations that never succeeded, too rarely, or at too high a cost.
#include "tools/explain/words/anomaly.h"

namespace gyre {
namespace {

constexpr AnomalyRow kSuccessAnomalies[] = {
    {"availability",
     "[only {ok-count} of {invoke-count}] operations succeeded ({fraction}), but --availability requires at least "
     "{at-least}"},
    {"hardly-any-success", "Almost no operations succeeded: {alike} of {count} failed: {text failed}"},
    {"hardly-any-success", "Almost no operations succeeded: {alike} of {count} had an unknown outcome: {text open}"},
    {"limit-exceeded", "[{text figure} was {text measured}], but the test allows at most {text at-most}"},
    {"no-success",
     "[no {text f} operation succeeded] (attempts: {count}). That is too few attempts to show a bug. Run more "
     "operations (--time-limit, --rate).",
     " A cas fails whenever its key has a different value. {others-ok} of the {others} other operations succeeded"},
    {"no-success", "[no {text f} operation succeeded]: {alike} of {count} failed: {text failed}"},
    {"no-success", "[no {text f} operation succeeded]: {alike} of {count} had an unknown outcome: {text open}"},
    {"no-success", "[no operation succeeded]: {alike} of {count} failed: {text failed}"},
    {"no-success", "[no operation succeeded]: {alike} of {count} had an unknown outcome: {text open}"},
    {"nothing-read", "None of the {count} reads returned a value"},
};

}  // namespace

AnomalyFamily SuccessAnomalies() { return {kSuccessAnomalies}; }

}  // namespace gyre
