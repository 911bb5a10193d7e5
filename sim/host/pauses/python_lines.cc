#include "sim/host/pauses/python_lines.h"

#include "sim/host/compute/bytecode_counter.h"

namespace gyre {
namespace {

// Few lines are shorter than this.
constexpr int64_t kBytecodesPerSample = 4;
// A sample costs a ptrace stop and a stack walk. These limits favor short threads, which random pauses rarely hit.
constexpr int64_t kMaxBytecodesAfterPoint = 1024;
constexpr int64_t kMaxSamplesOfThread = 512;
constexpr int64_t kMaxSamples = 8192;

}  // namespace

void PythonLines::Start(const Thread& thread, int64_t count) {
  thread_ = thread.ordinal;
  start_ = count;
  PlanSample(count);
}

std::vector<PassedLine> PythonLines::Stop() {
  next_sample_ = kNever;
  return std::exchange(lines_, {});
}

// A turn that follows a pause begins without a point, so another thread may have passed the sample.
int64_t PythonLines::NextSample(const Thread& thread) const {
  return thread.ordinal == thread_ && next_sample_ > BytecodesRun(*thread.process) ? next_sample_ : kNever;
}

void PythonLines::Sample(const Thread& thread, int64_t count) {
  if (thread.ordinal != thread_ || count != next_sample_) return;
  ++samples_;
  ++samples_by_thread_[thread_];
  if (const SourceLine line = finder_.LineOf(thread); !line.file.empty()) {
    const uint64_t id = line_ids_.try_emplace({line.file, line.number}, line_ids_.size()).first->second;
    lines_.push_back({id, count - start_});
  }
  PlanSample(count);
}

void PythonLines::PlanSample(int64_t count) {
  const bool has_budget = count - start_ < kMaxBytecodesAfterPoint && samples_ < kMaxSamples &&
                          samples_by_thread_[thread_] < kMaxSamplesOfThread;
  next_sample_ = has_budget ? count + kBytecodesPerSample : kNever;
}

}  // namespace gyre
