// Each message gets a score, with one term for each reason to show it. A term shrinks for each similar message that is
// closer to a moment of the story. As a result, a heartbeat appears a few times, and a rare message always appears.
#include "tools/explain/story/excerpt.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <numeric>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "sim/base/probe.h"

namespace gyre {
namespace {

constexpr size_t kExcerptMessages = 140;
constexpr size_t kExcerptEvents = 60;
constexpr size_t kExcerptLines = 50;
constexpr size_t kMaxBodies = 4000;            // read per story
constexpr Duration kExcerptLead = Seconds(3);  // before the first moment

constexpr double kScoreForNaming = 40;
constexpr double kScoreForRare = 30;
constexpr double kScoreForNear = 30;
constexpr double kScoreForFirst = 20;  // first of its type on a link after a restart, or last overall
constexpr double kScoreForLost = 15;
constexpr double kNearMessages = 15;  // the distance at which kScoreForNear is halved

bool IsAmong(const Json::Array& all, const Json& one) { return std::find(all.begin(), all.end(), one) != all.end(); }

// {"key": 3}, {"3": ...} or ["append", 3, 7] of a key; any value or list of an element.
bool NamesObject(const Json& json, const Story& story) {
  if (json.is_array()) {
    const Json::Array& list = json.AsArray();
    if (list.size() == 3 && list[0].is_string() && IsAmong(story.keys, list[1])) return true;
    return std::any_of(list.begin(), list.end(), [&](const Json& each) { return NamesObject(each, story); });
  }
  if (!json.is_object()) return IsAmong(story.elements, json);
  return std::any_of(json.AsObject().begin(), json.AsObject().end(), [&](const Json::Member& member) {
    const std::string& name = member.first;
    const auto is_named = [&](const Json& key) { return name == (key.is_string() ? key.AsString() : key.Dump()); };
    if (name == "key" && IsAmong(story.keys, member.second)) return true;
    return std::any_of(story.keys.begin(), story.keys.end(), is_named) || NamesObject(member.second, story);
  });
}

class Excerpter {
 public:
  // REQUIRES: the story has moments, and the evidence has a trace.
  Excerpter(const Story& story, const Evidence& evidence)
      : story_(story), log_(evidence.log()), trace_(*evidence.trace()), messages_(trace_.messages) {
    for (const Moment& moment : story.moments) anchors_.push_back(moment.time.ns());
    for (const uint32_t invoke : story.operations) anchors_.push_back(evidence.OperationAt(invoke).from.ns());
    const auto [first, last] = std::minmax_element(anchors_.begin(), anchors_.end());
    from_ = messages_.size() <= kMaxBodies ? 0 : *first - kExcerptLead.ns();
    to_ = *last;
  }

  Excerpt Make() const { return {Instant(from_), Instant(to_), ChooseMessages(), ChooseEvents(), ChooseLines()}; }

 private:
  using Link = std::tuple<uint32_t, uint32_t, uint32_t>;  // sender, receiver, type

  struct Candidate {
    uint32_t number = 0;
    size_t distance = 0;       // in messages, from the nearest moment
    std::string content = {};  // the body without its ids
    bool names_object = false;
    double score = 0;
  };

  // All clients count as one.
  Link LinkOf(uint32_t number) const {
    const auto end = [&](uint32_t one) { return IsClient(one) ? kNoEndpoint : one; };
    return {end(messages_[number].from), end(messages_[number].to), messages_[number].type};
  }
  bool IsTold(uint32_t number) const {
    return std::find(story_.messages.begin(), story_.messages.end(), number) != story_.messages.end();
  }

  // The nearest first.
  std::vector<Candidate> Candidates() const {
    const size_t begin = trace_.FirstSent(from_);
    const size_t end = trace_.FirstSent(to_ + 1);
    std::map<size_t, size_t> distances;
    for (const int64_t anchor : anchors_) {
      const size_t at = trace_.FirstSent(anchor);
      for (size_t i = std::max(begin, at - std::min(at, kMaxBodies)); i < std::min(end, at + kMaxBodies); ++i) {
        const size_t distance = i < at ? at - i : i - at;
        size_t& least = distances.try_emplace(i, distance).first->second;
        least = std::min(least, distance);
      }
    }
    std::vector<Candidate> all;
    all.reserve(distances.size());
    for (const auto& [number, distance] : distances) all.push_back({static_cast<uint32_t>(number), distance});
    std::stable_sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.distance < b.distance; });
    all.resize(std::min(all.size(), kMaxBodies));
    return all;
  }

