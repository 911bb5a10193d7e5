#include "tools/explain/story/experiments.h"

#include "absl/strings/str_format.h"
#include "tools/base/console.h"
#include "tools/base/fields_file.h"

namespace gyre {

static const auto& NamesOfValues(ReportEvent::Kind) { return kReportEventKinds; }

static void ListFields(ReportEvent& of, auto visit) {
  visit("time", of.time), visit("kind", of.kind), visit("text", of.text), visit("body", of.body);
  visit("fate", of.fate), visit("response", of.response), visit("source", of.source);
  visit("tags", of.tags), visit("connection", of.connection), visit("novelty", of.novelty);
}

static void ListFields(ProgramEvent& of, auto visit) {
  visit("time", of.time), visit("text", of.text), visit("source", of.source);
}

static void ListFields(FailureWindow& of, auto visit) {
  visit("fault", of.fault), visit("at", of.at), visit("after", of.after), visit("before", of.before);
}

static void ListFields(Experiments& of, auto visit) {
  visit("without", of.without), visit("from", of.from);
  visit("extra", of.extra), visit("missing", of.missing), visit("window", of.window);
}

absl::Status WriteExperiments(const std::string& directory, const Experiments& experiments) {
  return WriteFieldsFile(Concat(directory, "/", kExperimentsFile), experiments);
}

// The file may come from another user's pack, so its texts are escaped again.
absl::StatusOr<Experiments> ReadExperiments(const std::string& directory) {
  absl::StatusOr<Experiments> read = ReadFieldsFile<Experiments>(Concat(directory, "/", kExperimentsFile));
  if (!read.ok()) return read;
  read->without = EscapeForTerminal(read->without);
  for (std::vector<ReportEvent>* events : {&read->extra, &read->missing}) {
    for (ReportEvent& event : *events) {
      event.relevance = relevance::kDiffers * std::max(event.novelty, 1u);
      for (std::string* text : {&event.text, &event.body, &event.fate, &event.response, &event.source, &event.tags}) {
        *text = EscapeForTerminal(*text);
      }
    }
  }
  return read;
}

std::string InWords(const FailureWindow& window) {
  const auto bound = [](const char* side, const std::optional<ProgramEvent>& event) {
    if (!event.has_value()) return std::string();
    return Concat(side, event->text, " (", RoundedTime(event->time.ns()), event->source.empty() ? "" : ", ",
                  event->source, ")");
  };
  const std::string after = bound("after ", window.after);
  const std::string before = bound("before ", window.before);
  if (after.empty() && before.empty()) {
    return EscapeForTerminal(Concat("The run failed with each time that gyre tried for the ", window.fault, "."));
  }
  return EscapeForTerminal(Concat("The run fails if the ", window.fault, " comes ", after,
                                  after.empty() || before.empty() ? "" : ", and ", before, ".",
                                  before.empty()  ? " No later time made it pass."
                                  : after.empty() ? " No earlier time made it pass."
                                                  : ""));
}

}  // namespace gyre
