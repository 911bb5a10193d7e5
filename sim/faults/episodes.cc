#include "sim/faults/episodes.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/faults/aimed_faults.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

constexpr char kEpisodeStream[] = "episode";
constexpr std::string_view kStartUpgrade = "start-upgrade";
constexpr Duration kLookEvery = Milliseconds(10);
constexpr size_t kMostKinds = 3;
constexpr uint32_t kRareLineCount = 3;  // a line is rare until the cluster has written it this often
constexpr size_t kMostLineShapes = 100'000;

bool Lists(const NodeNameList& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

// Covers only plain words. Numbers, ids and paths differ between lines of one kind, and between checkouts.
uint64_t HashOfWords(absl::string_view line) {
  Key key("line");
  for (const absl::string_view word : absl::StrSplit(line, absl::ByAnyChar(" \t\",:"), absl::SkipEmpty())) {
    if (std::all_of(word.begin(), word.end(), [](char c) { return absl::ascii_isalpha(c); })) key.Add(ToStd(word));
  }
  return key.hash();
}

}  // namespace

Episodes::Episodes(uint64_t seed, EpisodeConfig config)
    : seed_(seed),
      config_(std::move(config)),
      unit_(std::clamp(config_.time_limit / 12, Milliseconds(250), Seconds(5))),
      spares_majority_(Lists(config_.options.targets, kMinority)),
      draw_(seed, kEpisodeStream, 0),
      until_(config_.time_limit / 3) {
  for (const Nemesis& nemesis : Nemeses()) {
    const auto has_candidates = [&](const NodeNameList& group) {
      return !CandidatesIn(group, nemesis, config_).empty();
    };
    if (!Lists(config_.options.faults, nemesis.name) || nemesis.begin.f == kStartUpgrade) continue;
    if (std::any_of(config_.groups.begin(), config_.groups.end(), has_candidates)) kinds_.push_back(&nemesis);
  }
  Shuffle(kinds_, draw_);
  kinds_.resize(std::min<size_t>(kinds_.size(), 1 + draw_.Below(kMostKinds)));
  if (kinds_.empty() && config_.upgrade_order.empty()) next_look_.reset();
}

std::vector<Fault> Episodes::Look(const SystemView& view, Duration earliest) {
  earliest_ = earliest;
  const auto leads = [](const auto& node) { return node.second.leads; };
  has_reported_leader_ = has_reported_leader_ || std::any_of(view.nodes.begin(), view.nodes.end(), leads);
  const bool is_due = view.now >= until_;
  const Duration changed = changed_;
  next_look_ = std::min(view.now + kLookEvery, config_.time_limit);
  if (earliest >= config_.time_limit) {
    Heal();
    next_look_.reset();
  } else if (view.now < changed_) {
    // The last change is still ahead.
  } else if (state_ == State::kRecovering) {
    AwaitService(view);
  } else if (state_ == State::kCalm && is_due && WantsUpgrade(view)) {
    UpgradeNext();
  } else if (state_ == State::kCalm && is_due && OneIn(4)) {
    Enter(State::kAwaitingLogLine, view.now + unit_ / 2);
  } else if (state_ == State::kCalm || state_ == State::kAwaitingLogLine) {
    if (is_due || logger_.has_value()) BeginEpisode(view, logger_);
  } else if (state_ == State::kHolding) {
    AwaitReaction(view);
  } else if (is_due && wants_second_) {
    InjectSecond(view);
  } else if (is_due) {
    const bool is_upgrade = !open_.empty() && open_.front().f == kStartUpgrade;
    Heal();
    // A fault in the middle of a recovery finds bugs that a healthy system does not show.
    if (!spares_majority_ && !is_upgrade && OneIn(5)) Enter(State::kCalm, changed_ + Magnitude(kLookEvery, unit_ / 2));
  }
  logger_.reset();
  if (changed_ != changed) {
    for (const auto& [name, node] : view.nodes) sent_at_change_[name] = node.sent;
  }
  return std::exchange(planned_, {});
}

void Episodes::AwaitService(const SystemView& view) {
  const auto is_up = [](const auto& node) { return node.second.is_up; };
  const bool serves = view.served_since.has_value() ? *view.served_since >= changed_ : !config_.expects_operations;
  const bool works = serves && std::all_of(view.nodes.begin(), view.nodes.end(), is_up);
  // Another fault could restart a service that is stuck, and hide it from the recovery check.
  const bool may_be_stuck = config_.groups.size() > 1 && view.served_since.has_value();
  if (!works && (view.now < until_ || spares_majority_ || may_be_stuck)) return;
  draw_ = Draw(seed_, kEpisodeStream, ++episodes_);
  // Without operations to watch, only time shows that the system has recovered.
  const Duration longest = view.served_since.has_value() ? unit_ / 2 : unit_ * 2;
  Enter(State::kCalm, view.now + Magnitude(longest / 16, longest));
}

