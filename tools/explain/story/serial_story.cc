// The story of a trial: the operations on the key that failed, and the differences from the serial runs.
#include "absl/strings/str_split.h"
#include "checkers/serial/trial.h"
#include "tools/base/console.h"
#include "tools/explain/story/tellers.h"

namespace gyre {

bool TellSerial(const Anomaly& anomaly, const Evidence& evidence, Story* story) {
  if (!IsOfTrial(anomaly.witness)) return false;
  const std::optional<AnomalyWords> words =
      WordsOf(anomaly, evidence.history(), evidence.options(), OpPositions::kOmitted);
  if (!words.has_value()) return false;
  story->headline = EscapeForTerminal(words->what);
  story->why = SummaryOf(*words);
  for (const std::string_view part : {"prefix", "ops", "observed"}) {
    for (const Json& positions : anomaly.witness.ArrayField(part)) {
      const Json holder = Json::ObjectOf({{"op", positions}});
      if (!NamesOperation(evidence, holder, "op")) continue;
      const Operation operation = OperationIn(evidence, holder, "op");
      story->moments.push_back(MomentOf(evidence, operation));
      // The last observation comes much later, and would squeeze the race into one pixel of the picture.
      if (part == "ops") story->operations.push_back(operation.invoke);
    }
  }
  if (!story->moments.empty()) story->moments.back().kind = Moment::Kind::kWrong;
  EvidenceBlock block = {"The outcome differs from each serial run:", {}, true};
  for (const absl::string_view line : absl::StrSplit(words->drawing, '\n', absl::SkipEmpty()))
    block.lines.push_back(EscapeForTerminal(ToStd(line)));
  // The headline already has the first difference.
  if (block.lines.size() > 2) story->stacks.push_back(std::move(block));
  return true;
}

}  // namespace gyre
