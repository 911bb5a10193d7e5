// A run has hundreds of events around each pause, and a reader wants about twenty. A *stretch* is what one thread does
// without a switch. The table keeps the stretches next to the start and the end of each pause, and the two ends of each
// stretch. Each row belongs to one thread, so its text may extend under the columns to its right.
#include "tools/explain/story/race_table.h"
#include "sim/base/utf8.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/explain/story/evidence.h"
#include "tools/explain/words/layout.h"

namespace gyre {
namespace {

using ThreadStretch = std::vector<const ThreadEvent*>;  // nullptr stands for omitted events

constexpr size_t kMaxRaceColumns = 4;
constexpr size_t kMaxRacePauses = 3;
constexpr size_t kMaxRaceWaits = 8;
constexpr size_t kStretchesAtEachEnd = 2;
constexpr size_t kRowsAtEachEnd = 4;
constexpr size_t kRowsBeforePause = 3;
constexpr size_t kRaceColumnsWidth = 52;  // shared by all columns
constexpr size_t kRaceTableWidth = 100;
constexpr int64_t kTimeToSwitch = 500'000;  // ns

std::string ActorOf(const ThreadEvent& event) {
  return Concat(event.goroutine != 0 ? Concat("goroutine ", event.goroutine) : Concat("thread ", event.thread),
                event.node.empty() ? "" : " of ", EscapeForTerminal(event.node));
}

std::set<std::string> IdentifiersIn(const std::string& text) {
  return absl::StrSplit(text, absl::ByAnyChar(" !\"%&'()*+,-./:;<=>?[]^{|}~"), absl::SkipEmpty());
}

// Names each file by the shortest end of its path that no other file of the events has.
class ShortPlaces {
 public:
  explicit ShortPlaces(const std::vector<ThreadEvent>& events) {
    for (const ThreadEvent& event : events) paths_.insert(PathOf(event));
  }

  std::string Of(const ThreadEvent& event) const {
    if (event.line.file.empty()) return "";
    const std::string path = PathOf(event);
    size_t slash = path.rfind('/');
    const auto is_alike = [&](const std::string& other) { return other != path && other.ends_with(&path[slash]); };
    while (slash > 0 && std::ranges::any_of(paths_, is_alike)) slash = path.rfind('/', slash - 1);
    return Concat(EscapeForTerminal(path.substr(slash + 1)), ":", event.line.number);
  }

 private:
  // Starts with a slash.
  static std::string PathOf(const ThreadEvent& event) {
    return (std::filesystem::path("/") / event.line.file).lexically_normal();
  }

