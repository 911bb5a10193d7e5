#include "tools/cli/check_judgement.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/text_file.h"
#include "tools/base/console.h"
#include "tools/base/plural.h"
#include "tools/explain/sweep_labels.h"
#include "tools/explain/words/verdict.h"
#include "tools/resolve/provenance.h"
#include "tools/run/properties.h"
#include "workloads/kinds.h"
#include "workloads/program_check.h"
#include "workloads/registry.h"

namespace gyre {
namespace {

// Renames get, put and set to a register's operations, except in a kv history, whose values are all strings.
void RenameToRegister(std::string_view kind, History* history) {
  const Atom cas("cas"), get("get"), put("put"), set("set");
  bool has_others = false;
  bool is_kv = !kind.ends_with("register");
  if (is_kv && !kind.empty() && kind != "lin-kv") return;
  for (const Op& op : history->ops()) {
    if (op.process == kNemesis) continue;
    if (op.f != cas && op.f != get && op.f != put && op.f != set) return;
    has_others = has_others || op.f != cas;
    const bool has_text = op.value.is_array() && op.value.AsArray().size() == 2 && op.value.AsArray()[1].is_string();
    if (op.f == cas || op.f == set || (op.type == OpType::kOk && !has_text)) is_kv = false;
  }
  if (is_kv || !has_others) return;
  std::vector<Op> ops = history->ops();
  for (Op& op : ops) {
    if (op.process != kNemesis && op.f != cas) op.f = op.f == get ? "read" : "write";
  }
  *history = *History::Make(std::move(ops), Overlap::kLeavesOpen);
}

// Checks one history.
class HistoryCheck {
 public:
  HistoryCheck(const JudgementRequest& request, const HistorySource& source, const LabelledHistory& labelled,
               CheckOutcome* out)
      : request_(request),
        source_(source),
        labelled_(labelled),
        history_(*labelled.history),
        form_(history_),
        opts_(labelled.opts.is_object() ? labelled.opts : Json(Json::Object())),
        out_(*out) {
    // Weak-isolation testers have no level above causal, and include session order in every level.
    if (labelled.notation == Notation::kAwdit || labelled.notation == Notation::kPlume) {
      opts_.Set("sessions", true);
      opts_.Set("consistency-models", Json::Array{"causal"});
    }
    for (const auto& [name, value] : request.opts.AsObject()) opts_.Set(name, value);
  }

  absl::StatusOr<Verdict> Run() {
    if (out_.kind.empty() && !FindKind()) return NotCheckable(form_.WhyNone());
    judge_ = FindJudge(out_.kind);
    out_.keyed = opts_.Field("keyed") == Json(true);
    if (const absl::Status status = CheckRequest(); !status.ok()) return status;
    if (out_.kind != source_.kind) {
      if (const std::string other = form_.WhyOther({judge_, out_.keyed}); !other.empty()) return NotCheckable(other);
    }
    absl::StatusOr<Verdict> verdict = judge_->judge(*judge_, history_, out_.options, opts_);
    if (!verdict.ok()) return verdict;
    NoteLoneCompletions();
    if (verdict->valid == Validity::kInvalid && DependsOnLoneCompletions()) {
      return NotCheckable("the only anomalies depend on operations whose invocations are missing");
    }
    if (out_.kind == "etcd") out_.notes.emplace_back("Watches and reads at old revisions were not checked.");
    if (verdict->valid == Validity::kInvalid) {
      NoteAssumptions();
    } else {
      NoteStricterRules(verdict->valid);
    }
    return verdict;
  }

 private:
  // Returns the first command-line option that the checker does not support, or nullptr.
  const std::string* ForeignOption(const Judge& judge) const {
    for (const auto& [name, value] : request_.opts.AsObject()) {
      if (!HasOption(judge, name)) return &name;
    }
    return nullptr;
  }

