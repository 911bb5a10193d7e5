// Runs one guest (tests/programs/guests) under the host, twice with one seed, the second time different on purpose, and
// compares. Usage: guest_runner [-v] [-r] [-g] [-c] [-t] [-s] [-l TEXT] PROGRAM [ARGUMENT...]; -r interleaves its
// threads at random, -g runs it where pidfd_getfd is denied, -c where all is denied that default containers deny. Exit
// status 0 when both runs ended with status 0, printed the same and have the same call digest;
// and when both are exact or, with -l, leaky with each word of TEXT in the facts. (With -c all
// are leaky.) With -t it is 77, skipped, where reads of the counter cannot be made to fault. With -s a third of the
// calls at least must have made no stop in the first run. With -p the second run goes through snapshots instead.
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include "sim/base/time.h"
#include "sim/host/code/counter_fault.h"
#include "sim/host/compute/watchdog.h"
#include "sim/host/host.h"
#include "tools/explain/words/findings.h"

namespace gyre {
namespace {

std::string Told(const Json& facts) { return InWords(RunFinding{Instant(), "n0", "", facts}); }

struct GuestRun {
  std::string out;
  std::string log;
  std::string end;
  bool good = false;
  LocalInstant last;
  ProcessReport report;
  int64_t wall = 0;
  std::map<std::string, int> copies;  // by outcome
};

enum class Variant : uint8_t { kPlain, kDiffering, kCopied };

// Replaces the guest by a restored copy after each of its first steps, and then ever more rarely. False on an error.
bool CopyAfterStep(Host& host, uint64_t step, GuestRun* run) {
  if (step > 24 && (step & (step - 1)) != 0) return true;
  absl::Status status = host.Freeze();
  ++run->copies[status.ok() ? "copied" : std::string(status.message())];
  if (absl::IsUnimplemented(status)) return true;
  if (status.ok()) status = host.Thaw();
  if (!status.ok()) run->end = status.ToString();
  return status.ok();
}

// What happens to a guest from outside.
struct Event {
  Duration at;
  std::vector<std::string> lines;              // come to its stdin
  std::optional<Duration> real_time_ahead = {};  // its clock is set
};

// Of a guest that reads stdin, lines at one instant, then some apart, then "quit"; of one that is about a clock that is
// set, the clock goes an hour ahead, an hour behind, and right again.
std::vector<Event> EventsOf(const std::string& guest) {
  if (guest.starts_with("stdin_")) {
    return {{Milliseconds(100), {"one", "two", "three"}},
            {Milliseconds(200), {"four"}},
            {Milliseconds(2200), {"five", std::string(5000, 'x')}},
            {Seconds(5), {"six"}},
            {Seconds(6), {"seven", "quit"}}};
  }
  if (guest.starts_with("clock_set_")) {
    return {{Seconds(10), {}, Seconds(3600)}, {Seconds(20), {}, Seconds(-3600)}, {Seconds(30), {}, Duration()}};
  }
  return {};
}

GuestRun RunGuest(const std::string& bin, const std::vector<std::string>& args, bool random, Variant variant) {
  GuestRun run;
  HostConfig config;
  Program program;
  config.seed = 42;
  if (random) {
    config.choose = [](std::string_view kind, uint64_t key, Instant, int64_t,
                       absl::FunctionRef<int64_t(Draw&)> draw) {
      Draw bits(42, kind, key);
      return draw(bits);
    };
  }
  program.bin = bin;
  program.args = args;
  config.differ = variant == Variant::kDiffering;
  config.service_time = Duration(0);
  // Some guests compute for seconds, and the machine may be an emulated one.
#if defined(__aarch64__)
  constexpr int64_t kShortLimit = 10;  // in seconds: an emulator takes one for a look at a loop
#else
  constexpr int64_t kShortLimit = 1;
#endif
  const bool waits_for_limit = bin.ends_with("spin_memory_mixes");
  config.step_wall_limit = Seconds(waits_for_limit ? kShortLimit : 600);
  program.env = {{"HOME", "/tmp/gyre-node"},   {"LANG", "C.UTF-8"}, {"PATH", getenv("PATH")},
                 {"TMPDIR", "/tmp/gyre-node"}, {"TZ", "UTC"},       {"USER", "node"}};
  auto host = Host::Create(config);
  if (!host.ok()) {
    run.end = std::string(host.status().message());
    return run;
  }
  const int64_t start = WallNow();
  const absl::StatusOr<std::unique_ptr<Node>> made = (*host)->MakeNode({.name = "n0", .program = program}, 0);
  if (!made.ok()) {
    run.end = std::string(made.status().message());
    return run;
  }
  Node* const node = made->get();
  const absl::Status started = node->Start(LocalInstant(0), 0, Files::kEmpty);
  if (!started.ok()) {
    run.end = std::string(started.message());
    return run;
  }
  std::vector<Event> events = EventsOf(std::filesystem::path(bin).filename());
  if (events.empty() && !args.empty()) events = EventsOf(std::filesystem::path(args.back()).filename());
  size_t passed = 0;
  LocalInstant now(0);
  const auto horizon = LocalInstant(0) + Seconds(7 * 24 * 3600);
  for (uint64_t step = 0; variant != Variant::kCopied || CopyAfterStep(**host, step, &run); ++step) {
    std::vector<std::string> inbox;
    if (passed < events.size() && now >= LocalInstant(0) + events[passed].at) {
      const Event& event = events[passed++];
      inbox = event.lines;
      if (event.real_time_ahead.has_value()) node->machine()->SetRealTime(*event.real_time_ahead);
    }
    const LocalInstant until = passed < events.size() ? LocalInstant(0) + events[passed].at : horizon;
    const StepResult result = node->Step(now, inbox, std::max(until, now));
    for (const std::string& line : result.lines) run.out += line + "\n";
    run.log += result.log;
    for (const NodeFinding& finding : result.findings)
      run.log += "finding " + finding.kind + ": " + Told(finding.facts) + "\n";
    run.last = result.output_at;
    if (result.stuck.has_value()) {
      run.end = "stuck: " + Told(*result.stuck);
      break;
    }
    if (result.death.has_value()) {
      run.end = (result.death->by_signal ? "signal " : "exit ") + std::to_string(result.death->code);
      run.good = !result.death->by_signal && result.death->code == 0;
      break;
    }
    LocalInstant next = result.wake_at;
    if (passed < events.size()) next = std::min(next, std::max(now, LocalInstant(0) + events[passed].at));
    if (next > horizon) {
      run.end = "quiescent for ever at " + ToString(run.last);
      break;
    }
    now = std::max(next, result.output_at);
  }
  node->Kill(run.last);
  run.wall = WallNow() - start;
  run.report = (*host)->Report(0);
  return run;
}

// From here on the calls fail for this process and what it starts, as in a container that lacks the capabilities for
// them. clone3 is unknown there, as its flags cannot be looked at; clone makes no namespaces.
bool Deny(const std::vector<unsigned>& calls, bool namespaces) {
  const auto statement = [](unsigned code, unsigned k) { return sock_filter{static_cast<uint16_t>(code), 0, 0, k}; };
  const auto jump = [](unsigned code, unsigned k, uint8_t yes, uint8_t no) {
    return sock_filter{static_cast<uint16_t>(code), yes, no, k};
  };
  const sock_filter allow = statement(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
  const sock_filter forbid = statement(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM);
  std::vector<sock_filter> program = {statement(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr))};
  for (const unsigned call : calls) {
    program.push_back(jump(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 1));
    program.push_back(forbid);
  }
  if (namespaces) {
    program.push_back(jump(BPF_JMP | BPF_JEQ | BPF_K, SYS_clone3, 0, 1));
    program.push_back(statement(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENOSYS));
    program.push_back(jump(BPF_JMP | BPF_JEQ | BPF_K, SYS_clone, 0, 3));
    program.push_back(statement(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, args)));
    constexpr unsigned kNew = CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWUSER |
                              CLONE_NEWPID | CLONE_NEWNET;
    program.push_back(jump(BPF_JMP | BPF_JSET | BPF_K, kNew, 0, 1));
    program.push_back(forbid);
  }
  program.push_back(allow);
  sock_fprog header{static_cast<unsigned short>(program.size()), program.data()};
  return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &header, 0, 0) == 0;
}

