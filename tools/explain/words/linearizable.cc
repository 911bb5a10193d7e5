// Histories that are not linearizable, with a drawing: one row per operation, time from left to right.
#include <algorithm>

#include "checkers/witness.h"
#include "sim/base/concat.h"
#include "sim/base/utf8.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/etcd_calls.h"
#include "tools/explain/words/layout.h"
#include "tools/explain/words/sentence.h"

namespace gyre {
namespace {

// The operations on one object. Where there are keys, values are [key, value].
class ObjectWords {
 public:
  explicit ObjectWords(Facts& facts) : facts_(facts), keyed_(facts.Has("key")) {}

  // "read 3", "cas [1,2] failed"
  std::string Did(uint32_t position) const {
    const Op& end = facts_.At(position);
    const Op& told = end.type == OpType::kOk ? end : facts_.At(facts_.Began(position));
    const bool has_key = keyed_ && told.value.is_array() && told.value.AsArray().size() == 2;
    const Json& value = has_key ? told.value.AsArray()[1] : told.value;
    if (told.f == Atom("etcd")) return EtcdCallInWords(value, end.type == OpType::kOk);
    std::string did(told.f.text());
    if (!value.is_null() || told.type == OpType::kOk) did += Concat(" ", Quoted(value));
    if (end.type == OpType::kFail) did += SaysAbsent(end) ? " failed: no such key" : " failed";
    return did;
  }

  // Each invocation and completion gets a column. Operations that were pending when `wrong` completed end in "?".
  std::string Draw(const std::vector<uint32_t>& operations, uint32_t wrong) const {
    constexpr size_t kMaxColumnWidth = 3;
    constexpr size_t kMaxInlineLabel = 36;  // a longer label does not make the bars narrower
    constexpr size_t kGaps = 6;             // before the name, the bar and the label
    const auto label_of = [&](uint32_t op) { return Concat(Did(op), op == wrong ? "  <- this one" : ""); };
    const auto is_open = [&](uint32_t op) {
      const OpType type = facts_.At(op).type;
      return op > wrong || (type != OpType::kOk && type != OpType::kFail);
    };
    std::vector<uint32_t> ends;
    size_t longest = 0;
    size_t label_width = 0;
    for (const uint32_t op : operations) {
      ends.push_back(facts_.Began(op));
      if (!is_open(op)) ends.push_back(op);
      longest = std::max(longest, facts_.Who(op).size());
      label_width = std::max(label_width, std::min(WidthOf(label_of(op)), kMaxInlineLabel));
    }
    std::sort(ends.begin(), ends.end());
    size_t step = kMaxColumnWidth;
    const auto bar_width = [&] { return ends.size() * step + kMaxColumnWidth - step; };
    while (step > 1 && kGaps + longest + bar_width() + label_width > kResultColumns) --step;
    const auto column = [&](uint32_t at) {
      return static_cast<size_t>(std::lower_bound(ends.begin(), ends.end(), at) - ends.begin()) * step;
    };
    const size_t width = bar_width();
    std::string text;
    for (const uint32_t op : operations) {
      std::string name = facts_.Who(op);
      name.resize(longest, ' ');
      std::string bar(width, ' ');
      const size_t begin = column(facts_.Began(op));
      const size_t end = is_open(op) ? width - 1 : column(op);
      for (size_t i = begin; i <= end; ++i) bar[i] = '-';
      bar[begin] = '|';
      bar[end] = is_open(op) ? '?' : '|';
      const std::string label = label_of(op);
      if (kGaps + longest + width + WidthOf(label) <= kResultColumns) {
        text += Concat("\n  ", name, "  ", bar, "  ", label);
        continue;
      }
      text += Concat("\n  ", name, "  ", bar.substr(0, end + 1), "\n", Folded("      ", label, kResultColumns));
      text.pop_back();
    }
    return text;
  }

 private:
  Facts& facts_;
  bool keyed_;
};

constexpr struct {
  const char* cause;
  const char* words;
  const char* advice;  // for histories from files
} kValueCauses[] = {
    {"failed-write", " {seen} was written only by {by writer}, which failed",
     ". If that write timed out, record it as info, not fail"},
    {"failed-writes", " {seen} was written only by operations that failed, last by {by writer}",
     ". If one of them timed out, record it as info, not fail"},
    {"never-invoked", " {seen} was written by {by writer}, but that completion has no invocation and is ignored", ""},
    {"not-initial", " No operation had written {seen}", ". If that is the initial value, pass it with --initial"},
    {"overwritten",
     " Before this operation began, {by writer} had written a different value, and no operation can have written "
     "{seen} since then",
     ""},
    {"unwritten", " No operation had written {seen}", ""},
};

std::string ValueCause(Facts& facts) {
  for (const auto& [cause, words, advice] : kValueCauses) {
    if (facts.Get("cause") == cause) return Concat(Filled(words, facts).text, facts.is_from_file() ? advice : "", ".");
  }
  return "";
}

void AddStates(Facts& facts, AnomalyWords* words) {
  const uint32_t wrong = facts.Operation("op");
  const ObjectWords object(facts);
  std::string states;
  for (const Json& state : facts.List("states")) states += Concat(states.empty() ? "" : " or ", facts.InWords(state));
  const std::string key = facts.Has("key") ? Filled("key {key}: ", facts).text : "";
  const MarkedText what = Marked("no order of the operations allows this one: ", MarkWrong(object.Did(wrong)), ", by ",
                                 facts.By(wrong), ".");
  words->what = Marked(key, what);
  if (facts.Has("sent")) {
    // The root cause is that the node altered the value, so report that first.
    words->what = Marked(key, Filled("{change received}", facts));
    words->how = Concat(" As a result, ", what.text);
  }
  words->drawing = object.Draw(facts.Operations("operations"), wrong);
  if (facts.Has("cause") && !facts.Has("sent")) words->how = ValueCause(facts);
  if (states.empty()) return;
  words->how +=
      Concat(" After the operations that completed earlier, the state must be ", states,
             facts.Number("state-count") > static_cast<int64_t>(facts.List("states").size()) ? " (or similar)" : "",
             ". No concurrent operations could have changed that state to give this result.");
}

constexpr AnomalyRow kLinearizableAnomalies[] = {
    {"nonlinearizable", "", "", AddStates},
    {"not-of-the-model", "{text error}"},  // the checker's error about an invalid value
};

}  // namespace

AnomalyFamily LinearizableAnomalies() { return {kLinearizableAnomalies}; }

}  // namespace gyre
