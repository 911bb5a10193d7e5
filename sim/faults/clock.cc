// Clock errors: for a while the clocks of some nodes are wrong, each in a way of its own. The real time jumps, forwards
// or back; it strobes, which is to jump back and forth again and again; or both the real and the monotonic clock
// drift, as with a bad crystal. A monotonic clock never jumps. At the end all show the true real time again.
#include <algorithm>
#include <cstdlib>

#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/rounded_time.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

constexpr char kClocks[] = "clocks";
constexpr char kJump[] = "jump";
constexpr char kDrift[] = "drift-ppm";
constexpr char kStrobe[] = "strobe";
constexpr char kEvery[] = "every";

// What is drawn.
constexpr Duration kLeastJump = Milliseconds(4);
constexpr Duration kLargestSmallJump = Seconds(120);
constexpr Duration kLargestJump = kYear * 10;
constexpr int64_t kLeastDrift = 100;
constexpr int64_t kMostDrift = 10'000;
constexpr Duration kShortestTurn = Milliseconds(10);  // of a strobe
constexpr Duration kLongestTurn = Seconds(1);

// What a file may say.
constexpr int64_t kFastest = 100'000;

int64_t DrawSign(Draw& draw) { return draw.Below(2) == 0 ? -1 : 1; }

// Half of the jumps are errors that NTP leaves or makes. The others are wrong time zones, dates and years.
int64_t DrawJump(Duration largest, Draw& draw) {
  const int64_t sign = DrawSign(draw);
  if (largest <= kLeastJump) return sign * largest.ns();
  const bool is_large = largest > kLargestSmallJump && draw.Below(2) == 0;
  if (is_large) return sign * DrawMagnitude(kLargestSmallJump.ns(), largest.ns(), draw);
  return sign * DrawMagnitude(kLeastJump.ns(), std::min(largest, kLargestSmallJump).ns(), draw);
}

Json DrawClock(const NemesisOptions& options, Draw& draw) {
  const Duration largest = options.largest_jump.value_or(kLargestJump);
  switch (draw.Below(5)) {
    case 0:
    case 1:
    case 2:
      return Json::ObjectOf({{kJump, DrawJump(largest, draw)}});
    case 3:
      return Json::ObjectOf({{kDrift, DrawSign(draw) * DrawMagnitude(kLeastDrift, kMostDrift, draw)}});
    default: {
      const int64_t by = DrawJump(std::min(largest, kLargestSmallJump), draw);
      return Json::ObjectOf({{kStrobe, by}, {kEvery, DrawMagnitude(kShortestTurn.ns(), kLongestTurn.ns(), draw)}});
    }
  }
}

void DrawClocks(const std::vector<std::string>& nodes, const NemesisOptions& options, Draw& draw, Fault* fault) {
  DrawNodes(nodes, options, draw, fault);
  Json::Object clocks;
  for (const std::string& name : NamesIn(*fault)) clocks.emplace_back(name, DrawClock(options, draw));
  fault->details = Json::ObjectOf({{kClocks, std::move(clocks)}});
}

bool IsWithin(const Json* value, int64_t least, int64_t most) {
  return value != nullptr && value->is_int() && value->AsInt() >= least && value->AsInt() <= most;
}

bool IsClock(const Json& clock) {
  if (!clock.is_object()) return false;
  const size_t members = clock.AsObject().size();
  if (members == 2) {
    return IsWithin(clock.Find(kStrobe), -kYear.ns(), kYear.ns()) &&
           IsWithin(clock.Find(kEvery), Milliseconds(1).ns(), kYear.ns());
  }
  return members == 1 && (IsWithin(clock.Find(kJump), -kLargestJump.ns(), kLargestJump.ns()) ||
                          IsWithin(clock.Find(kDrift), -kFastest, kFastest));
}

