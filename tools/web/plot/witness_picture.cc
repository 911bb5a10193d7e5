#include "tools/web/plot/witness_picture.h"

#include <algorithm>
#include <map>
#include <vector>

#include "checkers/witness.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/utf8.h"
#include "tools/base/plural.h"
#include "tools/web/plot/svg.h"

namespace gyre {
namespace {

constexpr double kLeft = 116;
constexpr double kTop = 76;
constexpr double kLane = 42;
constexpr double kColumn = 62;   // at least, from an event to the next
constexpr double kGlyph = 7.3;   // width of a character
constexpr double kGap = 12;      // between texts
constexpr double kStrip = 1000;  // width of an element's life
constexpr double kRow = 18;
constexpr size_t kMostOps = 200;
constexpr size_t kMostReads = 4'000;
constexpr size_t kMostReaders = 60;
constexpr size_t kMostOffsets = 14;
constexpr size_t kLabel = 26;  // characters of a value

constexpr std::string_view kStyle =
    ".bar { fill: var(--ok); fill-opacity: 0.35; stroke: var(--ok); } .open { stroke-dasharray: 5 3; }\n"
    ".failbar { fill: var(--fail); fill-opacity: 0.2; stroke: var(--fail); }\n"
    ".marked { fill: var(--fault); fill-opacity: 0.35; stroke: var(--fault); stroke-width: 2; }\n"
    ".has { fill: var(--ok); stroke: var(--ok); } .lacks { fill: var(--page); stroke: var(--fault); }\n"
    ".mark { fill: var(--fault); font-weight: bold; } .lane { stroke: var(--line); } .head { font-weight: bold; }\n";

// Of these the picture is about.
constexpr std::string_view kAbout[] = {"op", "missed-by", "read"};

// An operation that the witness names.
struct ShownOperation {
  std::string_view member;  // of the witness: "add", "missed-by"
  uint32_t invoke = 0;
  uint32_t completion = History::kNone;
  std::string did;   // "read [1,2]"
  std::string name;  // "missed-by, ops 4 to 9"

  double Width() const { return kGlyph * static_cast<double>(std::max(WidthOf(did), WidthOf(name))); }
};

// As findings name it.
std::string PositionsText(uint32_t invoke, uint32_t completion) {
  return completion == History::kNone ? Concat("op ", invoke) : Concat("ops ", invoke, " to ", completion);
}

std::vector<ShownOperation> OperationsIn(const History& history, const Json& witness) {
  std::vector<ShownOperation> all;
  for (const NamedOperation& operation : OperationsOf(witness)) {
    if (operation.position < 0 || static_cast<uint64_t>(operation.position) >= history.size()) continue;
    ShownOperation named;
    named.member = operation.member;
    named.invoke = static_cast<uint32_t>(operation.position);
    named.completion = history.pair(named.invoke);
    if (named.completion < named.invoke) std::swap(named.invoke, named.completion);
    if (std::any_of(all.begin(), all.end(), [&](const ShownOperation& other) { return other.invoke == named.invoke; }))
      continue;
    const bool is_known = named.completion != History::kNone && history[named.completion].type == OpType::kOk;
    const Json& value = history[is_known ? named.completion : named.invoke].value;
    named.did = Cut(Concat(history[named.invoke].f.text(), " ", value.Dump()), kLabel);
    const bool is_list = named.member == "ops" || named.member == "operations";
    named.name = Concat(is_list ? "" : Concat(named.member, ", "), PositionsText(named.invoke, named.completion));
    all.push_back(std::move(named));
  }
  return all;
}

struct Read {
  const Op* op = nullptr;
  bool has = false;  // the element
};

// The reads of a set from `from` on; of very many an even share, and those that are named.
std::vector<Read> ReadsOf(const History& history, const Json& element, uint32_t from,
                          const std::vector<ShownOperation>& named) {
  std::vector<const Op*> all;
  for (uint32_t i = from; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.type == OpType::kOk && op.f == Atom("read") && op.value.is_array()) all.push_back(&op);
  }
  const size_t stride = (all.size() + kMostReads - 1) / kMostReads;
  std::vector<Read> reads;
  for (size_t i = 0; i < all.size(); ++i) {
    const bool is_named = std::any_of(named.begin(), named.end(),
                                      [&](const ShownOperation& n) { return n.completion == all[i]->index.value(); });
    if (i % stride != 0 && !is_named) continue;
    const Json::Array& values = all[i]->value.AsArray();
    reads.push_back({all[i], std::find(values.begin(), values.end(), element) != values.end()});
  }
  return reads;
}

class WitnessDrawing {
 public:
  WitnessDrawing(const History& history, const Anomaly& anomaly)
      : history_(history), witness_(anomaly.witness), named_(OperationsIn(history, anomaly.witness)),
        title_(anomaly.kind) {
    if (named_.size() > kMostOps) {
      left_out_ = named_.size() - kMostOps;
      named_.resize(kMostOps);
    }
    for (const ShownOperation& op : named_) lanes_.emplace(history[op.invoke].process.value(), 0);
    size_t lane = 0;
    for (auto& [process, place] : lanes_) place = lane++;
    PlaceColumns();
    const Json* element = witness_.Find("element");
    if (element == nullptr || named_.empty()) return;
    reads_ = ReadsOf(history, *element, columns_.begin()->first, named_);
    // First those who have a lane.
    for (const bool has_lane : {true, false}) {
      for (const Read& read : reads_) {
        const int32_t process = read.op->process.value();
        if (lanes_.contains(process) == has_lane && readers_.size() < kMostReaders) readers_.emplace(process, 0);
      }
    }
    size_t row = 0;
    for (auto& [process, place] : readers_) place = row++;
  }

