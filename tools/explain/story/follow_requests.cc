// The search starts at the *seeds*: the requests that carry a value from the failed assertion, and those of the story's
// operations. Other requests count by the rare tokens that they share with a seed, by overlapping a seed in time, and
// by having failed. A failed request brings its retry with it. Each further request with the same shape counts less, so
// that a polling loop or a long outage does not fill the report.
//
// Nothing here knows what a bug looks like. The reader has the source, and needs only the right events.
#include "tools/explain/story/follow_requests.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/match.h"
#include "checkers/serial/trial.h"
#include "sim/base/digest.h"
#include "sim/base/probe.h"
#include "tools/explain/story/fault_moments.h"
#include "tools/trace/tokens.h"

namespace gyre {
namespace {

constexpr size_t kMaxShownCalls = 46;
constexpr size_t kMaxCallsOfRequest = 20;
constexpr size_t kMaxShownRequests = 12;
constexpr size_t kLastRequestsOfTest = 4;
constexpr size_t kDistinctiveBytes = 3;  // a shorter token, such as 7, appears everywhere

// A request that carries the rarest values of the assertion has a score of 1.
constexpr double kSeedScore = 0.5;
constexpr double kMinRequestScore = 0.3;
constexpr double kScoreForSharing = 0.6;
constexpr double kScoreForOverlap = 0.3;
constexpr double kScoreForFailure = 0.3;
constexpr double kScoreForFault = 0.3;
constexpr double kScoreForPartialEffect = 0.3;

// In "order 13", the word before a short number says where the number counts. A word without digits may be a name,
// but is more often part of the sentence.
double MatchOf(const ServiceCall& call, std::string_view word, std::string_view token) {
  constexpr double kWeakMatch = 0.25;
  const std::vector<std::string_view> tokens = TokensOf(call);
  if (!std::binary_search(tokens.begin(), tokens.end(), token)) return 0;
  if (token.size() >= kDistinctiveBytes) return HasDigit(token) ? 1 : kWeakMatch;
  if (!HasDigit(token)) return 0;
  const auto is_word = [&](std::string_view each) { return absl::StartsWithIgnoreCase(ToAbsl(each), ToAbsl(word)); };
  return word.size() >= kDistinctiveBytes && std::any_of(tokens.begin(), tokens.end(), is_word) ? 1 : kWeakMatch;
}

class RequestSelector {
 public:
  RequestSelector(const Story& story, const Evidence& evidence)
      : story_(story), evidence_(evidence), graph_(evidence.calls()) {}

  std::vector<RequestTrace> Select() {
    if (!AddCandidates()) return {};
    ScoreNamedValues();
    ScoreOwnRequests();
    ScoreRelatives();
    MarkPath();
    for (Candidate& each : all_) ScoreFailure(&each);
    std::vector<size_t> chosen = Choose();
    if (chosen.empty()) return {};
    // Among several faults, most hit requests that have nothing to do with the failure.
    const bool has_suspect = HasNeededFault() || evidence_.faults().size() == 1;
    const auto rank = [&](size_t i) {
      const bool is_on_path = all_[i].request.is_on_path;
      const bool is_suspect = all_[i].is_hit && (is_on_path || has_suspect);
      return std::tuple(is_suspect, is_on_path && !is_suspect, all_[i].score);
    };
    std::sort(chosen.begin(), chosen.end());
    const auto first =
        std::max_element(chosen.begin(), chosen.end(), [&](size_t a, size_t b) { return rank(a) < rank(b); });
    std::rotate(chosen.begin(), first, first + 1);
    PROBE("requests: some are selected");
    std::vector<RequestTrace> requests;
    requests.reserve(chosen.size());
    for (const size_t i : chosen) requests.push_back(Trimmed(std::move(all_[i].request)));
    return requests;
  }

 private:
  struct Candidate {
    RequestTrace request;
    std::set<std::string_view> tokens = {};
    uint64_t shape = 0;   // hash of its calls without their values
    int64_t last = 0;     // when its last repetition started
    bool is_own = false;  // one of the story's operations, or the failed node, sent it
    bool has_failed = false;
    bool is_hit = false;
    double score = 0;
  };

