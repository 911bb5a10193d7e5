#include "tools/run/first_problem.h"

#include <algorithm>

#include "checkers/commands.h"
#include "checkers/witness.h"
#include "sim/base/concat.h"
#include "sim/clients/recovery.h"
#include "sim/test_output/error_line.h"
#include "sim/test_output/runners.h"
#include "tools/base/console.h"
#include "tools/run/crash.h"
#include "tools/secrets/masking.h"

namespace gyre {
namespace {

constexpr size_t kSiteColumns = 200;

// A missing text is empty.
class ProblemTexts {
 public:
  explicit ProblemTexts(const Json* facts) : facts_(facts) {}

  std::string operator[](std::string_view name) const { return facts_ == nullptr ? "" : facts_->StringField(name); }
  ProblemTexts Part(std::string_view name) const { return ProblemTexts(facts_->Find(name)); }

 private:
  const Json* facts_;
};

// Numbers are pids, lines of a trace or addresses, and differ between two crashes at one place.
std::string MessageOfCrash(const std::string& how, std::string_view line) {
  std::string text = Concat(how, ": ");
  for (const char c : line) {
    if (!test_output::IsDigit(c)) {
      text.push_back(c);
    } else if (text.back() != '#') {
      text.push_back('#');
    }
  }
  text = Shortened(text, kSiteColumns);
  return text.substr(std::min(how.size() + 2, text.size()));
}

// `facts` are those of a TestFailure.
void AddFailedTest(const ProblemTexts& facts, Failure* failure) {
  failure->test = facts["test"];
  failure->listed_test = facts["listed"];
  const auto after_test = [&](const std::string& text) {
    return failure->test.empty() ? text : text.substr(std::min(failure->test.size() + 2, text.size()));
  };
  // The identity has lost the digits of a secret, so the mask would miss the rest of it.
  const std::string headline = after_test(facts["headline"]);
  const bool has_secret = headline.contains(kMasked);
  failure->message = has_secret ? test_output::MaskValues(headline) : after_test(facts["identity"]);
}

Failure FailureOfAnomaly(const Anomaly& anomaly, const ProblemTexts& facts) {
  Failure failure = {.anomaly = anomaly.kind, .subject = anomaly.subject};
  if (anomaly.kind == "invariant-violated") {
    failure.place = facts["where"];
    failure.message = Shortened(test_output::MaskValues(facts["message"]), kSiteColumns);
    if (const Json* shapes = anomaly.witness.Find("shapes")) failure.events = TextsOf(*shapes);
  } else if (anomaly.kind == "command-failed") {
    // Without the container's name, because replicas have the same commands.
    failure.source = test_output::TextAfter(facts["command"], "/");
    AddFailedTest(facts.Part("failure"), &failure);
    if (failure.test.empty() && failure.message.empty()) {
      failure.message = Concat("exit ", anomaly.witness.Find("status")->AsInt());
    }
  }
  return failure;
}

// An outage is named by its cause, or else by the clients' last error and the faults.
Failure FailureOfOutage(const RunFinding& finding, const ProblemTexts& facts) {
  const ProblemTexts cause = facts.Part("cause");
  const std::string detail = cause["what"].empty() ? facts["error"] : cause["error"] + cause["name"];
  const std::string name = !cause["what"].empty() ? cause["what"] : detail.empty() ? facts["what"] : "";
  Failure failure = {.anomaly = finding.kind, .place = Shortened(cause["function"], kSiteColumns)};
  failure.message = Shortened(Concat(name, name.empty() || detail.empty() ? "" : ": ", test_output::MaskValues(detail)),
                              kSiteColumns);
  if (const Json* faults = finding.facts.Find("faults")) failure.faults = TextsOf(*faults);
  return failure;
}

Failure FailureOfFinding(const RunFinding& finding, const ProblemTexts& facts) {
  if (finding.kind == kNoRecovery) return FailureOfOutage(finding, facts);
  Failure failure = {finding.kind};
  if (finding.kind == "assertion") failure.message = Shortened(facts["message"], kSiteColumns);
  if (!facts["tool"].empty()) {
    failure.message = Shortened(facts["defect"], kSiteColumns);
    // UndefinedBehaviorSanitizer names no function, and a line's number changes with each edit.
    const std::string file(test_output::TextBefore(facts["source"], ":"));
    failure.place = Shortened(facts["function"].empty() ? file : facts["function"], kSiteColumns);
  }
  if (finding.kind != "exit" && finding.kind != "signal") return failure;
  if (finding.facts.Find("failure") != nullptr) {
    failure.source = finding.node;
    AddFailedTest(facts.Part("failure"), &failure);
    return failure;
  }
  const std::string assertion = facts["assertion"];
  failure.source = facts["how"];
  failure.message = MessageOfCrash(failure.source, assertion.empty() ? ErrorLineOf(facts["stderr"]) : assertion);
  return failure;
}

// A crash names no operations. Any operation that succeeded may then be needed.
std::vector<WitnessStep> WitnessStepsOf(const History& history, const std::vector<int64_t>& named) {
  const size_t first_fault = FirstFaultIn(history);
  std::vector<WitnessStep> steps;
  for (size_t i = 0; i < history.size(); ++i) {
    const auto is_named = [&](size_t at) { return std::ranges::binary_search(named, static_cast<int64_t>(at)); };
    const bool is_needed = named.empty() ? !history[i].recovery : is_named(i) || is_named(history.pair(i));
    if (history[i].type != OpType::kOk || !is_needed) continue;
    const std::string_view f = StepNameOf(history[i]);
    auto step = std::ranges::find(steps, f, &WitnessStep::f);
    if (step == steps.end()) step = steps.insert(step, {std::string(f)});
    step->after_fault = step->after_fault || (history.pair(i) > first_fault && !named.empty());
  }
  return steps;
}

void AddIntegers(const Json& json, std::vector<int64_t>* integers) {
  if (json.is_int()) integers->push_back(json.AsInt());
  if (!json.is_array()) return;
  for (const Json& each : json.AsArray()) AddIntegers(each, integers);
}

// A crash makes its clients time out. Returns nullptr unless such a finding comes before all anomalies.
const RunFinding* FindingBeforeAnomalies(const RunResult& result) {
  const std::vector<RunFinding>& findings = result.simulation.findings;
  const auto finding = std::ranges::find_if(findings, &RunFinding::invalidates);
  if (finding == findings.end() || result.simulation.reason != EndReason::kCompleted) return nullptr;
  // The report of an operation that never succeeded has the likely mistakes of a new node.
  const bool lacks_cause = NeverAnswers(*finding) && finding->facts.Find("cause") == nullptr;
  if (lacks_cause && !result.anomalies.empty()) return nullptr;
  const auto is_later = [&](const Anomaly& each) {
    return EndOfAnomaly(each, result.simulation.history).value_or(Instant::Max()) > finding->time;
  };
  return std::ranges::all_of(result.anomalies, is_later) ? &*finding : nullptr;
}

}  // namespace

FirstProblem FirstProblemOf(const RunResult& result) {
  const std::vector<RunFinding>& findings = result.simulation.findings;
  if (!findings.empty() && findings[0].kind == kDefaultDateFails) return {.finding = findings.data()};
  if (const RunFinding* finding = FindingBeforeAnomalies(result)) return {.finding = finding};
  if (!result.anomalies.empty()) return {.anomaly = result.anomalies.data()};
  if (result.simulation.reason != EndReason::kCompleted) return {.ended_early = true};
  for (const RunFinding& finding : findings) {
    if (finding.casts_doubt) return {.finding = &finding};
  }
  return {};
}

Failure FailureOf(const RunResult& result) {
  const FirstProblem first = FirstProblemOf(result);
  if (first.ended_early) return {std::string(ToString(result.simulation.reason))};
  if (first.anomaly == nullptr && first.finding == nullptr) {
    return {result.valid == Validity::kValid ? "" : std::string(ToString(result.valid))};
  }
  Failure failure = first.anomaly != nullptr ? FailureOfAnomaly(*first.anomaly, ProblemTexts(&first.anomaly->witness))
                                             : FailureOfFinding(*first.finding, ProblemTexts(&first.finding->facts));
  if (const CodeEvent* crash = FatalCrashOf(result);
      crash != nullptr && first.finding != nullptr && failure.place.empty()) {
    if (const CodeFrame* frame = FrameOfCrash(*crash)) failure.place = Shortened(frame->line.function, kSiteColumns);
  }
  if (first.finding != nullptr && !result.anomalies.empty()) failure.symptom = result.anomalies[0].kind;
  for (const AssertionSeen& seen : result.simulation.coverage.assertions) {
    if (!failure.events.empty() && seen.kind == kRequiredLabel && seen.met) failure.labels.push_back(seen.message);
  }
  failure.witness = WitnessStepsOf(result.simulation.history, OperationsOfFailure(result));
  return failure;
}

std::vector<int64_t> NamedOperations(const Json& witness) {
  std::vector<int64_t> positions;
  for (const std::string_view name : kOperationMembers) {
    if (const Json* named = witness.is_object() ? witness.Find(name) : nullptr) AddIntegers(*named, &positions);
  }
  std::sort(positions.begin(), positions.end());
  return positions;
}

std::vector<int64_t> OperationsOfFailure(const RunResult& result) {
  const Anomaly* anomaly = FirstProblemOf(result).anomaly;
  return anomaly == nullptr ? std::vector<int64_t>() : NamedOperations(anomaly->witness);
}

std::optional<Instant> EndOfOperations(const std::vector<int64_t>& positions, const History& history) {
  std::optional<Instant> end;
  for (const int64_t position : positions) {
    if (position < 0 || std::cmp_greater_equal(position, history.size())) continue;
    const auto own = static_cast<uint32_t>(position);
    const uint32_t last = history.pair(own) == History::kNone ? own : std::max(own, history.pair(own));
    end = std::max(end.value_or(Instant()), history[last].time);
  }
  return end;
}

std::optional<Instant> EndOfAnomaly(const Anomaly& anomaly, const History& history) {
  const Json* last_event = anomaly.witness.Find("last_event_ns");
  return std::max(EndOfOperations(NamedOperations(anomaly.witness), history),
                  last_event == nullptr ? std::nullopt : std::optional(Instant(last_event->AsInt())));
}

size_t FirstFaultIn(const History& history) {
  return static_cast<size_t>(std::ranges::find(history.ops(), kNemesis, &Op::process) - history.ops().begin());
}

std::string_view StepNameOf(const Op& op) {
  const std::optional<CommandRun> run = ParseCommandRun(op);
  return run.has_value() ? run->command : op.f.text();
}

bool IsCertainAnomaly(std::string_view kind) {
  constexpr std::string_view kCertain[] = {
      "causal-cycle",   "command-failed",     "concurrent-error",     "duplicate-elements", "duplicated",
      "future-read",    "incompatible-order", "inconsistent-offsets", "internal",           "lost-update",
      "negative-value", "never-sent",         "no-serial-order",      "nonlinearizable",    "two-holders",
      "unexpected",     "unexpected-result",  "unwritten-read",       "wrong-echo",         "wrong-total"};
  const bool is_of_adya = kind.starts_with('G');  // G0, G1c, G-single and so on
  return is_of_adya || std::ranges::count(kCertain, kind) > 0;
}

}  // namespace gyre
