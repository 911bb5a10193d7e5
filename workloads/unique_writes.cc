// Shrinking removes operations. So the key and the value of an operation depend only on its index, and a read that
// follows a write is named after that write.
#include "workloads/unique_writes.h"

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "sim/base/concat.h"
#include "sim/faults/some_nodes.h"
#include "sim/history/op_errors.h"

namespace gyre {
namespace {

// The window of keys moves on by one key after this many operations. That bounds the writes with an unknown outcome
// per key, each of which makes the key harder to check.
constexpr uint64_t kOperationsPerKey = 16;
// In a large cluster, reads after writes would otherwise leave no room for other operations.
constexpr uint32_t kMaxReadsAfterWrite = 2;

class UniqueWritesGenerator : public Generator {
 public:
  UniqueWritesGenerator(std::string path, std::shared_ptr<UsedKeys> used)
      : path_(std::move(path)), used_(std::move(used)) {}

  Generated Next(const GeneratorContext& context) override {
    if (context.free_threads.empty()) return Pending{};
    free_at_.assign(context.nodes, {});
    for (const int32_t thread : context.free_threads) {
      FreeThreads& free = free_at_[NodeOf(context, thread)];
      if (free.count++ == 0) free.first = thread;
    }
    for (const FollowingRead& read : following_) {
      if (free_at_[read.node].count == 0) continue;
      return Emit{context.now, free_at_[read.node].first,
                  "read",      ValueOf(read.key, Json()),
                  false,       Concat(path_, "/after/", read.write),
                  read.node};
    }
    return NextDrawn(context);
  }

  void Taken(const GeneratorContext&, const Emit& emit) override {
    if (emit.path == path_) {
      index_of_[emit.thread] = index_++;
      // A read that could not be sent for so long no longer follows its write.
      std::erase_if(following_, [&](const FollowingRead& read) { return read.write + kOperationsPerKey < index_; });
      return;
    }
    following_.erase(std::ranges::find(following_, emit.index, &FollowingRead::node));
  }

  void OnScripted(const GeneratorContext&, const Emit& emit) override {
    index_ = std::max(index_, emit.index);
    index_of_[emit.thread] = index_++;
    following_.clear();
  }

  void Update(const GeneratorContext& context, const Op& op, int32_t thread) override {
    const uint64_t key = op.value.AsArray()[0].AsUint();
    const uint32_t node = NodeOf(context, thread);
    if (op.type == OpType::kInvoke) used_->insert(key);
    if (IsUnsupported(op)) nodes_without_cas_.insert(node);
    if (op.type != OpType::kOk) return;
    const Json& value = op.value.AsArray()[1];
    // A buggy node may return anything, and gets only values that this load wrote.
    const Json& seen = op.f == Atom("cas") ? value.AsArray()[1] : value;
    if (seen.is_int()) last_seen_[key] = seen.AsInt();
    if (op.f == Atom("read")) return;
    const uint64_t write = index_of_[thread];
    const uint32_t others = context.nodes - 1;
    if (others == 0) return following_.push_back({write, key, node});
    for (uint32_t i = 0; i < std::min(others, kMaxReadsAfterWrite); ++i) {
      following_.push_back({write, key, static_cast<uint32_t>((node + 1 + (write + i) % others) % context.nodes)});
    }
  }

  GeneratorPtr Clone(std::string path) const override { return UniqueWrites(std::move(path), used_); }

 private:
  struct FollowingRead {
    uint64_t write = 0;  // its index
    uint64_t key = 0;
    uint32_t node = 0;
  };
  struct FreeThreads {
    uint32_t count = 0;
    int32_t first = 0;
  };
  struct Drawn {
    bool writes = false;
    bool swaps = false;  // a cas of an earlier write's key
    uint64_t key = 0;
  };

  static uint32_t NodeOf(const GeneratorContext& context, int32_t thread) {
    return static_cast<uint32_t>(thread) % context.nodes;
  }
  static Json ValueOf(uint64_t key, Json rest) { return Json::Array{Json(key), std::move(rest)}; }

  // Each seed has its own share of writes and its own number of keys.
  Drawn DrawnAt(uint64_t seed, uint64_t index) const {
    Draw of_seed(seed, "load", Key(path_).hash());
    constexpr uint64_t kWritePercentages[] = {10, 30, 30, 60};
    const uint64_t percentage = kWritePercentages[of_seed.Below(std::size(kWritePercentages))];
    const uint64_t keys = of_seed.Below(2) == 0 ? 8 : 64;
    Draw draw(seed, "operation", Key(path_).Add(index).hash());
    const bool changes = draw.Below(100) < percentage;
    const bool swaps = changes && draw.Below(4) == 0;
    return {changes && !swaps, swaps, index / kOperationsPerKey + draw.Below(keys)};
  }

  // The key of an earlier write. Recent writes are the most likely.
  uint64_t KeyToRead(uint64_t seed, Draw& draw) const {
    constexpr int64_t kFurthestBack = 256;
    uint64_t index = index_ - std::min(index_, static_cast<uint64_t>(DrawMagnitude(1, kFurthestBack, draw)));
    while (index > 0 && !DrawnAt(seed, index).writes) --index;
    return DrawnAt(seed, index).key;
  }

  Generated NextDrawn(const GeneratorContext& context) {
    Draw draw(context.seed, "target", Key(path_).Add(index_).hash());
    auto node = static_cast<uint32_t>(draw.Below(context.nodes));
    while (free_at_[node].count == 0) node = (node + 1) % context.nodes;
    Emit emit{context.now, free_at_[node].first, "read", Json(), false, path_, index_};
    const Drawn drawn = DrawnAt(context.seed, index_);
    // A deposed leader still answers reads, while its writes time out. So some of its clients stay free for reads.
    const bool is_reserved = free_at_[node].count <= context.concurrency / context.nodes / 4;
    const uint64_t earlier = KeyToRead(context.seed, draw);
    const auto seen = last_seen_.find(earlier);
    if (is_reserved || (!drawn.writes && !drawn.swaps)) {
      emit.value = ValueOf(earlier, Json());
    } else if (drawn.swaps && seen != last_seen_.end() && !nodes_without_cas_.contains(node)) {
      emit.f = "cas";
      emit.value = ValueOf(earlier, Json::Array{Json(seen->second), Json(index_ + 1)});
    } else {
      emit.f = "write";
      emit.value = ValueOf(drawn.key, Json(index_ + 1));
    }
    return emit;
  }

  const std::string path_;
  const std::shared_ptr<UsedKeys> used_;
  uint64_t index_ = 0;                    // of the next drawn operation
  std::map<int32_t, uint64_t> index_of_;  // by thread: its last drawn operation
  std::deque<FollowingRead> following_;
  std::map<uint64_t, int64_t> last_seen_;  // by key
  std::set<uint32_t> nodes_without_cas_;
  std::vector<FreeThreads> free_at_;  // by node; kept for its capacity
};

}  // namespace

GeneratorPtr UniqueWrites(std::string path, std::shared_ptr<UsedKeys> used) {
  return std::make_unique<UniqueWritesGenerator>(std::move(path), std::move(used));
}

}  // namespace gyre
