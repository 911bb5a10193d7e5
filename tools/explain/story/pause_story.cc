#include "tools/explain/story/pause_story.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <iterator>
#include <map>
#include <set>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "sim/base/concat.h"
#include "sim/base/utf8.h"
#include "tools/base/console.h"
#include "tools/base/plural.h"
#include "tools/explain/story/items.h"
#include "tools/explain/story/machine_words.h"
#include "tools/explain/story/race_table.h"
#include "tools/explain/words/layout.h"

namespace gyre {
namespace {

using EventKind = ThreadEvent::Kind;

constexpr size_t kMaxDetailedPauses = 3;  // shown with the events around them
constexpr size_t kMaxListedPauses = 12;
constexpr size_t kRowsBeforeGap = 6;  // after a pause,
constexpr size_t kRowsAfterGap = 4;   // and before the next one or the end
constexpr size_t kMaxLinesPerRow = 6;
// In nanoseconds. A shorter pause only lets other threads run first.
constexpr int64_t kBriefPause = 250'000;

// One event, or the source lines that a thread ran in one function without a thread switch.
struct PauseRow {
  ThreadEvent event;
  std::set<int64_t> lines;
};

std::string FileInWords(const std::string& file, const std::string& directory) {
  const std::string path = std::filesystem::path(file).lexically_normal();
  return EscapeForTerminal(path.starts_with(directory + "/") ? path.substr(directory.size() + 1) : path);
}

// "lost.c:4,6-9"
std::string PlaceInWords(const PauseRow& row, const std::string& directory) {
  if (row.event.line.file.empty()) return "";
  std::vector<std::string> ranges;
  for (auto line = row.lines.begin(); line != row.lines.end();) {
    const int64_t first = *line;
    int64_t last = first;
    while (++line != row.lines.end() && (*line == last + 1 || row.lines.size() > kMaxLinesPerRow)) last = *line;
    ranges.push_back(first == last ? Concat(first) : Concat(first, "-", last));
  }
  return Concat(FileInWords(row.event.line.file, directory), ":", absl::StrJoin(ranges, ","));
}

// `events` starts with the pause. Runtime threads wake up constantly, so wakeups without a source line are skipped if
// any source lines are known. Repeated wakeups are shown once.
std::vector<PauseRow> RowsAround(absl::Span<const ThreadEvent> events) {
  const bool has_lines = std::any_of(events.begin(), events.end(), [](const auto& e) { return !e.line.file.empty(); });
  std::vector<PauseRow> rows;
  std::set<std::tuple<uint32_t, EventKind, int64_t>> told;
  for (const ThreadEvent& event : events) {
    const bool is_expiry =
        event.kind == EventKind::kWakes || event.kind == EventKind::kTimesOut || event.kind == EventKind::kWantsLock;
    if ((is_expiry && event.line.file.empty() && has_lines) || (event.is_pause() && !rows.empty())) continue;
    if (is_expiry && !told.emplace(event.thread, event.kind, event.line.number).second) continue;
    const ThreadEvent* last = rows.empty() ? nullptr : &rows.back().event;
    const bool goes_on = event.kind == EventKind::kRuns && last != nullptr && last->kind == EventKind::kRuns &&
                         ThreadInWords(*last) == ThreadInWords(event) && last->line.file == event.line.file;
    if (!goes_on) rows.push_back({event, {}});
    rows.back().lines.insert(event.line.number);
  }
  if (rows.size() > kRowsBeforeGap + kRowsAfterGap) {
    rows.erase(rows.begin() + kRowsBeforeGap, rows.end() - kRowsAfterGap);
  }
  return rows;
}

struct ToldPauses {
  std::vector<const ThreadEvent*> named;
  size_t others = 0;  // brief ones, which are only counted
};

// Selects the pauses to describe. If only a few of many pauses are long, selects those.
ToldPauses PausesOf(const PauseCause& cause) {
  std::vector<const ThreadEvent*> all;
  std::vector<const ThreadEvent*> long_ones;
  for (const ThreadEvent& event : cause.events) {
    if (event.is_pause() && event.span > 0) all.push_back(&event);
    if (event.is_pause() && event.span >= kBriefPause) long_ones.push_back(&event);
  }
  if (all.size() <= 2 || long_ones.empty() || long_ones.size() > kMaxDetailedPauses) return {all};
  return {long_ones, all.size() - long_ones.size()};
}

std::vector<PauseRow> RowsOf(const PauseCause& cause) {
  const std::vector<const ThreadEvent*> pauses = PausesOf(cause).named;
  std::vector<PauseRow> rows;
  for (size_t i = 0; i < std::min(pauses.size(), kMaxListedPauses); ++i) {
    const ThreadEvent* end = i + 1 < pauses.size() ? pauses[i + 1] : cause.events.data() + cause.events.size();
    if (pauses.size() > kMaxDetailedPauses) end = pauses[i] + 1;
    const std::vector<PauseRow> more = RowsAround({pauses[i], static_cast<size_t>(end - pauses[i])});
    rows.insert(rows.end(), more.begin(), more.end());
  }
  return rows;
}

std::string SlowStartInWords(const Disturbance& start) {
  const std::string length = LengthInWords(start.length);
  if (start.step.empty()) return Concat(start.node, " starts ", length, " later");
  const std::string program = EscapeForTerminal(start.program);
  const std::string place = start.step == "exec"     ? Concat("before it runs ", program)
                            : start.step == "listen" ? Concat("before ", program, " listens")
                                                     : Concat("in a new child process of ", program);
  return Concat("the container ", start.node, " starts slowly, with a delay of ", length, " ", place);
}

std::string DisturbanceInWords(const Disturbance& each) {
  constexpr size_t kRequestColumns = 80;
  if (each.kind == Disturbance::Kind::kSlowStart) return SlowStartInWords(each);
  const std::string length = LengthInWords(each.length);
  const std::string request = EscapeForTerminal(Shortened(each.request, kRequestColumns));
  const std::string named = Concat(each.is_response ? "the response to \"" : "the request \"", request, "\"");
  const std::string packet = Concat(request.empty() ? "a packet" : named, " from ", each.sender, " to ", each.node);
  if (each.kind == Disturbance::Kind::kSlowPacket) return Concat(packet, " is delayed by ", length);
  return Concat("a fault of ", each.node, " (", each.fault, ", ", length, ") begins while ", packet, " is in flight");
}

std::vector<std::string> MachineInWords(const PauseCause& cause) {
  return MachineClauses(cause.machine, [&](const SourceLine& line) {
    return line.file.empty() ? "" : Concat(FileInWords(line.file, cause.directory), ":", line.number);
  });
}

std::string RatesInWords(const FailureRates& rates, const char* cause) {
  return Concat("With other random numbers, ", rates.with.count, " of ", Counted(rates.with.of, "run"), " failed with ",
                cause, ", and ", rates.without.count, " of ", rates.without.of, " without");
}

// A single pause has been compared with none, so it is needed even if a shorter one might do.
bool NamesNeededPauses(const PauseCause& cause) {
  const auto count = std::ranges::count_if(cause.events, &ThreadEvent::is_pause) + std::ssize(cause.machine) +
                     std::ssize(cause.disturbances);
  return cause.is_smallest || (count == 1 && cause.reruns.has_value() && cause.reruns->is_raised);
}

std::string EvidenceInWords(const PauseCause& cause) {
  if (!cause.reruns.has_value()) return "";
  if (cause.reruns->without.of == 0) return " Time ran out before gyre could test whether only random numbers matter.";
  return Concat(" ", RatesInWords(*cause.reruns, "that cause"),
                cause.reruns->RulesOutRandomness() ? "." : ". So it may only have changed the random numbers.");
}

std::string PausesInWords(const PauseCause& cause, const std::string& directory) {
  const auto [pauses, others] = PausesOf(cause);
  std::vector<std::string> clauses;
  int64_t sum = 0;
  for (const ThreadEvent* pause : pauses) {
    const std::string place = PlaceInWords({*pause, {pause->line.number}}, directory);
    const char* const before_place = pause->code.empty() ? " at " : ", called from ";
    const bool stalls = pause->kind == EventKind::kStalls;
    clauses.push_back(Concat(stalls ? "the whole process that has " : "", ThreadInWords(*pause), " is paused for ",
                             LengthInWords(Duration(pause->span)), CodeInWords(*pause),
                             place.empty() ? "" : before_place, place));
    sum += pause->span;
  }
  const size_t disturbances = cause.disturbances.size();
  if (pauses.empty() && disturbances == 0 && cause.machine.empty()) clauses = {"threads are paused"};
  if (pauses.size() > kMaxDetailedPauses) {
    clauses = {Concat("threads are paused ", pauses.size(), " times, for ", LengthInWords(Duration(sum)), " in total")};
  }
  if (others > 0) clauses.push_back(Concat("threads are reordered in ", Counted(others, "place")));
  for (size_t i = 0; i < std::min(disturbances, kMaxDetailedPauses); ++i) {
    clauses.push_back(DisturbanceInWords(cause.disturbances[i]));
  }
  if (disturbances > kMaxDetailedPauses) {
    clauses.push_back(Concat("there are other delays or faults (", disturbances - kMaxDetailedPauses, ")"));
  }
  std::vector<std::string> machine = MachineInWords(cause);
  if (machine.size() > kMaxDetailedPauses) machine = {Concat("the machine varies in ", machine.size(), " ways")};
  clauses.insert(clauses.end(), machine.begin(), machine.end());
  if (!NamesNeededPauses(cause)) {
    return Concat(
        "The search for the cause did not finish, so nothing here is known to be needed. In the smallest "
        "failing run so far, ",
        absl::StrJoin(clauses, ", and "), ".");
  }
  const bool has_only_pauses = disturbances == 0 && cause.machine.empty();
  const char* const otherwise = !has_only_pauses              ? " Otherwise it passes."
                                : pauses.size() + others == 1 ? " Without that pause, it passes."
                                                              : " Without those pauses, it passes.";
  return Concat(cause.is_of_cluster ? "The run fails when " : "The test fails when ", absl::StrJoin(clauses, ", and "),
                sum < kBriefPause && !pauses.empty() && has_only_pauses
                    ? ", just long enough for other threads to run first."
                    : ".",
                otherwise, cause.is_smallest ? "" : " The search did not finish, so a shorter pause may be enough.",
                EvidenceInWords(cause));
}

std::string AdviceToCompare(const PauseCause& cause) {
  std::string text = "If it passes without gyre, the cause may be a difference between gyre and Linux.\n";
  if (!cause.unsupported.empty()) {
    text += Concat("It made system calls that gyre does not support: ", absl::StrJoin(cause.unsupported, ", "), ".\n");
  }
  if (!cause.native_command.empty()) text += Concat(kBeforeNativeCommand, "  ", cause.native_command, "\n");
  return EscapeLines(text);
}

Moment MomentOf(const PauseRow& row, const std::string& directory) {
  const ThreadEvent& event = row.event;
  const std::string place = PlaceInWords(row, directory);
  const std::string& function = event.line.function;
  return {Instant(event.time), event.is_pause() ? Moment::Kind::kCause : Moment::Kind::kLog,
          Concat(event.goroutine != 0 ? "G" : "T", ThreadInWords(event).substr(1), " ", ActionInWords(event),
                 place.empty() ? "" : ": ", place, function.empty() ? "" : ", in ", EscapeForTerminal(function), ".")};
}

void AddToClusterStory(const PauseCause& cause, Story* story) {
  story->why = Concat(PauseSentence(cause), story->why.empty() || !story->printed.empty() ? "" : " " + story->why);
  if (!NamesNeededPauses(cause)) return;
  std::vector<Moment>& moments = story->moments;
  std::vector<const ThreadEvent*> pauses;
  for (const ThreadEvent& event : cause.events) {
    if (event.is_pause()) pauses.push_back(&event);
  }
  for (size_t i = 0; i < std::min(pauses.size(), kMaxListedItems) && !moments.empty(); ++i) {
    for (const ThreadEvent* event : {pauses[i], RacingEvent(cause.events, *pauses[i])}) {
      if (event == nullptr || (event != pauses[i] && (event->is_pause() || i >= kMaxDetailedPauses))) continue;
      Moment moment = MomentOf({*event, {event->line.number}}, cause.directory);
      moment.kind = Moment::Kind::kCause;
      // A node's own clock runs a little ahead within a step, and the failure stays last.
      moment.time = std::min(moment.time, moments.back().time);
      moments.insert(std::ranges::upper_bound(moments.begin(), moments.end() - 1, moment.time, {}, &Moment::time),
                     moment);
    }
  }
}

}  // namespace

std::optional<Duration> NeededDelay(const PauseCause& cause) {
  if (cause.kind != PauseCause::Kind::kPauses) return Duration();
  int64_t sum = 0;
  for (const ThreadEvent& event : cause.events) sum += event.is_pause() ? event.span : 0;
  if (cause.disturbances.empty() && sum == 0 && cause.machine.empty()) return std::nullopt;
  if (cause.disturbances.empty() && sum < kBriefPause) return Duration();
  for (const Disturbance& each : cause.disturbances) sum += each.length.ns();
  return Duration(sum);
}

std::string DelaySentence(const PauseCause& cause, std::string_view separator) {
  const std::optional<Duration> delay = NeededDelay(cause);
  const auto is_fault = [](const Disturbance& each) { return each.kind == Disturbance::Kind::kFault; };
  if (cause.kind != PauseCause::Kind::kPauses || !delay || std::ranges::any_of(cause.disturbances, is_fault)) return "";
  if (cause.reruns.has_value() && !NamesNeededPauses(cause)) return "";
  if (*delay == Duration() && !cause.machine.empty()) return "";
  if (*delay == Duration()) return Concat("This is an ordering bug: it needs no noticeable delay.", separator);
  return Concat("The failure needs a total delay of ", cause.is_smallest ? "" : "at most ", LengthInWords(*delay), ".",
                separator);
}

std::string PauseSentence(const PauseCause& cause) {
  const std::string& directory = cause.directory;
  switch (cause.kind) {
    case PauseCause::Kind::kPauses:
      return PausesInWords(cause, directory);
    case PauseCause::Kind::kRandomNumbers:
      return Concat(
          "The failure depends on random numbers, such as those that set a map's iteration order. The test fails "
          "without any pause, and other seeds pass.",
          cause.reruns ? Concat(" ", RatesInWords(*cause.reruns, "the pauses and the machine of the seed"), ".") : "");
    case PauseCause::Kind::kPlainOrder:
      if (const std::vector<std::string> clauses = MachineInWords(cause); !clauses.empty()) {
        return Concat("The test fails without any pause. It passes when ", clauses[0], ".");
      }
      return "The test fails without any pause, and passes with some seeds that pause a thread. It relies on "
             "something being slow.";
    case PauseCause::Kind::kVirtualTime:
      return "No verdict: the simulation differs from a real machine. gyre only estimates the time of a computation, "
             "and the test passes when it takes its real time. Leave this test out, or name it with --ignore.";
    case PauseCause::Kind::kUnfinished:
      return "The test fails without any pause. The search for the cause did not finish, so it is not known whether "
             "timing matters.";
    case PauseCause::Kind::kAlways:
      return Concat("The test always fails, regardless of timing and randomness (", Counted(cause.seeds, "seed"),
                    " tried, also without pauses).");
  }
  return "";
}

std::string PauseTable(const PauseCause& cause) {
  if (cause.kind == PauseCause::Kind::kAlways) return AdviceToCompare(cause);
  if (!cause.is_smallest && PausesOf(cause).named.size() > kMaxDetailedPauses) return "";
  if (std::string race = RaceTable(cause.events); !race.empty()) return race;
  const std::string& directory = cause.directory;
  std::vector<std::array<std::string, 4>> cells;
  std::array<size_t, 3> widths{};
  for (const PauseRow& row : RowsOf(cause)) {
    cells.push_back({ThreadInWords(row.event), PlaceInWords(row, directory), EscapeForTerminal(row.event.line.function),
                     ActionInWords(row.event)});
    for (size_t i = 0; i < widths.size(); ++i) widths[i] = std::max(widths[i], cells.back()[i].size());
  }
  const auto padded = [&](const std::array<std::string, 4>& row, size_t i) {
    return widths[i] == 0 ? "" : Concat("  ", row[i], std::string(widths[i] - row[i].size(), ' '));
  };
  std::string table;
  std::string narrow;  // the same table with each source location on a second line
  bool fits = true;
  for (const auto& row : cells) {
    const std::string line = Concat(padded(row, 0), padded(row, 1), padded(row, 2), "  ", row[3]);
    fits = fits && WidthOf(line) <= kResultColumns;
    table += Concat(line, "\n");
    narrow += Concat(padded(row, 0), "  ", row[3], "\n");
    const std::string location = Concat(row[1], row[1].empty() || row[2].empty() ? "" : "  in ", row[2]);
    if (!location.empty()) narrow += Concat("      ", location, "\n");
  }
  return fits ? table : narrow;
}

void AddPauses(const PauseCause& cause, Story* story) {
  if (cause.is_of_cluster) return AddToClusterStory(cause, story);
  story->why = DelaySentence(cause, " ") + PauseSentence(cause);
  if (cause.kind == PauseCause::Kind::kAlways) {
    story->why += Concat(" ", absl::StrReplaceAll(absl::StripSuffix(AdviceToCompare(cause), "\n"), {{"\n", " "}}));
  }
  std::vector<Moment> moments;
  for (const PauseRow& row : RowsOf(cause)) moments.push_back(MomentOf(row, cause.directory));
  for (const Disturbance& each : cause.disturbances) {
    moments.push_back({each.time, Moment::Kind::kCause, Concat("Cause: ", DisturbanceInWords(each), ".")});
  }
  if (!cause.disturbances.empty()) std::ranges::stable_sort(moments, {}, &Moment::time);
  if (moments.empty()) return;
  // The command's exit has the start time of its last step, which may be earlier than these events.
  if (!story->moments.empty()) {
    moments.push_back(story->moments.back());
    moments.back().time = std::max(moments.back().time, moments[moments.size() - 2].time);
  }
  story->moments = std::move(moments);
}

}  // namespace gyre
