// The readers of each test runner's output, and the functions that they share. Pure functions, any thread.
//
// A reader returns no failures for the output of another runner. Lines have no colors and no trailing white space.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/types/span.h"
#include "sim/test_output/test_failure.h"

namespace gyre::test_output {

using Lines = absl::Span<const std::string_view>;
using LineTest = absl::FunctionRef<bool(std::string_view line)>;

TestResults ReadCargoTest(Lines lines);
TestResults ReadCatch2(Lines lines);
// `read_inner` reads the output of one failed test, which ctest prints with --output-on-failure.
TestResults ReadCtest(Lines lines, TestResults (*read_inner)(Lines));
TestResults ReadGoJson(Lines lines);
TestResults ReadGoogleTest(Lines lines);
TestResults ReadGoTest(Lines lines);
TestResults ReadGradle(Lines lines);
TestResults ReadJest(Lines lines);
TestResults ReadJunit4(Lines lines);
TestResults ReadJunit5(Lines lines);
TestResults ReadMaven(Lines lines);
TestResults ReadMinitest(Lines lines);
TestResults ReadMocha(Lines lines);
TestResults ReadNodeSpec(Lines lines);
TestResults ReadPytest(Lines lines);
TestResults ReadRspec(Lines lines);
TestResults ReadTap(Lines lines);
TestResults ReadUnittest(Lines lines);
TestResults ReadVitest(Lines lines);
TestResults ReadReports(const std::vector<std::string>& reports);

// The tests that ran, by the summaries of all runners. Returns nullopt if the output has no summary. With
// `has_reports`, it leaves out the runners that write one.
std::optional<int64_t> CountTestsThatRan(Lines lines, bool has_reports = false);
// The files that `node --test` lists as passed tests.
std::vector<std::string> FilesThatNodeCounts(Lines lines);

// The exception that ends the last Python traceback.
std::optional<TestFailure> OfLastTraceback(std::string_view test, Lines lines);

std::vector<std::string_view> SplitLines(std::string_view text);
std::string_view Trimmed(std::string_view line);
bool ContainsAny(std::string_view text, std::initializer_list<std::string_view> parts);
inline bool IsDigit(char c) { return c >= '0' && c <= '9'; }
inline size_t IndentOf(std::string_view line) { return std::min(line.find_first_not_of(" \t"), line.size()); }
// Whether the line starts like "12) ".
bool IsNumbered(std::string_view line);

// Both return all of `text` if it has no `mark`.
std::string_view TextBefore(std::string_view text, std::string_view mark);
std::string_view TextAfter(std::string_view text, std::string_view mark);
// 3 for "failed" in "3 failed, 1 passed", and for "failures=" in "(failures=3)". 0 if there is no such number.
size_t NumberBefore(std::string_view text, std::string_view word);
size_t NumberAfter(std::string_view text, std::string_view mark);

// The index of the first line from `from` on that matches; lines.size() if none does.
size_t FindLine(Lines lines, size_t from, LineTest matches);
size_t FindPrefix(Lines lines, size_t from, std::string_view prefix);
// Trimmed; empty beyond the end.
std::string_view LineAt(Lines lines, size_t index);
// Each line that is a heading, with the lines up to the next heading.
std::vector<Lines> Sections(Lines lines, LineTest is_heading);
// Adds up the counts of all summary lines, since a command may start its runner more than once. Returns nullopt if
// there are fewer than `starts` summaries, or none.
std::optional<size_t> SumOfSummaries(Lines lines, LineTest is_summary,
                                     absl::FunctionRef<size_t(std::string_view line)> count, size_t starts = 1);

// Applies `is_whole` to each summary line. Returns kNotCounted if there is none.
SuiteExtent ExtentOf(Lines lines, LineTest is_summary, LineTest is_whole);

// Joins the lines of a message, up to its stack trace or its diff.
std::string MessageAt(Lines lines, size_t from);
// Replaces each word that has a digit by "#", and a list of such words by a single "#". In a comparison, quoted
// strings and JUnit's <values> are values too.
std::string MaskValues(std::string_view text);
TestFailure WithMessage(std::string_view test, std::string_view message);
TestFailure WithSourceLine(std::string_view test, std::string_view source, std::string_view values);

}  // namespace gyre::test_output
