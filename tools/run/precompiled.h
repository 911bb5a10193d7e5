// The headers that every unit of tools/run and of the directories above it includes, compiled once.
#include "sim/base/precompiled.h"
#include "tools/base/console.h"
#include "tools/run/config.h"
#include "tools/run/summary.h"
#include "tools/trace/trace.h"
