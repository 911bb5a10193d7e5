#include "tools/web/plot/space_time.h"

#include <algorithm>
#include <map>
#include <memory>
#include <tuple>
#include <vector>

#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "sim/base/json.h"
#include "sim/base/utf8.h"
#include "sim/history/packet_text.h"
#include "tools/base/plural.h"
#include "tools/trace/trace.h"
#include "tools/web/plot/svg.h"

namespace gyre {
namespace {

constexpr double kLeft = 110;
constexpr double kLane = 150;
constexpr double kRow = 15;
constexpr double kTop = 84;
constexpr size_t kNameRows = 50;  // names of the lanes are written again so often
constexpr size_t kTimeRows = 4;
constexpr size_t kLabel = 30;     // characters of a message on its arrow
constexpr size_t kTip = 400;      // and in its tip
constexpr size_t kNowhere = SIZE_MAX;
constexpr size_t kFoldRows = 12;  // packets within so many rows are folded into one row
constexpr size_t kMostAlike = 2;  // packets drawn of those that say the same: the others are heartbeats, and folded

constexpr std::string_view kStyle =
    ".lane { stroke: var(--line); stroke-width: 1.5; } .name { font-weight: bold; }\n"
    ".m { stroke: var(--kind); fill: var(--kind); } .m text { stroke: var(--page); stroke-width: 3;\n"
    "  paint-order: stroke; fill: var(--kind); font-size: 10px; } .m:hover { stroke-width: 3; }\n"
    ".server { --kind: var(--server); } .client { --kind: var(--client); } .service { --kind: var(--service); }\n"
    ".error { --kind: var(--fail); } .lost { --kind: var(--fault); } .open { --kind: var(--info); }\n"
    ".lost line, .open line { stroke-dasharray: 4 3; } .band { stroke: var(--fault); stroke-dasharray: 8 4; }\n"
    ".phase { stroke: var(--strong); } .mark { fill: var(--fault); } .begin { fill: var(--ok); }\n"
    ".fold { stroke: var(--line); stroke-dasharray: 1 5; }\n";

struct Arrow {
  uint32_t from = 0;
  uint32_t to = 0;
  size_t sent = 0;             // row
  size_t ended = SIZE_MAX;     // row; SIZE_MAX: still under way where the picture ends
  Instant at;
  Instant ended_at;
  MessageId id;
  std::string style = "server";
  std::string label;
  std::string body;
  std::string fate;  // why it was lost; empty: it was not
  std::string held;  // why a packet was lost at first, and sent again
};

// A line over all lanes, or a mark on one.
struct Mark {
  size_t row = 0;
  uint32_t lane = 0;
  bool everywhere = false;
  std::string style;
  std::string text;
};

// Packets from a row on that are folded into it.
struct Fold {
  size_t row = 0;
  size_t packets = 0;
  size_t lost = 0;  // of them, at least at first
};

// What a message says beside its numbers, short.
std::string LabelOf(const Json& body, std::string_view type) {
  std::string label(type);
  if (!body.is_object()) return Cut(body.Dump(), kLabel);
  for (const auto& [name, value] : body.AsObject()) {
    if (name == "type" || name == "msg_id" || name == "in_reply_to") continue;
    if (WidthOf(label) > kLabel) break;
    label += Concat(" ", value.Dump());
  }
  return Cut(label, kLabel);
}

// "start-partition one {"n1":["n2"]}"
std::string FaultText(std::string_view text) {
  const absl::StatusOr<Json> fault = ParseJson(text);
  if (!fault.ok() || !fault->is_object()) return std::string(text);
  std::string words;
  for (const auto& [name, value] : fault->AsObject()) {
    if (name == "at") continue;
    words += Concat(words.empty() ? "" : " ", value.is_string() ? value.AsString() : value.Dump());
  }
  return words;
}

class Diagram {
 public:
  Diagram(const Trace& trace, const SpaceTimeOptions& options) : trace_(trace), options_(options), bodies_(trace) {}

  // Adds sends, ends and other events in the order of the journal.
  void AddAll() {
    size_t message = trace_.FirstSent(options_.from.ns());
    const size_t end = options_.to == Instant::Max() ? trace_.messages.size() : trace_.FirstSent(options_.to.ns() + 1);
    auto event = std::partition_point(trace_.events.begin(), trace_.events.end(),
                                      [&](const TraceEvent& each) { return each.time < options_.from; });
    while (!cut_ || !ends_.empty()) {
      const uint64_t next_send = message < end && !cut_ ? trace_.messages[message].position : UINT64_MAX;
      const uint64_t next_end = ends_.empty() ? UINT64_MAX : ends_.begin()->first;
      if (event != trace_.events.end() && event->time <= options_.to &&
          event->position < std::min(next_send, next_end)) {
        AddMark(*event++);
      } else if (next_end < next_send) {
        Arrow& arrow = arrows_[ends_.extract(ends_.begin()).mapped()];
        arrow.ended = Row(arrow.ended_at);
      } else if (next_send == UINT64_MAX) {
        return;
      } else if (arrows_.size() >= options_.messages) {
        cut_ = true;
      } else {
        Send(message++);
      }
    }
  }

