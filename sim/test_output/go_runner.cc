// go test, as text and as JSON. Go prints no count of failures. A test binary that ends normally prints the line "FAIL"
// last, and a crash or a timeout does not.
#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "sim/base/concat.h"
#include "sim/base/json.h"
#include "sim/test_output/runners.h"

namespace gyre::test_output {
namespace {

constexpr std::string_view kGoFail = "--- FAIL: ";

// t.Log and t.Error print alike, so only the words can suggest which message failed the test.
bool SoundsLikeFailure(std::string_view message) {
  return ContainsAny(absl::AsciiStrToLower(ToAbsl(message)),
                     {"error", "expect", "fail", "got ", "got:", "mismatch", "should", "timed out", "want"});
}

// A test may also log the errors that it tolerates, but those seldom name an expected value.
bool SoundsLikeAssertion(std::string_view message) {
  return ContainsAny(Concat(" ", absl::AsciiStrToLower(ToAbsl(message))),
                     {" expected ", " expected:", " want ", " want:"});
}

// The first failed assertion of the log. Otherwise the last message that sounds like a failure, or the last message.
std::string GoMessageOf(Lines log) {
  std::vector<std::string> messages;
  size_t first = SIZE_MAX;
  std::string rest;  // the further lines of the last message
  for (const std::string_view line : log) {
    const std::string_view text = Trimmed(line);
    if (TextBefore(text, " ").contains(".go:") && TextBefore(text, " ").ends_with(':')) {
      messages.emplace_back(text.contains(" ") ? TextAfter(text, " ") : "");
      if (SoundsLikeAssertion(messages.back())) first = std::min(first, messages.size() - 1);
      rest.clear();
    } else if (!messages.empty() && (text.starts_with("Error:") || text.starts_with("Messages:"))) {  // testify
      messages.back() += Concat(messages.back().empty() ? "" : " ", Trimmed(TextAfter(text, ":")));
      first = std::min(first, messages.size() - 1);
    } else if (IndentOf(line) > 0 && !text.empty()) {
      rest += Concat(rest.empty() ? "" : " ", text);
    }
  }
  if (first < messages.size()) return messages[first];
  const auto failure = std::find_if(messages.rbegin(), messages.rend(), SoundsLikeFailure);
  return failure != messages.rend() ? *failure
         : messages.empty()         ? ""
         : messages.back().empty()  ? rest
                                    : messages.back();
}

bool IsGoCrash(std::string_view line) { return line.starts_with("panic: ") || line.starts_with("fatal error: "); }

// The first test in the stack traces of a crash: "shop.TestWorker.func1()", or "created by shop.TestWorker".
std::string_view TestInTraces(Lines crash) {
  for (const std::string_view line : crash) {
    const size_t begin = line.find(".Test");
    if (IndentOf(line) > 0 || IsGoCrash(line) || begin == std::string_view::npos) continue;
    const std::string_view name = line.substr(begin + 1, line.find_first_of(".( ", begin + 1) - begin - 1);
    if (name != "TestMain") return name;
  }
  return "";
}

// Reads the output of one test binary.
class GoPackageReader {
 public:
  // Returns whether the binary ended normally.
  bool Read(Lines lines, TestResults* results) {
    std::vector<TestFailure>* const failures = &results->failures;
    size_t crash = lines.size();
    bool has_ended = false;
    for (size_t i = 0; i < lines.size() && crash == lines.size(); ++i) {
      ReadLine(lines[i]);
      has_ended = has_ended || lines[i] == "FAIL";
      if (IsGoCrash(lines[i]) &&
          FindPrefix(lines.subspan(i, kMaxLinesOfCrash), 0, "goroutine ") < lines.subspan(i, kMaxLinesOfCrash).size())
        crash = i;
    }
    const size_t first = failures->size();
    for (const std::string_view test : failed_) {
      const std::string message = GoMessageOf(logs_[test]);
      // A parent fails with its subtest, and is listed only for a failure of its own.
      if (!parents_.contains(test) || SoundsLikeFailure(message)) {
        failures->push_back(WithMessage(test, message));
      } else {
        results->parents.emplace_back(test);
      }
    }
    if (crash == lines.size()) return has_ended && failures->size() > first;
    const std::string_view message = TextBefore(lines[crash], " [recovered");
    // The runner reports a panic of a test's own goroutine, and then raises it again.
    if (message != lines[crash] && failures->size() > first) {
      if (!SoundsLikeAssertion(failures->back().assertion))
        failures->back() = WithMessage(failures->back().test, message);
    } else if (const std::string_view test = TestInTraces(lines.subspan(crash)); !test.empty()) {
      failures->push_back(WithMessage(test, message));
    }
    return false;
  }