  // A response counts as mentioning an object if its request does.
  void ReadBodies(std::vector<Candidate>* candidates) const {
    std::set<uint32_t> naming;
    std::vector<Candidate*> answers;
    for (Candidate& each : *candidates) {
      Json body = ParseJson(trace_.Body(each.number).value_or("")).value_or(Json());
      if (!body.is_object()) continue;
      if (body.Find("in_reply_to") != nullptr) answers.push_back(&each);
      std::erase_if(body.AsObject(), [](const Json::Member& member) {
        return member.first == "msg_id" || member.first == "in_reply_to";
      });
      each.content = body.Dump();
      each.names_object = NamesObject(body, story_);
      if (PROBE_IF("excerpt: a message names an object", each.names_object)) naming.insert(each.number);
    }
    for (Candidate* answer : answers) answer->names_object |= naming.contains(messages_[answer->number].cause);
  }

  // Returns the first message on each link after a restart, and the last message on each link.
  std::set<uint32_t> FirstsAndLasts(std::vector<Candidate> candidates) const {
    std::sort(candidates.begin(), candidates.end(), [](const auto& a, const auto& b) { return a.number < b.number; });
    std::vector<int64_t> starts(trace_.endpoints.size());
    auto event = trace_.events.begin();
    std::map<Link, uint32_t> lasts;
    std::set<uint32_t> found;
    for (const Candidate& each : candidates) {
      const TraceMessage& message = messages_[each.number];
      for (; event != trace_.events.end() && event->time.ns() <= message.sent; ++event) {
        if (event->kind != TraceEvent::Kind::kStart || event->node >= starts.size()) continue;
        starts[event->node] = event->time.ns();
      }
      if (IsOfClient(message)) continue;
      const auto [last, is_new] = lasts.try_emplace(LinkOf(each.number), each.number);
      if (starts[message.from] > (is_new ? 0 : messages_[last->second].sent)) found.insert(each.number);
      last->second = each.number;
    }
    for (const auto& [link, number] : lasts) found.insert(number);
    return found;
  }

  bool IsClient(uint32_t endpoint) const { return trace_.endpoints[endpoint].role == NodeRole::kClient; }
  bool IsOfClient(const TraceMessage& message) const { return IsClient(message.from) || IsClient(message.to); }

  void Weigh(std::vector<Candidate>* candidates) const {
    std::map<uint32_t, size_t> of_type;
    for (const Candidate& each : *candidates) ++of_type[messages_[each.number].type];
    const std::set<uint32_t> firsts = FirstsAndLasts(*candidates);
    std::map<std::pair<Link, double>, double> nearer;  // by the reason to show them
    for (Candidate& each : *candidates) {
      const TraceMessage& message = messages_[each.number];
      const auto fading = [&](double score) { return score / (1 + nearer[{LinkOf(each.number), score}]++ / 4); };
      const bool is_rare = of_type[message.type] <= std::max<size_t>(candidates->size() / 100, 8);
      each.score = kScoreForNear / (1 + static_cast<double>(each.distance) / kNearMessages);
      if (each.names_object) each.score += fading(kScoreForNaming);
      if (is_rare && !IsOfClient(message)) each.score += fading(kScoreForRare);
      if (message.fate == Fate::kLost && !IsOfClient(message)) each.score += fading(kScoreForLost);
      if (firsts.contains(each.number)) each.score += fading(kScoreForFirst);
      if (IsTold(each.number)) each.score += kScoreForNaming + kScoreForRare + kScoreForNear;
    }
  }

