// What nodes did wrong, in words. That each sort of facts has its sentence is tested where the facts arise.
#include "tools/explain/words/findings.h"

#include <doctest/doctest.h>

#include <filesystem>
#include <string>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tests/e2e/golden/golden.h"
#include "tests/unit/tools/golden.h"
#include "tools/cli/first_program.h"
#include "tools/explain/words/finding_sentences.h"
#include "tools/explain/words/template.h"

namespace gyre::words_test {
namespace {

RunFinding Finding(Json facts) { return {Instant() + Milliseconds(1500), "n1", "", std::move(facts)}; }

// The emphasized words of a finding.
std::string Wrong(const RunFinding& finding) {
  const MarkedText text = MarkedInWords(finding);
  REQUIRE(text.marks.size() == 1);
  return text.text.substr(text.marks[0].begin, text.marks[0].size);
}

TEST_CASE("a finding in words, with its time or without") {
  const RunFinding death = Finding(Json::ObjectOf(
      {{"what", "ended"}, {"how", "exit 3"}, {"stdout", Json::Array{"{}", "{\"a\":1}"}}, {"stderr", "boom\n"}}));
  CHECK(InWords(death) == Golden("@ended-exit-node-must"));
  CHECK(DeedInWords(death) == GoldenExcerpt("@ended-exit"));
  CHECK(InWords(death, {.says_when = false}) == GoldenExcerpt("@ended-exit-2"));
  CHECK(Wrong(death) == Golden("@ended"));
}

TEST_CASE("a finding of another release is told as it is") {
  const RunFinding said = Finding(Said("n1 ended with exit 3 at 1.500s: a node must run"));
  CHECK(InWords(said) == "n1 ended with exit 3 at 1.500s: a node must run");
  CHECK(InWords(Finding(Json::ObjectOf({{"what", "news"}, {"a", 1}}))) == "n1 {\"what\":\"news\",\"a\":1}");
  CHECK(InWords(Finding(Json::ObjectOf({{"what", "crash"}}))) == "node n1 {\"what\":\"crash\"}");
}

TEST_CASE("advice is in the language of the program") {
  const RunFinding silent = Finding(Json::ObjectOf({{"what", "wrote-nothing"}}));
  const auto advice = [&](const Wording& wording) {
    const std::string text = InWords(silent, wording);
    return text.substr(text.find("line: ") + 6);
  };
  CHECK(advice({}) == Golden("@python-print-flush-true"));
  CHECK(advice({.program = {"/a/node.py"}}) == Golden("@python-print-flush-true-2"));
  CHECK(advice({.program = {.bin = "/a/node", .interpreter = {"/usr/bin/python3.11"}}}) ==
        Golden("@python-print-flush-true-3"));
  CHECK(advice({.program = {"/usr/bin/java"}}) == Golden("@java-system-out-flush"));
  CHECK(advice({.program = {"/usr/bin/java"}, .own_programs = {{"n1", {"/a/server.rb"}}}}) ==
        Golden("@ruby-stdout-flush"));
  CHECK(advice({.program = {"/usr/bin/java"}, .own_programs = {{"n2", {"/a/server.rb"}}}}) ==
        Golden("@java-system-out-flush-2"));
  CHECK(LanguageOf({"/a/nodes"}) == "");
  const TemporaryDirectory directory;
  const std::string program = directory.path() + "/program";
  REQUIRE(WriteFileAtomically(program,
                              "\x7f"
                              "ELF ... GLIBCXX_3.4 ... /rustc/90b3")
              .ok());
  CHECK(LanguageOf({program}) == "rust");
  REQUIRE(WriteFileAtomically(program, "#!/bin/sh\n# GLIBCXX_3.4").ok());
  CHECK(LanguageOf({program}) == "");
  for (const std::string& language : ProgramLanguages()) CHECK(AdviceFor(language).language == language);
}

TEST_CASE("no sentence is left that nobody says") {
  std::string sources = "\"silent-node\"";  // only in the journals of earlier releases
  for (const char* folder : {"/sim", "/tools/run", "/workloads"}) {
    for (const auto& entry : std::filesystem::recursive_directory_iterator(SourceRoot() + folder)) {
      if (entry.path().extension() == ".cc" || entry.path().extension() == ".h") {
        sources += *ReadFile(entry.path());
      }
    }
  }
  for (const Sentence& sentence : Sentences()) {
    CHECK_MESSAGE(sources.contains(Concat("\"", sentence.what, "\"")), std::string(sentence.what));
  }
}

TEST_CASE("one template language has blanks, optional parts, emphasis and escapes") {
  const auto fill = [](std::string_view blank) {
    return blank == "none" ? std::nullopt : std::optional(Concat("[", blank, "}"));
  };
  CHECK(FillTemplate("a {b}< c {none}>< d {e}> \\{f} \\< \\[]", fill)->text == "a [b} d [e} {f} < []");
  CHECK_FALSE(FillTemplate("a [{none}]", fill).has_value());
  const MarkedText marked = *FillTemplate("[=was] <[{is}]>", fill);
  CHECK(marked.text == "was [is}");
  REQUIRE(marked.marks.size() == 2);
  CHECK(std::tuple(marked.marks[0].begin, marked.marks[0].size, marked.marks[0].wrong) == std::tuple(0u, 3u, false));
  CHECK(std::tuple(marked.marks[1].begin, marked.marks[1].size, marked.marks[1].wrong) == std::tuple(4u, 4u, true));
}

}  // namespace
}  // namespace gyre::words_test
