#include "tools/web/sweep_list.h"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/json.h"
#include "tools/run/run_files.h"

namespace gyre {
namespace {

constexpr size_t kReadSize = 1u << 20;
constexpr std::pair<std::string_view, SeedState> kStates[] = {{"valid", SeedState::kValid},
                                                              {"invalid", SeedState::kInvalid},
                                                              {"unknown", SeedState::kUnknown},
                                                              {"broken", SeedState::kBroken}};

}  // namespace

void SweepList::ReadLine(std::string_view line, Known* known) {
  const absl::StatusOr<gyre::Json> json = ParseJson(line);
  if (!known->facts.command.empty()) {
    if (json.ok()) AddSeed(*json, known);
    return;
  }
  SweepFacts& facts = known->facts;
  known->damaged = !json.ok() || json->Find("gyre-sweep") == nullptr || json->StringField("command").empty();
  if (known->damaged) return;
  facts.workload = json->StringField("workload");
  facts.program = json->StringField("program");
  facts.settings = json->StringField("settings");
  facts.version = json->StringField("version");
  facts.command = json->StringField("command");
  facts.varied = !json->StringField("varies").empty();
}

void SweepList::AddSeed(const gyre::Json& outcome, Known* known) {
  const gyre::Json* seed = outcome.Find("seed");
  const std::string& word = outcome.StringField("state");
  const auto* state =
      std::find_if(std::begin(kStates), std::end(kStates), [&](const auto& each) { return each.first == word; });
  if (seed == nullptr || state == std::end(kStates)) return;
  if (seed->is_int() ? seed->AsInt() < 0 : seed->kind() != gyre::Json::Kind::kUint) return;
  SweepFacts& facts = known->facts;
  // Each summary covers all seeds before it. The records of older versions have no obligations.
  if (const gyre::Json* listed = outcome.Field("exercised").Find("obligations")) {
    facts.obligations = ObligationsFromJson(*listed).value_or(
        Obligations{{.name = "record", .evidence = "The obligations in the sweep's record cannot be read."}});
  }
  SweptSeed swept{seed->AsUint(), state->second, 0};
  if (swept.state != SeedState::kValid) {
    const std::string& kind = outcome.StringField("group");
    const auto [place, added] = known->bugs.try_emplace(kind, static_cast<uint32_t>(facts.bugs.size()));
    if (added) facts.bugs.emplace_back().kind = kind;
    swept.bug = place->second;
    SweptBug& bug = facts.bugs[swept.bug];
    const std::string& run = outcome.StringField("run");
    const bool is_better = run.empty() == bug.run.empty() ? swept.seed < bug.seed : bug.run.empty();
    if (bug.count++ == 0 || is_better) {
      bug.seed = swept.seed;
      bug.text = outcome.StringField("text");
      bug.run = run;
    }
  }
  known->sorted = known->sorted && (facts.seeds.empty() || facts.seeds.back().seed < swept.seed);
  facts.seeds.push_back(swept);
}

void SweepList::ReadOn(const std::string& path, Known* known) {
  std::ifstream file(path, std::ios::binary);
  file.seekg(static_cast<std::streamoff>(known->read));
  std::string piece;
  std::string text;
  while (file && !known->damaged) {
    piece.resize(kReadSize);
    file.read(piece.data(), static_cast<std::streamsize>(piece.size()));
    text.append(piece, 0, static_cast<size_t>(file.gcount()));
    size_t at = 0;
    for (size_t end = text.find('\n'); end != std::string::npos && !known->damaged; end = text.find('\n', at)) {
      ReadLine(std::string_view(text).substr(at, end - at), known);
      at = end + 1;
    }
    known->read += at;
    text.erase(0, at);
  }
  std::vector<SweptSeed>& seeds = known->facts.seeds;
  if (known->sorted) return;
  const auto smaller = [](const SweptSeed& a, const SweptSeed& b) { return a.seed < b.seed; };
  const auto equal = [](const SweptSeed& a, const SweptSeed& b) { return a.seed == b.seed; };
  std::stable_sort(seeds.begin(), seeds.end(), smaller);
  seeds.erase(std::unique(seeds.begin(), seeds.end(), equal), seeds.end());
  known->sorted = true;
}

std::string SweepList::Json() {
  const std::lock_guard<std::mutex> lock(mutex_);
  const std::string directory = Concat(root_, "/", kSweepsDirectory);
  const absl::StatusOr<std::vector<std::string>> files = ListDirectory(directory);
  std::map<std::string, Known> still_there;
  std::vector<const SweepFacts*> sweeps;
  gyre::Json::Array damaged;
  if (files.ok()) {
    for (auto file = files->rbegin(); file != files->rend(); ++file) {
      if (file->starts_with('.') || !file->ends_with(kSweepSuffix)) continue;
      const std::string name = file->substr(0, file->size() - std::string_view(kSweepSuffix).size());
      Known& known = still_there[name] = std::move(known_[name]);
      known.facts.name = name;
      ReadOn(Concat(directory, "/", *file), &known);
      if (known.damaged) {
        damaged.emplace_back(name);
      } else {
        sweeps.push_back(&known.facts);
      }
    }
  }
  known_ = std::move(still_there);
  return Concat("{\"programs\":", SweepNewsJson(sweeps), ",\"damaged\":", gyre::Json(std::move(damaged)).Dump(), "}");
}

}  // namespace gyre
