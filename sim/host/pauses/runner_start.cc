// gyre knows no runner here. It counts *loads*: an interpreter opens one of the user's scripts, or a process executes
// one of the user's programs. The count stops at the first sign of a test whose timing can matter:
//
//   - one of the user's programs starts;
//   - a script of the user starts a thread or a process, creates a socket, or sleeps;
//   - all threads wait for a timer.
//
// A conftest.py or a configuration may do the same before any test. So the first file that is named like a test cancels
// an earlier sign, and the count continues.
//
// The code between the last load and that sign belongs to the test too. So a calibration run finds the final count, and
// later runs end their start at that load. If the program has changed, the sign itself ends the start.
#include "sim/host/pauses/runner_start.h"
#include "sim/base/file.h"

#include <elf.h>
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/rng.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/source/python_runtime.h"
#include "sim/host/source/v8_frames.h"

namespace gyre {
namespace {

using Sign = RunnerProgress::Sign;

constexpr int64_t kShortestWaitOfTest = 3'000'000;  // ns; a runner's setTimeout(0) takes up to 2 ms
constexpr int64_t kSettlingDelay = 100'000;         // ns
constexpr int kMaxSettlingDelays = 500;
constexpr std::string_view kScriptEndings[] = {".cjs", ".cts", ".js",  ".jsx", ".mjs",
                                               ".mts", ".py",  ".pyc", ".ts",  ".tsx"};
constexpr uint64_t kCallsOfTests[] = {SYS_clock_nanosleep, SYS_clone,  SYS_clone3,     SYS_fork,
                                      SYS_nanosleep,       SYS_socket, SYS_socketpair, SYS_vfork};

// That file raises the count to this, so a count shows whether the start reaches beyond that file.
constexpr uint32_t kLoadsAtTestFile = 1'000'000;

bool IsNamedLikeTest(std::string_view path) {
  const std::string_view name = path.substr(path.rfind('/') + 1);
  const auto has = [&](std::string_view part) { return name.contains(part); };
  return name.starts_with("test_") || has("_test.") || has(".test.") || has(".spec.");
}

std::string LinkOf(const Thread& thread, std::string_view name) {
  return LinkTarget(Concat("/proc/", thread.tid, "/", name));
}

uint64_t AddressOfRandomBytes(const Thread& thread) {
  std::ifstream vector(Concat("/proc/", thread.tid, "/auxv"), std::ios::binary);
  for (Elf64_auxv_t entry = {}; vector.read(reinterpret_cast<char*>(&entry), sizeof entry);) {
    if (entry.a_type == AT_RANDOM) return entry.a_un.a_val;
  }
  return 0;
}

}  // namespace

RunnerStart::RunnerStart(NodeState* node)
    : node_(*node),
      own_({}, ProjectOf(*node->spec)),
      phase_(node->config->runner_loads > 0 ? Phase::kStart : Phase::kTests) {}

// In a run with the plain machine, the keys of pauses count from the start.
void RunnerStart::CountLoad(const Thread& thread) {
  ++progress_.loads;
  if (node_.machine == nullptr) return;
  last_load_ = {thread.ordinal, node_.thread_ordinals, node_.call_count};
  for (const auto& each : node_.threads) each->lateness.visits.clear();
}

uint64_t RunnerStart::NameOf(const Thread& thread) const {
  if (last_load_.threads == 0) return thread.ordinal;
  Key name = Key("load").Add(progress_.loads);
  if (thread.ordinal >= last_load_.threads) return name.Add("new").Add(thread.ordinal - last_load_.threads).hash();
  return (thread.ordinal == last_load_.loader ? name : name.Add(thread.ordinal)).hash();
}

// Java gets its agent at the exec, so the JVM counts as the user's program.
void RunnerStart::OnExec(const Thread& thread) {
  if (progress_.sign != Sign::kNone || (phase_ != Phase::kStart && node_.config->runner_loads > 0)) return;
  const std::string path = LinkOf(thread, "exe");
  const bool is_installed = path.contains("/bin/") && !path.starts_with(ProjectOf(*node_.spec) + "/");
  if (!path.ends_with("/java") && (is_installed || own_.IsLibrary(path) || IsRuntimeBinary(path))) return;
  progress_.sign = progress_.loads == 0 ? Sign::kProgram : Sign::kWait;
  CountLoad(thread);
  program_ = thread.process->address_space;
  program_random_at_ = AddressOfRandomBytes(thread);
}

void RunnerStart::OnIdle(int64_t span) {
  if (progress_.loads > 0 && progress_.sign == Sign::kNone && span >= kShortestWaitOfTest) progress_.sign = Sign::kWait;
}

// Without its stack, gyre could not tell a script's threads from the runner's. Loads of such a process do not count.
bool RunnerStart::HasReadableStack(const Process& process) {
  const auto [known, is_new] = has_readable_stack_.try_emplace(process.address_space);
  if (is_new) known->second = FindPython(process.pid).has_value() || FindV8(process.pid).has_value();
  return known->second;
}

// The fast path answers most opens of missing files, so these must not count.
std::string RunnerStart::OwnScriptOpenedBy(const Thread& thread) const {
  const uint64_t call = thread.regs.call();
  if (call != SYS_openat && call != SYS_open) return "";
  const std::array<uint64_t, 6> arguments = thread.regs.arguments();
  const size_t at = call == SYS_openat ? 1 : 0;
  std::string path;
  if ((arguments[at + 1] & O_ACCMODE) != O_RDONLY || !ReadString(thread.tid, arguments[at], PATH_MAX, &path) ||
      std::ranges::none_of(kScriptEndings, [&](std::string_view ending) { return path.ends_with(ending); })) {
    return "";
  }
  if (!path.starts_with('/')) path = Concat(LinkOf(thread, "cwd"), "/", path);
  return !own_.IsLibrary(path) && access(Concat("/proc/", thread.tid, "/root", path).c_str(), F_OK) == 0 ? path : "";
}

void RunnerStart::Observe(const Thread& thread) {
  const bool seeks_test_file = node_.machine != nullptr && program_ == 0 && progress_.loads < kLoadsAtTestFile;
  if (progress_.sign != Sign::kNone && !seeks_test_file) return;
  if (const std::string path = OwnScriptOpenedBy(thread); !path.empty() && HasReadableStack(*thread.process)) {
    if (seeks_test_file && IsNamedLikeTest(path)) progress_ = {kLoadsAtTestFile, Sign::kNone};
    if (progress_.sign == Sign::kNone) CountLoad(thread);
  }
  if (progress_.sign != Sign::kNone || progress_.loads == 0 ||
      std::ranges::count(kCallsOfTests, thread.regs.call()) == 0)
    return;
  if (!HasReadableStack(*thread.process)) return;
  if (!finder_.has_value()) finder_.emplace(std::vector<std::string>(), ProjectOf(*node_.spec));
  if (!finder_->LineOf(thread).file.empty()) progress_.sign = Sign::kWait;
}

// A snapshot cannot hold a thread that is inside clone or exec. So the other threads first run until they block.
std::optional<int64_t> RunnerStart::DelayOfCall(const Thread& thread) {
  const bool counts_all_loads = node_.config->runner_loads == 0 && (node_.config->at_point || node_.machine != nullptr);
  if (phase_ == Phase::kTests && !counts_all_loads) return std::nullopt;
  if (phase_ != Phase::kSettling) Observe(thread);
  const bool awaits_test_file = node_.config->runner_loads > kLoadsAtTestFile && progress_.loads < kLoadsAtTestFile;
  const bool has_sign = progress_.sign != Sign::kNone && !awaits_test_file;
  if (phase_ == Phase::kStart && (progress_.loads >= node_.config->runner_loads || has_sign)) {
    phase_ = Phase::kSettling;
    last_thread_ = thread.ordinal;
  }
  if (phase_ != Phase::kSettling) return std::nullopt;
  const bool is_alive = std::ranges::any_of(node_.threads, [&](const auto& each) {
    return each->ordinal == last_thread_ && each->state != ThreadState::kDead;
  });
  if (is_alive && thread.ordinal != last_thread_) return std::nullopt;
  if (is_alive && !node_.run_queue.empty() && ++delays_ <= kMaxSettlingDelays) return kSettlingDelay;
  phase_ = Phase::kEnded;
  finder_.reset();  // it holds pids and open files
  return 0;
}

// Go seeds its map order and its scheduler with AT_RANDOM, after its first system call.
void RunnerStart::BeginTests() {
  CHECK(has_just_ended());
  phase_ = Phase::kTests;
  for (const auto& process : node_.processes) {
    if (!process->alive || progress_.sign != Sign::kProgram) continue;
    if (process->address_space != program_) {
      runners_.insert(process->address_space);
    } else if (program_random_at_ != 0) {
      Draw draw(node_.config->seed, "auxv", 0);
      WriteValue(process->pid, program_random_at_, std::array<uint64_t, 2>{draw.Next(), draw.Next()});
    }
  }
}

}  // namespace gyre
