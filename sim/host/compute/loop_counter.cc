// The proof is by induction over rounds. Follow the counter through one round, byte by byte. If it steers nothing, and
// reaches no input of the next round but itself, then the other inputs are computed from each other alone. They came
// out of this round as they went in, so they always will, and each round makes the same instructions.
#include "sim/host/compute/loop_counter.h"

#include <algorithm>

namespace gyre {
namespace {

// The bytes that follow from the counter.
class CounterTrail {
 public:
  explicit CounterTrail(const Operand& counter) : size_(counter.size) { Mark(counter, true); }

  // False if the counter steers the instruction.
  bool Follow(const DataFlow& flow) {
    size_t touched = 0;
    bool is_term = false;
    for (const Operand& read : flow.reads) {
      if (!Touches(read)) continue;
      if (read.role == Operand::Role::kSteers) return false;
      ++touched;
      is_term = read.role == Operand::Role::kSum && HoldsCount(read);
    }
    for (const Operand& write : flow.writes) {
      bytes_.erase(bytes_.lower_bound(write.at), bytes_.lower_bound(write.at + write.size));
      if (touched == 0 || write.role == Operand::Role::kConstant) continue;
      Mark(write, touched == 1 && is_term && write.role == Operand::Role::kSum && write.size == size_);
    }
    return true;
  }

  bool Touches(const Operand& operand) const {
    return bytes_.lower_bound(operand.at) != bytes_.lower_bound(operand.at + operand.size);
  }
  // True if the operand is the counter plus a constant.
  bool HoldsCount(const Operand& operand) const {
    for (uint64_t i = 0; i < operand.size; ++i) {
      const auto byte = bytes_.find(operand.at + i);
      if (byte == bytes_.end() || byte->second != i) return false;
    }
    return operand.size == size_;
  }

 private:
  static constexpr uint64_t kMixed = UINT64_MAX;

  void Mark(const Operand& operand, bool is_count) {
    for (uint64_t i = 0; i < operand.size; ++i) bytes_[operand.at + i] = is_count ? i : kMixed;
  }

  const uint64_t size_;
  std::map<uint64_t, uint64_t> bytes_;  // address -> index within a count, or kMixed
};

bool IsWithin(uint64_t address, const Operand& operand) { return address - operand.at < operand.size; }

uint64_t BitsOfSize(uint64_t size) { return UINT64_MAX >> (64 - 8 * size); }

// Nothing unless all of its bytes are there.
std::optional<uint64_t> NumberAt(const Operand& operand, const LoopValues& values) {
  uint64_t number = 0;
  for (uint64_t i = 0; i < operand.size; ++i) {
    const auto byte = values.find(operand.at + i);
    if (byte == values.end()) return std::nullopt;
    number |= uint64_t{byte->second} << (8 * i);
  }
  return number;
}

const Operand* FirstReadOf(uint64_t address, const std::vector<DataFlow>& round) {
  for (const DataFlow& flow : round) {
    for (const Operand& read : flow.reads) {
      if (IsWithin(address, read)) return &read;
    }
  }
  return nullptr;
}

}  // namespace

std::set<uint64_t> InputsOf(const std::vector<DataFlow>& round) {
  std::set<uint64_t> inputs;
  std::set<uint64_t> written;
  for (const DataFlow& flow : round) {
    for (const Operand& read : flow.reads) {
      for (uint64_t at = read.at; at < read.at + read.size; ++at) {
        if (!written.contains(at)) inputs.insert(at);
      }
    }
    for (const Operand& write : flow.writes) {
      for (uint64_t at = write.at; at < write.at + write.size; ++at) written.insert(at);
    }
  }
  return inputs;
}

std::optional<LoopCounter> FindLoopCounter(const std::vector<DataFlow>& round, const LoopValues& before,
                                           const LoopValues& after) {
  const auto changed = std::mismatch(before.begin(), before.end(), after.begin(), after.end()).first;
  const Operand* counter = changed == before.end() ? nullptr : FirstReadOf(changed->first, round);
  // A narrower one soon comes to its values again, and its loop is found by that.
  if (counter == nullptr || counter->size < sizeof(uint32_t)) return std::nullopt;
  CounterTrail trail(*counter);
  for (const DataFlow& flow : round) {
    if (!trail.Follow(flow)) return std::nullopt;
  }
  for (const auto& [at, value] : before) {
    if (!IsWithin(at, *counter) && (after.at(at) != value || trail.Touches({at, 1}))) return std::nullopt;
  }
  const std::optional<uint64_t> first = NumberAt(*counter, before);
  const std::optional<uint64_t> second = NumberAt(*counter, after);
  if (!trail.HoldsCount(*counter) || !first.has_value() || !second.has_value()) return std::nullopt;
  const uint64_t stride = (*second - *first) & BitsOfSize(counter->size);
  if (stride != 1 && stride != BitsOfSize(counter->size)) return std::nullopt;
  return LoopCounter{.at = counter->at, .size = counter->size, .value = *second, .counts_down = stride != 1};
}

std::optional<uint64_t> CountOfTurn(const LoopCounter& counter, uint64_t turn) {
  const auto directed = [&](uint64_t count) { return counter.counts_down ? -count : count; };
  if (counter.size < sizeof(uint64_t)) {
    // The second quarter of its range, where it has one meaning with and without a sign.
    constexpr uint64_t kRoundsATurn = 16;
    const uint64_t quarter = BitsOfSize(counter.size) / 4 + 1;
    return directed(quarter + turn * kRoundsATurn % quarter) & BitsOfSize(counter.size);
  }
  // More than a thread makes before it is found.
  constexpr int64_t kRoundsATurn = int64_t{1} << 36;
  if (turn >= INT64_MAX / kRoundsATurn) return std::nullopt;
  const int64_t count = static_cast<int64_t>(turn + 1) * kRoundsATurn;
  if (static_cast<int64_t>(directed(counter.value)) >= count) return std::nullopt;
  return directed(static_cast<uint64_t>(count));
}

}  // namespace gyre
