#include "tools/run/failed_tests.h"

#include <algorithm>
#include <set>

#include "absl/strings/ascii.h"
#include "sim/base/colors.h"
#include "sim/base/file.h"
#include "sim/test_output/runner_commands.h"
#include "sim/test_output/runners.h"
#include "tools/base/option.h"

namespace gyre {
namespace {

// The name of a temporary file is random, but may have no digit.
std::string WithoutTemporaryNames(std::string text) {
  constexpr std::string_view kTemporary = "/tmp/";
  for (size_t at = 0; (at = text.find(kTemporary, at)) != std::string::npos;) {
    at += kTemporary.size();
    text.replace(at, text.find_first_of(" \"'),/:", at) - at, "#");
  }
  return text;
}

}  // namespace

FailedTests FailedTestsOf(const TestResults& results, const Program& program, const std::string& directory) {
  FailedTests failed = {.is_complete = results.is_complete(), .parents = results.parents, .runner = results.runner};
  std::set<std::string> seen;
  for (const TestFailure& failure : results.failures) {
    const std::string& name = failure.id.empty() ? failure.test : failure.id;
    if (!seen.insert(name).second) continue;
    failed.names.push_back(name);
    failed.assertions.push_back(failure.assertion);
    failed.signatures.push_back(WithoutTemporaryNames(failure.signature));
    if (failure.is_unfinished) failed.unfinished = name;
  }
  std::vector<std::string> words = program.args;
  words.insert(words.begin(), program.bin);
  const auto binary_contains = [&](std::string_view text) {
    const std::string binary = ReadFile(program.bin).value_or("");
    return binary.starts_with("\177ELF") && binary.contains(text);
  };
  const std::string package = results.npm_script.empty() ? "" : ReadFile(directory + "/package.json").value_or("");
  failed.missing_proof = MissingProofOf(results, {words, program.env, binary_contains, package});
  return failed;
}

Json ToJson(const FailedTests& failed) {
  return Json::Array{Json::Array(failed.names.begin(), failed.names.end()),
                     failed.is_complete,
                     Json::Array(failed.parents.begin(), failed.parents.end()),
                     failed.runner,
                     failed.missing_proof,
                     failed.hides_skips,
                     Json::Array(failed.tolerated.begin(), failed.tolerated.end()),
                     Json::Array(failed.assertions.begin(), failed.assertions.end()),
                     Json::Array(failed.signatures.begin(), failed.signatures.end()),
                     failed.has_wanted_text,
                     failed.unfinished,
                     failed.has_similar_text};
}

FailedTests FailedTestsFromJson(const Json& json) {
  const Json::Array& parts = json.AsArray();
  return {TextsOf(parts[0]),   parts[1].AsBool(), TextsOf(parts[2]),    parts[3].AsString(),
          parts[4].AsString(), parts[5].AsBool(), TextsOf(parts[6]),    TextsOf(parts[7]),
          TextsOf(parts[8]),   parts[9].AsBool(), parts[10].AsString(), parts[11].AsBool()};
}

bool HasText(std::string_view output, std::string_view text) {
  const auto plain = [](std::string_view colored) {
    std::string letters = WithoutColors(colored);
    std::erase_if(letters, absl::ascii_isspace);
    return letters;
  };
  return plain(output).contains(plain(text));
}

bool HasSimilarText(std::string_view output, std::string_view text) {
  const auto masked = [](std::string_view colored) {
    const std::string plain = WithoutColors(colored);
    std::string lines;
    for (const std::string_view line : test_output::SplitLines(plain)) lines += test_output::MaskValues(line);
    return lines;
  };
  const auto is_in_name = [](char c) { return c == '_' || absl::ascii_isalnum(static_cast<unsigned char>(c)); };
  const std::string plain = WithoutColors(text);
  for (auto begin = plain.begin(); (begin = std::find_if(begin, plain.end(), is_in_name)) != plain.end();) {
    const std::string_view word(begin, std::find_if_not(begin, plain.end(), is_in_name));
    const bool is_name = !test_output::IsDigit(word[0]) && std::ranges::any_of(word, test_output::IsDigit);
    if (is_name && output.find(word) == std::string_view::npos) return false;
    begin += std::ssize(word);
  }
  const std::string wanted = masked(text);
  return std::ranges::any_of(wanted, absl::ascii_isalpha) && HasText(masked(output), wanted);
}

}  // namespace gyre
