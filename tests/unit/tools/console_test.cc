#include "tools/base/console.h"

#include <doctest/doctest.h>

#include <string>

#include "tools/base/exit_status.h"

namespace gyre::console_test {
namespace {

using namespace std::string_literals;

TEST_CASE("what a node wrote cannot act on a terminal") {
  struct Row {
    std::string raw;
    std::string escaped;
  };
  const Row rows[] = {
      {"plain text, caf\u00e9 \u4f60 \U0001f600", "plain text, caf\u00e9 \u4f60 \U0001f600"},
      {"\x1b[2J\x1b]0;title\x07", "\\x1b[2J\\x1b]0;title\\x07"},
      {"a\tb\nc\rd", "a\\tb\\nc\\rd"},
      {"\0"s, "\\x00"},
      {"\x7f", "\\x7f"},
      {"\xc2\x9b"
       "31m",
       "\\u009b31m"},  // CSI as one character
      {"\x9b"
       "31m",
       "\\x9b31m"},  // and as one byte
      {"\xff\xfe", "\\xff\\xfe"},
      {"\xc3", "\\xc3"},  // cut off
      {"\xe2\x82", "\\xe2\\x82"},
      {"\xc0\xaf", "\\xc0\\xaf"},           // overlong
      {"\xed\xa0\x80", "\\xed\\xa0\\x80"},  // a surrogate
  };
  for (const Row& row : rows) {
    CHECK(EscapeForTerminal(row.raw) == row.escaped);
    CHECK(EscapeForTerminal(row.escaped) == row.escaped);
  }
  CHECK(EscapeLines("a\tb\n\x1b[m") == "a\tb\n\\x1b[m");
}

TEST_CASE("words of a shell") {
  CHECK(ShellWord("store/echo/x-1") == "store/echo/x-1");
  CHECK(ShellWord("K=a b") == "'K=a b'");
  CHECK(ShellWord("it's") == "'it'\\''s'");
  CHECK(ShellWord("") == "''");
  CHECK(ShellWord("$(rm)") == "'$(rm)'");
  CHECK(ShellWord("=rm") == "'=rm'");
  CHECK(ShellWord("it's\n\x1b[2J\\1\xff") == "$'it\\'s\\012\\033[2J\\\\1\\377'");
  CHECK(SingleQuoted("it's\n") == "'it'\\''s\n'");
}

TEST_CASE("shortened texts") {
  CHECK(Shortened("abcdef", 6) == "abcdef");
  CHECK(Shortened("abcdefg", 6) == "abc...");
  CHECK(Shortened("\u00e4\u00f6\u00fc\u00e4\u00f6", 4) == "\u00e4...");
  CHECK(Shortened("", 4).empty());
}

TEST_CASE("of several runs the worst counts") {
  constexpr ExitStatus kOrder[] = {ExitStatus::kBug,           ExitStatus::kInterrupted, ExitStatus::kUsage,
                                   ExitStatus::kNotReproduced, ExitStatus::kInvalid,     ExitStatus::kUnknown,
                                   ExitStatus::kValid};
  for (size_t i = 0; i < std::size(kOrder); ++i) {
    for (size_t j = i; j < std::size(kOrder); ++j) {
      CHECK(Worst(kOrder[i], kOrder[j]) == kOrder[i]);
      CHECK(Worst(kOrder[j], kOrder[i]) == kOrder[i]);
    }
  }
}

TEST_CASE("prose is wrapped, and data, tables and commands are not") {
  CHECK(WrapProse("  one two three four\n- five six seven\n", 12) == "  one two\n  three four\n- five six\n  seven\n");
  CHECK(WrapProse("\x1b[1mµµµµµ\x1b[0m 123456 unbreakable-word", 12) == "\x1b[1mµµµµµ\x1b[0m 123456\nunbreakable-word");
  CHECK(WrapProse("gyre does `gyre test x`", 12) == "gyre does\n`gyre test x`");
  CHECK(WrapProse("# one two three", 12, true) == "# one two\n  three");
  for (const char* kept : {"{\"a\": \"one two three\"}", "# one two three four", "n1  one two three four",
                           "Again: A=1 build/gyre test -w echo", "```\none two three four\n```\n"}) {
    CHECK(WrapProse(kept, 12) == kept);
  }
  for (const char* quoted : {"Output:\n\n    E one two three\n    \n    four five six", "      E one two three"}) {
    CHECK(WrapProse(quoted, 12) == quoted);
  }
  CHECK(WrapProse("  one\n    two three four", 14) == "  one\n    two three\n    four");
  CHECK(Hanging("key  ", "one two three", 12) == "key  one two\n     three");
  CHECK(WrapProse("9 runs, 2.9 s", 12) == "9 runs,\n2.9 s");
  CHECK(WrapProse("it sent 48 kB, in 2000 steps", 12) == "it sent\n48 kB, in\n2000 steps");
  CHECK(WrapProse("it failed 2 seeds", 12) == "it failed 2\nseeds");
}

}  // namespace
}  // namespace gyre::console_test