  const ServiceCall& CallOf(const CallSpan& span) const { return graph_.calls[span.call]; }

  bool IsOfTest() const {
    return story_.operations.empty() || !evidence_.OperationAt(story_.operations.back()).command.empty();
  }

  std::set<uint32_t> OwnCalls() const {
    std::set<uint32_t> own;
    for (const uint32_t invoke : story_.operations) {
      for (const uint32_t packet : evidence_.MessagesOf(evidence_.OperationAt(invoke))) {
        const uint32_t call = graph_.CallOf(packet);
        if (call != kNoCall && graph_.calls[call].sent >= evidence_.OperationAt(invoke).from.ns()) own.insert(call);
      }
    }
    const uint32_t node = story_.operations.empty() ? evidence_.trace()->EndpointOf(story_.subject) : kNoEndpoint;
    for (uint32_t i = 0; i < graph_.calls.size(); ++i) {
      if (own.contains(graph_.links[i].previous) || graph_.calls[i].from == node || graph_.calls[i].to == node)
        own.insert(i);
    }
    return own;
  }

  // Returns false if the story has nothing to do with any request.
  bool AddCandidates() {
    const std::set<uint32_t> own = OwnCalls();
    // Between the replicas of one server, calls are mostly heartbeats. FollowValues finds the few that matter.
    const RunConfig& config = evidence_.config();
    const auto is_of_client = [&](uint32_t i) {
      const uint32_t from = graph_.calls[i].from;
      return from < config.nodes.size() && !config.nodes[from].traits.is_server;
    };
    const bool is_of_stack = IsOfTest() && (!story_.operations.empty() || HasContainers(config.nodes));
    if (!is_of_stack && std::none_of(own.begin(), own.end(), is_of_client)) return false;
    std::map<std::string, std::pair<uint64_t, size_t>> latest;  // by main request: its content and its candidate
    for (RequestTrace& request : RequestTracesOf(evidence_, story_.moments.back().time)) {
      Candidate candidate{std::move(request)};
      const uint64_t content = Describe(own, &candidate);
      const ServiceCall& main = MainCallOf(candidate.request, evidence_);
      if (!candidate.is_own && IsOfTrial(story_.witness)) continue;  // the other keys are independent
      if (main.protocol == "tls" && !candidate.has_failed) continue;
      if (main.outcome == ServiceCall::Outcome::kNoResponse && !candidate.has_failed && !candidate.is_hit) continue;
      auto& [known, place] = latest[Concat(main.from, " ", main.to, " ", main.request)];
      if (known == content && (IsOfTest() || !candidate.is_own) && candidate.is_own == all_[place].is_own) {
        ++all_[place].request.repeats;
        all_[place].last = candidate.last;
        continue;
      }
      known = content;
      place = all_.size();
      for (const std::string_view token : candidate.tokens) ++frequency_[token];
      all_.push_back(std::move(candidate));
    }
    return true;
  }

  // Returns a hash of all that the report would show of the candidate.
  uint64_t Describe(const std::set<uint32_t>& own, Candidate* candidate) const {
    std::string shape;
    std::string content;
    candidate->last = candidate->request.from;
    for (const CallSpan& span : candidate->request.spans) {
      const ServiceCall& call = CallOf(span);
      // A worker's last poll is still waiting when the run ends.
      candidate->has_failed |=
          call.has_failed() && (call.ended <= story_.moments.back().time.ns() || own.contains(span.call));
      candidate->is_hit |= span.fault.has_value() && MayBeNeeded(evidence_.faults()[*span.fault]);
      candidate->is_own |= own.contains(span.call);
      shape += Concat(call.from, ">", call.to, ":", static_cast<int>(call.outcome));
      if (call.is_opaque()) continue;
      content += Concat(call.request, call.request_body, call.response, call.response_body);
      for (const std::string_view token : TokensOf(call)) candidate->tokens.insert(token);
      for (const std::string_view token : TokensOf(call.request)) shape += HasDigit(token) ? "" : token;
    }
    candidate->shape = Hash64(shape);
    return Hash64(content + shape) | 1;
  }