  std::string Draw() {
    const double width = kLeft + kLane * static_cast<double>(std::max<size_t>(Place(), 5));
    const double height = Y(times_.size()) + 40;
    Svg svg(width, height, "messages", kStyle);
    svg.Text("title", 16, 30, "messages");
    std::string words = "Time goes down, one row per journal record.";
    if (cut_) words += Concat(" Only the first ", options_.messages, " messages: `gyre plot --messages N` draws more.");
    if (!trace_.damage.empty()) words += Concat(" The journal is incomplete: ", trace_.damage);
    svg.Text("dim", 16, 50, words);
    DrawLanes(svg);
    for (const Mark& mark : marks_) DrawMark(svg, mark, width);
    for (const Fold& fold : folds_) DrawFold(svg, fold, width);
    for (const Arrow& arrow : arrows_) DrawArrow(svg, arrow);
    return std::move(svg).Finish();
  }

 private:
  double X(uint32_t lane) const { return kLeft + kLane * (static_cast<double>(places_[lane]) + 0.5); }
  static double Y(size_t row) { return kTop + kRow * (static_cast<double>(row) + 1); }

  // Only endpoints that anything happens at have a lane. How many those are.
  size_t Place() {
    std::vector<bool> used(trace_.endpoints.size());
    for (const Arrow& arrow : arrows_) used[arrow.from] = used[arrow.to] = true;
    for (const Mark& mark : marks_) {
      if (!mark.everywhere) used[mark.lane] = true;
    }
    size_t count = 0;
    for (size_t i = 0; i < used.size(); ++i) places_.push_back(used[i] ? count++ : kNowhere);
    return count;
  }

  size_t Row(Instant time) {
    times_.push_back(time);
    return times_.size() - 1;
  }
  const std::string& NameOf(uint32_t lane) const { return trace_.endpoints[lane].name; }

  void Send(size_t number) {
    const TraceMessage& m = trace_.messages[number];
    const std::string_view text = bodies_.Read(number).value_or("");
    const bool has_ended = m.fate != Fate::kUnderWay && Instant(m.ended) <= options_.to;
    const bool is_lost = has_ended && m.fate == Fate::kLost;
    Arrow arrow;
    arrow.from = m.from;
    arrow.to = m.to;
    arrow.at = Instant(m.sent);
    arrow.ended_at = Instant(m.ended);
    arrow.id = MessageId(m.id);
    if (!m.is_packet) {
      LabelMessage(text, &arrow);
    } else if (!LabelPacket(text, &arrow)) {
      return AddToFold(arrow.at, is_lost || m.sent_again);
    }
    arrow.sent = Row(arrow.at);
    if (m.sent_again) arrow.held = trace_.reasons[m.lost];
    if (is_lost) {
      arrow.fate = trace_.reasons[m.lost];
      arrow.style = "lost";
    }
    if (has_ended) ends_[m.end_position] = arrows_.size();
    arrows_.push_back(std::move(arrow));
  }

  // Adds a packet to those that were folded shortly before, or begins a new row.
  void AddToFold(Instant time, bool is_lost) {
    if (folds_.empty() || folds_.back().row + kFoldRows < times_.size()) folds_.push_back({Row(time)});
    ++folds_.back().packets;
    folds_.back().lost += is_lost;
  }

  // False if the packet is like earlier ones.
  bool LabelPacket(std::string_view summary, Arrow* arrow) {
    PacketSummary packet;
    if (!ParseSummary(summary, &packet)) return false;
    const std::string words = PacketInWords(packet);
    if (++alike_[{arrow->from, arrow->to, words}] > kMostAlike) return false;
    arrow->label = Cut(words, kLabel);
    std::string body = PacketInFull(packet, NameOf(arrow->from), NameOf(arrow->to));
    std::replace(body.begin(), body.end(), '\n', ' ');
    arrow->body = Cut(body, kTip);
    return true;
  }

  void LabelMessage(std::string_view text, Arrow* arrow) const {
    const absl::StatusOr<Json> body = ParseJson(text);
    const std::string type_name = body.ok() ? body->StringField("type") : "";
    arrow->label = body.ok() ? LabelOf(*body, type_name) : Cut(text, kLabel);
    arrow->body = Cut(text, kTip);
    const auto has = [&](NodeRole role) {
      return trace_.endpoints[arrow->from].role == role || trace_.endpoints[arrow->to].role == role;
    };
    if (type_name == "error") arrow->style = "error";
    else if (has(NodeRole::kClient)) arrow->style = "client";
    else if (has(NodeRole::kService)) arrow->style = "service";
  }

  void AddMark(const TraceEvent& event) {
    using Kind = TraceEvent::Kind;
    const bool everywhere = event.kind == Kind::kFault || event.kind == Kind::kPhase;
    if (cut_ || (!everywhere && event.node >= trace_.endpoints.size())) return;
    const std::string style = event.kind == Kind::kPhase ? "phase" : everywhere ? "band"
                              : event.kind == Kind::kStart ? "begin" : event.kind == Kind::kHold ? "dim" : "mark";
    const std::string text = event.kind == Kind::kPhase   ? event.text
                             : event.kind == Kind::kFault ? FaultText(event.text)
                             : event.kind == Kind::kHold
                                 ? Concat("held: ", event.text)
                                 : Concat(ToString(event.kind), " ", InWords(event, trace_, options_.wording));
    marks_.push_back({Row(event.time), event.node, everywhere, style, text});
  }

