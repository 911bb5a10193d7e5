// Operations in the reports of etcd's robustness tests, in words. Pure functions, any thread.
#pragma once

#include <string>

#include "sim/base/json.h"

namespace gyre {

// `put "a"="1" -> revision 2`. `call` is {"request": ..., "response": ...}, with Go's zero values omitted.
std::string EtcdCallInWords(const Json& call, bool is_answered);

}  // namespace gyre
