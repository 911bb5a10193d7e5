// The line of a program's log that says why it ended. Pure, any thread.
#pragma once

#include <string>
#include <string_view>

namespace gyre {

// The last line that is not blank, without the space around it.
std::string_view LastLineOf(std::string_view log);

// The same, but skips what runtimes print after the error, such as a stack trace or their version. Python prints the
// error last. Go, Java, Node.js, Ruby and Rust do not.
std::string_view ErrorLineOf(std::string_view log);

// A server's crash handler may print a long report after a failed assertion. Returns the last line with a source
// location that mentions an assertion or follows such a line. Returns "" if there is none, or if the log ends with a
// stack trace that ErrorLineOf knows.
std::string_view FailedAssertionOf(std::string_view log);

// At most `count` lines of the log: its failed assertion or its error line, with the stack trace before or after that.
// The line "..." replaces each omitted end. REQUIRES: count >= 3.
std::string AroundError(std::string_view log, size_t count);

// The last `size` bytes of the log. If a long stack trace has pushed the error line out of them, they follow about as
// many bytes from that line on.
std::string TailWithError(std::string_view log, size_t size);

// Whether the error line is a failed assertion, or a runtime's equivalent of a segmentation fault.
bool EndsWithDefect(std::string_view log);

}  // namespace gyre
