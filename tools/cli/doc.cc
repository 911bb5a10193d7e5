// `gyre doc`: the requests of each workload and the replies that nodes must give, made of the shapes that check them;
// and what the anomalies of verdicts are.
#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/spelling.h"
#include "tools/cli/chapters.h"
#include "tools/cli/command.h"
#include "workloads/registry.h"

namespace gyre {
namespace {

// What there is to say of a word; empty: nothing.
std::string DocOf(const std::string& word) {
  std::string chapter(AnomalyChapter(word));
  if (const WorkloadRow* const workload = FindWorkload(word)) {
    return Concat(chapter, chapter.empty() ? "" : "\n\n", MakeProtocolDoc({workload->protocol}));  // long-fork is both
  }
  if (word == "errors") chapter = ChapterOf(MakeProtocolDoc({}), "### Errors");
  if (word == "services") chapter = ChapterOf(MakeProtocolDoc({}), "### Services");
  return chapter.empty() ? "" : Concat(chapter, "\n");
}

absl::Status NoDocOf(const std::string& word) {
  std::vector<std::string> names = WorkloadNames();
  names.insert(names.end(), {"errors", "services"});
  const std::vector<std::string> workloads = names;
  for (std::string& anomaly : AnomalyNames()) names.push_back(std::move(anomaly));
  const std::vector<std::string> near = NearestNames(word, names);
  return absl::NotFoundError(Concat(
      "There is no workload or anomaly '", EscapeForTerminal(word), "'; ",
      near.empty() ? Concat("choose one of ", absl::StrJoin(workloads, ", "), ", or an anomaly that a verdict names.")
                   : Concat("did you mean ", absl::StrJoin(near, " or "), "?")));
}

ExitStatus Doc(CommandLine<NoOptions>& line, const Console& console) {
  const std::string text =
      line.positional.empty() ? MakeProtocolDoc(Protocols()) : DocOf(line.positional[0]);
  if (text.empty()) return Refuse(NoDocOf(line.positional[0]), console);
  console.Print(text);
  return ExitStatus::kValid;
}

const Subcommand<NoOptions> kDoc(
    {.name = "doc",
     .words = "[WORKLOAD|ANOMALY|errors|services]",
     .summary = "Describe the requests of a workload, or what an anomaly is",
     .about = "Describes the requests that nodes get in a workload and the replies that they must give, or explains an "
              "anomaly by the name that a verdict has for it. Without a word it describes all workloads, the services "
              "that nodes may use, and the error codes.",
     .example = "gyre doc broadcast\ngyre doc G-single",
     .most = 1,
     .question = "gyre doc takes one workload or anomaly, or nothing for all workloads."},
    Doc);

}  // namespace
}  // namespace gyre
