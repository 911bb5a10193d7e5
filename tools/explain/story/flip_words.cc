#include "tools/explain/story/flip_words.h"

#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "sim/host/tracee/pause_points.h"
#include "sim/net/hang_ups.h"
#include "tools/base/console.h"
#include "tools/base/plural.h"
#include "tools/explain/story/evidence.h"

namespace gyre {
namespace {

constexpr size_t kOperationColumns = 150;

std::string HangUpInWords(int64_t moment) {
  if (moment < 0) return Concat("after ", -moment, "% of the data");
  return moment == 0 ? "never" : moment == 1 ? "at once" : Concat("after step ", moment / 2, " of the server");
}

std::string OutcomeInWords(const std::string& kind, const DecisionOutcome& fate) {
  if (!fate.is_sent) return "not sent";
  if (kind == "thread") return fate.value == 0 ? "in order" : Concat("out of order by ", fate.value);
  if (kind == "preempt") return fate.value == 0 ? "never" : Concat("after ", fate.value, " instructions");
  if (kind == kPauseKind) return fate.value == 0 ? "no pause" : LengthInWords(Duration(fate.value));
  if (kind == kPauseProcessKind) return fate.value == 0 ? "only the thread" : "its whole process";
  if (kind == kPauseStepsKind) return Concat(fate.value, " instructions later");
  if (kind == kPauseAtomicsKind) return Concat(fate.value, " atomic instructions later");
  if (kind == kPauseBytecodesKind) return Concat(fate.value, " bytecodes later");
  if (kind == kHangUpKind) return HangUpInWords(fate.value);
  if (kind == "disk") return fate.value == 0 ? "nothing" : Concat("the last ", fate.value);
  if (kind == "service") return fate.value == 0 ? "the latest" : Concat("state ", fate.value);
  if (kind == "duplicate") return fate.value == 0 ? "arrives once" : "arrives twice";
  return fate.is_lost ? "lost" : Concat("arrives after ", ToString(Instant(fate.value)));
}

std::string SubjectInWords(const Change& change) {
  const std::string& kind = change.kind;
  const std::string when = Concat(" at ", ToString(change.decided));
  if (kind == "thread") return Concat("which thread is scheduled", when);
  if (kind == "preempt") return Concat("when a thread is preempted", when);
  if (kind == kPauseKind) return Concat("how long a thread is paused", when);
  if (kind == kPauseProcessKind) return Concat("what is paused", when);
  if (IsOfPause(kind)) return Concat("where a thread is paused", when);
  if (kind == kHangUpKind) return Concat("when a client hangs up on its request", when);
  if (kind == "disk") return Concat("how many unsynced changes a power failure loses", when);
  if (kind == "service") return Concat("which state a service reads from", when);
  return Concat(change.subject.AsString(), ", sent", when);
}

std::string OperationInWords(const Json& operation) {
  const auto text = [&](const char* name) { return operation.Find(name)->AsString(); };
  if (!text("command").empty()) return Concat(text("node"), " runs ", text("command"));
  // Earlier releases stored the process number instead of the client.
  const std::string client =
      operation.Find("client") != nullptr ? text("client") : Concat("process ", operation.Find("process")->AsInt());
  return Concat(client, " at ", text("node"), " ", text("f"), " ", operation.Find("value")->Dump());
}

}  // namespace

ChangeWords InWords(const Change& change) {
  if (change.fault.has_value()) {
    return {Concat("the fault ", InWords(change.left_out), ", at ", ToString(change.at)), "injected", "not injected"};
  }
  if (change.kind == "operation") {
    return {Shortened(OperationInWords(change.subject), kOperationColumns), "invoked", "not invoked"};
  }
  return {SubjectInWords(change), OutcomeInWords(change.kind, change.was), OutcomeInWords(change.kind, change.becomes)};
}

std::string InWords(const Flip& flip) {
  const ChangeWords decision = InWords(flip.decision);
  std::string text = Concat("\nDeciding event: ", EscapeForTerminal(decision.what), "\n  fails:   ", decision.was,
                            "\n  passes:  ", decision.becomes, "\n");
  if (flip.nothing_seen) text += "Without it, no remaining operation could reveal the failure.\n";
  const Reruns& after = flip.after_failing;
  const Reruns& otherwise = flip.after_passing;
  if (after.tried > 0 && otherwise.tried > 0) {
    absl::StrAppendFormat(&text,
                          "With new randomness after this event, %d of %d reruns fail. With the passing outcome, %d "
                          "of %d fail.\n",
                          after.failed, after.tried, otherwise.failed, otherwise.tried);
  }
  if (flip.away == 0) {
    return Concat(text, "The two runs differ only in this decision.",
                  flip.cut_short ? " Both stop soon after the failure." : "", "\n");
  }
  return Concat(text, "The two runs differ only in this decision. Both are ", Counted(flip.away, "decision"),
                " away from the original run.\n");
}

std::string_view InWords(NoFlip reason) {
  // In the order of NoFlip.
  constexpr std::string_view kReasons[] = {"the time budget ran out", "a run in the search produced no result",
                                           "it fails before the first operation or fault",
                                           "it fails even without operations and faults",
                                           "the changed runs fail too, in another way or by other operations"};
  return kReasons[static_cast<size_t>(reason)];
}

}  // namespace gyre