  bool MayBeNeeded(const FaultSpan& fault) const {
    return !HasNeededFault() || ResultWithout(fault, story_) != FaultNeed::kFails;
  }
  bool HasNeededFault() const { return story_.cause.has_value() && story_.cause->needs_a_fault(); }

  double RarityOf(std::string_view token) const { return 1 / std::sqrt(static_cast<double>(frequency_.at(token))); }

  void ScoreNamedValues() {
    const std::vector<std::string_view> named = TokensOf(story_.assertion);
    double best = 0;
    for (Candidate& each : all_) {
      for (size_t i = 0; i < named.size(); ++i) {
        if (!each.tokens.contains(named[i])) continue;
        double match = 0;
        for (CallSpan& span : each.request.spans) {
          const double own = MatchOf(CallOf(span), i == 0 ? "" : named[i - 1], named[i]);
          span.has_value |= own == 1;
          match = std::max(match, own);
        }
        each.score += match * RarityOf(named[i]);
      }
      best = std::max(best, each.score);
    }
    // If the assertion names only common tokens, no request becomes a seed.
    constexpr double kMinBest = 0.3;
    for (Candidate& each : all_) each.score /= std::max(best, kMinBest);
  }

  // A test usually fails right after the response that it rejects.
  void ScoreOwnRequests() {
    std::vector<Candidate*> own;
    for (Candidate& each : all_) {
      if (each.is_own) own.push_back(&each);
    }
    std::stable_sort(own.begin(), own.end(), [](const Candidate* a, const Candidate* b) { return a->last > b->last; });
    if (!own.empty()) last_own_ = static_cast<size_t>(own[0] - all_.data());
    const bool has_seed =
        std::any_of(all_.begin(), all_.end(), [](const Candidate& each) { return each.score >= kSeedScore; });
    const size_t count = !IsOfTest() ? kMaxShownRequests : has_seed ? 1 : kLastRequestsOfTest;
    for (size_t i = 0; i < std::min(count, own.size()); ++i) own[i]->score += has_seed ? kSeedScore : 1;
  }

  void ScoreRelatives() {
    std::vector<const Candidate*> seeds;
    for (size_t i = all_.size(); i-- > 0;) {
      if (all_[i].score >= kSeedScore) seeds.push_back(&all_[i]);
    }
    std::stable_sort(seeds.begin(), seeds.end(),
                     [](const Candidate* a, const Candidate* b) { return a->score > b->score; });
    seeds.resize(std::min(seeds.size(), kMaxShownRequests));
    // A response may list every object, so only requests identify one.
    std::set<std::string_view> identifiers;
    for (const Candidate* seed : seeds) {
      for (const CallSpan& span : seed->request.spans) {
        for (const std::string* text : {&CallOf(span).request, &CallOf(span).request_body}) {
          for (const std::string_view token : TokensOf(*text)) identifiers.insert(token);
        }
      }
    }
    for (Candidate& each : all_) {
      if (each.request.to < evidence_.trace()->main_start.ns()) continue;  // the setup
      double shared = 0;
      for (const std::string_view token : each.tokens) {
        if (token.size() >= kDistinctiveBytes && identifiers.contains(token))
          shared = std::max(shared, RarityOf(token));
      }
      const bool overlaps = std::any_of(seeds.begin(), seeds.end(), [&](const Candidate* seed) {
        return seed != &each && seed->request.from < each.request.to && each.request.from < seed->request.to;
      });
      each.score +=
          kScoreForSharing * shared + (overlaps && shared > 0 && each.request.spans.size() > 1 ? kScoreForOverlap : 0);
    }
  }