std::string ProblemWithClocks(const Fault& fault, const std::vector<std::string>& nodes) {
  const Json* clocks = fault.details.Find(kClocks);
  if (clocks == nullptr || !clocks->is_object()) return "needs \"clocks\"";
  for (const auto& [name, clock] : clocks->AsObject()) {
    if (std::find(nodes.begin(), nodes.end(), name) == nodes.end()) {
      return "has \"clocks\" for nodes that are not in the run";
    }
    if (!IsClock(clock)) {
      return "needs, for each clock, \"jump\" (ns, up to 10 years), \"drift-ppm\" (up to 100000), or \"strobe\" with "
             "\"every\" (ns)";
    }
  }
  return "";
}

// "jumps back by 2.500s"
std::string ClockInWords(const Json& clock, TimeFormat format) {
  const auto by = [&](const Json& value) {
    return Concat(value.AsInt() < 0 ? "back" : "forwards", " by ", format(Duration(std::abs(value.AsInt()))));
  };
  if (const Json* jump = clock.Find(kJump)) return Concat("jumps ", by(*jump));
  if (const Json* strobe = clock.Find(kStrobe)) {
    return Concat("strobes ", by(*strobe), " every ", format(Duration(clock.Find(kEvery)->AsInt())));
  }
  const int64_t drift = clock.Find(kDrift)->AsInt();
  return Concat("is ", drift < 0 ? "slow" : "fast", " by ", std::abs(drift), " ppm");
}

std::string ClocksInWords(const Fault& fault, TimeFormat format) {
  std::string words;
  for (const auto& [name, clock] : fault.details.Find(kClocks)->AsObject()) {
    words += Concat(words.empty() ? "" : "; ", name, " ", ClockInWords(clock, format));
  }
  return words;
}

// Sets the clock `ahead`, and back to the true time after `every`, and so on.
void Strobe(uint32_t node, Duration ahead, Duration other, Duration every, Cluster& cluster) {
  cluster.SetClock(node, {.ahead = ahead});
  cluster.Later(every, [=](Cluster& later) {
    Strobe(node, other, ahead, every, later);
    return absl::OkStatus();
  });
}

absl::StatusOr<NemesisRecord> Skew(const Fault& fault, Cluster& cluster) {
  const Json& clocks = *fault.details.Find(kClocks);
  bool any = false;
  for (uint32_t node = 0; node < cluster.nodes().size(); ++node) {
    const Json* clock = clocks.Find(cluster.nodes()[node]);
    if (clock == nullptr || !IsAimedAt(fault, node, cluster)) continue;
    any = true;
    if (const Json* strobe = clock->Find(kStrobe)) {
      Strobe(node, Duration(strobe->AsInt()), Duration(), Duration(clock->Find(kEvery)->AsInt()), cluster);
      continue;
    }
    const Json* jump = clock->Find(kJump);
    const Json* drift = clock->Find(kDrift);
    cluster.SetClock(node, {.ahead = jump == nullptr ? Duration() : Duration(jump->AsInt()),
                            .drift_ppm = drift == nullptr ? 0 : drift->AsInt()});
  }
  if (any) cluster.TookPlace(Concat("clock ", fault.kind));
  return NemesisRecord{fault.kind, ClocksInWords(fault, ToString)};
}

absl::StatusOr<NemesisRecord> Reset(const Fault&, Cluster& cluster) {
  return NemesisRecord{"all", ActOnAll(cluster, "reset", [&](uint32_t node) { return cluster.SetClock(node, {}); })};
}

}  // namespace

extern constinit const Nemesis kClockNemesis{
    .name = "clock",
    .noun = "clock fault",
    .effect = "Makes clocks jump by up to ten years, strobe, or drift",
    .excluded_by = "clock",
    .coverage = [](const NemesisOptions& options, size_t) { return CoverageOfChoices("clock", options); },
    .begin = {.f = act_name::kSkewClock,
              .example = R"({"at": 0, "f": "skew-clock", "kind": "one", "clocks": {"n1": {"jump": -2000000000}}})",
              .members = "clocks",
              .apply = Skew,
              .draw = DrawClocks,
              .problem = ProblemWithClocks,
              .words = [](const Fault& fault) { return ClocksInWords(fault, RoundedText); }},
    .end = {.f = act_name::kResetClock, .example = R"({"at": 0, "f": "reset-clock"})", .apply = Reset},
    .is_optional = true,
    .sets_level = [](const Fault&) { return true; },
};

}  // namespace gyre
