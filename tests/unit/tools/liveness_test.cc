// The readers behind the causes of an outage, its identity, and the warning about failovers.
#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <vector>

#include "sim/base/concat.h"
#include "sim/clients/recovery.h"
#include "sim/loop/outage_watch.h"
#include "sim/nodes/java_threads.h"
#include "sim/test_output/logged_errors.h"
#include "tools/explain/sweep_exercise.h"
#include "tools/run/failure.h"

namespace gyre::liveness_test {
namespace {

std::string ErrorsOf(const std::string& log) {
  std::string text;
  for (const auto& [error, place, ends_thread] : LoggedErrorsIn(log)) {
    CHECK(MayLogError(log));
    text += Concat(ends_thread ? "died " : "logged ", place.file, ":", place.line, " ", place.function, ": ", error);
  }
  return text;
}

TEST_CASE("a logged error has the innermost line outside libraries") {
  CHECK(ErrorsOf("Exception in thread Thread-1:\nTraceback (most recent call last):\n"
                 "  File \"/app/a.py\", line 3, in load\n    x[1]\nKeyError: 1\n\n"
                 "During handling of the above exception, another exception occurred:\n\n"
                 "Traceback (most recent call last):\n  File \"/app/a.py\", line 5, in load\n    json.loads('')\n"
                 "  File \"/usr/lib/python3.11/json/decoder.py\", line 355, in raw_decode\nValueError: empty\n") ==
        "died a.py:5 load: ValueError: empty");
  CHECK(ErrorsOf("Task exception was never retrieved\nfuture: <Task finished>\nTraceback (most recent call last):\n"
                 "  File \"/app/a.py\", line 9, in pump\nEOFError\n") == "died a.py:9 pump: EOFError");
  CHECK(ErrorsOf("Exception in thread \"io\" java.lang.NumberFormatException: x\n"
                 "\tat java.base/java.lang.Integer.parseInt(Integer.java:668)\n\tat shop.Cart.add(Cart.java:12)\n"
                 "Caused by: java.io.IOException\n\tat shop.Io.read(Io.java:3)\n") ==
        "died Cart.java:12 add: java.lang.NumberFormatException: x");
  CHECK(ErrorsOf("thread 'main' panicked at 'no key', src/main.rs:7:5\n") == "died main.rs:7 : no key");
  CHECK(ErrorsOf("#<Thread:0x1 a.rb:1 run> terminated with exception (report_on_exception is true):\n"
                 "a.rb:2:in 'work': no key (KeyError)\n") == "died a.rb:2 : no key (KeyError)");
  CHECK(ErrorsOf("TypeError: bad\n    at emit (node:events:5:1)\n    at file:///app/a.mjs:4:2\n") ==
        "logged a.mjs:4 : TypeError: bad");
  CHECK(ErrorsOf("request failed\n  see above\n").empty());
}

TEST_CASE("a trace that ends anywhere is safe to read") {
  const std::string log =
      "thread 'a' panicked at a.rs:1:1:\nx\ngoroutine 1 [running]:\npanic()\n\t/a.go:1\nE\n    at (:\n"
      "Traceback (most recent call last):\n  File \"\nE\n\nan exception\n\nTraceback (most recent call last):\n";
  for (size_t size = 0; size <= log.size(); ++size) CHECK(LoggedErrorsIn(log.substr(0, size)).size() <= 4);
}

TEST_CASE("a Java thread that waits for a condition does not wait for a lock") {
  const auto state_of = [](const std::string& type) {
    const std::string dump = Concat("\"w\" #9 nid=0x1c waiting on condition\n\t- parking to wait for  <0xe0> (a ",
                                    "java.util.concurrent.locks.", type, ")\n\tat shop.Cart.add(Cart.java:12)\n");
    return ReadJavaThreads(dump, {{0x1c, {.name = "", .state = InspectedThread::State::kWaits}}}).at(0).state;
  };
  CHECK(state_of("ReentrantLock$NonfairSync") == InspectedThread::State::kAwaitsLock);
  CHECK(state_of("AbstractQueuedSynchronizer$ConditionObject") == InspectedThread::State::kWaits);
}

Fault FaultOf(int64_t seconds, const char* f, const char* node) {
  return {Seconds(seconds), f, "", Json::ObjectOf({{"nodes", Json::Array{node}}})};
}

TEST_CASE("outages without a cause differ by their error, and by the faults since the last success") {
  const std::vector<Fault> faults = {FaultOf(1, "pause", "app"), FaultOf(2, "resume", "app"),
                                     FaultOf(3, "kill", "db1"),  FaultOf(4, "start", "db1"),
                                     FaultOf(6, "pause", "db0"), FaultOf(7, "resume", "db0")};
  const Failure now = {
      .anomaly = kNoRecovery, .message = "timed out", .faults = FaultsSince(faults, Seconds(5), {"app", "db0", "db1"})};
  CHECK(now.faults == std::vector<std::string>{"kill db", "pause db"});
  const auto matches = [&](const char* message, std::vector<std::string> needed) {
    return Compare({.anomaly = kNoRecovery, .message = message, .faults = std::move(needed)}, now) ==
           FailureMatch::kSame;
  };
  CHECK(matches("timed out", {"kill db"}));
  CHECK(!matches("timed out", {"pause app"}));
  CHECK(!matches("refused", {"kill db"}));
  CHECK(!matches("", {}));
}

// The system serves again so many seconds after each fault has begun.
std::vector<std::string> FailoverWarnings(int64_t after_kill, int64_t after_pause) {
  const std::vector<std::string> nodes = {"db0", "db1"};
  SweepExercise exercise;
  for (const auto& [f, delay] : {std::pair("kill", after_kill), std::pair("pause", after_pause)}) {
    OutageWatch watch(&nodes);
    watch.Begin(FaultOf(0, f, "db0"), Json(), Instant());
    for (int64_t second = 0; second < 100; ++second) {
      watch.OnAttempt({0, "read", Instant() + Seconds(second), second >= delay, Json()});
    }
    exercise.Add(1, *CoverageFromJson(ToJson(Coverage{.pairs = {}, .faults = {}, .failovers = watch.failovers()})));
  }
  return exercise.Warnings();
}

TEST_CASE("a sweep warns if only a refused connection causes a failover") {
  CHECK(FailoverWarnings(10, 1000).at(0).find("while db0 was dead, but 0%") != std::string::npos);
  CHECK(FailoverWarnings(10, 40).empty());
  CHECK(FailoverWarnings(1000, 1000).empty());
}

}  // namespace
}  // namespace gyre::liveness_test
