// Reads and parses the text files of /proc: proc(5).
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace gyre::snapshot {

// The kernel appends this to the path of a file that has been unlinked.
inline constexpr std::string_view kDeletedSuffix = " (deleted)";

std::string ProcPath(pid_t pid, std::string_view name);
// Returns an empty string on an error.
std::string ReadProc(pid_t pid, std::string_view name);

// The rest of the line that begins with "`name`:", without leading blanks.
std::string Field(const std::string& text, std::string_view name);
uint64_t ToNumber(const std::string& text, int base = 10);
// The id in the innermost pid namespace, from a field such as NSpid.
int InnerId(const std::string& status, std::string_view name);

std::vector<std::string> SplitLines(const std::string& text);
std::vector<std::string> SplitWords(const std::string& text);
// The numbers in /proc/PID/stat, indexed as in proc_pid_stat(5).
std::vector<uint64_t> StatNumbers(pid_t pid);

}  // namespace gyre::snapshot
