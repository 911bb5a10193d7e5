// The lines by which runtimes log that a thread has died of an error. Pure, any thread.
#pragma once

#include <string_view>

namespace gyre {

// Knows Python, Java, Ruby and Rust. Java has the error in this line, and so has Rust before 1.73. The others end it
// with a colon, and the error is the next line that is no trace.
bool AnnouncesThreadDeath(std::string_view line);
bool IsTraceLine(std::string_view line);

}  // namespace gyre
