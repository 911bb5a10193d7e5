#include "tools/explain/story/flip_words.h"

#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/explain/story/evidence.h"

namespace gyre {
namespace {

constexpr size_t kOperationColumns = 150;

std::string OutcomeInWords(const std::string& kind, const DecisionOutcome& fate) {
  if (!fate.is_sent) return "not sent";
  if (kind == "thread") return fate.value == 0 ? "in its turn" : Concat("out of turn by ", fate.value);
  if (kind == "preempt") return fate.value == 0 ? "never" : Concat("after ", fate.value, " instructions");
  if (kind == kPauseKind) return fate.value == 0 ? "not at all" : Concat("by ", LengthInWords(Duration(fate.value)));
  if (kind == kPauseProcessKind) return fate.value == 0 ? "the thread alone" : "its whole process";
  if (kind == kPauseStepsKind) return Concat(fate.value, " instructions later");
  if (kind == kPauseAtomicsKind) return Concat(fate.value, " atomic instructions later");
  if (kind == kPauseBytecodesKind) return Concat(fate.value, " bytecodes later");
  if (kind == "disk") return fate.value == 0 ? "nothing" : Concat("the last ", fate.value);
  if (kind == "service") return fate.value == 0 ? "the newest" : Concat("number ", fate.value);
  if (kind == "duplicate") return fate.value == 0 ? "arrives once" : "arrives twice";
  return fate.is_lost ? "lost" : Concat("arrives after ", ToString(Instant(fate.value)));
}

std::string SubjectInWords(const Change& change) {
  const std::string& kind = change.kind;
  const std::string when = Concat(" at ", ToString(change.decided));
  if (kind == "thread") return Concat("the choice of a thread", when);
  if (kind == "preempt") return Concat("when a thread is preempted", when);
  if (kind == kPauseKind) return Concat("how late a thread is", when);
  if (kind == kPauseProcessKind) return Concat("who is late", when);
  if (IsOfPause(kind)) return Concat("where the pause of a thread begins", when);
  if (kind == "disk") return Concat("how many unsynced changes a power failure takes", when);
  if (kind == "service") return Concat("which state a service answers from", when);
  return Concat(change.subject.AsString(), ", sent", when);
}

std::string OperationInWords(const Json& operation) {
  const auto text = [&](const char* name) { return operation.Find(name)->AsString(); };
  if (!text("command").empty()) return Concat(text("node"), " runs ", text("command"));
  return Concat("process ", operation.Find("process")->AsInt(), " at ", text("node"), " ", text("f"), " ",
                operation.Find("value")->Dump());
}

}  // namespace

ChangeWords InWords(const Change& change) {
  if (change.fault.has_value()) {
    return {Concat("the fault ", InWords(change.left_out), ", at ", ToString(change.at)), "happens", "does not"};
  }
  if (change.kind == "operation") {
    return {Shortened(OperationInWords(change.subject), kOperationColumns), "invoked", "not invoked"};
  }
  return {SubjectInWords(change), OutcomeInWords(change.kind, change.was), OutcomeInWords(change.kind, change.becomes)};
}

std::string InWords(const Flip& flip) {
  const ChangeWords decision = InWords(flip.decision);
  std::string text = Concat("\nThis decides:    ", EscapeForTerminal(decision.what), "\n  fails:   ", decision.was,
                            "\n  passes:  ", decision.becomes, "\n");
  if (flip.nothing_seen) text += "Without it no operation is left that could show the failure.\n";
  const Reruns& after = flip.after_failing;
  const Reruns& otherwise = flip.after_passing;
  if (after.tried > 0 && otherwise.tried > 0) {
    absl::StrAppendFormat(&text, "Of reruns with fresh randomness after it %d of %d fail, otherwise %d of %d.\n",
                          after.failed, after.tried, otherwise.failed, otherwise.tried);
  }
  if (flip.away == 0) {
    return Concat(text, "The two runs differ in this decision alone.",
                  flip.cut_short ? " Both end soon after the failure." : "", "\n");
  }
  return Concat(text, "The two runs, both ", flip.away, flip.away == 1 ? " decision" : " decisions",
                " away from this one, differ in this decision alone.\n");
}

std::string_view InWords(NoFlip reason) {
  // In the order of NoFlip.
  constexpr std::string_view kReasons[] = {
      "the time budget was used up", "a run of the search had no result", "it fails before any operation and fault",
      "it fails without any operation and fault", "the runs closest to a passing one fail in another way"};
  return kReasons[static_cast<size_t>(reason)];
}

}  // namespace gyre
