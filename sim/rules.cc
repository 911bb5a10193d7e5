#include "sim/rules.h"

namespace gyre {

// Every commit that changes what a seed does raises it by one: digests, times, drawing, the models of network and disk.
constinit const int kRules = 99;

}  // namespace gyre
