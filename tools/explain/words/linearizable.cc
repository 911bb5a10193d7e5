// Histories that no order of their operations explains, with a drawing: a lane for each operation, time to the right.
#include <algorithm>

#include "checkers/witness.h"
#include "sim/base/concat.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/etcd_calls.h"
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

  // Each end of an operation is a column. What had not ended when `wrong` did goes on for ever.
  std::string Draw(const std::vector<uint32_t>& operations, uint32_t wrong) const {
    constexpr size_t kColumnWidth = 3;
    const auto is_open = [&](uint32_t op) {
      const OpType type = facts_.At(op).type;
      return op > wrong || (type != OpType::kOk && type != OpType::kFail);
    };
    std::vector<uint32_t> ends;
    size_t longest = 0;
    for (const uint32_t op : operations) {
      ends.push_back(facts_.Began(op));
      if (!is_open(op)) ends.push_back(op);
      longest = std::max(longest, facts_.Who(op).size());
    }
    std::sort(ends.begin(), ends.end());
    const auto column = [&](uint32_t at) {
      return static_cast<size_t>(std::lower_bound(ends.begin(), ends.end(), at) - ends.begin()) * kColumnWidth;
    };
    const size_t width = ends.size() * kColumnWidth;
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
      text += Concat("\n  ", name, "  ", bar, "  ", Did(op), op == wrong ? "   <- this one" : "");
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
     "; if it timed out, its type must be info"},
    {"failed-writes", " {seen} was written only by operations that failed, last by {by writer}",
     "; if one timed out, its type must be info"},
    {"never-invoked", " {seen} was written by {by writer}, but that completion has no invocation and does not count",
     ""},
    {"not-initial", " Nobody had written {seen}", "; if the register began with it, say so with --initial"},
    {"overwritten", " Before it began, {by writer} had written another value, and nobody can have written {seen} since",
     ""},
    {"unwritten", " Nobody had written {seen}", ""},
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
  const MarkedText what = Marked("no order of the operations explains ", MarkWrong(object.Did(wrong)), " of ",
                                 facts.By(wrong), ".");
  words->what = Marked(key, what);
  if (facts.Has("sent")) {
    // That the node changes what it keeps is the cause of all else.
    words->what = Marked(key, Filled("{change received}", facts));
    words->how = Concat(" So ", what.text);
  }
  words->drawing = object.Draw(facts.Operations("operations"), wrong);
  if (facts.Has("cause") && !facts.Has("sent")) words->how = ValueCause(facts);
  if (states.empty()) return;
  words->how += Concat(" Every order of all that completed before leaves ", states,
                      facts.Number("state-count") > static_cast<int64_t>(facts.List("states").size())
                          ? " (and others like these)"
                          : "",
                      ", and from there no order of what was pending lets it happen before it completed.");
}

constexpr AnomalyRow kLinearizableAnomalies[] = {
    {"nonlinearizable", "", "", AddStates},
    {"not-of-the-model", "{text error}"},  // the checker's words on a value that made no sense
};

}  // namespace

AnomalyFamily LinearizableAnomalies() { return {kLinearizableAnomalies}; }

}  // namespace gyre
