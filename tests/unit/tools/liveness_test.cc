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

// The logs are those of Java 17, Python 3.11, Ruby 3.1, Rust 1.95, Go 1.19 and Node.js, without some frames.
TEST_CASE("a message of Java or JavaScript may have several lines") {
  const std::string death = "Exception in thread \"Thread-0\" java.lang.IllegalStateException: ";
  const std::string frames = "\tat T.work(T.java:2)\n\tat java.base/java.lang.Thread.run(Thread.java:840)\n";
  const std::string died = "died T.java:2 work: java.lang.IllegalStateException: ";
  const std::string cause = "Caused by: java.io.IOException: cause\nsecond\n\tat T.read(T.java:9)\n\t... 2 more\n";
  CHECK(ErrorsOf(death + "dup\n  Detail: k\n\nHint: x\n" + frames + cause) == died + "dup Detail: k Hint: x");
  CHECK(ErrorsOf(death + "\nExpected: 1\n  but: 2\n\n" + frames) == died + "Expected: 1 but: 2");
  CHECK(ErrorsOf(death + "bad\n at [Source: x; line: 1]\n" + frames) == died + "bad at [Source: x; line: 1]");
  CHECK(ErrorsOf("Exception in thread \"a\" T$1: no trace\nb\n" + death + "x\n" + frames) ==
        "died :0 : T$1: no trace" + died + "x");
  CHECK(ErrorsOf("Error: earlier\nError: one\n  two\n    at load (/app/a.js:4:2)\n") ==
        "logged a.js:4 load: Error: one two");
}

TEST_CASE("a message of Python may have several lines") {
  const std::string death = "Exception in thread Thread-1 (a):\n";
  const std::string trace = "Traceback (most recent call last):\n  File \"/app/t.py\", line 2, in a\n";
  const std::string link = "\nThe above exception was the direct cause of the following exception:\n\n";
  const std::string error = "ValueError: one\n  two\n\nthree\n";
  CHECK(ErrorsOf(death + trace + error + trace + "E\n") == "died t.py:2 a: ValueError: onelogged t.py:2 a: E");
  CHECK(ErrorsOf(death + trace + error + link + trace + "KeyError: 1\n") == "died t.py:2 a: KeyError: 1");
  CHECK(ErrorsOf(death + error + link + trace + "KeyError: 1\n") == "died t.py:2 a: KeyError: 1");
  CHECK(ErrorsOf(death + trace + "ValueError: \nsecond\n") == "died t.py:2 a: ValueError: second");
  CHECK(ErrorsOf("Task exception was never retrieved\nfuture: <Task finished exception=E\nF>\n" + trace + error) ==
        "died t.py:2 a: ValueError: one");
  CHECK(ErrorsOf(death + "  + Exception Group Traceback (most recent call last):\n"
                         "  |   File \"/app/t.py\", line 7, in d\n  | ExceptionGroup: g\nh (1 sub-exception)\n") ==
        "died t.py:7 d: ExceptionGroup: g");
}

TEST_CASE("a message of Ruby, Rust or Go may have several lines") {
  const std::string ruby = "#<Thread:0x1 t.rb:2 run> terminated with exception (report_on_exception is true):\n";
  CHECK(ErrorsOf(ruby + "t.rb:1:in `w': one (KeyError)\n  two\n\tfrom t.rb:2\n") == "died t.rb:1 : one (KeyError)");
  CHECK(ErrorsOf(ruby + "t.rb:1:in `w':  (KeyError)\ntwo\n\tfrom t.rb:2\n") == "died t.rb:1 : two (KeyError)");
  const std::string rust = "thread '<unnamed>' (21585) panicked at ";
  const std::string backtrace = "stack backtrace:\n   0: begin_panic\n             at /rustc/5/panicking.rs:761:5\n";
  CHECK(ErrorsOf(rust + "t.rs:1:40:\none\n  two\n" + backtrace) == "died t.rs:1 : one");
  CHECK(ErrorsOf(rust + "t.rs:1:40:\n\ntwo\n" + backtrace) == "died t.rs:1 : two");
  CHECK(ErrorsOf(rust + "'one\n  two', src/main.rs:7:5\n") == "died main.rs:7 : one");  // before Rust 1.73
  const std::string go =
      "goroutine 1 [running]:\npanic({0x4, 0x4})\n\t/usr/lib/go/src/runtime/panic.go:884 +0x212\n"
      "main.w(...)\n\t/app/t.go:3\n";
  CHECK(ErrorsOf("panic serving x: one\n  two\n" + go) == "logged t.go:3 w: panic serving x: one");
  CHECK(ErrorsOf("recovered: one\ntwo\n" + go + "failed\n" + go) ==
        "logged t.go:3 w: recovered: onelogged t.go:3 w: failed");
}

TEST_CASE("a trace that ends anywhere is safe to read") {
  const std::string log =
      "thread 'a' panicked at a.rs:1:1:\nx\ngoroutine 1 [running]:\npanic()\n\t/a.go:1\nE\n    at (:\n"
      "Traceback (most recent call last):\n  File \"\nE\n\nThe above exception was\n\n"
      "Traceback (most recent call last):\n";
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
  CHECK(FailoverWarnings(10, 1000).at(0).contains("while db0 was dead, but 0%"));
  CHECK(FailoverWarnings(10, 40).empty());
  CHECK(FailoverWarnings(1000, 1000).empty());
}

}  // namespace
}  // namespace gyre::liveness_test
