// `gyre explain`: what went wrong in a stored run, from cause to effect, as Markdown.
#include <algorithm>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/plural.h"
#include "tools/base/program_name.h"
#include "tools/cli/command.h"
#include "tools/cli/explain.h"
#include "tools/explain/story/markdown.h"
#include "tools/explain/story/report_json.h"
#include "tools/explain/story/story_json.h"
#include "tools/explain/told_run.h"
#include "tools/search/changes.h"
#include "tools/store/store.h"
#include "tools/web/report.h"

namespace gyre {
namespace {

struct ExplainOptions {
  uint64_t failure = Option(&failure, 1, {.name = "failure",
                                          .takes = "N",
                                          .help = "Explain the Nth failure of the run",
                                          .min = 1});
  bool full = Option(&full, false, {.name = "full", .help = "Print all events, and whole requests and responses"});
  std::string html = Option(&html, "", {.name = "html",
                                        .takes = "FILE",
                                        .help = "Write a self-contained web page to FILE"});
  bool json = Option(&json, false, {.name = "json", .help = "Print the report as one JSON object"});
};

void PrintReportJson(const ToldRun& told, size_t failure, const std::string& directory, const Console& console) {
  Json::Array failures;
  for (const Story& story : told.stories) {
    failures.push_back(Json::ObjectOf({{"kind", story.kind}, {"headline", story.headline.text}}));
  }
  Json report = failures.empty() ? Json::Object() : ReportToJson(told.stories[failure], *told.evidence, directory);
  report.Set("failures", std::move(failures));
  console.PrintLines(Concat(report.Dump(), "\n"));
}

// Returns false unless the run is that of a pack that needs a secret, and the caller wants text.
bool ExplainWithoutLogs(const std::string& directory, const ExplainOptions& options, const Console& console) {
  const absl::StatusOr<RunRecord> record = ReadRecord(directory);
  if (!record.ok() || record->config.pack.empty() || record->config.secrets.empty()) return false;
  console.Print(
      Concat("# ", EscapeForTerminal(record->result.text),
             "\n\nThis pack has no logs, because its run needs a secret. For the report, run `gyre replay PACK "
             "--store store`, and then `gyre explain`.\n"));
  return !options.json && options.html.empty();
}

ReportRequest RequestFor(const ToldRun& told, const ExplainOptions& options, const std::string& directory) {
  using Length = ReportRequest::Length;
  const auto has_cause = [](const Story& story) { return story.cause.has_value(); };
  ReportRequest request = {.directory = directory,
                           .length = options.full                    ? Length::kFull
                                     : IsReduced(told.record.config) ? Length::kOneScreen
                                                                     : Length::kNormal,
                           .suggests_bisect = std::ranges::none_of(told.stories, has_cause) &&
                                              told.record.result.valid == Validity::kInvalid};
  for (size_t i = 0; i < told.stories.size(); ++i) {
    if (i + 1 == options.failure) continue;
    request.others += Concat("- `--failure ", i + 1, "`: ", EscapeForMarkdown(told.stories[i].headline.text), "\n");
  }
  return request;
}

ExitStatus ExplainRun(const std::string& place, const ExplainOptions& options, const Console& console) {
  if (options.json && !options.html.empty()) {
    return Refuse(absl::InvalidArgumentError("Give --html or --json, not both."), console);
  }
  // A report outlives what store/latest is now.
  const std::string directory = BehindLink(place);
  const absl::StatusOr<std::unique_ptr<ToldRun>> told = TellRun(directory);
  if (!told.ok())
    return ExplainWithoutLogs(directory, options, console) ? ExitStatus::kValid : Refuse(told.status(), console);
  const std::vector<Story>& stories = (*told)->stories;
  if (options.json && (stories.empty() || options.failure <= stories.size())) {
    PrintReportJson(**told, options.failure - 1, directory, console);
    return ExitStatus::kValid;
  }
  if (stories.empty()) {
    console.Print("This run has no failures.\n");
    return ExitStatus::kValid;
  }
  if (options.failure > stories.size()) {
    return Refuse(absl::InvalidArgumentError(Concat("--failure: this run has ", Counted(stories.size(), "failure"))),
                  console);
  }
  if (!options.html.empty()) {
    Json page = ToJson((*told)->stories, *(*told)->evidence, directory);
    page.Set("shown", options.failure - 1);
    const absl::Status written = WriteFileAtomically(options.html, ReportPage(page));
    return written.ok() ? ExitStatus::kValid : Refuse(written, console);
  }
  console.Print(
      ToMarkdown(stories[options.failure - 1], *(*told)->evidence, RequestFor(**told, options, directory)));
  return ExitStatus::kValid;
}

ExitStatus Explain(CommandLine<ExplainOptions>& line, const Console& console) {
  return ExplainRun(line.positional[0], line.options, console);
}

const Subcommand<ExplainOptions> kExplain(
    {.name = "explain",
     .words = "[DIR]",
     .summary = "Explain what went wrong in a stored run",
     .about = "Explains how the run in DIR (default: store/latest) failed. The report has a one-sentence summary, the "
              "key events, and the operations, messages, requests, faults and log lines that involve the failure's "
              "values. For a shrunk run, it has at most 50 lines. The output is Markdown that you can attach to a bug "
              "report. With --html, it is the page "
              "that `gyre serve` shows.",
     .example = "gyre explain > report.md",
     .takes_run = true,
     .most = 1,
     .question = "Which run? Give one run directory: gyre explain store/latest"},
    Explain);

}  // namespace

void ExplainFirstFailure(const std::string& directory, const Console& console) { ExplainRun(directory, {}, console); }

}  // namespace gyre