  std::string Draw() const {
    const double lanes = kTop + kLane * static_cast<double>(lanes_.size()) + 24;
    const std::vector<std::vector<std::string>> offsets = Offsets();
    const double life = reads_.empty() ? 0 : kLane + kRow * static_cast<double>(readers_.size() + 3);
    const double table = offsets.empty() ? 0 : 60 + kRow * static_cast<double>(offsets.size());
    const double width = std::max(right_ + kGap, reads_.empty() ? 720 : kLeft + kStrip + 40);
    Svg svg(width, lanes + life + table + 16, title_, kStyle);
    svg.Text("title", 16, 32, title_);
    svg.Text("dim", 16, 52,
             Concat("one lane per process; time goes right, one step per event of these operations",
                    left_out_ == 0 ? "" : Concat("; ", left_out_, " more operations are not drawn")));
    DrawLanes(svg, width);
    if (!reads_.empty()) DrawLife(svg, lanes);
    if (!offsets.empty()) DrawOffsets(svg, offsets, lanes + life);
    return std::move(svg).Finish();
  }

 private:
  // A column for each event, as narrow as texts allow: those of an operation end before the next of its process begins.
  void PlaceColumns() {
    std::map<uint32_t, const ShownOperation*> begins;
    for (const ShownOperation& op : named_) {
      begins.emplace(op.invoke, &op);
      columns_.emplace(op.invoke, 0);
      if (op.completion != History::kNone) columns_.emplace(op.completion, 0);
    }
    std::map<int32_t, double> free;  // by process: from where on its lane is
    double next = kLeft;
    for (auto& [position, x] : columns_) {
      x = next;
      if (const auto begun = begins.find(position); begun != begins.end()) {
        double& end = free[history_[position].process.value()];
        x = std::max(x, end);
        end = x + begun->second->Width() + kGap;
        right_ = std::max(right_, end);
      }
      next = x + kColumn;
    }
    right_ = std::max(right_, next);
  }

  double Y(int32_t process) const { return kTop + kLane * static_cast<double>(lanes_.at(process)); }

  void DrawLanes(Svg& svg, double width) const {
    for (const auto& [process, place] : lanes_) {
      svg.Text("dim", kLeft - 12, Y(process) + 26, Concat("process ", process), "end");
      svg.Line("lane", kLeft - 6, Y(process) + 38, width - 8, Y(process) + 38);
    }
    for (const ShownOperation& op : named_) {
      const double x = columns_.at(op.invoke);
      const bool open = op.completion == History::kNone || history_[op.completion].type == OpType::kInfo;
      const double end = op.completion == History::kNone ? right_ : columns_.at(op.completion);
      const double y = Y(history_[op.invoke].process.value());
      const bool about = std::find(std::begin(kAbout), std::end(kAbout), op.member) != std::end(kAbout);
      const bool failed = !open && history_[op.completion].type == OpType::kFail;
      std::string tip = Concat(PositionsText(op.invoke, op.completion), ", ", ToString(history_[op.invoke].time));
      if (op.completion != History::kNone) tip += Concat(" to ", ToString(history_[op.completion].time));
      svg.Rect(Concat(about ? "marked" : failed ? "failbar" : "bar", open ? " open" : ""), x, y + 18, end - x, 16, tip);
      svg.Text(about ? "mark" : "label", x + 3, y + 14, op.did);
      svg.Text("dim", x + 3, y + 30, op.name);
    }
  }

  // Every read from the element's adding on: whether it returned it.
  void DrawLife(Svg& svg, double top) const {
    const Instant from = history_[columns_.begin()->first].time;
    const Instant to = history_[history_.size() - 1].time;
    const double span = static_cast<double>(std::max<int64_t>((to - from).ns(), 1));
    svg.Text("head", 16, top + 14,
             Concat("reads, and whether they returned ", Cut(witness_.Find("element")->Dump(), kLabel)));
    svg.Dot("has", 16, top + 30, 4);
    svg.Text("dim", 26, top + 34, "returned it");
    svg.Dot("lacks", 126, top + 30, 4);
    svg.Text("dim", 136, top + 34, "did not");
    const auto y = [&](size_t row) { return top + 58 + kRow * static_cast<double>(row); };
    for (const auto& [process, row] : readers_) {
      svg.Text("dim", kLeft - 12, y(row) + 4, Concat("process ", process), "end");
      svg.Line("lane", kLeft - 6, y(row), kLeft + kStrip, y(row));
    }
    size_t hidden = 0;
    for (const auto& [op, has] : reads_) {
      const auto reader = readers_.find(op->process.value());
      if (reader == readers_.end()) {
        ++hidden;
        continue;
      }
      const double x = kLeft + kStrip * static_cast<double>((op->time - from).ns()) / span;
      svg.Dot(has ? "has" : "lacks", x, y(reader->second), 3.5,
              Concat("process ", op->process.value(), ", op ", op->index.value(), ", ", ToString(op->time)));
    }
    if (hidden > 0) svg.Text("dim", 226, top + 34, Concat(hidden, " reads of other processes are not drawn"));
    svg.Text("dim", kLeft, y(readers_.size()) + 6, ToString(from));
    svg.Text("dim", kLeft + kStrip, y(readers_.size()) + 6, ToString(to), "end");
  }