  std::set<std::string> paths_;
};

// A pause ends its stretch.
std::vector<ThreadStretch> StretchesOf(const std::vector<ThreadEvent>& events) {
  using Kind = ThreadEvent::Kind;
  std::vector<ThreadStretch> stretches;
  for (const ThreadEvent& event : events) {
    const bool has_code = event.text.find_first_not_of("{}(); ") != std::string::npos;
    if (!event.is_pause() && (!has_code || event.kind == Kind::kWaits || event.kind == Kind::kWantsLock)) continue;
    const ThreadEvent* last = stretches.empty() ? nullptr : stretches.back().back();
    if (last == nullptr || last->is_pause() || ActorOf(*last) != ActorOf(event)) {
      stretches.emplace_back();
    } else if (last->line.number == event.line.number && last->line.file == event.line.file) {
      if (!event.is_pause()) continue;
      if (last->kind == Kind::kRuns) stretches.back().pop_back();
    }
    stretches.back().push_back(&event);
  }
  return stretches;
}

// The stretch that has the event, or stretches.size().
size_t StretchWith(const std::vector<ThreadStretch>& stretches, const ThreadEvent* event) {
  size_t i = 0;
  while (i < stretches.size() && std::ranges::count(stretches[i], event) == 0) ++i;
  return i;
}

// The indexes of the stretches to show. The most important ones get the columns first. Adds the racing events to
// `racing`.
std::set<size_t> StretchesToShow(const std::vector<ThreadEvent>& events, const std::vector<ThreadStretch>& stretches,
                                 std::set<const ThreadEvent*>* racing) {
  std::vector<size_t> pauses;
  for (size_t i = 0; i < stretches.size(); ++i) {
    if (stretches[i].back()->is_pause()) pauses.push_back(i);
  }
  std::stable_sort(pauses.begin(), pauses.end(),
                   [&](size_t a, size_t b) { return stretches[a].back()->span > stretches[b].back()->span; });
  pauses.resize(std::min(pauses.size(), kMaxRacePauses));
  std::set<size_t> shown;
  std::set<std::string> actors;
  const auto show = [&](size_t i) {
    if (i >= stretches.size()) return;
    if (actors.size() < kMaxRaceColumns) actors.insert(ActorOf(*stretches[i][0]));
    if (actors.contains(ActorOf(*stretches[i][0]))) shown.insert(i);
  };
  for (size_t distance = 0; distance <= kStretchesAtEachEnd; ++distance) {
    for (const size_t pause : pauses) {
      if (distance == 1)
        show(StretchWith(stretches, *racing->insert(RacingEvent(events, *stretches[pause].back())).first));
      size_t end = pause + 1;
      while (end < stretches.size() && ActorOf(*stretches[end][0]) != ActorOf(*stretches[pause][0])) ++end;
      if (end - pause >= distance) show(end - distance);
      show(pause + distance);
      if (distance == 1) show(end + 1);
    }
  }
  return shown;
}

ThreadStretch RaceRows(const std::vector<ThreadEvent>& events) {
  const std::vector<ThreadStretch> stretches = StretchesOf(events);
  ThreadStretch rows;
  size_t next = 0;
  std::set<const ThreadEvent*> racing;
  for (const size_t i : StretchesToShow(events, stretches, &racing)) {
    const ThreadStretch& stretch = stretches[i];
    const size_t head = rows.empty() ? 0 : kRowsAtEachEnd;
    const size_t tail = rows.empty() ? kRowsBeforePause + 1 : kRowsAtEachEnd;
    if (!rows.empty() && i != next) rows.push_back(nullptr);
    next = i + 1;
    for (size_t k = 0; k < stretch.size(); ++k) {
      if (k < head || k + tail >= stretch.size() || stretch.size() == head + tail + 1 || racing.contains(stretch[k])) {
        rows.push_back(stretch[k]);
      } else if (!rows.empty() && rows.back() != nullptr) {
        rows.push_back(nullptr);
      }
    }
  }
  return rows;
}

std::string PaddedTo(size_t width, const std::string& text) {
  return text + std::string(width - std::min(width, WidthOf(text)), ' ');
}

std::string WaitsText(const std::vector<ThreadEvent>& events, const ShortPlaces& names) {
  std::string text;
  size_t count = 0;
  for (const ThreadEvent& event : events) {
    if (event.kind != ThreadEvent::Kind::kWaits || ++count > kMaxRaceWaits) continue;
    const std::string row = Concat("  ", ActorOf(event), " at ", names.Of(event), "  ", EscapeForTerminal(event.text));
    text += Concat(Shortened(row, kRaceTableWidth), "\n");
  }
  if (count > kMaxRaceWaits) text += Concat("  and ", count - kMaxRaceWaits, " more\n");
  return text.empty() ? "" : Concat("  Still blocked at the end:\n", text);
}

}  // namespace

std::string ThreadInWords(const ThreadEvent& event) {
  return Concat(ActorOf(event),
                event.name.empty() || !event.node.empty() ? "" : Concat(" (", EscapeForTerminal(event.name), ")"));
}

std::string CodeInWords(const ThreadEvent& event) {
  return event.code.empty() ? "" : Concat(" in ", EscapeForTerminal(event.code));
}

std::string ActionInWords(const ThreadEvent& event) {
  const std::string span = LengthInWords(Duration(event.span));
  switch (event.kind) {
    case ThreadEvent::Kind::kLate:
      if (event.span == 0) return "yields to the woken thread";
      return Concat("is paused for ", span, CodeInWords(event),
                    event.call.empty() ? "" : Concat(" before ", EscapeForTerminal(event.call)));
    case ThreadEvent::Kind::kStalls:
      return Concat("is paused for ", span, " (whole process)");
    case ThreadEvent::Kind::kRuns:
      return "runs";
    case ThreadEvent::Kind::kWakes:
      return Concat("wakes from a sleep of ", span);
    case ThreadEvent::Kind::kTimesOut:
      return Concat("times out after ", span);
    case ThreadEvent::Kind::kWantsLock:
      return "requests the interpreter lock";
    case ThreadEvent::Kind::kEnds:
      return "exits the process";
    case ThreadEvent::Kind::kWaits:
      return "is still blocked";
  }
  return "";
}

// gyre does not see memory accesses. It prefers the paused line itself, and then the line that shares the rarest
// identifiers with it. Python switches threads a few bytecodes after a pause, so the search continues a little
// beyond the pause.
const ThreadEvent* RacingEvent(const std::vector<ThreadEvent>& events, const ThreadEvent& pause) {
  std::vector<const ThreadEvent*> others;
  std::map<std::string, std::set<int64_t>> lines;  // by identifier
  bool has_resumed = false;
  for (const ThreadEvent* event = &pause + 1; event != events.data() + events.size(); ++event) {
    const bool runs = event->kind == ThreadEvent::Kind::kRuns || event->is_pause();
    if (!runs || event->node != pause.node || event->line.file.empty()) continue;
    const bool is_own = ActorOf(*event) == ActorOf(pause);
    has_resumed = has_resumed || (is_own && !others.empty());
    if (has_resumed && event->time > pause.time + pause.span + kTimeToSwitch) break;
    if (!is_own && event->line == pause.line) return event;
    if (is_own || has_resumed) continue;
    others.push_back(event);
    for (const std::string& name : IdentifiersIn(event->text)) lines[name].insert(event->line.number);
  }
  const std::set<std::string> names = IdentifiersIn(pause.text);
  const auto likeness = [&](const ThreadEvent* event) {
    double sum = 0;
    for (const std::string& name : IdentifiersIn(event->text)) {
      if (names.contains(name)) sum += 1.0 / static_cast<double>(lines[name].size());
    }
    return sum;
  };
  // Among equal lines, the last is where a thread crashed or blocked.
  return others.empty() ? nullptr : *std::ranges::max_element(others.rbegin(), others.rend(), {}, likeness);
}

std::string RaceTable(const std::vector<ThreadEvent>& events) {
  const ThreadStretch rows = RaceRows(events);
  if (std::none_of(rows.begin(), rows.end(), [](const auto* row) { return row != nullptr && !row->text.empty(); }))
    return "";
  std::vector<std::string> actors;
  const ShortPlaces names(events);
  size_t places = 0;
  for (const ThreadEvent* row : rows) {
    if (row == nullptr) continue;
    if (std::find(actors.begin(), actors.end(), ActorOf(*row)) == actors.end()) actors.push_back(ActorOf(*row));
    places = std::max(places, WidthOf(names.Of(*row)));
  }
  size_t width = kRaceColumnsWidth / actors.size();
  for (const std::string& actor : actors) width = std::max(width, actor.size() + 2);
  std::string table = PaddedTo(places + 4, "");
  for (const std::string& actor : actors) table += actor == actors.back() ? actor + "\n" : PaddedTo(width, actor);
  for (const ThreadEvent* row : rows) {
    if (row == nullptr) {
      table += "  ...\n";
      continue;
    }
    std::string line = Concat("  ", PaddedTo(places + 2, names.Of(*row)));
    for (size_t i = 0; actors[i] != ActorOf(*row); ++i) line += PaddedTo(width, "|");
    if (row->kind != ThreadEvent::Kind::kRuns) line += Concat("[", ActionInWords(*row), row->text.empty() ? "]" : "] ");
    const size_t room = std::max(kRaceTableWidth, WidthOf(line) + width);
    table += Concat(Shortened(line + EscapeForTerminal(row->text), room), "\n");
  }
  return table + WaitsText(events, names);
}

}  // namespace gyre