void Episodes::BeginEpisode(const SystemView& view, const std::optional<std::string>& logger) {
  std::vector<NodeNameList> groups = config_.groups;
  Shuffle(groups, draw_);
  std::stable_partition(groups.begin(), groups.end(),
                        [&](const NodeNameList& group) { return logger.has_value() && Lists(group, *logger); });
  for (const NodeNameList& group : groups) {
    const Nemesis* kind = ChooseKind(group);
    if (kind == nullptr) continue;
    Target target = ChooseTarget(view, CandidatesIn(group, *kind, config_));
    const bool may_be_any = !Lists(config_.options.targets, kLeaders);
    if (logger.has_value() && may_be_any && Lists(target.group, *logger)) target.node = logger;
    wants_second_ = !spares_majority_ && target.group.size() > 1 && target.node.has_value() && OneIn(3);
    return Inject(*kind, target, view);
  }
  Enter(State::kCalm, view.now);
}

// The upgrades are spread over the first two thirds of the run. So the old version has written data, and both the mixed
// cluster and the new one get operations and other faults.
bool Episodes::WantsUpgrade(const SystemView& view) const {
  const auto count = static_cast<int64_t>(config_.upgrade_order.size());
  const auto next = static_cast<int64_t>(upgraded_) + 1;
  const auto is_up = [](const auto& node) { return node.second.is_up; };
  return next <= count && view.now >= config_.time_limit * 2 / 3 * next / (count + 1) &&
         std::all_of(view.nodes.begin(), view.nodes.end(), is_up);
}

void Episodes::UpgradeNext() {
  const Json::Array nodes = {Json(config_.upgrade_order[upgraded_++])};
  changed_ = earliest_;
  wants_second_ = false;
  open_ = {{changed_, std::string(kStartUpgrade), "one", Json::ObjectOf({{kNodes, nodes}})}};
  planned_.push_back(open_.front());
  Enter(State::kLingering, changed_ + Magnitude(kLookEvery, unit_ / 4));
}

Episodes::Target Episodes::ChooseTarget(const SystemView& view, const NodeNameList& group) {
  const uint64_t choice = Lists(config_.options.targets, kLeaders) ? 0 : draw_.Below(4);
  if (choice == 3 && !spares_majority_ && group.size() > 1) return {group, std::nullopt};
  const std::optional<std::string> leader = choice < 2 ? LeaderOf(group, view) : std::nullopt;
  return {group, leader.has_value() ? *leader : group[draw_.Below(group.size())]};
}

void Episodes::Inject(const Nemesis& nemesis, const Target& target, const SystemView& view) {
  Fault fault = DrawAimedFault(nemesis, target.group, target.node, config_, draw_);
  fault.at = changed_ = earliest_;
  target_ = target;
  elected_.reset();
  hit_leader_ = target.node.has_value() && target.group.size() > 1 && target.node == LeaderOf(target.group, view);
  if (target.node.has_value()) last_hit_[*target.node] = changed_;
  const Duration needed = nemesis.begin.lasts(fault);
  // No other node can take over from a single service or from a majority, so there is no reaction to wait for.
  const bool can_react = target.node.has_value() && target.group.size() > 1;
  if (OneIn(6)) {
    Enter(State::kLingering, changed_ + std::max(needed, Magnitude(kLookEvery, unit_ / 4)));
  } else if (!can_react && config_.groups.size() > 1 && Draw(seed_, "outage", episodes_).Below(3) == 0) {
    // Client libraries give up or change their strategy only after their timeouts and retries.
    Enter(State::kLingering, changed_ + std::max(needed, Magnitude(unit_ * 2, unit_ * 4)));
  } else if (!can_react) {
    Enter(State::kLingering, changed_ + std::max(needed, Magnitude(unit_ / 8, unit_ * 2)));
  } else {
    shortest_hold_ = std::max(needed, hit_leader_ ? Duration() : Magnitude(unit_ / 16, unit_));
    Enter(State::kHolding, changed_ + std::max(needed, std::min(config_.time_limit / 3, Seconds(30))));
  }
  open_.push_back(fault);
  planned_.push_back(std::move(fault));
}

