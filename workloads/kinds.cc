#include "workloads/kinds.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "workloads/signatures.h"

namespace gyre {
namespace {

enum ValueShape : uint8_t { kNumber = 1, kList = 2, kOther = 4 };

uint8_t ShapeOf(const Json& value) {
  switch (value.kind()) {
    case Json::Kind::kInt:
    case Json::Kind::kUint:
    case Json::Kind::kDouble:
    case Json::Kind::kBigInteger:
      return kNumber;
    case Json::Kind::kArray:
      return kList;
    default:
      return kOther;
  }
}

// A row's form, read.
struct ParsedForm {
  struct Operation {
    std::string_view name;
    uint8_t answers = 0;  // 0: any
  };
  std::vector<Operation> operations;
  bool keyed = false;
  bool final = false;
  bool any = false;

  explicit ParsedForm(const Judge& judge) {
    for (const absl::string_view word : absl::StrSplit(judge.form, ' ')) {
      const std::string_view text(word.data(), word.size());
      const size_t sign = text.find('=');
      if (text == "*") {
        any = true;
      } else if (text == "keyed") {
        keyed = true;
      } else if (text == "final") {
        final = true;
      } else if (sign == text.npos) {
        operations.push_back({text});
      } else {
        operations.push_back({text.substr(0, sign), text.substr(sign + 1) == "number" ? kNumber : kList});
      }
    }
  }

  const Operation* Find(std::string_view name) const {
    const auto found = std::find_if(operations.begin(), operations.end(),
                                    [name](const Operation& each) { return each.name == name; });
    return found == operations.end() ? nullptr : &*found;
  }
};

bool TakesKeys(const Judge& judge) { return HasOption(judge, "keyed"); }

bool IsPair(const Json& value) { return value.is_array() && value.AsArray().size() == 2; }

}  // namespace

bool HasOption(const Judge& judge, std::string_view name) {
  const std::vector<absl::string_view> options = absl::StrSplit(judge.options, ' ');
  return std::find(options.begin(), options.end(), ToAbsl(name)) != options.end();
}

HistoryForm::HistoryForm(const History& history) : history_(history) {
  for (uint32_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.process != kNemesis) Add(op);
  }
}

HistoryForm::Seen& HistoryForm::Of(Atom name) {
  for (Seen& seen : seen_) {
    if (seen.name == name) return seen;
  }
  constexpr size_t kMostNames = 64;  // keeps this linear; no kind has so many
  return seen_.size() == kMostNames ? seen_.back() : seen_.emplace_back(Seen{name});
}

void HistoryForm::Add(const Op& op) {
  static const Atom kCas = "cas", kRead = "read", kTxn = "txn";
  if (AddTransaction(op.value) || op.f == kTxn || op.f == Atom()) return;
  Seen& seen = Of(op.f);
  const bool keyed =
      IsPair(op.value) && !op.value.AsArray()[0].is_null() && (op.f != kCas || IsPair(op.value.AsArray()[1]));
  if (op.type == OpType::kInvoke) {
    ++invocations_;
    if (keyed) ++keyed_;
    if (keyed && (op.f == kCas ? !IsPair(op.value.AsArray()[0]) : op.value.AsArray()[1].is_null())) ++asking_;
  } else if (op.type == OpType::kOk) {
    seen.answers |= ShapeOf(op.value);
    if (keyed) seen.keyed_answers |= ShapeOf(op.value.AsArray()[1]);
    reads_ = reads_ || op.f == kRead;
    final_reads_ = final_reads_ || (op.f == kRead && op.final);
  }
}

// Whether the value is a list of micro-operations.
bool HistoryForm::AddTransaction(const Json& value) {
  struct Name {
    std::string_view text;
    Atom name;
  };
  static const Name kNames[] = {{"append", "[append]"}, {"poll", "[poll]"}, {"r", "[r]"},        {"read", "[read]"},
                                {"send", "[send]"},     {"w", "[w]"},       {"write", "[write]"}};
  if (!value.is_array() || value.AsArray().empty()) return false;
  for (const Json& each : value.AsArray()) {
    if (!each.is_array() || each.AsArray().empty() || !each.AsArray()[0].is_string()) return false;
    const std::string& text = each.AsArray()[0].AsString();
    const Name* name =
        std::find_if(std::begin(kNames), std::end(kNames), [&](const Name& known) { return known.text == text; });
    if (name == std::end(kNames)) return false;
    Of(name->name);
  }
  return true;
}

