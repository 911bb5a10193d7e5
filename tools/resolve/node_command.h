// The options that take a command line, such as `--service NAMES=COMMAND`. A command means what it means to bash. Plain
// values.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/nodes/node_spec.h"

namespace gyre {

struct NodeCommand {
  std::vector<std::string> nodes;
  std::vector<std::string> variables;  // "A=1"; a script keeps its own
  std::vector<std::string> words;      // the program as it was typed and its arguments, or kBash, "-c" and a script
  std::string first_word;              // after the variables; for a script, it may be empty
  bool is_script = false;

  Program ToProgram(Environment env) const { return {words[0], {words.begin() + 1, words.end()}, std::move(env)}; }
};

// The words of a command that must become absolute paths, because its node starts in an empty directory.
enum class LocalFiles : uint8_t { kNone, kProgram, kProgramAndArguments };

// "A=1"
bool IsAssignment(std::string_view word);

// Reads NAMES=COMMAND. The node has its own copy of the files in `copied`. Errors are one sentence that begins with the
// option.
absl::StatusOr<NodeCommand> ParseNodeCommand(std::string_view option, const std::string& text,
                                             LocalFiles local = LocalFiles::kNone,
                                             const std::vector<std::string>& copied = {});

// Finds the program that was typed after `option`, and what runs it.
absl::Status FindProgram(std::string_view option, Program* program, std::vector<std::string>* notes);

// The inverse of ParseNodeCommand. `usual` has the environment variables that all nodes share.
std::string ShowNodeCommand(const std::vector<std::string>& nodes, const Program& program, const Environment& usual);

}  // namespace gyre
