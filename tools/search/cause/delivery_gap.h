// Causes that no checker can know, as they are in the messages of a run: an element was lost with a message that nobody
// sent again, the nodes never answered, a service returned a stale value, or one error repeats.
#pragma once

#include "checkers/verdict.h"
#include "sim/history/op.h"
#include "tools/run/config.h"
#include "tools/search/cause/cause.h"

namespace gyre {

// False if reading the trace would be in vain.
bool MayHaveDeliveryGap(const Anomaly& anomaly);

// The cause has a gap, or nothing. Of several lost messages it names one to the node that missed the element.
Cause FindDeliveryGap(const Anomaly& anomaly, const RunConfig& config, const History& history, const Trace& trace);

}  // namespace gyre
