// Orders: the arguments of a container's first program. Each is a word and what belongs to it; a command is the number
// of its words, then these.
//
//   directory /data user 999:999:999,101 restart on-failure:5 health 30000 5000 0 3 2 pg_isready -q
//   after 1 /init.sh test 1 /opt/antithesis/test/v1/main/first_fill.sh program 3 postgres -c fsync=on
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <sys/types.h>

#include "sim/init/restart_policy.h"

namespace gyre {

using Strings = std::vector<std::string>;

struct Health {
  int64_t interval_ms = 0;
  int64_t timeout_ms = 0;
  int64_t start_period_ms = 0;
  uint32_t retries = 0;
  Strings command;  // empty: healthy as soon as it runs
};

struct Orders {
  std::string directory = "/";
  std::string completed;  // a file that is there once the program has ended with status 0
  uid_t user = 0;
  gid_t group = 0;
  std::vector<gid_t> groups;
  RestartPolicy restart;
  Health health;
  std::vector<Strings> after;  // run once the program has started
  std::vector<Strings> tests;
  Strings test_variables;  // "A=1": only tests have them
  Strings program;
  int status_if_missing = 127;  // of a command whose program does not exist
};

// "999:999:999,101"
void ReadUser(const char* text, Orders* orders);

// Ends the process with a message if the arguments are none that gyre writes.
Orders ReadOrders(int argc, char** argv);

}  // namespace gyre
