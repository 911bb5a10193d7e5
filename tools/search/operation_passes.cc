// A kept operation is invoked at its original time by its original client, whatever became of the others.
#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "sim/faults/fault_names.h"
#include "sim/faults/fault_plan.h"
#include "sim/net/hang_ups.h"
#include "tools/search/changes.h"
#include "tools/search/passes.h"

namespace gyre {
namespace {

struct Item {
  Decision decision;
  std::string name;
  OpType outcome = OpType::kOk;
  int64_t client = 0;  // the value of its override
  Duration from = {};  // since the start of the main phase
  Duration to = {};
  bool is_final = false;
  bool is_witness = false;
  bool is_related = false;  // it uses a key of the witness
  bool is_later = false;    // it begins after the failure has shown
};
using Items = std::vector<Item>;

// [key, value], as in lin-kv; micro-operations [f, key, value]; or the "key" of a workload program's operation.
std::vector<std::string> KeysOf(const Json& value) {
  if (const Json* key = value.Find("key")) return {key->Dump()};
  std::vector<std::string> keys;
  if (!value.is_array() || value.AsArray().empty()) return keys;
  if (!value.AsArray()[0].is_array()) return {value.AsArray()[0].Dump()};
  for (const Json& each : value.AsArray()) {
    if (each.is_array() && each.AsArray().size() > 1) keys.push_back(each.AsArray()[1].Dump());
  }
  return keys;
}

Items OperationsOf(const Shrinker& shrinker) {
  const Trial& trial = shrinker.trial();
  Items items;
  std::vector<std::vector<std::string>> keys;
  std::set<std::string> witness_keys;
  for (const TakenDecision* taken : ItemsOf(shrinker.best(), trial, kOperationKind)) {
    if (!taken->operation.has_value()) continue;
    const Operation& op = *taken->operation;
    Item& item = items.emplace_back(Item{taken->decision, std::string(op.name()), op.end});
    item.client = op.process.value() % shrinker.best().concurrency + 1;
    item.from = op.from - trial.main_start;
    item.to = op.to - trial.main_start;
    item.is_final = (*trial.history)[op.invoke].final || item.from >= shrinker.best().time_limit;
    item.is_witness = std::ranges::binary_search(trial.witness.operations, PositionOf(*taken));
    item.is_later = op.from > trial.witness.shown;
    keys.push_back(KeysOf(*op.asked));
    if (item.is_witness) witness_keys.insert(keys.back().begin(), keys.back().end());
  }
  for (size_t i = 0; i < items.size(); ++i) {
    items[i].is_related =
        std::ranges::any_of(keys[i], [&](const std::string& key) { return witness_keys.contains(key); });
  }
  return items;
}

RunConfig WithOperations(const Shrinker& shrinker, const Items& kept) {
  std::vector<Decision> operations;
  std::vector<Decision> clients;
  for (const Item& item : kept) {
    operations.push_back(item.decision);
    if (!item.is_final) operations.back().value = std::max<int64_t>(item.decision.at, 1);
    clients.push_back({kClientKind, item.decision.key, item.client, 0});
  }
  RunConfig config = WithOnly(shrinker.best(), shrinker.trial(), kOperationKind, 0, std::move(operations));
  if (shrinker.shows_in_main_phase() && std::ranges::none_of(kept, &Item::is_final)) {
    config.converge_within = Duration();
  }
  return WithOverrides(std::move(config), kClientKind, clients);
}

Items Select(Items items, absl::FunctionRef<bool(const Item&)> is_kept) {
  std::erase_if(items, [&](const Item& item) { return !is_kept(item); });
  return items;
}

// The next whole millisecond.
Duration Rounded(Duration time) { return Milliseconds(time.ns() / 1'000'000 + 1); }

Duration ShownAt(const Shrinker& shrinker) {
  return Rounded(shrinker.trial().witness.shown - shrinker.trial().main_start);
}

// The time of a fault that has ended an operation with an unknown outcome. A timeout would come later.
std::optional<Duration> InterruptionOf(const Item& op, const RunConfig& config) {
  const auto fault = std::ranges::find_if(config.faults, [&](const Fault& each) {
    return IsBeginning(each) && each.at > std::max(op.from, op.to - Milliseconds(500)) && each.at <= op.to;
  });
  return fault == config.faults.end() || op.outcome != OpType::kInfo ? std::nullopt : std::optional(fault->at);
}

// Only `op` suffers the hang-up that it had. The result does not depend on the bytes of any request.
std::optional<RunConfig> WithHangUpOf(const Item& op, RunConfig config, const Trial& trial) {
  const std::vector<const TakenDecision*> all = ItemsOf(config, trial, kHangUpKind);
  const auto own = std::ranges::find_if(
      all, [&](const TakenDecision* each) { return Instant(each->decision.at) - trial.main_start >= op.from; });
  if (own == all.end() || Instant((*own)->decision.at) - trial.main_start > op.to) return std::nullopt;
  const Nemesis& nemesis = NemesisOf(nemesis_name::kHangUp);
  const auto begun = std::find_if(config.faults.rbegin(), config.faults.rend(),
                                  [&](const Fault& each) { return each.f == nemesis.begin.f && each.at <= op.to; });
  if (begun == config.faults.rend()) return std::nullopt;
  const std::vector<Fault> window = {{op.from, begun->f, begun->kind, begun->details}, {op.to, nemesis.end.f, ""}};
  std::erase_if(config.faults, [&](const Fault& each) { return &NemesisOf(each) == &nemesis; });
  config.faults = Merged(config.faults, window);
  return WithOnly(config, trial, kHangUpKind, (*own)->decision.value, {});
}

// False if there is no partition.
bool AreOnSameSide(const std::vector<Fault>& faults, const std::string& one, const std::string& other) {
  bool has_partition = false;
  for (const Fault& fault : faults) {
    const Json* grudge = fault.details.Find("grudge");
    if (grudge == nullptr) continue;
    has_partition = true;
    const auto unheard = [&](const std::string& name) { return grudge->Find(name) ? *grudge->Find(name) : Json(); };
    if (!(unheard(one) == unheard(other))) return false;
  }
  return has_partition;
}

}  // namespace

// Equal requests are told apart by their order, so the removal of one moves the hang-ups of the others. This pass
// guesses the one hang-up that matters: first with only the witness, then with all operations.
void AimHangUp(Shrinker& shrinker) {
  constexpr size_t kMaxGuesses = 4;
  if (ItemsOf(shrinker.best(), shrinker.trial(), kHangUpKind).empty()) return;
  const Items all = OperationsOf(shrinker);
  Items cut = Select(all, [](const Item& op) { return op.outcome == OpType::kInfo && !op.is_later; });
  std::ranges::stable_sort(cut, {}, &Item::is_related);
  std::vector<RunConfig> guesses;
  for (const bool is_alone : {true, false}) {
    for (size_t i = cut.size(), limit = guesses.size() + kMaxGuesses; i-- > 0 && guesses.size() < limit;) {
      const auto is_kept = [&](const Item& op) { return !is_alone || op.is_witness || op.from == cut[i].from; };
      const auto guess = WithHangUpOf(cut[i], WithOperations(shrinker, Select(all, is_kept)), shrinker.trial());
      if (guess.has_value()) guesses.push_back(*guess);
    }
  }
  shrinker.Try(guesses.size(), [&](size_t i) { return guesses[i]; });
}

// Guesses that the failure needs only the operations of its witness, or those and a few that are related to them.
void TryWitness(Shrinker& shrinker) {
  enum class Faults : uint8_t { kNone, kNear, kAll };
  const Items all = OperationsOf(shrinker);
  const Duration whole = shrinker.best().time_limit;
  std::vector<RunConfig> guesses;
  const auto guess = [&](Faults faults, absl::FunctionRef<bool(const Item&)> is_added) {
    const bool keeps_final = faults == Faults::kAll && shrinker.size().faults > 1;
    const Items kept = Select(all, [&](const Item& op) {
      return op.is_witness || (op.is_final && op.is_related && keeps_final) || (!op.is_later && is_added(op));
    });
    const Items main = Select(kept, [](const Item& op) { return !op.is_final; });
    if (main.empty() || kept.size() == all.size() || std::ranges::none_of(kept, &Item::is_witness)) return;
    const Duration soon = Rounded(std::ranges::max(main, {}, &Item::to).to) + Seconds(faults == Faults::kNone ? 0 : 1);
    const Duration end = shrinker.shows_in_main_phase() ? ShownAt(shrinker) : faults == Faults::kAll ? whole : soon;
    guesses.push_back(WithTimeSpan(WithOperations(shrinker, kept), faults == Faults::kNear ? main[0].from : Duration(),
                                   std::min(end, whole)));
    if (faults == Faults::kNone) guesses.back().faults.clear();
  };
  const auto none = [](const Item&) { return false; };
  guess(Faults::kNone, none);
  guess(Faults::kNear, none);
  guess(Faults::kNear, [&](const Item& op) { return op.is_related && InterruptionOf(op, shrinker.best()); });
  guess(Faults::kAll, none);
  const auto is_recent = [&](const Item& op) { return op.to + Seconds(1) > ShownAt(shrinker); };
  if (shrinker.shows_in_main_phase()) guess(Faults::kNear, is_recent);
  guess(Faults::kAll, [](const Item& op) { return op.is_related && op.outcome != OpType::kFail; });
  shrinker.TryWithSeeds(guesses.size(), [&](size_t i) { return guesses[i]; });
}

// A fault that interrupts an operation may have to hit a short window, which any removal shifts. So the operation runs
// alone on a calm network, and the fault is tried after each of its last messages. The witness waits for a recovery.
void AimFault(Shrinker& shrinker) {
  constexpr size_t kMaxMoments = 10;
  const RunConfig& best = shrinker.best();
  const Items all = OperationsOf(shrinker);
  const Items cut =
      Select(all, [&](const Item& op) { return op.is_related && !op.is_later && InterruptionOf(op, best); });
  if (cut.empty() || all.size() <= kFewOperations) return;
  const Item& op = cut.back();
  const Duration at = *InterruptionOf(op, best);
  const Instant start = shrinker.trial().main_start;
  const Items kept = Select(all, [&](const Item& each) { return each.is_witness || each.from == op.from; });
  const Duration end = shrinker.shows_in_main_phase() ? ShownAt(shrinker) : best.time_limit;
  RunConfig base = WithCalmNetwork(WithTimeSpan(WithOperations(shrinker, kept), at, end), shrinker.trial());
  base = WithStretch(base, {at, at + Nanoseconds(1)}, Seconds(1), Cut::kScale, start);
  RunConfig undisturbed = base;
  undisturbed.faults.clear();
  std::set<Duration> moments;  // since the invocation
  int64_t answered = 0;
  for (const TakenDecision& taken : shrinker.Observe(undisturbed).decisions) {
    if (taken.decision.key == op.decision.key) answered = std::max(answered, AnsweredAt(taken));
    if (taken.decision.kind != kDelay || taken.decision.at >= answered) continue;
    moments.insert(Rounded(Instant(taken.decision.at) - start - op.from));
  }
  shrinker.Try(std::min(moments.size(), kMaxMoments), [&](size_t i) {
    return WithStretch(base, {op.from, at}, *std::next(moments.rbegin(), static_cast<ptrdiff_t>(i)), Cut::kScale,
                       start);
  });
}

// Ends the main phase after the last operation or fault, or at the failure. Otherwise a fraction may fail too.
void ShortenTime(Shrinker& shrinker) {
  const RunConfig& best = shrinker.best();
  const Items main = Select(OperationsOf(shrinker), [](const Item& op) { return !op.is_final; });
  const bool is_located = shrinker.shows_in_main_phase();
  std::set<Duration> limits;
  if (is_located) limits.insert(ShownAt(shrinker));
  if (main.size() <= kFewOperations) {
    Duration last = main.empty() ? Duration() : main.back().from;
    for (const Fault& fault : best.faults) last = std::max(last, IsBeginning(fault) ? fault.at : Duration());
    limits.insert({Rounded(last), Rounded(last) + Seconds(1)});
  }
  if (!is_located && main.size() > kFewOperations) {
    for (const int64_t parts : {16, 4, 2}) limits.insert(Rounded(best.time_limit / parts));
  }
  // Final reads show a loss whenever it happened, which helps with the removal of faults.
  const bool drops_final = is_located && shrinker.size().faults <= 1;
  std::vector<RunConfig> candidates;
  for (const Duration limit : limits) {
    if (limit > best.time_limit * 9 / 10) break;
    const RunConfig base =
        drops_final ? WithOperations(shrinker, Select(main, [&](const Item& op) { return op.from < limit; })) : best;
    candidates.push_back(WithTimeSpan(base, Duration(), limit));
  }
  shrinker.Try(candidates.size(), [&](size_t i) { return candidates[i]; });
}

void RemoveOperations(Shrinker& shrinker) {
  const Items all = OperationsOf(shrinker);
  std::vector<double> weights;
  for (size_t i = 0; i < all.size(); ++i) {
    const double of_outcome = all[i].outcome == OpType::kFail ? 0.2 : all[i].outcome == OpType::kInfo ? 2 : 1;
    const double recency = 1 / (1 + static_cast<double>(all.size() - i) / kFewOperations);
    weights.push_back(all[i].is_later && !all[i].is_final ? 1e-4 : of_outcome * recency * (all[i].is_related ? 10 : 1));
  }
  std::vector<double> need = NeedOf(std::move(weights), 2);
  for (size_t i = 0; i < all.size(); ++i) need[i] = all[i].is_witness ? 0.9 : need[i];
  shrinker.Remove(all, need, [&](const Items& kept) { return WithOperations(shrinker, kept); });
}

// A final operation that fails is retried, and the retry exists only after that failure. So the first attempt is tried
// at each node instead.
void RemoveRetries(Shrinker& shrinker) {
  Items all = OperationsOf(shrinker);
  const auto retry = std::ranges::find_if(all, [](const Item& op) { return op.is_final && op.is_witness; });
  const auto first = std::ranges::find_if(all, [](const Item& op) { return op.is_final && op.outcome != OpType::kOk; });
  if (retry == all.end() || first >= retry) return;
  all.erase(retry);
  shrinker.Try(AskedNodes(shrinker.best()).size(), [&](size_t i) {
    first->client = static_cast<int64_t>(i) + 1;
    return WithOperations(shrinker, all);
  });
}

// Client c asks node c modulo the number of nodes. Faults name nodes, so with faults an operation stays at its node.
// If that node is removed, the operation moves to a node on the same side of each partition.
// Otherwise final operations, which cannot move, take their nodes first.
RunConfig WithMovedClients(const Shrinker& shrinker, RunConfig smaller) {
  const std::vector<std::string> old_names = AskedNodes(shrinker.best());
  const std::vector<std::string> names = AskedNodes(smaller);
  const int64_t before = std::ssize(old_names);
  const int64_t after = std::ssize(names);
  std::map<int64_t, int64_t> moved;  // nodes
  for (auto name = names.begin(); name != names.end() && !smaller.faults.empty(); ++name) {
    moved.emplace(std::ranges::find(old_names, *name) - old_names.begin(), name - names.begin());
  }
  for (auto old = old_names.begin(); old != old_names.end() && !smaller.faults.empty(); ++old) {
    const auto is_alike = [&](const std::string& name) { return AreOnSameSide(shrinker.best().faults, name, *old); };
    const auto alike = std::ranges::find_if(names, is_alike);
    if (alike != names.end()) moved.emplace(old - old_names.begin(), alike - names.begin());
  }
  const Items all = OperationsOf(shrinker);
  for (const Item& op : Select(all, &Item::is_final)) moved.emplace((op.client - 1) % before, (op.client - 1) % after);
  int64_t next = moved.empty() ? 0 : moved.begin()->second + 1;
  std::vector<Decision> clients;
  for (const Item& op : Select(all, std::not_fn(&Item::is_final))) {
    const auto [node, is_new] = moved.emplace((op.client - 1) % before, next % after);
    next += is_new ? 1 : 0;
    clients.push_back({kClientKind, op.decision.key, node->second + (op.client - 1) / before * after + 1, 0});
  }
  if (after <= 1) return smaller;
  // Generators form groups of clients by the number of nodes, and an operation exists only in its own group. But a
  // final operation may belong to a client that would be removed.
  if (smaller.concurrency % before == 0 && std::ranges::none_of(all, &Item::is_final)) {
    smaller.concurrency = static_cast<uint32_t>(smaller.concurrency / before * after);
  }
  return WithOverrides(std::move(smaller), kClientKind, clients);
}

void RemoveClients(Shrinker& shrinker) {
  if (!HasNode(shrinker.best(), &NodeTraits::defines_operations)) return;
  constexpr uint32_t kMaxTried = 3;
  shrinker.Try(std::min(shrinker.best().concurrency - 1, kMaxTried), [&](size_t i) {
    RunConfig config = shrinker.best();
    config.concurrency = static_cast<uint32_t>(i + 1);
    return config;
  });
}

}  // namespace gyre
