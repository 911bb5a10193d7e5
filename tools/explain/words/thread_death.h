// Recognizes the log lines that runtimes print when a thread dies of an uncaught error. Pure functions.
#pragma once

#include <string_view>

namespace gyre {

// Supports Python, Java, Ruby and Rust. Java, and Rust before 1.73, print the error on this line. The others end the
// line with a colon, and print the error on the next line that is not part of a stack trace.
bool AnnouncesThreadDeath(std::string_view line);
bool IsTraceLine(std::string_view line);

}  // namespace gyre
