#include "workloads/final_reads.h"

#include <deque>
#include <map>

#include "sim/base/concat.h"

namespace gyre {
namespace {

class FinalReadsGenerator : public Generator {
 public:
  FinalReadsGenerator(std::string path, std::shared_ptr<const UsedKeys> used, ReadOfKey read)
      : path_(std::move(path)), used_(std::move(used)), read_(read) {}

  Generated Next(const GeneratorContext& context) override {
    if (!started_) {
      started_ = true;
      for (const uint64_t key : *used_) waiting_.push_back({key, 0});
    }
    if (waiting_.empty() && reading_.empty()) return Exhausted{};
    if (waiting_.empty() || context.free_threads.empty()) return Pending{};
    const Try& next = waiting_.front();
    auto [f, value] = read_(next.key);
    const std::string path = Concat(path_, "/", next.key);
    return Emit{context.now, context.free_threads.front(), f, std::move(value), true, path, next.index};
  }

  void Taken(const GeneratorContext&, const Emit&) override {
    last_ = waiting_.front();
    waiting_.pop_front();
  }

  void Update(const GeneratorContext&, const Op& op, int32_t thread) override {
    if (op.type == OpType::kInvoke) {
      reading_[thread] = last_;
      return;
    }
    const auto read = reading_.extract(thread);
    if (read.empty() || op.type == OpType::kOk) return;
    const Try again{read.mapped().key, read.mapped().index + 1};
    if (again.index < kTries) waiting_.push_back(again);
  }

  GeneratorPtr Clone(std::string path) const override {
    return std::make_unique<FinalReadsGenerator>(std::move(path), used_, read_);
  }

 private:
  static constexpr uint64_t kTries = 3;
  struct Try {
    uint64_t key = 0;
    uint64_t index = 0;
  };

  const std::string path_;
  const std::shared_ptr<const UsedKeys> used_;
  const ReadOfKey read_;
  bool started_ = false;
  std::deque<Try> waiting_;
  Try last_;                        // that was taken
  std::map<int32_t, Try> reading_;  // by thread
};

}  // namespace

GeneratorPtr FinalReads(std::string path, std::shared_ptr<const UsedKeys> used, ReadOfKey read) {
  return std::make_unique<FinalReadsGenerator>(std::move(path), std::move(used), read);
}

}  // namespace gyre
