// The life of a process node: killed and started again, with its files and without, as the simulation does it.
#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>
#include <memory>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/host/host.h"
#include "tools/explain/words/findings.h"

namespace gyre::life_test {
namespace {

// What each incarnation finds and leaves: its files (with number and time), its chance, its process id.
constexpr char kScript[] = R"sh(
echo "files $(echo *) $(echo /dev/shm/*)"
for file in * /dev/shm/*; do
  if [ -f "$file" ]; then stat -c '%n %i %Y %U' "$file"; cat "$file"; fi
done
echo "chance $(od -An -N8 -tx8 /dev/urandom) pid $$ time $(date +%s.%N)"
echo written >> log
ln -sf log link
mkdir -p below && mv log below/log && cp -p below/log log && rm below/log
echo shared >> /dev/shm/shared
# Not looked at before the end: its time is the machine's until then.
echo late > late
echo "left in the middle of a li" >&2
read line
)sh";

std::string Told(const NodeFinding& finding) { return InWords(RunFinding{Instant(), "n1", "", finding.facts}); }

struct Life {
  std::string out;
  ProcessReport report;
};

Life Live(std::initializer_list<Files> starts, bool differ) {
  Life life;
  HostConfig config;
  Program program;
  config.seed = 7;
  program.bin = "/bin/sh";
  program.args = {"-c", kScript};
  program.env = {{"PATH", "/usr/bin:/bin"}, {"TZ", "UTC"}};
  config.differ = differ;
  config.step_wall_limit = Seconds(600);  // The machine may be an emulated one.
  const auto host = Host::Create(config);
  REQUIRE_MESSAGE(host.ok(), host.status());
  const std::unique_ptr<Node> node = (*host)->MakeNode({.name = "n1", .program = program}, 0).value();
  uint32_t incarnation = 0;
  LocalInstant now(0);
  for (const Files files : starts) {
    const absl::Status started = node->Start(now, incarnation++, files);
    REQUIRE_MESSAGE(started.ok(), started);
    const StepResult step = node->Step(now, {}, LocalInstant::Max());
    for (const std::string& line : step.lines) life.out += line + "\n";
    for (const NodeFinding& finding : step.findings) life.out += Told(finding) + "\n";
    CHECK(step.log == "left in the middle of a li\n");
    now = now + Seconds(10);
    const StepResult last = node->Kill(now);
    CHECK(last.lines.empty());
    CHECK(last.findings.empty());
    REQUIRE(last.death.has_value());
    CHECK(last.death->by_request);
    life.out += "--\n";
  }
  // A node that has ended can be ended again.
  CHECK_FALSE(node->Kill(now).death.has_value());
  life.report = (*host)->Report(0);
  return life;
}

// The lines of each incarnation that begin so, one a line.
std::string Lines(const std::string& out, const std::string& prefix) {
  std::string lines;
  for (size_t at = 0; at < out.size();) {
    const size_t end = out.find('\n', at);
    const std::string line = out.substr(at, end - at);
    if (line.rfind(prefix, 0) == 0) lines += line + "\n";
    at = end + 1;
  }
  return lines;
}

TEST_CASE("files are there again after a kill, with their numbers and times; or they are not") {
  const Life life = Live({Files::kEmpty, Files::kKept, Files::kKept, Files::kEmpty}, false);
  CHECK(Lines(life.out, "files ") ==
        "files * /dev/shm/*\n"
        "files below late link log /dev/shm/shared\n"
        "files below late link log /dev/shm/shared\n"
        "files * /dev/shm/*\n");
  // 2030-01-01 and 0 s, 10 s: what the incarnation before had written, at its time.
  const std::string times = Lines(life.out, "log ") + Lines(life.out, "late ") + Lines(life.out, "/dev/shm/shared ");
  CAPTURE(life.out);
  CHECK(times.find(" 1893456000 root\n") != std::string::npos);
  CHECK(times.find(" 1893456010 root\n") != std::string::npos);
  CHECK(life.report.leak.is_null());
  const std::string chances = Lines(life.out, "chance ");
  CHECK(chances.find("pid 2 time 1893456010.") != std::string::npos);
  // Each incarnation has other chances.
  std::string bytes[4];
  for (size_t i = 0, at = 0; i < 4; ++i, at = chances.find('\n', at) + 1) bytes[i] = chances.substr(at, 24);
  for (int i = 0; i < 4; ++i) {
    for (int j = 0; j < i; ++j) CHECK(bytes[i] != bytes[j]);
  }
}

TEST_CASE("a power failure leaves nothing in memory, and a kill all") {
  constexpr char kPlaces[] = "/run/pid /tmp/x /dev/shm/x /var/lib/x /var/log/x /var/tmp/x data";
  HostConfig config;
  Program program;
  program.bin = "/bin/sh";
  program.args = {"-c", absl::StrCat("echo $(ls ", kPlaces, " 2>/dev/null); touch ", kPlaces, "; sync; read line")};
  program.env = {{"PATH", "/usr/bin:/bin"}};
  config.disk_use.changes = true;
  const auto host = Host::Create(config);
  REQUIRE_MESSAGE(host.ok(), host.status());
  const std::unique_ptr<Node> node = (*host)->MakeNode({.name = "n1", .program = program}, 0).value();
  std::string found;
  for (uint32_t incarnation = 0; incarnation < 3; ++incarnation) {
    const LocalInstant now = LocalInstant(0) + Seconds(incarnation);
    REQUIRE(node->Start(now, incarnation, incarnation == 0 ? Files::kEmpty : Files::kKept).ok());
    for (const std::string& line : node->Step(now, {}, LocalInstant::Max()).lines) found += line + "\n";
    if (incarnation == 0) {
      node->Kill(now);
    } else {
      node->machine()->CutPower();
      node->Kill(now);
    }
  }
  CHECK(found ==
        "\n"
        "/dev/shm/x /run/pid /tmp/x /var/lib/x /var/log/x /var/tmp/x data\n"
        "/var/lib/x /var/log/x /var/tmp/x data\n");
}

TEST_CASE("what a node has written can be kept beyond the run, and nothing else is") {
  char directory[] = "/tmp/life-test-XXXXXX";
  REQUIRE(mkdtemp(directory) != nullptr);
  HostConfig config;
  Program program;
  program.bin = "/bin/sh";
  program.args = {"-c", "mkdir -p d/e /var/lib/mine; for f in d/e/f /var/lib/mine/data /run/pid; do echo > $f; done"};
  program.env = {{"PATH", "/usr/bin:/bin"}};
  config.keep_files = directory;
  const auto host = Host::Create(config);
  REQUIRE_MESSAGE(host.ok(), host.status());
  const std::unique_ptr<Node> node = (*host)->MakeNode({.name = "n1", .program = program}, 0).value();
  REQUIRE(node->Start(LocalInstant(0), 0, Files::kEmpty).ok());
  node->Step(LocalInstant(0), {}, LocalInstant::Max());
  std::set<std::string> kept;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(directory)) {
    if (entry.is_regular_file()) kept.insert(entry.path().lexically_relative(directory));
  }
  CHECK(kept == std::set<std::string>{"n1/run/pid", "n1/tmp/gyre-node/d/e/f", "n1/var/lib/mine/data"});
  std::filesystem::remove_all(directory);
}

TEST_CASE("lives with restarts are the same twice, and the call digest tells of each incarnation") {
  const Life life = Live({Files::kEmpty, Files::kKept, Files::kKept, Files::kEmpty}, false);
  const Life again = Live({Files::kEmpty, Files::kKept, Files::kKept, Files::kEmpty}, true);
  CHECK(life.out == again.out);
  CHECK(life.report.call_digest.Hex() == again.report.call_digest.Hex());
  CHECK(life.report.leak == again.report.leak);
  const Life wiped = Live({Files::kEmpty, Files::kEmpty, Files::kKept, Files::kEmpty}, false);
  CHECK(life.report.call_digest.Hex() != wiped.report.call_digest.Hex());
}

TEST_CASE("a timer ends with its process") {
  HostConfig config;
  Program program;
  program.bin = "/usr/bin/python3";
  program.args = {"-c", "import os, signal\n"
                       "if os.fork() == 0:\n"
                       "  signal.signal(signal.SIGALRM, signal.SIG_IGN)\n"
                       "  signal.setitimer(signal.ITIMER_REAL, 3600, 1)\n"
                       "  os._exit(0)\n"
                       "os.wait()\n"
                       "input()\n"};
  const auto host = Host::Create(config);
  REQUIRE_MESSAGE(host.ok(), host.status());
  const std::unique_ptr<Node> node = (*host)->MakeNode({.name = "n1", .program = program}, 0).value();
  REQUIRE(node->Start(LocalInstant(0), 0, Files::kEmpty).ok());
  const StepResult step = node->Step(LocalInstant(0), {}, LocalInstant::Max());
  CHECK_FALSE(step.death.has_value());
  CHECK(step.wake_at == LocalInstant::Max());  // nothing but input can wake it
}

TEST_CASE("a program that another one of the node has started reads the clock without stops") {
  HostConfig config;
  Program program;
  program.bin = "/bin/bash";
  program.args = {"-c", "bash -c 'for i in {1..20000}; do last=$EPOCHREALTIME; done; echo $last'; echo $EPOCHREALTIME"};
  program.env = {{"PATH", "/usr/bin:/bin"}};
  config.step_wall_limit = Seconds(600);  // The machine may be an emulated one.
  const auto host = Host::Create(config);
  REQUIRE_MESSAGE(host.ok(), host.status());
  const std::unique_ptr<Node> node = (*host)->MakeNode({.name = "n1", .program = program}, 0).value();
  REQUIRE(node->Start(LocalInstant(0), 0, Files::kEmpty).ok());
  const StepResult step = node->Step(LocalInstant(0), {}, LocalInstant::Max());
  REQUIRE(step.death.has_value());
  REQUIRE(step.lines.size() == 2);
  CHECK(step.lines[0] <= step.lines[1]);
  CHECK((*host)->Report(0).stops < 5000);
}

}  // namespace
}  // namespace gyre::life_test
