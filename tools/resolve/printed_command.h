// PrintedCommand: a command about a run, as a shell line for the current directory. The line works in any checkout of
// the project, and has the names of secrets instead of their values. Plain values.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/run/config.h"

namespace gyre {

class PrintedCommand {
 public:
  // The command must run in `directory`. By default that is the directory in which a node of the run starts, if any.
  explicit PrintedCommand(const RunConfig& config, std::string directory = "");

  // Adds the variables that the run's compose files read, gyre's name and the subcommand.
  PrintedCommand& AddGyre(std::string_view subcommand);
  // An absolute path of the project stays absolute, by way of "$PWD".
  PrintedCommand& Add(const std::vector<std::string>& words);
  // For a path that gyre resolves itself: "./node" in the project, and otherwise unchanged.
  std::string Relative(const std::string& path) const;

  std::string Text() const;
  // The part of the text that does not depend on the current directory.
  const std::string& words() const { return words_; }

 private:
  std::string Quoted(const std::string& word) const;

  std::vector<Secret> secrets_;
  Relocation relocation_;
  std::string directory_;
  std::string root_;    // paths below it are relative
  std::string change_;  // the argument of cd; empty: none is needed
  std::string variables_;
  std::string words_;  // each follows a space
};

}  // namespace gyre
