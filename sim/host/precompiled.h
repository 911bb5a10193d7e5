// The headers that every unit of the host includes, compiled once.
#include "sim/base/precompiled.h"
#include "sim/host/tracee/call.h"
#include "sim/host/tracee/node_state.h"
