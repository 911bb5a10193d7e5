#include "workloads/judges.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "checkers/counter.h"
#include "checkers/exceptions.h"
#include "checkers/queue.h"
#include "checkers/set.h"
#include "checkers/set_full.h"
#include "checkers/stats.h"
#include "checkers/transactions/consistency_models.h"
#include "checkers/transactions/list_append.h"
#include "checkers/transactions/rw_register.h"
#include "checkers/witness.h"
#include "checkers/write_order.h"
#include "sim/base/concat.h"
#include "workloads/registry.h"

namespace gyre {
namespace {

template <typename Value>
struct Setting {
  const char* name;
  Value value;
};

template <typename Value>
absl::Status TakeChoice(const Json& opts, std::string_view name, const Setting<Value> (&choices)[2], Value* value) {
  const Json* member = FindMember(opts, name);
  if (member == nullptr) return absl::OkStatus();
  for (const Setting<Value>& choice : choices) {
    if (*member != Json(choice.name)) continue;
    *value = choice.value;
    return absl::OkStatus();
  }
  return WrongMember(name, Concat("\"", choices[0].name, "\" or \"", choices[1].name, "\""), *member);
}

constexpr char kObjectOptions[] = "failed-cas init keyed nil-read steps";

absl::StatusOr<Verdict> JudgeObject(const Judge& self, const History& history, const CheckOptions& options,
                                    const Json& opts) {
  return JudgeLinearizable({.model = self.kind}, history, options, opts);
}

// The model of that name; the kind `set` is Jepsen's checker.
absl::StatusOr<Verdict> JudgeLinearSet(const Judge&, const History& history, const CheckOptions& options,
                                       const Json& opts) {
  return JudgeLinearizable({.model = "set"}, history, options, opts);
}

bool IsPlainPut(const Json* request) {
  if (request == nullptr || request->Field("Txn").Find("Conditions") != nullptr) return false;
  const Json::Array& steps = request->Field("Txn").ArrayField("OperationsOnSuccess");
  return !steps.empty() && steps[0].Find("Put") != nullptr;
}

// Convicts only a store that is known to have begun empty, as etcd's tests do: by a read at revision 1 or, up to etcd
// 3.6, by a put at revision 2. Large states make the budget small.
absl::StatusOr<Verdict> JudgeEtcd(const Judge&, const History& history, const CheckOptions& options, const Json& opts) {
  absl::StatusOr<Verdict> verdict =
      JudgeLinearizable({.model = "etcd", .step_budget = 1'000'000 + 100 * history.size()}, history, options, opts);
  const bool began_empty = std::any_of(history.ops().begin(), history.ops().end(), [](const Op& op) {
    const Json* response = op.value.Find("response");
    const Json* revision = response == nullptr ? nullptr : response->Find("Revision");
    if (revision == nullptr) return false;
    return *revision == Json(1) || (*revision == Json(2) && IsPlainPut(op.value.Find("request")));
  });
  if (!verdict.ok() || verdict->valid != Validity::kInvalid || began_empty) return verdict;
  return NotCheckable("the responses do not match an initially empty store, but no revision proves that the store "
                      "started empty");
}

absl::StatusOr<Verdict> JudgeComments(const Judge&, const History& history, const CheckOptions&, const Json& opts) {
  bool keyed = false;
  if (const absl::Status status = ReadFlag(opts, "keyed", &keyed); !status.ok()) return status;
  return CheckComments(history, keyed);
}

// A checker without options.
template <Verdict (*check)(const History&, const CheckOptions&)>
absl::StatusOr<Verdict> Plain(const Judge&, const History& history, const CheckOptions& options, const Json&) {
  return check(history, options);
}

template <Verdict (*check)(const History&)>
absl::StatusOr<Verdict> Telling(const Judge&, const History& history, const CheckOptions&, const Json&) {
  return check(history);
}

absl::StatusOr<IsolationOptions> IsolationOptionsOf(const CheckOptions& options, const Json& opts) {
  IsolationOptions isolation;
  isolation.models = options.consistency_models;
  absl::Status status = ReadNames(opts, "consistency-models", &isolation.models);
  status.Update(ReadNames(opts, "anomalies", &isolation.anomalies));
  status.Update(ReadFlag(opts, "linearizable-keys?", &isolation.linearizable_keys));
  status.Update(ReadFlag(opts, "sequential-keys?", &isolation.sequential_keys));
  status.Update(ReadFlag(opts, "wfr-keys?", &isolation.writes_follow_reads));
  bool sessions = false;
  status.Update(ReadFlag(opts, "sessions", &sessions));
  if (sessions) isolation.sessions = Sessions::kInAllModels;
  if (!status.ok()) return status;
  for (const std::string& model : isolation.models) {
    const absl::Span<const std::string_view> names = ConsistencyModelNames();
    if (std::find(names.begin(), names.end(), model) != names.end()) continue;
    return absl::InvalidArgumentError(Concat("unknown consistency model '", model, "'; choose one of ",
                                             absl::StrJoin(names, ", ", [](std::string* out, std::string_view each) {
                                               out->append(each);
                                             })));
  }
  return isolation;
}

absl::StatusOr<Verdict> JudgeRwRegister(const Judge&, const History& history, const CheckOptions& options,
                                        const Json& opts) {
  const absl::StatusOr<IsolationOptions> isolation = IsolationOptionsOf(options, opts);
  if (!isolation.ok()) return isolation.status();
  return CheckRwRegister(history, options, *isolation);
}

// Workloads have theirs in their own files. Where several fit a history, the first is named.
constexpr Judge kOtherKinds[] = {
    {"cas-register", kObjectOptions, "", "cas read write", JudgeObject},
    {"register", kObjectOptions, "", "cas read write", JudgeObject},
    {"counter", "", "reads errors", "add read=number", Plain<CheckCounter>},
    {"set-full", "linearizable?", kSetFullKeys, "add read=list", JudgeSetFull},
    {"linear-set", kObjectOptions, "", "add read=list", JudgeLinearSet},
    {"set", "", "attempt-count acknowledged-count ok-count ok lost-count lost recovered-count recovered "
     "unexpected-count unexpected", "add read=list", Plain<CheckSet>},
    {"fifo-queue", kObjectOptions, "", "dequeue enqueue", JudgeObject},
    {"unordered-queue", kObjectOptions, "", "dequeue enqueue", JudgeObject},
    {"total-queue", "", "attempt-count acknowledged-count ok-count unexpected-count unexpected duplicated-count "
     "duplicated lost-count lost recovered-count recovered", "dequeue drain enqueue", Plain<CheckTotalQueue>},
    {"mutex", kObjectOptions, "", "acquire release", JudgeObject},
    {"kv", kObjectOptions, "", "keyed append get put", JudgeObject},
    {"list-append", kTransactionOptions, "also-not", "[append] [r]", JudgeListAppend},
    {"rw-register", "anomalies consistency-models cycle-search-timeout linearizable-keys? sequential-keys? sessions "
     "wfr-keys?", "also-not", "[r] [w]", JudgeRwRegister},
    {"multi-register", kObjectOptions, "", "[r] [read] [w] [write]", JudgeObject},
    {"comments", "keyed", "", "read write", JudgeComments},
    {"sequential", "", "", "read write", Plain<CheckSequential>},
    {"versioned-register", "init keyed nil-read steps", "", "cas read write", JudgeObject},
    {"etcd", "steps", "", "etcd", JudgeEtcd},
    {"exceptions", "", "", "*", Telling<CheckExceptions>},
    {"stats", "", "count ok-count fail-count info-count by-f", "*", Plain<CheckStats>},
};

absl::StatusOr<Verdict> JudgeWorkload(const Judge& self, const History& history, const CheckOptions& options,
                                      const Json&) {
  return FindWorkload(self.kind)->check(history, options);
}

std::vector<Judge> MakeJudges() {
  std::vector<Judge> judges(std::begin(kOtherKinds), std::end(kOtherKinds));
  for (const WorkloadRow& row : Workloads()) {
    judges.push_back({row.protocol->workload, row.judge_options, row.compared, row.form,
                      row.judge == nullptr ? JudgeWorkload : row.judge});
  }
  for (size_t i = 0; i < judges.size(); ++i) judges[i].rank = i;
  std::sort(judges.begin(), judges.end(),
            [](const Judge& a, const Judge& b) { return std::string_view(a.kind) < b.kind; });
  return judges;
}

}  // namespace

absl::Status WrongMember(std::string_view name, std::string_view expected, const Json& value) {
  return absl::InvalidArgumentError(Concat("the option \"", name, "\" must be ", expected, ", but is ", Quoted(value)));
}

const Json* FindMember(const Json& opts, std::string_view name) {
  const Json* member = opts.Find(name);
  return member == nullptr || member->is_null() ? nullptr : member;
}

absl::Status ReadFlag(const Json& opts, std::string_view name, bool* flag) {
  const Json* member = FindMember(opts, name);
  if (member == nullptr) return absl::OkStatus();
  if (!member->is_bool()) return WrongMember(name, "true or false", *member);
  *flag = member->AsBool();
  return absl::OkStatus();
}

absl::Status ReadNames(const Json& opts, std::string_view name, std::vector<std::string>* names) {
  const Json* member = opts.Find(name);
  if (member == nullptr) return absl::OkStatus();
  names->clear();
  if (member->is_null()) return absl::OkStatus();
  if (!member->is_array()) return WrongMember(name, "a list of names", *member);
  for (const Json& each : member->AsArray()) {
    if (!each.is_string()) return WrongMember(name, "a list of names", *member);
    names->push_back(each.AsString());
  }
  return absl::OkStatus();
}

absl::StatusOr<Verdict> JudgeLinearizable(LinearizableOptions linearizable, const History& history,
                                          const CheckOptions& options, const Json& opts) {
  constexpr Setting<NilRead> kNilReads[] = {{"absent", NilRead::kLiteral}, {"any", NilRead::kWildcard}};
  constexpr Setting<FailedCas> kFailedCases[] = {{"mismatch", FailedCas::kMismatch}, {"nothing", FailedCas::kNothing}};
  if (const Json* initial = opts.Find("init")) linearizable.object.initial = *initial;
  if (const Json* steps = FindMember(opts, "steps")) {
    if (!steps->is_int() || steps->AsInt() <= 0) return WrongMember("steps", "a positive integer", *steps);
    linearizable.step_budget = steps->AsUint();
  }
  absl::Status status = ReadFlag(opts, "keyed", &linearizable.split_keys);
  status.Update(TakeChoice(opts, "nil-read", kNilReads, &linearizable.object.nil_read));
  status.Update(TakeChoice(opts, "failed-cas", kFailedCases, &linearizable.object.failed_cas));
  if (!status.ok()) return status;
  return CheckLinearizable(history, options, linearizable);
}

absl::StatusOr<Verdict> JudgeSetFull(const Judge&, const History& history, const CheckOptions& options,
                                     const Json& opts) {
  SetFullOptions set;
  if (const absl::Status status = ReadFlag(opts, "linearizable?", &set.linearizable); !status.ok()) return status;
  return CheckSetFull(history, options, set);
}

absl::StatusOr<Verdict> JudgeListAppend(const Judge&, const History& history, const CheckOptions& options,
                                        const Json& opts) {
  const absl::StatusOr<IsolationOptions> isolation = IsolationOptionsOf(options, opts);
  if (!isolation.ok()) return isolation.status();
  return CheckListAppend(history, options, *isolation);
}

// The workload, whose writes follow reads.
absl::StatusOr<Verdict> JudgeTxnRwRegister(const Judge&, const History& history, const CheckOptions& options,
                                           const Json& opts) {
  absl::StatusOr<IsolationOptions> isolation = IsolationOptionsOf(options, opts);
  if (!isolation.ok()) return isolation.status();
  CheckOptions asked = options;
  asked.consistency_models = isolation->models;
  return CheckRwRegister(history, asked);
}

const std::vector<Judge>& Judges() {
  static const std::vector<Judge>* const judges = new std::vector<Judge>(MakeJudges());
  return *judges;
}

const Judge* FindJudge(std::string_view kind) {
  for (const Judge& judge : Judges()) {
    if (judge.kind == kind) return &judge;
  }
  return nullptr;
}

}  // namespace gyre