  // Folds a message into the previous one on its link if both have the same content and fate.
  std::vector<ExcerptMessage> ChooseMessages() const {
    std::vector<Candidate> candidates = Candidates();
    ReadBodies(&candidates);
    Weigh(&candidates);
    std::sort(candidates.begin(), candidates.end(), [](const auto& a, const auto& b) { return a.number < b.number; });
    std::vector<std::pair<ExcerptMessage, const Candidate*>> rows;
    std::vector<double> scores;
    std::map<Link, size_t> lasts;  // places in `rows`
    for (const Candidate& each : candidates) {
      const auto last = lasts.find(LinkOf(each.number));
      const Candidate* before = last == lasts.end() ? nullptr : rows[last->second].second;
      const bool is_same = before != nullptr && before->content == each.content &&
                           messages_[before->number].fate == messages_[each.number].fate;
      if (is_same && !IsTold(each.number) && !IsOfClient(messages_[each.number]) && !IsOfService(each.number)) {
        ++rows[last->second].first.repeats;
        scores[last->second] = std::max(scores[last->second], each.score);
        continue;
      }
      lasts[LinkOf(each.number)] = rows.size();
      rows.push_back({{each.number}, &each});
      scores.push_back(each.score);
    }
    std::vector<ExcerptMessage> chosen;
    for (const uint32_t place : Best(rows.size(), kExcerptMessages, [&](uint32_t i) { return -scores[i]; })) {
      chosen.push_back(rows[place].first);
    }
    return chosen;
  }

  // A service sends equal responses to different requests, so its messages are not folded.
  bool IsOfService(uint32_t number) const {
    return trace_.endpoints[messages_[number].from].role == NodeRole::kService;
  }

  // Returns the `most` indices below `count` with the lowest rank, in ascending order.
  template <typename Rank>
  static std::vector<uint32_t> Best(size_t count, size_t most, Rank rank) {
    std::vector<uint32_t> places(count);
    std::iota(places.begin(), places.end(), 0);
    std::stable_sort(places.begin(), places.end(), [&](uint32_t a, uint32_t b) { return rank(a) < rank(b); });
    places.resize(std::min(count, most));
    std::sort(places.begin(), places.end());
    return places;
  }

  // Picks the `most` entries within the excerpt that are nearest to a moment.
  template <typename TimeOf>
  std::vector<uint32_t> Nearest(size_t count, size_t most, TimeOf time_of) const {
    std::vector<std::pair<uint32_t, int64_t>> within;  // with their distances
    for (uint32_t i = 0; i < count; ++i) {
      const int64_t time = time_of(i);
      if (time < std::max<int64_t>(from_, 0) || time > to_) continue;
      int64_t distance = INT64_MAX;
      for (const int64_t anchor : anchors_) distance = std::min(distance, std::abs(time - anchor));
      within.emplace_back(i, distance);
    }
    std::vector<uint32_t> chosen = Best(within.size(), most, [&](uint32_t i) { return within[i].second; });
    for (uint32_t& place : chosen) place = within[place].first;
    return chosen;
  }

  std::vector<uint32_t> ChooseEvents() const {
    const std::vector<TraceEvent>& events = trace_.events;
    return Nearest(events.size(), kExcerptEvents, [&](uint32_t i) {
      const TraceEvent::Kind kind = events[i].kind;
      const bool is_of_node =
          kind == TraceEvent::Kind::kStart || kind == TraceEvent::Kind::kDeath || kind == TraceEvent::Kind::kFinding;
      return is_of_node && events[i].time.ns() > 0 ? events[i].time.ns() : -1;
    });
  }

  std::vector<uint32_t> ChooseLines() const {
    return Nearest(log_.size(), kExcerptLines, [&](uint32_t i) { return log_[i].time.ns(); });
  }

  const Story& story_;
  const std::vector<LogLine>& log_;
  const Trace& trace_;
  const std::vector<TraceMessage>& messages_;
  std::vector<int64_t> anchors_;  // ns: the story's moments
  int64_t from_ = 0;
  int64_t to_ = 0;
};

}  // namespace

Excerpt ExcerptOf(const Story& story, const Evidence& evidence) {
  if (evidence.trace() == nullptr || evidence.trace()->has_packets || story.moments.empty()) return {};
  PROBE("excerpt: one is selected");
  return Excerpter(story, evidence).Make();
}

}  // namespace gyre
