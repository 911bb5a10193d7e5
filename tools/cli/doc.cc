// `gyre doc`: the requests of each workload and the replies that nodes must give, made of the shapes that check them;
// and what the anomalies of verdicts are.
#include <filesystem>
#include <system_error>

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
  if (word == "all") return MakeProtocolDoc(Protocols());
  std::string chapter(AnomalyChapter(word));
  if (const WorkloadRow* const workload = FindWorkload(word)) {
    return Concat(chapter, chapter.empty() ? "" : "\n\n", MakeProtocolDoc({workload->protocol}));  // long-fork is both
  }
  if (word == "errors") chapter = ChapterOf(MakeProtocolDoc({}), "### Errors");
  if (word == "services") chapter = ChapterOf(MakeProtocolDoc({}), "### Services");
  return chapter.empty() ? "" : Concat(chapter, "\n");
}

std::string Topics() {
  const auto list = [](const std::vector<std::string>& names) { return Hanging("  ", absl::StrJoin(names, ", ")); };
  return Concat("`gyre doc NAME` describes one of these.\n\nWorkloads, with their requests and responses:\n",
                list(WorkloadNames()), "\n\nAnomalies and findings that a result can name:\n", list(AnomalyNames()),
                "\n\nOther topics:\n  errors    the error codes of responses\n  services  the key-value stores that "
                "nodes can use\n  all       all workloads, errors and services\n"
                "  manual    the directory of the installed manual\n");
}

absl::Status NoDocOf(const std::string& word) {
  std::vector<std::string> names = WorkloadNames();
  names.insert(names.end(), {"errors", "manual", "services"});
  for (std::string& anomaly : AnomalyNames()) names.push_back(std::move(anomaly));
  const std::vector<std::string> near = NearestNames(word, names);
  return absl::NotFoundError(Concat(
      "Unknown workload or anomaly '", EscapeForTerminal(word), "'; ",
      near.empty() ? "`gyre doc` lists them." : Concat("did you mean ", absl::StrJoin(near, " or "), "?")));
}

// The binary is in bin/ of an installation, or in a build directory of a checkout.
ExitStatus PrintManualDirectory(const Console& console) {
  std::error_code error;
  const std::filesystem::path prefix =
      std::filesystem::read_symlink("/proc/self/exe", error).parent_path().parent_path();
  for (const char* directory : {"share/doc/gyre/docs", "docs"}) {
    if (!std::filesystem::exists(prefix / directory / "reference/gyre-toml.md", error)) continue;
    console.PrintLines(Concat((prefix / directory).string(), "\n"));
    return ExitStatus::kValid;
  }
  console.Complain(Concat("The manual is not in ", EscapeForTerminal((prefix / "share/doc/gyre").string()),
                          ". Install one of gyre's packages as a whole, or use `gyre help`."));
  return ExitStatus::kUsage;
}

ExitStatus Doc(CommandLine<NoOptions>& line, const Console& console) {
  if (line.positional == Words{"manual"}) return PrintManualDirectory(console);
  const std::string text = line.positional.empty() ? Topics() : DocOf(line.positional[0]);
  if (text.empty()) return Refuse(NoDocOf(line.positional[0]), console);
  console.Print(text);
  return ExitStatus::kValid;
}

const Subcommand<NoOptions> kDoc(
    {.name = "doc",
     .words = "[WORKLOAD|ANOMALY|errors|services|all|manual]",
     .summary = "Describe a workload's protocol, or an anomaly",
     .about = "Describes the requests and responses of a workload, or explains an anomaly that a result names. Without "
              "an argument, it lists the topics.",
     .example = "gyre doc broadcast\ngyre doc G-single",
     .most = 1,
     .question = "gyre doc takes one workload or anomaly, or no argument for a list."},
    Doc);

}  // namespace
}  // namespace gyre
