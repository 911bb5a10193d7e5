// gyre knows no runner here. It counts *loads*: an interpreter opens one of the user's scripts, or a process executes
// one of the user's programs. The count stops at the first sign of a test whose timing can matter:
//
//   - one of the user's programs starts;
//   - a script of the user starts a thread or a process, creates a socket, or sleeps;
//   - all threads wait for a timer.
//
// The code between the last load and that sign belongs to the test too. So a calibration run finds the final count, and
// later runs end their start at that load. If the program has changed, the sign itself ends the start.
#include "sim/host/pauses/runner_start.h"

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

constexpr int64_t kShortestWaitOfTest = 2'000'000;  // ns; a runner's setTimeout(0) takes 1 ms
constexpr int64_t kSettlingDelay = 100'000;         // ns
constexpr int kMaxSettlingDelays = 500;
constexpr std::string_view kScriptEndings[] = {".cjs", ".cts", ".js",  ".jsx", ".mjs",
                                               ".mts", ".py",  ".pyc", ".ts",  ".tsx"};
constexpr uint64_t kCallsOfTests[] = {SYS_clock_nanosleep, SYS_clone,  SYS_clone3,     SYS_fork,
                                      SYS_nanosleep,       SYS_socket, SYS_socketpair, SYS_vfork};

std::string LinkOf(const Thread& thread, std::string_view name) {
  std::error_code error;
  return std::filesystem::read_symlink(Concat("/proc/", thread.tid, "/", name), error);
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

// Java gets its agent at the exec, so the JVM counts as the user's program.
void RunnerStart::OnExec(const Thread& thread) {
  if (progress_.sign != Sign::kNone) return;
  const std::string path = LinkOf(thread, "exe");
  const bool is_installed = path.find("/bin/") != std::string::npos && !path.starts_with(ProjectOf(*node_.spec) + "/");
  if (!path.ends_with("/java") && (is_installed || own_.IsLibrary(path) || IsRuntimeBinary(path))) return;
  progress_ = {progress_.loads + 1, progress_.loads == 0 ? Sign::kProgram : Sign::kWait};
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
bool RunnerStart::LoadsOwnScript(const Thread& thread) const {
  const uint64_t call = thread.regs.call();
  if (call != SYS_openat && call != SYS_open) return false;
  const std::array<uint64_t, 6> arguments = thread.regs.arguments();
  const size_t at = call == SYS_openat ? 1 : 0;
  std::string path;
  if ((arguments[at + 1] & O_ACCMODE) != O_RDONLY || !ReadString(thread.tid, arguments[at], PATH_MAX, &path) ||
      std::ranges::none_of(kScriptEndings, [&](std::string_view ending) { return path.ends_with(ending); })) {
    return false;
  }
  if (!path.starts_with('/')) path = Concat(LinkOf(thread, "cwd"), "/", path);
  return !own_.IsLibrary(path) && access(Concat("/proc/", thread.tid, "/root", path).c_str(), F_OK) == 0;
}

void RunnerStart::Observe(const Thread& thread) {
  if (LoadsOwnScript(thread) && HasReadableStack(*thread.process)) ++progress_.loads;
  if (progress_.loads == 0 || std::ranges::count(kCallsOfTests, thread.regs.call()) == 0) return;
  if (!HasReadableStack(*thread.process)) return;
  if (!finder_.has_value()) finder_.emplace(std::vector<std::string>(), ProjectOf(*node_.spec));
  if (!finder_->LineOf(thread).file.empty()) progress_.sign = Sign::kWait;
}

// A snapshot cannot hold a thread that is inside clone or exec. So the other threads first run until they block.
std::optional<int64_t> RunnerStart::DelayOfCall(const Thread& thread) {
  const bool is_calibration = node_.config->runner_loads == 0 && node_.config->at_point;
  if (phase_ == Phase::kTests && !is_calibration) return std::nullopt;
  if (phase_ != Phase::kSettling && progress_.sign == Sign::kNone) Observe(thread);
  if (phase_ == Phase::kStart && (progress_.loads >= node_.config->runner_loads || progress_.sign != Sign::kNone)) {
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
