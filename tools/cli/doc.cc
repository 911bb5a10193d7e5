// `gyre doc`: a workload's protocol, an anomaly, a finding, a fault, a file's fields, or a page of the manual.
#include <algorithm>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/spelling.h"
#include "sim/faults/nemesis.h"
#include "tools/cli/chapters.h"
#include "tools/cli/command.h"
#include "tools/cli/manual.h"
#include "workloads/registry.h"

namespace gyre {
namespace {

std::vector<std::string> FaultNames() {
  std::vector<std::string> names;
  for (const Nemesis& nemesis : Nemeses()) names.emplace_back(nemesis.name);
  return names;
}

std::string FaultChapter(const Nemesis& nemesis) {
  return Concat("## --nemesis ", nemesis.name, "\n\n", nemesis.effect, ". It is ", nemesis.is_standard ? "" : "not ",
                "part of `--nemesis standard`. In a fault file:\n\n    ", nemesis.begin.example, "\n    ",
                nemesis.end.example, "\n\n`gyre doc faults` has the details.");
}

// What there is to say of a word; empty: nothing.
std::string DocOf(const std::string& word) {
  if (word == "all") return MakeProtocolDoc(Protocols());
  std::string chapter(AnomalyChapter(word));
  if (const WorkloadRow* const workload = FindWorkload(word)) {
    return Concat(chapter, chapter.empty() ? "" : "\n\n", MakeProtocolDoc({workload->protocol}));  // long-fork is both
  }
  // Some faults have a finding of the same name.
  if (std::ranges::count(FaultNames(), word) > 0)
    chapter += Concat(chapter.empty() ? "" : "\n\n", FaultChapter(NemesisOf(word)));
  chapter += FileChapter(word);
  if (word == "errors") chapter = ChapterOf(MakeProtocolDoc({}), "### Errors");
  if (word == "services") chapter = ChapterOf(MakeProtocolDoc({}), "### Services");
  return chapter.empty() ? "" : Concat(chapter, "\n");
}

// The shortest argument that prints each page.
std::vector<std::string> TopicsOfPages(const std::vector<ManualPage>& pages) {
  std::vector<std::string> topics;
  for (const ManualPage& page : pages) {
    const bool is_taken = !DocOf(page.name).empty() || PagesNamed(page.name, pages).front().file != page.file;
    topics.push_back(is_taken ? page.full_name : page.name);
  }
  return topics;
}

std::string Topics(const std::vector<ManualPage>& pages) {
  const auto list = [](const std::vector<std::string>& names) { return Hanging("  ", absl::StrJoin(names, ", ")); };
  return Concat("`gyre doc NAME` describes one of these.\n\n",
                pages.empty() ? "" : Concat("Pages of the manual:\n", list(TopicsOfPages(pages)), "\n\n"),
                "Workloads, with their requests and responses:\n", list(WorkloadNames()),
                "\n\nAnomalies and findings that a result can name:\n", list(AnomalyNames()),
                "\n\nFaults:\n", list(FaultNames()), "\n\nFiles, with their fields:\n", list(FileNames()),
                "\n\nOther topics:\n  errors    the error codes of responses\n  services  the key-value stores that "
                "nodes can use\n  all       all workloads, errors and services\n"
                "  manual    the directory of the installed manual\n");
}

absl::Status NoDocOf(const std::string& word, const std::vector<ManualPage>& pages) {
  std::vector<std::string> names = TopicsOfPages(pages);
  names.insert(names.end(), {"errors", "manual", "services"});
  for (const std::vector<std::string>& more : {WorkloadNames(), AnomalyNames(), FaultNames(), FileNames()}) {
    names.insert(names.end(), more.begin(), more.end());
  }
  const std::vector<std::string> near = NearestNames(word, names);
  const char* const list =
      pages.empty() ? "the manual is not installed, and `gyre doc` lists the other topics." : "`gyre doc` lists them.";
  return absl::NotFoundError(Concat(
      "Unknown topic '", EscapeForTerminal(word), "'; ",
      near.empty() ? list : Concat("did you mean ", absl::StrJoin(near, " or "), "?")));
}

ExitStatus PrintTopic(const std::string& word, const std::vector<ManualPage>& pages, const Console& console) {
  std::vector<ManualPage> matches = PagesNamed(word, pages);
  if (const std::string text = DocOf(word); !text.empty()) {
    console.Print(text);
  } else if (matches.empty()) {
    return Refuse(NoDocOf(word, pages), console);
  } else {
    const absl::StatusOr<std::string> page = ReadManualPage(matches.front());
    if (!page.ok()) return Refuse(page.status(), console);
    console.PrintLines(*page);
    matches.erase(matches.begin());
  }
  for (const ManualPage& other : matches) console.PrintLines(Concat("\nSee also: gyre doc ", other.full_name, "\n"));
  return ExitStatus::kValid;
}

ExitStatus Doc(CommandLine<NoOptions>& line, const Console& console) {
  const absl::StatusOr<std::string> manual = ManualDirectory();
  if (line.positional == Words{"manual"}) {
    if (!manual.ok()) return Refuse(manual.status(), console);
    console.PrintLines(Concat(*manual, "\n"));
    return ExitStatus::kValid;
  }
  const std::vector<ManualPage> pages = manual.ok() ? ManualPagesIn(*manual) : std::vector<ManualPage>();
  if (!line.positional.empty()) return PrintTopic(line.positional[0], pages, console);
  console.Print(Concat(Topics(pages), manual.ok() ? "" : Concat("\n", manual.status().message(), "\n")));
  return ExitStatus::kValid;
}

const Subcommand<NoOptions> kDoc(
    {.name = "doc",
     .words = "[TOPIC]",
     .summary = "Print a page of the manual, or explain a name",
     .about = "Prints a page of the manual, the requests and responses of a workload, the meaning of an anomaly, a "
              "finding or a fault, or the fields of a file. Without an argument, it lists the topics.",
     .example = "gyre doc faults\ngyre doc broadcast\ngyre doc G-single\ngyre doc run.json",
     .most = 1,
     .question = "gyre doc takes one topic, or no argument for a list."},
    Doc);

}  // namespace
}  // namespace gyre