 private:
  static constexpr size_t kMaxLinesOfCrash = 30;  // before its first stack trace

  // With -v, the log comes in parts that begin with "=== RUN", "=== CONT" or "=== NAME". Otherwise it follows the
  // result.
  void ReadLine(std::string_view line) {
    const std::string_view text = Trimmed(line);
    // The result follows a test's own output on the same line, if that output has no final newline.
    if (text.contains(kGoFail) && !text.contains("\"Action\":")) {
      current_ = TextBefore(TextAfter(text, kGoFail), " (");
      failed_.push_back(current_);
      for (size_t end = current_.find('/'); end != std::string_view::npos; end = current_.find('/', end + 1)) {
        parents_.insert(current_.substr(0, end));
      }
    } else if (line.starts_with("=== ") || text.starts_with("--- PASS: ") || text.starts_with("--- SKIP: ")) {
      current_ = line.starts_with("=== ") ? line.substr(line.rfind(' ') + 1) : "";
    } else if (IndentOf(line) > 0) {
      logs_[current_].push_back(line);
    }
  }

  std::string_view current_;
  std::vector<std::string_view> failed_;
  std::set<std::string_view> parents_;
  std::map<std::string_view, std::vector<std::string_view>> logs_;
};

}  // namespace

TestResults ReadGoTest(Lines lines) {
  TestResults results;
  bool has_ended = true;
  // `go test` ends the output of each package with one of these lines.
  const auto ends_package = [](std::string_view line) {
    return line.starts_with("FAIL\t") || line.starts_with("ok  \t");
  };
  for (size_t begin = 0, end = 0; begin < lines.size(); begin = end + 1) {
    end = FindLine(lines, begin, ends_package);
    if (LineAt(lines, end).starts_with("ok")) continue;
    const size_t before = results.failures.size();
    const bool is_normal = GoPackageReader().Read(lines.subspan(begin, end - begin), &results);
    const bool has_failures = results.failures.size() > before;
    // A package that does not build has no tests to name.
    if (!has_failures && end < lines.size()) has_ended = false;
    if (has_failures) has_ended = has_ended && is_normal;
  }
  if (has_ended) results.counted = results.failures.size();
  return results;
}

// Restores the text of each package. The events of parallel tests and packages are interleaved.
TestResults ReadGoJson(Lines lines) {
  struct Package {
    std::string text;
    std::string test;  // of the last line
    bool has_failed = false;
  };
  std::map<std::string, Package> packages;
  for (const std::string_view line : lines) {
    const absl::StatusOr<Json> event = line.starts_with('{') && line.contains("\"Action\":") ? ParseJson(line) : Json();
    if (!event.ok() || !event->is_object()) continue;
    Package& package = packages[event->StringField("Package")];
    const std::string& test = event->StringField("Test");
    const std::string& output = event->StringField("Output");
    package.has_failed |= event->StringField("Action") == "fail";
    if (output.empty() || output.starts_with("FAIL\t")) continue;
    if (std::exchange(package.test, test) != test && IndentOf(output) > 0)
      package.text += Concat("=== NAME ", test, "\n");
    package.text += output;
  }
  std::string text;
  for (const auto& [name, package] : packages) {
    if (package.has_failed) text += Concat(package.text, "\nFAIL\t", name, "\n");
  }
  return ReadGoTest(SplitLines(text));
}

}  // namespace gyre::test_output
