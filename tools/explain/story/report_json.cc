#include "tools/explain/story/report_json.h"

#include <utility>

#include "tools/base/console.h"
#include "tools/base/program_name.h"
#include "tools/explain/story/cause_words.h"
#include "tools/explain/story/report_events.h"
#include "tools/explain/story/request_story.h"
#include "tools/resolve/run_options.h"

namespace gyre {

Json CauseReportToJson(const Cause& cause) {
  const CauseWords words = InWords(cause);
  Json::Array faults;
  for (const FaultNeed& need : cause.faults) {
    faults.push_back(Json::ObjectOf({{"time", need.at.ns()}, {"text", need.fault}, {"without", need.without}}));
  }
  return Json::ObjectOf(
      {{"faults", std::move(faults)}, {"label", words.label}, {"text", words.why}, {"evidence", words.evidence}});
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
                         {"faults_note", story.faults_note},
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
