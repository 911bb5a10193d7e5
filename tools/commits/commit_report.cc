#include "tools/commits/commit_report.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "tools/base/json_fields.h"
#include "tools/base/plural.h"

namespace gyre {
namespace {

constexpr size_t kMaxHunkLines = 40;
constexpr size_t kMaxReasonColumns = 300;

std::string NameOf(const FoundCommit& found, const std::string& commit) {
  return CommitInWords(commit, found.details.at(commit));
}

std::string UnchangedInWords(const FoundCommit& found) {
  Words names;
  for (const UntrackedInput& input : found.unchanged)
    names.push_back(input.is_image ? "the image " + input.name : input.name);
  return NamesInWords(names);
}

std::string AdviceToRebuild(const FoundCommit& found) {
  if (found.has_prepared) return "make the prepare command build it";
  const bool has_image = std::ranges::any_of(found.unchanged, &UntrackedInput::is_image);
  return has_image ? "mount the code in the compose file, or give a command that builds the image: "
                     "--prepare 'docker compose build'"
                   : "give the command that builds it, such as --prepare make";
}

std::string HeadlineOf(const FoundCommit& found) {
  const CommitRange& range = found.range;
  const CommitDetails& details = found.details.at(range.bad);
  const std::string commit = details.is_uncommitted
                                 ? "  Your uncommitted changes\n"
                                 : Concat("  ", range.bad, "\n  ", EscapeForTerminal(details.subject), "\n  ",
                                          EscapeForTerminal(details.author), ", ", details.date, "\n");
  switch (AnswerOf(range)) {
    case CommitAnswer::kCommit:
      return Concat(
          details.is_uncommitted ? "The failure is not in any commit. It comes from:\n" : "The first bad commit:\n",
          commit);
    case CommitAnswer::kRange:
      return Concat("The first bad commit is this one, or one of the ", Counted(range.suspects.size(), "commit"),
                    " before it that gyre could not test:\n", commit);
    case CommitAnswer::kOldest:
      return Concat("The oldest commit ", range.suspects.empty() ? "" : "that can run ", "already has the failure:\n",
                    commit);
    case CommitAnswer::kUnfinished:
      break;
  }
  if (found.tested.empty()) return "The search ended before it had tested a commit.\n";
  return Concat("The search is incomplete. The oldest bad commit so far:\n", commit);
}

// Neighbors often have the same reason, which is printed once.
std::string SuspectsInWords(const FoundCommit& found) {
  const CommitRange& range = found.range;
  std::string text;
  std::string reason;
  size_t untried = 0;
  for (const std::string& commit : range.suspects) {
    const auto result = range.results.find(commit);
    if (result == range.results.end()) {
      ++untried;
      continue;
    }
    if (std::exchange(reason, result->second.text) != result->second.text)
      text += Concat("Skipped: ", Shortened(reason, kMaxReasonColumns), "\n");
    text += Concat("  ", NameOf(found, commit), "\n");
  }
  if (untried > 0) text += Concat("gyre did not try the ", Counted(untried, "commit"), " between these.\n");
  if (range.good.empty() && !range.suspects.empty())
    text += "If older commits only lack a file of the test, such as an adapter, add --test-files FILE.\n";
  return text.empty() ? "" : "\n" + text;
}

// The closest hunks that fit into the report.
std::vector<Hunk> ShownHunksOf(const std::vector<Hunk>& hunks) {
  std::vector<Hunk> shown;
  size_t lines = 0;
  for (const Hunk& hunk : hunks) {
    lines += hunk.lines.size();
    if (hunk.relation != hunks[0].relation || (!shown.empty() && lines > kMaxHunkLines)) break;
    shown.push_back(hunk);
  }
  return shown;
}

// A long hunk is cut to the part around the reported line.
std::string HunkInWords(const Hunk& hunk) {
  const size_t size = hunk.lines.size();
  const size_t end = std::min(size, std::max(hunk.reported + kMaxHunkLines / 2, kMaxHunkLines));
  const size_t begin = end > kMaxHunkLines ? end - kMaxHunkLines + 1 : 1;
  std::string text;
  for (size_t i = 0; i < end; i = std::max(i + 1, begin)) {
    std::string_view line = hunk.lines[i];
    if (line.ends_with('\r')) line.remove_suffix(1);
    const char* const margin = i > 0 && i == hunk.reported ? "> " : "  ";
    text += Concat(margin, Shortened(EscapeLines(line), kMaxReasonColumns), i == 0 && begin > 1 ? "\n  ...\n" : "\n");
  }
  return end < size ? text + "  ...\n" : text;
}

std::string HunksInWords(const FoundCommit& found) {
  // By HunkRelation.
  constexpr const char* kHeadings[] = {"These changes touch lines in the failure's report",
                                       "These changes are in files that the failure's report names",
                                       "These changes are in files that the run reads", "Its changes"};
  const std::vector<Hunk> shown = ShownHunksOf(found.hunks);
  if (shown.empty()) return "";
  std::string text = Concat("\n", kHeadings[static_cast<size_t>(shown[0].relation)], ":\n");
  std::string path;
  for (const Hunk& hunk : shown) {
    if (std::exchange(path, hunk.path) != hunk.path) text += Concat("\n  ", EscapeForTerminal(path), "\n");
    text += HunkInWords(hunk);
  }
  if (shown.size() == found.hunks.size() && shown[0].lines.size() <= kMaxHunkLines) return text;
  Words others;
  for (const Hunk& hunk : found.hunks) {
    if (std::ranges::count(shown, hunk.path, &Hunk::path) + std::ranges::count(others, hunk.path) == 0)
      others.push_back(hunk.path);
  }
  if (!others.empty()) text += Concat("\nIt also changes ", NamesInWords(others), ".");
  return Concat(
      text, "\nThis is ", shown.size(), " of ", Counted(found.hunks.size(), "hunk"), ". All changes: git ",
      found.details.at(found.range.bad).is_uncommitted ? "diff HEAD" : "show -m " + ShortHash(found.range.bad), "\n");
}

std::string EvidenceInWords(const FoundCommit& found) {
  std::string text;
  for (const std::string& commit : found.range.good) {
    const CommitResult& good = found.range.results.at(commit);
    text += Concat("\n", NameOf(found, commit), " passes. ", good.text, "\n");
    if (good.doubt.empty()) continue;
    text += Concat("This pass is weak evidence: ", good.doubt, ". So the bug may be older.\n");
  }
  return text;
}

std::string TestChangeInWords(const FoundCommit& found) {
  if (!found.test_change.has_value()) return "";
  const auto& [commit, files, parent] = *found.test_change;
  if (commit != found.range.bad) {
    return Concat("The failure shows only since the change to ", NamesInWords(files), " in ", NameOf(found, commit),
                  ".\n");
  }
  return Concat("The test changed too (", NamesInWords(files), "). ",
                parent.mark == CommitMark::kBad
                    ? "With the new test, no older commit passes. So either that test is wrong, or the bug is older.\n"
                    : Concat("The bug may be older, because ", ShortHash(parent.commit),
                             " is skipped with the new test: ", Shortened(parent.text, kMaxReasonColumns), "\n"));
}

// The files, images and missing history that limit the answer.
std::string LimitsInWords(const FoundCommit& found) {
  const CommitResult& bad = found.range.results.at(found.range.bad);
  const bool is_oldest = AnswerOf(found.range) == CommitAnswer::kOldest;
  std::string text = TestChangeInWords(found);
  if (!bad.supplied.empty())
    text += Concat("That commit ran with today's ", NamesInWords(bad.supplied),
                   is_oldest && !found.is_shallow ? ", which may be the cause" : "", ".\n");
  if (is_oldest && !found.unchanged.empty()) {
    text += Concat("Every commit ran with today's ", UnchangedInWords(found),
                   ". If that is built from this repository, ", AdviceToRebuild(found), ".\n");
  } else if (is_oldest && bad.read.empty() && !found.has_prepared) {
    text +=
        "The run read no tracked file except its test. If it tests an installed copy of this project, give the "
        "command that installs it with --prepare.\n";
  }
  if (is_oldest) text += "If you know a newer commit that worked, name it: --commits GOOD..\n";
  if (is_oldest && found.is_shallow) text += "This clone is shallow. `git fetch --unshallow` gets the older commits.\n";
  return text.empty() ? "" : "\n" + text;
}

Json CommitToJson(const FoundCommit& found, const CommitResult& result) {
  const CommitDetails& details = found.details.at(result.commit);
  const auto or_null = [](const std::string& text) { return text.empty() ? Json() : Json(text); };
  return Json::ObjectOf({{"commit", details.is_uncommitted ? Json() : Json(result.commit)},
                         {"subject", details.subject},
                         {"author", details.author},
                         {"date", details.date},
                         {"result", EncodeFields(result.mark)},
                         {"reason", or_null(result.text)},
                         {"runs", result.runs},
                         {"variants", result.search},
                         {"supplied", EncodeFields(result.supplied)}});
}

}  // namespace

std::string ShortHash(const std::string& commit) {
  constexpr size_t kDigits = 10;
  return commit.substr(0, kDigits);
}

std::string CommitInWords(const std::string& commit, const CommitDetails& details) {
  constexpr size_t kMaxSubjectColumns = 72;
  if (details.is_uncommitted) return "your uncommitted changes";
  return Concat(ShortHash(commit), " \"", Shortened(EscapeForTerminal(details.subject), kMaxSubjectColumns), "\"");
}

std::string NamesInWords(const Words& names) {
  constexpr size_t kMaxNames = 3;
  const size_t shown = std::min(names.size(), kMaxNames);
  std::string text;
  for (size_t i = 0; i < shown; ++i) {
    text += Concat(i == 0 ? "" : i + 1 == names.size() ? " and " : ", ", EscapeForTerminal(names[i]));
  }
  return shown == names.size() ? text : Concat(text, " and ", names.size() - shown, " more");
}

std::string DescribeSupply(const TestSupply& supply) {
  Words names;
  for (const FileChange& file : supply.files) names.push_back(file.path);
  std::string text =
      names.empty() ? "" : Concat("The replay takes ", NamesInWords(names), " from ", ShortHash(supply.source), ". ");
  for (const auto& [path, old_path] : supply.links) {
    text += Concat(EscapeForTerminal(path), " is ", EscapeForTerminal(old_path), " in this commit. ");
  }
  return text + "It runs in a temporary copy of the checkout.\n";
}

std::string ProgressLineOf(const CommitResult& result, const CommitDetails& details, size_t columns) {
  const bool is_unsure = result.mark == CommitMark::kGood && !result.is_confirmed;
  const char* const mark = is_unsure ? "good?" : kCommitMarkNames[static_cast<size_t>(result.mark)];
  const std::string line = absl::StrFormat("%-8s%s", mark, CommitInWords(result.commit, details));
  if (result.mark == CommitMark::kSkipped) return Shortened(Concat(line, ": ", result.text), 2 * columns) + "\n";
  const bool needed_search = result.mark == CommitMark::kBad && !result.text.empty();
  const char* const reason = needed_search ? "; only a variant or a fresh seed fails" : "";
  return Concat(line, result.runs > 1 ? Concat(" (", result.runs, " runs", reason, ")") : "", "\n");
}

absl::Status NotBadError(const CommitResult& result, const CommitDetails& details) {
  if (result.mark == CommitMark::kGood) {
    return absl::AbortedError(Concat("The failure does not occur with ", CommitInWords(result.commit, details),
                                     ". Name a commit that has it: --commits ..COMMIT"));
  }
  return absl::FailedPreconditionError(
      Concat("The search must begin at a commit that has the failure, but gyre cannot test ",
             CommitInWords(result.commit, details), ": ", result.text,
             std::ranges::count(result.log, '\n') > 1 ? result.log : ""));
}

absl::Status NotRebuiltError(const FoundCommit& found) {
  return absl::FailedPreconditionError(Concat("Every commit ran today's ", UnchangedInWords(found),
                                              ", which gyre cannot rebuild. To test the code of each commit, ",
                                              AdviceToRebuild(found), "."));
}

void PrintFoundCommit(const FoundCommit& found, const std::string& command, const Console& console) {
  const CommitRange& range = found.range;
  console.PrintLines(Concat("\n", HeadlineOf(found)));
  if (range.is_finished) {
    console.PrintLines(HunksInWords(found));
    console.Print(Concat(SuspectsInWords(found), EvidenceInWords(found), LimitsInWords(found)));
    return;
  }
  console.PrintLines(Concat("\nContinue: ", command, " ", ShortHash(range.good.empty() ? found.guess : range.good[0]),
                            "..", found.details.at(range.bad).is_uncommitted ? "" : ShortHash(range.bad), "\n"));
}

Json ToJson(const FoundCommit& found) {
  constexpr const char* kAnswers[] = {"commit", "range", "oldest", "unfinished"};
  constexpr const char* kRelations[] = {"reported-line", "reported-file", "read-file", "other"};
  const CommitRange& range = found.range;
  Json::Array good;
  Json::Array tested;
  Json::Array hunks;
  Words unchanged;
  for (const std::string& commit : range.good) good.push_back(CommitToJson(found, range.results.at(commit)));
  for (const CommitResult& result : found.tested) tested.push_back(CommitToJson(found, result));
  for (const Hunk& hunk : ShownHunksOf(found.hunks)) {
    hunks.push_back(Json::ObjectOf({{"file", hunk.path},
                                    {"relation", kRelations[static_cast<size_t>(hunk.relation)]},
                                    {"diff", absl::StrJoin(hunk.lines, "\n") + "\n"}}));
  }
  for (const UntrackedInput& input : found.unchanged) unchanged.push_back(input.name);
  const auto& change = found.test_change;
  return Json::ObjectOf(
      {{"answer", kAnswers[static_cast<size_t>(AnswerOf(range))]},
       {"bad", found.tested.empty() ? Json() : CommitToJson(found, range.results.at(range.bad))},
       {"suspects", EncodeFields(range.suspects)},
       {"good", std::move(good)},
       {"hunks", std::move(hunks)},
       {"test_change",
        change ? Json::ObjectOf(
                     {{"commit", found.details.at(change->commit).is_uncommitted ? Json() : Json(change->commit)},
                      {"files", EncodeFields(change->files)},
                      {"parent", CommitToJson(found, change->parent)}})
               : Json()},
       {"unchanged", EncodeFields(unchanged)},
       {"tested", std::move(tested)}});
}

}  // namespace gyre
