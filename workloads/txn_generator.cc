#include "workloads/txn_generator.h"

#include <algorithm>
#include <bit>
#include <optional>
#include <utility>

#include "sim/base/check.h"

namespace gyre {
namespace {

constexpr uint64_t kExponentialKeys = 10;
constexpr uint64_t kUniformKeys = 3;
constexpr uint64_t kGreatestSum = uint64_t{1} << 62;  // of weights

uint64_t KeyCountOf(const TxnLoad& options) {
  if (options.key_count.has_value()) return *options.key_count;
  return options.key_dist == "uniform" ? kUniformKeys : kExponentialKeys;
}

// Draws n from 1 to `most` with odds 1/n, in integers: a number of a random octave has odds 1/low, and is kept with a
// chance of low/n.
uint64_t Zipf(uint64_t most, Draw& draw) {
  for (;;) {
    const uint64_t low = uint64_t{1} << draw.Below(std::bit_width(most));
    const uint64_t n = low + draw.Below(low);
    if (n <= most && draw.Below(n) < low) return n;
  }
}

Json ToJson(const MicroOp& op, const char* write) {
  return op.writes ? Json(Json::Array{write, op.key, op.value}) : Json(Json::Array{"r", op.key, nullptr});
}

class TxnGenerator : public Generator {
 public:
  TxnGenerator(std::string path, const TxnLoad& options, const char* write, std::shared_ptr<UsedKeys> written)
      : path_(std::move(path)), options_(options), write_(write), written_(std::move(written)), pool_(options) {}

  Generated Next(const GeneratorContext& context) override {
    if (context.free_threads.empty()) return Pending{};
    if (!made_.has_value()) made_ = Make(context.seed);
    return Emit{context.now, context.free_threads.front(), "txn", *made_, false, path_, index_};
  }

  void Taken(const GeneratorContext&, const Emit&) override {
    made_.reset();
    ++index_;
  }

  void OnScripted(const GeneratorContext&, const Emit& emit) override {
    made_.reset();
    for (const Json& step : emit.value.AsArray()) {
      if (const Json& key = step.AsArray()[1]; key.is_int() && key.AsInt() >= 0) pool_.RetireKeysUpTo(key.AsUint());
    }
  }

  void Update(const GeneratorContext&, const Op& op, int32_t) override {
    if (written_ == nullptr || op.type != OpType::kInvoke) return;
    for (const Json& step : op.value.AsArray()) {
      const Json::Array& parts = step.AsArray();
      if (parts[0] == Json(write_) && parts[1].is_int()) written_->insert(parts[1].AsUint());
    }
  }

  GeneratorPtr Clone(std::string path) const override {
    return std::make_unique<TxnGenerator>(std::move(path), options_, write_, written_);
  }

 private:
  Json Make(uint64_t seed) {
    Draw draw(seed, "operation", Key(path_).Add(index_).hash());
    Json::Array txn;
    for (const MicroOp& op : pool_.Next(draw)) txn.push_back(ToJson(op, write_));
    return txn;
  }

  std::string path_;
  TxnLoad options_;
  const char* write_;
  std::shared_ptr<UsedKeys> written_;
  TxnPool pool_;
  std::optional<Json> made_;  // the operation of index_, from when it was first asked for; pool_ is past it then
  uint64_t index_ = 0;
};

}  // namespace

PlaceTable::PlaceTable(uint64_t count, uint64_t base) : count_(count) {
  CHECK(count > 0 && base > 0);
  if (base == 1) return;
  uint64_t sum = 0;
  for (uint64_t weight = 1; weights_.size() < count && weight <= kGreatestSum - sum; weight *= base) {
    weights_.push_back(sum += weight);
    if (weight > kGreatestSum / base) break;
  }
  first_ = count - weights_.size();
}

uint64_t PlaceTable::Pick(Draw& draw) const {
  if (weights_.empty()) return draw.Below(count_);
  const uint64_t at = draw.Below(weights_.back());
  return first_ + static_cast<uint64_t>(std::upper_bound(weights_.begin(), weights_.end(), at) - weights_.begin());
}

TxnPool::TxnPool(const TxnLoad& options)
    : max_length_(options.max_length), max_writes_per_key_(options.max_writes_per_key),
      draws_writes_(options.writes_dist == "zipf"),
      places_(KeyCountOf(options), options.key_dist == "uniform" ? 1 : options.key_dist_base),
      slots_(KeyCountOf(options)), next_key_(slots_.size()) {
  CHECK(max_length_ > 0 && max_writes_per_key_ > 0);
  for (uint64_t i = 0; i < slots_.size(); ++i) slots_[i].key = i;
}

std::vector<MicroOp> TxnPool::Next(Draw& draw) {
  std::vector<MicroOp> txn(1 + draw.Below(max_length_));
  for (size_t i = 0; i < txn.size();) {
    Slot& slot = slots_[places_.Pick(draw)];
    const bool writes = draw.Below(2) == 1;
    if (writes && slot.writes == 0) slot.writes = draws_writes_ ? Zipf(max_writes_per_key_, draw) : max_writes_per_key_;
    if (writes && slot.next_value > slot.writes) {
      slot = {next_key_++, 1};
      continue;
    }
    txn[i++] = {writes, slot.key, writes ? slot.next_value++ : 0};
  }
  return txn;
}

void TxnPool::RetireKeysUpTo(uint64_t key) {
  next_key_ = std::max(next_key_, key + 1);
  for (Slot& slot : slots_) {
    if (slot.key <= key) slot = {next_key_++, 1};
  }
}

GeneratorPtr Transactions(std::string path, const TxnLoad& options, const char* write,
                          std::shared_ptr<UsedKeys> written) {
  return std::make_unique<TxnGenerator>(std::move(path), options, write, std::move(written));
}

}  // namespace gyre