  bool FindKind() {
    const std::vector<HistoryForm::Kind> kinds = form_.Fitting();
    if (kinds.empty()) return false;
    const auto merit = [&](const HistoryForm::Kind& kind) {
      return std::tuple(ForeignOption(*kind.judge) == nullptr, kind.judge->kind == source_.test_name,
                        labelled_.notation == Notation::kGyre && FindWorkload(kind.judge->kind) != nullptr);
    };
    const HistoryForm::Kind best =
        *std::max_element(kinds.begin(), kinds.end(),
                          [&](const HistoryForm::Kind& a, const HistoryForm::Kind& b) { return merit(a) < merit(b); });
    out_.kind = best.judge->kind;
    out_.kind_was_found = true;
    if (best.keyed) opts_.Set("keyed", true);
    return true;
  }

  absl::Status CheckRequest() const {
    if (judge_ == nullptr) {
      return absl::InvalidArgumentError(
          Concat("unknown kind of history '", out_.kind, "' (gyre check --help lists the kinds)"));
    }
    const std::string* name = ForeignOption(*judge_);
    if (name == nullptr) return absl::OkStatus();
    return absl::InvalidArgumentError(Concat("a history of kind ", out_.kind, " has no option \"", *name, "\"",
                                             judge_->options[0] == '\0' ? "" : "; its options are ", judge_->options));
  }

  bool IsLoneCompletion(const Op& op) const {
    return op.process != kNemesis && (op.type == OpType::kOk || op.type == OpType::kInfo) &&
           history_.pair(op.index.value()) == History::kNone;
  }

  // Checks the history again, with each missing invocation at the earliest place at which it can have been.
  bool DependsOnLoneCompletions() const {
    const std::vector<Op>& ops = history_.ops();
    if (std::ranges::count(ops, OpType::kInvoke, &Op::type) == 0) return false;
    std::multimap<size_t, Op> invocations;  // by the position that follows them
    std::map<int64_t, size_t> free_from;    // by process
    for (size_t i = 0; i < ops.size(); ++i) {
      const size_t place = std::exchange(free_from[ops[i].process.value()], i + 1);
      if (!IsLoneCompletion(ops[i])) continue;
      Op& invocation = invocations.emplace(place, ops[i])->second;
      invocation.type = OpType::kInvoke;
      invocation.time = ops[place].time;
    }
    if (invocations.empty()) return false;
    std::vector<Op> whole;
    for (size_t i = 0; i < ops.size(); ++i) {
      for (auto [each, end] = invocations.equal_range(i); each != end; ++each) whole.push_back(each->second);
      whole.push_back(ops[i]);
    }
    for (size_t i = 0; i < whole.size(); ++i) whole[i].index = OpIndex(static_cast<int64_t>(i));
    const absl::StatusOr<History> repaired = History::Make(std::move(whole), Overlap::kLeavesOpen);
    if (!repaired.ok()) return false;
    const absl::StatusOr<Verdict> verdict = judge_->judge(*judge_, *repaired, out_.options, opts_);
    return verdict.ok() && verdict->valid != Validity::kInvalid;
  }

  // Elle's short form has no invocations at all, and needs none.
  void NoteLoneCompletions() {
    const auto is_lone = [&](const Op& op) { return op.type == OpType::kOk && IsLoneCompletion(op); };
    const auto first = std::find_if(history_.ops().begin(), history_.ops().end(), is_lone);
    if (first == history_.ops().end() || HasOption(*judge_, "consistency-models")) return;
    const auto more = std::count_if(first + 1, history_.ops().end(), is_lone);
    out_.notes.push_back(Concat("Op ", first->index.value(), " of process ", first->process.value(),
                                " completes without an invocation", more == 0 ? "" : Concat(", like ", more, " more"),
                                ". Is part of the history missing?"));
  }

