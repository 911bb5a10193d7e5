// When a node's output is collected, and what it costs to write.
#include <doctest/doctest.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/host/host.h"
#include "sim/host/tracee/pipes.h"

namespace gyre::output_test {
namespace {

struct Started {
  std::unique_ptr<Host> host;
  std::unique_ptr<Node> node;
};

// A guest of tests/programs/guests; GUESTS is where they are built.
Started StartGuest(const std::string& name, const std::string& argument, bool differ) {
  const char* guests = std::getenv("GUESTS");
  REQUIRE_MESSAGE(guests != nullptr, "set GUESTS to build/tests/programs/guests");
  HostConfig config;
  Program program;
  config.seed = 7;
  program.bin = absl::StrCat(guests, "/", name);
  program.args = {argument};
  program.env = {{"PATH", "/usr/bin:/bin"}};
  config.differ = differ;
  auto host = Host::Create(config);
  REQUIRE_MESSAGE(host.ok(), host.status());
  Started started{*std::move(host), nullptr};
  started.node = started.host->MakeNode({.name = "n1", .program = program}, 0).value();
  const absl::Status status = started.node->Start(LocalInstant(0), 0, Files::kEmpty);
  REQUIRE_MESSAGE(status.ok(), status);
  return started;
}

TEST_CASE("a pipe is asked for bytes from its first write on") {
  OutputPipe silent, written;
  for (OutputPipe* pipe : {&silent, &written}) {
    REQUIRE(pipe->Open(100));
    pipe->AwaitFirstWrite();
  }
  const bool is_asked_before = silent.IsInUse();  // where the kernel cannot announce writes
  REQUIRE(write(written.write_end(), "log\n", 4) == 4);
  CHECK(written.IsInUse());
  CHECK(silent.IsInUse() == is_asked_before);
  written.Drain();
  CHECK(written.TakeBytes() == "log\n");
  CHECK(written.IsInUse());
}

TEST_CASE("a node that never blocks answers as soon as one that does") {
  for (const std::string way : {"poll", "poll-yield", "poll-clock", "size", "thread"}) {
    for (const bool differ : {false, true}) {
      CAPTURE(way);
      CAPTURE(differ);
      const Started started = StartGuest("stdin_spin", way, differ);
      const LocalInstant horizon = LocalInstant(0) + Seconds(100);
      LocalInstant now(0);
      for (const std::string line : {"one", "two", "three"}) {
        // Nothing else happens in the run for a long time.
        const StepResult answer = started.node->Step(now, {line}, horizon);
        CHECK(answer.lines == std::vector<std::string>{line});
        CHECK(answer.output_at <= now + Microseconds(50));
        REQUIRE_FALSE(answer.death.has_value());
        REQUIRE_FALSE(answer.stuck.has_value());
        // It goes on asking.
        const StepResult idle = started.node->Step(std::max(answer.wake_at, answer.output_at), {},
                                                   answer.output_at + Milliseconds(5));
        CHECK(idle.lines.empty());
        now = std::max(idle.output_at, idle.wake_at);
      }
    }
  }
}

TEST_CASE("writes to stderr do not stop the node") {
  const Started started = StartGuest("stderr_lines", "10000", false);
  const StepResult step = started.node->Step(LocalInstant(0), {}, LocalInstant::Max());
  CHECK(step.log.size() == 10000 * std::string("a line of the log\n").size());
  started.node->Kill(step.output_at);
  CHECK(started.host->Report(0).stops < 1000);
}

}  // namespace
}  // namespace gyre::output_test