  // A request that fails after some of its calls took effect leaves more damage than one that is refused at once.
  void ScoreFailure(Candidate* candidate) const {
    if (candidate->request.from < evidence_.trace()->main_start.ns()) return;
    if (write_.has_value() && candidate->tokens.empty()) return;  // a failed connect has no part in a value's fate
    const std::vector<CallSpan>& spans = candidate->request.spans;
    const bool has_effect = std::any_of(spans.begin(), spans.end(), [&](const CallSpan& span) {
      return span.depth > 0 && !CallOf(span).response.empty() && CallOf(span).outcome != ServiceCall::Outcome::kError;
    });
    if (candidate->has_failed) candidate->score += kScoreForFailure;
    if (candidate->is_hit) candidate->score += kScoreForFault;
    if ((candidate->has_failed || candidate->is_hit) && has_effect) candidate->score += kScoreForPartialEffect;
  }

  bool IsSameRequest(const ServiceCall& call, size_t candidate) const {
    const ServiceCall& other = MainCallOf(all_[candidate].request, evidence_);
    return other.from == call.from && other.request == call.request && other.request_body == call.request_body;
  }

  std::optional<size_t> RetryOf(size_t failed) const {
    const ServiceCall& call = MainCallOf(all_[failed].request, evidence_);
    for (size_t i = failed + 1; i < all_.size() && all_[failed].has_failed; ++i) {
      if (!all_[i].has_failed && PROBE_IF("requests: a retry", IsSameRequest(call, i))) return i;
    }
    return std::nullopt;
  }

  // Whether the call hands the value on, as a job or in a request of a server. A test's later requests only read it.
  bool PassesOn(const CallSpan& span, const AssertedValue& value) const {
    if (graph_.links[span.call].takes_job) return HasAssertedValue(CallOf(span), value);
    const ServiceCall& call = CallOf(span);
    const ServiceCall request{.protocol = call.protocol, .request = call.request, .request_body = call.request_body};
    return span.depth == 0 && evidence_.trace()->IsServer(call.from) && !IsTester(call.from) &&
           HasAssertedValue(request, value);
  }

  bool IsTester(uint32_t node) const {
    return last_own_.has_value() && CallOf(all_[*last_own_].request.spans[0]).from == node;
  }

  // The path of a value is the first request that has it, the other attempts of that request, and the requests that
  // pass it on. The response that was wrong ends the path.
  void MarkPath() {
    for (Candidate& each : all_) each.request.is_on_path = each.is_own && !IsOfTest();
    if (last_own_.has_value() && MainCallOf(all_[*last_own_].request, evidence_).has_failed()) {
      all_[*last_own_].request.is_on_path = true;
    }
    const std::optional<AssertedValue> value = AssertedValueOf(story_, evidence_);
    for (size_t i = 0; i < all_.size() && value.has_value(); ++i) {
      if (!all_[i].tokens.contains(value->token)) continue;
      for (const CallSpan& span : all_[i].request.spans) {
        if (write_.has_value() ? !PassesOn(span, *value) : !HasAssertedValue(CallOf(span), *value)) continue;
        all_[i].request.is_on_path = true;
        write_ = write_.value_or(i);
      }
    }
    if (!write_.has_value()) return;
    // Equal requests are attempts of one write as long as they fail.
    PROBE("requests: a value has a path");
    const ServiceCall& call = MainCallOf(all_[*write_].request, evidence_);
    const auto has_failed = [&](size_t i) { return MainCallOf(all_[i].request, evidence_).has_failed(); };
    for (size_t i = *write_; i-- > 0 && (!IsSameRequest(call, i) || has_failed(i));) {
      all_[i].request.is_on_path |= IsSameRequest(call, i);
    }
    for (size_t i = *write_; i < all_.size(); ++i) {
      if (!IsSameRequest(call, i)) continue;
      all_[i].request.is_on_path = true;
      if (!has_failed(i)) break;
    }
  }