  // Adds notes on the defaults that gyre chose, and on the options for a system with weaker guarantees.
  void NoteAssumptions() {
    constexpr std::pair<std::string_view, const char*> kWeaker[] = {
        {"bank",
         "gyre assumes that the most common total is correct and that no balance may be negative. To change "
         "this, use --opts with {:total-amount N} or {:negative-balances? true}."},
        {"counter", "If reads may be stale, use -w pn-counter, which checks only reads marked as final."},
        {"fifo-queue",
         "If the queue guarantees no order, use -w unordered-queue. If null means empty, use --nil-read absent."},
        {"linear-set", "Each key was checked as a linearizable set, so a stale read is an anomaly."}};
    for (const auto& [kind, note] : kWeaker) {
      if (out_.kind_was_found && out_.kind == kind) out_.notes.emplace_back(note);
    }
    if (out_.kind_was_found && HasOption(*judge_, "consistency-models") && !opts_.Find("consistency-models")) {
      out_.notes.emplace_back("Checked as strict-serializable. Use --consistency-models for another model.");
    }
    if (labelled_.notation == Notation::kLog && opts_.Field("failed-cas") == Json("mismatch") &&
        out_.kind.ends_with("register") && HasOption(*judge_, "failed-cas") && !request_.opts.Find("failed-cas")) {
      out_.notes.emplace_back(
          "Checked by Porcupine's rules. For Knossos's rules, use --nil-read any --failed-cas nothing.");
    }
  }

  bool ReadsNull() const {
    return std::any_of(history_.ops().begin(), history_.ops().end(), [&](const Op& op) {
      const bool has_key = out_.keyed && op.value.is_array() && op.value.AsArray().size() == 2;
      return op.type == OpType::kOk && op.f.text() == "read" && (has_key ? op.value.AsArray()[1] : op.value).is_null();
    });
  }

  // Checks again with gyre's rules, where those can detect more. For lists and logs they only add cases in which Jepsen
  // gives up.
  void NoteStricterRules(Validity valid) {
    constexpr std::string_view kStricter[] = {"broadcast",   "g-set",    "lin-kv",
                                              "rw-register", "set-full", "txn-rw-register"};
    constexpr uint64_t kStepsForANote = 200'000;
    const Parity parity = out_.options.parity;
    const bool is_register = out_.kind == "register" || out_.kind == "cas-register";
    const bool has_lists = out_.kind.ends_with("list-append");
    const bool gave_up = (has_lists || out_.kind == "kafka") && valid == Validity::kUnknown;
    const bool differs = std::count(std::begin(kStricter), std::end(kStricter), out_.kind) > 0 || gave_up ||
                         (has_lists && parity == Parity::kMaelstrom);
    if (is_register ? opts_.Find("nil-read") != nullptr || !ReadsNull() : parity == Parity::kOurs || !differs) return;
    Json opts = opts_;
    opts.Set("steps", kStepsForANote);
    if (is_register) opts.Set("nil-read", "absent");
    CheckOptions ours = out_.options;
    ours.parity = Parity::kOurs;
    const absl::StatusOr<Verdict> verdict = judge_->judge(*judge_, history_, ours, opts);
    if (!verdict.ok() || verdict->valid != Validity::kInvalid || verdict->anomalies.empty()) return;
    out_.notes.push_back(Concat("Under stricter rules, the history is INVALID (", verdict->anomalies[0].kind,
                                "): ", is_register ? "--nil-read absent" : "--parity ours", " shows why."));
  }

