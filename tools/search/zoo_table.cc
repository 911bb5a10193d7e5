#include "tools/search/zoo_table.h"

#include <algorithm>
#include <map>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/resolve/run_options.h"
#include "tools/search/sweep/sweep_options.h"

namespace gyre {
namespace {

using Fields = std::vector<std::string>;

std::vector<std::string> WordsOf(const std::string& text) { return absl::StrSplit(text, ' ', absl::SkipEmpty()); }

absl::Status Wrong(std::string_view file, int line, std::string_view why) {
  return absl::InvalidArgumentError(Concat(file, ":", line, ": ", why,
                                           "; expected tab-separated fields: options GROUP OPTIONS; right GROUP "
                                           "COMMAND; bug GROUP COMMAND ANOMALY|ANOMALY DEPTH WHAT"));
}

// What tests `command`, a program and its arguments.
Words TestOf(const std::string& options, const std::string& command) {
  const std::vector<std::string> program = WordsOf(command);
  Words words = WordsOf(options);
  words.insert(words.end(), {"--bin", program[0], "--"});
  // A node runs elsewhere: what names a file from here is made whole.
  for (size_t i = 1; i < program.size(); ++i) {
    const absl::StatusOr<std::string> path = absl::StrContains(program[i], "/") ? ResolveBin(program[i]) : program[i];
    words.push_back(path.ok() ? *path : program[i]);
  }
  return words;
}

// "cpp-raft votes-twice" of "build/tests/programs/nodes/cpp-raft --bug votes-twice".
std::string NameOf(const std::string& command) {
  std::string name;
  for (const std::string& word : WordsOf(command)) {
    if (word == "--bug") continue;
    name += Concat(name.empty() ? "" : " ", word.substr(word.rfind('/') + 1));
  }
  return name;
}

}  // namespace

absl::StatusOr<ResolvedTest> ResolveWords(const TestSpec& spec, const Words& words) {
  const absl::StatusOr<CommandLine<SweepCommandOptions>> line = ParseCommandLine<SweepCommandOptions>("sweep", words);
  if (!line.ok()) return line.status();
  if (!line->positional.empty()) return UnexpectedWord(line->positional[0]);
  TestSpec whole = spec.With(line->settings);
  if (line->has_program_arguments) whole.arguments = line->program_arguments;
  return ResolvedTest::Of(whole);
}

bool IsExpected(const ZooRow& row, const RunSummary& run) {
  return run.valid == Validity::kInvalid &&
         std::find(row.anomalies.begin(), row.anomalies.end(), run.failure.anomaly) != row.anomalies.end();
}

absl::StatusOr<std::vector<ZooRow>> ParseZoo(std::string_view text, std::string_view file,
                                             std::vector<std::string>* missing) {
  std::vector<ZooRow> rows;
  std::map<std::string, std::string> options;  // by group
  int number = 0;
  for (const absl::string_view line : absl::StrSplit(std::string(text), '\n')) {
    ++number;
    if (line.empty() || line[0] == '#') continue;
    const Fields fields = absl::StrSplit(line, '\t');
    const std::string& kind = fields[0];
    if (kind == "options" && fields.size() == 3) {
      options[fields[1]] = fields[2];
      continue;
    }
    const bool is_bug = kind == "bug";
    if (!(kind == "right" && fields.size() == 3) && !(is_bug && fields.size() == 6)) {
      return Wrong(file, number, "the row is not a valid options, right or bug row");
    }
    if (!options.contains(fields[1])) return Wrong(file, number, Concat("no options row for ", fields[1], " above"));
    ZooRow row;
    row.group = fields[1];
    row.name = NameOf(fields[2]);
    if (is_bug) {
      row.anomalies = absl::StrSplit(fields[3], '|');
      if (!absl::SimpleAtoi(fields[4], &row.depth)) return Wrong(file, number, "the depth is not a number");
      row.what = fields[5];
    }
    if (row.name.empty()) return Wrong(file, number, "no program");
    absl::StatusOr<ResolvedTest> test = ResolveWords({}, TestOf(options[row.group], fields[2]));
    if (absl::IsNotFound(test.status())) {
      missing->push_back(row.name);
      continue;
    }
    if (!test.ok()) return Wrong(file, number, ToStd(test.status().message()));
    row.test = *std::move(test);
    rows.push_back(std::move(row));
  }
  return rows;
}

}  // namespace gyre
