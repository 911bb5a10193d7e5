// The lines that Jepsen prints for the entries of a history: in history.txt, in jepsen.log and on the console.
//
//     7	:invoke	:cas	[0 3]
//     INFO  jepsen.util - 7	:invoke	:cas	[0 3]
//     2025-03-04 11:00:01,100{GMT}	INFO	[jepsen worker 2] jepsen.print: 7	:info	:cas	[0 3]	:timeout
//
// Pure, any thread.
#pragma once

#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/history/op.h"

namespace gyre {

// Whether the text has such a line.
bool IsJepsenLog(std::string_view text);

struct LoggedRun {
  std::vector<Op> ops;
  size_t line = 1;  // on which it begins
  // True for the layout of 2014 with no failed cas with an error, as the logs that Porcupine's tests judge.
  bool like_porcupines = true;
};

// The runs of a log: a console may show several. Lines of other loggers are passed over. A keyword in place of the
// value of a failure, as :timed-out, is its error. Errors name the line; a text without any entry is one.
absl::StatusOr<std::vector<LoggedRun>> ParseJepsenLog(std::string_view text);

}  // namespace gyre
