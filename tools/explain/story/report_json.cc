#include "tools/explain/story/report_json.h"

#include <utility>

#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/program_name.h"
#include "tools/explain/story/pause_story.h"
#include "tools/explain/story/report_events.h"
#include "tools/explain/story/request_story.h"
#include "tools/explain/story/timeline_rows.h"
#include "tools/explain/words/anomaly.h"
#include "tools/resolve/run_options.h"

namespace gyre {

Json CauseReportToJson(const Cause& cause) {
  Json::Array faults;
  for (const FaultNeed& need : cause.faults) {
    faults.push_back(Json::ObjectOf({{"time", need.at.ns()}, {"text", need.fault}, {"without", need.without}}));
  }
  return Json::ObjectOf({{"faults", std::move(faults)},
                         {"label", cause.pauses ? "Why" : ""},
                         {"text", cause.pauses ? PauseSentence(*cause.pauses) : ""},
                         {"evidence", cause.pauses ? PauseTable(*cause.pauses) : ""}});
}

Json BlocksToJson(const Story& story) {
  Json::Array blocks;
  const auto add = [&](const std::string& title, const std::vector<std::string>& lines) {
    blocks.push_back(Json::ObjectOf({{"title", title}, {"lines", Json::Array(lines.begin(), lines.end())}}));
  };
  const auto add_events = [&](const std::string& title, std::vector<ReportEvent> events) {
    std::ranges::stable_sort(events, {}, &ReportEvent::time);
    std::vector<std::string> lines;
    for (const ReportEvent& event : events) {
      const std::string line = Concat(RoundedTime(event.time), "  ", InOneLine(event));
      if (std::ranges::count(lines, line) == 0) lines.push_back(line);
    }
    if (!lines.empty()) add(title, lines);
  };
  const Experiments& experiments = story.experiments;
  if (experiments.window.has_value()) add(InWords(*experiments.window), {});
  for (const EvidenceBlock& block : story.stacks) add(block.title, block.lines);
  add_events("Reactions to the faults:", story.context);
  add_events(Concat("The passing run without ", experiments.without, " lacks these:"), experiments.extra);
  add_events(Concat("Only the passing run without ", experiments.without, " has these:"), experiments.missing);
  return blocks;
}

Json ReportToJson(const Story& story, const Evidence& evidence, const std::string& directory) {
  const RunConfig& config = evidence.config();
  Json::Array moments;
  for (const Moment& moment : story.moments)
    moments.push_back(Json::ObjectOf({{"time", moment.time.ns()}, {"text", moment.text}}));
  Json::Array events;
  for (const ReportEvent& event : ReportEventsOf(story, evidence)) events.push_back(ToJson(event));
  return Json::ObjectOf({{"kind", story.kind},
                         {"headline", story.headline.text},
                         {"output", story.printed},
                         {"summary", story.why},
                         {"deadline", DeadlineInWords(story.witness)},
                         {"faults_note", story.faults_note},
                         {"evidence", BlocksToJson(story)},
                         {"checker", story.reason},
                         {"workload", config.workload},
                         {"seed", ToString(SeedOf(config))},
                         {"moments", std::move(moments)},
                         {"events", std::move(events)},
                         {"requests", RequestsToJson(story, evidence)},
                         {"cause", story.cause.has_value() ? CauseReportToJson(*story.cause) : Json()},
                         {"command", HasShellCommand(config) ? Json(ShellCommand(config)) : Json()},
                         {"replay", Concat(ProgramName(), " replay ", RunWord(directory))}});
}

}  // namespace gyre