std::string HistoryForm::Misfit(const Kind& kind) const {
  const ParsedForm form(*kind.judge);
  if (form.any) return "";
  const std::string such = Concat("a history of kind ", kind.judge->kind);
  const bool keyed = form.keyed || kind.keyed;
  for (const Seen& seen : seen_) {
    const std::string_view name = seen.name.text();
    const ParsedForm::Operation* operation = form.Find(name);
    if (operation == nullptr) return Concat(such, " has no ", name);
    const uint8_t answers = keyed ? seen.keyed_answers : seen.answers;
    if (operation->answers == 0 || answers == 0 || (operation->answers & answers) != 0) continue;
    return Concat("in ", such, " the result of ", name, " is a ", operation->answers == kNumber ? "number" : "list");
  }
  if (keyed && invocations_ > 0 && keyed_ == 0) {
    return Concat(kind.keyed ? "with --keyed" : Concat("in ", such), " all values are [key, value]");
  }
  // Only who asks for a key has [key, null], or a cas of [key, [from, to]].
  if (!keyed && asking_ > 0 && keyed_ == invocations_) return "all values are [key, value]";
  if (form.final && reads_ && !final_reads_) return Concat("in ", such, " only final reads are checked");
  const KindSignature* signature = FindSignature(kind.judge->kind);
  if (signature != nullptr && Any(signature->fits, false, kind)) return Concat("in ", such, " ", signature->values);
  return "";
}

bool HistoryForm::Any(bool (*test)(const Op&, const Json&), bool result, const Kind& kind) const {
  return std::any_of(history_.ops().begin(), history_.ops().end(), [&](const Op& op) {
    if (op.process == kNemesis || (op.type != OpType::kInvoke && op.type != OpType::kOk)) return false;
    return test(op, kind.keyed && IsPair(op.value) ? op.value.AsArray()[1] : op.value) == result;
  });
}

bool HistoryForm::ShowsSignature(const Kind& kind) const {
  const KindSignature* signature = FindSignature(kind.judge->kind);
  return signature != nullptr && Any(signature->tells, true, kind);
}

std::vector<HistoryForm::Kind> HistoryForm::Fitting() const {
  std::vector<Kind> kinds;
  for (const Judge& judge : Judges()) {
    if (seen_.empty() || ParsedForm(judge).any) continue;
    for (const bool keyed : {false, true}) {
      if ((keyed && !TakesKeys(judge)) || !Misfit({&judge, keyed}).empty()) continue;
      kinds.push_back({&judge, keyed});
      break;
    }
  }
  std::sort(kinds.begin(), kinds.end(), [](const Kind& a, const Kind& b) { return a.judge->rank < b.judge->rank; });
  std::stable_partition(kinds.begin(), kinds.end(), [this](const Kind& kind) { return ShowsSignature(kind); });
  return kinds;
}

std::string HistoryForm::WhyNone() const {
  if (history_.size() == 0) return "the history is empty, so nothing was checked";
  if (seen_.empty()) return "no client operation has a name (\"f\") or a value such as [[\"r\", key, value]]";
  std::string names;
  for (const Seen& seen : seen_) names += Concat(names.empty() ? "" : ", ", seen.name.text());
  return Concat("no known kind of history matches these operations and their values: ", names,
                "; choose the closest kind with -w (gyre check --help lists the kinds)");
}

bool HistoryForm::SharesMoreThanReads(const Kind& kind) const {
  const ParsedForm form(*kind.judge);
  return std::any_of(seen_.begin(), seen_.end(), [&form](const Seen& seen) {
    return seen.name != Atom("read") && form.Find(seen.name.text()) != nullptr;
  });
}

std::string HistoryForm::WhyOther(const Kind& kind) const {
  std::string misfit = Misfit(kind);
  const std::vector<Kind> fitting = Fitting();
  // A register takes any value, and would be convicted of returning what nobody wrote.
  const bool takes_any = ParsedForm(*kind.judge).Find("cas") != nullptr && FindSignature(kind.judge->kind) == nullptr;
  const bool is_special = takes_any && seen_.size() > 1 && !fitting.empty() && ShowsSignature(fitting[0]);
  if (misfit.empty() && is_special) misfit = Concat("in this history ", FindSignature(fitting[0].judge->kind)->values);
  if (misfit.empty()) return "";
  // With or without its option the same kind is the nearest.
  Kind best{kind.judge, !kind.keyed};
  if (is_special || !TakesKeys(*kind.judge) || !Misfit(best).empty()) best = fitting.empty() ? Kind() : fitting[0];
  if (best.judge == nullptr) return SharesMoreThanReads(kind) ? "" : Concat(misfit, ", and no other kind matches");
  if (best.judge == kind.judge) {
    return Concat(misfit,
                  best.keyed ? ": use --keyed to check each key separately" : ", but this history has no such values");
  }
  return Concat(misfit, "; use -w ", best.judge->kind, best.keyed ? " --keyed" : "", " to check this history");
}

}  // namespace gyre
