#include "sim/host/start/exec_error.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"

namespace gyre {
namespace {

std::string InterpreterOf(const std::string& first_line) {
  size_t begin = std::min(first_line.find_first_not_of(" \t", 2), first_line.size());
  return first_line.substr(begin, first_line.find_first_of(" \t\r", begin) - begin);
}

// By the ending of its name.
const char* FirstLineFor(const std::string& script) {
  constexpr std::pair<const char*, const char*> kLines[] = {
      {".py", "#!/usr/bin/env python3"}, {".js", "#!/usr/bin/env node"}, {".rb", "#!/usr/bin/env ruby"}};
  for (const auto& [ending, line] : kLines) {
    if (absl::EndsWith(script, ending)) return line;
  }
  return "#!/bin/sh";
}

std::string WhyNotRun(const std::string& bin, int error) {
  struct stat status;
  const bool exists = stat(bin.c_str(), &status) == 0;
  std::string first_line;
  std::ifstream file(bin, std::ios::binary);
  if (exists && S_ISREG(status.st_mode)) {
    first_line.resize(256);
    file.read(first_line.data(), static_cast<std::streamsize>(first_line.size()));
    first_line.resize(static_cast<size_t>(file.gcount()));
    first_line.resize(std::min(first_line.size(), first_line.find('\n')));
  }
  const bool script = first_line.rfind("#!", 0) == 0;
  switch (error) {
    case ENOENT:
      if (!exists) return "there is no such file; check the path";
      if (script && first_line.contains('\r')) {
        return "its first line ends in a carriage return, which becomes part of the interpreter's name; save it with "
               "Unix line endings";
      }
      if (script) {
        return absl::StrCat("its first line names the interpreter \"", InterpreterOf(first_line),
                            "\", which does not exist; install it or correct the line");
      }
      return "its dynamic loader does not exist on this machine; build it for this system";
    case EACCES:
      if (exists && S_ISDIR(status.st_mode)) return "it is a directory; give the path of the program in it";
      if (exists && S_ISREG(status.st_mode) && (status.st_mode & 0111) == 0) return "it is not executable; chmod +x it";
      if (script) {
        return absl::StrCat("it or its interpreter \"", InterpreterOf(first_line),
                            "\" may not be executed by this user");
      }
      return "this user may not execute it, or its file system is mounted noexec";
    case ENOEXEC:
      return absl::StrCat(
          "it is neither a program for this machine nor a script that begins with #!; give a script a "
          "first line such as ",
          FirstLineFor(bin));
    case ENOTDIR:
      return "a part of its path is not a directory; check the path";
    case E2BIG:
      return "its arguments and environment are too long; shorten them";
    case ETXTBSY:
      return "it is open for writing; wait until the build or the copy has finished";
    default:
      return "the kernel refused to execute it";
  }
}

}  // namespace

absl::Status CannotRun(const std::string& bin, int error) {
  std::string text = absl::StrCat("cannot run \"", bin, "\": ", strerror(error), ": ", WhyNotRun(bin, error));
  return error == EACCES ? absl::PermissionDeniedError(text) : absl::NotFoundError(text);
}

}  // namespace gyre
