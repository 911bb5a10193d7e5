#include "tools/resolve/interpreter.h"

#include <doctest/doctest.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <string>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tests/e2e/golden/golden.h"
#include "tests/unit/tools/golden.h"

namespace gyre::interpreter_test {
namespace {

using Texts = std::vector<std::string>;

std::string Script(const std::string& path, const std::string& text) {
  REQUIRE(WriteFileAtomically(path, text).ok());
  REQUIRE(chmod(path.c_str(), 0755) == 0);
  return path;
}

// PATH as it is for as long as this lives.
class WithPath {
 public:
  explicit WithPath(const std::string& path) : before_(getenv("PATH")) { setenv("PATH", path.c_str(), 1); }
  ~WithPath() { setenv("PATH", before_.c_str(), 1); }
  WithPath(const WithPath&) = delete;
  WithPath& operator=(const WithPath&) = delete;

 private:
  const std::string before_;
};

TEST_CASE("what the first line of a script asks env for is looked up in the caller's PATH") {
  const TemporaryDirectory directory;
  const std::string here = directory.path();
  const std::string tool = Script(here + "/tool", "#!/bin/sh\n");
  const WithPath path(Concat("relative:", here, ":/usr/bin:/bin"));
  struct Row {
    const char* line;
    Texts expected;
  };
  const Row rows[] = {
      {"#!/usr/bin/env tool", {tool}},
      {"#! /usr/bin/env \ttool ", {tool}},
      {"#!/bin/env tool", {tool}},
      {"#!/usr/bin/env -S tool -u  -x", {tool, "-u", "-x"}},
      {"#!/usr/bin/env -Stool", {tool}},
      // What env refuses or does by itself is left to it.
      {"#!/usr/bin/env tool -u", {}},
      {"#!/usr/bin/env -i tool", {}},
      {"#!/usr/bin/env -S A=1 tool", {}},
      {"#!/usr/bin/env -S tool 'one word'", {}},
      {"#!/usr/bin/env no-such-tool", {}},
      {"#!/usr/bin/env", {}},
      {"#!/usr/bin/env tool\r", {}},
      {"#!/bin/sh", {}},
      {"#!", {}},
      {"\x7f"
       "ELF",
       {}},
      {"", {}},
  };
  for (const Row& row : rows) {
    CAPTURE(row.line);
    Texts notes;
    CHECK(InterpreterOf(Script(here + "/script", Concat(row.line, "\n")), &notes) == row.expected);
    CHECK(notes.empty());
  }
}

TEST_CASE("shims of version managers are looked through, once") {
  const TemporaryDirectory directory;
  const std::string here = directory.path();
  const std::string real = Script(here + "/real tool", "#!/bin/sh\n");
  // Each call leaves a line.
  const std::string manager = Script(here + "/anyenv", Concat("#!/bin/sh\necho \"$@\" >>'", here,
                                                              "/calls'\ntest \"$2\" = gone || "
                                                              "echo '",
                                                              real, "'\n"));
  REQUIRE(MakeDirectories(here + "/shims").ok());
  const std::string pyenv = Script(
      here + "/shims/tool",
      Concat("#!/usr/bin/env bash\nset -e\nprogram=\"${0##*/}\"\nexec \"", manager, "\" exec \"$program\" \"$@\"\n"));
  const std::string asdf =
      Script(here + "/shims/other", Concat("#!/usr/bin/env bash\n# asdf-plugin: x 1.0\nexec ", manager,
                                           " exec \"other\" \"$@\" # asdf_allow: ' asdf '\n"));
  const std::string gone = Script(here + "/shims/gone", *ReadFile(pyenv));
  const std::string wrapper = Script(here + "/shims/wrapper", "#!/bin/sh\nexec /bin/cat \"$@\"\n");
  const WithPath path(Concat(here, "/shims:/usr/bin:/bin"));
  Texts notes;
  for (int i = 0; i < 3; ++i) {
    CHECK(InterpreterOf(Script(here + "/script", "#!/usr/bin/env tool\n"), &notes) == Texts{real});
    CHECK(InterpreterOf(Script(here + "/direct", Concat("#!", asdf, " -u\n")), &notes) == Texts{real, "-u"});
    CHECK(BehindShim(gone, &notes) == gone);
    CHECK(BehindShim(wrapper, &notes) == wrapper);
    CHECK(BehindShim("/bin/cat", &notes) == "/bin/cat");
  }
  REQUIRE(notes.size() == 2);
  CHECK(notes[0] + "\n" + notes[1] == Golden("@tool-shim-anyenv-nodes", {{"real", real}}));
  CHECK(*ReadFile(here + "/calls") == "which tool\nwhich other\nwhich gone\n");
}

}  // namespace
}  // namespace gyre::interpreter_test
