// Compares the commands that gyre splits itself with bash.
#include "tools/resolve/node_command.h"

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/child_process.h"
#include "sim/base/concat.h"
#include "sim/base/rng.h"

namespace gyre {
namespace {

TEST_CASE("a command that gyre splits has the words that bash gives it") {
  constexpr const char* kParts[] = {"a", "b=", "1",  " ", " ",  " ", "\t", "\n", "\\",   "\\\n",    "'",
                                    "'", "\"", "\"", "#", "~",  "{", "}",  ",",  "..",   ":",       "=",
                                    "!", "%",  "]",  "/", "\r", "é", "$",  "*",  "'$ '", "\"a b\"", "{x}"};
  int split = 0;
  for (uint64_t seed = 0; seed < 600; ++seed) {
    Draw draw(seed, "command", 0);
    std::string line = "printf '[%s]' first ";
    for (uint64_t left = 1 + draw.Below(6); left > 0; --left) line += kParts[draw.Below(std::size(kParts))];
    CAPTURE(line);
    const absl::StatusOr<NodeCommand> command = ParseNodeCommand("--node", "n=" + line);
    if (!command.ok() || command->is_script) continue;
    ++split;
    CHECK(RunChild({kBash, "-c", line}, kNullFd).out ==
          Concat("[", absl::StrJoin(command->words.begin() + 2, command->words.end(), "]["), "]"));
  }
  CHECK(split > 200);
}

TEST_CASE("bash runs its own keywords and builtins") {
  const std::vector<std::string> names =
      absl::StrSplit(RunChild({kBash, "-c", "compgen -b -k"}, kNullFd).out, '\n', absl::SkipEmpty());
  std::vector<std::string> programs;
  for (const std::string& name : names) {
    const absl::StatusOr<NodeCommand> command = ParseNodeCommand("--node", "n=" + name);
    if (command.ok() && !command->is_script) programs.push_back(name);
  }
  CHECK(absl::StrJoin(programs, " ") == "echo false kill printf pwd test true");
}

}  // namespace
}  // namespace gyre
