#include "tools/explain/story/assumption_words.h"

#include <algorithm>
#include <set>
#include <vector>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "tools/base/console.h"
#include "tools/run/standard_faults.h"

namespace gyre {
namespace {

struct AcceptingSetting {
  std::string name;
  std::string typed;
  std::string toml;
};

std::string Statement(const Assumption& assumption) {
  const std::string node = EscapeForTerminal(assumption.node);
  if (assumption.fault == kStartCrashFault) return Concat(node, " does not crash during its first start");
  if (assumption.fault != nemesis_name::kClock) return Concat(node, " keeps its address");
  if (assumption.limit_ns == 0) return Concat("the clock of ", node, " is right");
  return Concat("the clock of ", node, " does not jump by ", RoughTime(Duration(assumption.jump_ns)));
}

AcceptingSetting NemesisWithout(const std::set<std::string>& dropped, const RunConfig& test) {
  const auto is_standard = [](const std::string& name) { return NemesisOf(name).is_standard; };
  std::vector<std::string> kinds = test.nemesis.faults;
  std::erase_if(kinds, [&](const std::string& name) { return dropped.contains(name); });
  if (std::ranges::none_of(FaultsLeftOut(test), is_standard)) {
    std::erase_if(kinds, is_standard);
    kinds.insert(kinds.begin(), kStandardFaults);
  }
  if (kinds.empty()) kinds.emplace_back(kNoFaults);
  return {"nemesis", absl::StrJoin(kinds, ","), Concat("[\"", absl::StrJoin(kinds, "\", \""), "\"]")};
}

std::vector<AcceptingSetting> SettingsFor(const Assumptions& assumptions, const RunConfig& test) {
  std::set<std::string> dropped;
  int64_t limit_ns = INT64_MAX;
  for (const Assumption& each : assumptions) {
    if (each.limit_ns > 0) limit_ns = std::min(limit_ns, each.limit_ns);
    if (each.limit_ns == 0) dropped.insert(each.fault);
  }
  std::vector<AcceptingSetting> settings;
  if (limit_ns != INT64_MAX && !dropped.contains(nemesis_name::kClock)) {
    const std::string seconds = Concat(limit_ns / Seconds(1).ns());
    settings.push_back({"largest-jump", seconds, seconds});
  }
  if (dropped.erase(kStartCrashFault) > 0) settings.push_back({kStartCrashFault, kNoFaults, "\"none\""});
  if (!dropped.empty()) settings.push_back(NemesisWithout(dropped, test));
  return settings;
}

}  // namespace

std::string InWords(const Assumptions& assumptions) {
  std::vector<std::string> statements;
  for (const Assumption& each : assumptions) statements.push_back(Statement(each));
  return absl::StrJoin(statements, ", and ");
}

std::string HowToAccept(const Assumptions& assumptions, const RunConfig& test) {
  const std::vector<AcceptingSetting> settings = SettingsFor(assumptions, test);
  // A typed option overrides gyre.toml.
  const auto is_typed = [&](const AcceptingSetting& setting) {
    const auto names = [&](const std::string& word) {
      return word.substr(0, word.find('=')) == Concat("--", setting.name);
    };
    return std::ranges::any_of(test.found_by.words, names);
  };
  const bool has_file = !test.found_by.test.empty() && std::ranges::none_of(settings, is_typed);
  std::string text = has_file ? Concat("If that is acceptable, set this in the test `",
                                       EscapeForTerminal(test.found_by.test), "` of gyre.toml:\n\n")
                              : "If that is acceptable, sweep with:\n\n";
  for (const AcceptingSetting& each : settings) {
    text += has_file ? Concat("    ", each.name, " = ", each.toml, "\n")
                     : Concat("    --", each.name, " ", each.typed, "\n");
  }
  return text;
}

}  // namespace gyre
