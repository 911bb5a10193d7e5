// Console: where a command prints, and how text that nodes wrote is made safe to print. One thread.
#pragma once

#include <cstdint>
#include <cstdio>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "sim/base/concat.h"
#include "tools/base/wrap.h"

namespace gyre {

// The streams are borrowed. `terminal`: err is a terminal, so a progress line may be drawn and redrawn there.
struct Console {
  FILE* out = stdout;
  FILE* err = stderr;
  bool terminal = false;
  bool colour = false;  // out is a terminal that shows colours
  size_t columns = kDefaultColumns;  // of out
  size_t error_columns = 0;          // of err; 0: one line for each message, for logs and grep

  // Wraps prose (WrapProse). Print, PrintLines and Complain apply WithoutWorkflowCommands.
  void Print(std::string_view text) const;
  // For data and for the output of programs: keeps the lines as they are.
  void PrintLines(std::string_view text) const;
  void PrintRaw(std::string_view text) const;
  // "gyre: <the sentence>" on err.
  void Complain(std::string_view sentence) const;
  void Complain(const absl::Status& status) const { Complain(ToStd(status.message())); }
};

// What a part of a text is painted as: verdicts in Jepsen's colours, what matters most in bold.
enum class Paint : uint8_t { kInvalid, kStrong, kUnknown, kValid };
// REQUIRES: nothing in `text` acts on a terminal. Without `colour` it stays as it is.
std::string Painted(Paint paint, std::string_view text, bool colour);

// Control characters, terminal escapes among them, C1 controls and bytes that are not UTF-8 as \n, \t, \x1b or
// \u009b, so that what a node wrote cannot act on a terminal.
std::string EscapeForTerminal(std::string_view text);
// The same, but line feeds and tabs remain: for text of several lines that is ours but quotes a node's.
std::string EscapeLines(std::string_view text);

// Escapes what GitHub's runner would obey in a job's output: "::error::" after a line's indentation, and "##["
// anywhere. The escapes are those of JSON, so a JSON string keeps its value.
std::string WithoutWorkflowCommands(std::string_view text);

// `text` as one word of a shell, to be printed: quoted only where it must be, control characters and bytes that are not
// UTF-8 as $'\012', which bash, zsh and POSIX know.
std::string ShellWord(std::string_view text);
// `text` as one word of any sh, to be run and not printed.
std::string SingleQuoted(std::string_view text);

// The lines of a text as one, without the space around them.
std::string JoinedLines(std::string_view text);

// At most `columns` characters (bytes of UTF-8 are not split), which end with `dots` if something was cut.
std::string Shortened(std::string_view text, size_t columns, std::string_view dots = "...");

}  // namespace gyre