  std::vector<size_t> Choose() const {
    std::vector<size_t> chosen;
    std::vector<bool> is_tried(all_.size());
    std::map<uint64_t, double> of_shape;
    size_t calls = 0;
    const auto size_of = [&](size_t i) { return std::min(all_[i].request.spans.size(), kMaxCallsOfRequest); };
    const auto fits = [&](size_t i) { return !is_tried[i] && calls + size_of(i) <= kMaxShownCalls; };
    const auto add = [&](size_t i) {
      is_tried[i] = true;
      calls += size_of(i);
      ++of_shape[all_[i].shape];
      chosen.push_back(i);
    };
    const auto add_path = [&] {
      if (write_.has_value() && fits(*write_)) add(*write_);
      for (size_t i = all_.size(); i-- > 0 && chosen.size() < kMaxShownRequests / 2;) {
        if (all_[i].request.is_on_path && of_shape[all_[i].shape] == 0 && fits(i)) add(i);
      }
    };
    if (last_own_.has_value()) add(*last_own_);
    // The best request that a fault hit comes next, so that it fits together with its retry. Then the path follows.
    for (size_t round = 0; chosen.size() < kMaxShownRequests; ++round) {
      if (round == 1) add_path();
      const bool wants_hit =
          round == 0 && std::none_of(chosen.begin(), chosen.end(), [&](size_t i) { return all_[i].is_hit; });
      std::optional<size_t> best;
      double best_score = kMinRequestScore;
      for (size_t i = 0; i < all_.size(); ++i) {
        if (wants_hit && !all_[i].is_hit) continue;
        const double score = all_[i].score / (1 + of_shape[all_[i].shape]);
        // A tie goes to the first request that failed, or to the last request that succeeded.
        if (!fits(i) || score < best_score || (score == best_score && best.has_value() && all_[i].has_failed)) continue;
        best = i;
        best_score = score;
      }
      if (!best.has_value() && round == 0) continue;
      if (!best.has_value()) break;
      add(*best);
      if (const std::optional<size_t> retry = RetryOf(*best); retry.has_value() && fits(*retry)) add(*retry);
    }
    return chosen;
  }

  // Leaves out the last calls of a long request, and ordinary calls first.
  RequestTrace Trimmed(RequestTrace request) const {
    std::vector<CallSpan>& spans = request.spans;
    const size_t all = spans.size();
    for (size_t i = all; i-- > 0 && spans.size() > kMaxCallsOfRequest;) {
      const bool is_parent = i + 1 < spans.size() && spans[i + 1].depth > spans[i].depth;
      if (is_parent || spans[i].has_value || spans[i].fault.has_value() || CallOf(spans[i]).has_failed()) continue;
      spans.erase(spans.begin() + static_cast<std::ptrdiff_t>(i));
    }
    spans.resize(std::min(spans.size(), kMaxCallsOfRequest));
    request.left_out = all - spans.size();
    return request;
  }

  const Story& story_;
  const Evidence& evidence_;
  const CallGraph& graph_;
  std::optional<size_t> last_own_;
  std::optional<size_t> write_;                   // the first candidate with the value that the failure names
  std::vector<Candidate> all_;                    // in the order in which they started
  std::map<std::string_view, size_t> frequency_;  // the number of candidates with each token
};

}  // namespace

bool HasAssertedValue(const ServiceCall& call, const AssertedValue& value) {
  const auto has = [&](const std::string* text) { return text->find(value.token) != std::string::npos; };
  const auto texts = {&call.request, &call.request_body, &call.response, &call.response_body};
  return std::ranges::any_of(texts, has) && MatchOf(call, value.word, value.token) == 1;
}

std::optional<AssertedValue> AssertedValueOf(const Story& story, const Evidence& evidence) {
  constexpr size_t kMaxTokens = 100;
  const std::vector<std::string_view> tokens = TokensOf(story.assertion);
  for (size_t i = 0; i < std::min(tokens.size(), kMaxTokens) && !evidence.calls().calls.empty(); ++i) {
    if (!HasDigit(tokens[i]) || evidence.trace()->EndpointOf(tokens[i]) != kNoEndpoint) continue;
    const AssertedValue value{i == 0 ? "" : tokens[i - 1], tokens[i]};
    const auto has_value = [&](const ServiceCall& call) { return HasAssertedValue(call, value); };
    if (std::ranges::any_of(evidence.calls().calls, has_value)) return value;
  }
  return std::nullopt;
}

std::vector<RequestTrace> FollowRequests(const Story& story, const Evidence& evidence) {
  if (evidence.calls().calls.empty() || story.moments.empty()) return {};
  return RequestSelector(story, evidence).Select();
}

}  // namespace gyre