  // Of a key of logs, for each offset: the values that were sent to it or polled from it, and by which operations.
  std::vector<std::vector<std::string>> Offsets() const {
    const Json* key = witness_.Find("key");
    std::map<int64_t, std::map<std::string, std::pair<std::string, size_t>>> seen;  // value: sent by, times polled
    if (key == nullptr || !key->is_string()) return {};
    for (const Op& op : history_.ops()) {
      if (op.type == OpType::kInvoke || !op.value.is_array()) continue;
      for (const Json& mop : op.value.AsArray()) AddOffsets(op, mop, key->AsString(), &seen);
    }
    std::vector<std::vector<std::string>> rows;
    const Json* value = witness_.Find("value");
    const std::string about = value == nullptr ? "" : value->Dump();
    // Around the offset that the anomaly is about.
    auto at = std::find_if(seen.begin(), seen.end(), [&](const auto& row) { return row.second.contains(about); });
    if (const Json* offset = witness_.Find("offset"); offset != nullptr && offset->is_int()) {
      at = seen.find(offset->AsInt());
    }
    if (at == seen.end()) at = seen.begin();
    for (size_t back = kMostOffsets / 2; back > 0 && at != seen.begin(); --back) --at;
    for (; at != seen.end() && rows.size() < kMostOffsets; ++at) {
      for (const auto& [text, who] : at->second) {
        const std::string polled = Counted(who.second, "time");
        rows.push_back({Concat(at->first), Cut(text, kLabel), who.first.empty() ? "unknown" : who.first, polled,
                        text == about ? "  <- this one" : ""});
      }
    }
    return rows;
  }

  void AddOffsets(const Op& op, const Json& mop, const std::string& key,
                  std::map<int64_t, std::map<std::string, std::pair<std::string, size_t>>>* seen) const {
    if (!mop.is_array() || mop.AsArray().size() < 2) return;
    const Json::Array& parts = mop.AsArray();
    const uint32_t pair = history_.pair(op.index.value());
    const uint32_t invoke = std::min(op.index.value(), pair);
    const uint32_t completion = pair == History::kNone ? pair : std::max(op.index.value(), pair);
    if (parts[0] == Json("send") && parts.size() == 3 && parts[1] == Json(key) && parts[2].is_array() &&
        parts[2].AsArray().size() == 2 && parts[2].AsArray()[0].is_int()) {
      (*seen)[parts[2].AsArray()[0].AsInt()][parts[2].AsArray()[1].Dump()].first =
          PositionsText(invoke, completion);
    }
    if (parts[0] != Json("poll")) return;
    for (const Json& pair : parts[1].ArrayField(key)) {
      if (!pair.is_array() || pair.AsArray().size() != 2 || !pair.AsArray()[0].is_int()) continue;
      ++(*seen)[pair.AsArray()[0].AsInt()][pair.AsArray()[1].Dump()].second;
    }
  }

  static void DrawOffsets(Svg& svg, const std::vector<std::vector<std::string>>& rows, double top) {
    constexpr double kColumns[] = {24, 96, 300, 430, 520};
    const std::vector<std::string> heads = {"offset", "value", "sent by", "polled", ""};
    for (size_t c = 0; c < heads.size(); ++c) svg.Text("head", kColumns[c], top + 24, heads[c]);
    for (size_t r = 0; r < rows.size(); ++r) {
      const bool about = !rows[r].back().empty();
      for (size_t c = 0; c < rows[r].size(); ++c) {
        svg.Text(about ? "mark" : "cell", kColumns[c], top + 46 + 18 * static_cast<double>(r), rows[r][c]);
      }
    }
  }

  const History& history_;
  const Json& witness_;
  std::vector<ShownOperation> named_;
  const std::string title_;
  size_t left_out_ = 0;
  std::map<int32_t, size_t> lanes_;     // by process
  std::map<uint32_t, double> columns_;  // by position in the history: where it is
  double right_ = 0;                    // end of the lanes
  std::vector<Read> reads_;             // of the element that the anomaly is about
  std::map<int32_t, size_t> readers_;   // by process: its row
};

}  // namespace

bool NamesOperations(const Anomaly& anomaly) { return !OperationsOf(anomaly.witness).empty(); }

std::string WitnessPicture(const History& history, const Anomaly& anomaly) {
  CHECK(NamesOperations(anomaly));
  return WitnessDrawing(history, anomaly).Draw();
}

}  // namespace gyre