  void DrawLanes(Svg& svg) const {
    for (uint32_t lane = 0; lane < trace_.endpoints.size(); ++lane) {
      if (places_[lane] == kNowhere) continue;
      svg.Line("lane", X(lane), kTop, X(lane), Y(times_.size()));
      for (size_t row = 0; row <= times_.size(); row += kNameRows) {
        svg.Text("name", X(lane), Y(row) - 20, Cut(NameOf(lane), 18), "middle");
      }
    }
    for (size_t row = 0; row < times_.size(); row += kTimeRows) {
      svg.Text("dim", kLeft - 12, Y(row) + 4, ToString(times_[row]), "end");
    }
  }

  void DrawMark(Svg& svg, const Mark& mark, double width) const {
    if (mark.everywhere) {
      svg.Line(mark.style, 0, Y(mark.row), width, Y(mark.row));
      svg.Text(mark.style == "band" ? "faultname" : "dim", kLeft + 4, Y(mark.row) - 3,
               Cut(mark.text, static_cast<size_t>((width - kLeft) / 8)));
      return;
    }
    svg.Dot(mark.style, X(mark.lane), Y(mark.row), 5, mark.text);
    svg.Text("dim", X(mark.lane) + 8, Y(mark.row) + 4, Cut(mark.text, kLabel));
  }

  void DrawFold(Svg& svg, const Fold& fold, double width) const {
    svg.Line("fold", kLeft, Y(fold.row), width, Y(fold.row));
    svg.Text("dim", kLeft + 4, Y(fold.row) - 3,
             Concat(Counted(fold.packets, "packet"), " similar to earlier ones",
                    fold.lost == 0 ? "" : Concat(", ", fold.lost, " of them lost")));
  }

  void DrawArrow(Svg& svg, const Arrow& arrow) const {
    const bool open = arrow.ended == SIZE_MAX;
    const double x1 = X(arrow.from);
    const double y1 = Y(arrow.sent);
    // A message to oneself, or one that did not end, is a short stroke beside the lane.
    const double x2 = arrow.from == arrow.to ? x1 + 22 : open ? x1 + (X(arrow.to) > x1 ? 40 : -40) : X(arrow.to);
    const double y2 = open ? y1 + kRow : Y(arrow.ended);
    svg.BeginGroup(Concat("m ", open ? "open" : arrow.style),
                   Concat("#", arrow.id.value(), " ", NameOf(arrow.from), " to ", NameOf(arrow.to), ", sent at ",
                          ToString(arrow.at), ", ",
                          open                 ? "still in flight at the end of the plot"
                          : arrow.fate.empty() ? Concat("delivered at ", ToString(times_[arrow.ended]))
                                               : Concat("lost at ", ToString(times_[arrow.ended]), ": ", arrow.fate),
                          arrow.held.empty() ? "" : Concat(", lost at first: ", arrow.held), " ", arrow.body));
    svg.Line("s", x1, y1, x2, y2);
    const double side = x2 >= x1 ? -1 : 1;
    if (!arrow.fate.empty()) {
      svg.Line("s", x2 - 4, y2 - 4, x2 + 4, y2 + 4);
      svg.Line("s", x2 - 4, y2 + 4, x2 + 4, y2 - 4);
    } else if (!open) {
      svg.Raw(absl::StrFormat("<polygon points=\"%.1f,%.1f %.1f,%.1f %.1f,%.1f\"/>", x2, y2, x2 + side * 8, y2 - 4,
                              x2 + side * 8, y2 + 3));
    }
    // Near its start, where the arrows of one instant are apart.
    svg.Text("label", x1 + (x2 - x1) * 0.28, y1 + (y2 - y1) * 0.28 - 2, arrow.label, "middle");
    svg.EndGroup();
  }

  const Trace& trace_;
  const SpaceTimeOptions options_;
  BodyReader bodies_;
  std::vector<size_t> places_;  // of the lanes, from the left
  std::vector<Instant> times_;  // of the rows
  std::vector<Arrow> arrows_;
  std::vector<Mark> marks_;
  std::vector<Fold> folds_;
  std::map<std::tuple<uint32_t, uint32_t, std::string>, size_t> alike_;  // packets by sender, receiver and words
  std::map<uint64_t, size_t> ends_;  // arrows that have yet to end, by the position of their end in the journal
  bool cut_ = false;
};

}  // namespace

absl::StatusOr<std::string> SpaceTime(const std::string& journal, const SpaceTimeOptions& options) {
  const absl::StatusOr<std::unique_ptr<Trace>> trace = ReadTrace(journal);
  if (!trace.ok()) return trace.status();
  Diagram diagram(**trace, options);
  diagram.AddAll();
  return diagram.Draw();
}

}  // namespace gyre
