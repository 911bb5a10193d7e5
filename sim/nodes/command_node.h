// The node of `gyre run`: it speaks the `commands` workload's protocol on behalf of an ordinary program.
#pragma once

#include <memory>
#include <string>

#include "sim/nodes/node.h"
#include "sim/test_output/test_failure.h"

namespace gyre {

// The tests that the command's output reports.
struct TestsOfCommand {
  bool lists_failures = false;  // an input: keep long output, to find all failures
  TestResults results = {};     // of the runs that failed
  TestList list = {};           // of the last run
  bool ran_no_test = false;     // a run's test runner reported that no test ran
  std::string output = {};      // of the last run, with `lists_failures`
};

// The `run` request starts `program`. The response is sent when the program exits, with its exit status and the end of
// its log. If the host kills the program, the response is an error, and a finding says why. `directory` is the
// command's working directory. A later `run` request starts the program again.
// `tests` is borrowed.
std::unique_ptr<Node> MakeCommandNode(std::unique_ptr<Node> program, std::string directory, TestsOfCommand* tests);

}  // namespace gyre
