// An extra run in which the test runner names each test, to see which tests a passing command runs. One thread.
#pragma once

#include "tools/run/run.h"

namespace gyre {

struct ListingRun {
  TestList tests = {};  // empty if the runner lists none, or if the run did not start
  bool ran_no_test = false;
  bool passes = false;
};
ListingRun RunAndListTests(const RunConfig& config);

}  // namespace gyre
