// What most guests include, compiled once for all (meson.build). Each includes what it uses all the same.
#pragma once

#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>

#include <functional>
#include <string>
#include <vector>

#include "guest.h"
