#include "sim/loop/stall.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "sim/base/concat.h"
#include "sim/net/envelope.h"

namespace gyre {
namespace {

using ThreadList = std::vector<const InspectedThread*>;
using Activity = InspectedThread::State;

constexpr Duration kLongLockWait = Seconds(1);
constexpr Duration kLongTimer = Seconds(5);
constexpr Duration kLongWithoutReading = Seconds(4);  // a request times out after 5 s
constexpr Duration kLogDelay = Milliseconds(200);     // between an error and the end of its trace
constexpr size_t kMinPile = 4;
constexpr uint64_t kMinAbandoned = 3;  // a client may leave before the end of a long poll
constexpr Duration kLongestPoll = Seconds(60);
constexpr size_t kMaxStacks = 6;
constexpr size_t kMaxFramesOfStack = 6;

void SetPlace(const std::string& file, int64_t line, const std::string& function, Json* facts) {
  if (!file.empty()) facts->Set("place", line == 0 ? file : Concat(file, ":", line));
  if (!function.empty()) facts->Set("function", function);
}

ThreadList ThreadsWhere(const NodeExamination& examined, auto matches) {
  ThreadList threads;
  for (const InspectedThread& thread : examined.inspection.threads) {
    if (matches(thread)) threads.push_back(&thread);
  }
  return threads;
}

Instant SinceOf(const InspectedThread& thread, const NodeExamination& examined) {
  return thread.since.has_value() ? examined.clock.ToTrue(*thread.since) : examined.time;
}

bool HasStoppedReading(const NodeExamination& examined) {
  return examined.unread_lines > 0 && examined.time - examined.last_read >= kLongWithoutReading;
}

bool IsBlockedInUsersCode(const InspectedThread& thread) {
  return thread.is_in_users_code && thread.state == Activity::kWaits && !thread.timeout.has_value();
}

bool IsLiveReader(const InspectedThread& thread) { return thread.reads_stdin && thread.is_in_users_code; }

bool HaveSameStack(const InspectedThread& a, const InspectedThread& b) {
  return a.state == b.state && a.frames == b.frames;
}

// "has (main.go:23) < add (main.go:36)"
std::string StackText(const InspectedThread& thread) {
  std::string text;
  for (size_t i = 0; i < std::min(thread.frames.size(), kMaxFramesOfStack); ++i) {
    const auto& [file, line, function] = thread.frames[i];
    const std::string place = line == 0 ? file : Concat(file, ":", line);
    text += Concat(i == 0 ? "" : " < ", function.empty() ? place : Concat(Excerpt(function), " (", place, ")"));
  }
  return text;
}

// Names the place of the first thread, and lists each stack once.
Json StallFacts(const char* what, const NodeExamination& examined, ThreadList threads) {
  constexpr const char* kOfActivity[] = {"stack-runs", "stack-spins", "stack-awaits-lock", "stack-waits",
                                         "stack-waits"};
  Json facts = Json::ObjectOf({{"what", what}, {"node", examined.node}});
  if (!threads.empty() && !threads[0]->frames.empty()) {
    const auto& [file, line, function] = threads[0]->frames[0];
    SetPlace(file, line, function, &facts);
  }
  Json::Array stacks;
  while (!threads.empty() && stacks.size() < kMaxStacks) {
    const InspectedThread& first = *threads[0];
    Json& stack = stacks.emplace_back(
        Json::ObjectOf({{"what", kOfActivity[static_cast<size_t>(first.state)]}, {"thread", first.name}}));
    if (!first.frames.empty()) stack.Set("stack", StackText(first));
    if (!first.holder.empty()) stack.Set("holder", first.holder == first.name ? "this thread itself" : first.holder);
    std::erase(threads, &first);
    const size_t others = std::erase_if(threads, [&](const auto* each) { return HaveSameStack(*each, first); });
    if (others > 0) stack.Set("others", uint64_t{others});
  }
  facts.Set("stacks", std::move(stacks));
  return facts;
}

ThreadList Joined(ThreadList first, const ThreadList& second) {
  for (const InspectedThread* thread : second) {
    if (std::ranges::count(first, thread) == 0) first.push_back(thread);
  }
  return first;
}

// Runtimes announce the death of most threads. For Python's main thread, and for a task or goroutine that catches its
// own error, the evidence is that its work ended when the error was logged.
std::optional<Stall> FindDeath(const NodeExamination& examined, Instant served) {
  std::vector<Instant> ends;
  if (HasStoppedReading(examined) && ThreadsWhere(examined, IsLiveReader).empty()) ends.push_back(examined.last_read);
  for (const InspectedThread& thread : examined.inspection.threads) {
    if (thread.state == Activity::kHasEnded) ends.push_back(SinceOf(thread, examined));
  }
  std::optional<Stall> found;
  for (const RepeatedError& error : examined.errors) {
    const bool ended_work = std::ranges::any_of(
        ends, [&](Instant end) { return error.last + kLogDelay >= end && error.last <= end + kLogDelay; });
    if (!ended_work && (!error.logged.ends_thread || error.last < served)) continue;
    const Instant time = error.first >= served && !ended_work ? error.first : error.last;
    if (found.has_value() && found->since <= time) continue;
    found = {DeathFacts(examined.node, error.logged, time), Stall::Weight::kDefect, time, ended_work};
  }
  return found;
}

std::optional<Stall> FindNewError(const NodeExamination& examined, Instant served) {
  const auto error = std::ranges::find_if(examined.errors, [&](const auto& each) { return each.first >= served; });
  if (error == examined.errors.end()) return std::nullopt;
  Json facts = DeathFacts(examined.node, error->logged, error->first);
  facts.Set("what", "logged-error");
  return Stall{std::move(facts), Stall::Weight::kHint, error->first};
}

// In a pool whose workers share one queue, an idle worker holds the queue's lock, and the other workers wait for it.
bool IsIdleWorker(const InspectedThread& waiter, const NodeExamination& examined) {
  const auto function_of = [](const InspectedThread& each) {
    return each.frames.empty() ? std::tuple<std::string, std::string>()
                               : std::tuple(each.frames[0].file, each.frames[0].function);
  };
  return std::ranges::any_of(examined.inspection.threads, [&](const InspectedThread& other) {
    const bool may_hold = waiter.holder.empty() || waiter.holder == other.name;
    return may_hold && other.state == Activity::kWaits && function_of(other) == function_of(waiter);
  });
}

bool WaitsForItself(const InspectedThread& waiter, const ThreadList& waiters) {
  const InspectedThread* thread = &waiter;
  for (size_t i = 0; i < waiters.size(); ++i) {
    const auto holder = std::ranges::find(waiters, thread->holder, &InspectedThread::name);
    if (holder == waiters.end()) return false;
    thread = *holder;
    if (thread == &waiter) return true;
  }
  return false;
}

std::optional<Stall> FindLockWait(const NodeExamination& examined) {
  ThreadList waiters = ThreadsWhere(examined, [&](const InspectedThread& each) {
    const bool is_long = !each.since.has_value() || examined.time - SinceOf(each, examined) >= kLongLockWait;
    return each.state == Activity::kAwaitsLock && is_long && !IsIdleWorker(each, examined);
  });
  if (waiters.empty()) return std::nullopt;
  std::ranges::stable_sort(waiters, {}, [&](const InspectedThread* each) { return SinceOf(*each, examined); });
  const Instant since = SinceOf(*waiters[0], examined);
  // Later requests wait at one place, and only the first ones are to blame.
  const ThreadList all = waiters;
  std::ranges::stable_sort(waiters, {}, [&](const InspectedThread* each) {
    return std::ranges::count_if(all, [&](const InspectedThread* other) { return HaveSameStack(*each, *other); });
  });
  ThreadList cycle = waiters;
  std::erase_if(cycle, [&](const InspectedThread* each) { return !WaitsForItself(*each, waiters); });
  // Any thread of a cycle may block first, and the failure must keep its name.
  std::ranges::stable_sort(cycle, {}, [](const InspectedThread* each) { return StackText(*each); });
  const auto may_hold = [&](const InspectedThread& each) {
    return waiters[0]->holder.empty() ? cycle.empty() && each.is_in_users_code : waiters[0]->holder == each.name;
  };
  const ThreadList shown = Joined(Joined(cycle, waiters), ThreadsWhere(examined, may_hold));
  return Stall{StallFacts(cycle.empty() ? "lock-never-released" : "deadlocked", examined, shown),
               Stall::Weight::kDefect, since, !cycle.empty()};
}

// A loop that began before the last success only polls for work.
std::optional<Stall> FindSpin(const NodeExamination& examined, Instant served) {
  const ThreadList spinners = ThreadsWhere(examined, [&](const InspectedThread& each) {
    return each.state == Activity::kSpins && SinceOf(each, examined) >= served;
  });
  if (spinners.empty()) return std::nullopt;
  return Stall{StallFacts("endless-loop", examined, spinners), Stall::Weight::kDefect, SinceOf(*spinners[0], examined)};
}

// Idle workers also wait at one place, but requests do not add to them.
std::optional<Stall> FindPile(const NodeExamination& examined, const NodeExamination& earlier) {
  for (const InspectedThread* thread : ThreadsWhere(examined, IsBlockedInUsersCode)) {
    const auto is_alike = [&](const InspectedThread& each) { return HaveSameStack(each, *thread); };
    const ThreadList pile = ThreadsWhere(examined, is_alike);
    if (pile[0] != thread || pile.size() < ThreadsWhere(earlier, is_alike).size() + kMinPile) continue;
    return Stall{StallFacts("requests-pile-up", examined, pile), Stall::Weight::kBlocked, examined.time};
  }
  return std::nullopt;
}

ThreadList ThreadsInUsersCode(const NodeExamination& examined) {
  return ThreadsWhere(examined, [](const InspectedThread& each) { return each.is_in_users_code; });
}

// Only the thread that used to read the input names the place.
Json FactsOfInput(const char* what, const NodeExamination& examined, const ThreadList& readers) {
  Json facts = StallFacts(what, examined, Joined(readers, ThreadsInUsersCode(examined)));
  if (!readers.empty()) return facts;
  std::erase_if(facts.AsObject(), [](const auto& each) { return each.first == "place" || each.first == "function"; });
  return facts;
}

std::optional<Stall> FindUnreadInput(const NodeExamination& examined) {
  if (!HasStoppedReading(examined)) return std::nullopt;
  Json facts = FactsOfInput("stopped-reading", examined, ThreadsWhere(examined, IsLiveReader));
  facts.Set("read_ns", examined.last_read.ns());
  return Stall{std::move(facts), Stall::Weight::kBlocked, examined.last_read};
}

std::optional<Stall> FindIgnoredConnections(const NodeExamination& examined) {
  const uint64_t unaccepted = examined.inspection.unaccepted;
  if (!IgnoresConnections(examined)) return std::nullopt;
  Json facts = FactsOfInput(unaccepted > 0 ? "stopped-accepting" : "stopped-responding", examined, {});
  facts.Set("connections", unaccepted > 0 ? unaccepted : examined.abandoned + examined.cut_off);
  return Stall{std::move(facts), Stall::Weight::kHint, examined.time};
}

}  // namespace

Json DeathFacts(const std::string& node, const LoggedError& error, Instant time) {
  Json facts = Json::ObjectOf(
      {{"what", "thread-died"}, {"node", node}, {"logged_ns", time.ns()}, {"error", Excerpt(error.error)}});
  SetPlace(error.place.file, error.place.line, error.place.function, &facts);
  return facts;
}

bool HasLongTimer(const NodeExamination& examined) {
  return std::ranges::any_of(examined.inspection.threads,
                             [](const InspectedThread& each) { return each.timeout >= kLongTimer; });
}

bool IgnoresConnections(const NodeExamination& examined) {
  if (examined.inspection.unaccepted > 0 || examined.abandoned >= kMinAbandoned) return true;
  if (examined.longest_wait > kLongestPoll) return true;
  // A keepalive probe to a client that has left causes a reset. The handlers then show whether they have returned.
  const ThreadList handlers = ThreadsInUsersCode(examined);
  return examined.abandoned + examined.cut_off >= kMinAbandoned &&
         std::ranges::any_of(handlers, [&](const InspectedThread* one) {
           const auto is_alike = [&](const InspectedThread* other) { return HaveSameStack(*one, *other); };
           return std::cmp_greater_equal(std::ranges::count_if(handlers, is_alike), kMinAbandoned);
         });
}

bool ComesBefore(const Stall& a, const Stall& b) { return std::tie(a.weight, a.since) < std::tie(b.weight, b.since); }

std::optional<Stall> FindStall(const NodeExamination& examined, const NodeExamination& earlier, Instant served,
                               bool blames_errors) {
  const std::optional<Stall> error = blames_errors ? FindNewError(examined, served) : std::nullopt;
  std::vector<Stall> stalls;
  for (const std::optional<Stall>& stall :
       {FindDeath(examined, served), FindSpin(examined, served), FindLockWait(examined), FindUnreadInput(examined),
        FindPile(examined, earlier), error, FindIgnoredConnections(examined)}) {
    if (stall.has_value()) stalls.push_back(*stall);
  }
  if (stalls.empty()) return std::nullopt;
  auto first = stalls.begin();
  for (auto stall = stalls.begin(); stall != stalls.end(); ++stall) {
    // Threads may block in the step in which another one dies, before its trace is logged.
    if (stall->weight == first->weight && stall->since + kLogDelay < first->since) first = stall;
  }
  Stall found = std::move(*first);
  stalls.erase(first);
  if (!stalls.empty() && stalls[0].weight == Stall::Weight::kDefect) {
    found.second = stalls[0].facts;
  } else if (error.has_value() && found.facts.Find("error") == nullptr) {
    found.second = error->facts;
  }
  return found;
}

}  // namespace gyre