void Episodes::AwaitReaction(const SystemView& view) {
  const auto took_over = [&](const std::string& name) { return name != target_.node && view.nodes.at(name).leads; };
  if (hit_leader_ && !elected_.has_value() && std::any_of(target_.group.begin(), target_.group.end(), took_over)) {
    elected_ = view.now;
    // The new leader has not yet brought the others up to date.
    if (wants_second_ && OneIn(2)) return Enter(State::kLingering, view.now + Magnitude(kLookEvery, unit_ / 16));
  }
  const Duration held = view.now - changed_;
  // Some faults, such as a wrong clock, cause no election.
  const bool awaits_election = hit_leader_ && has_reported_leader_ && !elected_.has_value() && held < unit_;
  // Operations that were invoked right after the fault may have passed before it had any effect.
  const Duration since = elected_.value_or(changed_ + std::max(unit_ / 16, held / 2));
  const bool serves = view.served_since.has_value() ? *view.served_since >= since : held >= unit_;
  if (view.now < until_ && (held < shortest_hold_ || awaits_election || !serves)) return;
  Enter(State::kLingering, view.now + Magnitude(unit_ / 64, unit_ / 2));
}

// Hits the new leader, or the node that faults have spared the longest. That node may be the only one with all writes.
void Episodes::InjectSecond(const SystemView& view) {
  wants_second_ = false;
  const Nemesis* kind = ChooseKind(target_.group);
  if (kind == nullptr) return;
  const NodeNameList group = CandidatesIn(target_.group, *kind, config_);
  NodeNameList others = group;
  std::erase(others, *target_.node);
  if (others.empty()) return;
  const bool wants_leader = Lists(config_.options.targets, kLeaders) || !OneIn(3);
  const std::optional<std::string> leader = wants_leader ? LeaderOf(others, view) : std::nullopt;
  const auto hit_earlier = [&](const std::string& a, const std::string& b) { return last_hit_[a] < last_hit_[b]; };
  const std::string node = leader.has_value() ? *leader : *std::min_element(others.begin(), others.end(), hit_earlier);
  // The end of a fault ends all faults of its kind, so two of one kind cannot overlap.
  const bool overlaps = open_.front().f != kind->begin.f && OneIn(2);
  if (!overlaps) {
    Heal();
    earliest_ = changed_ + Microseconds(1);
  }
  Inject(*kind, {group, node}, view);
  // With two nodes down, a small cluster cannot react.
  if (overlaps && state_ == State::kHolding) until_ = std::min(until_, changed_ + std::max(shortest_hold_, unit_));
}

void Episodes::Heal() {
  changed_ = earliest_;
  for (const Fault& begun : std::exchange(open_, {})) {
    for (Fault& end : DrawEndOf(begun, earliest_, config_, draw_)) {
      changed_ = std::max(changed_, end.at);
      planned_.push_back(std::move(end));
    }
  }
  Enter(State::kRecovering, changed_ + std::min(config_.time_limit / 3, Seconds(30)));
}

void Episodes::Suspend(Duration until) {
  open_.clear();
  changed_ = std::max(changed_, until);
  Enter(State::kRecovering, changed_);
}

void Episodes::Enter(State state, Duration until) {
  state_ = state;
  until_ = until;
}

void Episodes::OnLog(const std::string& node, std::string_view text, Duration now) {
  for (const absl::string_view line : absl::StrSplit(ToAbsl(text), '\n', absl::SkipEmpty())) {
    if (lines_seen_.size() >= kMostLineShapes) return;
    const bool is_rare = ++lines_seen_[HashOfWords(line)] <= kRareLineCount;
    if (!is_rare || state_ != State::kAwaitingLogLine || !next_look_.has_value()) continue;
    logger_ = node;
    next_look_ = now;
  }
}

const Nemesis* Episodes::ChooseKind(const NodeNameList& group) {
  std::vector<const Nemesis*> kinds = kinds_;
  std::erase_if(kinds, [&](const Nemesis* kind) { return CandidatesIn(group, *kind, config_).empty(); });
  return kinds.empty() ? nullptr : kinds[draw_.Below(kinds.size())];
}

std::optional<std::string> Episodes::LeaderOf(const NodeNameList& nodes, const SystemView& view) const {
  std::optional<std::string> leader;
  std::pair<bool, uint64_t> best = {false, 0};
  for (const std::string& name : nodes) {
    const SystemView::NodeView& node = view.nodes.at(name);
    const auto before = sent_at_change_.find(name);
    const std::pair<bool, uint64_t> rank = {node.leads,
                                            node.sent - (before == sent_at_change_.end() ? 0 : before->second)};
    if (rank <= best) continue;
    best = rank;
    leader = name;
  }
  return leader;
}

Duration Episodes::Magnitude(Duration least, Duration most) {
  return least < most ? Duration(DrawMagnitude(least.ns(), most.ns(), draw_)) : most;
}

}  // namespace gyre