  const JudgementRequest& request_;
  const HistorySource& source_;
  const LabelledHistory& labelled_;
  const History& history_;
  const HistoryForm form_;
  Json opts_;
  const Judge* judge_ = nullptr;
  CheckOutcome& out_;
};

// Adds the checks of events. A program may keep state, so each run gets new processes.
absl::Status CheckEventsOfRun(const JudgementRequest& request, const HistorySource& source, const History& history,
                              CheckOutcome* out) {
  const bool has_own = request.program != nullptr && request.program->description().checks_events;
  if (!source.run.has_value() && request.properties.has_value())
    return absl::InvalidArgumentError("--properties needs the directory of a run that gyre stored");
  std::string unchecked;
  if (!source.run.has_value() && has_own) unchecked = "check_events did not run, because a history has no events.";
  if (source.run.has_value() && source.run->properties.has_value() && !request.properties.has_value()) {
    unchecked = Concat("The run has properties. To check them, add --properties ",
                       ShellWord(PropertiesArgumentOf(*source.run)));
  }
  if (!unchecked.empty()) {
    out->notes.push_back(unchecked);
    out->verdict.valid = Merge(out->verdict.valid, Validity::kUnknown);
    out->verdict.details.Set("valid?", ToJson(out->verdict.valid));
  }
  if (!source.run.has_value() || (!has_own && !request.properties.has_value())) return absl::OkStatus();
  absl::StatusOr<std::unique_ptr<WorkloadProgram>> program = nullptr;
  if (request.properties.has_value()) program = StartPropertiesProgram(*request.properties);
  if (!program.ok()) return program.status();
  if (absl::Status status = has_own ? request.program->Restart() : absl::OkStatus(); !status.ok()) return status;
  PropertyRun properties(&*source.run, request.program.get(), program->get());
  const absl::StatusOr<Verdict> verdict = properties.CheckStored(source.name, history);
  if (!verdict.ok()) return verdict.status();
  AddProperties(*verdict, &out->verdict);
  out->printed = PrintedText(properties.printed());
  const std::string labels =
      LabelsText(properties.Labels(history).value_or(std::vector<AssertionSeen>()), out->verdict.valid);
  out->notes.push_back(
      Concat("check_events ", CheckedEventsText(*verdict), labels.empty() ? "." : ". Labels: ", labels));
  if (const Json* masked = verdict->details.Find("masked_requests")) {
    out->notes.push_back(Concat("In the stored run, tokens and passwords are *** in ",
                                Counted(masked->AsUint(), "request"), ". A test with --properties gets their values."));
  }
  return absl::OkStatus();
}

}  // namespace

CheckOutcome JudgeLabelled(const JudgementRequest& request, const HistorySource& source, LabelledHistory* labelled) {
  CheckOutcome out;
  out.kind = !request.kind.empty() ? request.kind : !source.kind.empty() ? source.kind : labelled->kind;
  out.options = source.options;
  out.options.parity = request.parity.value_or(labelled->notation == Notation::kGyre ? Parity::kOurs : Parity::kJepsen);
  out.notes = labelled->notes;
  absl::StatusOr<Verdict> verdict;
  const bool has_only_properties = request.properties.has_value() && request.kind.empty();
  if (labelled->history.ok() && has_only_properties) {
    out.kind = "properties";
    verdict = Verdict{.details = Json::Object(), .anomalies = {}, .doubt = {}, .answers = 1};
  } else if (labelled->history.ok() && request.program != nullptr) {
    out.keyed = request.opts.Field("keyed") == Json(true);
    request.program->ForgetLabels();
    verdict = CheckWithProgram(*request.program, *labelled->history, out.options, out.keyed);
  } else if (request.kind.empty() && !source.workload_command.empty()) {
    // A stored run may come from anywhere, so checking it must not run a program unasked.
    verdict = absl::InvalidArgumentError(
        Concat("the run has a workload program; name it with -w ", ShellWord(source.workload_command)));
  } else if (labelled->history.ok()) {
    RenameToRegister(out.kind, &*labelled->history);
    verdict = HistoryCheck(request, source, *labelled, &out).Run();
  } else {
    // The file may not be text at all. Only a log is expected to have other bytes.
    absl::Status status = labelled->notation == Notation::kLog ? absl::OkStatus() : CheckText(source.text);
    status.Update(labelled->history.status());
    verdict = status;
  }
  out.status = verdict.status();
  if (verdict.ok()) out.as_others = verdict->valid;
  out.verdict = verdict.ok() ? Settled(*std::move(verdict), *labelled->history, out.options)
                             : NotCheckable(ToStd(out.status.message()));
  if (!out.status.ok()) return out;
  out.status = CheckEventsOfRun(request, source, *labelled->history, &out);
  if (!out.status.ok()) out.verdict = NotCheckable(ToStd(out.status.message()));
  return out;
}

}  // namespace gyre
