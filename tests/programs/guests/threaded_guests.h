// The precompiled header of the guests that include <thread>. That header instantiates all of std::format in each unit,
// which would take three quarters of the compile time of the other guests.
#pragma once

#include <thread>

#include "guests.h"