int Main(int argc, char** argv) {
  int first = 1;
  const auto flag = [&](const char* name) {
    const bool given = argc > first && std::strcmp(argv[first], name) == 0;
    if (given) ++first;
    return given;
  };
  const bool verbose = flag("-v");
  const bool copies = flag("-p");
  if (copies && ProbeSnapshots() != 0) {
    std::printf("SKIPPED: this machine has no snapshots\n");
    return 77;
  }
  const bool random = flag("-r");
  const bool no_getfd = flag("-g");
  const bool contained = flag("-c");
  if (flag("-t") && !CounterCanFault()) {
    std::printf("SKIPPED: reading the counter cannot be made to fault here\n");
    return 77;
  }
  const bool spares_stops = flag("-s");
  std::string leak = contained ? "pid namespace" : "";
  if (flag("-l") && argc > first) leak = argv[first++];
  if (argc <= first) {
    std::fprintf(stderr, "usage: guest_runner [-v] [-p] [-r] [-g] [-c] [-t] [-s] [-l TEXT] PROGRAM [ARGUMENT...]\n");
    return 254;
  }
  std::vector<unsigned> denied;
  if (no_getfd || contained) denied.push_back(SYS_pidfd_getfd);
  if (contained) {
    denied.insert(denied.end(), {SYS_mount, SYS_mount_setattr, SYS_move_mount, SYS_open_tree, SYS_personality,
                                 SYS_setns, SYS_unshare});
  }
  if (!denied.empty() && !Deny(denied, contained)) {
    std::fprintf(stderr, "guest_runner: cannot deny calls: %s\n", std::strerror(errno));
    return 254;
  }
  std::string bin = argv[first];
  // A language guest: the interpreter, found in PATH, runs a script.
  if (bin.find('/') == std::string::npos) {
    for (const char* directory : {"/usr/local/bin/", "/usr/bin/", "/bin/"}) {
      if (access((directory + bin).c_str(), X_OK) == 0) {
        bin = directory + bin;
        break;
      }
    }
  }
  bin = std::filesystem::absolute(bin);
  const std::vector<std::string> args(argv + first + 1, argv + argc);
  const GuestRun a = RunGuest(bin, args, random, Variant::kPlain);
  const GuestRun b = RunGuest(bin, args, random, copies ? Variant::kCopied : Variant::kDiffering);
  const bool same = a.out == b.out && a.report.call_digest == b.report.call_digest && a.end == b.end;
  const auto graded = [&](const GuestRun& run) {
    // The facts of a leak are stable, unlike its sentence. Each expected word must be among them.
    const std::string facts = run.report.leak.Dump();
    std::istringstream words(leak);
    for (std::string word; words >> word;) {
      if (facts.find(word) == std::string::npos) return false;
    }
    return run.report.leak.is_null() == leak.empty();
  };
  const bool is_spared = !spares_stops || 3 * a.report.stops <= 2 * a.report.calls;
  const bool good = a.good && b.good && same && !a.out.empty() && graded(a) && graded(b) && is_spared;
  std::printf("%s: %s, virtual %s, wall %s, %llu stops, digest %s\n", good ? "ok" : "FAILED", a.end.c_str(),
              ToString(Duration(a.last.ns())).c_str(), ToString(Duration(a.wall / 1000000 * 1000000)).c_str(),
              static_cast<unsigned long long>(a.report.stops), a.report.call_digest.Hex().c_str());
  for (const GuestRun* run : {&a, &b}) {
    if (!run->report.leak.is_null()) std::printf("leaky: %s\n", Told(run->report.leak).c_str());
  }
  if (!graded(a) || !graded(b)) std::printf("expected is a leak with \"%s\" in it, or none\n", leak.c_str());
  for (const auto& [outcome, count] : b.copies) std::printf("snapshot: %d %s\n", count, outcome.c_str());
  if (!is_spared) std::printf("too many stops for %llu calls\n", static_cast<unsigned long long>(a.report.calls));
  if (!same) std::printf("the runs differ: end %s, digest %s\n", b.end.c_str(), b.report.call_digest.Hex().c_str());
  if (verbose || !good) std::printf("--- stdout\n%s--- log\n%s", a.out.c_str(), a.log.c_str());
  if (a.out != b.out) std::printf("--- stdout of the second run\n%s--- log\n%s", b.out.c_str(), b.log.c_str());
  return good ? 0 : 1;
}

}  // namespace
}  // namespace gyre

int main(int argc, char** argv) { return gyre::Main(argc, argv); }
